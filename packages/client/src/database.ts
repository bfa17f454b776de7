/** Runs SQL through the application's database library. It knows each by its shape, and imports none. */
import { argumentInvalid, requireThat } from './errors.js';
import { outsideContext } from './runtime.js';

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

interface Knex {
  readonly isTransaction?: boolean;
  raw(sql: string): { options(options: object): PromiseLike<unknown> };
}

interface Sequelize {
  getQueryInterface(): unknown;
}

interface SequelizeTransaction {
  afterCommit(hook: never): void;
}

interface MikroOrmManager {
  getTransactionContext(): unknown;
}

/**
 * The pool, data source, root client or entity manager of pg, TypeORM, Prisma, Drizzle, Kysely,
 * Sequelize, Knex or MikroORM, on Postgres.
 */
export type Database = Queryable | Prisma | Kysely | Drizzle | Sequelize | Knex | MikroOrmManager;

/** An open transaction of one of these libraries. */
export type Transaction =
  | Queryable
  | Prisma
  | (Kysely & { readonly isTransaction: true })
  | (Drizzle & { rollback(): unknown })
  | (Knex & { rollback(): unknown })
  | SequelizeTransaction
  | MikroOrmManager;

/** Where an outbox or inbox keeps its tables. */
export interface TableOptions {
  /**
   * Default: `millrace_client` with Prisma, Drizzle and MikroORM, else the first one of the search path.
   * Required if TypeORM's data source has one.
   */
  readonly schema?: string;
}

/** Runs one statement, and returns its rows. */
export type Query = <Row>(sql: string, values?: unknown[]) => Promise<Row[]>;

interface Adapter {
  /** Resolves to the rows, or to an object with `rows`. */
  run(sql: string, values: unknown[]): PromiseLike<unknown>;
  /** The library's own object for the open transaction, if there is one. */
  readonly transaction: object | false | null | undefined;
  /** Set if the library's migration tool drops unknown tables from the application's schema. */
  readonly schema?: string;
}

/** Not `millrace`: that would become the default schema of a database user with this name. */
export const OWN_SCHEMA = 'millrace_client';

/** The members by which the libraries and their transactions differ. */
interface Traits extends Prisma, Kysely, Drizzle, Pick<Knex, 'raw'> {
  query(sql: string, values: unknown): Promise<unknown>;
  readonly $connect?: unknown;
  readonly rollback?: unknown;
  readonly session?: { readonly client?: Traits };
  readonly totalCount?: number;
  getTransactionStatus?(): string | null;
  // TypeORM, whose version 0.3 calls its data source `connection`
  readonly '@instanceof'?: symbol;
  readonly dataSource?: Traits;
  readonly connection?: Traits;
  readonly manager: Traits;
  readonly queryRunner?: Traits;
  readonly isTransactionActive?: boolean;
  createQueryRunner?(): Traits;
  release(): Promise<void>;
  // Sequelize
  readonly sequelize?: Traits;
  readonly getQueryInterface?: unknown;
  readonly afterCommit?: unknown;
  readonly finished?: string;
  // Knex
  readonly queryBuilder?: unknown;
  isCompleted(): boolean;
  // MikroORM
  getTransactionContext?(): Traits | undefined;
  readonly config: { get(name: string): { ignoreSchema?: string[] } };
  getKnex?(): Traits;
  getKysely(): Traits;
}

function typeOrmAdapter(db: Traits, source: Traits): Adapter {
  const runner = 'isTransactionActive' in db ? db : db.queryRunner;
  // typeorm-transactional makes this the manager of the caller's `@Transactional()`.
  const around = source.manager.queryRunner;
  requireThat(
    !runner || runner === around || !around?.isTransactionActive,
    'This transaction would not roll back with the one around it. Inside @Transactional(), pass dataSource.manager.',
  );
  return {
    async run(sql, values) {
      // With a runner of its own, a query stays out of that transaction.
      const own = runner ?? source.createQueryRunner!();
      return own.query(sql, values).finally(() => runner || own.release());
    },
    transaction: runner?.isTransactionActive && runner,
  };
}

/** @param transaction null stays out of a transaction in Sequelize's CLS namespace */
function sequelizeAdapter(root: Traits, transaction: Traits | null): Adapter {
  return {
    async run(sql, values) {
      // With `bind`, Sequelize turns `$$` into `$`. By default, it would log each poll of a relay.
      const options = { transaction, bind: values.length > 0 && values, logging: false };
      return ((await root.query(sql, options)) as unknown[])[0];
    },
    transaction: !transaction?.finished && transaction,
  };
}

