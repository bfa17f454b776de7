/** Tests for both clients: with pooled connections, and with single ones. */
import { once } from 'node:events';
import { createServer, type Server, type ServerOptions } from 'node:https';
import type { AddressInfo } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import type { TLSSocket } from 'node:tls';
import { AddressGuard } from '#lib/net/address-guard.js';
import { ExpiringSet } from '#lib/net/expiring-set.js';
import { guardedConnector } from '#lib/net/guarded-connector.js';
import { systemClock } from '#lib/time/clock.js';
import type { AttemptResult } from '#modules/webhooks/domain/response.js';
import { Attempt } from '#modules/webhooks/sending/attempt.js';
import { IdleConnections } from '#modules/webhooks/sending/idle-connections.js';
import { PooledConnections } from '#modules/webhooks/sending/pooled-connections.js';
import { Renewals } from '#modules/webhooks/sending/renewals.js';
import { SingleConnections } from '#modules/webhooks/sending/single-connections.js';
import { certificate, privateKey } from '../../../support/certificate.js';

const toLoopback = async () => [{ address: '127.0.0.1' }];
const permitting = new AddressGuard(['127.0.0.1/32'], toLoopback);

describe.each([
  ['pooled connections', PooledConnections],
  ['single connections', SingleConnections],
])('a receiver with TLS, over %s', (_, Connections) => {
  const servers: Server[] = [];
  const servernames: unknown[] = [];
  afterEach(async () => {
    servernames.length = 0;
    for (const server of servers.splice(0)) {
      server.closeAllConnections();
      await once(server.close(), 'close');
    }
  });

  const listen = async (options: ServerOptions = {}): Promise<number> => {
    const keys = { cert: certificate, key: privateKey };
    const server = createServer({ ...keys, ...options }, ({ socket }, response) => {
      servernames.push((socket as TLSSocket & { servername?: unknown }).servername);
      response.end();
    }).listen(0, '127.0.0.1');
    servers.push(server);
    await once(server, 'listening');
    return (server.address() as AddressInfo).port;
  };

  const attempt = async (
    host: string,
    {
      guard = permitting,
      ca = certificate,
      timeoutMs = 20_000,
      ...options
    }: ServerOptions & { guard?: AddressGuard; timeoutMs?: number } = {},
  ): Promise<AttemptResult> => {
    const origin = `https://${host}:${await listen(options)}`;
    const services = {
      guard,
      clock: systemClock,
      idle: new IdleConnections(1),
      shortLived: new ExpiringSet(1, systemClock),
      renewals: new Renewals(systemClock),
    };
    const connections = new Connections(guardedConnector(guard, { ca: ca as string }), services);
    const result = await new Promise<AttemptResult>((settle, abandoned) => {
      const listener = { settle, abandoned, repeat: () => {}, preferSingle: () => {} };
      connections.send({
        attempt: new Attempt(timeoutMs, systemClock, listener),
        origin,
        path: '/',
        method: 'POST',
        headers: [],
        body: Buffer.from('{}'),
      });
    });
    await connections.close();
    return result;
  };
  const failed = (code: string, message: RegExp) => ({
    outcome: 'failed',
    error: { code, message: expect.stringMatching(message) },
  });

  it('must have a certificate for its name, not for its address', async () => {
    expect(await attempt('hooks.test')).toMatchObject({ outcome: 'delivered', status: 200 });
    expect(servernames).toEqual(['hooks.test']);
  });

  it('gets nothing if its certificate is for another name', async () => {
    expect(await attempt('other.test')).toMatchObject(
      failed('WEBHOOKS.TLS_FAILED', /ERR_TLS_CERT_ALTNAME_INVALID/),
    );
  });

  it('gets nothing if no trusted authority issued its certificate', async () => {
    expect(await attempt('hooks.test', { ca: '' })).toMatchObject(
      failed('WEBHOOKS.TLS_FAILED', /SELF_SIGNED_CERT.*NODE_EXTRA_CA_CERTS/),
    );
  });

  it.each([
    ['TLSv1.3', /^The receiver wants a client certificate/],
    ['TLSv1.2', /perhaps it wants a client certificate/],
  ] as const)('is named as one that wants a client certificate by %s', async (version, message) => {
    const options = { requestCert: true, minVersion: version, maxVersion: version };
    expect(await attempt('hooks.test', options)).toMatchObject(
      failed('WEBHOOKS.TLS_FAILED', message),
    );
  });

  it('gets nothing over a connection that opens too late, and is then closed', async () => {
    const late = async () => {
      await setTimeout(100);
      return toLoopback();
    };
    const guard = new AddressGuard(['127.0.0.1/32'], late);
    expect(await attempt('hooks.test', { guard, timeoutMs: 1 })).toMatchObject(
      failed('WEBHOOKS.TIMEOUT_CONNECT', /took too long/),
    );
    expect(servernames).toEqual([]);
  });

  it.each(['hooks.test', '127.0.0.1', '[::ffff:127.0.0.1]'])(
    'gets nothing at the forbidden address of %s',
    async (host) => {
      const guard = new AddressGuard([], toLoopback);
      expect(await attempt(host, { guard })).toMatchObject({
        outcome: 'refused',
        error: { code: 'WEBHOOKS.ADDRESS_FORBIDDEN' },
      });
    },
  );
});
