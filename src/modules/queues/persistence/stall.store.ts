import type { DataSource } from 'typeorm';

import { columnsOf } from '#common/database/columns-of.js';
import type { Stall } from '#kafka/contracts/stall.js';
import {
  keepSubscriptions,
  OF_KNOWN_SUBSCRIPTION,
} from '#shared/subscriptions/persistence/deleted-subscriptions.js';

/** A stall that its owner does not renew has ended. */
const GOES_ON = `stalls.seen_at > now() - interval '2 minutes'`;

/** Rows (uid, stall) of the subscriptions `$1`. */
export const PRESENT_STALLS = `
  SELECT subscription_uid AS uid, json_build_object('reason', reason, 'message', message,
    'since', to_char(since AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"')) AS stall
  FROM stalls WHERE subscription_uid = ANY ($1) AND ${GOES_ON}`;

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
           since = CASE WHEN ${GOES_ON} THEN stalls.since ELSE excluded.since END`,
        [...columnsOf(present, 'uid', 'reason', 'message', 'since'), ended],
      );
    });
  }
}
