/**
 * The table `early_ends` lists the events that ended without a success, because they were cancelled
 * or superseded by a newer event. Without it, they would look delivered. A row maps the offsets in
 * one block to their causes, and is kept as long as the log has these events. It also has the
 * number of the lane's latest seek, because events that are read again after a seek are debounced
 * afresh. Cancellations outlast a seek, which stores them again under its own number.
 */
import type { EntityManager } from 'typeorm';

import { chunksOf } from '#lib/collections/chunks-of.js';
import { columnsOf } from '#lib/database/columns-of.js';
import type {
  EarlyCause,
  PartitionCheckpoint,
  PartitionName,
  PendingName,
  StoredSeek,
} from '../core/checkpoint.js';
import { columnWithoutSeek, stateIn } from '../core/stored-states.js';
import { lanesAt, pendingAt } from './plans.js';

/** The number of offsets that one row covers. Changing it needs a migration. */
export const BLOCK = 64;
const REMOVED_AT_ONCE = 5_000;
const BLOCKS_AT_ONCE = 1_000;
const SUCCESSORS_AT_ONCE = 200;
const NAME = ['subscriptionUid', 'topicId', 'partition', 'offset'] as const;

/**
 * SQL: the `EarlyCause` of the event `asked`, or null if it has none. The query must also provide
 * the event's lane as `l` and its row of `offset_history` as `history`.
 */
export const EARLY_END = `(
  SELECT x.causes -> asked."offset"::text FROM early_ends x
  WHERE x.subscription_uid = asked.uid AND x.topic_id = asked.topic_id
    AND x.partition = asked.partition AND x.block = asked."offset" / ${BLOCK}
    AND x.causes ? asked."offset"::text
    AND (x.seek = l.seek OR asked."offset" < history.sought_offset)
  ORDER BY x.seek DESC LIMIT 1)`;

/** SQL: when the event `asked` was last cancelled. The copies that a seek stores have no time. */
export const CANCELLED_AT = `(
  SELECT max((x.cancelled_ms -> asked."offset"::text)::float8) FROM early_ends x
  WHERE x.subscription_uid = asked.uid AND x.topic_id = asked.topic_id
    AND x.partition = asked.partition AND x.block = asked."offset" / ${BLOCK})`;

/** SQL: the early ends `x` in the partition of a floor `f`. */
export const EARLY_ENDS_OF_FLOOR = `early_ends x
  WHERE x.partition = f.partition AND x.topic_id = f.topic_id`;

const blockOf = (offset: number): number => Math.floor(offset / BLOCK);

type StoredEnd = PendingName & PartitionName & { readonly cause: EarlyCause };

/**
 * For each event, finds the offset of the newest event that has superseded it, directly or through
 * others, so that a status can point to the event that runs instead. An event that was not
 * superseded gets its own offset. One call follows at most `SUCCESSORS_AT_ONCE` links of a chain,
 * so a longer chain takes several calls. It follows no link to an earlier event, such as that of a
 * job that has joined its duplicate, so that it cannot go in a circle. Implements `KindTables.successors`.
 */
export async function successors(
  manager: EntityManager,
  addresses: readonly (PendingName & PartitionName)[],
): Promise<number[]> {
  const rows = await manager.query<{ offset: number }[]>(
    `WITH RECURSIVE chain (uid, topic_id, partition, "offset", place, steps) AS (
       SELECT *, 0 FROM unnest($1::uuid[], $2::text[], $3::int[], $4::bigint[]) WITH ORDINALITY
       UNION ALL
       SELECT uid, topic_id, partition, cause::bigint, place, steps + 1 FROM chain c, LATERAL (
         SELECT causes ->> c."offset"::text AS cause FROM early_ends
         WHERE (subscription_uid, topic_id, partition, block)
           = (c.uid, c.topic_id, c.partition, c."offset" / ${BLOCK})
         ORDER BY seek DESC LIMIT 1) AS x
       WHERE CASE WHEN cause = 'cancelled' THEN false ELSE cause::bigint > c."offset" END
         AND steps < ${SUCCESSORS_AT_ONCE})
     SELECT max("offset")::float8 AS "offset" FROM chain GROUP BY place ORDER BY place`,
    columnsOf(addresses, ...NAME),
  );
  return rows.map(({ offset }) => offset);
}

/**
 * Stores which events of these checkpoints were cancelled or superseded, so that they do not look
 * delivered. Call it after the checkpoints' lanes are stored, and before `endPending` removes the
 * events' pending records.
 */
