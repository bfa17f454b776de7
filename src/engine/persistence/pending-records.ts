/**
 * Reads, claims and ends pending records: the rows for events that fail or take long.
 * `pending-writes.ts` stores them. A manual retry or resend has the state `requested`, and is "taken"
 * once the partition's owner has claimed it to load it into memory.
 */
import type { DataSource, EntityManager } from 'typeorm';

import {
  recordedAt,
  recordOffsets,
  type SubscriptionOffset,
} from '#kits/subscriptions/persistence/offset-history.js';
import { chunksOf } from '#lib/collections/chunks-of.js';
import { LOWEST_UID } from '#lib/database/all-rows.js';
import { columnsOf } from '#lib/database/columns-of.js';
import { pagesOf } from '#lib/database/pages-of.js';
import { mayHaveRows } from '#lib/database/row-probe.js';
import type {
  PartitionCheckpoint,
  PartitionName,
  PendingEnd,
  PendingRecord,
  PendingWrite,
  ManualRetryRoom,
} from '../core/checkpoint.js';
import type { Backoff } from '../core/retry-schedule.js';
import { columnWithoutSeek, IS_LOADED } from '../core/stored-states.js';
import {
  LANES_IN_RANGE,
  PENDING_IN_RANGE,
  rangeParameters,
  RANGES,
  type PageRange,
} from './lane-pages.js';
import { filter, lanesAt, pendingAt, topicIdOf } from './plans.js';

/**
 * The condition for every change that an owner makes to pending records `e`. It excludes `requested`
 * rows that are not taken yet. The owner does not know about those, so its change refers to the
 * row's former state and would overwrite the manual retry.
 */
export const NOT_TO_BE_TAKEN = `(e.state <> 'requested' OR e.taken)`;

/** The columns of rows `e` that `pendingRecordOf` needs. */
export const COLUMNS = `e.subscription_uid AS "subscriptionUid", e.topic, e.topic_id AS "topicId",
  e.partition, e."offset"::float8 AS "offset", e.state, e.order_key AS "orderKey", e.attempts, e.due,
  e.waits_since, e.not_before, e.lease, e.operation_id AS "operationId",
  e.expired_leases AS "expiredLeases", e.first_delivered_at, e.ended_lease AS "endedLease",
  e.key_slot AS "keyHash", e.tenant, e.priority, e.burst, e.progress, e.timed_at`;

const fromFloor = (state: string): string => `(
  SELECT * FROM pending_records WHERE topic = p.topic AND partition = p.partition
    AND state = '${state}' AND "offset" >= coalesce(p.floor, 0) ORDER BY "offset" OFFSET 0)`;

/**
 * Returns the pending records that a new owner needs: those that belong in memory, and those whose
 * events it will read again, from the floor or from their lane's offset on. A manual retry that
 * waits for free capacity is returned as `dead`, so that the owner skips its event for now. It
 * would otherwise overtake manual retries with lower offsets. The other `requested` rows are marked
 * as taken, which means claimed by the owner. The caller's lock on the floors keeps new manual
 * retries out meanwhile.
 */
export async function takePending(
  manager: EntityManager,
  ranges: readonly PageRange[],
): Promise<readonly PendingRecord[]> {
  const found: PendingRecord[] = [];
  const pages = pagesOf<PendingRow & { id: string; taken: boolean }>(
    manager,
    `WITH p AS MATERIALIZED (
       SELECT p.*, topic_id, floor FROM partition_floors JOIN ${RANGES} USING (topic, partition))
     SELECT id, taken, ${COLUMNS} FROM (
       SELECT e.* FROM p, LATERAL (${PENDING_IN_RANGE}) AS e
       UNION ALL
       SELECT e.* FROM p, LATERAL (${fromFloor('dead')} UNION ALL ${fromFloor('requested')}) AS e
       WHERE NOT (${IS_LOADED}) AND e.topic_id = coalesce(p.topic_id, e.topic_id)
         AND (subscription_uid <= p.after OR subscription_uid > p.until) IS NOT TRUE
       UNION ALL
       SELECT e.* FROM p, LATERAL (${LANES_IN_RANGE}) AS l, LATERAL (
         SELECT * FROM pending_records
         WHERE subscription_uid = l.subscription_uid AND topic_id = p.topic_id
           AND partition = p.partition AND "offset" >= least(l.from_offset, p.floor)
         ORDER BY "offset" OFFSET 0) AS e
       WHERE e.state = 'deferred' OR (NOT (${IS_LOADED}) AND e."offset" < p.floor)) AS e`,
    rangeParameters(ranges),
  );
  for await (const rows of pages) {
    const untaken: string[] = [];
    for (const { id, taken, ...row } of rows) {
      const waitsForRoom = !taken && row.due !== null;
      found.push(pendingRecordOf(waitsForRoom ? { ...row, state: 'dead' } : row));
      if (!taken && !waitsForRoom) untaken.push(id);
    }
    if (untaken.length > 0) await manager.query(taking('$1'), [untaken]);
  }
  return found.sort((one, other) => one.offset - other.offset);
}

