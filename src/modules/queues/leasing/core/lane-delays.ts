import type { Delivery } from '#shared/delivery/core/delivery.js';
import type { LaneChanges } from '#shared/delivery/core/lane/lane-journal.js';
import type { LaneOptions } from '#shared/delivery/core/lane/lane-options.js';
import type { LaneParts } from '#shared/delivery/core/lane/lane-parts.js';
import type { LaneRule } from '#shared/delivery/core/lane/lane-rules.js';
import { DeferredKeys } from './deferred-keys.js';
import { ofQueue } from './queue-delivery.js';

/** A queue, as its lane uses it to handle delays. Times are Unix milliseconds. */
export interface DelayKeeper {
  /** A delivery that is due after this time leaves memory. */
  readonly nearUntil: number;
  /** A delivery has left memory. Only its row remains. */
  deferred(due: number): void;
}

/**
 * Manages the deliveries that wait for their first due time. A delivery that is due much later is
 * deferred: it becomes a `delayed` row and leaves memory. It is recalled when it is nearly due.
 * Ordered deliveries, including blocked ones, are deferred only if too many wait. Delayed messages
 * do not count against `maxOutstanding`, nor `delayed` rows against the budget. Pure.
 */
export class LaneDelays implements LaneRule {
  readonly keys: DeferredKeys;
  /** Deliveries in memory that keep a key's order and are due much later. */
  private readonly distant = new Set<Delivery>();
  /** Deliveries that wait in memory for their first due time, and were never deferred. */
  private readonly kept = new Set<Delivery>();
  private readonly recalled = new Set<Delivery>();
  /** Recalled deliveries that have had to wait for a limit. */
  private readonly overLimit = new Set<Delivery>();
  /** The newest deferred offset at the last `keepOvertaken`, and how many were deferred since. */
  private overtaking = { from: 0, count: 0 };

  constructor(
    private readonly parts: LaneParts,
    private readonly options: LaneOptions,
    private readonly keeper: DelayKeeper,
  ) {
    this.keys = new DeferredKeys(parts, options);
  }

  /** How many of the lane's scheduled deliveries no worker has had. */
  get untried(): number {
    return this.kept.size + this.recalled.size;
  }

  /** How many recalled deliveries wait for a worker. */
  get recalledCount(): number {
    return this.recalled.size + this.overLimit.size;
  }

  /** The deliveries that `recalledCount` counts. */
  get allRecalled(): readonly Delivery[] {
    return [...this.recalled, ...this.overLimit];
  }

  /** Whether a delivery is in memory although it is due much later. */
  isDistant(delivery: Delivery): boolean {
    return this.distant.has(delivery);
  }

  /** Looks at a delivery that was read or restored, and defers it if it is distant. */
  admit(delivery: Delivery): void {
    const { state, orderKey, attempts, operationId, due } = delivery;
    if (attempts > 0 || operationId !== null || this.recalled.has(delivery)) return;
    // Debounce needs its deliveries in memory, so that a newer event can supersede them.
    if (this.parts.rules.schedules(delivery)) return;
    const isDistant = (due ?? 0) > this.keeper.nearUntil;
    if (isDistant && orderKey !== null) this.distant.add(delivery);
    if (state !== 'retrying' || this.parts.order.limits.waitsFor(delivery)) return;
    if (!isDistant || orderKey !== null) return void this.kept.add(delivery);
    this.parts.order.withdraw(delivery);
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
    for (const delivery of ordered() && !budget.mayPark ? this.parts.contents.withoutRow : []) {
      if (delivery.readAt > readBefore) break;
      if (delivery.state === 'blocked') candidates.push(delivery);
    }
    for (const delivery of this.keys.takeTails(candidates)) this.defer(delivery);
  }

  /** Stores a delivery as `delayed` with the next checkpoint. It has left the lane's order. */
  defer(delivery: Delivery): void {
    this.dismiss(delivery);
    if (this.parts.rows.has(delivery)) this.parts.rows.count(-1);
    ofQueue(delivery).defer();
    this.parts.journal.write(delivery);
  }

  /**
   * Takes the delivery of a `delayed` row. No worker gets it before its row is `retry`: a new owner
   * does not load `delayed` rows, so it would accept an ack and deliver the event again.
   */
  recall(delivery: Delivery): void {
    ofQueue(delivery).recall();
    this.parts.rows.count(1);
    this.parts.journal.write(delivery);
  }

  left(delivery: Delivery): void {
    this.keys.forget(delivery);
  }

  collect(changes: LaneChanges): LaneChanges {
    return this.keys.collect(changes);
  }

  /** Deferred deliveries leave memory now, and recalled ones enter the lane's order. */
  stored(changes: LaneChanges): void {
    // The next row of a freed key may be due already, so request a search now.
    if (this.keys.stored(changes)) this.keeper.deferred(0);
    for (const [index, delivery] of changes.written.entries()) {
      if (delivery.state === 'recalling' && this.reenter(delivery)) this.recalled.add(delivery);
      if (delivery.state === 'deferring' && changes.writes[index]?.state === 'delayed')
        this.endDeferred(delivery);
    }
  }

  /** Returns a delivery to the lane's order. @returns whether it waits only for its time */
  reenter(delivery: Delivery): boolean {
    this.keys.returned(delivery);
    this.parts.order.enter(delivery);
    // Hold the delivery, because a newer filter may still match an earlier event of its key.
    if (this.parts.position.isSearching && delivery.keepsOrder) this.parts.order.hold([delivery]);
    return delivery.state === 'retrying';
  }

  /** A due delivery waits for a limit, so the lane no longer counts it as scheduled. */
  limited(delivery: Delivery): void {
    this.kept.delete(delivery);
    if (this.recalled.delete(delivery)) this.overLimit.add(delivery);
  }

  /** Stops tracking a delivery as delayed, because it is leased, ended, redriven or deferred. */
  dismiss(delivery: Delivery): void {
    if (delivery.state === 'deferring') this.parts.rows.count(1);
    this.kept.delete(delivery);
    this.overLimit.delete(delivery);
    this.recalled.delete(delivery);
    this.distant.delete(delivery);
  }

  /** Forgets dropped deliveries, and stops counting those that are held for a changed filter. */
  dropped(): void {
    for (const each of this.distant) if (each.state === 'finished') this.distant.delete(each);
    for (const scheduled of [this.kept, this.recalled, this.overLimit])
      for (const each of scheduled) if (each.state !== 'retrying') scheduled.delete(each);
  }

  /** Removes a deferred delivery from memory, because its row is stored now. */
  private endDeferred(delivery: Delivery): void {
    this.keeper.deferred(delivery.due ?? 0);
    this.parts.contents.leaveToRow(delivery);
    this.overtaking.count += 1;
    if (this.overtaking.count > this.options.limits.maxWaiting) this.keepOvertaken(delivery.offset);
  }

  /**
   * Gives rows to old ready events, so that the floor can pass them and the many deferred events
   * after them. Until it does, the lane remembers each deferred offset, and a new owner loads the
   * row of each.
   */
  private keepOvertaken(offset: number): void {
    for (const delivery of this.parts.contents.withoutRow) {
      const isOvertaken = delivery.state === 'ready' && delivery.offset < this.overtaking.from;
      if (isOvertaken && !this.parts.rows.full) this.parts.rows.keep(delivery);
    }
    this.overtaking = { from: offset, count: 0 };
  }
}
