import { randomUUID } from 'node:crypto';
import { Client, DatabaseError, type ClientBase, type ClientConfig, type QueryResult } from 'pg';
import { StartRefused } from '#lib/config/start-refused.js';
import { DatabaseReadOnly, meansDatabaseUnavailable } from './database.errors.js';
import { explainRejection } from './explain-rejection.js';
import { noteIfWritten } from './failover/writes.js';
import { FORMAT } from './format-mark.js';

/**
 * With `off`, a crash of Postgres loses commits that it has confirmed. Any other level stays, and is
 * set too, so that a reload of the server's configuration cannot lower it.
 */
const DURABLE_COMMITS = `SELECT set_config('synchronous_commit',
  replace(current_setting('synchronous_commit'), 'off', 'on'), false)`;

/** A newer build recognizes the sessions of an older one by this. */
export const applicationNameOf = (module: string, format = FORMAT): string =>
  `millrace-${module}/${format}`;

/** Long, because a loaded machine is no outage. A server that is down refuses at once. */
export const CONNECT_TIMEOUT_MS = 10_000;
/** The limit of a statement, and of a pause within a transaction. */
export const STATEMENT_TIMEOUT_MS = 10_000;
/** For a frozen server. Longer than the server's own limit, which causes a better error. */
export const RESPONSE_TIMEOUT_MS = STATEMENT_TIMEOUT_MS + 2_000;

const TIMEOUT_MESSAGE = 'Query read timeout';
/** The server has become a replica, or is ending the session. Its socket closes only a moment later. */
const ENDS_SESSION = /^(?:25006|25P03|57P0\d)$/;
/** PgBouncer reports all its errors as 08P01. These ones do not pass by waiting. */
const poolerRejection =
  /unsupported startup parameter|authentication failed|no such (?:database|user)|does not exist|SSL required/;

const PREPARED = /^\/\* prepared as ([\w-]+) \*\//;

/**
 * Marks a statement that each connection parses and plans only once. For a short one that runs
 * hundreds of times a second, that is most of Postgres's work. The mark is a comment, because
 * TypeORM passes on nothing but the text.
 * @param name belongs to this one text; at most 48 characters, because Postgres cuts off long names
 */
export const prepared = (name: string, sql: string): string => `/* prepared as ${name} */ ${sql}`;

/**
 * Gives a statement that `prepared` has marked the form in which pg prepares it. Modules that share a
 * connection use the same marks for their own tables, so the name contains the schema.
 */
function named(statement: unknown, schema = ''): unknown {
  const name = typeof statement === 'string' ? PREPARED.exec(statement)?.[1] : undefined;
  return name === undefined ? statement : { name: `${schema}/${name}`, text: statement };
}

/** Settings of Postgres, by name. Both are SQL. */
export type SessionSettings = Readonly<Record<string, string>>;

/** One connection to Postgres. TypeORM's query runners are sessions too. */
export interface Session {
  query<Rows>(sql: string, parameters?: unknown[]): Promise<Rows>;
}

/** A session for the checks at startup. */
export interface StartupSession extends Session {
  /** Whether the peer is a pooler, and not Postgres itself. */
  readonly isPooled: boolean;
}

/**
 * A connection that closes after a query timeout (`query_timeout`). pg would keep it: a ROLLBACK
 * would wait for another timeout, and then the pool would reuse the dead connection. It also closes
 * when its server has become read-only, because a new connection may reach the new primary.
 */
export class TimelyClient extends Client {
  /** The timeout that has closed the connection. */
  timeout: Error | undefined;
  /** Whether a statement may have changed rows. The pool reads and resets it. */
  hasWritten = false;
  /** Whether it is lost, closed or outdated, and must not be lent again. */
  isSpent = false;
  /** The schema that it has entered last. */
  schema: string | undefined;
  /** Runs after a write is committed. If it rejects, so does the statement, like a lost response. */
  afterCommit: (() => Promise<void>) | undefined;
  private awaitsCommit = false;
  private settings: SessionSettings = {};
  /** The process id that the peer has announced at the sign-in. */
  private announcedPid: number | undefined;
  /** Behind a pooler: the mark that `enter` has left in the server's session. */
  private mark: string | undefined;

  constructor(config?: string | ClientConfig) {
    super(config);
    // For a moment, neither the pool nor TypeORM listens, and an error would end the process. The
    // next query of the connection reports the loss.
    this.on('error', () => (this.isSpent = true));
    this.connection.once('backendKeyData', (key: { processID: number }) => {
      this.announcedPid = key.processID;
    });
    const query = this.query as (...parts: unknown[]) => unknown;
    this.query = ((statement: unknown, ...rest: unknown[]) => {
      const result = query.call(this, named(statement, this.schema), ...rest);
      noteIfWritten(statement, result, () => (this.hasWritten = this.awaitsCommit = true));
      this.closeIfUseless(result);
      return result instanceof Promise ? result.then((rows) => this.confirm(rows)) : result;
    }) as Client['query'];
  }

