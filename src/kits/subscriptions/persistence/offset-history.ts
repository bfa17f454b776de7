/**
 * An event has succeeded if its subscription has read past it since its start or its newest seek.
 * The table `offset_history` has the exceptions to this rule, in at most one row per subscription
 * and partition (ADR 224). A set that outgrows its row continues in `offset_history_pages`
 * (docs/design/activity.md#exceptions-to-a-success). Record each change in the transaction of its
 * cause, after `keepSubscriptions`.
 */
import type { EntityManager } from 'typeorm';

import type { PassedOffsets } from '../domain/delivery-status.js';

/** The most ranges of a set in one row or page. A status reads each row that may have its offset. */
export const RANGES_PER_ROW = 1_000;
/** All checkpoints wait for a seek, so it reads no more pages. The successes before them become unknown. */
export const PAGES_PER_SEEK = 25;

/** An offset of a subscription. */
export interface SubscriptionOffset {
  readonly subscriptionUid: string;
  readonly topicId: string;
  readonly partition: number;
  readonly offset: number;
}

/**
 * `succeeded`: successes that the position does not show. `skipped`: delayed events that a running
 * seek has ended. `removed`: dead letters that were deleted or moved.
 */
const SETS = ['succeeded', 'skipped', 'removed'] as const;
type OffsetSet = (typeof SETS)[number];

/** SQL: the SubscriptionOffset of a row `e`. */
export const OFFSET_COLUMNS = `e.subscription_uid AS "subscriptionUid", e.topic_id AS "topicId",
  e.partition, e."offset"::float8 AS "offset"`;

const isIn = (set: OffsetSet, offset: string): string => `(history.${set} @> ${offset} OR EXISTS (
  SELECT FROM offset_history_pages page
  WHERE page.topic_id = history.topic_id AND page.partition = history.partition
    AND page.subscription_uid = history.subscription_uid AND page.name = '${set}'
    AND page.to_offset > ${offset} AND page.from_offset <= ${offset} AND page.offsets @> ${offset}))`;

/**
 * SQL: what the row `history` and its pages say about an offset. Null: it is no exception. Only
 * versions without pages have raised `unknown_before`.
 */
export const recordedAt = (offset: string): string => `CASE
  WHEN history.partition IS NULL THEN NULL
  WHEN ${isIn('succeeded', offset)} THEN 'completed'
  WHEN ${isIn('removed', offset)} THEN 'dead'
  WHEN ${offset} < history.unknown_before THEN 'unknown'
  WHEN ${offset} < history.sought_offset AND history.mixed @> ${offset} THEN 'unknown'
  WHEN ${offset} < history.sought_offset OR ${isIn('skipped', offset)} THEN 'skipped' END`;

const ROW = `subscription_uid = $1 AND topic_id = $2 AND partition = $3`;
const keyOf = (at: SubscriptionOffset) => [at.subscriptionUid, at.topicId, at.partition];
const below = (offset: string): string => `int8multirange(int8range(NULL, ${offset}))`;
const setOf = (offsets: readonly number[]): string =>
  `{${offsets.map((offset) => `[${offset},${offset}]`).join()}}`;

/** The subscription will read everything from the offset $4 on again. */
const READS_AGAIN = `removed = removed * ${below('$4')}, unknown_before = least(unknown_before, $4)`;

/** Adds offsets to a set. */
export async function recordOffsets(
  manager: EntityManager,
  set: OffsetSet,
  offsets: readonly SubscriptionOffset[],
): Promise<void> {
  // No delivery status asks for the topic id of a row that a seek or a truncation has set aside.
  const present = offsets.filter(({ topicId }) => !topicId.includes('#'));
  const inLockOrder = present.toSorted((one, other) => one.partition - other.partition);
  for (const group of Map.groupBy(inLockOrder, (each) => keyOf(each).join()).values()) {
    const added = setOf(group.map(({ offset }) => offset));
    await change(manager, group[0]!, `${set} = ${set} + $4::int8multirange`, [added]);
  }
}

/** Records a seek, and keeps the successes that the former position has shown. */
export async function recordSeek(
  manager: EntityManager,
  target: SubscriptionOffset,
  { start, until, except, mixed }: PassedOffsets,
  alsoPassed: readonly number[] = [],
): Promise<void> {
  const from = `coalesce(sought_offset, least($5::bigint, (
    SELECT min(from_offset) FROM gaps WHERE ${ROW} AND reason = 'truncated' AND NOT is_ahead)))`;
  const passed = `${below('$6')} - ${below(from)} - $7::int8multirange
    - int8multirange(int8range($9, $10)) + $8::int8multirange`;
  const changes = `sought_offset = $4, skipped = '{}', ${READS_AGAIN},
    mixed = range_merge(mixed, int8range($9, $10)),
    succeeded = succeeded + (${passed} - skipped - removed - ${below('unknown_before')})`;
  const values = [target.offset, start, until, setOf(except), setOf(alsoPassed)];
  const cut = await takePages(manager, target);
  const unknown = [cut > 0 ? 0 : (mixed?.from ?? 0), Math.max(cut, mixed?.until ?? 0)];
  await change(manager, target, changes, [...values, ...unknown]);
}

/** Records successes that no position has shown: those from an offset up to `target`, except some. */
export async function recordSuccesses(
  manager: EntityManager,
  target: SubscriptionOffset,
  from: number,
  except: readonly number[],
): Promise<void> {
  const added = `${below('$4')} - ${below('$5')} - $6::int8multirange - removed`;
  const values = [target.offset, from, setOf(except)];
  await change(manager, target, `succeeded = succeeded + (${added})`, values);
}

