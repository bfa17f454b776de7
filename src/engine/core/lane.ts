import type { BehindReason } from '#model/deliveries/delivery-shapes.js';
import type { Gap } from '#model/log/position.js';
import type { LaneRow, PendingRecord } from './checkpoint.js';
import type { DebounceOptions } from './debounce/bursts.js';
import { LaneDebounce } from './debounce/lane-debounce.js';
import { LaneDelays, type DelayOptions } from './delays/lane-delays.js';
import type { Delivery } from './delivery.js';
import { FailureBound } from './failure-bound.js';
import { LaneCheckpoints } from './lane/lane-checkpoints.js';
import { LaneContents } from './lane/lane-contents.js';
import { LaneJournal } from './lane/lane-journal.js';
import { pushKind, type LaneKind, type Offer } from './lane/lane-options.js';
import { LaneOrder } from './lane/lane-order.js';
import { LaneOutcomes } from './lane/lane-outcomes.js';
import type { LaneParts } from './lane/lane-parts.js';
import { LanePosition } from './lane/lane-position.js';
import { LaneReading } from './lane/lane-reading.js';
import { LaneRows } from './lane/lane-rows.js';
import { LaneRules } from './lane/lane-rules.js';
import type { LaneLimiter } from './limits/lane-limiter.js';
import { LaneOverflow } from './overflow/lane-overflow.js';
import { FormerlySettled, type SettledOffsets } from './settled-offsets.js';
import { OrderChange } from './order-change.js';

/** The options of a lane and of its rules. */
export type LaneSetup = DebounceOptions & DelayOptions;

/**
 * A lane holds the unfinished events of one subscription in one partition. It either gets them from
 * the live reader, which all subscriptions of the partition share, or catches up from its own
 * position. A delivery's "row" is its pending record in Postgres.
 *
 * This class joins the lane's parts and rules (docs/design/engine.md). Queues and batched webhooks
 * extend it. The parts that must change together are protected, so the engine cannot change one and
 * forget another.
 *
 * A lane is pure: the caller passes the times, and sends and stores what the lane returns. `readAt`
 * and `readBefore` are monotonic milliseconds. `now` and due times are Unix milliseconds.
 * `liveOffset` is the next offset of the live reader.
 */
export class Lane {
  readonly subscriptionUid: string;
  readonly position: LanePosition;
  readonly outcomes: LaneOutcomes;
  readonly checkpoints: LaneCheckpoints;
  readonly limits: LaneLimiter;
  readonly overflow: LaneOverflow;
  readonly delays: LaneDelays;
  readonly orderChange: OrderChange;
  protected readonly debounce: LaneDebounce;
  protected readonly bound: FailureBound;
  protected readonly rules = new LaneRules();
  protected readonly journal: LaneJournal;
  protected readonly order: LaneOrder;
  protected readonly rows: LaneRows;
  protected readonly contents: LaneContents;
  protected readonly reading: LaneReading;
  protected readonly parts: LaneParts;

  constructor(
    protected readonly options: LaneSetup,
    kind: LaneKind = pushKind,
  ) {
    const { subscriptionUid, summarise, budget, row } = options;
    const { rules } = this;
    const { pinned } = budget;
    const { outcomeOf } = options;
    const keepsRecords = !kind.reliesOnLog;
    this.subscriptionUid = subscriptionUid;
    this.position = positionOf(options);
    const now = (): number | null => options.keeper?.now ?? null;
    this.journal = new LaneJournal({
      subscriptionUid,
      summarise,
      outcomeOf,
      keepsRecords,
      pinned,
      now,
    });
    this.order = new LaneOrder(budget, this.position, rules, options.groups);
    this.limits = this.order.limits;
    this.rows = new LaneRows(this.journal, this.order, budget);
    const basics = [rules, this.position, this.order, this.journal, this.rows] as const;
    this.contents = new LaneContents(options, kind, ...basics);
    this.reading = new LaneReading(options, ...basics, this.contents);
    this.outcomes = new LaneOutcomes(...basics, this.contents, this.reading, now);
    this.checkpoints = new LaneCheckpoints(options, kind, ...basics, this.contents, this.reading);

    const { position, journal, order, rows, contents, reading, outcomes } = this;
    this.parts = { kind, position, journal, rules, order, rows, contents, reading, outcomes };
    this.orderChange = new OrderChange(options, this.parts, () => this.overflow.all);
    this.overflow = new LaneOverflow(options, this.parts, {
      admit: (offer, readAt) => this.admit(offer, readAt),
      drains: () => this.orderChange.drains,
      needsEachEvent: () => this.debounce.bursts.isOn,
      isFull: () => this.debounce.stopsReading || this.orderChange.awaitsRows,
      waitsForDelay: (delivery) => this.delays.holdsUp(delivery),
    });
    this.debounce = new LaneDebounce(options, this.parts, {
      catchesUp: () => this.wantsMore,
      feeds: (before) => this.overflow.wantsFeeding(before),
    });
    const { bursts } = this.debounce;
    this.delays = new LaneDelays(options, this.parts, this.orderChange, {
      take: (delivery) => this.debounce.takeBurst(delivery),
      isFull: () => this.debounce.stopsReading || this.overflow.stopsReading,
      put: (delivery, burst) => bursts.add(delivery, burst),
    });
    this.bound = new FailureBound(options, position);
    rules.add(this.overflow, this.debounce, this.delays, this.bound, this.orderChange);
    budget.exempt = () => order.lines.held.size + bursts.rows + this.delays.recalled.size;
    if (row === undefined) journal.rowMoved();
  }

