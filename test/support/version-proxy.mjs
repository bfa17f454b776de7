/** A proxy that makes a single Kafka broker offer fewer versions of its requests. */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';

/** The oldest and the newest version of each request by its key, from Redpanda 26.2's handlers. */
// oxfmt-ignore
export const REDPANDA = {
  0: [0, 7], 1: [4, 13], 2: [0, 6], 3: [0, 12], 8: [1, 8], 9: [1, 8], 10: [0, 4], 11: [0, 6],
  12: [0, 4], 13: [0, 4], 14: [0, 4], 15: [0, 5], 16: [0, 4], 17: [0, 1], 18: [0, 4], 19: [0, 7],
  20: [0, 6], 21: [0, 2], 22: [0, 3], 23: [0, 4], 24: [0, 3], 25: [0, 1], 26: [0, 3], 28: [0, 3],
  29: [0, 2], 30: [0, 2], 31: [0, 2], 32: [0, 4], 33: [0, 2], 35: [0, 2], 36: [0, 2], 37: [0, 3],
  42: [0, 2], 44: [0, 1], 45: [0, 0], 46: [0, 0], 47: [0, 0], 48: [0, 1], 49: [0, 1], 50: [0, 0],
  51: [0, 0], 60: [0, 0], 61: [0, 0], 65: [0, 0], 66: [0, 0],
};

const API_VERSIONS = 18;
/** Metadata, FindCoordinator and DescribeCluster. */
const NAME_BROKERS = [3, 10, 60];

function int32(value) {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

/** Calls back with each message of a socket, without its length. */
function onMessages(socket, take) {
  let rest = Buffer.alloc(0);
  socket.on('data', (chunk) => {
    rest = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    while (rest.length >= 4 && rest.length >= 4 + rest.readInt32BE()) {
      const end = 4 + rest.readInt32BE();
      take(rest.subarray(4, end));
      rest = rest.subarray(end);
    }
  });
}

/** The response to ApiVersions: a correlation id, an error code, and the list. */
function narrow(response, version, offered) {
  if (response.readInt16BE(4) !== 0) return response;
  const isCompact = version >= 3;
  const [count, start, size] = isCompact
    ? [response[6] - 1, 7, 7]
    : [response.readInt32BE(6), 10, 6];
  const entries = Array.from({ length: count }, (_, at) =>
    response.subarray(start + at * size, start + (at + 1) * size),
  ).filter((entry) => entry.readInt16BE() in offered);
  for (const entry of entries) {
    const [oldest, newest] = offered[entry.readInt16BE()];
    entry.writeInt16BE(Math.max(oldest, entry.readInt16BE(2)), 2);
    entry.writeInt16BE(Math.min(newest, entry.readInt16BE(4)), 4);
  }
  const length = isCompact ? Buffer.of(entries.length + 1) : int32(entries.length);
  const tail = response.subarray(start + count * size);
  return Buffer.concat([response.subarray(0, 6), length, ...entries, tail]);
}

/**
 * Starts the proxy, and advertises it in place of the broker. As a broker does, it closes the
 * connection of a request that it has not offered.
 * @param target the broker's `host:port`, as it advertises it
 */
export async function startVersionProxy(target, offered = REDPANDA) {
  const [host, port] = target.split(':');
  const advertised = Buffer.concat([Buffer.from(host), int32(Number(port))]);
  const sockets = new Set();
  const server = createServer({ noDelay: true }, (client) => {
    const broker = connect({ host, port, noDelay: true });
    const send = (to, message) => to.write(Buffer.concat([int32(message.length), message]));
    for (const socket of [client, broker]) {
      sockets.add(socket);
      // `close` follows.
      socket.on('error', () => {});
      socket.on('close', () => {
        sockets.delete(socket);
        client.end();
        broker.end();
      });
    }
    const asked = new Map();
    onMessages(client, (request) => {
      const [key, version] = [request.readInt16BE(0), request.readInt16BE(2)];
      const [oldest, newest] = offered[key] ?? [];
      if (!(version >= oldest && version <= newest)) return void client.destroy();
      asked.set(request.readInt32BE(4), { key, version });
      send(broker, request);
    });
    onMessages(broker, (response) => {
      const { key, version } = asked.get(response.readInt32BE());
      asked.delete(response.readInt32BE());
      if (NAME_BROKERS.includes(key))
        for (let at; (at = response.indexOf(advertised)) >= 0;)
          response.writeInt32BE(ownPort, at + host.length);
      send(client, key === API_VERSIONS ? narrow(response, version, offered) : response);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const ownPort = server.address().port;
  return {
    address: `127.0.0.1:${ownPort}`,
    async stop() {
      for (const socket of sockets) socket.destroy();
      await once(server.close(), 'close');
    },
  };
}
