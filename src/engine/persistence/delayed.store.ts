import type { DataSource, EntityManager } from 'typeorm';

import {
  expireDeleted,
  keepSubscriptions,
  withSubscriptionsKept,
} from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import { recordGaps } from '#kits/subscriptions/persistence/gaps.js';
import { expirePages } from '#kits/subscriptions/persistence/offset-history.js';
import { stepOperations } from '#kits/subscriptions/persistence/operations.js';
import { columnsOf } from '#lib/database/columns-of.js';
import { mayHaveRows } from '#lib/database/row-probe.js';
import {
  type FreedKey,
  type LaneGap,
  type PartitionCheckpoint,
  type PartitionName,
  type PendingName,
  type PendingRecord,
  nameOf,
} from '../core/checkpoint.js';
import type { HashCounts } from '../core/delays/hash-counts.js';
import { keyHashOf, storedOrderKey } from '../core/order-key.js';
import { postpone } from '../core/retry-schedule.js';
import { STATE_SETS } from '../core/stored-states.js';
import type {
  DelayedCounts,
  DelayedRows,
  DueRows,
  DelayedRow,
  DueSearch,
  EventPosition,
  KeyLine,
} from '../runtime/ports.js';
import { EARLY_ENDS_OF_FLOOR, expireEarlyEnds, removeEarlyEnds } from './early-ends.js';
import { lockFloor } from './floors.js';
import { countKeyHashes } from './lanes.js';
import {
  COLUMNS,
  firstRowsOfKey,
  pendingRecordOf,
  type PendingRow,
  POSTPONED_MS,
  ROWS_OF_KEY,
} from './pending-records.js';
import { countOf } from './pending-totals.js';
import { filter, FOLLOW_INDEXES, pendingAt } from './plans.js';
import { failRequestedRetries, SAME_EVENT } from './requested-retries.js';

const REMOVED_AT_ONCE = 5_000;
/**
 * If more events of a subscription than this expire at once, they are recorded as a single gap,
 * because `recordGaps` compares each new gap with all stored ones.
 */
const SINGLE_GAPS = 100;

/**
 * SQL: the waiting pending records `e` of a partition that its owner has in memory, and that store
 * no copy of their event, so that the event is lost when it expires from the log. Each state gets
 * its own subquery, because before Postgres 17 a single scan for several states may also walk
 * through the rows of all other states.
 */
const relyingOnLog = (topic: string, partition: string): string => {
  const rowsIn = (state: string): string => `(SELECT * FROM pending_records
    WHERE topic = ${topic} AND partition = ${partition} AND state = '${state}'
      AND record_headers IS NULL OFFSET 0)`;
  return `(${STATE_SETS.fromLog.map(rowsIn).join(' UNION ALL ')}) AS e`;
};
const NAME = `subscription_uid AS "subscriptionUid", topic_id AS "topicId", "offset"::float8`;

/** Pending records may contain large events, so one statement deletes only a few. */
const DELETED_AT_ONCE = 1_000;

/**
 * Deletes one chunk of the pending records of a subscription that is deleted.
 * @returns whether more may remain
 */
export async function removePending(manager: EntityManager, uid: string): Promise<boolean> {
  const [, removed] = await manager.query<[unknown[], number]>(
    `DELETE FROM pending_records WHERE id = ANY (ARRAY(
       SELECT id FROM pending_records WHERE subscription_uid = $1
       ORDER BY state DESC, partition DESC, "offset" DESC LIMIT $2 FOR UPDATE SKIP LOCKED))`,
    [uid, DELETED_AT_ONCE],
  );
  return removed === DELETED_AT_ONCE;
}

/**
 * Keeps the order of keys whose events wait in Postgres. Searches for due events skip `blocked`
 * rows, so all `deferred` rows of an ordered key are blocked, except the first one once it may be
 * loaded. This updates those flags for keys that have new rows, or no earlier event left (see
 * `FreedKey`). It reads only two rows of each key, however many the key has. The caller must have
 * locked the partitions' floors.
 */