/**
 * SQL: marks manual retries `e` as taken, so that the owner's polls do not load them again. It
 * skips those that a deletion has locked.
 * @param ids an SQL expression for an array of row ids
 */
export const taking = (ids: string): string => `
  UPDATE pending_records e SET taken = true WHERE id = ANY (ARRAY(
    SELECT id FROM pending_records WHERE id = ANY (${ids}) FOR UPDATE SKIP LOCKED))`;

const REQUESTS = [
  `pending_records WHERE state = 'requested' AND NOT taken`,
  'requested_retries',
  'seeks',
];

/**
 * Whether a user's request waits for any partition's owner: a manual retry or resend that is not
 * loaded yet, an immediate retry, or a seek. If not, the owners' poll can skip its other queries.
 */
export async function hasRequests(source: DataSource): Promise<boolean> {
  const possible = await Promise.all(REQUESTS.map((rows) => mayHaveRows(source, rows)));
  if (!possible.includes(true)) return false;
  const [row] = await source.query<{ found: boolean }[]>(
    `SELECT ${REQUESTS.map((rows) => `EXISTS (SELECT FROM ${rows})`).join(' OR ')} AS found`,
  );
  return row?.found === true;
}

/** A partition and the owner epoch of the caller. */
export interface OwnedPartition extends PartitionName {
  readonly ownerEpoch: number;
}

const UNTAKEN = `pending_records WHERE topic = p.topic AND partition = p.partition
  AND state = 'requested' AND NOT taken`;

/** How many `requested` rows a lane may take now. Those without a due time are always taken too. */
interface Portion extends OwnedPartition {
  readonly subscriptionUid: string;
  readonly rows: number;
}

/**
 * Decides how many waiting manual retries each lane may load into memory now, by dividing its
 * subscription's free capacity (`roomOf`) among the lanes that have some. The query skips through
 * the index from one lane to the next. A lane that is about to seek gets no portion, because the
 * seek changes those rows.
 */
export async function portionsOf(
  dataSource: DataSource,
  partitions: readonly OwnedPartition[],
  roomOf: ManualRetryRoom,
): Promise<readonly Portion[]> {
  const lanes = await dataSource.query<Omit<Portion, 'rows'>[]>(
    `WITH RECURSIVE p (topic, partition, epoch, uid) AS (
       SELECT *, $4::uuid FROM unnest($1::text[], $2::int[], $3::float8[])
       UNION ALL SELECT topic, partition, epoch, (
         SELECT subscription_uid FROM ${UNTAKEN} AND subscription_uid > uid ORDER BY 1 LIMIT 1)
       FROM p WHERE uid IS NOT NULL)
     SELECT topic, partition, epoch AS "ownerEpoch", uid AS "subscriptionUid" FROM p
     WHERE uid > $4 AND (uid, topic, partition) NOT IN (
       SELECT subscription_uid, topic, partition FROM seeks s WHERE topic_id = ${topicIdOf('s')})`,
    [...columnsOf(partitions, 'topic', 'partition', 'ownerEpoch'), LOWEST_UID],
  );
  return [...Map.groupBy(lanes, (lane) => lane.subscriptionUid)].flatMap(([uid, own]) =>
    roomOf(uid, own).map((rows, at) => Object.assign(own[at]!, { rows })),
  );
}

