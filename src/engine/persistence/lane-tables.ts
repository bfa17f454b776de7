import { healthLimits } from '#kits/subscriptions/domain/assess-health.js';
import type { KindTables } from '#kits/subscriptions/kind-adapter.js';
import { deleteFrom } from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import { isRecent } from '#lib/database/deadlines.js';
import { columnWithoutSeek, IS_SENDING, stateIn, WAITS_IN_MEMORY } from '../core/stored-states.js';
import { removePending } from './delayed.store.js';
import { CANCELLED_AT, EARLY_END, removeEarlyEnds, successors } from './early-ends.js';
import { FLOOR_POSITIONS, LANE_POSITIONS, OFF_THE_FLOOR } from './lane-positions.js';
import { AWAITED_LIMIT, LIMIT_FACTS } from './limit-reports.js';
import { owedOutcomes } from './outcomes.js';
import { containsOffset } from './packed-offsets.js';
import { pendingFacts } from './pending-facts.js';
import { firstOfKey, postponed } from './pending-records.js';
import { CLASS, countOf, type PendingClass } from './pending-totals.js';
import { removeResults } from './results.js';
import { heldUntilOf, retryingBeside } from './waiting.store.js';

const REMOVED_PARTS = 5;
const SMALL_TABLES = [
  'lanes',
  'covered_lanes',
  'requested_retries',
  'operation_parts',
  'endpoints',
  'breakers',
  'failure_rates',
  'seeks',
  'group_partitions',
  'dead_letter_announcements',
  'dead_letter_deletions',
  'range_resends',
  'new_dead_letters',
  'stalls',
  'limit_reports',
  'rate_buckets',
  'request_places',
];

const milliseconds = (column: string): string => `round(extract(epoch FROM ${column}) * 1000)`;

/**
 * The OFFSET hides the topic from the lookup of a lane. Without statistics, Postgres would otherwise
 * scan all lanes of the partition.
 */
const JOINS = `
  LEFT JOIN LATERAL (
    SELECT * FROM ${LANE_POSITIONS} l
    WHERE subscription_uid = asked.uid AND partition = asked.partition
    OFFSET 0) l ON l.topic = asked.topic AND l.topic_id = asked.topic_id
  LEFT JOIN endpoints p ON p.subscription_uid = asked.uid
  LEFT JOIN seeks s
    ON s.subscription_uid = asked.uid AND s.partition = asked.partition AND s.topic_id = asked.topic_id`;

/**
 * SQL: the lane's part of an event's status. A lane keeps the stored reason `breaker` while it
 * catches up after its endpoint has recovered, so in that case the reason is reported as `full`.
 */
const LANE = `
  s."offset"::float8 AS "requestedSeek",
  CASE WHEN asked."offset" >= l.overflow_from THEN l.overflow END AS overflow,
  CASE WHEN l.subscription_uid IS NOT NULL THEN json_build_object(
    'offset', l.passed,
    'reason', CASE WHEN l.reason = 'breaker' AND p.failing_since IS NULL THEN 'full' ELSE l.reason END,
    'filterRevision', l.filter_revision, 'leaderEpoch', coalesce(l.leader_epoch, -1),
    'hasSettled', coalesce(asked."offset" < l.settled_until
      AND NOT ${containsOffset('l.unsettled', 'asked."offset"')}, false)) END AS lane`;

/**
 * A `deferred` row that is due, and only waits for an earlier event of its key, shows as `queued`.
 */
const SHOWN_STATE = `CASE WHEN e.blocked AND e.due <= now() THEN 'queued' ELSE e.state END`;

/**
 * SQL: the pending records of the event `asked`. The condition lists every state, because the index
 * by partition has the state before the offset.
 */