  /** The unfinished deliveries, in any order. */
  get deliveries(): Iterable<Delivery> {
    return this.contents.deliveries;
  }

  // Reading

  /** Whether the catch-up reader may give the lane more events. */
  get wantsMore(): boolean {
    return !this.reading.halted && this.reading.hasRoomToCatchUp;
  }

  /** Whether the lane is too full to keep getting events from the live reader. */
  get overflows(): boolean {
    return this.reading.overflows;
  }

  /**
   * The estimated memory that the lane uses to read far ahead of its deliveries, or to debounce
   * many keys. It counts against the quota `look_ahead_bytes`.
   */
  get lookAheadBytes(): number {
    return Math.max(this.reading.lookAheadBytes, this.debounce.bursts.lookAheadBytes);
  }

  /** Takes an event from the live or the catch-up reader. */
  offer(offer: Offer, readAt: number): void {
    if (this.overflow.isOn) this.overflow.offer(offer, readAt);
    else this.admit(offer, readAt);
  }

  /** Adds a pending record from Postgres: one that was stored earlier, or a user's manual retry. */
  restore(stored: PendingRecord, readAt: number, liveOffset = this.options.liveOffset): void {
    const { deliveries } = this.contents;
    const present = deliveries.find(stored);
    if (present?.state === 'deferring') this.delays.reenter(present);
    this.contents.restore(stored, readAt);
    this.overflow.restored(stored);
    this.bound.note(stored);
    const delivery = deliveries.find(stored);
    if (delivery !== undefined && stored.lease === undefined) this.delays.admit(delivery);
    if (delivery?.isActive && delivery.isResend) this.reading.holdIfEarly(delivery, liveOffset);
  }

  /**
   * Adds the row of a manual retry or a resend. If its key has `deferred` rows, the delivery may
   * have to leave memory again and wait behind them.
   */
  addManualRetry(stored: PendingRecord, readAt: number, liveOffset: number): void {
    const present = this.contents.deliveries.find(stored);
    const isNew = present === undefined || present.state === 'deferring';
    this.restore(stored, readAt, liveOffset);
    const delivery = this.contents.deliveries.find(stored);
    if (isNew && delivery?.isWaiting) this.delays.follow(delivery);
  }

  /**
   * Loads a `deferred` row back into memory. Such a row stands for an event that was evicted for a
   * long delay or backoff, and is now nearly due.
   * @returns false if its event is still in memory
   */
  recall(stored: PendingRecord, readAt: number): boolean {
    const delivery = this.delays.recall(stored, readAt);
    if (delivery && stored.requestedBy) this.retryNow(delivery, stored.requestedBy);
    return delivery !== undefined;
  }

  /**
   * If the former owner has held deliveries, holds them again, because the lane may still find
   * earlier events of their keys. Call this after the last `restore`.
   */
  restored(liveOffset: number): void {
    const { row } = this.options;
    // Only now is it known which of them have later events of their keys in memory.
    for (const each of this.deliveries)
      if (each.operationId !== null && each.isWaiting) this.delays.follow(each);
    if (row?.reason === 'filter' && row.fromOffset !== null)
      this.reading.holdAfter(row.fromOffset, liveOffset);
  }

  /** Records events that were gone before the lane could read them. */
  recordGap(gap: Gap): void {
    this.journal.gap(gap);
  }

  /**
   * Switches to catch-up reading. Waiting events without rows are dropped, and read again later.
   */
  goBehind(reason: BehindReason, liveOffset: number): void {
    this.reading.goBehind(reason, liveOffset);
  }

  canRejoin(liveOffset: number, readBefore: number): boolean {
    return this.reading.canRejoin(liveOffset, readBefore);
  }

  rejoin(liveOffset: number): void {
    this.position.rejoin(liveOffset);
    this.journal.rowMoved();
  }

