import { randomUUID } from 'node:crypto';
import { kitEntities } from '#kits/subscriptions/persistence/kit.entity.js';
import { CreateSubscriptions1798588800003 } from '#kits/subscriptions/persistence/migrations/1798588800003-create-subscriptions.js';

import { Logger } from '@nestjs/common';
import { DataSource } from 'typeorm';

import type {
  CheckpointStore,
  AcquiredPartition,
  PendingEnd,
  PendingWrite,
  KeptRecord,
  LaneRow,
  PartitionCheckpoint,
  PartitionName,
} from '#engine/core/checkpoint.js';
import { deliveryMigrations } from '#engine/persistence/delivery-migrations.js';
import { CreateTransport1798588800001 } from '#kafka/transport/persistence/migrations/1798588800001-create-transport.js';
import type { ChosenRecord } from '#engine/persistence/manual-retry.store.js';
import { AVOID_TABLE_SCANS } from '#engine/persistence/plans.js';
import { dataSourceOptions } from '#lib/database/data-source-options.js';
import { migrateSchema } from '#lib/database/migrate-schema.js';
import type { EventSummary } from '#model/deliveries/delivery-shapes.js';
import { freshDatabase } from '../../../support/fresh-database.js';

/** Kafka's id of the topic's present incarnation. */
export const TOPIC_ID = 'topic-id-1';

/** A database with the delivery tables in the schema of a test module. */
export interface DeliverySchema {
  readonly dataSource: DataSource;
  close(): Promise<void>;
}

/** Creates and migrates a database, and opens a connection pool. */
export async function openDeliverySchema(): Promise<DeliverySchema> {
  Logger.overrideLogger(false);
  const database = await freshDatabase();
  const schema = {
    module: 'deliveries',
    entities: kitEntities,
    sessionSettings: AVOID_TABLE_SCANS,
    migrations: [
      CreateTransport1798588800001,
      ...deliveryMigrations,
      CreateSubscriptions1798588800003,
    ],
  };
  await migrateSchema(database.url, schema);
  const dataSource = await new DataSource(
    dataSourceOptions(database.url, schema, () => undefined),
  ).initialize();
  return {
    dataSource,
    close: async () => {
      await dataSource.destroy();
      await database.drop();
    },
  };
}

/** How many sessions of the database are waiting for a lock. */
export async function waitingSessions(dataSource: DataSource): Promise<number> {
  const [row] = await dataSource.query<{ count: number }[]>(
    `SELECT count(*)::int AS count FROM pg_stat_activity
     WHERE datname = current_database() AND wait_event_type = 'Lock'`,
  );
  return row!.count;
}

/** Acquires one partition. */
export async function acquireOne(
  store: CheckpointStore,
  partition: PartitionName,
): Promise<AcquiredPartition> {
  const [acquired] = await store.acquire([partition]);
  return acquired!;
}

/** Partitions that no other test uses. */
export function freshPartitions(count: number): readonly PartitionName[] {
  const topic = `topic-${randomUUID()}`;
  return Array.from({ length: count }, (_, partition) => ({ topic, partition }));
}

/** Marks a change as new in its checkpoint. */
export const NEW = { since: Number.MAX_SAFE_INTEGER } as const;

let lastSequence = 0;

/** A checkpoint that is newer than all before, with the floor 0 and the given changes. */
export const checkpoint = (
  { topic, partition }: PartitionName,
  ownerEpoch: number,
  more: Partial<PartitionCheckpoint> = {},
): PartitionCheckpoint => ({
  topic,
  partition,
  topicId: TOPIC_ID,
  ownerEpoch,
  sequence: (lastSequence += 1),
  floor: 0,
  leaderEpoch: 0,
  retire: null,
  lanes: [],
  writes: [],
  ends: [],
  shifts: [],
  gaps: [],
  operations: [],
  failedRetries: [],
  ...more,
});

/** A record with bytes of all kinds. */
export const record = (size = 20): KeptRecord => ({
  key: Buffer.from([0, 92, 34, 255]),
  value: Buffer.alloc(size, 'abc\\"\0'),
  headers: [
    { name: 'ce_type', value: Buffer.from('test') },
    { name: 'ce_type', value: Buffer.from([255, 0]) },
    { name: 'odd "\\\0 name', value: Buffer.alloc(0) },
  ],
  timestamp: 1_700_000_000_123,
});

/** A retry with its record. */
export const retry = (
  subscriptionUid: string,
  offset: number,
  more: Partial<PendingWrite> = {},
): PendingWrite => ({
  subscriptionUid,
  topicId: TOPIC_ID,
  offset,
  state: 'active',
  orderKey: null,
  attempts: 1,
  due: 1_700_000_100_456,
  backoff: { since: 1_700_000_100_000, notBefore: null },
  record: record(),
  summary: null,
  error: { code: 'WEBHOOKS.STATUS', message: 'It answered 500.', status: 500 },
  operationId: null,
  ...more,
});

/** The summary of the event at an offset. */
export const summaryAt = (offset: number): EventSummary => ({
  messageId: `msg_${offset}`,
  eventId: `event-${offset}`,
  source: '/test',
  type: 'test.happened',
  key: 'a\0key',
});

/** The record that the row of an event at an offset returns. */
export const keptAt = (offset: number, kept = record()): KeptRecord => ({
  ...kept,
  names: summaryAt(offset),
});

/** An event to resend. */
export const chosen = (
  partition: PartitionName,
  offset: number,
  more: Partial<ChosenRecord> = {},
): ChosenRecord => ({
  ...partition,
  topicId: TOPIC_ID,
  offset,
  orderKey: null,
  record: record(),
  summary: summaryAt(offset),
  ...more,
});

/** A dead letter with its event. */
export const dead = (
  subscriptionUid: string,
  offset: number,
  more: Partial<PendingWrite> = {},
): PendingWrite =>
  retry(subscriptionUid, offset, {
    state: 'dead',
    attempts: 5,
    due: null,
    summary: summaryAt(offset),
    ...more,
  });

/** The end of a pending record. */
export const end = (subscriptionUid: string, offset: number, covered: boolean): PendingEnd => ({
  subscriptionUid,
  topicId: TOPIC_ID,
  offset,
  covered,
});

/** A lane that follows live. */
export const lane = (subscriptionUid: string, more: Partial<LaneRow> = {}): LaneRow => ({
  subscriptionUid,
  fromOffset: null,
  reason: null,
  haltedAt: null,
  filterRevision: 1,
  settled: null,
  seek: 0,
  putAt: 0,
  ...more,
});

/** A lane has passed no offset before its seek. */
export const passed = { start: 0, until: 0, except: [] };
