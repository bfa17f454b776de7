import { once } from 'node:events';
import { createServer, type AddressInfo, type Server as NetServer, type Socket } from 'node:net';
import { createServer as createTlsServer, type TLSSocket } from 'node:tls';
import type { Address } from '../address.js';
import type { Broker } from '../broker.js';
import { NamedError } from '../named-error.js';
import type { Sasl } from '../security/sasl.js';
import { handshakeFailure, tlsOptions } from '../security/tls.js';
import { Connection, type ConnectionMemory } from './connection.js';
import { affordableConnections } from './handles.js';
import { HeldBytes } from './held-bytes.js';
import { hostAddresses } from './host-addresses.js';
import { OpenConnections, TooManyConnections } from './open-connections.js';

/** Share of maxHeldBytes for clients that have not authenticated, to protect all others. */
const UNAUTHENTICATED_SHARE = 1 / 16;

/** Where to listen, and for whom. */
export interface Listener extends Address {
  /** The host that clients connect to. */
  readonly advertisedHost: string;
  /** The host that clients in other containers connect to instead. */
  readonly containerHost?: string | undefined;
  /** The port that clients connect to; by default the one to listen on. */
  readonly advertisedPort?: number | undefined;
  /** If set, clients must authenticate first. */
  readonly sasl: Sasl | undefined;
}

/** A listener could not open. The broker runs without it, and tries again. */
export class ListenerUnavailable extends NamedError {
  constructor(cause: unknown) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    super(`it stays closed until this is mended: ${reason}`, { cause });
  }
}

const portOf = (server: NetServer): number => (server.address() as AddressInfo).port;

/** The broker's listeners, for TCP or for TLS. They share the limits on connections and memory. */
export class Server {
  private closing = false;
  private retryTimer: NodeJS.Timeout | undefined;
  private retrying: Promise<unknown> | undefined;
  private readonly servers: NetServer[] = [];
  private readonly connections: OpenConnections;
  private readonly memory: ConnectionMemory;

  constructor(private readonly broker: Broker) {
    const { maxHeldBytes, maxConnections, maxAuthenticationMs } = broker.settings;
    this.connections = new OpenConnections({
      max: Math.min(maxConnections, affordableConnections()),
      maxAuthenticationMs,
      onClosed: (error, clientHost) => {
        broker.settings.onConnectionFailure(error, clientHost);
        if (error instanceof TooManyConnections)
          broker.reports.refused('maxConnections', clientHost);
      },
    });
    this.memory = {
      unauthenticated: new HeldBytes(maxHeldBytes * UNAUTHENTICATED_SHARE),
      authenticated: new HeldBytes(maxHeldBytes),
    };
  }

  /**
   * Adds a listener; port 0 takes any free port.
   * @returns the address that clients connect to, once they can
   * @throws UnusableCertificate, or the listener's error
   */
  async listen(listener: Listener): Promise<Address> {
    const { tls, idleMs, onFailure } = this.broker.settings;
    const server = tls
      ? createTlsServer({ ...tlsOptions(tls, idleMs), noDelay: true })
      : createServer({ noDelay: true });
    const { containerHost } = listener;
    const isHost = containerHost === undefined ? () => true : hostAddresses();
    await once(server.listen({ host: listener.host, port: listener.port }), 'listening');
    this.servers.push(server);
    const { sasl, advertisedHost, advertisedPort = portOf(server) } = listener;
    const advertised = { host: advertisedHost, port: advertisedPort };
    // No client is missed: Node accepts the first one in a later turn of its event loop.
    // With TLS, this is the TCP socket below, which exists before the handshake.
    server.on('connection', (socket: Socket) => this.connections.add(socket));
    server.on(tls ? 'secureConnection' : 'connection', (socket: Socket) => {
      if (socket.destroyed) return;
      const { broker, memory } = this;
      const onAuthenticated = (): void => this.connections.setAuthenticated(socket);
      const host = isHost(socket.remoteAddress ?? '') ? advertisedHost : containerHost!;
      const accepted = { sasl, advertised: { ...advertised, host } };
      void new Connection(socket, broker, memory, accepted, onAuthenticated);
    });
    server.on('tlsClientError', (error: Error, socket: TLSSocket) => {
      this.reportHandshakeFailure(error, socket);
    });
    server.on('error', onFailure);
    return advertised;
  }

  /**
   * Like `listen`, but after a failure it tries again in the background. `onFailure` gets a
   * ListenerUnavailable for each new reason. Use it for one listener at most.
   * @returns undefined if the first attempt fails
   */
  async listenWhenPossible(
    prepare: () => Promise<Listener>,
    retryMs: number,
    reported?: string,
  ): Promise<Address | undefined> {
    try {
      return await this.listen(await prepare());
    } catch (cause) {
      if (this.closing) return undefined;
      const failure = new ListenerUnavailable(cause);
      if (failure.message !== reported) this.broker.settings.onFailure(failure);
      this.retryTimer = setTimeout(() => {
        this.retrying = this.listenWhenPossible(prepare, retryMs, failure.message);
      }, retryMs);
      return undefined;
    }
  }

  /** Stops listening and closes every connection, including those in a TLS handshake. */
  async close(): Promise<void> {
    this.closing = true;
    clearTimeout(this.retryTimer);
    // An attempt in progress may still open its listener.
    await Promise.all([this.closeAll(), this.retrying?.then(() => this.closeAll())]);
  }

  private async closeAll(): Promise<void> {
    const closed = this.servers.map((server) => new Promise((resolve) => server.close(resolve)));
    this.connections.closeAll();
    await Promise.all(closed);
  }

  private reportHandshakeFailure(error: Error, socket: TLSSocket): void {
    const clientHost = `/${socket.remoteAddress ?? 'unknown'}`;
    socket.destroy();
    if (this.closing) return;
    this.broker.settings.onConnectionFailure(handshakeFailure(error, socket), clientHost);
  }
}
