import type { PendingState } from '#shared/delivery/core/checkpoint.js';
import type { Delivery } from '#shared/delivery/core/delivery.js';
import type { LaneJournal } from '#shared/delivery/core/lane-journal.js';
import type { LaneOrder } from '#shared/delivery/core/lane-order.js';
import type { LaneRows } from '#shared/delivery/core/pending-budget.js';

/** A queue, as its lane uses it to handle delays. Times are Unix milliseconds. */
export interface DelayKeeper {
  /** A delivery that is due after this time leaves memory. */
  readonly nearUntil: number;
  /** A delivery has left memory. Only its row remains. */
  deferred(due: number): void;
}

/**
 * The deliveries of a lane that wait for their first due time and keep no key's order. A distant
 * one is deferred: it becomes a `delayed` row and leaves memory. It is recalled when it is nearly
 * due. Neither kind counts as outstanding, and a `delayed` row counts against no limit. Pure.
 */
export class LaneDelays {
  private readonly near = new Set<Delivery>();
  private readonly recalled = new Set<Delivery>();

  constructor(
    private readonly order: LaneOrder,
    private readonly rows: LaneRows,
    private readonly journal: LaneJournal,
    private readonly keeper: DelayKeeper,
  ) {}

  /** How many of the lane's scheduled deliveries no worker has had. */
  get untried(): number {
    return this.near.size + this.recalled.size;
  }

  /** How many recalled deliveries wait for a worker. */
  get recalledCount(): number {
    return this.recalled.size;
  }

  /** Looks at a delivery that was read or restored, and defers it if it is distant. */
  admit(delivery: Delivery): void {
    const { state, orderKey, attempts, operationId, due } = delivery;
    if (state !== 'retrying' || orderKey !== null || attempts > 0 || operationId !== null) return;
    if (this.recalled.has(delivery)) return;
    if ((due ?? 0) <= this.keeper.nearUntil) return void this.near.add(delivery);
    this.near.delete(delivery);
    this.order.withdraw(delivery);
    if (this.rows.has(delivery)) this.rows.count(-1);
    delivery.state = 'deferring';
    this.journal.write(delivery);
  }

  /**
   * Takes the delivery of a `delayed` row. No worker gets it before its row is `retry`: a new owner
   * does not load `delayed` rows, so it would accept an ack and deliver the event again.
   */
  recall(delivery: Delivery): void {
    delivery.state = 'recalling';
    this.rows.count(1);
    this.journal.write(delivery);
  }

  /** Goes on with a delivery whose row a checkpoint has stored. @returns whether it leaves memory */
  stored(delivery: Delivery, as: PendingState | undefined): boolean {
    const due = delivery.due ?? 0;
    const leaves = delivery.state === 'deferring' && as === 'delayed';
    if (leaves) this.keeper.deferred(due);
    if (delivery.state === 'recalling') {
      this.order.wait(delivery, due);
      this.recalled.add(delivery);
    }
    return leaves;
  }

  /** Ends the special treatment of a delivery: a worker or a user has it now. */
  dismiss(delivery: Delivery): void {
    if (delivery.state === 'deferring') this.rows.count(1);
    this.near.delete(delivery);
    this.recalled.delete(delivery);
  }

  /** Forgets the deliveries that the lane has dropped. */
  prune(): void {
    for (const delivery of this.near) if (delivery.state === 'finished') this.near.delete(delivery);
  }
}
