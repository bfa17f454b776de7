import { Client, type buildConnector } from 'undici';
import { systemClock, type Clock } from '#common/time/clock.js';
import type { Post, SharedConnection } from './attempt.js';
import {
  responseHeaderBytes,
  connectionLifetimeMs,
  idleConnectionMs,
  longestIdleConnectionMs,
} from './send-limits.js';

/**
 * Reports its connection to each attempt, which undici does not do, and replaces the connection
 * after its lifetime.
 */
class PooledConnection extends Client implements SharedConnection {
  carried = 0;
  isFree = true;
  private lastsUntil = Infinity;
  private isKept = false;

  /** @param onEnd called when it has neither a connection nor a request */
  constructor(
    origin: string,
    connect: buildConnector.connector,
    private readonly clock: Clock,
    private readonly keep: { free: number },
    private readonly onEnd: () => void,
  ) {
    super(origin, {
      connect,
      pipelining: 1,
      // The deadline of an attempt covers both.
      headersTimeout: 0,
      bodyTimeout: 0,
      maxHeaderSize: responseHeaderBytes,
      keepAliveTimeout: idleConnectionMs,
      keepAliveMaxTimeout: longestIdleConnectionMs,
    });
    this.on('connect', () => {
      this.lastsUntil = clock.monotonicMs() + connectionLifetimeMs;
    });
    this.on('drain', () => (this.isFree = true));
    this.on('disconnect', () => this.disconnected());
    this.on('connectionError', () => this.disconnected());
  }

  send(post: Post): void {
    post.attempt.useConnection(this);
    if (!this.isKept && this.keep.free > 0) this.setKept(true);
    const isLast = !this.isKept || this.clock.monotonicMs() >= this.lastsUntil;
    this.isFree = this.dispatch(isLast ? { ...post, reset: true } : post, post.attempt);
    // Undici refuses an invalid request at once, and then emits no event.
    if (post.attempt.ended && !this.stats.connected) this.disconnected();
  }

  private disconnected(): void {
    this.carried = 0;
    this.lastsUntil = Infinity;
    // A client connects again for a request that it has not written yet.
    if (this.stats.pending > 0) return;
    this.setKept(false);
    this.onEnd();
  }

  private setKept(isKept: boolean): void {
    this.keep.free += Number(this.isKept) - Number(isKept);
    this.isKept = isKept;
  }
}

/**
 * Connections that are reused. Each running attempt has its own one, which the next attempt to that
 * origin takes over. An origin is forgotten with its last connection. Undici's `Agent` would build a
 * pool with a large queue for each origin, although most get only one request.
 */
export class PooledConnections {
  private readonly byOrigin = new Map<string, Set<PooledConnection>>();
  private closing: Promise<unknown> | undefined;

  /** @param keep how many more connections may stay open; others close after their request */
  constructor(
    private readonly connect: buildConnector.connector,
    private readonly clock: Clock = systemClock,
    private readonly keep = { free: Infinity },
  ) {}

  send(post: Post): void {
    for (const each of this.byOrigin.get(post.origin) ?? [])
      if (each.isFree) return each.send(post);
    this.open(post.origin).send(post);
  }

  /** Waits for running requests, then closes all connections. */
  async close(): Promise<void> {
    const all = [...this.byOrigin.values()].flatMap((pool) => [...pool]);
    await (this.closing ??= Promise.all(all.map((each) => each.close())));
  }

  private open(origin: string): PooledConnection {
    const pool = this.byOrigin.get(origin) ?? new Set();
    const connection = new PooledConnection(origin, this.connect, this.clock, this.keep, () => {
      if (pool.delete(connection) && pool.size === 0) this.byOrigin.delete(origin);
    });
    this.byOrigin.set(origin, pool.add(connection));
    return connection;
  }
}
