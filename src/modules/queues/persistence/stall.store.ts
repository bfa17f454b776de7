import type { DataSource } from 'typeorm';

import { STALL_GOES_ON } from '#engine/persistence/lane-tables.js';
import {
  OF_KNOWN_SUBSCRIPTION,
  withSubscriptionsKept,
} from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import { columnsOf } from '#lib/database/columns-of.js';
import type { Stall } from '#model/deliveries/stall.js';

/** Whether a queue is stalled, as seen by one of the processes that own its partitions. */
export interface StallReport {
  /** The owner's partitions, ascending; at least one. */
  readonly partitions: readonly number[];
  /** The current stall, or null if it has ended. */
  readonly stall: Stall | null;
}

/** Stores which queues are stalled, so that every process can report it. */
export class StallStore {
  constructor(private readonly dataSource: DataSource) {}

  /**
   * Replaces the stalls of the reported partitions. A stall that continues keeps its start time.
   */
  async put(reports: ReadonlyMap<string, StallReport>): Promise<void> {
    const present = [...reports].flatMap(([uid, { stall, partitions }]) =>
      stall ? [{ uid, partition: partitions[0], ...stall }] : [],
    );
    const ended = [...reports].flatMap(([uid, { stall, partitions }]) =>
      partitions.slice(stall ? 1 : 0).map((partition) => ({ uid, partition })),
    );
    await withSubscriptionsKept(this.dataSource, async (manager) => {
      await manager.query(
        `WITH ended AS (DELETE FROM stalls
           WHERE (subscription_uid, partition) IN (SELECT * FROM unnest($6::uuid[], $7::int[])))
         INSERT INTO stalls (subscription_uid, partition, reason, message, since)
         SELECT * FROM unnest($1::uuid[], $2::int[], $3::text[], $4::text[], $5::timestamptz[])
           AS w (subscription_uid, partition, reason, message, since)
         WHERE ${OF_KNOWN_SUBSCRIPTION}
         ON CONFLICT (subscription_uid, partition) DO UPDATE
         SET reason = excluded.reason, message = excluded.message, seen_at = clock_timestamp(),
           since = CASE WHEN ${STALL_GOES_ON} THEN stalls.since ELSE excluded.since END`,
        [
          ...columnsOf(present, 'uid', 'partition', 'reason', 'message', 'since'),
          ...columnsOf(ended, 'uid', 'partition'),
        ],
      );
    });
  }
}