const PENDING = `(
  SELECT coalesce(json_agg(json_build_object(
    'id', e.id::text, 'state', ${SHOWN_STATE}, 'attempts', e.attempts, 'error', e.error,
    'burst', e.burst, 'progress', e.progress,
    'startedAt', ${milliseconds('e.first_delivered_at')}, 'finishedAt', ${milliseconds('e.dead_at')},
    'isSetAside', e.topic_id <> asked.topic_id, 'isLeased', e.lease IS NOT NULL,
    'lease', e.lease, 'due', ${milliseconds(postponed('due'))}, 'heldUntil', ${heldUntilOf('asked.uid')},
    'sentAt', CASE WHEN ${IS_SENDING} THEN ${milliseconds('e.sent_at')} END,
    'backoff', CASE WHEN e.waits_since IS NOT NULL THEN json_build_object(
      'since', ${milliseconds(postponed('waits_since'))}, 'notBefore', ${milliseconds(postponed('not_before'))}) END,
    'waitsForOffset', CASE WHEN ${SHOWN_STATE} = 'queued' THEN coalesce(
      (SELECT "offset" FROM (${firstOfKey('e')}) AS h),
      (SELECT min(h."offset") FROM (${retryingBeside('e')}) AS h
       WHERE h.topic_id = e.topic_id AND h.order_key = e.order_key)) END) ORDER BY e.id DESC), '[]')
  FROM pending_records e
  WHERE e.topic = asked.topic AND e.partition = asked.partition AND e."offset" = asked."offset"
    AND ${stateIn('all', 'e.state')}
    AND e.subscription_uid = asked.uid
    AND ${columnWithoutSeek('e.topic_id')} = asked.topic_id) AS pending`;

const RESULT = `(
  SELECT json_build_object('json', r.value, 'error', r.error, 'failed', r.failed, 'progress', r.progress,
    'attempts', r.attempts, 'startedAt', r.started_ms, 'finishedAt', r.finished_ms)
  FROM results r
  WHERE r.subscription_uid = asked.uid AND r.topic_id = asked.topic_id
    AND r.partition = asked.partition AND r."offset" = asked."offset" AND r.expires_at > now()) AS result`;

/**
 * SQL: each subscription's earliest due time among its `deferred` rows, not counting retries. An
 * index finds it however many rows there are.
 */
const FIRST_DELAYED = `
  SELECT uid, due AS delayed_due FROM unnest($1::uuid[]) AS asked (uid), LATERAL (
    SELECT due FROM pending_records WHERE subscription_uid = uid AND state = 'deferred'
      AND NOT blocked AND attempts = 0 AND error IS NULL
    ORDER BY coalesce(waits_since, due) LIMIT 1) AS first`;

/** SQL: whether a stall still lasts. It has ended once the partition's owner stops renewing it. */
export const STALL_GOES_ON = isRecent('stalls.seen_at', 120);

/** SQL: whether a member of a queue's consumer group takes the jobs of this partition. */
export const HAS_MEMBER = isRecent('group_partitions.seen_at', 15);

/**
 * Events that wait to be published to a queue's `outcomeTopic` count as a stall after 10 s if
 * publishing has failed, and otherwise after a minute.
 */
const UNSENT_OUTCOMES = `
  SELECT uid, 'outcomes-unsent', error, stored_at FROM unnest($1::uuid[]) AS asked (uid), LATERAL (
    (SELECT error, stored_at FROM outcomes WHERE subscription_uid = uid AND error IS NOT NULL
      AND stored_at < now() - interval '10 s' ORDER BY stored_at LIMIT 1)
    UNION ALL SELECT 'Outcomes wait for over a minute. Check that Kafka has the queue''s topic.', stored_at
    FROM (SELECT stored_at FROM outcomes WHERE subscription_uid = uid ORDER BY refused_at, id LIMIT 1) AS head
    WHERE stored_at < now() - interval '60 s' LIMIT 1) AS oldest`;

/**
 * Selects (uid, stall) with the oldest current stall of each subscription in `$1`. Unpublished
 * outcome events are reported only if there is no other stall.
 */
const PRESENT_STALLS = `
  SELECT DISTINCT ON (uid) subscription_uid AS uid,
    json_build_object('reason', reason, 'message', message,
    'since', to_char(since AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"')) AS stall
  FROM (SELECT subscription_uid, reason, message, since FROM stalls
    WHERE subscription_uid = ANY ($1) AND ${STALL_GOES_ON} UNION ALL ${UNSENT_OUTCOMES}) AS causes
  ORDER BY uid, reason = 'outcomes-unsent', since`;

const UNTRIED = `state = 'active' AND attempts = 0 AND lease IS NULL`;
/**
 * In a queue with priorities, a job gets a row merely for waiting, and the position passes it. Health
 * takes it for a delayed job that is due since then. A unique job may wait for its duplicate instead.
 */
const AWAITS_TURN = `priority IS NOT NULL AND state IN ('active', 'queued') AND lease IS NULL
  AND (state = 'active' OR order_key IS NULL)`;

const IN_LANE = `e.subscription_uid = uid AND e.topic_id = l.topic_id AND e.partition = l.partition`;

