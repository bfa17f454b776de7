import type { Burst, PendingRecord } from '../checkpoint.js';
import type { Delivery } from '../delivery.js';
import type { LaneChanges } from '../lane/lane-journal.js';
import type { LaneOptions } from '../lane/lane-options.js';
import type { LaneParts } from '../lane/lane-parts.js';
import type { LaneRule } from '../lane/lane-rules.js';
import { isUnique } from '../order-key.js';
import { DeferredKeys } from './deferred-keys.js';

/** A delivery that is due within this time is called near, and any other one distant. */
export const NEAR_MS = 5_000;
const READ_ON_MS = 60_000;
/** With more retries than this in memory, most checkpoints review only the new failures. */
const MANY_RETRIES = 256;
const REVIEW_MANY_EVERY_MS = 500;

/**
 * A lane needs this from its subscription to move deliveries out of memory. Times are Unix
 * milliseconds.
 */
export interface DelayKeeper {
  readonly now: number;
  /** Whether the subscription may have `deferred` rows. */
  readonly hasRows: boolean;
  /** Whether those rows are being read. */
  readonly isRecalling: boolean;
  /** Whether the receiver is unavailable at present, for example because its breaker is open. */
  readonly isDown: boolean;
  /** Whether a retry should stay in memory, because it may be sent before it is due. */
  keeps(delivery: Delivery): boolean;
  /**
   * Reports that a `deferred` row may be due at this time. -Infinity forces a search for due rows.
   */
  deferred(due: number): void;
}

/** The settings of a lane's delays. */
export interface DelayOptions extends LaneOptions {
  /** Without this option, all deliveries stay in memory. */
  readonly keeper?: DelayKeeper;
}

/** Moves a delivery's burst from the lane's debouncing to its row, and back. */
interface BurstStore {
  take(delivery: Delivery): Burst | undefined;
  /** Whether the lane has no capacity for further debounced keys. */
  isFull(): boolean;
  put(delivery: Delivery, burst: Burst): void;
}

/**
 * Keeps deliveries with long waits from filling a lane: delayed jobs, retries, and the later events
 * of their keys. If they stayed in memory, a batch of reminders for next week would use up the
 * subscription's limits and stop it for a week. So such a delivery is deferred: it is stored as a
 * `deferred` row in `pending_records`, leaves memory, and counts against no limit of the lane. When
 * it is nearly due, it is recalled, which means loaded back into memory (ADR 269). Pure.
 *
 * Both moves wait for a checkpoint, so that a crash neither loses an event nor forgets an ack. A
 * deferred delivery leaves memory only once its row is stored, and a recalled one starts only once
 * its row is no longer `deferred`. `DeferredKeys` keeps each key in order across both moves.
 * Deferring costs extra writes and searches, so near deliveries and a few distant retries stay in
 * memory while there is capacity.
 */
export class LaneDelays implements LaneRule {
  readonly keys: DeferredKeys;
  /** Recalled deliveries that wait for their attempt. They have a limit of their own. */
  readonly recalled = new Set<Delivery>();
  /**
   * If set, the lane must load the offsets of its `deferred` rows from this offset on before it
   * reads there again, so that it skips their events.
   */
  unknownFrom: number | undefined;
  /** False if the last `reviewRetries` skipped some retries, so that it must run again. */
  isReviewed = true;
  private reviewedAt = -Infinity;
  /** Deliveries in memory that keep a key's order, and whose first due time is distant. */
  private readonly distant = new Set<Delivery>();
  /** Deliveries in memory that have failed. */
  private readonly retries = new Set<Delivery>();
  /** The deliveries in `retries` that have failed since the last review. */
  private readonly newFailures = new Set<Delivery>();
  /** The deliveries that are `deferring` or `recalling`, and what they need on their return. */
  private readonly moving = new Map<Delivery, { burst?: Burst | undefined; isHeld?: true }>();
  /** The newest deferred offset at the last `keepOvertaken`, and how many were deferred since. */
  private overtaking = { from: 0, count: 0 };
  /** The new events that were deferred during an outage, and until when they count. */
  private whileDown = { count: 0, until: 0 };
  /**
   * How many ends of a pause of the subscription are not stored yet, and whether the last search
   * missed one. Each of them postpones the stored retries.
   */
  private unsavedShifts = 0;
  private missesShift = false;

