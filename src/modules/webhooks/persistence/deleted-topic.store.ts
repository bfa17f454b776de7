import type { DataSource, EntityManager } from 'typeorm';

import { LANE_POSITIONS } from '#engine/persistence/lane-positions.js';
import { notingDeadLetters } from '#engine/persistence/new-dead-letters.js';
import { FOLLOW_INDEXES } from '#engine/persistence/plans.js';
import { stepsOf, type EndedRetry } from '#engine/persistence/requested-retries.js';
import { failedStep } from '#engine/persistence/seeks.js';
import { withSubscriptionsKept } from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import { recordGaps } from '#kits/subscriptions/persistence/gaps.js';
import { stepOperations } from '#kits/subscriptions/persistence/operations.js';

/**
 * A topic in which a webhook had a lane (its state in one partition) or waiting events. `at` is the
 * time of that observation, by the database's clock.
 */
export interface UsedTopic {
  readonly uid: string;
  readonly topic: string;
  readonly at: string;
}

const ENDED_AT_ONCE = 1_000;
/** An index can skip dead letters only if the other states are named. */
const NOT_DEAD = `state IN ('active', 'requested', 'queued', 'deferred', 'done')`;
const OWN = `subscription_uid = $1 AND topic = $2`;
/** Newer rows may belong to a new topic of the same name. */
const WAITING = `${OWN} AND ${NOT_DEAD} AND updated_at <= $3`;

const USED = `(
  SELECT subscription_uid, topic FROM lanes
  UNION ALL SELECT subscription_uid, topic FROM covered_lanes
  UNION ALL SELECT subscription_uid, topic FROM seeks
  UNION ALL SELECT subscription_uid, topic FROM pending_records WHERE ${NOT_DEAD}) AS used`;

/** Ends the work of webhooks in topics that were deleted. */
export class DeletedTopicStore {
  constructor(private readonly dataSource: DataSource) {}

  /** Whether any webhook has unfinished work in one of these topics. */
  async isAnyUsed(topics: readonly string[]): Promise<boolean> {
    const sql = `SELECT FROM ${USED} WHERE topic = ANY ($1) LIMIT 1`;
    return (await this.dataSource.query<unknown[]>(sql, [topics])).length > 0;
  }

  /** The topics in which these webhooks have unfinished work. */
  usedBy(uids: readonly string[]): Promise<readonly UsedTopic[]> {
    return this.dataSource.query(
      `SELECT DISTINCT subscription_uid AS uid, topic, now()::text AS at FROM ${USED}
       WHERE subscription_uid = ANY ($1::uuid[])`,
      [uids],
    );
  }

  /**
   * Deletes the webhook's lanes in the topic, and records a gap for each, from its first unfinished
   * offset to the last known one. Failed events become dead letters if their pending records store
   * a copy of them. Operations count the events and seeks that they were waiting for as failed.
   * Repeating the call is safe.
   */
  async end(used: UsedTopic): Promise<void> {
    while (await this.endPart(used));
  }

  /** @returns whether more rows may remain */
  private endPart(used: UsedTopic): Promise<boolean> {
    const { uid, topic, at } = used;
    return withSubscriptionsKept(this.dataSource, async (manager) => {
      await manager.query(
        `SELECT FROM partition_floors WHERE topic = $1 ORDER BY partition FOR NO KEY UPDATE`,
        [topic],
      );
      await endLanes(manager, used);
      await manager.query(FOLLOW_INDEXES);
      const [{ ids }] = await manager.query<[{ ids: string[] }]>(
        `SELECT ARRAY(SELECT id FROM pending_records WHERE ${WAITING} LIMIT ${ENDED_AT_ONCE}) AS ids`,
        [uid, topic, at],
      );
      const failed = await manager.query<{ id: string }[]>(
        `WITH sought AS (DELETE FROM seeks WHERE ${OWN} AND requested_at <= $3 RETURNING *)
         SELECT unnest(operation_ids) AS id FROM sought UNION ALL
         SELECT operation_id FROM pending_records WHERE id = ANY ($4) AND operation_id IS NOT NULL`,
        [uid, topic, at, ids],
      );
      await manager.query(notingDeadLetters(GIVE_UP), [ids]);
      await manager.query(`DELETE FROM pending_records WHERE id = ANY ($1) AND state <> 'dead'`, [
        ids,
      ]);
      const [retries] = await manager.query<[EndedRetry[], number]>(
        `DELETE FROM requested_retries WHERE ${OWN}
         RETURNING operation_id AS "operationId", "offset", false AS delivered`,
        [uid, topic],
      );
      await stepOperations(manager, [
        ...failed.map(({ id }) => failedStep(id)),
        ...stepsOf(retries),
      ]);
      return ids.length === ENDED_AT_ONCE;
    });
  }
}

const HAS_FAILED = 'record_headers IS NOT NULL AND error IS NOT NULL';

const GIVE_UP = `
  UPDATE pending_records e SET state = 'dead', operation_id = NULL, taken = true, burst = NULL,
    key_slot = NULL, blocked = false,
    dead_at = date_trunc('milliseconds', clock_timestamp()), updated_at = clock_timestamp()
  WHERE id = ANY ($1) AND ${HAS_FAILED}`;

async function endLanes(manager: EntityManager, { uid, topic, at }: UsedTopic): Promise<void> {
  const lanes = await manager.query<
    { partition: number; topicId: string; from: number; to: number }[]
  >(
    `WITH rows AS (DELETE FROM lanes WHERE ${OWN} AND updated_at <= $3 RETURNING partition),
       proofs AS (DELETE FROM covered_lanes WHERE ${OWN} AND updated_at <= $3 RETURNING *),
       ended AS (TABLE rows UNION SELECT jsonb_object_keys(filter_revisions)::int FROM proofs)
     SELECT partition, topic_id AS "topicId", least(position, first)::float8 AS "from",
       greatest(floor, last + 1)::float8 AS "to"
     FROM ended JOIN ${LANE_POSITIONS} l USING (partition)
       JOIN partition_floors USING (topic, partition, topic_id), LATERAL (
         SELECT min("offset") AS first, max("offset") AS last FROM pending_records
         WHERE ${WAITING} AND (topic_id, partition) = (l.topic_id, l.partition)
           AND state <> 'done' AND NOT (${HAS_FAILED})) AS lost
     WHERE ${OWN}`,
    [uid, topic, at],
  );
  const found = lanes.map(({ partition, topicId, from, to }) => {
    const gap = { reason: 'deleted' as const, topicId, from, to };
    return { topic, partition, gaps: from < to ? [{ subscriptionUid: uid, gap }] : [] };
  });
  await recordGaps(manager, found);
}
