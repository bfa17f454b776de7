import { Agent, Client, Pool, type buildConnector, type Dispatcher } from 'undici';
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
  private lastsUntil = Infinity;
  private isKept = false;

  constructor(
    origin: URL,
    options: object,
    private readonly clock: Clock,
    private readonly keep: { free: number },
  ) {
    super(origin, options);
    this.on('connect', () => {
      this.lastsUntil = clock.monotonicMs() + connectionLifetimeMs;
    });
    // A client opens a new connection after it has lost its own.
    this.on('disconnect', () => {
      this.carried = 0;
      this.lastsUntil = Infinity;
      this.setKept(false);
    });
    this.on('connectionError', () => this.setKept(false));
  }

  /** @param post a Post, because undici passes on the object that it was given */
  override dispatch(
    post: Dispatcher.DispatchOptions,
    handler: Dispatcher.DispatchHandler,
  ): boolean {
    (post as Post).attempt.useConnection(this);
    if (!this.isKept && this.keep.free > 0) this.setKept(true);
    const isLast = !this.isKept || this.clock.monotonicMs() >= this.lastsUntil;
    return super.dispatch(isLast ? { ...post, reset: true } : post, handler);
  }

  private setKept(isKept: boolean): void {
    this.keep.free += Number(this.isKept) - Number(isKept);
    this.isKept = isKept;
  }
}

/**
 * Connections that undici reuses. Each running attempt has its own one, which the next attempt to
 * that origin takes over. The pool of an origin ends some seconds after its last attempt.
 */
export class PooledConnections {
  private readonly agent: Agent;
  private closing: Promise<void> | undefined;

  /** @param keep how many more connections may stay open; others close after their request */
  constructor(
    connect: buildConnector.connector,
    clock: Clock = systemClock,
    keep = { free: Infinity },
  ) {
    this.agent = new Agent({
      connect,
      factory: (origin, options) =>
        new Pool(origin, {
          ...options,
          factory: (url, more) => new PooledConnection(url, more, clock, keep),
        }),
      pipelining: 1,
      // The deadline of an attempt covers both.
      headersTimeout: 0,
      bodyTimeout: 0,
      maxHeaderSize: responseHeaderBytes,
      keepAliveTimeout: idleConnectionMs,
      keepAliveMaxTimeout: longestIdleConnectionMs,
    });
  }

  send(post: Post): void {
    this.agent.dispatch(post, post.attempt);
  }

  /** Waits for running requests, then closes all connections. */
  close(): Promise<void> {
    return (this.closing ??= this.agent.close());
  }
}
