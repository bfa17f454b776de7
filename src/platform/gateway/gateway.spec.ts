import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

import { urlOfAddress } from '../listening.js';
import { startGateway, type Gateway } from './gateway.js';

describe('the gateway', () => {
  const upstream = createServer((request, response) =>
    request.resume().on('end', () => response.end('{"paths":{}}')),
  );
  let gateway: Gateway;

  beforeAll(async () => {
    await once(upstream.listen(0, '127.0.0.1'), 'listening');
    const url = urlOfAddress(upstream.address() as AddressInfo);
    gateway = await startGateway([{ module: 'access', url }]);
  });
  afterAll(async () => {
    await gateway.stop();
    upstream.close().closeAllConnections();
  });

  // Node's client throws on some requests that its server accepts, which would end the process.
  it.each([
    ['GET / HTTP/1.1\r\nHost: a\r\nTrailer: x', 200],
    ['POST / HTTP/1.1\r\nHost: a\r\nTrailer: x\r\nContent-Length: 0', 200],
    ['POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 0\r\nContent-Disposition: ä', 200],
    ['GET / HTTP/1.1\r\nHost: [', 200],
    ['GET / HTTP/1.0', 200],
    ['OPTIONS * HTTP/1.1\r\nHost: a', 200],
    ['GET /a\tb HTTP/1.1\r\nHost: a', 400],
    ['GET / HTTP/1.1\r\nHost: a\r\nX: \x7f', 400],
  ])('responds to %j with %i', async (head, status) => {
    const socket = connect(Number(new URL(gateway.url).port), '127.0.0.1');
    socket.write(`${head}\r\nConnection: close\r\n\r\n`, 'latin1');
    expect(await text(socket)).toMatch(`HTTP/1.1 ${status} `);
  });
});
