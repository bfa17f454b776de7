/** What a partition's owner keeps of a lane without unfinished events (ADR 262). Pure. */
import type { LaneRow } from './checkpoint.js';

/** A paused lane keeps its whole row. A lane that follows the live reader needs only these numbers. */
export type SleepingLane = LaneRow | Pick<LaneRow, 'filterRevision' | 'seek' | 'putAt'>;

/** The present definition of a lane's subscription. */
export interface Definition {
  /** Whether the subscription is paused or disabled. */
  readonly halted: boolean;
  readonly filterRevision: number;
}

/** Whether the live reader must wake the lane for its events. A paused lane reads them itself later. */
export const followsLive = (lane: SleepingLane): boolean => !('fromOffset' in lane);

/** Whether the lane has applied the definition. Otherwise it must wake to pause, resume or read again. */
export const obeys = (lane: SleepingLane, { halted, filterRevision }: Definition): boolean =>
  lane.filterRevision === filterRevision && followsLive(lane) !== halted;

/**
 * The sleeping form of a lane without deliveries and pending records.
 * @param floor the partition's stored floor
 * @returns undefined if the lane still has something to read or to remember
 */
export function asleep(row: LaneRow, floor: number): SleepingLane | undefined {
  const { fromOffset, haltedAt, settled, filterRevision, seek, putAt } = row;
  if (row.floods !== undefined || row.batches?.length) return undefined;
  if (haltedAt !== null) return fromOffset === null ? undefined : row;
  // Settled events beyond the floor may be read again, and only the lane knows to skip them.
  const isCovered = fromOffset === null && (settled?.until ?? 0) <= floor;
  return isCovered ? { filterRevision, seek, putAt } : undefined;
}

/** The row from which the lane is built again, as after a change of owner. */
export const rowOf = (lane: SleepingLane, subscriptionUid: string): LaneRow => ({
  subscriptionUid,
  fromOffset: null,
  reason: null,
  haltedAt: null,
  settled: null,
  ...lane,
});
