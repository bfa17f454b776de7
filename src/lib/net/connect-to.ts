import type { Socket } from 'node:net';
import { urlToHttpOptions } from 'node:url';
import { promisify } from 'node:util';
import type { buildConnector } from 'undici';

/** Opens a socket to an origin with one of undici's connectors. */
export function connectTo(connector: buildConnector.connector, origin: string): Promise<Socket> {
  const url = new URL(origin);
  const { protocol, host, port } = url;
  const hostname = urlToHttpOptions(url).hostname ?? '';
  return promisify(connector)({ protocol, host, hostname, port }) as Promise<Socket>;
}
