import type { Delivery } from '../delivery.js';
import type { LaneJournal } from './lane-journal.js';
import { isWaiting, type LaneOrder } from './lane-order.js';

/** Limits the pending records that a subscription's lanes may store in this process. Pure. */
export class PendingBudget {
  private readonly shares = new Set<PendingShare>();
  /** Rows that parked events must leave free, so that one stuck key cannot stop all others. */
  reserved = 0;

  constructor(public maximum: number) {}

  /** Rows of all lanes. */
  get held(): number {
    let held = 0;
    for (const { rows } of this.shares) held += rows;
    return held;
  }

  /** Rows that may still be added. */
  get room(): number {
    let room = this.maximum;
    for (const { rows, exempt, pinned } of this.shares) room -= rows - exempt() - pinned;
    return room;
  }

  get exhausted(): boolean {
    // Each checkpoint asks this for each active lane, and the first test is much cheaper.
    return this.held >= this.maximum && this.room <= 0;
  }

  /** Keeps a tenth of the rows free of parked events. */
  reserveForOtherKeys(): void {
    this.reserved = Math.floor(this.maximum / 10);
  }

  /** Creates a lane's share, which counts until it is released. */
  share(): PendingShare {
    const share = new PendingShare(this, (ended) => this.shares.delete(ended));
    this.shares.add(share);
    return share;
  }
}

/** One lane's share of a budget. */
export class PendingShare {
  rows = 0;
  /** Rows that floods have caused. The lane limits them, so that no flood uses up the budget. */
  pinned = 0;
  /** Rows that wait for the lane's reader. If they counted, that reader could wait for them. */
  exempt = (): number => 0;

  constructor(
    private readonly budget: PendingBudget,
    private readonly end: (share: PendingShare) => void,
  ) {}

  /** Whether all lanes together have reached the limit. */
  get exhausted(): boolean {
    return this.budget.exhausted;
  }

  /** Whether there is room for an event that waits behind its key. */
  get mayPark(): boolean {
    return this.budget.room > this.budget.reserved;
  }

  release(): void {
    this.end(this);
  }
}

/**
 * Decides which deliveries of a lane are stored as rows, and counts them against the subscription's
 * limit. Pure.
 */
export class LaneRows {
  constructor(
    private readonly journal: LaneJournal,
    private readonly order: LaneOrder,
    private readonly budget: PendingShare,
  ) {
    budget.exempt = () => order.held.withRow.size + order.bursts.rows;
  }

  /** Whether the subscription has as many rows as it may have. */
  get full(): boolean {
    return this.budget.exhausted;
  }

  /** Whether the delivery has a row, or gets one with the next checkpoint. */
  has(delivery: Delivery): boolean {
    return delivery.rowState !== 'none' || this.journal.willWrite(delivery);
  }

  /** Stores the delivery with the next checkpoint, in its state at that time. */
  keep(delivery: Delivery): void {
    if (!this.has(delivery)) this.budget.rows += 1;
    if (delivery.error !== null) this.unpin(delivery);
    this.journal.write(delivery);
  }

  /** Gives an unfinished delivery a row that counts against the limit only after a failure. */
  pin(delivery: Delivery): void {
    if (delivery.isPinned || !(isWaiting(delivery) || delivery.state === 'in-flight')) return;
    if (delivery.rowState === 'none') this.renew(delivery);
    if (this.order.held.has(delivery)) this.order.held.add(delivery, true);
    if (delivery.attempts > 0 || delivery.operationId !== null) return;
    delivery.isPinned = true;
    this.budget.pinned += 1;
  }

  unpin(delivery: Delivery): void {
    if (delivery.isPinned) this.budget.pinned -= 1;
    delivery.isPinned = false;
  }

  /** Stores a delivery that waits behind one with a row, if there is room. */
  park(delivery: Delivery): void {
    if (this.has(delivery) || !this.budget.mayPark) return;
    if (this.hasAllBefore(delivery)) this.keep(delivery);
  }

  /** Stores a running delivery if there is room, so that a full lane can read further. */
  setAside(delivery: Delivery): void {
    if (delivery.state === 'in-flight' && this.budget.mayPark) this.keep(delivery);
  }

  /** Like `keep`, but the row counts as existing at once, so `unpark` cannot cancel it. */
  renew(delivery: Delivery): void {
    this.keep(delivery);
    delivery.rowState = 'writing';
  }

  /** A redrive or resend has stored the delivery with its record. */
  adopt(delivery: Delivery): void {
    if (!this.has(delivery)) this.budget.rows += 1;
    delivery.rowState = 'stored';
    delivery.rowHasRecord = true;
  }

  /** A row stops counting (-1) because it becomes `done` or `delayed`, or it counts again (1). */
  count(change: 1 | -1): void {
    this.budget.rows += change;
  }

  /** Ends the row of a delivery that is over. */
  end(delivery: Delivery): void {
    if (this.has(delivery)) this.budget.rows -= 1;
    this.journal.end(delivery);
  }

  /**
   * Cancels the unstored row of a delivery whose turn has come, and those of its followers. If this
   * delivery is dropped, their rows would remain, and they would be sent before it.
   */
  unpark(next: Delivery): void {
    if (next.rowState !== 'none' || next.attempts > 0 || !this.has(next)) return;
    for (const delivery of [next, ...this.order.followers(next)]) {
      if (delivery.rowState !== 'none' || !this.has(delivery)) continue;
      this.journal.dropWrite(delivery);
      this.budget.rows -= 1;
    }
  }

  /**
   * Whether all earlier deliveries of its key have rows. Otherwise one of them could be dropped
   * while this row remains, and this delivery would be sent first. Redriven ones have no order.
   */
  private hasAllBefore(delivery: Delivery): boolean {
    let before = this.order.before(delivery);
    while (before?.state === 'blocked' && before.operationId !== null) {
      before = this.order.before(before);
    }
    return before !== undefined && this.has(before);
  }
}
