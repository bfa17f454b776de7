/**
 * The rows of lanes. A change of a lane's events holds its lock until the commit. Locks are
 * taken in this order: tenant fences, idempotency key, scheduled events, lanes by their id, daily bytes.
 */
import type { EntityManager } from 'typeorm';

import { prepared } from '#common/database/session.js';
import type { LaneChange } from '../domain/batch.js';

const LOCK = `SELECT FROM lanes WHERE lane = ANY($1::uuid[]) ORDER BY lane FOR UPDATE`;

const UPDATE = `
  UPDATE lanes l SET waiting = l.waiting + c.waiting, failed = l.failed + c.failed,
    bytes = l.bytes + c.bytes, failures = coalesce(c.failures, l.failures),
    held_until = coalesce(now() + c."pauseMs" * interval '1 ms', l.held_until),
    sending = (SELECT coalesce(range_agg(int8range(e.seq, e.seq + 1)) FILTER (WHERE e.waiting), '{}')
      FROM unnest(l.sending) AS marked
      JOIN unpublished_events e ON e.seq >= lower(marked) AND e.seq < upper(marked)),
    first_at = (SELECT publish_at FROM unpublished_events e WHERE e.lane = l.lane AND e.waiting
      ORDER BY publish_at LIMIT 1)
  FROM json_to_recordset($1) AS c(lane uuid, waiting bigint, failed bigint, bytes bigint,
    failures integer, "pauseMs" integer)
  WHERE l.lane = c.lane AND l.lane = ANY($2::uuid[])`;

/**
 * Makes the transaction read by index, in the index's order. A burst arrives before Postgres has
 * statistics about it, and it would then read and sort all waiting events for each batch.
 */
export async function preferIndexes(manager: EntityManager): Promise<void> {
  await manager.query(
    `SET LOCAL enable_seqscan = off; SET LOCAL enable_bitmapscan = off; SET LOCAL jit = off`,
  );
}

/** Locks lanes. Only the statements after this one see what the lock's last holder has done. */
export async function lockLanes(manager: EntityManager, lanes: readonly string[]): Promise<void> {
  await preferIndexes(manager);
  await manager.query(prepared('lock-lanes', LOCK), [lanes]);
}

/** Makes locked lanes match their events, after some have been removed, moved or have failed. */
export async function updateLanes(
  manager: EntityManager,
  changes: readonly LaneChange[],
): Promise<void> {
  await manager.query(UPDATE, [JSON.stringify(changes), changes.map(({ lane }) => lane)]);
}
