/**
 * An event has succeeded if its subscription has read past it since its start or its newest seek.
 * The table `offset_history` has the exceptions to this rule, in at most one row per subscription
 * and partition (ADR 224). Call each function in the transaction of the cause, after
 * `keepSubscriptions`.
 */
import type { EntityManager } from 'typeorm';

import { groupBy } from '#common/collections/group-by.js';
import type { PassedOffsets } from '../domain/delivery-status.js';

/** A set keeps this many ranges. The offsets before them become unknown. */
export const KEPT_RANGES = 1_000;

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
type OffsetSet = 'succeeded' | 'skipped' | 'removed';

/** SQL: the SubscriptionOffset of a row `e`. */
export const OFFSET_COLUMNS = `e.subscription_uid AS "subscriptionUid", e.topic_id AS "topicId",
  e.partition, e."offset"::float8 AS "offset"`;

/** SQL: what the row `history` says about an offset. Null: it is no exception. */
export const recordedAt = (offset: string): string => `CASE
  WHEN history.succeeded @> ${offset} THEN 'succeeded'
  WHEN history.removed @> ${offset} THEN 'dead-letter-removed'
  WHEN ${offset} < history.unknown_before THEN 'passed'
  WHEN ${offset} < history.sought_offset AND history.mixed @> ${offset} THEN 'passed'
  WHEN ${offset} < history.sought_offset OR history.skipped @> ${offset} THEN 'skipped' END`;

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
  // No fate asks for the topic id of a row that a seek or a truncation has set aside.
  const present = offsets.filter(({ topicId }) => !topicId.includes('#'));
  const inLockOrder = present.toSorted((one, other) => one.partition - other.partition);
  for (const group of groupBy(inLockOrder, (each) => keyOf(each).join()).values()) {
    const added = setOf(group.map(({ offset }) => offset));
    await grow(manager, group[0]!, set, `${set} = ${set} + $4::int8multirange`, [added]);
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
  await grow(manager, target, 'succeeded', changes, [
    ...values,
    mixed?.from ?? 0,
    mixed?.until ?? 0,
  ]);
}

/** Forgets the offsets from the cut of a truncated log on, because they name other events now. */
export async function recordCuts(
  manager: EntityManager,
  cuts: readonly SubscriptionOffset[],
): Promise<void> {
  for (const same of groupBy(
    cuts,
    (cut) => `${cut.topicId}/${cut.partition}/${cut.offset}`,
  ).values()) {
    const { topicId, partition, offset } = same[0]!;
    await manager.query(
      `UPDATE offset_history SET ${READS_AGAIN}, mixed = mixed * int8range(NULL, $4),
       succeeded = succeeded * ${below('$4')}, skipped = skipped * ${below('$4')},
       sought_offset = CASE WHEN sought_offset > $4 THEN $4 ELSE sought_offset END
     WHERE subscription_uid = ANY ($1) AND topic_id = $2 AND partition = $3`,
      [same.map(({ subscriptionUid }) => subscriptionUid), topicId, partition, offset],
    );
  }
}

/** Changes a row, and then limits the set that has grown. @param values from $4 on */
async function grow(
  manager: EntityManager,
  at: SubscriptionOffset,
  set: OffsetSet,
  changes: string,
  values: readonly unknown[],
): Promise<void> {
  const key = keyOf(at);
  await manager.query(`INSERT INTO offset_history VALUES ($1, $2, $3) ON CONFLICT DO NOTHING`, key);
  const [[{ cut }]] = await manager.query<[[{ cut: string | null }]]>(
    `UPDATE offset_history SET ${changes} WHERE ${ROW} RETURNING (
       SELECT upper(part) FROM unnest(${set}) AS part
       ORDER BY 1 DESC OFFSET ${KEPT_RANGES} LIMIT 1) AS cut`,
    [...key, ...values],
  );
  if (cut === null) return;
  // From the newest seek on, the position shows a success without the set.
  const unknown = set === 'succeeded' ? 'least($4, sought_offset)' : '$4';
  await manager.query(
    `UPDATE offset_history SET ${set} = ${set} - ${below('$4')},
       unknown_before = greatest(unknown_before, ${unknown}) WHERE ${ROW}`,
    [...key, cut],
  );
}