  constructor(
    private readonly options: DelayOptions,
    private readonly parts: LaneParts,
    private readonly orderChange: { readonly isUnderWay: boolean },
    private readonly bursts: BurstStore,
  ) {
    this.keys = new DeferredKeys(parts, () => this.keeper.isRecalling, options.row?.keyHashes);
    if (options.row?.hasDelayed) options.keeper?.deferred(-Infinity);
  }

  /**
   * Stops the lane from reading during an outage of the receiver, or the whole backlog behind
   * deferred keys would become rows. The lane still reads on once a minute, because it may not yet
   * have an event with which to probe the receiver.
   */
  get overflows(): boolean {
    const { count, until } = this.whileDown;
    return count > this.options.limits.maxWaiting && this.keeper.isDown && this.keeper.now < until;
  }

  /** Whether a delivery has come from its `deferred` row, and no checkpoint has stored that yet. */
  get isRecalling(): boolean {
    return this.moving.keys().some(({ state }) => state === 'recalling');
  }

  get stopsReading(): boolean {
    return this.unknownFrom !== undefined || this.overflows;
  }

  /**
   * Whether a delivery waits for a retry or a long delay, or behind one that does. Such a delivery
   * will not end soon, so the limits on a tenant's deliveries and on loaded manual retries normally
   * leave it out.
   */
  holdsUp(delivery: Delivery): boolean {
    const first = this.parts.order.lines.around(delivery)[0]!;
    return first.isRetry || this.distant.has(delivery) || this.distant.has(first);
  }

  /**
   * Tracks a delivery that was read, restored or recalled. An unordered job with a long delay is
   * deferred at once.
   */
  admit(delivery: Delivery): void {
    const { state, orderKey, isRetry, operationId, due } = delivery;
    if (isRetry) this.retries.add(delivery);
    if (isRetry || operationId !== null || !this.parts.kind.hasDelays) return;
    // Debounce needs its deliveries in memory, so that a newer event can supersede them.
    if (this.parts.rules.schedules(delivery) || (due ?? 0) <= this.keeper.now + NEAR_MS) return;
    // A unique job that was recalled early, only to be merged, must not use the capacity for
    // recalled deliveries that are due.
    this.recalled.delete(delivery);
    if (orderKey !== null) this.distant.add(delivery);
    else if (state === 'scheduled') this.deferLine(delivery);
  }

  /**
   * Evicts a new delivery to a `deferred` row if earlier events of its key may already wait in such
   * rows. In memory, it would overtake them.
   * @returns whether the delivery was deferred
   */
  follow(delivery: Delivery): boolean {
    if (this.orderChange.isUnderWay || !this.keys.takeFollower(delivery)) return false;
    const { now, isDown } = this.keeper;
    if (now >= this.whileDown.until) this.whileDown = { count: 0, until: now + READ_ON_MS };
    if (isDown) this.whileDown.count += 1;
    this.defer(delivery);
    return true;
  }

  /**
   * Chooses the retries to defer with the next checkpoint. A few distant retries stay in memory,
   * which spares most subscriptions the searches for due rows. As the subscription fills its
   * `maxPending`, even near retries leave. New failures go first, because this checkpoint writes
   * their rows anyway.
   */
  reviewRetries(): void {
    const { budget, limits, keeper } = this.options;
    this.isReviewed = true;
    if (keeper === undefined || this.retries.size === 0) return;
    const hasMany = this.retries.size > MANY_RETRIES;
    if (hasMany || budget.isFilling) this.deferRetries(this.newFailures, budget.isFilling, 0);
    this.newFailures.clear();
    const isCrowded = budget.isCrowded || this.parts.rows.pinned > limits.lookAhead;
    if (hasMany && !isCrowded && Math.abs(keeper.now - this.reviewedAt) < REVIEW_MANY_EVERY_MS) {
      this.isReviewed = false;
      return;
    }
    this.reviewedAt = keeper.now;
    this.deferRetries(this.retries, isCrowded, limits.keptRetries);
  }

