import { setTimeout as pause } from 'node:timers/promises';
import { Logger } from '@nestjs/common';
import { escapeIdentifier, type ClientBase, type QueryArrayResult } from 'pg';
import type { DataSource } from 'typeorm';
import { waitAtMost } from '#lib/async/wait.js';
import { messageOf } from '#lib/errors/message-of.js';
import { poolOf } from './connection-pool.js';

/** A locked table of one module must not occupy the connection of another. */
const LOCK_TIMEOUT_MS = 20;
const ANSWER_WITHIN_MS = 500;
/** Timers for the same moment fire a few milliseconds apart. */
const GATHER_MS = 5;
const probes = new WeakMap<DataSource, RowProbe>();

interface Statement {
  readonly conditions: string[];
  readonly values: Promise<readonly boolean[] | undefined>;
}

/**
 * Tells the polls of a process's modules whether their tables have rows. It uses one connection of
 * one module, so the other modules need none while they have no work
 * (docs/design/foundations.md#polls).
 */
export class RowProbe {
  private readonly logger = new Logger('Database');
  private unsent: Statement | undefined;
  private host: DataSource | undefined;
  private last: Promise<unknown> = Promise.resolve();

  /** Adds a module. Unless one of them `isHost`, the first lends its connection. */
  add(source: DataSource, isHost = false): void {
    probes.set(source, this);
    if (isHost || this.host === undefined) this.host = source;
  }

  /**
   * All waiting conditions share a statement, so a slow Postgres causes no backlog.
   * @returns the value of an SQL condition; undefined: the host is busy, has failed or is late
   */
  async evaluate(condition: string): Promise<boolean | undefined> {
    const { conditions, values } = (this.unsent ??= this.enqueue());
    if (!conditions.includes(condition)) conditions.push(condition);
    return (await waitAtMost(ANSWER_WITHIN_MS, values))?.[conditions.indexOf(condition)];
  }

  /**
   * Runs short work on the probe's connection, between two of its statements.
   * @returns undefined, without running it, if the host is busy or Postgres is down
   */
  borrow<T>(work: (client: ClientBase) => Promise<T>): Promise<T | undefined> {
    const done = this.last.then(() => this.host && poolOf(this.host)?.ifFree(work));
    this.last = Promise.allSettled([done]);
    return done;
  }

  private enqueue(): Statement {
    const conditions: string[] = [];
    const values = Promise.all([this.last, pause(GATHER_MS)]).then(() => {
      this.unsent = undefined;
      return this.ask(conditions);
    });
    this.last = values;
    return { conditions, values };
  }

  private async ask(conditions: readonly string[]): Promise<readonly boolean[] | undefined> {
    const pool = this.host && poolOf(this.host);
    const text = `SET LOCAL lock_timeout = ${LOCK_TIMEOUT_MS};
      SET LOCAL statement_timeout = ${ANSWER_WITHIN_MS};
      SELECT ${conditions.join(', ')}`;
    try {
      const results = await pool?.ifFree((client) => client.query({ text, rowMode: 'array' }));
      // pg returns a result for each statement.
      return (results as QueryArrayResult<boolean[]>[] | undefined)?.at(-1)?.rows[0];
    } catch (error) {
      this.logger.debug(`The modules check their own tables: ${messageOf(error)}`);
      return undefined;
    }
  }
}

/**
 * False if the module surely has no such rows. Never rejects: without an answer it returns true, and
 * the module's own query then finds the rows or the fault.
 * @param rows SQL: the name of a table, and perhaps a WHERE clause that an index answers
 */
export async function mayHaveRows(source: DataSource, rows: string): Promise<boolean> {
  const found = await probes
    .get(source)
    ?.evaluate(`EXISTS (SELECT FROM ${escapeIdentifier(source.driver.schema!)}.${rows})`);
  return found ?? true;
}
