import { once } from 'node:events';
import { Agent, createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

import { AcceptQueue, LISTEN_BACKLOG } from '#lib/http/accept-queue.js';
import { DEFAULT_HTTP_LIMITS } from '#lib/http/http-limits.js';
import { listenFailure, urlOfAddress, type ListenAddress } from '../listening.js';
import { forward } from './forward.js';
import { routerFor, type Upstream } from './upstreams.js';

/** One address for the processes of all modules. */
export interface Gateway {
  /** `http://127.0.0.1:8080` */
  readonly url: string;
  /** Closes all connections at once, so drain the modules first. */
  stop(): Promise<void>;
}

/** Longer than a long poll, and shorter than the time for which a module keeps idle connections. */
const SILENCE_MS = 60_000;

/**
 * Starts a gateway in front of running processes. The console needs it, because a session works
 * within one origin.
 * @throws StartRefused if it cannot listen on the address
 */
export async function startGateway(
  upstreams: readonly Upstream[],
  address: ListenAddress = { host: '127.0.0.1', port: 0 },
): Promise<Gateway> {
  const route = await routerFor(upstreams);
  const agent = new Agent({ keepAlive: true, timeout: SILENCE_MS });
  const accepts = new AcceptQueue();
  const server = createServer(
    { keepAliveTimeout: DEFAULT_HTTP_LIMITS.keepAliveTimeoutMs },
    (request, response) =>
      accepts.admit(request, () =>
        forward(request, response, route(request.method!, request.url!), agent),
      ),
  );
  accepts.attach(server);
  server.listen(address.port, address.host, LISTEN_BACKLOG);
  await once(server, 'listening').catch((error: unknown) => {
    throw listenFailure(error, address);
  });
  return {
    url: urlOfAddress(server.address() as AddressInfo),
    stop: async () => {
      server.close().closeAllConnections();
      agent.destroy();
      await once(server, 'close');
    },
  };
}