export async function unblockFirstRows(
  manager: EntityManager,
  changes: readonly Pick<PartitionCheckpoint, 'topic' | 'partition' | 'writes' | 'freedKeys'>[],
): Promise<void> {
  const keys = changes.flatMap(({ topic, partition, writes, freedKeys = [] }) =>
    [...freedKeys, ...writes.filter(({ keyHash }) => keyHash !== undefined)].map(
      ({ subscriptionUid, orderKey }, at) => ({
        subscriptionUid,
        topic,
        partition,
        orderKey,
        isFreed: at < freedKeys.length,
      }),
    ),
  );
  if (keys.length === 0) return;
  await manager.query(FOLLOW_INDEXES);
  await manager.query(
    `UPDATE pending_records SET blocked = NOT blocked WHERE id = ANY (ARRAY(
       SELECT r.id FROM (
         SELECT uid, topic, partition, order_key, bool_or(freed) AS freed
         FROM unnest($1::uuid[], $2::int[], $3::bytea[], $4::boolean[], $5::text[])
           AS given (uid, partition, order_key, freed, topic) GROUP BY 1, 2, 3, 4) AS k, LATERAL (
         SELECT id, blocked, row_number() OVER (ORDER BY "offset") = 1
           AND (k.freed OR bool_or(NOT blocked) OVER ()) AS is_next
         FROM (${firstRowsOfKey('1')}) AS firsts) AS r
       WHERE r.blocked = r.is_next))`,
    columnsOf(keys, 'subscriptionUid', 'partition', 'orderKey', 'isFreed', 'topic'),
  );
}

/** A count reads at most this many rows. */
const MOST_COUNTED = 20_000;

/** SQL: whether a row waits for a retry. It must match the index `pending_records_listed`. */
export const FAILED = `(attempts > 0 OR error IS NOT NULL)`;

const countUpTo = (condition: string, counted = 'true'): string => `(
  SELECT count(*)::int FROM (SELECT ${counted} AS counts FROM pending_records
    WHERE subscription_uid = $1 AND state = 'deferred' AND blocked = t.blocked AND ${condition}
      AND partition = ANY ($3::int[]) ORDER BY due LIMIT ${MOST_COUNTED}) AS first WHERE counts)`;

/**
 * SQL: counts `deferred` rows, and how many are due by the time $2. It counts either the due rows or
 * the others, whichever stay below `MOST_COUNTED`, and derives the rest from the stored totals. If
 * both are too many, `due` is a lower bound.
 */
const COUNTS = `
  SELECT blocked, total, coalesce(requested + nullif(${countUpTo('due <= $2')}, ${MOST_COUNTED}),
    total - nullif(${countUpTo('due > $2')}, ${MOST_COUNTED}), ${MOST_COUNTED}) AS due,
    CASE WHEN retries = 0 THEN 0 ELSE retries - ${countUpTo('due <= $2', FAILED)} END AS retrying
  FROM (SELECT blocked, sum(amount)::int AS total, ${countOf('requested')} AS requested,
      ${countOf('retrying')} AS retries FROM pending_counts
    WHERE subscription_uid = $1 AND class <> 'dead' AND partition = ANY ($3::int[]) GROUP BY 1) AS t`;

const dueWith = (priority: string): string => `(
  SELECT count(*)::int FROM (SELECT FROM pending_records WHERE subscription_uid = $1
    AND state = 'deferred' AND NOT blocked AND priority BETWEEN '${priority}' AND '${priority}'
    AND due <= $2 ORDER BY priority, due LIMIT ${MOST_COUNTED}) AS first) AS ${priority}`;
/** A queue with priorities has one owner, so this needs no partitions. */
const DUE_BY_PRIORITY = `SELECT ${dueWith('high')}, ${dueWith('low')}`;

