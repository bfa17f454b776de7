import type { BehindReason } from '#model/deliveries/delivery-shapes.js';
import { Floor } from '../floor.js';
import type { FormerlySettled, SettledOffsets } from '../settled-offsets.js';

/**
 * A subscription's position in a partition. A lane that follows the live reader holds the
 * partition's floor with its unsettled events. A lane that is behind reads from its own offset, and
 * does not hold the floor. A change between the two skips no offset and repeats none. Pure.
 */
export class LanePosition {
  /** Offsets settled by a former owner, or before a jump. The lane does not deliver them again. */
  formerlySettled: FormerlySettled | undefined;
  /** The number of the newest filter that the lane has applied. */
  filterRevision = 0;
  /** Queues only: whether a search runs for passed events that only a newer filter matches. */
  isSearching = false;
  private floor: Floor;
  private why: BehindReason | null;
  /** The offset at which the lane rejoined the live reader. Its row covers the events before. */
  private rejoinedAt: number | undefined;
  /** The next offset to read while the lane is behind. */
  private catchUp: number;
  private put: { readonly from: number; readonly leaderEpoch: number } | undefined;
  /** Offsets that were read but not settled, and must be read again. */
  private readonly dropped = new Set<number>();

  /**
   * @param fromOffset from the stored row; null: the lane follows the live reader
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
    this.floor = new Floor(fromOffset ?? liveOffset);
    this.why = fromOffset === null ? null : (reason ?? 'full');
    this.catchUp = this.floor.value;
    if (fromOffset !== null && putEpoch >= 0)
      this.put = { from: fromOffset, leaderEpoch: putEpoch };
  }

  /** The leader epoch of the start or seek offset; undefined once the lane has moved on. */
  get putEpoch(): number | undefined {
    return this.fromOffset === this.put?.from ? this.put.leaderEpoch : undefined;
  }

  /** Clears `putEpoch` after a truncation was found, so that the gap is not recorded twice. */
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

  /** The lowest unsettled offset. Without one, a lane that is behind returns its next offset. */
  get lowestUnsettled(): number | undefined {
    return this.fromOffset ?? this.liveBound;
  }

  get nextOffset(): number {
    return this.catchUp;
  }

  /** How many events the lane has read from the lowest unsettled one on. */
  get span(): number {
    return this.floor.size;
  }

  /** The lane has read all offsets before this one. It may read dropped events again. */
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
    // Keep the former range: a newer filter may exclude a settled event, so the floor never sees
    // it. A repeated ack of that event would otherwise count as new.
    const until = Math.max(floor.settledUntil, former?.until ?? 0);
    if (former === undefined || nextOffset >= former.until)
      return { until, except: floor.unsettledBefore(until) };
    return former.and(until, floor.unsettledBefore(nextOffset), nextOffset);
  }

  /** The first offset that the filter has not seen yet. */
  unreadFrom(liveOffset: number): number {
    return this.followsLive ? liveOffset : Math.max(this.nextOffset, this.floor.value);
  }

  /** Whether the lane is behind, and has yet to read offsets before this one. */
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

  /** Records an event as read and settled in one step, unless the lane has read it before. */
  readSettled(offset: number): void {
    if (offset < this.floor.nextOffset) return;
    this.floor.read(offset);
    this.floor.settle(offset);
  }

  /** Lets the position pass an event that waits in a flood, also one that was dropped before. */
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

  /** Leaves the live reader. Catching up starts, or restarts, at the lowest unsettled offset. */
  goBehind(reason: BehindReason, liveOffset: number): void {
    if (this.why === null) this.floor.passTo(liveOffset);
    this.why = reason;
    this.rejoinedAt = undefined;
    this.catchUp = this.floor.value;
  }

  /** Follows the live reader again. @throws RangeError unless `nextOffset` equals `liveOffset` */
  rejoin(liveOffset: number): void {
    if (this.catchUp !== liveOffset) {
      throw new RangeError(`Cannot rejoin at ${liveOffset}: ${this.catchUp} is next.`);
    }
    this.why = null;
    this.rejoinedAt = liveOffset;
  }

  /** Continues at another offset, and stops waiting for events that were read but not settled. */
  jump(offset: number, reason: BehindReason): void {
    // Keep the leader epoch, so that `CatchUp` still checks the start or seek for a truncation.
    const leaderEpoch = this.putEpoch;
    this.put = leaderEpoch === undefined ? undefined : { from: offset, leaderEpoch };
    this.dropped.clear();
    this.floor = new Floor(offset);
    this.why = reason;
    this.rejoinedAt = undefined;
    this.catchUp = offset;
  }
}