/**
 * SQL: the lane's lowest `deferred` row of a `PendingClass` that stores no copy of its event, and so
 * the first that the log's retention would lose. The class is tested with BETWEEN, so that only one
 * index provides this order.
 */
const lowestOf = (name: PendingClass): string => `(
  SELECT "offset", due FROM pending_records e
  WHERE ${IN_LANE} AND state = 'deferred' AND record_headers IS NULL
    AND ${CLASS} BETWEEN '${name}' AND '${name}' ORDER BY ${CLASS}, "offset" LIMIT 1)`;

/**
 * SQL: the lane's pending records that meet a condition. The OFFSET keeps Postgres from walking the
 * unique index, where it would have to skip any number of dead letters.
 */
const loadedWhere = (condition: string): string => `(
  SELECT "offset", due FROM (
    SELECT * FROM pending_records WHERE subscription_uid = uid AND ${condition} OFFSET 0) AS e
  WHERE ${IN_LANE})`;

/** SQL: the oldest event in each partition that is delayed before its first attempt. */
const LOWEST_DELAYED = `(
  SELECT json_object_agg(l.partition, json_build_array(l.topic_id, "offset", coalesce(${milliseconds('due')}, 0)))
  FROM ${LANE_POSITIONS} l, LATERAL (
    ${lowestOf('delayed')} UNION ALL ${loadedWhere(UNTRIED)} UNION ALL ${loadedWhere(AWAITS_TURN)}
    ORDER BY "offset" LIMIT 1) AS first
  WHERE l.subscription_uid = uid)`;

/**
 * See `BacklogFacts.blocked`. It includes `queued` rows in memory, because the events that a lane
 * has loaded for a limited tenant or key are older than those in its overflow range. While
 * a queue's breaker is open, its retries in memory can wait until they expire, so they count too.
 */
const LOWEST_BLOCKED = `(
  SELECT json_object_agg(l.partition, json_build_array(l.topic_id, "offset"))
  FROM partition_floors l, LATERAL (
    ${lowestOf('retrying')} UNION ALL ${lowestOf('blocked')} UNION ALL ${loadedWhere(`state = 'queued'`)}
    UNION ALL ${loadedWhere(`state = 'active' AND record_headers IS NULL AND is_open`)}
    ORDER BY "offset" LIMIT 1) AS first
  WHERE l.topic = counted.topic)`;

const POSITIONS = `
  SELECT subscription_uid AS uid, topic,
    json_object_agg(partition, json_build_array(topic_id, position)) AS positions,
    json_object_agg(partition, behind) FILTER (WHERE behind IS NOT NULL) AS behind
  FROM ${LANE_POSITIONS} l WHERE subscription_uid = ANY ($1::uuid[]) GROUP BY 1, 2`;

/**
 * SQL: counts pending records. It reads only those that owners have in memory, and takes the
 * numbers of the others from the totals in `pending_counts`.
 */
const ROW_COUNTS = `
  SELECT uid, topic, coalesce(loaded, 0) + coalesce(deferred, 0) AS waiting, deferred,
    coalesce(failed, 0) + coalesce(retries, 0) AS failed, coalesce(debounced, 0) AS debounced,
    coalesce(dead, 0) AS "deadLetters", untried_due, has_priorities
  FROM (SELECT subscription_uid AS uid, topic, count(*)::int AS loaded,
      count(*) FILTER (WHERE ${stateIn('attempting')} AND error IS NOT NULL)::int AS failed,
      count(burst)::int AS debounced, count(priority) > 0 AS has_priorities,
      least(min(due) FILTER (WHERE ${UNTRIED}),
        min(coalesce(due, updated_at)) FILTER (WHERE ${AWAITS_TURN})) AS untried_due
    FROM pending_records WHERE subscription_uid = ANY ($1) AND ${WAITS_IN_MEMORY}
    GROUP BY 1, 2) AS in_memory
  FULL JOIN (SELECT subscription_uid AS uid, topic, ${countOf('retrying', 'requested', 'blocked')} AS deferred,
      ${countOf('retrying', 'requested')} AS retries, ${countOf('dead')} AS dead
    FROM pending_counts WHERE subscription_uid = ANY ($1) AND class <> 'delayed'
    GROUP BY 1, 2 HAVING sum(amount) > 0) AS totals USING (uid, topic)`;

/** SQL: the webhooks whose endpoints fail, and the queues whose circuit breakers are open. */
const FAILING = `
  SELECT subscription_uid AS uid, failing_since AS "failingSince", error AS failure, false AS is_open
  FROM endpoints WHERE subscription_uid = ANY ($1) AND failing_since IS NOT NULL
  UNION ALL SELECT subscription_uid, failing_since, error, true
  FROM breakers WHERE subscription_uid = ANY ($1) AND failing_since IS NOT NULL`;

