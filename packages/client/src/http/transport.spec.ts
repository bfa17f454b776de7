import { jest } from '@jest/globals';
import { once } from 'node:events';
import { createServer, setGlobalProxyFromEnv, type RequestListener, type Server } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { fetch as undiciFetch, ProxyAgent } from 'undici';

import { Connection } from './connection.js';
import type { Fetch } from './transport.js';

const call = { path: '/' };
let server: Server;

async function serve(listener: RequestListener, prefix = '') {
  const sockets: Socket[] = [];
  server = createServer(listener).on('connection', (socket) => sockets.push(socket));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}${prefix}`;
  return { sockets, connection: new Connection({ url, apiKey: 'key' }) };
}

afterEach(() => {
  jest.restoreAllMocks();
  server.close().closeAllConnections();
});

describe('requests in Node', () => {
  it.each(['POST', 'DELETE'])(
    "carry a long text by %s, under the address's path",
    async (method) => {
      const { connection } = await serve((request, response) => {
        text(request).then(
          (body) => response.end(`${request.url} ${body}`),
          (error: Error) => response.destroy(error),
        );
      }, '/ü/');
      const body = '€'.repeat(100_000);
      const answer = await connection.attempt({ method, path: '/a', query: { b: 1 }, body });
      expect(answer).toBe(`/%C3%BC/a?b=1 ${body}`);
    },
  );

  it('share a connection, but not one that has ended while the process was frozen', async () => {
    const { connection, sockets } = await serve((_, response) => response.end('ok'));
    await connection.attempt(call);
    await connection.attempt(call);
    expect(sockets).toHaveLength(1);
    sockets[0]!.destroy();
    jest.spyOn(Date, 'now').mockReturnValue(Date.now() + 60_000);
    expect(await connection.attempt(call)).toBe('ok');
  });

  it.each([{}, { 'content-length': 9 }])('fail if the response is cut off: %j', async (headers) => {
    const { connection } = await serve((_, response) =>
      response.writeHead(200, headers).write('part', () => response.destroy()),
    );
    await expect(connection.attempt(call)).rejects.toMatchObject({
      message: expect.stringContaining('ECONNRESET'),
      transient: true,
      mayBeStored: true,
    });
  });

  it('fail at the time limit if the body stalls', async () => {
    const { connection } = await serve((_, response) => response.write('part'));
    await expect(connection.attempt({ ...call, timeoutMs: 50 })).rejects.toThrow('no data for');
  });

  it('close their connection at an abort', async () => {
    const stop = new AbortController();
    const { connection, sockets } = await serve(() => stop.abort('enough'));
    await expect(connection.attempt({ ...call, signal: stop.signal })).rejects.toBe('enough');
    await once(sockets[0]!, 'close');
  });

  it('have certainly no effect if nobody listens', async () => {
    const { connection } = await serve(() => {});
    server.close();
    await expect(connection.attempt(call)).rejects.toMatchObject({ mayBeStored: false });
  });

  it('report Retry-After', async () => {
    const { connection } = await serve((_, to) => to.writeHead(429, { 'retry-after': '7' }).end());
    await expect(connection.attempt(call)).rejects.toMatchObject({ retryAfterMs: 7_000 });
  });

  it('reach a mock of the global fetch only through the option', async () => {
    const { connection } = await serve((_, response) => response.end('real'));
    const mocked = new Connection({ url: connection.url, fetch: (url, init) => fetch(url, init) });
    jest.spyOn(globalThis, 'fetch').mockResolvedValue(new Response('mock'));
    expect([await connection.attempt(call), await mocked.attempt(call)]).toEqual(['real', 'mock']);
  });

  // A proxy gets the whole address in the place of the path.
  it("go through Node's proxy, from the moment at which it is set", async () => {
    const { connection } = await serve(({ url }, response) => response.end(url));
    expect(await connection.attempt(call)).toBe('/');
    const restore = setGlobalProxyFromEnv({ HTTP_PROXY: connection.url });
    try {
      expect(await connection.attempt(call)).toBe(`${connection.url}/`);
    } finally {
      restore();
    }
    expect(await connection.attempt(call)).toBe('/');
  });

  it("go through a dispatcher of undici that the option's fetch uses", async () => {
    const { url } = (await serve((request, response) => response.end(request.url))).connection;
    const dispatcher = new ProxyAgent({ uri: url, proxyTunnel: false });
    const send = ((to, init) => undiciFetch(to, { ...(init as object), dispatcher })) as Fetch;
    expect(await new Connection({ url, fetch: send }).attempt(call)).toBe(`${url}/`);
    await dispatcher.close();
  });
});
