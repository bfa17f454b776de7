import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { api, MillraceError } from '../../api/client';
import { Facts, Failure, PageHeader } from '../../components';
import { LoginFrame } from './login-page';
import { returnUrl } from './return-url';
import { sessionChanged } from './session-changed';

/** The server refuses any other page, and a long or odd link must not prevent a sign-in. */
const PAGE = /^\/[\w?#][!-~]{0,998}$/;

async function proceed(): Promise<null> {
  const params = new URLSearchParams(location.search);
  if (['state', 'code', 'error'].some((name) => params.has(name))) {
    const { next } = await api('POST', '/v1/sign-in/finish', { body: { query: location.search } });
    sessionChanged(returnUrl(next, location.origin));
  } else {
    const next = PAGE.exec(params.get('next') ?? '')?.[0];
    location.replace((await api('POST', '/v1/sign-in/start', { body: { next } })).url);
  }
  return null;
}

function Arrived({ error }: { error: Error }) {
  if (!(error instanceof MillraceError) || error.code !== 'SIGN_IN.NO_ROLE') return null;
  const arrived = Object.entries(error.problem['arrived'] as Record<string, string[]>);
  const values = arrived.map(([claim, each]) => [claim, each.join(', ') || 'Nothing']);
  const names = error.problem['claimNames'] as string[];
  return (
    <>
      <p>Your provider has sent this. Show it to whoever runs this Millrace.</p>
      <Facts facts={{ ...Object.fromEntries(values), 'All claims': names.join(', ') }} />
    </>
  );
}

/** Sends the browser to the identity provider, and takes its answer. */
export function SignInPage() {
  const { error } = useQuery({
    queryKey: ['signing-in'],
    queryFn: proceed,
    // The provider's code works once.
    refetchOnReconnect: false,
  });
  return (
    <LoginFrame>
      <div className="panel stack">
        <PageHeader title={error ? 'Could not sign you in' : 'Signing in…'} />
        <Failure error={error} />
        {error && <Arrived error={error} />}
        {error && (
          <Link to="/login" className="button">
            Back to sign-in
          </Link>
        )}
      </div>
    </LoginFrame>
  );
}
