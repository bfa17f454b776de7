/** Runs one library's migration tool beside the tables. See ../orms.slow.test.ts. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { appendFileSync, writeFileSync } from 'node:fs';

import { Millrace } from '@millrace/client';
import { inbox } from '@millrace/client/inbox';
import { outbox } from '@millrace/client/outbox';
import type { EntityManager } from '@mikro-orm/postgresql';
import { Migrator, NO_MIGRATIONS, type Kysely, type Migration } from 'kysely';
import { DataSource, EntitySchema } from 'typeorm';

import { libraries } from './libraries.js';

const [name, url] = process.argv.slice(2) as [string, string];
const db = await libraries[name]!(url);
const cli = (program: string, args: string) =>
  execFileSync(`../node_modules/.bin/${program}`, args.split(' '), { encoding: 'utf8' });

async function updateSchema(): Promise<unknown> {
  const em = db.root as EntityManager;
  // MikroORM's update drops each schema that it does not know, unless `ignoreSchema` names it.
  const { ignoreSchema } = em.config.get('schemaGenerator');
  const ignored = ignoreSchema!.splice(0);
  assert.throws(() => inbox(em), /ignoreSchema/);
  ignoreSchema!.push(...ignored);
  const generator = em.getPlatform().getSchemaGenerator(em.getDriver(), em);
  return em.execute(`${await generator.getUpdateSchemaSQL()} SELECT 1`);
}

const tools: Record<string, () => unknown> = {
  Prisma() {
    writeFileSync('prisma.config.js', `export default ${JSON.stringify({ datasource: { url } })}`);
    cli('prisma', 'migrate dev --name first');
    appendFileSync('schema.prisma', 'model Payment {\n  id String @id\n}\n');
    cli('prisma', 'migrate dev --name second');
    cli('prisma', 'migrate diff --exit-code --from-config-datasource --to-schema schema.prisma');
    assert.match(cli('prisma', 'db push --accept-data-loss'), /already in sync/);
  },
  'Drizzle on pg'() {
    writeFileSync(
      'tables.js',
      `import { pgTable, text } from 'drizzle-orm/pg-core';
      export const orders = pgTable('orders', { id: text() });`,
    );
    const config = {
      dialect: 'postgresql',
      schema: 'tables.js',
      out: 'drizzle',
      dbCredentials: { url },
    };
    writeFileSync('drizzle.config.json', JSON.stringify(config));
    assert.match(cli('drizzle-kit', 'generate'), /1 tables/);
    cli('drizzle-kit', 'migrate');
    assert.match(cli('drizzle-kit', 'push --force'), /No changes detected/);
  },
  async Kysely() {
    const first: Migration = {
      async up(tx) {
        await tx.schema.createTable('orders').addColumn('id', 'text').execute();
        await outbox(tx, new Millrace()).setup();
      },
      down: (tx) => tx.schema.dropTable('orders').execute(),
    };
    const provider = { getMigrations: async () => ({ first }) };
    const migrator = new Migrator({ db: db.root as Kysely<unknown>, provider });
    assert.ifError((await migrator.migrateToLatest()).error);
    assert.ifError((await migrator.migrateTo(NO_MIGRATIONS)).error);
  },
  'MikroORM 6': updateSchema,
  'MikroORM 7': updateSchema,
  async TypeORM() {
    const entities = [
      new EntitySchema({ name: 'orders', columns: { id: { type: 'text', primary: true } } }),
    ];
    const source = await new DataSource({
      type: 'postgres',
      url,
      entities,
      synchronize: true,
    }).initialize();
    assert.deepEqual((await source.driver.createSchemaBuilder().log()).upQueries, []);
    await source.destroy();
  },
};

const [box, handled] = [outbox(db.root, new Millrace()), inbox(db.root)];
const step = () =>
  db.transaction(async (tx) => {
    await box.add(tx, 'orders', {});
    await box.cancel(tx, 'orders', 'id');
    return handled.once(tx, 'c', { messageId: 'm' }, () => {});
  });
await Promise.all([box.setup(), handled.setup()]);
assert.equal(await step(), true);
await tools[name]!();
assert.equal(await step(), false);
await db.close();