/** A partition with stored rows that refer to events in the log, and must expire with them. */
export interface DelayedPartition extends PartitionName {
  /** Kafka's id of the topic, as its owner knows it. */
  readonly topicId: string;
}

const DELAYED_COLUMNS = `${COLUMNS}, e.blocked, e.record_headers IS NOT NULL AS "hasRecord",
  ${POSTPONED_MS} AS "postponedMs",
  (SELECT operation_id FROM requested_retries r WHERE ${SAME_EVENT} LIMIT 1) AS "requestedBy"`;

type DelayedColumns = PendingRow & { readonly postponedMs: number };

function delayedRowOf({ postponedMs, ...columns }: DelayedColumns): DelayedRow {
  const row = pendingRecordOf(columns);
  if (postponedMs === 0) return row;
  const timedAt = row.timedAt && row.timedAt + postponedMs;
  return {
    ...row,
    timedAt,
    due: row.due! + postponedMs,
    backoff: postpone(row.backoff!, postponedMs),
  };
}

/**
 * SQL: the rows that a search for due events may return. The partitions are compared as text, which
 * no index supports, so this condition cannot lead the planner to the wrong index.
 */
const IS_SEARCHED = `e.subscription_uid = $1 AND e.state = 'deferred' AND NOT e.blocked
    AND e.topic || '/' || e.partition = ANY ($2::text[])
    AND (e.tenant = ANY ($5::bytea[])) IS NOT TRUE AND (e.order_key = ANY ($6::bytea[])) IS NOT TRUE
    AND (e.attempts = 0 AND e.key_slot IS NULL AND ($8 OR e.tenant = ANY ($9::bytea[]))) IS NOT TRUE`;
const SEARCHED = `pending_records e WHERE ${IS_SEARCHED}`;
const SINCE = 'coalesce(e.waits_since, e.due)';
/** SQL: the longest backoff that the retry schedule `$7` allows after each number of attempts. */
const BACKOFFS = `(SELECT attempts::int, ms * interval '1 millisecond' AS backoff
  FROM unnest($7::float8[]) WITH ORDINALITY AS s (ms, attempts)) AS s`;
const NOT_HELD = '(e.not_before > $3) IS NOT TRUE';

/** Events without an attempt get their own query, so they need not wait for a million retries. */
const UNTRIED = `SELECT id FROM ${SEARCHED} AND e.attempts = 0 AND ${SINCE} <= $3
  ORDER BY ${SINCE}, e."offset"`;

/**
 * One query for each reason to load a `deferred` row back into memory by the time `$3`. Their
 * results are interleaved round-robin, so that no reason starves another.
 */
const REASONS = [
  `SELECT id FROM ${SEARCHED} AND e.due <= $3::timestamptz ORDER BY e.due, e."offset"`,
  UNTRIED,
  `SELECT id FROM requested_retries r, LATERAL (
     SELECT * FROM pending_records e WHERE ${SAME_EVENT} OFFSET 0) AS e
   WHERE r.subscription_uid = $1 AND ${IS_SEARCHED}`,
  // Rows whose wait began before the clock was set back.
  `SELECT id FROM ${SEARCHED} AND e.timed_at > $3 ORDER BY e.timed_at`,
  // The last two find retries that a changed schedule makes due earlier (see `dueUnder`).
  `SELECT id FROM ${BACKOFFS}, LATERAL (
     SELECT id FROM ${SEARCHED} AND e.attempts = s.attempts AND ${SINCE} <= $3 - s.backoff
       AND ${NOT_HELD} ORDER BY ${SINCE} LIMIT $4) AS shortened`,
  `SELECT id FROM ${SEARCHED} AND e.attempts > cardinality($7) AND ${SINCE} <= $3 AND ${NOT_HELD}
   ORDER BY e.attempts, ${SINCE}`,
];

const inTurns = (reason: string): string =>
  `SELECT id, row_number() OVER () AS turn FROM (${reason} LIMIT $4) AS reason`;

