/**
 * A lane (one subscription in one partition) is covered if its position is simply the partition's
 * floor. It then needs no row in `lanes`, only an entry in `covered_lanes` as proof that the floor
 * applies to it (docs/design/engine.md#lanes-that-sleep). If it has a row in `lanes` anyway, that
 * row wins.
 */
import type { EntityManager } from 'typeorm';

import { OF_KNOWN_SUBSCRIPTION } from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import { chunksOf } from '#lib/collections/chunks-of.js';
import { columnsOf } from '#lib/database/columns-of.js';
import type { CoveredLanes, PartitionCheckpoint, PartitionName } from '../core/checkpoint.js';
import { stateIn } from '../core/stored-states.js';
import { COVERED_IN_RANGE, rangeParameters, RANGES, type PageRange } from './lane-pages.js';
import { filter, lanesAt } from './plans.js';

/**
 * A lane with pending records keeps its row in `lanes`, because a new owner finds some of those
 * records through that row.
 */
const COVER = `
  WITH w AS (
    SELECT * FROM unnest($1::uuid[], $2::text[], $3::int[], $4::int[])
      AS w (subscription_uid, topic, partition, filter_revision)
  ), replaced AS (
    DELETE FROM lanes WHERE ctid = ANY (ARRAY(
      SELECT l.ctid FROM w, LATERAL ${lanesAt('w')} AS l
      WHERE l.topic = w.topic AND NOT EXISTS (
        SELECT FROM pending_records WHERE subscription_uid = w.subscription_uid AND ${stateIn('all')}
          AND partition = w.partition AND ${filter('topic = w.topic')} OFFSET 0)))
  )
  INSERT INTO covered_lanes AS c (subscription_uid, topic, filter_revisions)
  SELECT subscription_uid, topic, jsonb_object_agg(partition, filter_revision) FROM w
  WHERE ${OF_KNOWN_SUBSCRIPTION} GROUP BY 1, 2 ORDER BY subscription_uid, topic COLLATE "C"
  ON CONFLICT (subscription_uid, topic) DO UPDATE
  SET filter_revisions = c.filter_revisions || excluded.filter_revisions,
    updated_at = clock_timestamp()`;

/**
 * Records in `covered_lanes` which lanes are simply at their partition's floor, and deletes their
 * rows in `lanes`, which they no longer need unless they have pending records. The owners of all
 * partitions of a topic write to the same rows of `covered_lanes`. To avoid deadlocks, they all
 * lock these rows last, and in the same order.
 */
export async function coverLanes(
  manager: EntityManager,
  checkpoints: readonly PartitionCheckpoint[],
): Promise<void> {
  const lanes = checkpoints.flatMap(({ topic, partition, covered = [] }) =>
    covered.map((lane) => ({ ...lane, topic, partition, order: lane.subscriptionUid + topic })),
  );
  lanes.sort((one, other) => Number(one.order > other.order) - Number(one.order < other.order));
  for (const part of chunksOf(lanes)) {
    const columns = columnsOf(part, 'subscriptionUid', 'topic', 'partition', 'filterRevision');
    await manager.query(COVER, columns);
  }
}

/**
 * Tells a partition's new owner which subscriptions in these ranges simply continue at the floor.
 * The result includes lanes that also have a row in `lanes`. That row wins, so the caller must
 * leave them out.
 */
export async function coveredIn(
  manager: EntityManager,
  ranges: readonly PageRange[],
): Promise<readonly (CoveredLanes & PartitionName)[]> {
  return manager.query(
    `SELECT p.topic, p.partition, c.* FROM ${RANGES}, LATERAL (
       SELECT (filter_revisions -> p.partition::text)::int AS "filterRevision",
         json_agg(subscription_uid) AS uids
       FROM (${COVERED_IN_RANGE}) AS proofs WHERE filter_revisions ? p.partition::text GROUP BY 1) AS c`,
    rangeParameters(ranges),
  );
}