/** @param root the object that `outbox` or `inbox` has got, which a wrapper's transaction is not */
function adapterOf(given: Database | Transaction, root: Database): Adapter {
  // The proxies of nestjs-cls stand for any transaction. This returns the caller's current one.
  const db = (given?.valueOf?.() ?? given ?? {}) as Traits;
  if (db.$queryRawUnsafe)
    return {
      run: (sql, values) => db.$queryRawUnsafe(sql, ...values),
      transaction: !db.$connect && db,
      schema: OWN_SCHEMA,
    };
  if (db.withoutPlugins)
    return {
      run(sql, parameters) {
        const query = { kind: 'RawNode', sqlFragments: [sql], parameters: [] };
        const compiled = { sql, parameters, query, queryId: { queryId: crypto.randomUUID() } };
        // A plugin may rename columns, or parse the text of an event.
        return db.withoutPlugins().executeQuery(compiled as never);
      },
      transaction: db.isTransaction && db,
    };
  if (db.$with)
    return {
      run: (sql, params) =>
        db.execute({ getSQL: () => ({ toQuery: () => ({ sql, params }) }) } as never),
      // On pg, Drizzle lets an ended transaction write.
      transaction: !!db.rollback && db.session?.client?.getTransactionStatus?.() !== 'I' && db,
      schema: OWN_SCHEMA,
    };
  // MikroORM 6 runs on Knex, and MikroORM 7 on Kysely.
  if (db.getTransactionContext) {
    const inner = db.getTransactionContext() ?? db.getKnex?.() ?? db.getKysely();
    return { ...adapterOf(inner, root), schema: OWN_SCHEMA };
  }
  if (db.queryBuilder)
    return {
      // Knex's own bindings know only `?`. Its `options` go to pg.
      run: (sql, values) => db.raw(sql).options({ values }),
      transaction: db.isTransaction && !db.isCompleted() && db,
    };
  if (db.getQueryInterface) return sequelizeAdapter(db, null);
  if (db.afterCommit && db.sequelize) return sequelizeAdapter(db.sequelize, db);
  if (db['@instanceof'] || 'isTransactionActive' in db || 'queryRunner' in db) {
    const { dataSource, connection } = db.manager ?? db;
    const source = dataSource ?? connection;
    if (source) return typeOrmAdapter(db, source);
  }
  const isIdle =
    'queryRunner' in db
      ? !db.queryRunner?.isTransactionActive
      : db.getTransactionStatus?.() === 'I';
  requireThat(db.query, 'Pass a database or transaction of a supported library.');
  return {
    run: (sql, values) => db.query(sql, values),
    transaction: given !== root && db !== root && db.totalCount === undefined && !isIdle && db,
  };
}

const queryOf =
  (adapter: Adapter): Query =>
  async (sql, values = []) => {
    const result = await adapter.run(sql, values);
    return (result as { rows?: never[] } | undefined)?.rows ?? (result as never[]);
  };

/** The error for a `query` of the application's own that does not behave like pg's. */
export const wrongWrapper = (cause?: unknown): Error =>
  argumentInvalid('query(sql, values) must work like that of pg, and return the rows.', cause);

/**
 * Tries what wrappers get wrong: `$$`, the order of parameters, arrays, and the result's shape.
 * @throws MillraceError CLIENT.ARGUMENT_INVALID, or the driver's error if Postgres is unavailable
 */
export async function probe(query: Query): Promise<void> {
  await query('SELECT 1');
  const rows = await query('SELECT $$a$$')
    .then(() =>
      query<{ text: string }>('SELECT ($2::text[])[2] || $1 || $1 AS text', ['a', ['b', 'c']]),
    )
    .catch((error: unknown) => {
      throw wrongWrapper(error);
    });
  if (rows?.[0]?.text !== 'caa') throw wrongWrapper();
}

/**
 * Returns the schema of the tables, and the ways to query them outside and inside a transaction.
 * @throws MillraceError CLIENT.ARGUMENT_INVALID, also from `inside`
 */
export function connect(database: Database, { schema }: TableOptions) {
  // Many libraries would run the query in the transaction of whoever happens to call.
  const root = outsideContext(() => adapterOf(database, database));
  const query: Query = (sql, values) => outsideContext(() => queryOf(root)(sql, values));
  // Earlier versions ignored TypeORM's schema. To follow it unasked would leave their rows behind.
  requireThat(
    schema ? !/["'$?\\]/.test(schema) : !(database as { options?: TableOptions }).options?.schema,
    'Pass { schema } if the data source has one. Its name must have no quote, $, ? or backslash.',
  );
  const { getTransactionContext: isMikroOrm, config } = database as Traits;
  const own = schema || root.schema;
  requireThat(
    !isMikroOrm || config.get('schemaGenerator').ignoreSchema?.includes(own!),
    `Add "${own}" to schemaGenerator.ignoreSchema, or MikroORM will drop it.`,
  );
  const inside = (given: Transaction): { query: Query; transaction: object } => {
    const adapter = adapterOf(given, database);
    const { transaction } = adapter;
    requireThat(
      transaction,
      'Pass an open transaction. The pool or root client belongs only in outbox() and inbox().',
    );
    return { query: queryOf(adapter), transaction };
  };
  return { schema: own, query, inside };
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
