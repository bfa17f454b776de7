import type { DataSource } from 'typeorm';
import type { Seek } from '#kits/subscriptions/kind-adapter.js';

import {
  runOnce,
  stepOperations,
  type NewOperation,
} from '#kits/subscriptions/persistence/operations.js';
import type { OperationState } from '#model/deliveries/delivery-shapes.js';
import { movedTo } from '../domain/progress.js';
import type { BatchSubscription } from '../pipeline/writing/writer-ports.js';
import { ensurePartitions, findSubscription, progressOf } from './subscription-rows.js';

/** A partition with a seek or flushes that its writer must notice. */
export interface PendingRequest {
  readonly subscriptionUid: string;
  readonly partition: number;
  readonly epoch: number;
  readonly flushes: readonly string[];
}

/** Stores seeks and flushes. Both return undefined if the subscription was deleted. */
export class RequestStore {
  constructor(private readonly dataSource: DataSource) {}

  /** Moves the partitions at once, and raises their epochs so that writers save nothing older. */
  seek(
    subscription: BatchSubscription,
    { operationId, subscriptionUid, topicId, offsets, leaderEpochs, onStart }: Seek,
  ): Promise<OperationState | undefined> {
    const partitions = Object.keys(offsets).map(Number);
    const operation = { id: operationId, subscriptionUid, type: 'seek', onStart } as const;
    return runOnce(this.dataSource, operation, async (manager) => {
      await ensurePartitions(manager, subscription, partitions);
      const stored = await progressOf(manager, subscriptionUid);
      // Replayed events go to the folders of their own hours, unless those are complete.
      const hour = (await findSubscription(manager, subscriptionUid))?.completeBefore ?? 0;
      const moved = partitions.map((each) =>
        JSON.stringify(
          movedTo(
            { ...stored.get(each)!, hour },
            { topicId, offset: offsets[each]!, leaderEpoch: leaderEpochs?.[each] },
          ),
        ),
      );
      await manager.query(
        `UPDATE partitions p SET progress = m.progress, epoch = epoch + 1, sought = true
         FROM unnest($2::int[], $3::json[]) AS m (partition, progress)
         WHERE subscription_uid = $1 AND p.partition = m.partition`,
        [subscriptionUid, partitions, moved],
      );
      await stepOperations(manager, [{ operationId, delivered: partitions.length, failed: 0 }]);
      return partitions.length;
    });
  }

  flush(
    subscription: BatchSubscription,
    operation: NewOperation,
    partitions: readonly number[],
  ): Promise<OperationState | undefined> {
    return runOnce(this.dataSource, operation, async (manager) => {
      await ensurePartitions(manager, subscription, partitions);
      await manager.query(
        `UPDATE partitions SET flushes = array_append(flushes, $3)
         WHERE subscription_uid = $1 AND partition = ANY ($2)`,
        [subscription.uid, partitions, operation.id],
      );
      return partitions.length;
    });
  }

  pending(): Promise<readonly PendingRequest[]> {
    return this.dataSource.query(
      `SELECT subscription_uid AS "subscriptionUid", partition, epoch::float8, flushes
       FROM partitions WHERE sought OR flushes <> '{}'`,
    );
  }
}
