import { setTimeout as pause } from 'node:timers/promises';
import type { ClientBase } from 'pg';
import type { DataSource } from 'typeorm';
import { waitAtMost } from '#lib/async/wait.js';
import { DatabaseBusy, isServerFull } from './database.errors.js';
import { STATEMENT_TIMEOUT_MS, type TimelyClient } from './session.js';
import { SharedConnections, type Borrower } from './shared-connections.js';
import { Turns } from './turns.js';

/** Longer than any statement that occupies a connection. */
const BUSY_TIMEOUT_MS = STATEMENT_TIMEOUT_MS + 5_000;
const OUTAGE_TIMEOUT_MS = 2_000;
const RETRY_AFTER_MS = 250;

/** The options of pg's client, and more. */
export interface ConnectionPoolConfig extends Omit<Borrower, 'onLost'> {
  /** The connections that it may hold at once. */
  readonly max: number;
  /** Where they come from; default: it shares none. */
  readonly connections?: SharedConnections | undefined;
  /** How long a caller waits while all connections are in use; default: 15 s. */
  readonly busyTimeoutMs?: number;
  /** Called when a connection returns that may have changed rows. */
  readonly onWrite?: () => void;
}

type Release = (error?: Error) => void;

/**
 * A module's share of the connections. It stands in for pg's pool, as far as TypeORM uses that. pg
 * has one timeout for a busy pool and for an unreachable server. Here, callers wait long for a busy
 * pool. They all fail when one of them finds Postgres unreachable, and later ones wait 2 s, until
 * Postgres responds again.
 */
export class ConnectionPool {
  readonly connections: SharedConnections;
  private readonly borrower: Borrower;
  private readonly turns: Turns;
  private onLost: ((error: Error) => void) | undefined;
  private onEnded: (() => void) | undefined;
  /** The error that showed an outage, while it lasts. */
  private outage: unknown;

  constructor(private readonly config: ConnectionPoolConfig) {
    this.connections = config.connections ?? new SharedConnections();
    this.borrower = { ...config, onLost: (error) => this.onLost?.(error) };
    this.turns = new Turns(config.max);
  }

  /** Whether all connections are in use, and Postgres has just served one of them. */
  get isBusy(): boolean {
    return (this.turns.areBusy || this.connections.areBusy) && this.outage === undefined;
  }

  /** Whether no connection is in use, and the pool knows of no outage. */
  get isAtRest(): boolean {
    return this.turns.areAllFree && this.outage === undefined;
  }

  /** Reports errors of idle connections. */
  on(_event: 'error', listener: (error: Error) => void): void {
    this.onLost = listener;
  }

  /** Lends a connection until `release`. Fails with DatabaseBusy, or an error of `pg`. */
  connect(lend: (error: unknown, client?: ClientBase, release?: Release) => void): void {
    (this.outage === undefined ? this.take() : this.takeInOutage(this.outage)).then(
      (client) => lend(undefined, client, (error) => this.release(client, error)),
      (error: unknown) => lend(error),
    );
  }

  /**
   * Runs `work` on a connection, unless the module's share is in use or Postgres is down.
   * @throws DatabaseBusy, the errors of `pg`
   */
  async ifFree<T>(work: (client: ClientBase) => Promise<T>): Promise<T | undefined> {
    if (this.turns.areAllTaken || this.outage !== undefined) return undefined;
    const client = await this.take();
    return work(client).finally(() => this.release(client));
  }

  /** Closes the connections when they are released. Waiting callers fail. */
  end(done: () => void): void {
    this.onEnded = done;
    this.turns.fail(new Error('Connection terminated'));
    this.connections.closeIdle(this.borrower);
    if (this.turns.areAllFree) done();
  }

  private async take(): Promise<TimelyClient> {
    const deadline = performance.now() + (this.config.busyTimeoutMs ?? BUSY_TIMEOUT_MS);
    for (;;) {
      if (this.onEnded !== undefined) throw new Error('Cannot use a pool after calling end');
      await this.turns.take(deadline);
      try {
        const client = await this.connections.take(this.borrower, deadline);
        this.outage = undefined;
        return client;
      } catch (error) {
        if (!isServerFull(error) && !(error instanceof DatabaseBusy)) this.beginOutage(error);
        this.endTurn(false);
        if (!isServerFull(error) || performance.now() >= deadline) throw error;
      }
      // Others use the server's connections. One of this process's may be idle soon.
      await pause(RETRY_AFTER_MS);
    }
  }

  /** The attempt continues after the caller has left, so that a slow server ends the outage too. */
  private async takeInOutage(outage: unknown): Promise<TimelyClient> {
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

  private release(client: TimelyClient, error?: Error): void {
    client.isSpent ||= error !== undefined || this.onEnded !== undefined;
    if (client.timeout !== undefined) this.beginOutage(client.timeout);
    if (client.hasWritten) this.config.onWrite?.();
    client.hasWritten = false;
    this.connections.release(client, this.borrower);
    this.endTurn(true);
  }

  private beginOutage(failure: unknown): void {
    this.outage = failure;
    this.turns.fail(failure);
  }

  private endTurn(wasServed: boolean): void {
    this.turns.end(wasServed);
    if (this.turns.areAllFree) this.onEnded?.();
  }
}

/** The pool of a data source; undefined: it is closed. */
export const poolOf = ({ driver }: DataSource): ConnectionPool | undefined =>
  'master' in driver && driver.master instanceof ConnectionPool ? driver.master : undefined;

/**
 * Runs a transaction that waits for Kafka. See `SharedConnections.whileWaiting`. No transaction may
 * wait for another module, which may need its connection.
 */
export const whileWaitingForKafka = <T>(source: DataSource, transaction: () => Promise<T>) =>
  poolOf(source)?.connections.whileWaiting(transaction) ?? transaction();
