import type { BehindReason } from '#model/deliveries/delivery-shapes.js';
import { Floor } from '../floor.js';
import type { FormerlySettled, SettledOffsets } from '../settled-offsets.js';
import { UNORDERED, type LaneOrderRule } from '../order-key.js';

/**
 * Where a lane (one subscription in one partition) is in the log, and which offsets it has settled.
 *
 * Normally the lane gets its events from the partition's shared live reader. Its unsettled events
 * then hold back the partition's floor, the offset from which a new owner would read. In catch-up
 * reading, the lane reads from its own offset, which its row in Postgres stores, and the floor does
 * not wait for it. Switching between the two modes skips no offset and repeats none. Pure.
 */
export class LanePosition {
  /**
   * Offsets that a former owner settled, or that were settled before a `jump`. The lane does not
   * deliver them again.
   */
  formerlySettled: FormerlySettled | undefined;
  /** The number of the newest filter that the lane has applied. */
  filterRevision = 0;
  /** The order that all its pending records keep. See `OrderChange`. */
  order: LaneOrderRule = UNORDERED;
  /**
   * Queues only: whether the log is being searched for events that the lane skipped under an older
   * filter, but that a newer filter matches.
   */
  isSearching = false;
  private floor: Floor;
  private why: BehindReason | null;
  /**
   * The offset at which the lane rejoined the live reader. The lane's row keeps its own offset
   * until all events before this one are settled.
   */
  private rejoinedAt: number | undefined;
  /** The next offset to read while the lane is catching up. */
  private catchUp: number;
  private put: { readonly from: number; readonly leaderEpoch: number } | undefined;
  /** Offsets that were read but not settled, and must be read again. */
  private readonly dropped = new Set<number>();

  /**
   * @param fromOffset from the lane's stored row; null if the lane uses the live reader
   * @param liveOffset the next offset of the live reader
   * @param putEpoch see `LaneRow`, which also explains `putAt` and `seek`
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

  /**
   * The leader epoch of the offset where the subscription's start or a seek has put the lane.
   * Undefined if it is unknown, or once the lane has moved on from there. `CatchUp` checks it
   * against the log before it reads, to detect a truncation.
   */
  get putEpoch(): number | undefined {
    return this.fromOffset === this.put?.from ? this.put.leaderEpoch : undefined;
  }

  /**
   * Forgets the leader epoch of the lane's start or seek (`putEpoch`). Call it once that epoch has
   * revealed a truncation of the log, so that the gap is not recorded twice.
   */
  forgetPut(): void {
    this.put = undefined;
  }

  get followsLive(): boolean {
    return this.why === null;
  }

  get reason(): BehindReason | null {
    return this.why;
  }

  /**
   * The offset that the lane's row stores, from which a new owner would catch up. Null if reading
   * from the partition's floor is enough.
   */
  get fromOffset(): number | null {
    if (this.why !== null) return this.floor.value;
    return this.rejoinedAt !== undefined && this.floor.value < this.rejoinedAt
      ? this.floor.value
      : null;
  }

  /**
   * The offset that the partition's floor must not pass, because the lane has unsettled events from
   * the shared reader from there on. Undefined if the lane does not hold back the floor.
   */
  get liveBound(): number | undefined {
    if (this.why !== null) return undefined;
    if (this.fromOffset !== null) return this.rejoinedAt;
    return this.floor.size > 0 ? this.floor.value : undefined;
  }

  /**
   * The lowest unsettled offset. If everything is settled, this is the next offset to read during
   * catch-up, and otherwise undefined.
   */
  get lowestUnsettled(): number | undefined {
    return this.fromOffset ?? this.liveBound;
  }

  get nextOffset(): number {
    return this.catchUp;
  }

  /**
   * How many events the lane has read from the lowest unsettled one on. It must remember each of
   * their offsets, so reading stops when this number grows too large.
   */
  get span(): number {
    return this.floor.size;
  }

  /** The lane has read all offsets before this one, though it may read dropped events again. */
  get readUntil(): number {
    return this.floor.nextOffset;
  }

  /**
   * An older filter may have been applied to the events before this offset. If a new filter begins
   * before it, the events in between must be checked again.
   */
  get matchedUntil(): number {
    return Math.max(this.readUntil, this.formerlySettled?.until ?? 0);
  }

  /**
   * The settled offsets beyond the lane's position. A new owner reads these events again, but does
   * not deliver them.
   */
  settledOffsets(former = this.formerlySettled): SettledOffsets {
    const { floor } = this;
    const { nextOffset } = floor;
    // Include the formerly settled offsets. A newer filter may exclude one of those events, so that
    // `floor` never learns of it. A repeated ack of that event would then count as new.
    const until = Math.max(floor.settledUntil, former?.until ?? 0);
    if (former === undefined || nextOffset >= former.until)
      return { until, except: floor.unsettledBefore(until) };
    return former.and(until, floor.unsettledBefore(nextOffset), nextOffset);
  }

  /**
   * The first offset that the lane has yet to read and match against its filter.
   * @param liveOffset the next offset of the partition's shared reader
   */
  unreadFrom(liveOffset: number): number {
    return this.followsLive ? liveOffset : Math.max(this.nextOffset, this.floor.value);
  }

  /** Whether the lane is catching up, and has yet to read offsets before this one. */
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

  /**
   * Records an event as read and settled in one step, unless the lane has read it before. This is
   * for events that need no delivery now, such as those that a former owner has settled.
   */
  readSettled(offset: number): void {
    if (offset < this.floor.nextOffset) return;
    this.floor.read(offset);
    this.floor.settle(offset);
  }

  /**
   * Lets the position move past an event that stays in the log as part of an overflow range. This
   * also works for an event that the lane has read and dropped before.
   */
  passOver(offset: number): void {
    if (this.dropped.delete(offset)) this.floor.settle(offset);
    else this.readSettled(offset);
  }

  settle(offset: number): void {
    this.floor.settle(offset);
  }

  /** Notes that the lane has dropped this unsettled event from memory, and must read it again. */
  drop(offset: number): void {
    this.dropped.add(offset);
  }

  /**
   * Records that everything before `offset` was read. A dropped event that the reader did not offer
   * again counts as settled: the log has lost it, the filter now excludes it, or a pending record
   * stores it.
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

  /**
   * Ends catch-up reading, so that the lane gets its events from the live reader again.
   * @throws RangeError unless `nextOffset` equals `liveOffset`
   */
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
