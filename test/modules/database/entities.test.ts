import { resolve } from 'node:path';
import { Logger } from '@nestjs/common';
import { DataSource, type EntityManager } from 'typeorm';

import { dataSourceOptions } from '#lib/database/data-source-options.js';
import { DatabaseModule } from '#lib/database/database.module.js';
import { asNumber, queryEntities } from '#lib/database/entities.js';
import { migrateSchema } from '#lib/database/migrate-schema.js';
import { JobEntity, SliceEntity } from '#modules/batches/persistence/jobs/job.entity.js';
import { modulesWithSchema } from '#platform/database/pool-sizes.js';
import { AppModule } from '../../../src/app.module.js';
import { readSources } from '../../architecture/support/sources.js';
import { freshDatabase, type TestDatabase } from '../../support/fresh-database.js';

const COLUMNS = `
  SELECT concat_ws(' ', attname, atttypid::regtype, CASE WHEN NOT attnotnull THEN 'nullable' END,
    (SELECT 'primary' FROM pg_index
     WHERE indrelid = attrelid AND indisprimary AND attnum = ANY (indkey))) AS text
  FROM pg_attribute WHERE attrelid = to_regclass($1) AND attnum > 0 AND NOT attisdropped`;

/** Compares the names, types, nullability and primary keys of all columns, in both directions. */
async function differences(manager: EntityManager): Promise<readonly string[]> {
  const { entityMetadatas, driver } = manager.dataSource;
  const found: string[] = [];
  for (const { name, tableName, columns } of entityMetadatas) {
    const rows = await manager.query<{ text: string }[]>(COLUMNS, [tableName]);
    const stored = rows.map(({ text }) => text);
    const declared = columns
      .filter((column) => !column.isVirtualProperty)
      .map((column) =>
        [
          column.databaseName,
          driver.normalizeType(column) + (column.isArray ? '[]' : ''),
          column.isNullable && 'nullable',
          column.isPrimary && 'primary',
        ]
          .filter(Boolean)
          .join(' '),
      );
    for (const each of stored) if (!declared.includes(each)) found.push(`${name} lacks ${each}`);
    for (const each of declared)
      if (!stored.includes(each)) found.push(`${tableName} lacks ${each}`);
  }
  return found;
}

let database: TestDatabase;
const sources = new Map<string, DataSource>();
const allMetadata = () => [...sources.values()].flatMap((source) => source.entityMetadatas);

beforeAll(async () => {
  Logger.overrideLogger(false);
  database = await freshDatabase();
  await AppModule.compose({ modules: modulesWithSchema });
  for (const module of modulesWithSchema) {
    const schema = DatabaseModule.schemas.get(module)!;
    await migrateSchema(database.url, schema);
    const options = dataSourceOptions(database.url, schema, () => undefined, 1);
    sources.set(module, await new DataSource(options).initialize());
  }
});

afterAll(async () => {
  for (const source of sources.values()) await source.destroy();
  await database.drop();
});

/** Runs `check` after a change in the schema `batches`, and takes the change back. */
async function afterChange(sql: string, check: (manager: EntityManager) => Promise<void>) {
  const runner = sources.get('batches')!.createQueryRunner();
  await runner.startTransaction();
  try {
    await runner.query(sql);
    await check(runner.manager);
  } finally {
    await runner.rollbackTransaction();
    await runner.release();
  }
}

describe('the entities', () => {
  it.each([...modulesWithSchema])('of %s equal its migrated tables', async (module) => {
    const { manager, entityMetadatas } = sources.get(module)!;
    expect(await differences(manager)).toEqual([]);
    // This runs the SQL of the virtual columns.
    for (const { target } of entityMetadatas) expect(await manager.find(target)).toEqual([]);
  });

  it.each([
    ['ADD note text', 'FileEntity lacks note text nullable'],
    ['DROP url', 'files lacks url text'],
    ['ALTER partition TYPE bigint', 'files lacks partition integer'],
    ['ALTER url DROP NOT NULL', 'FileEntity lacks url text nullable'],
    ['DROP CONSTRAINT files_pkey', 'files lacks id bigint primary'],
    ['RENAME TO others', 'files lacks url text'],
  ])('differ from a table after %s', (change, difference) =>
    afterChange(`ALTER TABLE files ${change}`, async (manager) => {
      expect(await differences(manager)).toContain(difference);
    }),
  );

  it('are all listed by a module, so none escapes the comparison', () => {
    const declared = readSources(resolve(import.meta.dirname, '../../..'), 'src').flatMap(
      ({ text }) => [...text.matchAll(/^@Entity\(.*?class (\w+)/gms)].map(([, name]) => name),
    );
    const listed = new Map(allMetadata().map(({ target, name }) => [target, name]));
    expect([...listed.values()].sort()).toEqual(declared.sort());
  });

  it('convert each bigint to a number', () => {
    const asText = allMetadata()
      .flatMap(({ columns }) => columns)
      .filter(({ type, transformer }) => type === 'bigint' && transformer !== asNumber);
    expect(asText.map(({ propertyName }) => propertyName)).toEqual([]);
  });
});

describe('a query', () => {
  const ROWS = `
    INSERT INTO jobs (uid, id, topic, topic_id, tenant, is_export, definition, topic_uid)
    VALUES (gen_random_uuid(), 'a', 't', 't', 'acme', false, '{}', gen_random_uuid());
    INSERT INTO job_slices
      (job_uid, number, partition, from_offset, to_offset, leader_epoch, next_offset, result, error)
    SELECT uid, 1, 0, 0, ${Number.MAX_SAFE_INTEGER}, 0, 0, 'null', '"12"' FROM jobs`;

  it.each([null, undefined])('never drops the condition that a tenant is %s', (tenant) =>
    afterChange(ROWS, async (manager) => {
      const where = { id: 'a', tenant: tenant as never };
      await expect(manager.findBy(JobEntity, where)).rejects.toThrow('tenant');
      await expect(async () => manager.update(JobEntity, where, { id: 'b' })).rejects.toThrow(
        'tenant',
      );
      await expect(async () => manager.delete(JobEntity, where)).rejects.toThrow('tenant');
      expect(await manager.createQueryBuilder(JobEntity, 'job').where(where).getMany()).toEqual([]);
    }),
  );

  it('returns the same entities from SQL as from `find`', () =>
    afterChange(ROWS, async (manager) => {
      const slices = await manager.find(SliceEntity);
      expect(slices).toMatchObject([
        { to: Number.MAX_SAFE_INTEGER, result: null, error: '12', sealed: null },
      ]);
      const remove = () =>
        queryEntities(manager, SliceEntity, 'DELETE FROM job_slices RETURNING *');
      expect([await remove(), await remove()]).toStrictEqual([slices, []]);
      expect(await queryEntities(manager, JobEntity, 'SELECT * FROM jobs')).toStrictEqual(
        await manager.find(JobEntity),
      );
    }));
});
