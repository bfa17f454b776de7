import { setTimeout as pause } from 'node:timers/promises';
import { Pool, type PoolClient, type PoolConfig } from 'pg';
import type { DataSource } from 'typeorm';
import { WaitQueue } from '#common/async/wait-queue.js';
import { waitAtMost } from '#common/async/wait.js';
import { errorCode } from '#common/errors/error-code.js';
import { DatabaseBusy } from './database.errors.js';
import { STATEMENT_TIMEOUT_MS, TimelyClient } from './session.js';

/** Longer than any statement that occupies a connection. */
const BUSY_TIMEOUT_MS = STATEMENT_TIMEOUT_MS + 5_000;
const OUTAGE_TIMEOUT_MS = 2_000;
const MOVING_WITHIN_MS = 2_000;
const TOO_MANY_CONNECTIONS = '53300';
const RETRY_AFTER_MS = 250;

/** The options of pg's pool, and more. */
export interface ConnectionPoolConfig extends PoolConfig {
  /** How long a caller waits while all connections are in use; default: 15 s. */
  readonly busyTimeoutMs?: number;
  /** Called when a connection returns that may have changed rows. */
  readonly onWrite?: () => void;
}

type Release = (error?: Error) => void;
type Turn = { readonly failure?: unknown };

/**
 * pg's pool, as far as TypeORM uses it, with a queue in front. pg has one timeout for a busy pool
 * and for an unreachable server. Here, callers wait long for a busy pool. They all fail when one of
 * them finds Postgres unreachable, and later ones wait 2 s, until Postgres responds again.
 */
export class ConnectionPool {
  private readonly pool: Pool;
  private readonly waiting = new WaitQueue<undefined, Turn>();
  private readonly busyTimeoutMs: number;
  private readonly onWrite: (() => void) | undefined;
  private readonly open = new Set<PoolClient>();
  private readonly retired = new WeakSet<PoolClient>();
  private free: number;
  private releasedAt = -Infinity;
  /** The error that showed an outage, while it lasts. */
  private outage: unknown;

  constructor(config: ConnectionPoolConfig) {
    this.pool = new Pool({ ...config, Client: TimelyClient });
    this.free = this.pool.options.max;
    this.busyTimeoutMs = config.busyTimeoutMs ?? BUSY_TIMEOUT_MS;
    this.onWrite = config.onWrite;
    this.pool.on('connect', (client) => this.open.add(client));
    this.pool.on('remove', (client) => this.open.delete(client));
  }

  /** Whether all connections are in use, and Postgres has just served one of them. */
  get isBusy(): boolean {
    const isMoving = performance.now() - this.releasedAt < MOVING_WITHIN_MS;
    return this.free === 0 && this.outage === undefined && isMoving;
  }

  /** Whether no connection is in use, and the pool knows of no outage. */
  get isAtRest(): boolean {
    return this.free === this.pool.options.max && this.outage === undefined;
  }

  /** Reports errors of idle connections. */
  on(event: 'error', listener: (error: Error) => void): void {
    this.pool.on(event, listener);
  }

  /** Lends a connection until `release`. Fails with DatabaseBusy, or an error of `pg`. */
  connect(lend: (error: unknown, client?: PoolClient, release?: Release) => void): void {
    (this.outage === undefined ? this.take() : this.takeInOutage(this.outage)).then(
      (client) => lend(undefined, client, (error) => this.release(client, error)),
      (error: unknown) => lend(error),
    );
  }

  /** Runs `work` on a connection, unless all are in use or Postgres is down. @throws the errors of `pg` */
  async ifFree<T>(work: (client: PoolClient) => Promise<T>): Promise<T | undefined> {
    if (this.free === 0 || this.outage !== undefined) return undefined;
    const client = await this.take();
    return work(client).finally(() => this.release(client));
  }

  /** Lends no present connection again. After a failover, it may still lead to the former primary. */
  retireConnections(): void {
    for (const client of this.open) this.retired.add(client);
  }

  /** Closes the connections when they are released. Waiting callers fail. */
  end(done: () => void): void {
    this.pool.end(done);
    this.waiting.serve(() => ({ failure: new Error('Connection terminated') }));
  }

  private async take(): Promise<PoolClient> {
    const deadline = performance.now() + this.busyTimeoutMs;
    for (;;) {
      if (this.free > 0) this.free -= 1;
      else await this.waitForTurn(deadline);
      try {
        let client = await this.pool.connect();
        for (; this.retired.has(client); client = await this.pool.connect()) client.release(true);
        this.outage = undefined;
        return client;
      } catch (error) {
        const isServerFull = errorCode(error) === TOO_MANY_CONNECTIONS;
        if (!isServerFull) this.beginOutage(error);
        this.endTurn();
        if (!isServerFull || performance.now() >= deadline) throw error;
      }
      // Others use the server's connections. One of this pool's may be idle soon.
      await pause(RETRY_AFTER_MS);
    }
  }

  /** The attempt continues after the caller has left, so that a slow server ends the outage too. */
  private async takeInOutage(outage: unknown): Promise<PoolClient> {
    const attempt = this.take();
    const client = await waitAtMost(OUTAGE_TIMEOUT_MS, attempt);
    if (client !== undefined) return client;
    attempt.then(
      (late) => this.release(late),
      // The caller has the error of the outage.
      () => undefined,
    );
    throw outage;
  }

  private async waitForTurn(deadline: number): Promise<void> {
    const turn = await this.waiting.wait(undefined, deadline - performance.now());
    if (turn === undefined) throw new DatabaseBusy();
    if (turn.failure !== undefined) throw turn.failure;
  }

  private release(client: PoolClient, error?: Error): void {
    client.release(error);
    this.releasedAt = performance.now();
    if (client instanceof TimelyClient) {
      if (client.timeout !== undefined) this.beginOutage(client.timeout);
      if (client.hasWritten) this.onWrite?.();
      client.hasWritten = false;
    }
    this.endTurn();
  }

  private beginOutage(failure: unknown): void {
    this.outage = failure;
    this.waiting.serve(() => ({ failure }));
  }

  private endTurn(): void {
    this.free += 1;
    this.waiting.serve(() => {
      if (this.free === 0) return undefined;
      this.free -= 1;
      return {};
    });
  }
}

/** The pool of a data source; undefined: it is closed. */
export const poolOf = ({ driver }: DataSource): ConnectionPool | undefined =>
  'master' in driver && driver.master instanceof ConnectionPool ? driver.master : undefined;
