import { QueryClient, QueryClientProvider } from '@tanstack/react-query';
import { use, useLayoutEffect, useState } from 'react';
import { Button, Empty, Loading, setAccent, Wording } from '../components/portable';
import { Frame, Pages } from './frame';
import { RequestFailed } from './request';
import { access, type Access } from './session';
import { useStore } from './store';

const RETRIES = 2;

const createCache = () =>
  new QueryClient({
    defaultOptions: {
      queries: {
        retry: (failures, error) =>
          failures < RETRIES && error instanceof RequestFailed && error.transient,
        refetchOnWindowFocus: false,
        networkMode: 'always',
      },
      // The cache must not keep a secret.
      mutations: { networkMode: 'always', gcTime: 0 },
    },
  });

/** Each session has a cache of its own, because the next one may be another tenant's. */
function Open() {
  const [cache] = useState(createCache);
  return (
    <QueryClientProvider client={cache}>
      <Pages />
    </QueryClientProvider>
  );
}

const CLOSED = {
  'no-link': ['Open this page from your account', 'It needs a personal link.'],
  'link-refused': ['This link no longer works', 'A link works once, and for a limited time.'],
  ended: ['Your session has ended', 'It has expired, or your access has changed.'],
} as const;

function Closed({ now }: { now: Exclude<Access, { state: 'open' }> }) {
  if (now.state === 'opening') return <Loading what="your webhooks" />;
  if (now.state === 'unreachable')
    return (
      <Empty
        icon="alert"
        title="The server is not responding"
        action={<Button onClick={now.retry}>Try again</Button>}
      >
        Check your connection, or wait a moment.
      </Empty>
    );
  const [title, reason] = CLOSED[now.state];
  const next =
    parent === window
      ? 'Go back to your account, and open the webhooks again.'
      : 'Reload the page to continue.';
  return (
    <div role="alert">
      <Empty icon="clock" title={title}>
        {reason} {next}
      </Empty>
    </div>
  );
}

/** Applies the theme that the link names, or else the system's. */
function useTheme(chosen?: string): void {
  useLayoutEffect(() => {
    const system = matchMedia('(prefers-color-scheme: dark)');
    function apply() {
      const dark = chosen === 'dark' || (chosen !== 'light' && system.matches);
      document.documentElement.dataset['theme'] = dark ? 'dark' : 'light';
    }
    apply();
    system.addEventListener('change', apply);
    return () => system.removeEventListener('change', apply);
  }, [chosen]);
}

/** Without a colour of the company, the portal takes one that goes with any page. */
const DEFAULT_COLOR = '#3b5bdb';

/** The portal: the pages of a session, or why there is none. */
export function App() {
  const now = useStore(access);
  const branding = now.session?.branding;
  useTheme(now.theme);
  useLayoutEffect(() => setAccent(branding?.color ?? DEFAULT_COLOR), [branding]);
  return (
    <Wording value={{ ...use(Wording), product: branding?.name ?? 'Webhooks' }}>
      {now.state === 'open' ? (
        <Open key={now.code} />
      ) : (
        <Frame>
          <h1 className="visually-hidden">Webhooks</h1>
          <div className="closed">
            <Closed now={now} />
          </div>
        </Frame>
      )}
    </Wording>
  );
}