  /**
   * Goes back in the log and reads again from `offset`, after a change of the filter or a
   * truncation of the log. Settled events before `settledBefore` are not delivered again, but later
   * ones may be.
   */
  jump(offset: number, reason: BehindReason, settledBefore: number): void {
    this.overflow.cut(settledBefore);
    if (settledBefore < Infinity) this.delays.readsAgain(settledBefore);
    this.reading.jump(offset, reason, settledBefore);
  }

  /** Whether `pass` may be called: the lane knows no unfinished event that it could not read again. */
  get mayPass(): boolean {
    const hasRows = [...this.contents.deliveries].some((each) => this.rows.has(each));
    return !hasRows && this.overflow.isEmpty && this.delays.keys.isEmpty && !this.halted;
  }

  /** Goes forward without reading, because a queue's consumer group has handled the events itself. */
  pass(offset: number, settled: SettledOffsets): void {
    this.reading.jump(offset, 'member', Infinity);
    this.position.formerlySettled = new FormerlySettled(settled);
  }

  /**
   * Notes that a newer filter applies from the offset `from` on. If the lane has already read
   * beyond that offset, also call `jump`, so that the new filter sees those events.
   */
  useFilter(filterRevision: number, from: number, liveOffset: number): void {
    if (filterRevision === this.position.filterRevision) return;
    this.position.filterRevision = filterRevision;
    this.overflow.cut(from);
    this.position.formerlySettled = this.position.formerlySettled?.before(from);
    this.journal.rowMoved();
    this.reading.holdAfter(from, liveOffset);
  }

  // Delivering

  /**
   * When the next backoff, delay or debounce ends, in Unix milliseconds. Undefined if no delivery
   * waits for one.
   */
  get nextDue(): number | undefined {
    const quietAt = this.debounce.nextDue;
    const due = this.order.nextDue;
    return quietAt === undefined ? due : Math.min(quietAt, due ?? Infinity);
  }

  /**
   * Whether a delivery is ready, or its backoff or delay has ended. Health reports use this to tell
   * whether work is waiting. Unlike `canTake`, it changes nothing and ignores `maxPending`.
   */
  hasReady(now: number): boolean {
    return this.order.size > 0 || (this.order.nextDue ?? Infinity) <= now;
  }

  /**
   * Lets deliveries go on whose wait for a changed filter or for a debounce is over. `next` calls
   * this too.
   */
  advance(now: number): void {
    this.order.releaseHeld();
    this.debounce.advance(now);
  }

  /** Whether `next` would return a delivery. */
  canTake(now: number): boolean {
    this.advance(now);
    return this.order.hasNext(now, true) || this.order.firstAllowed !== undefined;
  }

  /** Takes the next delivery to send. @param probe see `LaneOrder.next` */
  next(now: number, probe?: number): Delivery | undefined {
    this.advance(now);
    return this.order.next(now, probe);
  }

  /**
   * The offset of the delivery that `takeNewest` would take. The search for a probe uses it to
   * avoid trying the same event twice in a row.
   */
  get newestOffset(): number | undefined {
    return this.order.newest?.offset;
  }

  /**
   * Starts the delivery that became ready last, as a probe while the breaker is open. If the
   * receiver rejects only the older events, a new one shows that it is not down.
   */
  takeNewest(): Delivery | undefined {
    const { newest } = this.order;
    if (newest !== undefined) this.order.takeAll([newest]);
    return newest;
  }

  /**
   * If the lane is full, gives a running delivery a pending record. Otherwise events that the
   * receiver rejects could fill the lane's memory, and it would never read one that succeeds.
   */
  setAside(delivery: Delivery): void {
    if (this.overflows) this.rows.setAside(delivery);
  }

  /**
   * Prepares a checkpoint. Deliveries that were read before `readBefore` must stop holding back the
   * floor. They get a pending record, or the lane switches to catch-up reading and reads them again
   * later.
   */
  review(readBefore: number, liveOffset: number): void {
    const before = readBefore - this.debounce.rowDelayMs;
    this.orderChange.review();
    this.order.releaseHeld(true);
    this.debounce.review(before);
    this.delays.reviewRetries();
    this.overflow.review(before);
    this.reviewWaiting(before, liveOffset);
  }

  /**
   * Returns the lane's row if a new lane built from that row alone would behave like this lane, so
   * that this lane can be evicted from memory. Otherwise returns undefined.
   * @param floor the partition's stored floor
   */
  wholeRow(floor: number): LaneRow | undefined {
    const readsFrom = Math.min(floor, this.position.fromOffset ?? floor);
    const isWhole =
      this.checkpoints.isIdle && this.overflow.isEmpty && !this.contents.skipsFrom(readsFrom);
    return isWhole && this.delays.keys.isEmpty ? this.checkpoints.row(readsFrom) : undefined;
  }

