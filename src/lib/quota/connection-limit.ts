import type { IncomingMessage, Server } from 'node:http';
import type { Socket } from 'node:net';

/** More connections without a request than this part of the limit are a flood, not new clients. */
const FLOOD = 1 / 8;

/**
 * Bounds the connections of a server. At the limit, the connections that matter least make room:
 * a flood that sends no request, the oldest first; then idle ones; then the new one.
 * `maxConnections` would refuse every new client instead, so such a flood would lock all out.
 * @param onFull called for each connection that arrives at the limit
 */
export function limitConnections(server: Server, limit: number, onFull: () => void): void {
  const open = new Set<Socket>();
  /** Those that have not sent the headers of a request yet, the oldest first. */
  const silent = new Set<Socket>();
  const forget = (socket: Socket): void => {
    open.delete(socket);
    silent.delete(socket);
  };

  function makeRoom(): void {
    if (silent.size <= limit * FLOOD) {
      server.closeIdleConnections();
      for (const socket of open) if (socket.destroyed) forget(socket);
    }
    const [oldest] = silent;
    if (open.size <= limit || oldest === undefined) return;
    oldest.destroy();
    forget(oldest);
  }

  server.on('request', ({ socket }: IncomingMessage) => silent.delete(socket));
  server.on('connection', (socket: Socket) => {
    open.add(socket);
    silent.add(socket);
    socket.once('close', () => forget(socket));
    if (open.size <= limit) return;
    onFull();
    makeRoom();
  });
}
