import type { Socket } from 'node:net';
import { Client, type buildConnector } from 'undici';

import { errorCode } from '#lib/errors/error-code.js';
import type { AddressGuard } from '#lib/net/address-guard.js';
import type { ExpiringSet } from '#lib/net/expiring-set.js';
import { isStillReachedBy } from '#lib/net/guarded-connector.js';
import type { Clock } from '#lib/time/clock.js';
import type { Post, SharedConnection } from './attempt.js';
import type { IdleConnection, IdleConnections } from './idle-connections.js';
import type { Renewals } from './renewals.js';
import {
  bodyBytesPerSlot,
  connectionLifetimeMs,
  idlePlainConnectionMs,
  keepAliveMarginMs,
  longestIdleConnectionMs,
  longIdleMs,
  nameCheckMs,
  responseHeaderBytes,
} from './send-limits.js';

/** All pools of a sender share these services. */
export interface PoolServices {
  readonly guard: AddressGuard;
  readonly clock: Clock;
  readonly idle: IdleConnections;
  /** The origins where a connection has just ended with its first request. */
  readonly shortLived: ExpiringSet;
  readonly renewals: Renewals;
}

/**
 * Whether a status blames the server and not the request, so that another server behind the same
 * load balancer might succeed over a new connection.
 */
const blamesServer = (status: number): boolean => status >= 500 || status === 421;

/**
 * One reusable connection. It tells each attempt which connection carries it, which undici does not
 * do. It closes after its lifetime or after a failure of its server, so that a new connection
 * replaces it.
 */
class PooledConnection extends Client implements SharedConnection, IdleConnection {
  carried = 0;
  weight = 1;
  slot = -1;
  hadLongBeenIdle = false;
  /** Undefined while it connects. */
  socket: Socket | undefined;
  /** The value of `Renewals.count` when this connection was opened. */
  private readonly renewal: number;
  private connectedAt = Infinity;
  private connectMs = 0;
  private idleSince = Infinity;
  private closing: Promise<void> | undefined;

  constructor(private readonly pool: OriginPool) {
    super(pool.origin, {
      connect: (target, callback) => this.openSocket(target, callback),
      pipelining: 1,
      // The attempt's own deadline covers both the headers and the body.
      headersTimeout: 0,
      bodyTimeout: 0,
      maxHeaderSize: responseHeaderBytes,
      keepAliveTimeout: pool.isSecure ? longestIdleConnectionMs : idlePlainConnectionMs,
      keepAliveMaxTimeout: longestIdleConnectionMs,
      keepAliveTimeoutThreshold: keepAliveMarginMs,
    });
    this.renewal = pool.services.renewals.count;
    this.on('drain', () => this.becameFree());
    this.on('disconnect', () => this.disconnected());
    this.on('connectionError', () => this.disconnected());
  }

  get isFree(): boolean {
    return this.slot >= 0;
  }

  send(post: Post): void {
    const { clock, idle } = this.pool.services;
    const now = clock.monotonicMs();
    idle.delete(this);
    // The connection's weight in the idle budget reflects its buffers. Unsent bytes count too,
    // because a receiver may have answered earlier requests without reading them.
    const bytes = post.body.length + (this.socket?.writableLength ?? 0);
    this.weight = Math.max(this.weight, 1 + Math.floor(bytes / bodyBytesPerSlot));
    this.hadLongBeenIdle = now - this.idleSince >= longIdleMs;
    post.attempt.useConnection(this);
    const isLast = now - this.connectedAt >= connectionLifetimeMs;
    this.dispatch(isLast ? { ...post, reset: true } : post, post.attempt);
    // Undici refuses an invalid request at once, and then emits no event.
    if (post.attempt.ended) this.retire();
  }

  /**
   * Removes a closed connection right after its attempt. Undici's events come too late for that:
   * the next attempt must know at once whether it needs a handshake.
   */
  attemptEnded(status: number): void {
    queueMicrotask(() => {
      if (blamesServer(status)) this.renew();
      if (this.socket?.destroyed === false) return;
      if (this.carried === 1) this.pool.services.shortLived.add(this.pool.origin);
      this.discard();
    });
  }

  closeIdleSiblings(): void {
    for (const each of this.pool.connections) if (each.isFree) each.retire();
  }

  /** Takes no more requests, and closes after its present one. */
  retire(): void {
    if (this.closing !== undefined) return;
    this.pool.services.idle.delete(this);
    this.closing = this.close();
    this.pool.remove(this, this.closing);
  }

  /**
   * After a server's failure, closes this connection and the origin's idle ones, as far as
   * `Renewals` allows. They may all lead to the same server, and the retry would take one of them.
   */
  private renew(): void {
    const { origin, connections, services } = this.pool;
    const latest = services.renewals.afterFailure(origin, this.renewal);
    for (const each of connections)
      if (each.renewal < latest && (each === this || each.isFree)) each.retire();
  }

