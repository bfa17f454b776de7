/**
 * SQL for the position of a lane (one subscription in one partition), which follows from `lanes`,
 * `covered_lanes`, `partition_floors` and `seeks`. Most lanes are at their partition's floor, the
 * lowest offset that is not settled.
 */
import { columnWithoutSeek, stateIn } from '../core/stored-states.js';

const allLanes = (floors: string, lanes: string): string => `(
  SELECT subscription_uid, topic, partition, filter_revision, seek, from_offset, reason,
    settled_until, unsettled, overflow, overflow_from FROM ${lanes} AS own
  UNION ALL
  SELECT subscription_uid, topic, partition, (filter_revisions -> partition::text)::int, 0::bigint,
    NULL::bigint, NULL::text, NULL::bigint, NULL::bigint[], NULL::text, NULL::bigint
  FROM covered_lanes c JOIN ${floors} f USING (topic)
  WHERE filter_revisions ? partition::text AND NOT EXISTS (
    SELECT FROM ${lanes} AS own WHERE subscription_uid = c.subscription_uid
      AND topic = c.topic AND partition = f.partition OFFSET 0))`;

/**
 * A relation with the rows of `lanes`, plus an equivalent row for each lane that is only listed in
 * `covered_lanes` because it is at the floor.
 */
export const ALL_LANES = allLanes('partition_floors', 'lanes');

/**
 * A relation with a row for each lane that has a stored position. It has the columns of
 * `ALL_LANES`, the `topic_id` and `leader_epoch` of the partition's floor, and these:
 * - `passed`: every earlier event is finished, has a pending record, or waits in an overflow range.
 * - `lowest`: every earlier event is finished or has a pending record.
 * - `sought`: the offset of a requested seek that the partition's owner has not carried out yet.
 * - `position`: where the lane continues. A requested seek counts as carried out.
 * - `behind`: why the lane does not continue at the floor, or null if it does.
 *
 * A lane that is in neither `lanes` nor `covered_lanes` is missing here, and is still at its
 * subscription's start. The floor does not apply to it, because the owner may have advanced the
 * floor without knowing the subscription.
 * @param floors SQL for the rows of `partition_floors` to use
 * @param lanes the same for `lanes`
 */
export const lanePositions = (floors: string, lanes: string): string => `(
  SELECT l.*, f.topic_id, f.leader_epoch, passed, lowest, s."offset" AS sought,
    coalesce(s."offset", lowest) AS position,
    CASE WHEN s."offset" IS NOT NULL THEN 'seek'
      WHEN l.from_offset IS NOT NULL OR lowest < passed THEN coalesce(l.reason, 'full') END AS behind
  FROM ${allLanes(floors, lanes)} l JOIN ${floors} f USING (topic, partition)
    LEFT JOIN seeks s USING (subscription_uid, topic, partition, topic_id),
    LATERAL (SELECT coalesce(l.from_offset, f.floor) AS passed) AS own,
    LATERAL (SELECT least(passed, l.overflow_from) AS lowest) AS with_overflow
  WHERE f.floor IS NOT NULL)`;

/** `lanePositions` in all partitions. */
export const LANE_POSITIONS = lanePositions('partition_floors', 'lanes');

/**
 * A condition on the rows of `WITH_POSITIONS`: the event of the pending record `e` will not be read
 * again. Either both the floor `f` and the lane `l` are past it, or it belongs to an earlier topic
 * of the same name.
 */
export const PASSED = `f.topic_id IS NOT NULL AND (e.topic_id <> f.topic_id OR (
  e."offset" < f.floor AND (l.from_offset IS NULL OR e."offset" < l.from_offset)))`;

/** SQL: pending records `e`, joined with their floor `f` and lane `l` where these exist. */
export const WITH_POSITIONS = `pending_records e
  LEFT JOIN partition_floors f ON f.topic = e.topic AND f.partition = e.partition
  LEFT JOIN lanes l
    ON l.subscription_uid = e.subscription_uid AND l.topic = e.topic AND l.partition = e.partition`;

/** Selects the subscriptions with a lane whose position may differ from its floor. */
export const OFF_THE_FLOOR = `
  SELECT subscription_uid FROM lanes WHERE from_offset IS NOT NULL OR overflow_from IS NOT NULL
  UNION ALL SELECT subscription_uid FROM seeks`;

/**
 * Selects the floors as rows (topic, positions). These are the positions of all subscriptions that
 * `OFF_THE_FLOOR` does not select, provided that they have started.
 */
export const FLOOR_POSITIONS = `
  SELECT topic, json_object_agg(partition, json_build_array(topic_id, floor)) AS positions
  FROM partition_floors WHERE floor IS NOT NULL GROUP BY topic`;

/** SQL about a pending record `e`: whether it is still to be delivered, and whether it has ended. */
export const ROW_IS = { undelivered: stateIn('undelivered'), finished: stateIn('finished') };

/** SQL for the id of a pending record's topic, also while a seek has set the row aside. */
export const TOPIC_ID_OF_ROW = columnWithoutSeek('topic_id');
