import type { Socket } from 'node:net';
import { NamedError } from '../named-error.js';
import { NotAuthenticated } from '../security/security.errors.js';

/** The broker closed a connection because there are too many. */
export class TooManyConnections extends NamedError {}

/** Limits for open connections. */
export interface OpenConnectionsOptions {
  readonly max: number;
  /** Milliseconds that a client has to authenticate, whatever it sends meanwhile. */
  readonly maxAuthenticationMs: number;
  /** Called for each connection that a limit has closed. */
  readonly onClosed: (error: Error, clientHost: string) => void;
}

/** A connection and its deadline for authentication. */
interface Peer {
  readonly address: string;
  readonly socket: Socket;
  readonly deadline: NodeJS.Timeout;
}

/**
 * All sockets of the listeners. Their number is limited, so that file handles are left for files.
 * Beyond the limit, it closes the connection that has waited longest without authenticating, or
 * else the new one.
 */
export class OpenConnections {
  private readonly peers = new Map<string, Peer>();
  /** In order of arrival. */
  private readonly unauthenticated = new Set<Peer>();

  constructor(private readonly options: OpenConnectionsOptions) {}

  /** Adds a new connection. The socket is TCP's, even below TLS. */
  add(socket: Socket): void {
    if (socket.remoteAddress === undefined) {
      // The client has already disconnected.
      socket.destroy();
      return;
    }
    const address = addressOf(socket);
    // An address has one open connection. If there is a former one, Node has yet to report its end.
    const former = this.peers.get(address);
    if (former) this.drop(former);
    const onTimeout = (): void =>
      this.close(peer, new NotAuthenticated('The client did not authenticate in time.'));
    const deadline = setTimeout(onTimeout, this.options.maxAuthenticationMs);
    const peer = { address, socket, deadline };
    this.peers.set(address, peer);
    this.unauthenticated.add(peer);
    socket.once('close', () => this.forget(peer));
    if (this.peers.size <= this.options.max) return;
    const [oldest = peer] = this.unauthenticated;
    const { max } = this.options;
    this.close(oldest, new TooManyConnections(`There are more than ${max} connections.`));
  }

  /** The client has authenticated. The socket may be TLS's. */
  setAuthenticated(socket: Socket): void {
    const peer = this.peers.get(addressOf(socket));
    if (!peer) return;
    clearTimeout(peer.deadline);
    this.unauthenticated.delete(peer);
  }

  /** Closes every connection, including those in a TLS handshake. */
  closeAll(): void {
    for (const peer of this.peers.values()) this.drop(peer);
  }

  private close(peer: Peer, error: Error): void {
    const clientHost = `/${peer.socket.remoteAddress ?? 'unknown'}`;
    this.drop(peer);
    this.options.onClosed(error, clientHost);
  }

  private drop(peer: Peer): void {
    // Forget it at once: many may arrive before this socket reports 'close'.
    this.forget(peer);
    peer.socket.destroy();
  }

  private forget(peer: Peer): void {
    clearTimeout(peer.deadline);
    this.unauthenticated.delete(peer);
    if (this.peers.get(peer.address) === peer) this.peers.delete(peer.address);
  }
}

/** The same for a TCP socket and for the TLS socket above it, which Node does not link. */
function addressOf({ remoteAddress, remotePort, localAddress, localPort }: Socket): string {
  return `${remoteAddress} ${remotePort} ${localAddress} ${localPort}`;
}
