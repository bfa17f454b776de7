import type { PendingState } from '#shared/delivery/core/checkpoint.js';
import type { Delivery } from '#shared/delivery/core/delivery.js';
import type { LaneOptions } from '#shared/delivery/core/lane/lane-options.js';
import type { Lane } from '#shared/delivery/core/lane.js';
import { DeferredKeys } from './deferred-keys.js';

/** A queue, as its lane uses it to handle delays. Times are Unix milliseconds. */
export interface DelayKeeper {
  /** A delivery that is due after this time leaves memory. */
  readonly nearUntil: number;
  /** A delivery has left memory. Only its row remains. */
  deferred(due: number): void;
}

/**
 * The deliveries of a lane that wait for their first due time. A distant one is deferred: it
 * becomes a `delayed` row and leaves memory. It is recalled when it is nearly due. Deliveries that
 * keep the order of a key are deferred only if many wait, also if they wait only for their key.
 * None of them counts as outstanding, and a `delayed` row counts against no limit. Pure.
 */
export class LaneDelays {
  readonly keys: DeferredKeys;
  /** Deliveries in memory that keep a key's order and are due much later. */
  private readonly distant = new Set<Delivery>();
  /** Scheduled deliveries that have stayed in memory. */
  private readonly kept = new Set<Delivery>();
  private readonly recalled = new Set<Delivery>();
  /** Recalled deliveries that have had to wait for a limit. */
  private readonly limited = new Set<Delivery>();

  constructor(
    private readonly lane: Lane,
    private readonly options: LaneOptions,
    private readonly keeper: DelayKeeper,
  ) {
    this.keys = new DeferredKeys(lane, options);
  }

  /** How many of the lane's scheduled deliveries no worker has had. */
  get untried(): number {
    return this.kept.size + this.recalled.size;
  }

  /** How many recalled deliveries wait for a worker. */
  get recalledCount(): number {
    return this.recalled.size + this.limited.size;
  }

  /** The deliveries that `recalledCount` counts. */
  get allRecalled(): readonly Delivery[] {
    return [...this.recalled, ...this.limited];
  }

  /** Whether a delivery is in memory although it is due much later. */
  isDistant(delivery: Delivery): boolean {
    return this.distant.has(delivery);
  }

  /** Looks at a delivery that was read or restored, and defers it if it is distant. */
  admit(delivery: Delivery): void {
    const { state, orderKey, attempts, operationId, due } = delivery;
    if (attempts > 0 || operationId !== null || this.recalled.has(delivery)) return;
    // Its successor could not find it outside memory.
    if (delivery.burst !== null) return;
    const isDistant = (due ?? 0) > this.keeper.nearUntil;
    if (isDistant && orderKey !== null) this.distant.add(delivery);
    if (state !== 'retrying' || delivery.waitsFor) return;
    if (!isDistant || orderKey !== null) return void this.kept.add(delivery);
    this.lane.order.withdraw(delivery);
    this.defer(delivery);
  }

  /**
   * Defers ordered deliveries that would fill the lane's memory or the queue's rows.
   * @param readBefore deliveries that were read earlier have waited long for their key
   */
  review(readBefore: number): void {
    const { budget, limits, ordered } = this.options;
    const { nearUntil } = this.keeper;
    const isCrowded = !budget.mayPark || this.distant.size > limits.catchUpWaiting / 2;
    const candidates: Delivery[] = [];
    for (const delivery of this.distant) {
      if ((delivery.due ?? 0) <= nearUntil) this.distant.delete(delivery);
      else if (delivery.state === 'retrying') {
        this.kept.add(delivery);
        if (isCrowded) candidates.push(delivery);
      }
    }
    for (const delivery of ordered() && !budget.mayPark ? this.lane.contents.withoutRow : []) {
      if (delivery.readAt > readBefore) break;
      if (delivery.state === 'blocked') candidates.push(delivery);
    }
    for (const delivery of this.keys.takeTails(candidates)) this.defer(delivery);
  }

  /** Stores a delivery as `delayed` with the next checkpoint. It has left the lane's order. */
  defer(delivery: Delivery): void {
    this.dismiss(delivery);
    if (this.lane.rows.has(delivery)) this.lane.rows.count(-1);
    delivery.state = 'deferring';
    this.lane.order.bursts.delete(delivery);
    this.lane.journal.write(delivery);
  }

  /**
   * Takes the delivery of a `delayed` row. No worker gets it before its row is `retry`: a new owner
   * does not load `delayed` rows, so it would accept an ack and deliver the event again.
   */
  recall(delivery: Delivery): void {
    delivery.state = 'recalling';
    this.lane.rows.count(1);
    this.lane.journal.write(delivery);
  }

  /** Goes on with a delivery whose row a checkpoint has stored. @returns whether it leaves memory */
  stored(delivery: Delivery, as: PendingState | undefined): boolean {
    const due = delivery.due ?? 0;
    const leaves = delivery.state === 'deferring' && as === 'delayed';
    if (leaves) this.keeper.deferred(due);
    if (delivery.state === 'recalling' && this.reenter(delivery)) this.recalled.add(delivery);
    return leaves;
  }

  /** Returns a delivery to the lane's order. @returns whether it waits only for its time */
  reenter(delivery: Delivery): boolean {
    this.keys.returned(delivery);
    this.lane.order.enter(delivery);
    // A newer filter may still match an earlier event of its key.
    if (this.lane.kind.isSearching && delivery.keepsOrder) this.lane.order.hold([delivery]);
    return delivery.state === 'retrying';
  }

  /** A due delivery waits for a limit, so the lane no longer counts it as scheduled. */
  limit(delivery: Delivery): void {
    this.kept.delete(delivery);
    if (this.recalled.delete(delivery)) this.limited.add(delivery);
  }

  /** Ends the special treatment of a delivery: a worker or a user has it now. */
  dismiss(delivery: Delivery): void {
    if (delivery.state === 'deferring') this.lane.rows.count(1);
    this.kept.delete(delivery);
    this.limited.delete(delivery);
    this.recalled.delete(delivery);
    this.distant.delete(delivery);
  }

  /** Forgets the deliveries that the lane has dropped, and stops counting those that it holds. */
  prune(): void {
    for (const each of this.distant) if (each.state === 'finished') this.distant.delete(each);
    for (const scheduled of [this.kept, this.recalled, this.limited])
      for (const each of scheduled) if (each.state !== 'retrying') scheduled.delete(each);
  }
}
