import type { Socket } from 'node:net';
import { urlToHttpOptions } from 'node:url';
import type { buildConnector } from 'undici';

/** Opens a connection to an origin. @throws whatever the connector reports */
export function connectTo(origin: URL, connect: buildConnector.connector): Promise<Socket> {
  const { protocol, host, port } = origin;
  const hostname = urlToHttpOptions(origin).hostname ?? '';
  return new Promise((resolve, reject) => {
    connect({ protocol, host, hostname, port }, (...[error, socket]) => {
      if (error === null) resolve(socket);
      else reject(error);
    });
  });
}
