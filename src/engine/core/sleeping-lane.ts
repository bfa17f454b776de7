/**
 * Decides when an idle lane may sleep, which means that it is evicted from memory, and when it
 * needs no stored row either (docs/design/engine.md#lanes-that-sleep). Pure.
 */
import type { LaneRow } from './checkpoint.js';

/** The present definition of a lane's subscription. */
export interface Definition {
  /** Whether the subscription is paused or disabled. */
  readonly halted: boolean;
  readonly filterRevision: number;
}

/** The implied row of a covered lane: one whose position is the floor, and that stores no row. */
export const coveredRow = (
  subscriptionUid: string,
  filterRevision: number,
  putAt = 0,
): LaneRow => ({
  subscriptionUid,
  fromOffset: null,
  reason: null,
  haltedAt: null,
  filterRevision,
  settled: null,
  seek: 0,
  putAt,
  isImplied: true,
});

/**
 * Whether the lane's stored row already reflects the subscription's definition. If not, the lane
 * cannot stay evicted from memory: it must be loaded to pause, to resume, or to read again for a
 * new filter.
 */
export const obeys = (row: LaneRow, { halted, filterRevision }: Definition): boolean =>
  row.filterRevision === filterRevision && (row.haltedAt !== null) === halted;

/**
 * Whether a lane without deliveries and pending records may sleep (be evicted from memory), because
 * it has nothing to read or to remember.
 * @param floor the partition's stored floor
 * @param mayStopReading whether the lane belongs to a queue that nobody asks for jobs, and so need
 *   not catch up
 */
export function maySleep(row: LaneRow, floor: number, mayStopReading = false): boolean {
  const { fromOffset, haltedAt, settled } = row;
  if (row.overflow !== undefined || row.batches?.length || row.keyHashes) return false;
  // A worker's request wakes a queue, but nobody polls a webhook. So its lane must stay awake until
  // the `deferred` rows become due.
  if (row.hasDelayed && !mayStopReading) return false;
  if (haltedAt !== null) return fromOffset !== null;
  if (fromOffset !== null) return mayStopReading;
  // Settled events beyond the floor may be read again, and only the lane knows to skip them.
  return (settled?.until ?? 0) <= floor;
}

/**
 * Whether a lane that is evicted from memory must keep its row in Postgres, instead of only a
 * `CoveredLane` marker. It must if it reads from its own position, or has had a seek: receipts and
 * the stored ends of cancelled or superseded events refer to the number of that seek. It also must
 * while it may have `deferred` rows, because its row says which order these keep.
 */
export const needsRow = ({ fromOffset, seek, hasDelayed }: LaneRow): boolean =>
  fromOffset !== null || seek > 0 || hasDelayed === true;
