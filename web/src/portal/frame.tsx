import { Component, useEffect, useRef, useState, type ReactNode } from 'react';
import { Badge, Empty, Tabs } from '../components/portable';
import { CataloguePage } from './catalogue/catalogue-page';
import { DeliveriesPage } from './deliveries/deliveries-page';
import { EndpointPage } from './endpoints/endpoint-page';
import { EndpointsPage } from './endpoints/endpoints-page';
import { useEndpoints } from './endpoints/queries';
import { hrefOf, useRoute } from './route';
import { access } from './session';
import { useStore } from './store';

function Logo({ url }: { url: string }) {
  const [broken, setBroken] = useState(false);
  return !broken && <img src={url} alt="" onError={() => setBroken(true)} />;
}

/** The company's bar above the content. */
export function Frame({ tabs, children }: { tabs?: ReactNode; children: ReactNode }) {
  const { session } = useStore(access);
  const { name, logoUrl } = session?.branding ?? {};
  return (
    <>
      <header className="portal-bar">
        <div className="portal-width">
          {(name || logoUrl) && (
            <div className="portal-brand">
              {logoUrl && <Logo key={logoUrl} url={logoUrl} />}
              {name && <strong className="truncate">{name}</strong>}
            </div>
          )}
          {tabs}
          <div className="portal-tenant">
            {session?.readOnly && <Badge>Read-only</Badge>}
            <span className="muted truncate">{session?.tenant.name}</span>
          </div>
        </div>
      </header>
      <main className="portal-width stack">{children}</main>
    </>
  );
}

const SECTIONS = { '/': 'Endpoints', '/deliveries': 'Deliveries', '/event-types': 'Event types' };

function Page({ path }: { path: string }) {
  const [, endpoint] = /^\/endpoints\/([^/]+)$/.exec(path) ?? [];
  if (endpoint) return <EndpointPage id={endpoint} />;
  if (path === '/deliveries') return <DeliveriesPage />;
  return path === '/event-types' ? <CataloguePage /> : <EndpointsPage />;
}

/** Keeps the tabs if a page throws. React logs the error. */
class Boundary extends Component<{ children: ReactNode }> {
  override state = { broken: false };

  static getDerivedStateFromError = () => ({ broken: true });

  override render() {
    if (!this.state.broken) return this.props.children;
    return (
      <Empty icon="alert" title="This page cannot be shown">
        Choose another tab, or reload the page.
      </Empty>
    );
  }
}

/** The pages of an open session. */
export function Pages() {
  const { path } = useRoute();
  // Its refresh also notices the end of the session, on every page.
  useEndpoints({ refresh: true });
  const page = useRef<HTMLDivElement>(null);
  const shown = useRef(path);
  useEffect(() => {
    // Not at first: a frame must not take the focus from its host.
    if (shown.current === path) return;
    shown.current = path;
    page.current?.focus({ preventScroll: true });
    scrollTo(0, 0);
  }, [path]);
  const section = path in SECTIONS ? path : '/';
  const tabs = (
    <Tabs label="Webhooks">
      {Object.entries(SECTIONS).map(([to, name]) => (
        <a key={to} href={hrefOf(to)} aria-current={to === section ? 'page' : undefined}>
          {name}
        </a>
      ))}
    </Tabs>
  );
  return (
    <Frame tabs={tabs}>
      <div key={path} ref={page} tabIndex={-1} className="portal-page stack">
        <Boundary>
          <Page path={path} />
        </Boundary>
      </div>
    </Frame>
  );
}