/**
 * SQL: the due rows, and the next due time as `next`. To carry `next`, it returns one row even if
 * nothing is due.
 */
const dueRows = (reasons: readonly string[]): string => `
  SELECT * FROM (SELECT least(
    (SELECT due FROM ${SEARCHED} AND e.due > $3::timestamptz ORDER BY e.due LIMIT 1),
    (SELECT min(since + backoff) FROM ${BACKOFFS}, LATERAL (
      SELECT ${SINCE} AS since FROM ${SEARCHED} AND e.attempts = s.attempts
        AND ${SINCE} > $3 - s.backoff ORDER BY ${SINCE} LIMIT 1) AS first)) AS next) AS later
  LEFT JOIN (
    SELECT turn, ${DELAYED_COLUMNS} FROM (
      SELECT id, min(turn) AS turn FROM (${reasons.map(inTurns).join(' UNION ALL ')}) AS found
      GROUP BY id ORDER BY 2, id DESC LIMIT $4) AS chosen,
      LATERAL (SELECT * FROM pending_records WHERE id = chosen.id OFFSET 0) AS e) AS recalled ON true
  ORDER BY turn, due`;
const DUE_ROWS = dueRows(REASONS);
const UNTRIED_ROWS = dueRows([UNTRIED]);
/** The BETWEEN ensures that only `pending_records_by_priority` provides this order. */
const PRIORITY_ROWS = dueRows([
  `SELECT id FROM ${SEARCHED} AND e.priority BETWEEN $10 AND $10 AND e.due <= $3::timestamptz
   ORDER BY e.priority, e.due`,
]);

/**
 * Reads `deferred` pending records: events that the partition's owner has evicted from memory until
 * they are due. It also cleans up rows whose events have expired from the log, or whose
 * subscription was deleted.
 */
export class DelayedStore implements DelayedRows {
  constructor(private readonly dataSource: DataSource) {}

  async find(
    subscriptionUid: string,
    positions: readonly EventPosition[],
  ): Promise<readonly (DelayedRow | undefined)[]> {
    const rows = await this.inIndexOrder<DelayedColumns & { place: string }>(
      `SELECT n.place, ${DELAYED_COLUMNS} FROM (SELECT $1::uuid AS subscription_uid, *
         FROM unnest($2::text[], $3::int[], $4::bigint[])
           WITH ORDINALITY AS asked (topic_id, partition, "offset", place)) AS n,
         LATERAL ${pendingAt('n')} AS e
       WHERE state = 'deferred'`,
      [subscriptionUid, ...columnsOf(positions, 'topicId', 'partition', 'offset')],
    );
    const found = new Map(rows.map(({ place, ...row }) => [Number(place) - 1, delayedRowOf(row)]));
    return positions.map((_, at) => found.get(at));
  }

  async dueUntil(subscriptionUid: string, search: DueSearch): Promise<DueRows> {
    const { partitions, until, limit, skipped, schedule, failureShare, priority } = search;
    const sql = priority ? PRIORITY_ROWS : search.onlyUntried ? UNTRIED_ROWS : DUE_ROWS;
    const rows = await this.inIndexOrder<DelayedColumns & { next: Date | null }>(sql, [
      subscriptionUid,
      partitions.map(nameOf),
      new Date(until),
      limit,
      skipped?.tenants.map((tenant) => Buffer.from(tenant)) ?? [],
      skipped?.keys.map(storedOrderKey) ?? [],
      schedule?.backoffsMs.map((ms) => ms * (1 + schedule.jitter)) ?? null,
      failureShare?.level === 'full',
      Array.from(failureShare?.tenants ?? [], (tenant) => Buffer.from(tenant)),
      ...(priority ? [priority] : []),
    ]);
    const records = rows.filter(({ state }) => state === 'deferred').map(delayedRowOf);
    return { records, nextDue: rows[0]!.next?.getTime() ?? null };
  }