  private openSocket(target: buildConnector.Options, callback: buildConnector.Callback): void {
    const { clock } = this.pool.services;
    const startedAt = clock.monotonicMs();
    this.pool.connect(target, (...made) => {
      this.socket = made[1] ?? undefined;
      this.connectedAt = clock.monotonicMs();
      this.connectMs = this.connectedAt - startedAt;
      callback(...made);
    });
  }

  private becameFree(): void {
    if (this.closing !== undefined || this.socket?.destroyed !== false) return;
    this.idleSince = this.pool.services.clock.monotonicMs();
    this.pool.handshakeMs = this.connectMs;
    this.pool.services.idle.add(this);
  }

  private disconnected(): void {
    this.carried = 0;
    this.hadLongBeenIdle = false;
    this.socket = undefined;
    // Keep this undici client if it has a request that it has not written yet, because it connects
    // again for that.
    if (this.stats.pending === 0) this.discard();
  }

  /**
   * Ends a client whose attempt is over. Undici may still count the request: it would connect again
   * for an aborted one, and never finish closing after some failures to connect.
   */
  private discard(): void {
    this.retire();
    void this.destroy();
  }
}

/**
 * The connections to one origin. It closes those whose address the host name no longer resolves to.
 */
class OriginPool {
  readonly connections = new Set<PooledConnection>();
  readonly isSecure: boolean;
  /**
   * How long the connection that last became free took to open. Undefined until one becomes free.
   */
  handshakeMs: number | undefined;
  private readonly nameCheck: NodeJS.Timeout | undefined;

  /** @param onRemove called for each connection that takes no more requests */
  constructor(
    readonly origin: string,
    readonly connect: buildConnector.connector,
    readonly services: PoolServices,
    private readonly onRemove: (pool: OriginPool, closed: Promise<void>) => void,
  ) {
    const { protocol, hostname } = new URL(origin);
    this.isSecure = protocol === 'https:';
    if (services.guard.classifyHost(hostname) === 'name')
      this.nameCheck = setInterval(() => void this.checkName(hostname), nameCheckMs).unref();
  }

  /** Prefers the oldest free connection, so that those which only a peak needed can expire. */
  send(post: Post): void {
    for (const each of this.connections) if (each.isFree) return each.send(post);
    const connection = new PooledConnection(this);
    this.connections.add(connection);
    connection.send(post);
  }

  remove(connection: PooledConnection, closed: Promise<void>): void {
    this.connections.delete(connection);
    if (this.connections.size === 0) clearInterval(this.nameCheck);
    this.onRemove(this, closed);
  }

  private async checkName(hostname: string): Promise<void> {
    // If the name no longer resolves, all connections close. The next attempt then looks the name
    // up again and reports the error.
    const addresses = await this.services.guard
      .resolve(hostname)
      .catch((error: unknown) => (errorCode(error) === 'EAI_AGAIN' ? undefined : []));
    // A nameserver that is down is no reason to close connections that work.
    if (addresses === undefined) return;
    for (const each of this.connections)
      if (each.socket !== undefined && !isStillReachedBy(addresses, each.socket)) each.retire();
  }
}

/**
 * Connections that are reused. Each running attempt has a connection to itself, which the next
 * attempt to that origin takes over. An origin is forgotten with its last connection. Undici's
 * `Agent` would build a pool with a large queue for each origin, although most origins get only one
 * request.
 */
export class PooledConnections {
  private readonly byOrigin = new Map<string, OriginPool>();
  private readonly closing = new Set<Promise<void>>();

  constructor(
    private readonly connect: buildConnector.connector,
    private readonly services: PoolServices,
  ) {}

  /**
   * The origin's connections and how long one took to open, from which handshakes are paced.
   * Returns undefined if there is no connection to the origin.
   */
  poolOf(origin: string): Pick<OriginPool, 'connections' | 'handshakeMs'> | undefined {
    return this.byOrigin.get(origin);
  }

  send(post: Post): void {
    const { origin } = post;
    const pool = this.byOrigin.getOrInsertComputed(
      origin,
      () => new OriginPool(origin, this.connect, this.services, this.onRemove),
    );
    pool.send(post);
  }

  /** Waits for running requests, then closes all connections. */
  async close(): Promise<void> {
    for (const { connections } of this.byOrigin.values())
      for (const each of connections) each.retire();
    await Promise.all(this.closing);
  }

  private readonly onRemove = (pool: OriginPool, closed: Promise<void>): void => {
    if (pool.connections.size === 0) this.byOrigin.delete(pool.origin);
    const forgotten = closed.finally(() => this.closing.delete(forgotten));
    this.closing.add(forgotten);
  };
}