  /**
   * Evicts waiting retries to `deferred` rows: those that are not due soon, or even those that are
   * if `isCrowded`.
   * @param kept how many of the retries that are not due soon may stay in memory, unless
   *   `isCrowded`
   */
  private deferRetries(retries: Iterable<Delivery>, isCrowded: boolean, kept: number): void {
    const { keeper } = this;
    const { limits } = this.options;
    const { order, rows, rules } = this.parts;
    const { now, isDown } = keeper;
    // Debounce collapses only events in memory, so its keys leave as late as possible.
    let capacity = rules.readsAhead === 'records' ? Infinity : kept;
    for (const delivery of retries) {
      if (delivery.state !== 'scheduled' || delivery.skipsSchedule) continue;
      const inMs = delivery.startsAt - now;
      if (inMs > NEAR_MS) this.recalled.delete(delivery);
      if (!isCrowded && (inMs <= NEAR_MS || (capacity -= 1) >= 0)) continue;
      const line = order.lines.around(delivery);
      // One short backoff must not turn the whole backlog of a busy key into rows.
      const isBrief = delivery.attempts <= 1 && inMs <= 2 * NEAR_MS;
      if (isBrief && line.length - 1 > limits.maxWaiting) continue;
      const isNeeded = keeper.keeps(delivery) || (delivery.isEarly(now) && inMs <= NEAR_MS);
      if (!this.recalled.has(delivery) && (!isNeeded || rows.full)) this.deferLine(delivery);
      else if (isCrowded && !isDown && line[1]) this.deferLine(line[1]);
    }
  }

  /**
   * Defers a queue's ordered jobs that would fill the lane's memory or use up `maxPending`.
   * @param readBefore deliveries that were read earlier have waited long for their key
   */
  reviewKeys(readBefore: number): void {
    const { budget, limits } = this.options;
    const nearUntil = this.keeper.now + NEAR_MS;
    const isCrowded = !budget.allowsBlocked || this.distant.size > limits.catchUpWaiting / 2;
    const candidates: Delivery[] = [];
    for (const delivery of this.distant) {
      if ((delivery.due ?? 0) <= nearUntil) this.distant.delete(delivery);
      else if (delivery.state === 'scheduled' && isCrowded) candidates.push(delivery);
    }
    for (const delivery of budget.allowsBlocked ? [] : this.parts.contents.withoutRow) {
      if (delivery.readAt > readBefore) break;
      if (delivery.state === 'blocked' && !this.parts.rules.schedules(delivery))
        candidates.push(delivery);
    }
    for (const [first] of Map.groupBy(candidates, ({ orderKey }) => orderKey).values())
      this.deferLine(first!);
  }

  /**
   * The manual retries and resends in memory, except the recalled ones. Their number decides how
   * many more the owner may load. Those that were recalled from `deferred` rows have a limit of
   * their own.
   */
  get manualRetries(): readonly Delivery[] {
    const { rows } = this.options.budget;
    return [...rows].filter((each) => each.operationId !== null && !this.recalled.has(each));
  }

  /**
   * Defers the manual retries that wait for their tenant or key, so that those of other tenants and
   * keys can be loaded.
   * @returns how many deliveries were deferred
   */
  deferLimitedManualRetries(): number {
    const { size } = this.moving;
    const waiting = this.manualRetries.filter(
      (each) => each.state === 'blocked' || this.parts.order.limits.waitsFor(each),
    );
    for (const [first] of Map.groupBy(waiting, (each) => each.orderKey ?? each).values())
      this.deferLine(first!);
    return this.moving.size - size;
  }

  /**
   * Evicts a waiting delivery and all later ones of its key to `deferred` rows. Does nothing if
   * `DeferredKeys.takeTail` refuses, for example because that could break the key's order.
   */
  deferLine(first: Delivery): void {
    if (this.orderChange.isUnderWay) return;
    if (first.orderKey === null) this.parts.order.withdraw(first);
    const line = first.orderKey === null ? [first] : this.keys.takeTail(first);
    for (const delivery of line) this.defer(delivery);
  }

