/** Each library as an application opens it. Without casts, so the compiler checks the client's types. */
import { createRequire } from 'node:module';

import type { Database, Transaction } from '@millrace/client/outbox';
import { MikroORM } from '@mikro-orm/postgresql';
import {
  ClsPluginTransactional,
  getTransactionToken,
  Propagation,
  TransactionHost,
  type TransactionalAdapter,
} from '@nestjs-cls/transactional';
import { TransactionalAdapterPrisma } from '@nestjs-cls/transactional-adapter-prisma';
import { TransactionalAdapterTypeOrm } from '@nestjs-cls/transactional-adapter-typeorm';
import { NestFactory } from '@nestjs/core';
import { PrismaPg } from '@prisma/adapter-pg';
import { drizzle as onPg } from 'drizzle-orm/node-postgres';
import type { PgDatabase, PgQueryResultHKT } from 'drizzle-orm/pg-core';
import { drizzle as onPostgresJs } from 'drizzle-orm/postgres-js';
import knex from 'knex';
import { CamelCasePlugin, Kysely, ParseJSONResultsPlugin, PostgresDialect, sql } from 'kysely';
import { ClsModule } from 'nestjs-cls';
import { Pool } from 'pg';
import postgres from 'postgres';
import { Sequelize } from 'sequelize';
import { DataSource } from 'typeorm';
import {
  addTransactionalDataSource,
  initializeTransactionalContext,
  runInTransaction,
} from 'typeorm-transactional';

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

const require = createRequire(import.meta.url);

/** As in Nest: one global manager, which stands for the transaction of its caller. */
async function mikroOrm(version: typeof MikroORM, clientUrl: string): Promise<Library> {
  const discovery = { warnWhenNoEntities: false };
  const schemaGenerator = { ignoreSchema: ['millrace_client'] };
  const orm = await version.init({ clientUrl, entities: [], discovery, schemaGenerator });
  const { em } = orm;
  return {
    root: em,
    others: [em.fork()],
    transaction: (work) =>
      em.transactional(() =>
        work(em, {
          savepoint: (inner) => em.transactional(inner),
          run: (text) => em.execute(text),
        }),
      ),
    close: () => orm.close(),
  };
}

/** The one proxy of `@InjectTransaction()` stands for every transaction. */
async function underCls<Root, Tx extends Transaction, Options>(
  plain: Library,
  adapter: TransactionalAdapter<Root, Tx, Options>,
  run: (tx: never, statement: string) => PromiseLike<unknown>,
): Promise<Library> {
  const providers = [{ provide: 'db', useValue: plain.root }];
  const imports = [{ module: class DatabaseModule {}, providers, exports: ['db'] }];
  const connectionName = crypto.randomUUID();
  const options = { imports, adapter, connectionName, enableTransactionProxy: true };
  const app = await NestFactory.createApplicationContext(
    ClsModule.forRoot({ plugins: [new ClsPluginTransactional(options)] }),
    { logger: false },
  );
  const proxy = app.get<Transaction>(getTransactionToken(connectionName));
  const host = TransactionHost.getInstance(connectionName);
  const tools = bySql(proxy, (text) => run(proxy as never, text));
  return {
    root: plain.root,
    others: [proxy as Database],
    transaction: (work) => host.withTransaction(Propagation.Required, () => work(proxy, tools)),
    close: () => app.close().then(plain.close),
  };
}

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
      others: [
        root.manager,
        root.createQueryRunner(),
        root.createQueryRunner().manager,
        root.getRepository('orders'),
      ],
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
  Sequelize(url) {
    const hooked = require('cls-hooked');
    Sequelize.useCLS(hooked.getNamespace('orders') ?? hooked.createNamespace('orders'));
    const root = new Sequelize(url, { logging: false });
    return {
      root,
      others: [],
      transaction: (work) =>
        root.transaction((transaction) =>
          work(transaction, {
            savepoint: (inner) => root.transaction({ transaction }, inner),
            run: (text) => root.query(text, { transaction }),
          }),
        ),
      close: () => root.close(),
    };
  },
  Knex(connection) {
    const root = knex({ client: 'pg', connection });
    return {
      root,
      others: [root.withUserParams({})],
      transaction: (work) =>
        root.transaction((tx) =>
          work(tx, { savepoint: (inner) => tx.transaction(inner), run: (text) => tx.raw(text) }),
        ),
      close: () => root.destroy(),
    };
  },
  'MikroORM 6': (url) =>
    mikroOrm(require('./mikro-orm-6/node_modules/@mikro-orm/postgresql').MikroORM, url),
  'MikroORM 7': (url) => mikroOrm(MikroORM, url),
  'nestjs-cls on TypeORM': async (url) =>
    underCls(
      await libraries['TypeORM']!(url),
      new TransactionalAdapterTypeOrm({ dataSourceToken: 'db' }),
      (tx: DataSource, text) => tx.query(text),
    ),
  'nestjs-cls on Prisma': async (url) =>
    underCls(
      await libraries['Prisma']!(url),
      new TransactionalAdapterPrisma({ prismaInjectionToken: 'db' }),
      (tx: PrismaClient, text) => tx.$executeRawUnsafe(text),
    ),
  async 'typeorm-transactional'(url) {
    if (!require('typeorm-transactional/dist/storage').storage.driver)
      initializeTransactionalContext();
    const root = await new DataSource({ type: 'postgres', url }).initialize();
    const connectionName = crypto.randomUUID();
    addTransactionalDataSource({ name: connectionName, dataSource: root });
    const run = (text: string) => root.query(text);
    return {
      root,
      others: [root.manager],
      transaction: (work) =>
        runInTransaction(() => work(root.manager, bySql(root.manager, run)), { connectionName }),
      close: () => root.destroy(),
    };
  },
};