  /**
   * Makes it a module's connection, and takes back the settings of the module before. `RESET ALL`
   * would also take back those of a pooler, such as the encoding. If it fails, close the connection.
   */
  async enter(schema: string, own: SessionSettings = {}): Promise<void> {
    const mark = randomUUID();
    const statements = [
      ...Object.keys(this.settings).map((name) => `RESET ${name}`),
      ...Object.entries(own).map(([name, value]) => `SET ${name} = ${value}`),
      `SET search_path = ${this.escapeIdentifier(schema)}`,
      `SET application_name = ${this.escapeLiteral(applicationNameOf(schema))}`,
      `SET millrace.session = '${mark}'`,
      'SELECT pg_backend_pid() AS pid',
    ];
    const results = (await this.query(statements.join(';'))) as unknown as QueryResult[];
    this.mark = this.isPooled(results.at(-1)?.rows[0].pid) ? mark : undefined;
    this.schema = schema;
    this.settings = own;
  }

  /** A pooler invents the process id that it announces, because it routes cancellations itself. */
  isPooled(backendPid: number | undefined): boolean {
    return backendPid !== this.announcedPid;
  }

  /** Whether the server's session is still the one that `enter` has set up. Asks only a pooler. */
  async hasOwnSession(): Promise<boolean> {
    if (this.mark === undefined) return true;
    const { rows } = await this.query(`SELECT current_setting('millrace.session', true) AS mark`);
    return rows[0].mark === this.mark;
  }

  private async confirm(result: unknown): Promise<unknown> {
    if (!this.awaitsCommit || this.getTransactionStatus() !== 'I') return result;
    this.awaitsCommit = false;
    await this.afterCommit?.().catch((cause: unknown) => {
      this.isSpent = true;
      // Callers know these words of pg: the write may or may not be stored.
      throw new Error('Connection terminated before the commit was confirmed', { cause });
    });
    return result;
  }

  private closeIfUseless(result: unknown): void {
    if (result instanceof Promise)
      result.catch((error: unknown) => {
        if (error instanceof Error && error.message === TIMEOUT_MESSAGE) this.timeout = error;
        else if (!(error instanceof DatabaseError) || !ENDS_SESSION.test(error.code ?? '')) return;
        this.isSpent = true;
        void this.end();
      });
  }
}

/** `postgres://user@host:port/database`, without the password. */
export function describeDatabase(databaseUrl: string): string {
  const url = new URL(databaseUrl);
  return `${url.protocol}//${url.username}@${url.host}${url.pathname}`;
}

/**
 * Sets what the SQL of all modules relies on, whatever the defaults of the server are. It uses a
 * statement, because poolers reject or drop startup parameters (ADR 132). A pooler may also pass on
 * a session with the prepared statements of its last client, whose names would collide. So call this
 * only on a new connection.
 * @param timeoutMs for a statement, and for a pause within a transaction; 0: none
 * @throws DatabaseReadOnly for a replica, whose rows may be outdated
 */
export async function configureSession(client: ClientBase, timeoutMs: number): Promise<void> {
  const results: unknown = await client.query(
    `DEALLOCATE ALL;
     SET default_transaction_isolation = 'read committed';
     SET DateStyle = 'ISO';
     SET standard_conforming_strings = on;
     ${DURABLE_COMMITS};
     SET statement_timeout = ${timeoutMs};
     SET idle_in_transaction_session_timeout = ${timeoutMs};
     SHOW transaction_read_only`,
  );
  if ((results as QueryResult[]).at(-1)?.rows[0].transaction_read_only === 'on')
    throw new DatabaseReadOnly();
}

function isRejection(error: unknown): boolean {
  if (error instanceof DatabaseError && poolerRejection.test(error.message)) return true;
  return !meansDatabaseUnavailable(error);
}

/** @returns whether the peer is a pooler */
async function connect(client: TimelyClient, databaseUrl: string): Promise<boolean> {
  try {
    await client.connect();
    const { rows } = await client.query<{ pid: number }>('SELECT pg_backend_pid() AS pid');
    return client.isPooled(rows[0]?.pid);
  } catch (cause) {
    if (!isRejection(cause)) throw cause;
    throw new StartRefused(
      `Postgres at ${describeDatabase(databaseUrl)} ${explainRejection(cause, databaseUrl)}`,
      { cause },
    );
  }
}

/**
 * Runs `work` on a connection of its own, with the server's defaults, and closes it.
 * @throws StartRefused if Postgres rejects the user, password or database; the errors of `pg`
 */
export async function withSession<T>(
  databaseUrl: string,
  work: (session: StartupSession) => Promise<T>,
): Promise<T> {
  const client = new TimelyClient({
    connectionString: databaseUrl,
    application_name: 'millrace',
    connectionTimeoutMillis: CONNECT_TIMEOUT_MS,
    query_timeout: RESPONSE_TIMEOUT_MS,
  });
  try {
    return await work({
      isPooled: await connect(client, databaseUrl),
      query: async <Rows>(sql: string, parameters?: unknown[]) =>
        (await client.query(sql, parameters)).rows as Rows,
    });
  } finally {
    await client.end();
  }
}

/** Makes the transaction fail if it waits longer than `ms` for a lock. */
export async function limitLockWaits(
  transaction: { query(sql: string): Promise<unknown> },
  ms: number,
): Promise<void> {
  await transaction.query(`SET LOCAL lock_timeout = ${ms}`);
}
