import type { DataSource } from 'typeorm';

import { shareFloorsOf } from '#engine/persistence/floors.js';
import { PASSED, TOPIC_ID_OF_ROW, WITH_POSITIONS } from '#engine/persistence/lane-positions.js';
import { withSubscriptionsKept } from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import { recordGaps } from '#kits/subscriptions/persistence/gaps.js';
import type { SubscriptionOffset } from '#kits/subscriptions/persistence/offset-history.js';
import { mayHaveRows } from '#lib/database/row-probe.js';
import { NOT_SENT } from '../sending/core/expiring-events.js';

/** The condition of the index `pending_records_not_sent`. */
const UNSENT = `pending_records WHERE state = 'dead' AND error::text LIKE '{"code":"${NOT_SENT.code}"%'`;
const EXPIRED_AT_ONCE = 1_000;

/** The dead letters of events that were never sent, because they waited behind an open breaker. */
export class UnsentLetterStore {
  constructor(private readonly dataSource: DataSource) {}

  /** The topics that have such letters. */
  async topics(): Promise<readonly string[]> {
    if (!(await mayHaveRows(this.dataSource, UNSENT))) return [];
    const rows = await this.dataSource.query<{ topic: string }[]>(
      `SELECT DISTINCT topic FROM ${UNSENT}`,
    );
    return rows.map(({ topic }) => topic);
  }

  /** Turns some of the letters that are older than this into gaps. @returns whether it found any */
  async expireSome(topic: string, seconds: number): Promise<boolean> {
    const old = `SELECT id FROM ${UNSENT} AND topic = $1 AND dead_at < now() - make_interval(secs => $2)
      ORDER BY dead_at LIMIT ${EXPIRED_AT_ONCE}`;
    if ((await this.dataSource.query<unknown[]>(old, [topic, seconds])).length === 0) return false;
    return withSubscriptionsKept(this.dataSource, async (manager) => {
      await shareFloorsOf(manager, [topic]);
      // A lane that has not passed its event still needs the row, to skip it.
      const [expired] = await manager.query<[SubscriptionOffset[]]>(
        `DELETE FROM pending_records WHERE state = 'dead' AND id = ANY (ARRAY(
           SELECT e.id FROM ${WITH_POSITIONS} WHERE e.id = ANY (ARRAY(${old})) AND ${PASSED}))
         RETURNING subscription_uid AS "subscriptionUid", ${TOPIC_ID_OF_ROW} AS "topicId",
           partition, "offset"::float8`,
        [topic, seconds],
      );
      const found = expired.map(({ subscriptionUid, topicId, partition, offset }) => {
        const gap = { reason: 'expired', topicId, from: offset, to: offset + 1 } as const;
        return { topic, partition, gaps: [{ subscriptionUid, gap }] };
      });
      await recordGaps(manager, found);
      return expired.length > 0;
    });
  }
}