  /**
   * Call this before `heir` supersedes a delivery whose due time it has taken over. If that
   * delivery was recalled, `heir` counts against the limit for recalled deliveries instead.
   * Otherwise each merge would free capacity, and a queue without workers would recall all its
   * rows.
   * @returns whether the heir's row now counts as recalled
   */
  passOn(delivery: Delivery, heir: Delivery): boolean {
    this.dismiss(heir);
    this.admit(heir);
    if (!this.recalled.has(delivery) || this.options.budget.pinned.has(heir)) return false;
    this.recalled.add(heir);
    return true;
  }

  /**
   * Call this before each query for the lane's `deferred` rows, so that `mayRecall` can tell which
   * of the returned rows were outdated meanwhile.
   */
  beginSearch(): void {
    this.keys.beginSearch(this.moving.keys());
    this.missesShift = this.unsavedShifts > 0;
  }

  /**
   * Whether a `deferred` row that a query has returned may be loaded into memory now. It may not if
   * its due time still lacks the postponement for a pause of the subscription, or if the lane may
   * yet find an earlier event of its key.
   */
  mayRecall(stored: PendingRecord, liveOffset: number): boolean {
    const { position, rules } = this.parts;
    if (stored.backoff !== null && this.missesShift) return false;
    if (stored.keyHash === undefined) return true;
    if (position.isSearching || (stored.burst && (this.stopsReading || this.bursts.isFull())))
      return false;
    const recordKey = stored.orderKey!.toString('latin1');
    const isResend = stored.operationId !== null && !this.orderChange.isUnderWay;
    if (isResend && rules.precedes({ ...stored, recordKey })) return false;
    const isRead =
      stored.offset <= position.unreadFrom(liveOffset) || stored.topicId !== this.options.topicId;
    return isRead && this.keys.hasSeenAllBefore(stored);
  }

  /**
   * Loads a `deferred` row back into memory. Its delivery waits until a checkpoint has changed the
   * row to `active`. If it ran earlier and the owner changed, the new owner, which does not load
   * `deferred` rows, would accept an ack and still deliver the event again.
   * @returns undefined if the event is still in memory
   */
  recall(stored: PendingRecord, readAt: number): Delivery | undefined {
    const { contents, journal, order } = this.parts;
    if (contents.deliveries.find(stored) !== undefined) return undefined;
    const delivery = contents.addStored(stored, readAt);
    delivery.restartIfAhead(this.keeper.now);
    delivery.recall();
    this.moving.set(delivery, { burst: stored.burst });
    this.recalled.add(delivery);
    order.lines.add(delivery);
    if (stored.keyHash !== undefined) this.keys.hashes.add(stored.keyHash, -1);
    journal.write(delivery);
    return delivery;
  }

  /**
   * Lets a delivery wait in memory as usual again: either it has returned from a `deferred` row
   * (`recalling`), or its eviction to such a row is called off (`deferring`).
   */
  reenter(delivery: Delivery): void {
    const { order, position, rows, journal } = this.parts;
    const { burst, isHeld = position.isSearching } = this.moving.get(delivery)!;
    const { isRetry, orderKey, due } = delivery;
    this.stopMoving(delivery);
    rows.count(delivery);
    // An ordered delivery that has waited only for its key loses its due time. It then counts as a
    // new event, and need not wait for all older retries. A unique job keeps its due time, and so
    // its position in the order if it is deferred again.
    const isNew = !isRetry && orderKey !== null && !isUnique(orderKey);
    if (isNew && due! <= this.keeper.now) delivery.clearDue();
    if (burst) this.bursts.put(delivery, burst);
    order.enter(delivery);
    if (isHeld && delivery.keepsOrder) {
      // A newer filter may still match an earlier event of its key.
      order.hold([delivery]);
      journal.rowMoved();
    }
    if (burst || delivery.state === 'blocked') this.recalled.delete(delivery);
    if (isRetry || isUnique(orderKey)) this.admit(delivery);
  }

  /** Calls off the move of a delivery to or from its `deferred` row. */
  stopMoving(delivery: Delivery): void {
    if (this.moving.delete(delivery)) this.keys.stays(delivery);
  }

