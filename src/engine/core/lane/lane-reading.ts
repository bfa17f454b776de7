import type { BehindReason } from '#model/deliveries/delivery-shapes.js';
import type { Delivery } from '../delivery.js';
import { FormerlySettled } from '../settled-offsets.js';
import type { LaneContents } from './lane-contents.js';
import type { LaneJournal } from './lane-journal.js';
import type { LaneOptions } from './lane-options.js';
import type { LaneOrder } from './lane-order.js';
import type { LanePosition } from './lane-position.js';
import type { LaneRows } from './lane-rows.js';
import type { LaneRules } from './lane-rules.js';

/** An estimate of a delivery's memory, without its Kafka record and the strings of its summary. */
export const DELIVERY_BYTES = 1024;
/**
 * Limits how far a lane reads past an event that cannot get a pending record, as a multiple of
 * `lookAhead`.
 */
export const MOST_WINDOWS = 5;

/**
 * Decides how far a lane (one subscription in one partition) reads, and when it switches between
 * the partition's shared live reader and catch-up reading from its own position. A delivery's "row"
 * is its pending record in Postgres. Pure.
 */
export class LaneReading {
  /**
   * When the subscription was paused or disabled, in Unix milliseconds. Null while it is active.
   */
  haltedAt: number | null;

  constructor(
    private readonly options: LaneOptions,
    private readonly rules: LaneRules,
    private readonly position: LanePosition,
    private readonly order: LaneOrder,
    private readonly journal: LaneJournal,
    private readonly rows: LaneRows,
    private readonly contents: LaneContents,
  ) {
    this.haltedAt = options.row?.haltedAt ?? null;
  }

  get halted(): boolean {
    return this.haltedAt !== null;
  }

  /** The estimated memory that reading ahead uses, beyond the usual `catchUpWaiting` deliveries. */
  get lookAheadBytes(): number {
    if (this.position.followsLive || !(this.contents.looksAhead || this.rules.readsAhead)) return 0;
    const { size, summaryBytes } = this.contents.withoutRow;
    const beyond =
      Math.max(size, this.rows.pinned) +
      this.rules.fedWithoutRows -
      this.options.limits.catchUpWaiting;
    return Math.max(0, beyond * DELIVERY_BYTES + summaryBytes);
  }

  get hasRoomToCatchUp(): boolean {
    const { budget, limits, mayLookAhead } = this.options;
    if (mayLookAhead?.() === false && this.lookAheadBytes > 0) return false;
    if (this.position.followsLive || this.rows.full || this.rules.stopsReading) return false;
    const { size } = this.contents.withoutRow;
    // An event without a row holds back the lane's position, and the lane must remember every
    // offset that it reads after that event. Reading on would grow that list without bound.
    const isFar = this.position.span >= MOST_WINDOWS * limits.lookAhead;
    if (isFar && size > 0 && !budget.allowsBlocked) return false;
    if (this.contents.looksAhead) return size < limits.lookAhead;
    const { bytes } = this.order;
    return this.rules.readsAhead === 'records'
      ? size < limits.lookAhead && bytes < limits.searchBytes
      : size < limits.catchUpWaiting && bytes < limits.catchUpBytes;
  }

  /** Whether the lane holds too much to keep taking events from the live reader. */
  get overflows(): boolean {
    return this.contents.isCrowded || this.rules.overflows;
  }

  /**
   * Prepares a checkpoint. A delivery that has held back the partition's floor for too long gets a
   * row, or else the lane switches to catch-up reading and reads the event again later.
   * @param readBefore deliveries that were read before this time have waited too long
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
      if (delivery.state === 'running') this.rows.keep(delivery);
      else if (delivery.state === 'blocked') this.rows.keepBlocked(delivery);
      else if (delivery.state === 'scheduled' && !this.rows.full) this.rows.keep(delivery);
      if (!this.rows.has(delivery)) late = true;
    }
    const { followsLive, reason } = this.position;
    // At `maxPending`, a delivery without a row cannot start. Drop it, or it would block the
    // deliveries of its key that have rows.
    const stuck = late && this.rows.full;
    if (stuck || (followsLive && (late || behind))) {
      this.goBehind(reason ?? 'full', liveOffset);
    }
  }

  /**
   * Switches to catch-up reading, or changes the reason for it. Waiting deliveries without rows are
   * dropped, and read again later.
   */
  goBehind(reason: BehindReason, liveOffset: number): void {
    this.position.goBehind(reason, liveOffset);
    this.journal.rowMoved();
    this.contents.dropWaiting();
  }