const OF_PORTION = `SELECT id FROM ${UNTAKEN} AND subscription_uid = p.uid`;

/**
 * Claims manual retries and resends (`requested` rows) for their partition's owner, and returns them
 * in the order of their offsets. A former owner gets none: the statement checks the owner epoch,
 * and locks it against new acquisitions.
 * @param again the partitions whose `requested` rows are returned even if they were claimed before,
 *   because the response to an earlier call may have been lost
 */
export async function takeManualRetries(
  manager: EntityManager,
  portions: readonly Portion[],
  again: readonly OwnedPartition[],
): Promise<readonly PendingRecord[]> {
  const wanted: readonly Partial<Portion>[] = [...portions, ...again];
  if (wanted.length === 0) return [];
  const ids = `ARRAY(SELECT id FROM owned p, LATERAL (
    ${OF_PORTION} AND due IS NULL
    UNION ALL (${OF_PORTION} ORDER BY due IS NULL, "offset" LIMIT p.rows)
    UNION ALL SELECT id FROM pending_records WHERE p.uid IS NULL
      AND topic = p.topic AND partition = p.partition AND state = 'requested' AND taken) AS e)`;
  const rows = await manager.query<PendingRow[]>(
    `WITH owned AS MATERIALIZED (
       SELECT p.* FROM partition_floors f
         JOIN unnest($1::text[], $2::int[], $3::bigint[], $4::uuid[], $5::int[])
           AS p (topic, partition, owner_epoch, uid, rows) USING (topic, partition, owner_epoch)
       ORDER BY f.topic, f.partition FOR SHARE OF f
     ), taken AS (${taking(ids)} RETURNING ${COLUMNS})
     SELECT * FROM taken ORDER BY topic, partition, "offset"`,
    columnsOf(wanted, 'topic', 'partition', 'ownerEpoch', 'subscriptionUid', 'rows'),
  );
  return rows.map(pendingRecordOf);
}

/** The columns of a pending record that describe its backoff. */
export interface BackoffColumns {
  readonly waits_since: Date | null;
  readonly not_before: Date | null;
}

/** The `COLUMNS` of a row. */
export type PendingRow = Omit<PendingRecord, 'due' | 'backoff' | 'tenant'> &
  BackoffColumns & {
    readonly due: Date | null;
    readonly first_delivered_at: Date | null;
    readonly timed_at: Date | null;
    readonly tenant: Buffer | null;
  };

/** Returns the backoff that a row stores, or null if it has none. */
export const storedBackoffOf = ({ waits_since, not_before }: BackoffColumns): Backoff | null =>
  waits_since && { since: waits_since.getTime(), notBefore: not_before?.getTime() ?? null };

/** Converts the `COLUMNS` of a row. */
export const pendingRecordOf = ({
  waits_since,
  not_before,
  first_delivered_at,
  timed_at,
  due,
  ...row
}: PendingRow): PendingRecord => ({
  ...row,
  tenant: row.tenant?.toString(),
  priority: row.priority ?? undefined,
  keyHash: row.keyHash ?? undefined,
  burst: row.burst ?? undefined,
  progress: row.progress ?? undefined,
  lease: row.lease ?? undefined,
  expiredLeases: row.expiredLeases ?? undefined,
  firstDeliveredAt: first_delivered_at?.getTime(),
  endedLease: row.endedLease ?? undefined,
  due: due?.getTime() ?? null,
  timedAt: timed_at?.getTime(),
  backoff: storedBackoffOf({ waits_since, not_before }),
});

/** The value of the column `tenant`. */
export const storedTenant = ({ tenant }: Pick<PendingWrite, 'tenant'>): Buffer | null =>
  tenant === undefined ? null : Buffer.from(tenant);

/**
 * SQL: the total milliseconds by which subscription pauses have postponed retries in a row's lane.
 */
export const pausedMsOfLane = (row: string): string =>
  `(SELECT paused_ms FROM ${lanesAt(row)} AS l WHERE l.topic = ${row}.topic)`;

