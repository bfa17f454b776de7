import { randomInt } from 'node:crypto';
import { createServer } from 'node:net';

const isFree = (port) =>
  new Promise((resolve, reject) => {
    const server = createServer().listen(port, '127.0.0.1', () =>
      server.close(() => resolve(true)),
    );
    server.on('error', (error) => (error.code === 'EADDRINUSE' ? resolve(false) : reject(error)));
  });

/**
 * Finds a free port for each name. The ports lie below those that the system hands out, so no
 * connection takes the port of a killed program.
 */
export async function freePorts(names) {
  const ports = {};
  let port = randomInt(11_000, 19_000);
  for (const name of names) {
    while (!(await isFree(port))) port += 1;
    ports[name] = port++;
  }
  return ports;
}