  /**
   * Whether the lane may switch from catch-up reading back to the partition's shared reader. It
   * must have reached that reader's offset, and its receiver must keep up, or it would soon fall
   * back again.
   * @param readBefore a ready delivery that was read earlier shows that the receiver is too slow
   */
  canRejoin(liveOffset: number, readBefore: number): boolean {
    if (!this.hasCaughtUp(liveOffset) || this.rules.overflows) return false;
    const isOutOfOrder = this.contents.hasTenants || this.order.limits.isOn;
    // With that much in memory, the next `review` would send the lane back to catch-up reading.
    if (isOutOfOrder && this.contents.isCrowded) return false;
    const oldest = this.order.first;
    if (oldest?.rowState === 'none' && oldest.readAt < readBefore) return false;
    const { allowsBlocked } = this.options.budget;
    for (const delivery of this.contents.withoutRow) {
      const getsNoRow =
        this.startedLate(delivery) || (delivery.state === 'blocked' && !allowsBlocked);
      if (getsNoRow && !this.rows.has(delivery)) return false;
      // The round robin among tenants and the `perTenant` and `perKey` limits reorder deliveries,
      // so `order.first` may not be the oldest.
      const isOld = delivery.state === 'ready' && delivery.readAt < readBefore;
      if (isOld && isOutOfOrder && !this.rows.has(delivery)) return false;
    }
    return true;
  }

  hasCaughtUp(liveOffset: number): boolean {
    const { followsLive, nextOffset } = this.position;
    return (
      !followsLive && !this.halted && nextOffset === liveOffset && this.order.lines.held.size === 0
    );
  }

  /**
   * Goes back in the log and reads again from `offset`, for example for a changed filter. Settled
   * events before `settledBefore` are not delivered again, but later ones may be.
   */
  jump(offset: number, reason: BehindReason, settledBefore: number): void {
    const settled = new FormerlySettled(this.position.settledOffsets());
    this.contents.beforeJump();
    this.position.jump(offset, reason);
    this.position.formerlySettled = settled.before(settledBefore);
    this.journal.rowMoved();
    this.contents.dropWaiting();
  }

  /**
   * Keeps the order of keys although the lane may yet find events from `offset` on, as for a changed
   * filter. Later deliveries that have rows or are running are not read again, so they are held.
   */
  holdAfter(offset: number, liveOffset: number): void {
    const held = [...this.contents.deliveries].filter(
      (each) =>
        each.offset > offset &&
        this.followsLog(each) &&
        (each.state === 'running' || (each.isWaiting && this.rows.has(each))),
    );
    this.hold(held, liveOffset);
  }

  /** Holds a resent event that was still to be read, so that it keeps its place in its key's order. */
  holdIfEarly(delivery: Delivery, liveOffset: number): void {
    if (!this.followsLog(delivery) || this.order.lines.isHeld(delivery)) return;
    const { offset } = delivery;
    const knownBelow = this.position.lowestUnsettled ?? liveOffset;
    const isUnread = offset > knownBelow && !this.contents.isSettled(offset, liveOffset);
    if (isUnread || this.rules.precedes(delivery)) this.hold([delivery], liveOffset);
  }

  /** Whether a delivery must not pass an earlier event of its key that is still in the log. */
  private followsLog({ keepsOrder, isResend, orderKey, ofFormerTopic }: Delivery): boolean {
    return (
      keepsOrder || (isResend && orderKey !== null && !ofFormerTopic && this.options.ordered())
    );
  }

  private hold(deliveries: readonly Delivery[], liveOffset: number): void {
    if (deliveries.length === 0) return;
    this.order.hold(deliveries);
    for (const delivery of deliveries) if (!this.rows.has(delivery)) this.rows.keep(delivery);
    this.goBehind('filter', liveOffset);
  }

  /**
   * Whether a running attempt had to wait long before it started. `review` does not give it a row
   * right away: the receiver may answer soon, and its row would cause rows for all later events of
   * its key.
   */
  private startedLate({ state, readAt, startedAt }: Delivery): boolean {
    const waitedMs = startedAt - readAt;
    return state === 'running' && waitedMs > this.options.limits.settleWithinMs / 2;
  }
}
