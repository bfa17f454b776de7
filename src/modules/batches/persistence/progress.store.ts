import { Inject, Injectable } from '@nestjs/common';
import pLimit from 'p-limit';
import { Counter } from 'prom-client';

import { fileWritten, type WrittenFile } from '#kafka/contracts/batches.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { DeliveryMetrics } from '#kits/subscriptions/metrics/delivery-metrics.js';
import { recordGaps } from '#kits/subscriptions/persistence/gaps.js';
import { stepOperations } from '#kits/subscriptions/persistence/operations.js';
import { AwaitedEvents } from '#kits/subscriptions/waits/awaited-events.js';
import { FIRST_ID } from '#lib/database/failover/heartbeat-table.js';
import { MetricsRegistry } from '#lib/metrics/metrics-registry.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { floorOf, type Progress } from '../domain/progress.js';
import type {
  BatchSubscription,
  Change,
  Ownership,
  ProgressStore,
} from '../pipeline/writing/writer-ports.js';
import type { SubscriptionEntity } from './batch.entity.js';
import { ensurePartitions, lockSubscription } from './subscription-rows.js';

/** The optional parts of a writer's transaction. */

/** A transaction that has locked the subscription and checked the owner epoch. */
export interface Saving {
  readonly transaction: UnitOfWorkTransaction;
  readonly subscription: BatchSubscription;
  readonly partition: number;
  readonly row: SubscriptionEntity;
  /** RFC 3339. */
  readonly at: string;
}

const namesOf = ({ uid, id, tenant }: BatchSubscription) => ({
  subscriptionUid: uid,
  subscriptionId: id,
  tenant,
});

/** Lists and announces a file. Files are numbered in the order of their commits. */
async function addFile(
  { transaction, subscription, at }: Saving,
  { folder, ...file }: NonNullable<Change['file']>,
): Promise<void> {
  const { uid, settings } = subscription;
  const { url, partition, fromOffset, toOffset, events, sizeBytes } = file;
  await transaction.manager.query(
    `WITH counted AS (
       UPDATE subscriptions SET files = files + 1, events = events + $6, bytes = bytes + $7
       WHERE subscription_uid = $1 RETURNING files
     )
     INSERT INTO files
       (subscription_uid, id, url, partition, from_offset, to_offset, events, bytes, written_at)
     SELECT $1, ${FIRST_ID} + files, $2, $3, $4, $5, $6, $7, $8 FROM counted`,
    [uid, url, partition, fromOffset, toOffset, events, sizeBytes, at],
  );
  transaction.publishEvent(fileWritten, uid, { ...namesOf(subscription), ...file, writtenAt: at });
  if (!settings.files.successMarker || folder.endsAt === null) return;
  await transaction.manager.query(
    `INSERT INTO unmarked_folders VALUES ($1, $2, $3) ON CONFLICT DO NOTHING`,
    [uid, folder.path, folder.endsAt],
  );
}

/** Counts the partition for flushes. A repeat counts nothing. */
async function finishFlushes(
  { transaction: { manager }, subscription, partition }: Saving,
  operationIds: readonly string[],
): Promise<void> {
  for (const operationId of operationIds) {
    const [, delivered] = await manager.query<[unknown, number]>(
      `UPDATE partitions SET flushes = array_remove(flushes, $3)
       WHERE subscription_uid = $1 AND partition = $2 AND $3 = ANY (flushes)`,
      [subscription.uid, partition, operationId],
    );
    await stepOperations(manager, [{ operationId, delivered, failed: 0 }]);
  }
}

/**
 * Ends the flushes and failures of the partitions that a recreated topic lacks, and records their
 * gaps. They have no writer that could do it.
 */
async function retirePartitions(saving: Saving, topicId: string, count: number): Promise<void> {
  const { manager } = saving.transaction;
  const { uid: subscriptionUid, topic } = saving.subscription;
  const rows = await manager.query<{ partition: number; progress: Progress; flushes: string[] }[]>(
    `SELECT partition, progress, flushes FROM partitions
     WHERE subscription_uid = $1 AND partition >= $2`,
    [subscriptionUid, count],
  );
  for (const { partition, progress, flushes } of rows) {
    const { topicId: former, offset: to } = progress.position;
    if (former === topicId) continue;
    const gap = { reason: 'deleted', topicId: former, from: floorOf(progress), to } as const;
    await recordGaps(manager, [{ topic, partition, gaps: [{ subscriptionUid, gap }] }]);
    await finishFlushes({ ...saving, partition }, flushes);
    await manager.query(
      `UPDATE partitions SET epoch = epoch + 1, failing = false, sought = false
       WHERE subscription_uid = $1 AND partition = $2`,
      [subscriptionUid, partition],
    );
  }
  await setHealth(saving, { conditionalWrites: saving.row.conditionalWrites });
}