export async function storeEarlyEnds(
  manager: EntityManager,
  checkpoints: readonly PartitionCheckpoint[],
): Promise<void> {
  for (const checkpoint of checkpoints) {
    await forgetTruncated(manager, checkpoint);
    await forgetResent(manager, checkpoint);
  }
  const ends = checkpoints.flatMap(({ topic, partition, earlyEnds = [] }) =>
    earlyEnds.map((end) => ({ ...end, topic, partition })),
  );
  await insertEnds(manager, ends, { areNew: true });
}

async function insertEnds(
  manager: EntityManager,
  ends: readonly StoredEnd[],
  { areNew }: { readonly areNew: boolean },
): Promise<void> {
  if (ends.length === 0) return;
  await manager.query(
    `INSERT INTO early_ends AS x
     SELECT subscription_uid, topic_id, partition, "offset" / ${BLOCK}, seek,
       jsonb_object_agg("offset", cause),
       coalesce(jsonb_object_agg("offset", round(extract(epoch FROM now()) * 1000))
         FILTER (WHERE $7 AND cause = '"cancelled"'), '{}')
     FROM unnest($1::uuid[], $2::text[], $3::int[], $4::bigint[], $5::text[], $6::jsonb[])
       AS n (subscription_uid, topic_id, partition, "offset", topic, cause),
       LATERAL (SELECT seek FROM ${lanesAt('n')} AS l WHERE l.topic = n.topic) AS lane GROUP BY 1, 2, 3, 4, 5
     ON CONFLICT ON CONSTRAINT early_ends_pkey DO UPDATE SET causes = x.causes || excluded.causes,
       cancelled_ms = x.cancelled_ms || excluded.cancelled_ms`,
    [...columnsOf(ends, ...NAME, 'topic'), ends.map(({ cause }) => JSON.stringify(cause)), areNew],
  );
}

/**
 * SQL: the early ends at or after a seek's target offset that are valid before the lane moves, by
 * the same rule as in `EARLY_END`.
 */
const ENDS_FROM_TARGET = `early_ends x
  LEFT JOIN offset_history history USING (subscription_uid, topic_id, partition), jsonb_each(causes)
  WHERE (subscription_uid, topic_id, partition) = ($1, $2, $3) AND key::bigint >= $5
    AND (key::bigint < history.sought_offset OR x.seek = coalesce(
      (SELECT seek FROM lanes WHERE (subscription_uid, partition, topic) = ($1, $3, $4)), 0))`;

/** The offsets from `from` on and before `to` whose events were cancelled or superseded. */
export async function earlyEndsWithin(
  manager: EntityManager,
  range: Omit<PendingName, 'offset'> & PartitionName & Readonly<{ from: number; to: number }>,
): Promise<ReadonlySet<number>> {
  const { subscriptionUid, topicId, partition, topic, from, to } = range;
  const rows = await manager.query<{ offset: number }[]>(
    `SELECT key::float8 AS "offset" FROM ${ENDS_FROM_TARGET}
       AND key::bigint < $6 AND block BETWEEN $7 AND $8`,
    [subscriptionUid, topicId, partition, topic, from, to, blockOf(from), blockOf(to)],
  );
  return new Set(rows.map(({ offset }) => offset));
}

/**
 * Finds the early ends that must outlast a seek: cancelled events, including those that a worker
 * still has leased, and the events that these have superseded, which would otherwise run instead.
 * Call it before the lane moves.
 */
export async function lastingEnds(
  manager: EntityManager,
  seek: StoredSeek,
): Promise<readonly StoredEnd[]> {
  const parameters = [seek.subscriptionUid, seek.topicId, seek.partition, seek.topic, seek.offset];
  const cancelled = await manager.query<{ offset: number }[]>(
    `SELECT key::float8 AS "offset" FROM ${ENDS_FROM_TARGET}
       AND causes @? '$.* ? (@ == "cancelled")' AND value = '"cancelled"'
     UNION SELECT "offset" FROM pending_records
     WHERE (subscription_uid, ${columnWithoutSeek('topic_id')}, partition, topic) = ($1, $2, $3, $4)
       AND ${stateIn('attempting')} AND taken AND lease ->> 'cancelled' = 'true'
     ORDER BY 1 DESC`,
    parameters,
  );
  const causes = new Map<number, EarlyCause>(cancelled.map(({ offset }) => [offset, 'cancelled']));
  if (cancelled.length === 0) return [];
  const [newest] = await manager.query<{ block: number | null }[]>(
    `SELECT max(block)::float8 AS block FROM early_ends
     WHERE (subscription_uid, topic_id, partition) = ($1, $2, $3)`,
    parameters.slice(0, 3),
  );
  // Each link of a longer chain leads to a higher offset, so one pass from the end follows it.
  for (let last = newest!.block ?? -1; last >= blockOf(seek.offset); last -= BLOCKS_AT_ONCE) {
    const superseded = await manager.query<{ offset: number; by: number }[]>(
      `SELECT key::float8 AS "offset", value AS by FROM ${ENDS_FROM_TARGET}
         AND block <= $6 AND block > $6 - ${BLOCKS_AT_ONCE} AND value <> '"cancelled"' ORDER BY 1 DESC`,
      [...parameters, last],
    );
    for (const { offset, by } of superseded)
      if (causes.has(by) && !causes.has(offset)) causes.set(offset, by);
  }
  return Array.from(causes, ([offset, cause]) => ({ ...seek, offset, cause }));
}