  async followers(firsts: readonly PendingRecord[], limit: number): Promise<PendingRecord[][]> {
    const rows = await this.inIndexOrder<DelayedColumns & { line: number }>(
      `SELECT k.line::int, ${DELAYED_COLUMNS}
       FROM unnest($1::uuid[], $2::text[], $3::int[], $4::bytea[], $5::bigint[]) WITH ORDINALITY
         AS k (uid, topic, partition, order_key, first, line), LATERAL (
         ${ROWS_OF_KEY} AND blocked AND "offset" > k.first ORDER BY "offset" LIMIT $6) AS e
       ORDER BY e."offset"`,
      [...columnsOf(firsts, 'subscriptionUid', 'topic', 'partition', 'orderKey', 'offset'), limit],
    );
    const lines = Map.groupBy(rows, ({ line }) => line);
    return firsts.map((_, at) => lines.get(at + 1)?.map(delayedRowOf) ?? []);
  }

  async linesOf(uid: string, keys: readonly KeyLine[], limit: number): Promise<DelayedRow[][]> {
    const rows = await this.inIndexOrder<DelayedColumns & { line: number }>(
      `SELECT k.line::int, ${DELAYED_COLUMNS}
       FROM (SELECT $1::uuid AS uid, * FROM unnest($2::text[], $3::int[], $4::bytea[])
         WITH ORDINALITY AS given (topic, partition, order_key, line)) AS k,
         LATERAL (${firstRowsOfKey('$5')}) AS e
       ORDER BY e."offset"`,
      [
        uid,
        ...columnsOf(keys, 'topic', 'partition'),
        keys.map(({ orderKey }) => storedOrderKey(orderKey)),
        limit,
      ],
    );
    const lines = Map.groupBy(rows, ({ line }) => line);
    return keys.map(
      (_, at) =>
        lines
          .get(at + 1)
          ?.slice(0, limit)
          .map(delayedRowOf) ?? [],
    );
  }

  async lineUp(
    subscriptionUid: string,
    name: PartitionName,
    ownerEpoch: number,
  ): Promise<HashCounts | undefined> {
    for (let after: number | undefined = -1; after !== undefined;) {
      const from: number = after;
      const part = await withSubscriptionsKept(this.dataSource, async (manager) => {
        if ((await lockFloor(manager, name)) !== ownerEpoch) return undefined;
        return { last: await lineUpPart(manager, subscriptionUid, name, from) };
      });
      if (part === undefined) return undefined;
      after = part.last;
    }
    return countKeyHashes(this.dataSource.manager, subscriptionUid, name);
  }

  async offsetsFrom(
    subscriptionUid: string,
    { topicId, partition, offset }: EventPosition,
  ): Promise<readonly number[]> {
    const [row] = await this.inIndexOrder<{ offsets: number[] }>(
      `SELECT ARRAY(SELECT "offset"::float8 FROM pending_records e WHERE subscription_uid = $1
         AND topic_id = $2 AND partition = $3 AND "offset" >= $4 AND ${filter(`state = 'deferred'`)}
         ORDER BY e."offset") AS offsets`,
      [subscriptionUid, topicId, partition, offset],
    );
    return row!.offsets;
  }

  async count(
    subscriptionUid: string,
    now: number,
    partitions: readonly number[],
    byPriority = false,
  ): Promise<DelayedCounts> {
    const rows = await this.dataSource.query<
      { blocked: boolean; total: number; due: number; retrying: number }[]
    >(COUNTS, [subscriptionUid, new Date(now), partitions]);
    const counts = { due: 0, blocked: 0, notDue: 0, retrying: 0 };
    for (const { blocked, total, due, retrying } of rows) {
      counts[blocked ? 'blocked' : 'due'] = due;
      counts.notDue += total - due;
      counts.retrying += Math.min(retrying, total - due);
    }
    if (!byPriority || counts.due === 0) return counts;
    const [due] = await this.inIndexOrder<object>(DUE_BY_PRIORITY, [
      subscriptionUid,
      new Date(now),
    ]);
    return { ...counts, ...due };
  }

