import { Query, type Connection } from 'pg';

import { CONNECT_TIMEOUT_MS, TimelyClient, type Session } from '#common/database/session.js';

/** Both servers must write a value as the same text, and a large table must meet no time limit. */
const SETTINGS = `SET search_path = ''; SET client_encoding = 'UTF8'; SET TimeZone = 'UTC';
  SET DateStyle = 'ISO'; SET IntervalStyle = 'postgres'; SET extra_float_digits = 3;
  SET bytea_output = 'hex'; SET synchronous_commit = 'on';
  SELECT set_config(name, '0', false) FROM pg_settings WHERE name IN ('statement_timeout',
    'lock_timeout', 'transaction_timeout', 'idle_in_transaction_session_timeout', 'idle_session_timeout')`;

/** The part of pg's connection that its types leave out. */
interface CopyConnection extends Connection {
  sendCopyFromChunk(chunk: Buffer): void;
  endCopyFrom(): void;
}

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
   * @param onRow gets each row's size in bytes
   */
  pipe(table: string, target: CopySession, onRow: (bytes: number) => void): Promise<unknown> {
    const input = this.client.connection.stream;
    const output = target.client.connection as CopyConnection;
    const handleCopyData = ({ chunk }: { chunk: Buffer }): void => {
      // One system call for all rows that have arrived together.
      if (!output.stream.writableCorked) {
        output.stream.cork();
        process.nextTick(() => output.stream.uncork());
      }
      output.sendCopyFromChunk(chunk);
      onRow(chunk.length);
      if (!output.stream.writableNeedDrain || input.isPaused()) return;
      input.pause();
      output.stream.once('drain', () => input.resume());
    };
    return new Promise((resolve, reject) => {
      const handleCopyInResponse = () =>
        this.run(`COPY ${table} TO STDOUT`, { handleCopyData }).then(
          () => output.endCopyFrom(),
          reject,
        );
      target.run(`COPY ${table} FROM STDIN`, { handleCopyInResponse }).then(resolve, reject);
    });
  }

  /** Rolls an open transaction back. */
  close(): Promise<void> {
    this.client.connection.stream.resume();
    return this.client.end();
  }

  /** pg calls these handlers of a query for the messages of COPY. */
  private run(sql: string, handlers: object): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const query = Object.assign(new Query(sql), handlers);
      this.client.query(query.on('end', resolve).on('error', reject));
    });
  }
}
