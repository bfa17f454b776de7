import { Link, Outlet, useRouter } from '@tanstack/react-router';
import { useEffect, useRef, useState } from 'react';
import { Button } from '../components';
import { SearchButton } from '../features/search/search-button';
import { SignOutButton } from '../features/session/sign-out-button';
import { setTheme, useTheme } from '../hooks/use-theme';
import logo from './logo.svg';
import { Navigation } from './navigation';

/** The frame around every page of a session. */
export function Layout() {
  const main = useRef<HTMLElement>(null);
  const router = useRouter();
  // Only a phone hides the navigation.
  const [expanded, setExpanded] = useState(false);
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
          <img src={logo} alt="" width={24} height={24} />
          Millrace
        </Link>
        <SearchButton />
        <Button
          className="navigation-toggle"
          icon="menu"
          aria-label="Navigation"
          aria-expanded={expanded}
          onClick={() => setExpanded(!expanded)}
        />
        <Navigation onNavigate={() => setExpanded(false)} />
        <div className="sidebar-foot">
          <SignOutButton />
          <Button
            variant="quiet"
            aria-label={`Use the ${otherTheme} theme`}
            onClick={() => setTheme(otherTheme)}
            icon={otherTheme}
            title={`Use the ${otherTheme} theme`}
          />
        </div>
      </header>
      <main id="main" ref={main} tabIndex={-1}>
        <div className="page">
          <Outlet />
        </div>
      </main>
    </div>
  );
}
