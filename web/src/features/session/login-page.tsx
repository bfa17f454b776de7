import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import { api, hasStatus, MillraceError } from '../../api/client';
import { explain } from '../../api/explain';
import logo from '../../app/logo.svg';
import { Button, Notice, PageHeader, TextField } from '../../components';
import { useParam } from '../../hooks/use-param';
import { returnUrl } from './return-url';
import { sessionChanged } from './session-changed';
import './session.css';

async function signIn(key: string): Promise<void> {
  if (!/^mr_[!-~]+$/.test(key)) throw new Error('An API key begins with mr_ and has no spaces.');
  await api('POST', '/v1/session', { headers: { authorization: `Bearer ${key}` } });
  if (!(await api('GET', '/v1/session')))
    throw new Error('The browser did not keep the session. Allow cookies for this site.');
}

const hasExpired = (error: Error): boolean =>
  error instanceof MillraceError && error.code === 'AUTH.KEY_EXPIRED';

const reasonOf = (error: Error): string =>
  hasStatus(error, 401) && !hasExpired(error)
    ? 'Millrace does not know this key. It may be incomplete or revoked.'
    : explain(error);

/** Exchanges an API key for a session. */
export function LoginPage() {
  const [next] = useParam('next');
  const [reason] = useParam('reason');
  const [key, setKey] = useState('');
  const login = useMutation({
    mutationFn: () => signIn(key.trim()),
    onSuccess: () => sessionChanged(returnUrl(next, location.origin)),
  });
  return (
    <main className="login stack">
      <div className="brand">
        <img src={logo} alt="" width={28} height={28} />
        Millrace
      </div>
      <form
        className="panel stack"
        onSubmit={(event) => {
          event.preventDefault();
          login.mutate();
        }}
      >
        <PageHeader title="Sign in" description="The console shows what your key may see." />
        {reason === 'ended' && <Notice>Your session has expired, or its key was revoked.</Notice>}
        <TextField
          label="API key"
          type="password"
          autoComplete="current-password"
          placeholder="mr_…"
          value={key}
          onChange={setKey}
          hint="A session lasts two hours. The console does not store the key."
          error={login.error && reasonOf(login.error)}
        />
        <Button type="submit" variant="primary" busy={login.isPending || login.isSuccess}>
          Sign in
        </Button>
      </form>
      <p className="muted small">
        The first key is in <code>.millrace/admin.key</code> or <code>MILLRACE_ADMIN_KEY</code>. If
        somebody else runs this Millrace, ask them for a key.
      </p>
    </main>
  );
}
