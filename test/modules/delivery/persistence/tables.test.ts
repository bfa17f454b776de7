import { Logger } from '@nestjs/common';
import { deliveryMigrations } from '#engine/persistence/delivery-migrations.js';
import { CreateTransport1798588800001 } from '#kafka/transport/persistence/migrations/1798588800001-create-transport.js';
import { CreateSubscriptions1798588800003 } from '#kits/subscriptions/persistence/migrations/1798588800003-create-subscriptions.js';
import { migrateSchema } from '#lib/database/migrate-schema.js';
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
      CreateTransport1798588800001,
      ...deliveryMigrations,
      CreateSubscriptions1798588800003,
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
    'breakers',
    'covered_lanes',
    'dead_letter_announcements',
    'dead_letter_deletions',
    'dead_letters_done',
    'deleted_subscriptions',
    'early_ends',
    'endpoints',
    'event_attempts',
    'failure_bytes',
    'failure_rates',
    'failure_shares',
    'gaps',
    'group_partitions',
    'health',
    'inbox',
    'lanes',
    'limit_reports',
    'migrations',
    'new_dead_letters',
    'new_gaps',
    'offset_history',
    'offset_history_pages',
    'operation_parts',
    'operations',
    'outbox',
    'outcomes',
    'partition_floors',
    'pending_counts',
    'pending_records',
    'range_resends',
    'rate_buckets',
    'registry_waits',
    'request_places',
    'requested_retries',
    'results',
    'seeks',
    'stalls',
    'tallies',
    'tenant_fences',
    'undecodable',
  ];

  it('are in the schema of each module that delivers', async () => {
    await migrateSchema(database.url, schemaOf('one'));
    await migrateSchema(database.url, schemaOf('two'));
    expect(await tablesOf('one')).toEqual(tables);
    expect(await tablesOf('two')).toEqual(tables);
  });
});
