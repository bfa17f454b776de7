import { randomUUID, sign } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

export const CLIENT_SECRET = 'the-secret-of-millrace';

const encoded = (json: object): string => Buffer.from(JSON.stringify(json)).toString('base64url');

/** A token endpoint for the client `millrace`. Its JWTs have the audience and scope of the request. */
export class Issuer {
  isAway = false;
  lifetimeSeconds = 600;
  subjectOf = (): string => 'millrace';
  readonly issued: string[] = [];
  private readonly server = createServer((request, response) => {
    void this.answer(request).then(([status, body]) =>
      response.writeHead(status).end(JSON.stringify(body)),
    );
  });

  /** @param key the private key, in PEM */
  constructor(private readonly key: string) {}

  /** @returns the endpoint's URL */
  async start(): Promise<string> {
    await once(this.server.listen(0, '127.0.0.1'), 'listening');
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}/token`;
  }

  stop(): void {
    this.server.close().closeAllConnections();
  }

  private async answer(request: IncomingMessage): Promise<[number, object]> {
    const form = new URLSearchParams(await text(request));
    const client = atob(request.headers.authorization?.slice('Basic '.length) ?? '');
    if (this.isAway) return [503, {}];
    if (client !== `millrace:${CLIENT_SECRET}`)
      return [401, { error: 'invalid_client', error_description: `Who is ${client}?` }];
    const iat = Math.floor(Date.now() / 1_000);
    const claims = {
      iss: 'test',
      sub: this.subjectOf(),
      aud: form.get('audience'),
      scope: form.get('scope'),
      jti: randomUUID(),
      iat,
      exp: iat + 1 + this.lifetimeSeconds,
    };
    const signed = `${encoded({ alg: 'RS256', kid: 'one' })}.${encoded(claims)}`;
    const token = `${signed}.${sign('sha256', Buffer.from(signed), this.key).toString('base64url')}`;
    this.issued.push(token);
    return [200, { access_token: token, token_type: 'Bearer', expires_in: this.lifetimeSeconds }];
  }
}
