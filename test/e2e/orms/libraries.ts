/** Each library as an application opens it. Without casts, so the compiler checks the client's types. */
import type { Database, Transaction } from '@millrace/client/outbox';
import { PrismaPg } from '@prisma/adapter-pg';
import { drizzle as onPg } from 'drizzle-orm/node-postgres';
import type { PgDatabase, PgQueryResultHKT } from 'drizzle-orm/pg-core';
import { drizzle as onPostgresJs } from 'drizzle-orm/postgres-js';
import { CamelCasePlugin, Kysely, ParseJSONResultsPlugin, PostgresDialect, sql } from 'kysely';
import { Pool } from 'pg';
import postgres from 'postgres';
import { DataSource } from 'typeorm';

import { PrismaClient } from './generated/index.js';

type Work = (tx: Transaction) => Promise<unknown>;

interface Tools {
  savepoint(work: Work): Promise<unknown>;
  run(statement: string): PromiseLike<unknown>;
}

/** The calls that differ between the libraries. */
export interface Library {
  readonly root: Database;
  /** Further objects that run queries outside a transaction. */
  readonly others: Database[];
  transaction<T>(work: (tx: Transaction, tools: Tools) => Promise<T>): Promise<T>;
  close(): Promise<unknown>;
}

async function between<T>(run: Tools['run'], [begin, end, undo]: string[], work: () => Promise<T>) {
  await run(begin!);
  try {
    const result = await work();
    await run(end!);
    return result;
  } catch (error) {
    await run(undo!);
    throw error;
  }
}

const bySql = (tx: Transaction, run: Tools['run']): Tools => ({
  run,
  savepoint: (work) => between(run, ['SAVEPOINT s', 'RELEASE s', 'ROLLBACK TO s'], () => work(tx)),
});

const drizzle = (root: PgDatabase<PgQueryResultHKT>, close: Library['close']): Library => ({
  root,
  others: [],
  transaction: (work) =>
    root.transaction((tx) =>
      work(tx, { savepoint: (inner) => tx.transaction(inner), run: (text) => tx.execute(text) }),
    ),
  close,
});

/** Opens each library, by its name. */
export const libraries: Record<string, (url: string) => Library | Promise<Library>> = {
  async pg(connectionString) {
    const root = new Pool({ connectionString });
    const idle = await root.connect();
    return {
      root,
      others: [idle],
      async transaction(work) {
        const tx = await root.connect();
        const run = (text: string) => tx.query(text);
        return between(run, ['BEGIN', 'COMMIT', 'ROLLBACK'], () =>
          work(tx, bySql(tx, run)),
        ).finally(() => tx.release());
      },
      close() {
        idle.release();
        return root.end();
      },
    };
  },
  async TypeORM(url) {
    const root = await new DataSource({ type: 'postgres', url }).initialize();
    return {
      root,
      others: [root.manager, root.createQueryRunner(), root.createQueryRunner().manager],
      transaction: (work) =>
        root.transaction((tx) =>
          work(tx, { savepoint: (inner) => tx.transaction(inner), run: (text) => tx.query(text) }),
        ),
      close: () => root.destroy(),
    };
  },
  Prisma(connectionString) {
    class PrismaService extends PrismaClient {}
    const transactionOptions = { maxWait: 120_000, timeout: 120_000 };
    const root = new PrismaService({
      adapter: new PrismaPg({ connectionString }),
      transactionOptions,
    });
    return {
      root,
      others: [root.$extends({})],
      transaction: (work) =>
        root.$extends({}).$transaction((tx) =>
          work(tx, {
            savepoint: (inner) => tx.$transaction(inner),
            run: (text) => tx.$executeRawUnsafe(text),
          }),
        ),
      close: () => root.$disconnect(),
    };
  },
  Kysely(connectionString) {
    const root = new Kysely<{ orders: { id: string } }>({
      dialect: new PostgresDialect({ pool: new Pool({ connectionString }) }),
      plugins: [new CamelCasePlugin(), new ParseJSONResultsPlugin()],
    });
    return {
      root,
      others: [root.withSchema('public')],
      transaction: (work) =>
        root.transaction().execute((tx) =>
          work(
            tx,
            bySql(tx, (text) => sql.raw(text).execute(tx)),
          ),
        ),
      close: () => root.destroy(),
    };
  },
  'Drizzle on pg'(url) {
    const root = onPg(url);
    return drizzle(root, () => root.$client.end());
  },
  'Drizzle on postgres.js'(url) {
    const client = postgres(url, { prepare: false });
    return drizzle(onPostgresJs(client), () => client.end());
  },
};
