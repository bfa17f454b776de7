/** `--far`: every link leads through `delay-proxy.mjs`. */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { startServer, startSyncedPostgres } from '../queues/servers.mjs';
import { millrace } from '../queues/systems/millrace.mjs';
import { freePort } from '../support/free-port.mjs';
import { median } from '../support/statistics.mjs';
import { Worker } from '../support/worker.mjs';

/** The proxy has the server's port on another address, because the broker advertises its own port. */
const FAR_HOST = '127.0.0.2';

async function roundTripMs(host, port) {
  const socket = connect({ host, port, noDelay: true });
  const times = [];
  while (times.length < 500) {
    const began = performance.now();
    socket.write('.');
    await once(socket, 'data');
    times.push(performance.now() - began);
  }
  socket.end();
  return median(times);
}

/** Gives servers on 127.0.0.1 a second address, which is 1 ms away. */
export class FarLinks {
  #proxy = new Worker(join(import.meta.dirname, 'delay-proxy.mjs'));

  /** Returns the host on which this port is far. */
  async hostFor(port) {
    await this.#proxy.call('open', { host: FAR_HOST, port: Number(port) });
    return FAR_HOST;
  }

  /** Returns the far URL of a server. */
  async urlFor(url) {
    const { hostname, port } = new URL(url);
    return url.replace(hostname, await this.hostFor(port));
  }

  /** Returns the far form of a system's `target`. */
  async targetFor(target) {
    if (target.port) return { ...target, host: await this.hostFor(target.port) };
    const field = target.origin ? 'origin' : 'url';
    return { ...target, [field]: await this.urlFor(target[field]) };
  }

  /** Measures the milliseconds that the proxy adds to a round trip. */
  async addedMs() {
    const echo = createServer({ noDelay: true }, (socket) => socket.pipe(socket));
    await once(echo.listen(0, '127.0.0.1'), 'listening');
    const { address, port } = echo.address();
    const near = await roundTripMs(address, port);
    const far = await roundTripMs(await this.hostFor(port), port);
    echo.close();
    return far - near;
  }

  stop() {
    this.#proxy.stop();
  }
}

/** Starts Millrace with its own broker and Postgres as external servers, both far. */
export async function startFarMillrace({ root = join(import.meta.dirname, '../..'), far }) {
  const started = [];
  const stop = async () => {
    for (const server of started.toReversed()) await server.stop();
  };
  try {
    const port = await freePort();
    const host = await far.hostFor(port);
    const program = join(root, 'packages/broker/dist/main.js');
    const args = [program, '--data-dir', 'kafka', '--port', port, '--advertised-host', host];
    started.push(await startServer(process.execPath, args, { ready: /listening/ }));
    started.push(await startSyncedPostgres());
    const [broker, postgres] = started;
    const variables = {
      KAFKA_BROKERS: `${host}:${port}`,
      DATABASE_URL: await far.urlFor(postgres.url),
    };
    const server = await millrace.start({ root, variables });
    started.push(server);
    const processes = { ...server.processes, broker: broker.pid, Postgres: postgres.pid };
    return { ...server, processes, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}
