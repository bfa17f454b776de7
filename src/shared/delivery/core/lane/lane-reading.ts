import type { BehindReason } from '#kafka/contracts/delivery-shapes.js';
import type { Delivery } from '../delivery.js';
import type { LaneContents } from './lane-contents.js';
import type { LaneFloods } from '../floods/lane-floods.js';
import type { LaneJournal } from './lane-journal.js';
import type { LaneOptions } from './lane-options.js';
import { isWaiting, type LaneOrder } from './lane-order.js';
import type { LanePosition } from './lane-position.js';
import type { LaneRows } from './pending-budget.js';
import { FormerlySettled } from '../settled-offsets.js';

/** An estimate of the memory of a delivery, without its record and texts. */
const DELIVERY_BYTES = 1024;
/** A lane reads this many times its `lookAhead` beyond events that it cannot park. */
const MOST_WINDOWS = 5;
/** With this many times its `lookAhead` in pinned rows, a lane stops reading, or also feeding. */
const MOST_PINNED = { reading: 2, feeding: 3 };

/** Decides how far a lane reads, and when it leaves and rejoins the live reader. Pure. */
export class LaneReading {
  filterRevision: number;
  /** Since when the subscription is paused or disabled, Unix milliseconds; null: it is active. */
  haltedAt: number | null;
  /** Number of the newest seek; 0: none. */
  readonly seek: number;
  /** See `LaneRow.putAt`. */
  readonly putAt: number;

  constructor(
    private readonly options: LaneOptions,
    private readonly position: LanePosition,
    private readonly order: LaneOrder,
    private readonly journal: LaneJournal,
    private readonly rows: LaneRows,
    private readonly contents: LaneContents,
    private readonly floods: LaneFloods,
  ) {
    const { row } = options;
    this.filterRevision = row?.filterRevision ?? options.filterRevision;
    this.haltedAt = row?.haltedAt ?? null;
    this.seek = row?.seek ?? 0;
    this.putAt = row === undefined ? options.startOffset : row.putAt;
  }

  get halted(): boolean {
    return this.haltedAt !== null;
  }

  /** The memory that looking ahead takes beyond that of `catchUpWaiting` deliveries. */
  get lookAheadBytes(): number {
    const { lookAheadBytes: debounced } = this.order.bursts;
    if (!this.contents.looksAhead || this.position.followsLive) return debounced;
    const { size, summaryBytes } = this.contents.withoutRow;
    const beyond = Math.max(size, this.pinned) - this.options.limits.catchUpWaiting;
    return Math.max(debounced, beyond * DELIVERY_BYTES + summaryBytes);
  }

  get hasRoomToCatchUp(): boolean {
    const { budget, limits, mayLookAhead } = this.options;
    if (mayLookAhead?.() === false && this.lookAheadBytes > 0) return false;
    if (this.position.followsLive || !this.hasRowsFor('reading')) return false;
    const { size } = this.contents.withoutRow;
    // Events that cannot be parked hold the position, and the lane remembers each event after them.
    // So do the events before a flood, until their rows are stored.
    const isHeld = size > 0 && (!budget.mayPark || !this.floods.isEmpty);
    if (isHeld && this.position.span >= MOST_WINDOWS * limits.lookAhead) return false;
    const { bursts, bytes } = this.order;
    if (bursts.isFull || bursts.awaitsCheckpoint) return false;
    if (this.contents.looksAhead) return size < limits.lookAhead;
    if (bursts.isOn) return size < limits.lookAhead && bytes < limits.maxWaitingBytes;
    return size < limits.catchUpWaiting && bytes < limits.catchUpBytes;
  }

  /** Whether there is room for the rows that further events may need. */
  hasRowsFor(step: keyof typeof MOST_PINNED): boolean {
    return !this.rows.full && this.pinned < MOST_PINNED[step] * this.options.limits.lookAhead;
  }

  /** Whether more events wait in memory than a live lane may have. */
  get overflows(): boolean {
    const { maxWaiting, maxWaitingBytes } = this.options.limits;
    if (this.cannotDebounce) return true;
    if (this.pinned > maxWaiting || (!this.floods.isEmpty && this.rows.full)) return true;
    return this.contents.withoutRow.size > maxWaiting || this.order.bytes > maxWaitingBytes;
  }

  /**
   * Prepares a checkpoint: deliveries that wait too long become rows, or are read again later.
   * @param readBefore deliveries that were read earlier have waited too long
   */
  review(readBefore: number, liveOffset: number): void {
    let late = false;
    let behind = this.overflows;
    for (const delivery of this.contents.withoutRow) {
      if (delivery.readAt > readBefore) break;
      if (this.startedLate(delivery) && delivery.startedAt > readBefore) {
        behind = true;
        continue;
      }
      if (delivery.state === 'in-flight') this.rows.keep(delivery);
      else if (delivery.state === 'blocked') this.rows.park(delivery);
      else if (delivery.state === 'retrying' && !this.rows.full) this.rows.keep(delivery);
      if (!this.rows.has(delivery)) late = true;
    }
    const { followsLive, reason } = this.position;
    // Without room for rows, deliveries without one would block those of their key that have one.
    const stuck = late && this.rows.full;
    if (stuck || (followsLive && (late || behind))) {
      this.goBehind(reason ?? 'full', liveOffset);
    }
  }