  /**
   * The partitions that the sweep for expired events must check, because they have rows that refer
   * to events in the log.
   */
  async partitions(): Promise<readonly DelayedPartition[]> {
    if (!(await mayHaveRows(this.dataSource, 'partition_floors'))) return [];
    return this.dataSource.query<DelayedPartition[]>(
      `SELECT f.topic, f.partition, f.topic_id AS "topicId" FROM partition_floors f, LATERAL (
         (SELECT FROM pending_records e
          WHERE e.topic = f.topic AND e.partition = f.partition AND e.state = 'deferred'
            AND e.record_headers IS NULL ORDER BY e."offset" LIMIT 1)
         UNION ALL SELECT FROM ${relyingOnLog('f.topic', 'f.partition')}
         UNION ALL SELECT FROM ${EARLY_ENDS_OF_FLOOR}
         UNION ALL SELECT FROM offset_history_pages
           WHERE topic_id = f.topic_id AND partition = f.partition
         LIMIT 1) AS first`,
    );
  }

  /**
   * Finds events in the owner's memory that have expired from the log and have no stored copy. The
   * partition's owner would notice the loss only when it tries to send them, so this lets health
   * report it earlier. The events are returned as gaps, which are ranges of lost offsets. An event
   * is left out until 30 s after its row last changed or its backoff ended, because the owner may
   * still have its record in memory and send that.
   */
  async gapsAhead(
    { topic, partition, topicId }: DelayedPartition,
    startOffset: number,
  ): Promise<readonly LaneGap[]> {
    const lost = await this.dataSource.query<PendingName[]>(
      `SELECT ${NAME} FROM ${relyingOnLog('$1', '$2')}
       WHERE "offset" < $4 AND topic_id = $3 AND lease IS NULL
         AND greatest(updated_at, CASE WHEN attempts > 0 OR waits_since IS NOT NULL THEN due END)
           < now() - interval '30 seconds'`,
      [topic, partition, topicId, startOffset],
    );
    return gapsOf(lost, topicId);
  }

  /**
   * Deletes the `deferred` rows whose events have expired from the log and have no stored copy, one
   * chunk per transaction, and records these events as lost (as gaps). Also deletes what
   * `early_ends` and the offset history's pages say about expired events.
   * @param startOffset the first offset that the log still has
   */
  async expire(partition: DelayedPartition, startOffset: number): Promise<void> {
    while (await this.dataSource.transaction((each) => expirePart(each, partition, startOffset)));
    await expireEarlyEnds(this.dataSource.manager, partition, startOffset);
    await expirePages(this.dataSource.manager, partition, startOffset);
  }

  /** Deletes the rows that were left over when their subscriptions were deleted. */
  async sweepDeleted(): Promise<void> {
    if (!(await mayHaveRows(this.dataSource, 'deleted_subscriptions'))) return;
    const deleted = await this.dataSource.query<{ uid: string }[]>(
      `SELECT uid FROM deleted_subscriptions d, LATERAL (
         (SELECT FROM pending_records WHERE subscription_uid = d.uid ORDER BY state LIMIT 1)
         UNION ALL SELECT FROM early_ends WHERE subscription_uid = d.uid LIMIT 1) AS first`,
    );
    for (const { uid } of deleted) {
      while (await removePending(this.dataSource.manager, uid));
      while (await removeEarlyEnds(this.dataSource.manager, uid));
    }
    // Drop old entries of `deleted_subscriptions`. Otherwise, after a mass deletion, every sweep
    // would read them all until the next subscription is deleted.
    await expireDeleted(this.dataSource.manager);
  }

  private inIndexOrder<Row>(sql: string, parameters: unknown[]): Promise<Row[]> {
    return this.dataSource.transaction(async (manager) => {
      await manager.query(FOLLOW_INDEXES);
      return manager.query<Row[]>(sql, parameters);
    });
  }
}

