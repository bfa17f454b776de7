import { Writer, type API, type Callback, type Connection } from '@platformatic/kafka';
import { once } from 'node:events';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';

import { LogUnavailable } from '../log.errors.js';
import { Cluster } from './cluster.js';

const LONG_MS = 60_000;

/** A request and a response without a body. */
const ping = ((connection: Connection, done: Callback<string>) => {
  connection.send(
    18,
    0,
    () => Writer.create(),
    () => 'pong',
    false,
    false,
    done,
  );
}) as unknown as API<[], string>;

/** A response consists of its length and the request's correlation id. */
const responseTo = (request: Buffer): Buffer =>
  Buffer.concat([Buffer.from([0, 0, 0, 4]), request.subarray(8, 12)]);

describe('a cluster on a busy machine', () => {
  let broker: Server;
  let cluster: Cluster;

  beforeEach(async () => {
    broker = createServer({ noDelay: true }, (socket) => {
      socket.on('data', (request) => broker.emit('request', socket, request));
      socket.on('error', () => undefined);
    }).listen(0, '127.0.0.1');
    await once(broker, 'listening');
    const { port } = broker.address() as AddressInfo;
    cluster = new Cluster({ brokers: [`127.0.0.1:${port}`], ssl: false });
  });
  afterEach(async () => {
    cluster.close();
    await once(broker.close(), 'close');
  });

  const nextRequest = () => once(broker, 'request') as Promise<[Socket, Buffer]>;

  it('finishes a slow change although a question times out, and then disconnects', async () => {
    const change = cluster.change(ping, [], LONG_MS, () => []);
    const [socket, request] = await nextRequest();
    await expect(cluster.ask(ping, [], 20)).rejects.toBeInstanceOf(LogUnavailable);
    const closed = once(socket, 'close');
    socket.write(responseTo(request));
    expect(await change).toBe('pong');
    await closed;
  });

  it('takes a response that arrived while this process was paused', async () => {
    const first = cluster.ask(ping, [], LONG_MS);
    const [socket, request] = await nextRequest();
    socket.write(responseTo(request));
    await first;
    await new Promise(setImmediate);

    const second = cluster.ask(ping, [], 20);
    // The broker shares this thread, so it responds to the next correlation id without reading it.
    request.writeInt32BE(request.readInt32BE(8) + 1, 8);
    socket.write(responseTo(request));
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
    expect(await second).toBe('pong');
  });
});