/**
 * Moves the newest pages of exceptions back into their row, and applies a seek to the others.
 * @returns the offset below which the row still lacks exceptions since the former seek; 0: none
 */
async function takePages(manager: EntityManager, target: SubscriptionOffset): Promise<number> {
  const key = keyOf(target);
  const recent = `${ROW} AND name <> 'succeeded'
    AND to_offset > (SELECT coalesce(sought_offset, 0) FROM offset_history WHERE ${ROW})`;
  const [{ cut } = { cut: 0 }] = await manager.query<{ cut: number }[]>(
    `SELECT to_offset::float8 AS cut FROM offset_history_pages WHERE ${recent}
     ORDER BY to_offset DESC OFFSET ${PAGES_PER_SEEK} LIMIT 1`,
    key,
  );
  const taking = (set: OffsetSet) => `${set} = ${set} + (
    SELECT coalesce(range_agg(part), '{}') FROM taken, unnest(offsets) AS part WHERE name = '${set}')`;
  await manager.query(
    `WITH taken AS (
       DELETE FROM offset_history_pages WHERE ${recent} AND to_offset > $4 RETURNING name, offsets)
     UPDATE offset_history SET ${taking('skipped')}, ${taking('removed')}
     WHERE ${ROW} AND EXISTS (SELECT FROM taken)`,
    [...key, cut],
  );
  await manager.query(
    `WITH ended AS (
       DELETE FROM offset_history_pages
       WHERE ${ROW} AND (name = 'skipped' OR (name = 'removed' AND from_offset >= $4)))
     UPDATE offset_history_pages SET offsets = offsets * ${below('$4')}
     WHERE ${ROW} AND name = 'removed' AND from_offset < $4 AND to_offset > $4`,
    [...key, target.offset],
  );
  return cut;
}

/** Forgets the offsets from the cut of a truncated log on, because they name other events now. */
export async function recordCuts(
  manager: EntityManager,
  cuts: readonly SubscriptionOffset[],
): Promise<void> {
  for (const same of Map.groupBy(
    cuts,
    (cut) => `${cut.topicId}/${cut.partition}/${cut.offset}`,
  ).values()) {
    const { topicId, partition, offset } = same[0]!;
    const values = [same.map(({ subscriptionUid }) => subscriptionUid), topicId, partition, offset];
    const rows = `subscription_uid = ANY ($1) AND topic_id = $2 AND partition = $3`;
    await manager.query(
      `UPDATE offset_history SET ${READS_AGAIN}, mixed = mixed * int8range(NULL, $4),
       succeeded = succeeded * ${below('$4')}, skipped = skipped * ${below('$4')},
       sought_offset = CASE WHEN sought_offset > $4 THEN $4 ELSE sought_offset END WHERE ${rows}`,
      values,
    );
    await manager.query(
      `UPDATE offset_history_pages SET offsets = offsets * ${below('$4')}
       WHERE ${rows} AND to_offset > $4`,
      values,
    );
  }
}

/** Deletes the pages whose events lie before the start of the log. No status of those is a success. */
export async function expirePages(
  manager: EntityManager,
  { topicId, partition }: Pick<SubscriptionOffset, 'topicId' | 'partition'>,
  startOffset: number,
): Promise<void> {
  await manager.query(
    `DELETE FROM offset_history_pages WHERE ctid = ANY (ARRAY(
       SELECT ctid FROM offset_history_pages
       WHERE topic_id = $1 AND partition = $2 AND to_offset <= $3 FOR UPDATE SKIP LOCKED))`,
    [topicId, partition, startOffset],
  );
}

/** Divides a set into full pages, and leaves its highest ranges in the row. */
const fillPages = (set: OffsetSet): string => `
  WITH pages AS (
    SELECT range_agg(part) AS offsets, max(place) = max(last) AS stays FROM (
      SELECT part, place, max(place) OVER () AS last
      FROM offset_history, unnest(${set}) WITH ORDINALITY AS parts (part, place) WHERE ${ROW}) AS numbered
    GROUP BY (place - 1) / ${RANGES_PER_ROW}
  ), moved AS (
    INSERT INTO offset_history_pages AS page
    SELECT $1, $2, $3, '${set}', lower(offsets), upper(offsets), offsets FROM pages WHERE NOT stays
    ON CONFLICT ON CONSTRAINT offset_history_pages_pkey
      DO UPDATE SET offsets = page.offsets + excluded.offsets)
  UPDATE offset_history SET ${set} = (SELECT offsets FROM pages WHERE stays) WHERE ${ROW}`;

const FULL_SETS = SETS.map(
  (set) => `EXISTS (SELECT FROM unnest(${set}) OFFSET ${RANGES_PER_ROW}) AS ${set}`,
).join();

/** Changes a row, and then moves what does not fit into pages. @param values from $4 on */
async function change(
  manager: EntityManager,
  at: SubscriptionOffset,
  changes: string,
  values: readonly unknown[],
): Promise<void> {
  const key = keyOf(at);
  await manager.query(`INSERT INTO offset_history VALUES ($1, $2, $3) ON CONFLICT DO NOTHING`, key);
  const [[isFull]] = await manager.query<[[Record<OffsetSet, boolean>]]>(
    `UPDATE offset_history SET ${changes} WHERE ${ROW} RETURNING ${FULL_SETS}`,
    [...key, ...values],
  );
  for (const set of SETS) if (isFull[set]) await manager.query(fillPages(set), key);
}