/**
 * SQL: the `BacklogFacts` of the subscriptions `$1`, from one snapshot. Any subquery can lack a
 * subscription that another one has, hence the full joins. The last three apply to all topics of a
 * subscription.
 */
const BACKLOGS = `
  SELECT uid, topic, positions, behind, waiting, failed, debounced, deferred, "deadLetters",
    ARRAY(SELECT partition FROM group_partitions WHERE subscription_uid = uid AND ${HAS_MEMBER}) AS "withMembers",
    (SELECT level FROM failure_shares WHERE subscription_uid = uid) AS storage,
    "limitedAt", "onlyLimitedAt", "withoutKeyAt", "heldBy", "failingSince", failure, stall,
    (SELECT rate FROM failure_rates WHERE subscription_uid = uid) AS "failureRate",
    CASE WHEN deferred > 0 OR is_open OR has_priorities OR (waiting > 0 AND limited.uid IS NOT NULL)
      THEN ${LOWEST_BLOCKED} END AS blocked,
    least(untried_due, delayed_due) AS "firstDue",
    CASE WHEN least(untried_due, delayed_due) IS NOT NULL THEN ${LOWEST_DELAYED} END AS delayed
  FROM (${POSITIONS}) AS positioned
  FULL JOIN (${ROW_COUNTS}) AS counted USING (uid, topic)
  FULL JOIN (${LIMIT_FACTS}) AS limited USING (uid, topic)
  FULL JOIN (${FAILING}) AS failing USING (uid)
  FULL JOIN (${FIRST_DELAYED}) AS delayed USING (uid)
  FULL JOIN (${PRESENT_STALLS}) AS stalled USING (uid)`;

/**
 * SQL: the subscriptions that have rows in a table. It skips through an index from one subscription
 * to the next, instead of reading all rows.
 */
export const subscriptionsIn = (table: string): string => `
  WITH RECURSIVE found (uid) AS (
    (SELECT subscription_uid FROM ${table} ORDER BY 1 LIMIT 1)
    UNION ALL SELECT (
      SELECT subscription_uid FROM ${table} WHERE subscription_uid > uid ORDER BY 1 LIMIT 1)
    FROM found WHERE uid IS NOT NULL)
  SELECT uid FROM found WHERE uid IS NOT NULL`;

/**
 * SQL: the subscriptions about which `BACKLOGS` has more to say than the floors do. It must cover
 * each subquery of `BACKLOGS` that can reveal a problem by itself.
 */
const BUSY = `
  ${OFF_THE_FLOOR}
  UNION ALL (${subscriptionsIn('pending_records')})
  UNION ALL (${subscriptionsIn('outcomes')})
  UNION ALL SELECT subscription_uid FROM endpoints WHERE failing_since IS NOT NULL
  UNION ALL SELECT subscription_uid FROM breakers WHERE failing_since IS NOT NULL
  UNION ALL SELECT subscription_uid FROM failure_rates
    WHERE alarming_at > now() - ${healthLimits.skipFailsForMs} * interval '1 ms'
  UNION ALL SELECT subscription_uid FROM stalls WHERE ${STALL_GOES_ON}`;

/**
 * Lets the subscription kit read and delete what the engine stores for webhooks and queues:
 * positions, pending records and failures.
 */
export const laneTables: KindTables = {
  status: {
    columns: `${LANE}, ${AWAITED_LIMIT}, ${PENDING}, ${RESULT}, ${EARLY_END} AS "earlyEnd",
      ${CANCELLED_AT} AS "cancelledAt"`,
    joins: JOINS,
  },

  successors,

  owedOutcomes,

  backlogs: (manager, uids) => manager.query(BACKLOGS, [uids]),

  floors: { positions: FLOOR_POSITIONS, busy: BUSY },

  pending: pendingFacts,

  async deleteRows(manager, uid) {
    // All checkpoints wait for this transaction, so it deletes only a few chunks. A later sweep
    // deletes the rest.
    for (let part = 0; part < REMOVED_PARTS && (await removePending(manager, uid));) part += 1;
    await removeEarlyEnds(manager, uid);
    await removeResults(manager, 'subscription_uid = $1', [uid]);
    await deleteFrom(manager, SMALL_TABLES, uid);
  },
};