function gapsOf(expired: readonly PendingName[], topicId: string): readonly LaneGap[] {
  return [...Map.groupBy(expired, (each) => each.subscriptionUid)].flatMap(
    ([subscriptionUid, rows]) => {
      const offsets = rows.map(({ offset }) => offset).sort((one, other) => one - other);
      const gapOf = (from: number, last: number): LaneGap => ({
        subscriptionUid,
        gap: { reason: 'expired', topicId, from, to: last + 1 },
      });
      if (offsets.length > SINGLE_GAPS) return [gapOf(offsets[0]!, offsets.at(-1)!)];
      return offsets.map((offset) => gapOf(offset, offset));
    },
  );
}

/**
 * Deletes one chunk of the `deferred` rows whose events have expired from the log and have no stored
 * copy, records the events as lost, and lets the next events of their keys proceed.
 * @returns whether more may remain
 */
async function expirePart(
  manager: EntityManager,
  { topic, partition, topicId }: DelayedPartition,
  startOffset: number,
): Promise<boolean> {
  await keepSubscriptions(manager);
  await lockFloor(manager, { topic, partition });
  const [expired] = await manager.query<
    [(PendingName & FreedKey & { wasNext: boolean })[], number]
  >(
    `DELETE FROM pending_records WHERE id IN (
       SELECT id FROM pending_records
       WHERE topic = $1 AND partition = $2 AND state = 'deferred' AND "offset" < $4 AND topic_id = $3
         AND record_headers IS NULL ORDER BY "offset" LIMIT $5)
     RETURNING ${NAME}, order_key AS "orderKey", key_slot IS NOT NULL AND NOT blocked AS "wasNext"`,
    [topic, partition, topicId, startOffset, REMOVED_AT_ONCE],
  );
  const freedKeys = expired.filter(({ wasNext }) => wasNext);
  await unblockFirstRows(manager, [{ topic, partition, writes: [], freedKeys }]);
  await recordGaps(manager, [{ topic, partition, gaps: gapsOf(expired, topicId) }]);
  await stepOperations(manager, await failRequestedRetries(manager, partition, expired));
  return expired.length === REMOVED_AT_ONCE;
}

/**
 * Gives the unordered ones among a lane's next `deferred` rows the hashes of their keys, and blocks
 * all but the first row of each key.
 * @returns the last offset that it has looked at, or undefined if no rows are left
 */
async function lineUpPart(
  manager: EntityManager,
  subscriptionUid: string,
  { topic, partition }: PartitionName,
  after: number,
): Promise<number | undefined> {
  await manager.query(FOLLOW_INDEXES);
  const rows = await manager.query<{ id: string; offset: number; orderKey: Buffer | null }[]>(
    `SELECT id, "offset"::float8, CASE WHEN key_slot IS NULL THEN order_key END AS "orderKey"
     FROM pending_records e
     WHERE subscription_uid = $1 AND state = 'deferred' AND partition = $2 AND e."offset" > $4
       AND ${filter('topic = $3')} ORDER BY e."offset" FETCH FIRST ${REMOVED_AT_ONCE} ROWS WITH TIES`,
    [subscriptionUid, partition, topic, after],
  );
  const keyed = rows.flatMap(({ id, orderKey }) =>
    orderKey ? { id, subscriptionUid, orderKey } : [],
  );
  await manager.query(
    `UPDATE pending_records e SET blocked = true, key_slot = given.hash
     FROM unnest($1::bigint[], $2::int[]) AS given (id, hash) WHERE e.id = given.id`,
    [
      keyed.map(({ id }) => id),
      keyed.map(({ orderKey }) => keyHashOf(orderKey.toString('latin1'))),
    ],
  );
  await unblockFirstRows(manager, [{ topic, partition, writes: [], freedKeys: keyed }]);
  return rows.length < REMOVED_AT_ONCE ? undefined : rows.at(-1)!.offset;
}