/**
 * SQL: the milliseconds by which pauses of the subscription have postponed the `deferred` row `e`
 * since it was written. That is the lane's total now, minus the total that the row stored then.
 */
export const POSTPONED_MS = `CASE WHEN e.state = 'deferred' AND e.paused_ms IS NOT NULL
  THEN greatest(${pausedMsOfLane('e')} - e.paused_ms, 0) ELSE 0 END`;

/** SQL: a time column of the row `e`, with `POSTPONED_MS` added. */
export const postponed = (column: 'due' | 'waits_since' | 'not_before'): string =>
  `(e.${column} + ${POSTPONED_MS} * interval '1 millisecond')`;

/** SQL: the `deferred` rows that keep the order of the key `k (uid, topic, partition, order_key)`. */
export const ROWS_OF_KEY = `SELECT * FROM pending_records e
  WHERE e.subscription_uid = k.uid AND e.partition = k.partition AND e.key_slot IS NOT NULL
    AND sha256(e.order_key) = sha256(k.order_key) AND ${filter('e.topic = k.topic')}`;

/** SQL: the row of the key `k` that is not blocked, if any, and up to `limit` of the first blocked ones. */
export const firstRowsOfKey = (limit: string): string => `
  (${ROWS_OF_KEY} AND NOT blocked ORDER BY "offset" LIMIT 1)
  UNION ALL (${ROWS_OF_KEY} AND blocked ORDER BY "offset" LIMIT ${limit})`;

/**
 * SQL: the `deferred` row that a blocked row waits for, which is the first of its key. There is none
 * if the key's first event is in memory.
 */
export const firstOfKey = (row: string): string => `
  SELECT first.* FROM (
    SELECT ${row}.subscription_uid AS uid, ${row}.topic, ${row}.partition, ${row}.order_key
    WHERE ${row}.blocked) AS k, LATERAL (${ROWS_OF_KEY} AND NOT blocked LIMIT 1) AS first`;

/** A SET clause that strips a pending record down to a marker that its event is settled. */
export const SETTLED = `state = 'done', order_key = NULL, due = NULL, waits_since = NULL,
  lease = NULL, not_before = NULL, record_key = NULL, record_value = NULL, record_headers = NULL,
  record_timestamp = NULL, summary = NULL, error = NULL, move_error = NULL,
  key_slot = NULL, blocked = false, tenant = NULL, debug = NULL, burst = NULL, progress = NULL,
  operation_id = NULL, taken = true, dead_at = NULL, updated_at = clock_timestamp()`;

type PartitionEnd = PendingEnd & PartitionName;

const NAMED = `WHERE id = ANY (ARRAY(
  SELECT id FROM unnest($1::uuid[], $2::text[], $3::int[], $4::bigint[])
    AS n (subscription_uid, topic_id, partition, "offset"), LATERAL ${pendingAt('n')} AS e))
  AND ${NOT_TO_BE_TAKEN}`;

/**
 * Ends the pending records of finished events. It deletes those whose events will not be read again
 * (`covered`), and keeps the others as `done`, so that a new owner skips their events. Missing rows
 * are ignored.
 */
export async function endPending(
  manager: EntityManager,
  checkpoints: readonly PartitionCheckpoint[],
): Promise<void> {
  const ends = checkpoints.flatMap(({ topic, partition, ends: list }) =>
    list.map((end) => ({ ...end, topic, partition })),
  );
  const covered = ends.filter((end) => end.covered);
  const settled = ends.filter((end) => !end.covered);
  for (const part of chunksOf(covered))
    await endRows(manager, `DELETE FROM pending_records e ${NAMED}`, part);
  for (const part of chunksOf(settled))
    await endRows(manager, `UPDATE pending_records e SET ${SETTLED} ${NAMED}`, part);
}

/**
 * Runs `change`, the SQL that deletes these pending records or marks them as `done`. It then
 * records a success for each ended event that the offset history lists as something else, such as a
 * skipped event that has now been resent. The SELECT sees the rows as they were before the change.
 * It ignores those that were already `done`, because such a row may stand for a removed dead
 * letter.
 */
