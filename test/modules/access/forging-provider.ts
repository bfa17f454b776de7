import { generateKeyPairSync, randomUUID, sign } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

const newKeys = () => generateKeyPairSync('ec', { namedCurve: 'P-256' });
const encoded = (part: object) => Buffer.from(JSON.stringify(part)).toString('base64url');
const statusOf = ({ error }: { error?: string }) =>
  error === undefined ? 200 : error === 'invalid_token' ? 401 : 400;

/** An identity provider that issues any token, which a real one would not. */
export class ForgingProvider {
  issuer = '';
  isAway = false;
  secret = 'the+client/secret';
  /** The one way in which the client may send its secret. */
  method: 'client_secret_basic' | 'client_secret_post' = 'client_secret_basic';
  listedMethods: string[] | undefined = undefined;
  /** The error for a code that it has not issued. */
  unknownCode = 'invalid_grant';
  tokenRequests = 0;
  userInfo: object = {};
  private keys = newKeys();
  private readonly grants = new Map<string, object>();
  private readonly server = createServer((request, response) => {
    if (this.isAway) return void response.destroy();
    void this.answer(request).then((body) =>
      response
        .writeHead(statusOf(body), { 'content-type': 'application/json' })
        .end(JSON.stringify(body)),
    );
  });

  async start(): Promise<void> {
    await once(this.server.listen(0, '127.0.0.1'), 'listening');
    this.issuer = `http://127.0.0.1:${(this.server.address() as AddressInfo).port}/staff/`;
  }

  rotateKeys(): void {
    this.keys = newKeys();
  }

  stop(): void {
    this.server.close().closeAllConnections();
  }

  /** The query with which a browser returns from the page `url`. */
  authorize(url: string, claims: { sub: string }, { isForged = false } = {}): string {
    const { nonce, state, client_id: aud } = Object.fromEntries(new URL(url).searchParams);
    const iat = Math.floor(Date.now() / 1000);
    const payload = { iss: this.issuer, aud, nonce, iat, exp: iat + 300, ...claims };
    const signed = `${encoded({ alg: 'ES256' })}.${encoded(payload)}`;
    const key = (isForged ? newKeys() : this.keys).privateKey;
    const signature = sign('sha256', Buffer.from(signed), { key, dsaEncoding: 'ieee-p1363' });
    const code = randomUUID();
    this.grants.set(code, {
      token_type: 'Bearer',
      access_token: claims.sub,
      id_token: `${signed}.${signature.toString('base64url')}`,
    });
    return `?code=${code}&state=${state}&session_state=1`;
  }

  private async answer(request: IncomingMessage): Promise<object> {
    const { issuer } = this;
    switch (request.url!) {
      case '/staff/keys':
        return { keys: [this.keys.publicKey.export({ format: 'jwk' })] };
      case '/staff/me':
        return { sub: request.headers.authorization!.slice('Bearer '.length), ...this.userInfo };
      case '/staff/token': {
        this.tokenRequests += 1;
        const form = new URLSearchParams(await text(request));
        const client =
          this.method === 'client_secret_post'
            ? `${form.get('client_id')}:${form.get('client_secret')}`
            : decodeURIComponent(atob(request.headers.authorization?.split(' ')[1] ?? ''));
        if (client !== `millrace:${this.secret}`) return { error: 'invalid_client' };
        return this.grants.get(form.get('code')!) ?? { error: this.unknownCode };
      }
      default:
        return {
          issuer,
          authorization_endpoint: `${issuer}authorize`,
          token_endpoint: `${issuer}token`,
          userinfo_endpoint: `${issuer}me`,
          jwks_uri: `${issuer}keys`,
          id_token_signing_alg_values_supported: ['ES256'],
          token_endpoint_auth_methods_supported: this.listedMethods,
        };
    }
  }
}