  /** Leaves live, or stays behind for another reason. Waiting events are dropped and read again. */
  goBehind(reason: BehindReason, liveOffset: number): void {
    this.position.goBehind(reason, liveOffset);
    this.journal.rowMoved();
    this.contents.dropWaiting();
  }

  /**
   * Whether catching up has reached live, and the receiver keeps up.
   * @param readBefore no delivery that still waits to be sent may have been read earlier
   */
  canRejoin(liveOffset: number, readBefore: number): boolean {
    if (!this.hasCaughtUp(liveOffset) || this.cannotDebounce) return false;
    const isOutOfOrder = this.contents.hasTenants || this.order.limits.isOn;
    // Otherwise the next review would leave live again.
    if ((isOutOfOrder || !this.floods.isEmpty || this.pinned > 0) && this.overflows) return false;
    const oldest = this.order.first;
    if (oldest?.rowState === 'none' && oldest.readAt < readBefore) return false;
    const { mayPark } = this.options.budget;
    for (const delivery of this.contents.withoutRow) {
      const getsNoRow = this.startedLate(delivery) || (delivery.state === 'blocked' && !mayPark);
      if (getsNoRow && !this.rows.has(delivery)) return false;
      // The next in turn may not be the oldest.
      const isOld = delivery.state === 'ready' && delivery.readAt < readBefore;
      if (isOld && isOutOfOrder && !this.rows.has(delivery)) return false;
    }
    return true;
  }

  hasCaughtUp(liveOffset: number): boolean {
    const { followsLive, nextOffset } = this.position;
    return !followsLive && !this.halted && nextOffset === liveOffset && this.order.held.isEmpty;
  }

  rejoin(liveOffset: number): void {
    this.position.rejoin(liveOffset);
    this.journal.rowMoved();
  }

  /**
   * Reads again from an offset.
   * @param settledBefore what is settled before this offset stays so
   */
  jump(offset: number, reason: BehindReason, settledBefore: number): void {
    const settled = new FormerlySettled(this.position.settledOffsets());
    for (const delivery of this.contents.withoutRow) {
      if (delivery.state === 'in-flight') this.rows.keep(delivery);
      delivery.holdsFloor = false;
    }
    this.floods.cut(settledBefore, this.matchedUntil);
    this.position.jump(offset, reason);
    this.position.formerlySettled = settled.before(settledBefore);
    this.journal.rowMoved();
    this.contents.dropWaiting();
  }

  /** An older filter may have been applied to the events before this offset. */
  get matchedUntil(): number {
    return Math.max(this.position.readUntil, this.position.formerlySettled?.until ?? 0);
  }

  /** @param from where the newer filter begins */
  useFilter(filterRevision: number, from: number, liveOffset: number): void {
    if (filterRevision === this.filterRevision) return;
    this.filterRevision = filterRevision;
    this.floods.cut(from, this.matchedUntil);
    this.position.formerlySettled = this.position.formerlySettled?.before(from);
    this.journal.rowMoved();
    this.holdAfter(from, liveOffset);
  }

  /** Holds the rows that a former owner may have held. Call it once all rows are restored. */
  restored(liveOffset: number): void {
    const { row } = this.options;
    if (row?.reason === 'filter' && row.fromOffset !== null) {
      this.holdAfter(row.fromOffset, liveOffset);
    }
  }

  /**
   * A newer filter may match events from this offset on that the lane has not seen. Deliveries with
   * rows are not read again, so they wait until the lane knows all events before them.
   */
  holdAfter(offset: number, liveOffset: number): void {
    const held = [...this.contents.deliveries].filter(
      (each) =>
        each.offset > offset &&
        each.keepsOrder &&
        (each.state === 'in-flight' || (isWaiting(each) && this.rows.has(each))),
    );
    if (held.length === 0) return;
    for (const delivery of held) if (!this.rows.has(delivery)) this.rows.keep(delivery);
    this.order.hold(held);
    this.goBehind('filter', liveOffset);
  }

  /** Debounced deliveries get rows whatever the budget says, so reading must stop instead. */
  private get cannotDebounce(): boolean {
    return this.order.bursts.isOn && (this.order.bursts.isFull || this.rows.full);
  }

  /** Held deliveries do not count, because they wait for the reader. */
  private get pinned(): number {
    return this.options.budget.pinned - this.order.held.withRow.size;
  }

  /**
   * Whether a running attempt had to wait for its start. A row would give rows to all events that
   * wait behind its key, although the receiver may answer in time.
   */
  private startedLate({ state, readAt, startedAt }: Delivery): boolean {
    const waitedMs = startedAt - readAt;
    return state === 'in-flight' && waitedMs > this.options.limits.settleWithinMs / 2;
  }
}
