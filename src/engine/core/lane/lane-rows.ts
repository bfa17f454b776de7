import type { Delivery } from '../delivery.js';
import type { LaneJournal } from './lane-journal.js';
import type { LaneOrder } from './lane-order.js';
import type { PendingShare } from './pending-budget.js';

/**
 * Decides which deliveries of a lane get a "row", a pending record in Postgres, and counts these
 * rows against the subscription's budget. A delivery with a stored row survives a crash without
 * being read from the log again, so the partition's floor can move past it. Pure.
 */
export class LaneRows {
  constructor(
    private readonly journal: LaneJournal,
    private readonly order: LaneOrder,
    private readonly budget: PendingShare,
  ) {}

  /**
   * The number of pinned rows (see `pin`), minus the held ones. Those deliveries wait
   * until the lane has read further, so they must not count towards a limit that stops reading.
   */
  get pinned(): number {
    return this.budget.pinned.size - this.order.lines.held.size;
  }

  /**
   * Whether the subscription has used up its budget of pending records in memory (`maxPending`).
   */
  get full(): boolean {
    return this.budget.exhausted;
  }

  /** Whether the delivery has a row, or gets one with the next checkpoint. */
  has(delivery: Delivery): boolean {
    return delivery.rowState !== 'none' || this.journal.willWrite(delivery);
  }

  /**
   * Stores the delivery with the next checkpoint, in its state at that time. The earlier deliveries
   * of its key get rows too.
   */
  keep(delivery: Delivery): void {
    if (delivery.isActive && !this.has(delivery)) this.keepEarlier(delivery);
    this.count(delivery);
    if (delivery.error !== null || delivery.isRetry) this.unpin(delivery);
    this.journal.write(delivery);
  }

  /**
   * Gives a delivery a pending record unless it has one. The lane then keeps the delivery when it
   * switches to catch-up reading, instead of dropping it to read it again later.
   */
  ensure(delivery: Delivery): void {
    if (delivery.rowState === 'none') this.renew(delivery);
  }

  /**
   * Like `ensure`, but the row counts against `maxPending` only after a failure. Until then it is
   * "pinned", and `LaneOverflow` limits the number of such rows.
   */
  pin(delivery: Delivery): void {
    if (this.budget.pinned.has(delivery) || !delivery.isActive) return;
    this.ensure(delivery);
    if (!delivery.isRetry && delivery.operationId === null) this.budget.pinned.add(delivery);
  }

  private unpin(delivery: Delivery): void {
    if (this.budget.pinned.size > 0) this.budget.pinned.delete(delivery);
  }

  /** Stores the present state of a delivery, if it has a row. */
  update(delivery: Delivery): void {
    if (this.has(delivery)) this.keep(delivery);
  }

  /**
   * Gives a row to a delivery that is blocked by its key, if the earlier deliveries of that key
   * have rows and the budget allows it.
   */
  keepBlocked(delivery: Delivery): void {
    if (delivery.state !== 'blocked' || this.has(delivery) || !this.budget.allowsBlocked) return;
    if (this.hasAllBefore(delivery) && !this.order.lines.isHeld(delivery)) this.keep(delivery);
  }

  /**
   * Gives a pending record to a running delivery if the budget allows it. The delivery then no
   * longer counts among those without rows, whose number stops a full lane from reading on.
   */
  setAside(delivery: Delivery): void {
    if (delivery.state === 'running' && this.budget.allowsBlocked) this.keep(delivery);
  }

  /**
   * Plans a write of the delivery's pending record, like `keep`. But the row counts as existing at
   * once, so the write is not cancelled when the delivery becomes the first of its key (see
   * `dropBlocked`).
   */
  renew(delivery: Delivery): void {
    this.keep(delivery);
    delivery.rowState = 'writing';
  }

  /**
   * Notes that a manual retry or a resend has already stored a row for the delivery, including its
   * Kafka record.
   */
  adopt(delivery: Delivery): void {
    this.keepEarlier(delivery);
    this.count(delivery);
    this.stored(delivery, true);
  }

  /**
   * Notes that a checkpoint with the delivery's pending record is being written. From now on the
   * row may exist, so it must be removed when the delivery ends.
   */
  writing(delivery: Delivery): void {
    if (delivery.rowState === 'none') delivery.rowState = 'writing';
  }

  stored(delivery: Delivery, withRecord: boolean): void {
    delivery.rowState = 'stored';
    delivery.rowHasRecord ||= withRecord;
  }

  /** Counts a delivery's row against the budget. Repeating this changes nothing. */
  count(delivery: Delivery): void {
    this.budget.rows.add(delivery);
  }

  uncount(delivery: Delivery): void {
    if (this.budget.rows.size > 0) this.budget.rows.delete(delivery);
    this.unpin(delivery);
  }

  /**
   * Called when a delivery becomes the first of its key. Cancels the writes that it and the later
   * ones needed only because they were blocked, as far as those have not begun.
   */
  dropBlocked(next: Delivery): void {
    if (next.rowState !== 'none' || next.isRetry || !this.has(next)) return;
    const line = this.order.lines.around(next);
    for (let at = line.length - 1; at >= 0; at -= 1) {
      const each = line[at]!;
      if (!this.has(each)) continue;
      // A row that stays needs those before it.
      if (each.rowState !== 'none' || each.leased !== 'never' || each.isRetry) return;
      if (!each.isWaiting || this.order.lines.isHeld(each)) return;
      this.journal.dropWrite(each);
      this.uncount(each);
    }
  }

  /**
   * Keeps a delivery's first row from overtaking the earlier deliveries of its key. A new owner loads
   * the rows before it reads the log, so those need rows too. A held delivery waits for them anyway.
   */
  private keepEarlier(delivery: Delivery): void {
    const { lines } = this.order;
    if (lines.isHeld(delivery)) return void lines.hold(delivery);
    for (const each of [...this.withoutRowBefore(delivery)].toReversed()) {
      this.count(each);
      this.journal.write(each);
    }
  }

  /** Whether a row for this delivery would need no others. */
  private hasAllBefore(delivery: Delivery): boolean {
    const before = this.order.lines.before(delivery);
    if (before === undefined || !this.has(before)) return false;
    return this.withoutRowBefore(delivery).next().done === true;
  }

  /**
   * The earlier deliveries of a key that lack rows, from the nearest on. Any row proves those before
   * it, except that of a manual retry, which has entered the line late.
   */
  private *withoutRowBefore(delivery: Delivery): Generator<Delivery> {
    const line = this.order.lines.of(delivery.orderKey);
    for (let at = (line?.indexOf(delivery) ?? 0) - 1; at >= 0; at -= 1) {
      const each = line!.members[at]!;
      if (!each.isActive) continue;
      if (!this.has(each)) yield each;
      else if (each.operationId === null) return;
    }
  }
}