/**
 * After a seek, stores the cancelled and superseded events from `lastingEnds` again, so that they
 * stay ended. Each also gets a `done` row, which makes the lane skip it when it rereads the log.
 */
export async function restoreEnds(
  manager: EntityManager,
  ends: readonly StoredEnd[],
): Promise<void> {
  for (const part of chunksOf(ends)) {
    await insertEnds(manager, part, { areNew: false });
    await manager.query(
      `INSERT INTO pending_records
         (subscription_uid, topic_id, partition, "offset", topic, state, attempts)
       SELECT *, 'done', 0 FROM unnest($1::uuid[], $2::text[], $3::int[], $4::bigint[], $5::text[])
       ON CONFLICT DO NOTHING`,
      columnsOf(part, ...NAME, 'topic'),
    );
  }
}

/**
 * After a log truncation, forgets which of the lost events were cancelled or superseded. New events
 * get the same offsets, and must not inherit those marks.
 */
async function forgetTruncated(
  manager: EntityManager,
  { topicId, partition, retire }: PartitionCheckpoint,
): Promise<void> {
  if (retire === null) return;
  await manager.query(
    `UPDATE early_ends SET causes = causes - ARRAY(
       SELECT key FROM jsonb_object_keys(causes) AS key WHERE key::bigint >= $3::bigint)
     WHERE topic_id = $1 AND partition = $2 AND block >= $3::bigint / ${BLOCK}`,
    [topicId, partition, retire.fromOffset],
  );
}

/**
 * Forgets that an event was cancelled or superseded once a resend has succeeded, so that it counts
 * as delivered.
 */
async function forgetResent(
  manager: EntityManager,
  { partition, ends, operations }: PartitionCheckpoint,
): Promise<void> {
  if (!operations.some(({ delivered }) => delivered > 0)) return;
  const named = ends.map((end) => ({ ...end, partition }));
  await manager.query(
    `UPDATE early_ends x SET causes = causes - r.offsets FROM (
       SELECT subscription_uid, topic_id, partition, "offset" / ${BLOCK} AS block,
         array_agg("offset"::text) AS offsets
       FROM unnest($1::uuid[], $2::text[], $3::int[], $4::bigint[])
         AS n (subscription_uid, topic_id, partition, "offset")
       WHERE (SELECT operation_id FROM ${pendingAt('n')} AS e) IS NOT NULL GROUP BY 1, 2, 3, 4) AS r
     WHERE (x.subscription_uid, x.topic_id, x.partition, x.block)
       = (r.subscription_uid, r.topic_id, r.partition, r.block)`,
    columnsOf(named, ...NAME),
  );
}

async function removeSome(
  manager: EntityManager,
  rows: string,
  parameters: unknown[],
): Promise<boolean> {
  const [, removed] = await manager.query<[unknown[], number]>(
    `DELETE FROM early_ends WHERE ctid = ANY (ARRAY(
       SELECT x.ctid FROM ${rows} LIMIT ${REMOVED_AT_ONCE} FOR UPDATE OF x SKIP LOCKED))`,
    parameters,
  );
  return removed === REMOVED_AT_ONCE;
}

/**
 * Deletes one chunk of the rows in `early_ends` of a subscription that is deleted.
 * @returns whether more may remain
 */
export const removeEarlyEnds = (manager: EntityManager, uid: string): Promise<boolean> =>
  removeSome(manager, `early_ends x WHERE subscription_uid = $1`, [uid]);

/** Deletes the rows in `early_ends` whose events have all expired from the log. */
export async function expireEarlyEnds(
  manager: EntityManager,
  { topic, partition }: PartitionName,
  startOffset: number,
): Promise<void> {
  const rows = `partition_floors f, ${EARLY_ENDS_OF_FLOOR}
    AND f.topic = $1 AND f.partition = $2 AND x.block < $3::bigint / ${BLOCK}`;
  while (await removeSome(manager, rows, [topic, partition, startOffset]));
}