  // Requests of users

  /**
   * Whether the lane has already applied a user's request to retry this event now. The owner may
   * load the same request more than once, and must apply it only once.
   */
  knowsRetry(position: Pick<Delivery, 'topicId' | 'offset'>, operationId: string): boolean {
    return this.contents.deliveries.find(position)?.requestedRetry?.operationId === operationId;
  }

  /** Lets a delivery skip the rest of its backoff, because a user requested a retry. */
  retryNow(position: Pick<Delivery, 'topicId' | 'offset'>, operationId: string): void {
    this.outcomes.retryNow(position, operationId);
    this.debounce.hurry(this.contents.deliveries.find(position));
  }

  /** Counts the deliveries against a `perTenant` or `perKey` that was just switched on. */
  applyLimits(): void {
    this.order.applyLimits(this.deliveries);
  }

  /** Applies the subscription's present settings to the deliveries that the lane has already. */
  applySettings(liveOffset: number): void {
    this.orderChange.apply(liveOffset);
    if (this.debounce.switchOn()) this.goBehind(this.position.reason ?? 'full', liveOffset);
    this.outcomes.reschedule();
    this.debounce.reschedule();
    this.overflow.trackAll();
  }

  get halted(): boolean {
    return this.reading.halted;
  }

  /** Stops sending and freezes the backoffs, because the subscription is paused or disabled. */
  halt(now: number, liveOffset: number): void {
    if (this.reading.haltedAt !== null) return;
    this.reading.haltedAt = now;
    this.goBehind('halted', liveOffset);
  }

  resume(now: number): void {
    if (this.reading.haltedAt === null) return;
    const byMs = Math.max(0, now - this.reading.haltedAt);
    this.reading.haltedAt = null;
    this.journal.rowMoved();
    this.outcomes.postponeRetries(byMs);
    this.delays.shifted();
  }

  /**
   * Restarts the waits that began before the clock went back
   * (docs/design/engine.md#a-clock-that-goes-back). A job's delay ends at a fixed time, so it does
   * not change.
   */
  followClock(now: number): void {
    this.debounce.followClock(now);
    for (const delivery of this.contents.deliveries) {
      if (this.rules.schedules(delivery) && delivery.isWaiting) continue;
      if (delivery.restartIfAhead(now) && delivery.isActive) this.restarted(delivery);
    }
  }

  // Steps that a subclass may replace

  /** Called after a delivery's wait was restarted because the clock went back. */
  protected restarted(delivery: Delivery): void {
    if (delivery.state === 'scheduled') this.order.wait(delivery, delivery.due!);
    this.rows.update(delivery);
  }

  /** Creates the delivery of an event, unless the event already has one or is settled. */
  protected add(offer: Offer, readAt: number): void {
    this.contents.offer(offer, readAt);
  }

  protected reviewWaiting(readBefore: number, liveOffset: number): void {
    this.reading.review(readBefore, liveOffset);
  }

  protected admit(offer: Offer, readAt: number): void {
    const { offset, recordKey, due = null, fault } = offer;
    const { delays, contents } = this;
    const mayFollow = delays.keys.mayHave(recordKey) && contents.isOrdered(recordKey);
    const mayLeave =
      (mayFollow || due !== null || fault !== undefined) && !contents.deliveries.at(offset);
    // The delivery may be evicted to a `deferred` row or be refused at once. A due time keeps it out
    // of the ready list, where removing it would be slow.
    this.add(mayLeave ? { ...offer, due: due ?? 0 } : offer, readAt);
    const delivery = mayLeave ? contents.deliveries.at(offset) : undefined;
    if (delivery?.isWaiting) {
      if (delivery.state !== 'scheduled') delivery.delayUntil(due);
      if (delays.follow(delivery)) return;
      delays.admit(delivery);
    }
    this.debounce.offered(offer);
  }
}

/** Where a lane begins: at its stored row, or else at the subscription's start. */
function positionOf(options: LaneSetup): LanePosition {
  const { row, startOffset, startEpoch, liveOffset } = options;
  const from = row === undefined ? startOffset : row.fromOffset;
  const { putEpoch, putAt, seek } = row ?? { putEpoch: startEpoch, putAt: startOffset, seek: 0 };
  const position = new LanePosition(
    from,
    row?.reason ?? 'start',
    liveOffset,
    putEpoch,
    putAt,
    seek,
  );
  position.filterRevision = row?.filterRevision ?? options.filterRevision;
  const settled = row === undefined ? options.startSettled : row.settled;
  if (settled != null) position.formerlySettled = new FormerlySettled(settled);
  return position;
}