async function endRows(
  manager: EntityManager,
  change: string,
  ends: readonly PartitionEnd[],
): Promise<void> {
  const succeeded = await manager.query<SubscriptionOffset[]>(
    `WITH ended AS (${change} RETURNING id, subscription_uid, topic_id, partition, "offset")
     SELECT e.subscription_uid AS "subscriptionUid", history.topic_id AS "topicId", e.partition,
       e."offset"::float8 AS "offset"
     FROM ended e, LATERAL (
       SELECT * FROM offset_history WHERE subscription_uid = e.subscription_uid
         AND topic_id = ${columnWithoutSeek('e.topic_id')} AND partition = e.partition OFFSET 0) AS history
     WHERE ${recordedAt('e."offset"')} <> 'succeeded'
       AND (SELECT state FROM pending_records WHERE id = e.id) <> 'done'`,
    parametersOf(ends),
  );
  await recordOffsets(manager, 'succeeded', succeeded);
}

const parametersOf = (ends: readonly PartitionEnd[]): unknown[] =>
  columnsOf(ends, 'subscriptionUid', 'topicId', 'partition', 'offset');

/**
 * Postpones retries by the time for which their subscription was paused. There may be millions of
 * `deferred` rows, so these are not updated. Only their lane's total is: see `POSTPONED_MS`.
 */
export async function shiftRetries(
  manager: EntityManager,
  checkpoints: readonly PartitionCheckpoint[],
): Promise<void> {
  const shifts = checkpoints.flatMap(({ topic, partition, shifts: list }) =>
    list.map((shift) => ({ ...shift, topic, partition })),
  );
  if (shifts.length === 0) return;
  await manager.query(
    `WITH s AS (
       SELECT topic, partition, subscription_uid, sum(by_ms) AS ms,
         sum(by_ms) * interval '1 millisecond' AS delay
       FROM unnest($1::text[], $2::int[], $3::uuid[], $4::float8[])
         AS given (topic, partition, subscription_uid, by_ms)
       GROUP BY topic, partition, subscription_uid
     ), summed AS (
       UPDATE lanes l SET paused_ms = l.paused_ms + s.ms FROM s
       WHERE (l.subscription_uid, l.partition, l.topic) = (s.subscription_uid, s.partition, s.topic)
     )
     UPDATE pending_records e SET due = e.due + s.delay, waits_since = e.waits_since + s.delay,
       not_before = e.not_before + s.delay, timed_at = e.timed_at + s.delay
     FROM s
     WHERE e.topic = s.topic AND e.partition = s.partition
       AND e.subscription_uid = s.subscription_uid AND e.state = 'active' AND e.waits_since IS NOT NULL`,
    columnsOf(shifts, 'topic', 'partition', 'subscriptionUid', 'byMs'),
  );
}

/** The records from an offset on that the log has lost. `as` is the new topic id for their rows. */
interface LostRecords extends PartitionName {
  readonly topicId: string;
  readonly fromOffset: number;
  readonly as: string;
}

/**
 * After a log has lost records, moves their pending records and requested retries to another topic
 * id, so that they do not collide with the new events that get the same offsets.
 */
export async function retireLost(
  manager: EntityManager,
  checkpoints: readonly PartitionCheckpoint[],
): Promise<void> {
  const lost = checkpoints.flatMap(({ topic, partition, topicId, retire }) =>
    retire === null ? [] : [{ topic, partition, topicId, ...retire }],
  );
  if (lost.length === 0) return;
  for (const table of ['pending_records', 'requested_retries'])
    await retireFrom(manager, table, lost);
}

async function retireFrom(
  manager: EntityManager,
  table: string,
  lost: readonly LostRecords[],
): Promise<void> {
  await manager.query(
    `UPDATE ${table} e SET topic_id = l.former_id
     FROM unnest($1::text[], $2::int[], $3::text[], $4::bigint[], $5::text[])
       AS l (topic, partition, topic_id, from_offset, former_id)
     WHERE e.topic = l.topic AND e.partition = l.partition AND e.topic_id = l.topic_id
       AND e."offset" >= l.from_offset`,
    columnsOf(lost, 'topic', 'partition', 'topicId', 'fromOffset', 'as'),
  );
}