  /**
   * Call it before the lane reads settled events again from this offset on, for example for a new
   * filter. Events with `deferred` rows would then get second deliveries, so reading stops until
   * `learn` has supplied their offsets.
   */
  readsAgain(from: number): void {
    for (const [{ offset }, move] of this.moving) if (offset > from) move.isHeld = true;
    if (this.options.keeper?.hasRows !== true) return;
    this.unknownFrom = Math.min(from, this.unknownFrom ?? from);
    this.keeper.deferred(-Infinity);
  }

  /**
   * Takes the offsets of all `deferred` rows from `from` on, so that the lane skips these events
   * when it reads that part of the log again. Reading has waited for this since `readsAgain`.
   */
  learn(from: number, offsets: readonly number[]): void {
    for (const offset of offsets) this.parts.contents.skipAt(offset);
    if (from === this.unknownFrom) this.unknownFrom = undefined;
  }

  /**
   * Notes that the subscription has resumed, so the next checkpoint postpones its stored retries.
   * Until that is stored, the due times in their `deferred` rows are too early, and `mayRecall`
   * refuses them.
   */
  shifted(): void {
    this.unsavedShifts += 1;
    this.missesShift = true;
  }

  /**
   * Called when a delivery no longer waits in memory for its due time, for example because it
   * starts. Removes it from `recalled` and `distant`, so that it stops counting against their
   * limits.
   */
  dismiss(delivery: Delivery): void {
    if (this.recalled.size > 0) this.recalled.delete(delivery);
    if (this.distant.size > 0) this.distant.delete(delivery);
  }

  failed(delivery: Delivery): void {
    this.dismiss(delivery);
    if (!delivery.isRetry) return;
    this.retries.add(delivery);
    this.newFailures.add(delivery);
  }

  left(delivery: Delivery): void {
    this.dismiss(delivery);
    if (this.retries.size > 0 && this.retries.delete(delivery)) this.newFailures.delete(delivery);
    const isDeferred = this.moving.size > 0 && this.moving.delete(delivery);
    if (!isDeferred) this.keys.ended(delivery);
  }

  /**
   * Forgets the deliveries that the lane has dropped. Also stops counting recalled deliveries that
   * are now blocked because the filter has changed.
   */
  dropped(): void {
    for (const each of this.distant) if (each.state === 'finished') this.distant.delete(each);
    for (const each of this.recalled) if (each.state === 'blocked') this.recalled.delete(each);
  }

  beforeCollect(): void {
    for (const each of this.keys.isEmpty ? [] : this.parts.journal.writes)
      if (each.state === 'dead-lettering') this.keys.ended(each);
  }

  collect(changes: LaneChanges): LaneChanges {
    for (const [index, delivery] of changes.written.entries()) {
      const burst = this.moving.get(delivery)?.burst;
      if (burst) Object.assign(changes.writes[index]!, { burst });
    }
    return changes;
  }

  /**
   * Completes the moves that a confirmed checkpoint has stored. Deliveries whose rows are now
   * `deferred` leave memory, and those that were loaded from such rows may start when they are due.
   */
  stored(changes: LaneChanges): void {
    this.unsavedShifts -= changes.shifts.length;
    // The next row of a freed key may be due already, so request a search now.
    if (changes.freedKeys.length > 0) this.keeper.deferred(0);
    for (const [index, delivery] of changes.written.entries()) {
      if (delivery.state === 'recalling') this.reenter(delivery);
      if (delivery.state === 'deferring' && changes.writes[index]?.state === 'deferred')
        this.endDeferred(delivery);
    }
  }

  private get keeper(): DelayKeeper {
    return this.options.keeper!;
  }

  /** Stores a withdrawn delivery as `deferred` with the next checkpoint. */
  private defer(delivery: Delivery): void {
    this.dismiss(delivery);
    this.moving.set(delivery, { burst: this.bursts.take(delivery) });
    this.parts.rows.uncount(delivery);
    if (!delivery.due) delivery.makeDueSince(this.keeper.now);
    delivery.defer();
    this.parts.journal.write(delivery);
  }

  /** Removes a deferred delivery from memory, because its row is stored now. */
  private endDeferred(delivery: Delivery): void {
    this.keeper.deferred(delivery.isRequested ? 0 : delivery.due!);
    this.parts.contents.leaveToRow(delivery);
    if (delivery.isRetry) return;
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
