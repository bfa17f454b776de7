import { Link, Outlet, useRouter } from '@tanstack/react-router';
import { useEffect, useRef } from 'react';
import { Button, Icon } from '../components';
import { SignOutButton } from '../features/session/sign-out-button';
import { setTheme, useTheme } from '../hooks/use-theme';
import logo from './logo.svg';
import { Navigation } from './navigation';

/** The frame around every page of a session. */
export function Layout() {
  const main = useRef<HTMLElement>(null);
  const router = useRouter();
  const otherTheme = useTheme() === 'dark' ? 'light' : 'dark';
  useEffect(
    () =>
      router.subscribe('onResolved', ({ pathChanged, fromLocation }) => {
        // The keyboard continues on the new page. A tab of the same page keeps the focus.
        if (fromLocation && pathChanged && !main.current?.contains(document.activeElement))
          main.current?.focus({ preventScroll: true });
      }),
    [router],
  );
  return (
    <div className="layout">
      <header className="sidebar">
        <a className="skip-link" href="#main">
          Skip to the content
        </a>
        <Link to="/" className="brand" activeOptions={{ exact: true }}>
          <img src={logo} alt="" width={28} height={28} />
          Millrace
        </Link>
        <Navigation />
        <div className="sidebar-foot">
          <SignOutButton />
          <Button
            variant="quiet"
            aria-label={`Use the ${otherTheme} theme`}
            onClick={() => setTheme(otherTheme)}
          >
            <Icon name={otherTheme} />
          </Button>
        </div>
      </header>
      <main id="main" className="page" ref={main} tabIndex={-1}>
        <Outlet />
      </main>
    </div>
  );
}
