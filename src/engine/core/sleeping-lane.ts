/** When a lane may leave memory, and when it needs no row either (ADRs 262 and 265). Pure. */
import type { LaneRow } from './checkpoint.js';

/** The present definition of a lane's subscription. */
export interface Definition {
  /** Whether the subscription is paused or disabled. */
  readonly halted: boolean;
  readonly filterRevision: number;
}

/** The row that a covered lane stands for. */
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

/** Whether the lane has applied the definition. Otherwise it must wake to pause, resume or read again. */
export const obeys = (row: LaneRow, { halted, filterRevision }: Definition): boolean =>
  row.filterRevision === filterRevision && (row.haltedAt !== null) === halted;

/**
 * Whether a lane without deliveries and pending records has nothing to read or to remember.
 * @param floor the partition's stored floor
 * @param mayStopReading whether the lane belongs to a queue that nobody asks, and so may stay behind
 */
export function maySleep(row: LaneRow, floor: number, mayStopReading = false): boolean {
  const { fromOffset, haltedAt, settled } = row;
  if (row.overflow !== undefined || row.batches?.length || row.keyHashes) return false;
  // Nobody asks a webhook for its events, so its subscriber must wait for the rows that become due.
  if (row.hasDelayed && !mayStopReading) return false;
  if (haltedAt !== null) return fromOffset !== null;
  if (fromOffset !== null) return mayStopReading;
  // Settled events beyond the floor may be read again, and only the lane knows to skip them.
  return (settled?.until ?? 0) <= floor;
}

/** Whether a sleeping lane must keep its row. Receipts and early ends name the number of its seek. */
export const needsRow = ({ fromOffset, seek }: LaneRow): boolean => fromOffset !== null || seek > 0;
