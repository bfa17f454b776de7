/**
 * The rows of due lists. A change of a due list's events holds its lock until the commit. Locks are
 * taken in this order: tenant fences, scheduled events, due lists by their id, idempotency keys,
 * daily bytes.
 */
import type { EntityManager } from 'typeorm';

import { prepared } from '#lib/database/session.js';
import type { DueListChange, DueListCounts } from '../domain/round.js';

const LOCK = `SELECT FROM due_lists WHERE list = ANY($1::uuid[]) ORDER BY list FOR UPDATE`;

/** Deletes the content of the events $1, and returns their `DueListCounts`. */
export const REMOVE = `
  WITH removed AS (
    DELETE FROM unpublished_events WHERE seq = ANY($1::bigint[]) RETURNING list, waiting, bytes)
  SELECT list, count(*) FILTER (WHERE waiting)::integer AS waiting,
    count(*) FILTER (WHERE NOT waiting)::integer AS failed, sum(bytes)::float8 AS bytes
  FROM removed GROUP BY list`;

const UPDATE = `
  UPDATE due_lists l SET waiting = l.waiting + c.waiting, failed = l.failed + c.failed,
    bytes = l.bytes + c.bytes, failures = coalesce(c.failures, l.failures),
    held_until = coalesce(now() + c."pauseMs" * interval '1 ms', l.held_until),
    sending = (SELECT coalesce(range_agg(int8range(e.seq, e.seq + 1)) FILTER (WHERE e.waiting), '{}')
      FROM unnest(l.sending) AS marked
      JOIN unpublished_events e ON e.seq >= lower(marked) AND e.seq < upper(marked)),
    first_at = (SELECT publish_at FROM unpublished_events e WHERE e.list = l.list AND e.waiting
      ORDER BY publish_at LIMIT 1)
  FROM json_to_recordset($1) AS c(list uuid, waiting bigint, failed bigint, bytes bigint,
    failures integer, "pauseMs" integer)
  WHERE l.list = c.list AND l.list = ANY($2::uuid[])`;

/**
 * Makes the transaction read by index, in the index's order. A burst arrives before Postgres has
 * statistics about it, and it would then read and sort all waiting events for each round.
 */
export async function preferIndexes(manager: EntityManager): Promise<void> {
  await manager.query(
    `SET LOCAL enable_seqscan = off; SET LOCAL enable_bitmapscan = off; SET LOCAL jit = off`,
  );
}

/** Locks due lists. Only the statements after this one see what the lock's last holder has done. */
export async function lockDueLists(
  manager: EntityManager,
  lists: readonly string[],
): Promise<void> {
  await preferIndexes(manager);
  await manager.query(prepared('lock-due-lists', LOCK), [lists]);
}

/**
 * Makes locked due lists match their events, after some have been removed, moved or have failed.
 */
export async function updateDueLists(
  manager: EntityManager,
  changes: readonly DueListChange[],
): Promise<void> {
  await manager.query(UPDATE, [JSON.stringify(changes), changes.map(({ list }) => list)]);
}

/** Takes locked events out of their due lists, also those of a round that is on its way. */
export async function removeUnpublished(
  manager: EntityManager,
  events: readonly { readonly seq: number }[],
): Promise<void> {
  const seqs = events.map(({ seq }) => seq);
  const [{ lists }] = await manager.query<[{ lists: string[] }]>(
    `SELECT ARRAY(SELECT DISTINCT list FROM unpublished_events WHERE seq = ANY($1)) AS lists`,
    [seqs],
  );
  await lockDueLists(manager, lists);
  await removeFromLockedLists(manager, seqs);
}

/** Like `removeUnpublished`, for a caller that has locked the due lists. */
export async function removeFromLockedLists(
  manager: EntityManager,
  seqs: readonly number[],
): Promise<void> {
  const removed = await manager.query<DueListCounts[]>(REMOVE, [seqs]);
  await updateDueLists(
    manager,
    removed.map(({ list, waiting, failed, bytes }) => ({
      list,
      waiting: -waiting,
      failed: -failed,
      bytes: -bytes,
    })),
  );
}
