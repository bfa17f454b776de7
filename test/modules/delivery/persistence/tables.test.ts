import { Logger } from '@nestjs/common';
import { DataSource } from 'typeorm';
import { CreateSubscriptions1798228800003 } from '#shared/subscriptions/persistence/migrations/1798228800003-create-subscriptions.js';

import { migrationOptions } from '#common/database/data-source-options.js';
import { migrateSchema } from '#common/database/migrate-schema.js';
import { orderKeyOf } from '#shared/delivery/core/order-key.js';
import { deliveryMigrations } from '#shared/delivery/persistence/delivery-migrations.js';
import { CreateDelivery1798228800002 } from '#shared/delivery/persistence/migrations/1798228800002-create-delivery.js';
import { OrderByTenant1798243240000 } from '#shared/delivery/persistence/migrations/1798243240000-order-by-tenant.js';
import { AddHealth1798243220000 } from '#shared/subscriptions/persistence/migrations/1798243220000-add-health.js';
import { AddDecoding1798243540000 } from '#shared/subscriptions/persistence/migrations/1798243540000-add-decoding.js';
import { NameAssessments1798243620003 } from '#shared/subscriptions/persistence/migrations/1798243620003-name-assessments.js';
import { createScratchDatabase, type ScratchDatabase } from '../../database/scratch-database.js';

describe("delivery's tables", () => {
  beforeAll(() => Logger.overrideLogger(false));

  let database: ScratchDatabase;

  beforeEach(async () => {
    database = await createScratchDatabase();
  });

  afterEach(() => database.drop());

  const schemaOf = (module: string) => ({
    module,
    entities: [],
    migrations: [
      ...deliveryMigrations,
      CreateSubscriptions1798228800003,
      AddHealth1798243220000,
      AddDecoding1798243540000,
      NameAssessments1798243620003,
    ],
  });

  const tablesOf = async (schema: string) => {
    const rows = await database.query(
      `SELECT table_name FROM information_schema.tables
       WHERE table_schema = '${schema}' ORDER BY table_name COLLATE "C"`,
    );
    return rows.map((row) => row['table_name']);
  };

  const tables = [
    'dead_letter_announcements',
    'deleted_subscriptions',
    'early_ends',
    'endpoints',
    'gaps',
    'health',
    'lanes',
    'limit_reports',
    'migrations',
    'new_dead_letters',
    'new_gaps',
    'operations',
    'partition_floors',
    'pending_records',
    'redrive_counts',
    'registry_waits',
    'requested_retries',
    'results',
    'seeks',
    'stalls',
    'tenant_fences',
    'undecodable',
  ];

  it('get the tenant into the order keys of former rows', async () => {
    const migrations = [CreateDelivery1798228800002];
    await migrateSchema(database.url, { ...schemaOf('one'), migrations });
    const headers = JSON.stringify([
      ['a\0name', ''],
      ['ce_tenant', Buffer.from('ä').toString('base64')],
    ]);
    await database.query(
      `INSERT INTO one.pending_records (subscription_uid, topic, topic_id, partition, "offset",
         state, order_key, attempts, record_headers)
       SELECT gen_random_uuid(), 't', 'i', 0, at, state, '42', 0, headers::json
       FROM (VALUES (0, 'dead', '${headers}'), (1, 'dead', '[]'), (2, 'parked', NULL))
         AS given (at, state, headers)`,
    );
    const all = [...migrations, OrderByTenant1798243240000];
    await migrateSchema(database.url, { ...schemaOf('one'), migrations: all });
    const rows = await database.query('SELECT * FROM one.pending_records ORDER BY "offset"');
    expect(rows.map((row) => (row['order_key'] as Buffer).toString('latin1'))).toEqual(
      ['ä', undefined, ''].map((tenant) => orderKeyOf(Buffer.from('42'), tenant)),
    );
  });

  it('are in the schema of each module that delivers, and can be removed from one', async () => {
    await migrateSchema(database.url, schemaOf('one'));
    await migrateSchema(database.url, schemaOf('two'));
    expect(await tablesOf('one')).toEqual(tables);
    expect(await tablesOf('two')).toEqual(tables);
    const dataSource = new DataSource(migrationOptions(database.url, schemaOf('one')));
    await dataSource.initialize();
    for (const _ of schemaOf('one').migrations) await dataSource.undoLastMigration();
    await dataSource.destroy();
    expect(await tablesOf('one')).toEqual(['migrations']);
    expect(await tablesOf('two')).toEqual(tables);
  });
});
