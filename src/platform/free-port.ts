import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';

/** Finds a free port of 127.0.0.1. */
export function freePort(): Promise<number> {
  return listenBriefly(0, '127.0.0.1');
}

/** Listens on a port and frees it again. @returns the port @throws the error of `listen` */
export async function listenBriefly(port: number, host: string): Promise<number> {
  const server = createServer().listen({ port, host, exclusive: true });
  await once(server, 'listening');
  const bound = (server.address() as AddressInfo).port;
  await once(server.close(), 'close');
  return bound;
}
