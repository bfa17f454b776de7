import type { BehindReason } from '#kafka/contracts/delivery-shapes.js';
import { Floor } from '../floor.js';
import type { FormerlySettled, SettledOffsets } from '../settled-offsets.js';

/** The lane and its window already limit the offsets in memory. */
const UNBOUNDED = Number.MAX_SAFE_INTEGER;

/**
 * A subscription's position in a partition. Either it follows live, and its unsettled events hold
 * the partition's floor. Or it is behind: it reads everything from the offset in its row on itself,
 * and does not hold the floor. A change between the two skips no offset and repeats none. Pure.
 */
export class LanePosition {
  /** Events that the former owner has settled. The lane reads them again, but does not send them. */
  formerlySettled: FormerlySettled | undefined;
  /** The number of the newest filter that the lane has applied. */
  filterRevision = 0;
  /** Queues only: whether a search runs for passed events that only a newer filter matches. */
  isSearching = false;
  private floor: Floor;
  private why: BehindReason | null;
  /** Where it rejoined live, while its row still covers earlier offsets. */
  private rejoinedAt: number | undefined;
  /** The next offset to read while it is behind. */
  private catchUp: number;
  private put: { readonly from: number; readonly leaderEpoch: number } | undefined;
  /** Offsets that were read but not settled, and must be read again. */
  private readonly dropped = new Set<number>();

  /**
   * @param fromOffset from the stored row; null: it follows live
   * @param liveOffset the next offset of the live reader
   * @param putEpoch see `LaneRow`, also for `putAt` and `seek`
   */
  constructor(
    fromOffset: number | null,
    reason: BehindReason | null,
    liveOffset: number,
    putEpoch = -1,
    readonly putAt = 0,
    readonly seek = 0,
  ) {
    this.floor = new Floor(fromOffset ?? liveOffset, UNBOUNDED);
    this.why = fromOffset === null ? null : (reason ?? 'full');
    this.catchUp = this.floor.value;
    if (fromOffset !== null && putEpoch >= 0)
      this.put = { from: fromOffset, leaderEpoch: putEpoch };
  }

  /** The leader epoch of the start or the seek, while the lane is still there. */
  get putEpoch(): number | undefined {
    return this.fromOffset === this.put?.from ? this.put.leaderEpoch : undefined;
  }

  /** The log was truncated below the start or the seek, and that gap is recorded. */
  forgetPut(): void {
    this.put = undefined;
  }

  get followsLive(): boolean {
    return this.why === null;
  }

  get reason(): BehindReason | null {
    return this.why;
  }

  /** The offset for the stored row; null: the partition's floor covers everything. */
  get fromOffset(): number | null {
    if (this.why !== null) return this.floor.value;
    return this.rejoinedAt !== undefined && this.floor.value < this.rejoinedAt
      ? this.floor.value
      : null;
  }

  /** The partition's floor must not pass this offset; undefined: no bound. */
  get liveBound(): number | undefined {
    if (this.why !== null) return undefined;
    if (this.fromOffset !== null) return this.rejoinedAt;
    return this.floor.size > 0 ? this.floor.value : undefined;
  }

  /** The lowest unsettled offset; if there is none and it is behind, the next offset to read. */
  get lowestUnsettled(): number | undefined {
    return this.fromOffset ?? this.liveBound;
  }

  get nextOffset(): number {
    return this.catchUp;
  }

  /** How many events it has read from the lowest unsettled one on. */
  get span(): number {
    return this.floor.size;
  }

  /** The offset before which everything was read. It may read some of that again. */
  get readUntil(): number {
    return this.floor.nextOffset;
  }

  /** An older filter may have been applied to the events before this offset. */
  get matchedUntil(): number {
    return Math.max(this.readUntil, this.formerlySettled?.until ?? 0);
  }

  /** The settled events beyond this position. A new owner reads them again, but sends none. */
  settledOffsets(former = this.formerlySettled): SettledOffsets {
    const { floor } = this;
    const { nextOffset } = floor;
    // The floor misses a settled event that a newer filter excludes. Its repeated ack must stay stale.
    const until = Math.max(floor.settledUntil, former?.until ?? 0);
    if (former === undefined || nextOffset >= former.until)
      return { until, except: floor.unsettledBefore(until) };
    return former.and(until, floor.unsettledBefore(nextOffset), nextOffset);
  }

  /** Whether it is behind, and has yet to read offsets before this one. */
  isBefore(offset: number): boolean {
    return this.why !== null && this.catchUp < offset;
  }

  isSettled(offset: number): boolean {
    return this.floor.isSettled(offset);
  }

  /** Records that an event to deliver was read. Reading it again changes nothing. */
  read(offset: number): void {
    if (offset >= this.floor.nextOffset) this.floor.read(offset);
    else this.dropped.delete(offset);
  }

  /** Records that an event was read that a former owner has settled. */
  readSettled(offset: number): void {
    if (offset < this.floor.nextOffset) return;
    this.floor.read(offset);
    this.floor.settle(offset);
  }

  /** Records that an event was read, for the first time or again, and that a rule stores it. */
  passOver(offset: number): void {
    if (this.dropped.delete(offset)) this.floor.settle(offset);
    else this.readSettled(offset);
  }

  settle(offset: number): void {
    this.floor.settle(offset);
  }

  /** Marks an unsettled offset as to be read again. */
  drop(offset: number): void {
    this.dropped.add(offset);
  }

  /**
   * Everything before `offset` was read. A dropped offset that did not come again counts as
   * settled: the log has lost it, the filter now excludes it, or a row stores it.
   */
  passTo(offset: number): void {
    for (const each of this.dropped) {
      if (each >= offset) continue;
      this.dropped.delete(each);
      this.floor.settle(each);
    }
    this.catchUp = offset;
    this.floor.passTo(offset);
  }

  /** Leaves live, or starts again at the lowest unsettled offset. */
  goBehind(reason: BehindReason, liveOffset: number): void {
    if (this.why === null) this.floor.passTo(liveOffset);
    this.why = reason;
    this.rejoinedAt = undefined;
    this.catchUp = this.floor.value;
  }

  /** Follows live again; its row still covers earlier events. @throws RangeError before that */
  rejoin(liveOffset: number): void {
    if (this.catchUp !== liveOffset) {
      throw new RangeError(`Cannot rejoin at ${liveOffset}: ${this.catchUp} is next.`);
    }
    this.why = null;
    this.rejoinedAt = liveOffset;
  }

  /** Continues at another offset, and stops waiting for events that were read but not settled. */
  jump(offset: number, reason: BehindReason): void {
    // A start or a seek that nobody has checked against the log yet must still be checked.
    const leaderEpoch = this.putEpoch;
    this.put = leaderEpoch === undefined ? undefined : { from: offset, leaderEpoch };
    this.dropped.clear();
    this.floor = new Floor(offset, UNBOUNDED);
    this.why = reason;
    this.rejoinedAt = undefined;
    this.catchUp = offset;
  }
}
