import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Provider } from 'oidc-provider';

const FORM = '<form><input name="user" aria-label="User"><button>Enter</button></form>';

/** The library's own form loads a font from the internet. */
async function askForUser(provider: Provider, request: IncomingMessage, response: ServerResponse) {
  const accountId = new URL(request.url!, provider.issuer).searchParams.get('user');
  if (!accountId) return void response.setHeader('content-type', 'text/html').end(FORM);
  const grant = new provider.Grant({ accountId, clientId: 'millrace' });
  grant.addOIDCScope('openid email profile groups');
  const consent = { grantId: await grant.save() };
  await provider.interactionFinished(request, response, { login: { accountId }, consent });
}

/**
 * Starts a certified provider on `localhost`, which is another site than 127.0.0.1. It has groups
 * only in userinfo, and only for the scope `groups`.
 */
export async function startProvider(consoleUrl: string, groups: Record<string, string[]>) {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const issuer = `http://localhost:${(server.address() as AddressInfo).port}`;
  const client = { client_id: 'millrace', client_secret: 'the+client/secret' };
  const provider = new Provider(issuer, {
    clients: [{ ...client, redirect_uris: [`${consoleUrl}/console/sign-in`] }],
    claims: { email: ['email', 'email_verified'], profile: ['name'], groups: ['groups'] },
    features: { devInteractions: { enabled: false } },
    pkce: { required: () => true },
    ttl: { AccessToken: 600, Grant: 600, IdToken: 600, Interaction: 600, Session: 600 },
    findAccount: (_, sub) => ({
      accountId: sub,
      claims: () => ({
        sub,
        email: `${sub}@example.com`,
        email_verified: true,
        groups: groups[sub],
      }),
    }),
  });
  const serve = provider.callback();
  server.on('request', (request, response) => {
    const isForm = request.url!.startsWith('/interaction/');
    void (isForm ? askForUser(provider, request, response) : serve(request, response));
  });
  const env = {
    MILLRACE_CONSOLE_URL: consoleUrl,
    MILLRACE_OIDC_ISSUER: issuer,
    MILLRACE_OIDC_CLIENT_ID: client.client_id,
    MILLRACE_OIDC_CLIENT_SECRET: client.client_secret,
  };
  return { env, stop: () => server.close().closeAllConnections() };
}
