import { HttpAdapterHost } from '@nestjs/core';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { connect, type AddressInfo, type Socket } from 'node:net';
import { Registry } from 'prom-client';

import { TaskRunner } from '#lib/async/task-runner.js';
import { Quotas } from '#lib/quota/quotas.js';
import type { Principal } from './principal.js';
import type { RequestVerifier } from './request-verifier.js';
import { SlowClients } from './slow-clients.js';

/** More than the buffers of a connection take. */
const LARGE = Buffer.alloc(64 * 1024 ** 2);

const verifier = {
  verify: ({ headers }) =>
    headers.authorization === undefined
      ? Promise.reject(new Error('No key.'))
      : Promise.resolve({ tenant: null, keyId: headers.authorization } as Principal),
} as RequestVerifier;

describe('connections of slow clients', () => {
  const sockets: Socket[] = [];
  const server = createServer();
  const quotas = new Quotas(new Registry());
  const quota = Object.assign(quotas.of('slow_requests'), { capacity: 4 });
  const clients = new SlowClients(new HttpAdapterHost(), verifier, quotas, new TaskRunner());
  clients.watch(server);

  async function request(key: string | undefined, missingBytes: number): Promise<ServerResponse> {
    const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
    const authorization = key === undefined ? '' : `Authorization: ${key}\r\n`;
    client.on('error', () => undefined);
    client.write(
      `POST / HTTP/1.1\r\nHost: a\r\n${authorization}Content-Length: ${missingBytes}\r\n\r\n`,
    );
    const [{ socket }, response] = (await once(server, 'request')) as [
      IncomingMessage,
      ServerResponse,
    ];
    sockets.push(client, socket);
    return response;
  }

  async function closedAfter(checks: number, responses: ServerResponse[]): Promise<boolean[]> {
    for (let check = 0; check < checks; check += 1) await clients.check();
    return responses.map(({ req }) => req.socket.destroyed);
  }

  async function closeAll(): Promise<void> {
    for (const socket of sockets.splice(0)) socket.destroy();
    await clients.check();
  }

  beforeAll(() => once(server.listen(0, '127.0.0.1'), 'listening'));
  afterAll(() => once(server.close(), 'close'));
  afterEach(closeAll);

  it.each([
    ['sends no body', () => request('greedy', 10)],
    ['has no key', () => request(undefined, 10)],
    ['reads no response', async () => (await request('greedy', 0)).end(LARGE)],
  ])('are closed beyond the share of a client that %s', async (_, slow) => {
    const all = [await slow(), await slow(), await slow(), await slow(), await request('other', 1)];
    expect(await closedAfter(2, all)).not.toContain(true);
    expect(await closedAfter(1, all)).toEqual([false, false, false, true, false]);
    await closeAll();
    expect(quota.used).toBe(0);
  });

  it('do not include requests that wait for Millrace', async () => {
    const waiting = [await request('patient', 0)];
    expect([await closedAfter(5, waiting), quota.used]).toEqual([[false], 0]);
  });
});
