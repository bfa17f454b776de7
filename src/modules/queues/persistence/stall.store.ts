import type { DataSource } from 'typeorm';

import { columnsOf } from '#common/database/columns-of.js';
import type { Stall } from '#kafka/contracts/stall.js';
import { STALL_GOES_ON } from '#shared/delivery/persistence/lane-tables.js';
import {
  keepSubscriptions,
  OF_KNOWN_SUBSCRIPTION,
} from '#shared/subscriptions/persistence/deleted-subscriptions.js';

/** Stores which queues are stalled, so that every process can report it. */
export class StallStore {
  constructor(private readonly dataSource: DataSource) {}

  /** A stall that goes on keeps its start, also under a new owner. @param stalls null: it has ended */
  async put(stalls: ReadonlyMap<string, Stall | null>): Promise<void> {
    const present = [...stalls].flatMap(([uid, stall]) => (stall ? [{ uid, ...stall }] : []));
    const ended = [...stalls].flatMap(([uid, stall]) => (stall ? [] : [uid]));
    await this.dataSource.transaction(async (manager) => {
      await keepSubscriptions(manager);
      await manager.query(
        `WITH ended AS (DELETE FROM stalls WHERE subscription_uid = ANY ($5::uuid[]))
         INSERT INTO stalls (subscription_uid, reason, message, since)
         SELECT * FROM unnest($1::uuid[], $2::text[], $3::text[], $4::timestamptz[])
           AS w (subscription_uid, reason, message, since)
         WHERE ${OF_KNOWN_SUBSCRIPTION}
         ON CONFLICT (subscription_uid) DO UPDATE
         SET reason = excluded.reason, message = excluded.message, seen_at = clock_timestamp(),
           since = CASE WHEN ${STALL_GOES_ON} THEN stalls.since ELSE excluded.since END`,
        [...columnsOf(present, 'uid', 'reason', 'message', 'since'), ended],
      );
    });
  }
}