/** A subscription fails while one of its partitions does. */
export async function setHealth(
  saving: Saving,
  health: NonNullable<Change['health']>,
): Promise<void> {
  const { transaction, subscription, row, at } = saving;
  const before = row.health ?? { failingSince: null, lastFailure: null };
  const failed = 'error' in health;
  const failingSince = (await setFailing(saving, failed)) ? (before.failingSince ?? at) : null;
  const lastFailure = failed ? { at, error: health.error } : before.lastFailure;
  await transaction.manager.query(
    `UPDATE subscriptions SET health = $2, conditional_writes = $3 WHERE subscription_uid = $1`,
    [
      subscription.uid,
      JSON.stringify({ failingSince, lastFailure }),
      (failed ? row : health).conditionalWrites,
    ],
  );
}

/** @returns whether any partition fails now */
async function setFailing(
  { transaction, subscription, partition }: Saving,
  failing: boolean,
): Promise<boolean> {
  const others = await transaction.manager.query<unknown[]>(
    `WITH own AS (UPDATE partitions SET failing = $3 WHERE subscription_uid = $1 AND partition = $2)
     SELECT 1 FROM partitions WHERE subscription_uid = $1 AND partition <> $2 AND failing LIMIT 1`,
    [subscription.uid, partition, failing],
  );
  return failing || others.length > 0;
}

/** Counts the files of batch subscriptions for operators. */
@Injectable()
export class FileMetrics {
  private readonly files: Counter;
  private readonly bytes: Counter;

  constructor(registry: MetricsRegistry) {
    const counter = (name: string, help: string): Counter =>
      new Counter({ name, help, registers: [registry] });
    this.files = counter('millrace_batch_files_total', 'Files that subscriptions have written.');
    this.bytes = counter('millrace_batch_bytes_total', 'Size of written files.');
  }

  written({ sizeBytes }: Pick<WrittenFile, 'sizeBytes'>): void {
    this.files.inc();
    this.bytes.inc(sizeBytes);
  }
}

/** Hundreds of writers may save at one moment. They leave the other connections to requests. */
const CONNECTIONS = 2;

/** Stores the progress of writers under their owner epochs. */
@Injectable()
export class PostgresProgressStore implements ProgressStore {
  private readonly limit = pLimit(CONNECTIONS);

  constructor(
    @InjectUnitOfWork('batches') private readonly unitOfWork: UnitOfWork,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly metrics: FileMetrics,
    private readonly deliveries: DeliveryMetrics,
    private readonly awaited: AwaitedEvents,
  ) {}

  async acquire(
    subscription: BatchSubscription,
    partition: number,
  ): Promise<Ownership | undefined> {
    const [[row]] = await this.transaction(async ({ manager }) => {
      await ensurePartitions(manager, subscription, [partition]);
      return manager.query<[{ epoch: number; progress: Progress }[]]>(
        `UPDATE partitions SET epoch = epoch + 1, sought = false
         WHERE subscription_uid = $1 AND partition = $2 RETURNING epoch::float8, progress`,
        [subscription.uid, partition],
      );
    });
    return (
      row && { ...row, save: (change) => this.save(subscription, partition, row.epoch, change) }
    );
  }

  private async save(
    subscription: BatchSubscription,
    partition: number,
    epoch: number,
    { progress, gaps = [], file, flushed = [], health, recreatedWith }: Change,
  ): Promise<boolean> {
    const { uid: subscriptionUid, topic } = subscription;
    const saved = await this.transaction(async (transaction) => {
      const { manager } = transaction;
      const row = await lockSubscription(manager, subscriptionUid);
      const [, changed] = await manager.query<[unknown, number]>(
        `UPDATE partitions SET progress = $4
         WHERE subscription_uid = $1 AND partition = $2 AND epoch = $3`,
        [subscriptionUid, partition, epoch, JSON.stringify(progress)],
      );
      if (row === undefined || changed === 0) return false;
      const saving = {
        transaction,
        subscription,
        partition,
        row,
        at: this.clock.now().toISOString(),
      };
      const met = gaps.map((gap) => ({ subscriptionUid, gap }));
      await recordGaps(manager, [{ topic, partition, gaps: met }]);
      if (file !== undefined) await addFile(saving, file);
      if (health !== undefined) await setHealth(saving, health);
      if (recreatedWith !== undefined && partition === 0)
        await retirePartitions(saving, progress.position.topicId, recreatedWith);
      await finishFlushes(saving, flushed);
      return true;
    });
    if (saved && file !== undefined) {
      this.metrics.written(file);
      this.awaited.passed({ subscriptionUid, partition }, progress.position.offset);
    }
    if (health !== undefined && 'error' in health) this.deliveries.of(topic).failedAttempts += 1;
    return saved;
  }

  private transaction<T>(work: (transaction: UnitOfWorkTransaction) => Promise<T>): Promise<T> {
    return this.limit(() => this.unitOfWork.runWithoutWaiting(work));
  }
}
