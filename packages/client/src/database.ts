/** Runs SQL through the application's database library. It knows each by its shape, and imports none. */
import { requireThat } from './errors.js';

/** A pool or client of pg, or a data source, manager or query runner of TypeORM. */
export interface Queryable {
  query(sql: string, values?: unknown[]): Promise<unknown>;
}

interface Prisma {
  $queryRawUnsafe(sql: string, ...values: unknown[]): PromiseLike<unknown>;
}

interface Kysely {
  readonly isTransaction: boolean;
  withoutPlugins(): { executeQuery(query: never): Promise<unknown> };
}

interface Drizzle {
  readonly $with: unknown;
  execute(query: never): PromiseLike<unknown>;
}

/** The pool, data source or root client of pg, TypeORM, Prisma, Drizzle or Kysely, on Postgres. */
export type Database = Queryable | Prisma | Kysely | Drizzle;

/** An open transaction of pg, TypeORM, Prisma, Drizzle or Kysely. */
export type Transaction =
  | Queryable
  | Prisma
  | (Kysely & { readonly isTransaction: true })
  | (Drizzle & { rollback(): unknown });

/** Where an outbox or inbox keeps its tables. */
export interface TableOptions {
  /**
   * Default: `millrace_client` with Prisma and Drizzle, else the first one of the search path.
   * Required if TypeORM's data source has one.
   */
  readonly schema?: string;
}

/** Runs one statement, and returns its rows. */
export type Query = <Row>(sql: string, values?: unknown[]) => Promise<Row[]>;

interface Adapter {
  run(sql: string, values: unknown[]): PromiseLike<unknown>;
  readonly isTransaction: boolean;
  /** Set if the library's migration tool drops unknown tables from the application's schema. */
  readonly schema?: string;
}

/** Not `millrace`: that would become the default schema of a database user with this name. */
const OWN_SCHEMA = 'millrace_client';

/** The members by which the libraries and their transactions differ. */
interface Traits extends Queryable, Prisma, Kysely, Drizzle {
  readonly $connect?: unknown;
  readonly rollback?: unknown;
  readonly totalCount?: number;
  readonly queryRunner?: Traits;
  readonly isTransactionActive?: boolean;
  getTransactionStatus?(): string | null;
}

function adapterOf(database: Database): Adapter {
  const db = database as Traits;
  if (typeof db?.$queryRawUnsafe === 'function')
    return {
      run: (sql, values) => db.$queryRawUnsafe(sql, ...values),
      isTransaction: !db.$connect,
      schema: OWN_SCHEMA,
    };
  if (typeof db?.withoutPlugins === 'function')
    return {
      run(sql, parameters) {
        const query = { kind: 'RawNode', sqlFragments: [sql], parameters: [] };
        const compiled = { sql, parameters, query, queryId: { queryId: crypto.randomUUID() } };
        // A plugin may rename columns, or parse the text of an event.
        return db.withoutPlugins().executeQuery(compiled as never);
      },
      isTransaction: db.isTransaction,
    };
  if (db?.$with && typeof db.execute === 'function')
    return {
      run: (sql, params) =>
        db.execute({ getSQL: () => ({ toQuery: () => ({ sql, params }) }) } as never),
      isTransaction: Boolean(db.rollback),
      schema: OWN_SCHEMA,
    };
  requireThat(
    typeof db?.query === 'function',
    'Pass a database or transaction of pg, TypeORM, Prisma, Drizzle or Kysely.',
  );
  const isTypeOrm = ['@instanceof', 'queryRunner', 'isTransactionActive'].some((key) => key in db);
  return {
    run: (sql, values) => db.query(sql, values),
    isTransaction: isTypeOrm
      ? (db.queryRunner ?? db).isTransactionActive === true
      : db.totalCount === undefined && db.getTransactionStatus?.() !== 'I',
  };
}

const queryOf =
  (adapter: Adapter): Query =>
  async (sql, values = []) => {
    const result = await adapter.run(sql, values);
    return (result as { rows?: never[] } | undefined)?.rows ?? (result as never[]);
  };

/**
 * Returns the schema of the tables, and the ways to query them outside and inside a transaction.
 * @throws MillraceError CLIENT.ARGUMENT_INVALID, also from `inside`
 */
export function connect(database: Database, { schema }: TableOptions) {
  const root = adapterOf(database);
  // Earlier versions ignored TypeORM's schema. To follow it unasked would leave their rows behind.
  requireThat(
    schema ? !/["'$\\]/.test(schema) : !(database as { options?: TableOptions }).options?.schema,
    'Pass { schema } if the data source has one. Its name must have no quote, $ or backslash.',
  );
  const inside = (transaction: Transaction): Query => {
    const adapter = adapterOf(transaction);
    requireThat(
      transaction !== database && adapter.isTransaction,
      'Pass an open transaction. The pool or root client belongs only in outbox() and inbox().',
    );
    return queryOf(adapter);
  };
  return { schema: schema || root.schema, query: queryOf(root), inside };
}

/** The name of a table in SQL. Without a schema, the search path decides. */
export const tableIn = (schema: string | undefined, name: string): string =>
  schema ? `"${schema}".${name}` : name;

/**
 * One statement that creates the schema and the tables if they are missing. `IF NOT EXISTS` would
 * need the right to create them, and for an index it would block the table's writers.
 * @param tables the SQL that creates each table, by the result of `tableIn`
 */
export function creationOf(schema: string | undefined, tables: Record<string, string>): string {
  const prefix = schema ? '' : "quote_ident(current_schema)||'.'||";
  const steps = Object.entries(tables).map(
    ([table, sql]) => `IF to_regclass(${prefix}'${table}') IS NULL THEN ${sql}; END IF;`,
  );
  // `to_regnamespace` may answer from a cache that was filled before the wait for the lock.
  if (schema)
    steps.unshift(`IF NOT EXISTS (SELECT FROM pg_namespace WHERE nspname = '${schema}')
THEN CREATE SCHEMA "${schema}"; END IF;`);
  return `DO $$ BEGIN PERFORM pg_advisory_xact_lock(hashtext('millrace_outbox'));
${steps.join('\n')} END $$`;
}
