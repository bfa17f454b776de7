/** How SQL reads a lane's position from `lanes`, `covered_lanes`, `partition_floors` and `seeks`. */

/** A relation with the rows of `lanes`, and with the rows that covered lanes stand for. */
export const ALL_LANES = `(
  SELECT subscription_uid, topic, partition, filter_revision, seek, from_offset, reason,
    settled_until, unsettled, floods, floods_from FROM lanes
  UNION ALL
  SELECT subscription_uid, topic, partition, (filter_revisions -> partition::text)::int, 0::bigint,
    NULL::bigint, NULL::text, NULL::bigint, NULL::bigint[], NULL::text, NULL::bigint
  FROM covered_lanes c JOIN partition_floors f USING (topic)
  WHERE filter_revisions ? partition::text AND NOT EXISTS (
    SELECT FROM lanes WHERE subscription_uid = c.subscription_uid
      AND topic = c.topic AND partition = f.partition OFFSET 0))`;

/**
 * A relation with a row for each lane that has a stored position: the columns of `ALL_LANES`, the
 * `topic_id` and `leader_epoch` of its floor, and these:
 * - `passed`: each event before it is finished, or has a row, or waits in a flood.
 * - `lowest`: each event before it is finished, or has a row.
 * - `sought`: the offset of a requested seek that the owner has not carried out yet.
 * - `position`: where the lane continues. A requested seek counts as carried out.
 * - `behind`: why that is not the floor; null: it is.
 *
 * A lane without a row or a proof is missing, so it is at its subscription's start. The floor says
 * nothing about a subscription that the owner did not know.
 */
export const LANE_POSITIONS = `(
  SELECT l.*, f.topic_id, f.leader_epoch, passed, lowest, s."offset" AS sought,
    coalesce(s."offset", lowest) AS position,
    CASE WHEN s."offset" IS NOT NULL THEN 'seek'
      WHEN l.from_offset IS NOT NULL OR lowest < passed THEN coalesce(l.reason, 'full') END AS behind
  FROM ${ALL_LANES} l JOIN partition_floors f USING (topic, partition)
    LEFT JOIN seeks s USING (subscription_uid, topic, partition, topic_id),
    LATERAL (SELECT coalesce(l.from_offset, f.floor) AS passed) AS own,
    LATERAL (SELECT least(passed, l.floods_from) AS lowest) AS with_floods
  WHERE f.floor IS NOT NULL)`;

/**
 * Condition of rows `e`, with their floor `f` and lane `l`: the event is not read again, because
 * floor and lane have passed it or it belongs to a former incarnation of the topic.
 */
export const PASSED = `f.topic_id IS NOT NULL AND (e.topic_id <> f.topic_id OR (
  e."offset" < f.floor AND (l.from_offset IS NULL OR e."offset" < l.from_offset)))`;

/** Rows `e` with their floor `f` and lane `l`, if these exist. */
export const WITH_POSITIONS = `pending_records e
  LEFT JOIN partition_floors f ON f.topic = e.topic AND f.partition = e.partition
  LEFT JOIN lanes l
    ON l.subscription_uid = e.subscription_uid AND l.topic = e.topic AND l.partition = e.partition`;

/** Selects the subscriptions with a lane whose position may differ from its floor. */
export const OFF_THE_FLOOR = `
  SELECT subscription_uid FROM lanes WHERE from_offset IS NOT NULL OR floods_from IS NOT NULL
  UNION ALL SELECT subscription_uid FROM seeks`;

/** Rows (topic, positions): where the lanes of all other subscriptions are, if they have started. */
export const FLOOR_POSITIONS = `
  SELECT topic, json_object_agg(partition, json_build_array(topic_id, floor)) AS positions
  FROM partition_floors WHERE floor IS NOT NULL GROUP BY topic`;
