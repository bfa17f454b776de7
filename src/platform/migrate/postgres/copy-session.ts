import { pipeline } from 'node:stream/promises';
import { from as copyFrom, to as copyTo } from 'pg-copy-streams';

import { CONNECT_TIMEOUT_MS, TimelyClient, type Session } from '#lib/database/session.js';

/** Both servers must write a value as the same text, and a large table must meet no time limit. */
const SETTINGS = `
  SET search_path = ''; SET client_encoding = 'UTF8'; SET TimeZone = 'UTC';
  SET DateStyle = 'ISO'; SET IntervalStyle = 'postgres'; SET extra_float_digits = 3;
  SET bytea_output = 'hex'; SET synchronous_commit = 'on';
  SELECT set_config(name, '0', false) FROM pg_settings WHERE name IN ('statement_timeout',
    'lock_timeout', 'transaction_timeout', 'idle_in_transaction_session_timeout', 'idle_session_timeout')`;

/** A connection for copying tables. After an error, only `close` may be called. */
export class CopySession implements Session {
  private readonly client: TimelyClient;

  constructor(url: string) {
    this.client = new TimelyClient({
      connectionString: url,
      application_name: 'millrace-migrate',
      connectionTimeoutMillis: CONNECT_TIMEOUT_MS,
      keepAlive: true,
    });
  }

  async connect(): Promise<void> {
    await this.client.connect();
    await this.query(SETTINGS);
  }

  async query<Rows>(sql: string, parameters?: unknown[]): Promise<Rows> {
    return (await this.client.query(sql, parameters)).rows as Rows;
  }

  /**
   * Streams a table into the target's table of that name. It reads only as fast as the target takes.
   * @param table quoted, with its columns in brackets
   * @param onBytes gets the size of each part that it has read
   */
  pipe(table: string, target: CopySession, onBytes: (bytes: number) => void): Promise<void> {
    const input = this.client.query(copyTo(`COPY ${table} TO STDOUT`));
    const output = target.client.query(copyFrom(`COPY ${table} FROM STDIN`));
    input.on('data', (chunk: Buffer) => onBytes(chunk.length));
    return pipeline(input, output);
  }

  /** Rolls an open transaction back. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.client.end();
  }
}
