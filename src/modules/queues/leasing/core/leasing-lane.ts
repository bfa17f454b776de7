import type { AttemptFault } from '#kafka/contracts/delivery-shapes.js';
import type { EndedLease, LeaseId, PendingRecord } from '#shared/delivery/core/checkpoint.js';
import { Delivery } from '#shared/delivery/core/delivery.js';
import type { GroupedEvent } from '#shared/delivery/core/floods/flood.js';
import type { LaneChanges } from '#shared/delivery/core/lane/lane-journal.js';
import type { LaneKind, LaneOptions, Offer } from '#shared/delivery/core/lane/lane-options.js';
import { Lane } from '#shared/delivery/core/lane.js';
import { postpone } from '#shared/delivery/core/retry-schedule.js';
import { LaneDelays, type DelayKeeper } from './lane-delays.js';
import { LeaseEnds } from './lease-ends.js';
import type { MessageState } from './message-counts.js';
import { YoungLeases } from './young-leases.js';

/** Larger records do not stay in memory while they are leased or delayed. */
const SMALL_BYTES = 2_048;
/** Reviews are at least this far apart. Otherwise each ack's checkpoint would scan the lane. */
const REVIEW_EVERY_MS = 50;

/** This id sorts after every real lease, so an old receipt cannot acknowledge a redriven event. */
const REDRIVEN: LeaseId = { seek: 0, ownerEpoch: Infinity, number: 0 };

/**
 * A lane whose events workers lease. Unlike a webhook's lane, it never repeats an event whose end
 * is stored, a key waits until that end is stored, and only dead letters store their record. Pure.
 */
export class LeasingLane implements LaneKind {
  /** The lane that the shared engine runs. */
  readonly base: Lane;
  readonly reliesOnLog = true;
  readonly mayCancel = true;
  readonly redrivesFollowPolicy = true;
  readonly keysWaitForCheckpoint = true;
  /** A worker may have chosen the pause, so a changed schedule applies only to later ones. */
  readonly keepsDueTimes = true;
  isSearching = false;
  readonly delays: LaneDelays;
  readonly leases = new LeaseEnds();
  private readonly young: YoungLeases;
  /** Events that workers finished before the lane read them, until that is stored. */
  private readonly acknowledged = new Set<Delivery>();
  private reviewedBefore = -Infinity;
  /** The newest deferred offset at the last `keepOvertaken`, and how many were deferred since. */
  private overtaking = { from: 0, count: 0 };
  /** Whether an event became a dead letter although there was no room for its row. */
  private exceedsRows = false;
  /** Requested retries of `delayed` rows that are not recalled yet: operations by offset. */
  private readonly requested = new Map<number, string>();

  /**
   * @param onFault called for each event that becomes a dead letter when it is read
   * @param wantedReady how many ready deliveries the present requests need
   * @param onDeadLetters called when a checkpoint has stored dead letters
   */
  constructor(
    private readonly options: LaneOptions,
    private readonly keeper: DelayKeeper,
    private readonly onFault: () => void,
    private readonly wantedReady: () => number,
    private readonly onDeadLetters: () => void,
  ) {
    this.base = new Lane(options, this);
    this.delays = new LaneDelays(this.base, options, keeper);
    this.young = new YoungLeases(this.base, options);
  }

  /** A paused lane reads too, so users can count its events and look at them. */
  get wantsMore(): boolean {
    return !this.isSearching && this.base.reading.hasRoomToCatchUp && !this.hasEnoughReady;
  }

  /**
   * Whether reading further would give no worker a message sooner. Reading too early is expensive:
   * deliveries that wait long move to V8's old generation, where garbage collection costs more.
   */
  private get hasEnoughReady(): boolean {
    const enough = Math.max(this.options.limits.catchUpReady, this.wantedReady());
    const { order, contents } = this.base;
    return order.size >= enough && !contents.hasTenants && !order.bursts.isOn;
  }

  /** Whether the lane waits for a checkpoint or for `rematch` before it goes on. */
  get isInterrupted(): boolean {
    return this.isSearching || this.hasUnknownKeys || this.base.order.bursts.awaitsCheckpoint;
  }

  /** Whether an ack of an unread event is not stored yet. Its key is unknown, so all keys wait. */
  get hasUnknownKeys(): boolean {
    return this.acknowledged.size > 0;
  }

  /** Counts the events that wait to be delivered again, also those that are due already. */
  get scheduled(): number {
    return this.base.order.scheduled - this.delays.untried;
  }

  find(position: Pick<Delivery, 'topicId' | 'offset'>): Delivery | undefined {
    return this.base.contents.deliveries.find(position);
  }

  /** The unfinished deliveries, in any order. */
  *messageStates(now: number): IterableIterator<readonly [Delivery, MessageState]> {
    for (const delivery of this.base.contents.deliveries) {
      const { state, due, pause } = delivery;
      const isDue = (due ?? 0) <= (pause === null ? now : this.retryClock(now));
      if (state === 'in-flight') yield [delivery, 'leased'];
      else if (state === 'blocked' || state === 'deferring')
        yield [delivery, isDue ? 'blocked' : 'delayed'];
      else if (state === 'ready') yield [delivery, 'ready'];
      else if (state === 'retrying') yield [delivery, isDue ? 'ready' : 'delayed'];
    }
  }

  /** Takes the next delivery for a worker. @param onlyScheduled whether new events must wait */
  take(now: number, onlyScheduled: boolean): Delivery | undefined {
    const { order } = this.base;
    const delivery = onlyScheduled ? order.nextScheduled(now) : order.next(now);
    if (delivery?.due != null) this.delays.dismiss(delivery);
    return delivery;
  }

  /** Whether a delivery that is due by this time waits for an earlier one of its key. */
  hasBlocked(dueBy: number): boolean {
    if (!this.options.ordered()) return false;
    for (const { state, due, burst } of this.base.contents.deliveries)
      if (state === 'blocked' && burst === null && (due ?? 0) <= dueBy) return true;
    return false;
  }

  /** Starts or extends the lease of a taken delivery. @param until Unix milliseconds */
  lease(delivery: Delivery, id: LeaseId, until: number): void {
    delivery.lease = id;
    delivery.lastLease = id;
    delivery.endedLease = null;
    delivery.pause = null;
    delivery.due = until;
    this.leases.set(delivery, until);
    this.base.order.limits.occupy(delivery);
    this.young.started(delivery);
    this.unloadLarge(delivery);
    if (this.base.rows.has(delivery)) this.base.rows.keep(delivery);
  }

  /** Stores progress with a running lease, so that the next lease starts without it. */
  setProgress(delivery: Delivery, progress: string): void {
    delivery.lease &&= { ...delivery.lease, progress };
    this.base.rows.keep(delivery);
  }

  /** Returns a delivery whose lease has run out. The caller decides what becomes of it. */
  takeExpired(now: number): Delivery | undefined {
    const delivery = this.leases.take(now);
    if (delivery === undefined) return undefined;
    delivery.lease = null;
    this.young.ended();
    return delivery;
  }

  /** Saves the ended lease for `undoEnd`. Call it before the end is counted as an attempt. */
  noteEnd(delivery: Delivery, by: EndedLease['by']): void {
    const { lastLease: id, attempts, expiredLeases } = delivery;
    delivery.endedLease = id && { id, by, attempts, expiredLeases };
  }

  /**
   * Takes a waiting delivery and restores the counts from before its lease ended. The caller can
   * then apply a worker's late `extend` or `nack` as usual.
   */
  undoEnd(delivery: Delivery, { id, attempts, expiredLeases }: EndedLease): void {
    this.withdraw(delivery);
    delivery.lastLease = id;
    delivery.endedLease = null;
    delivery.attempts = attempts;
    delivery.expiredLeases = expiredLeases;
  }

  /** Ends the lease or the wait of a delivery. The caller decides what becomes of it. */
  withdraw(delivery: Delivery): void {
    this.leases.delete(delivery);
    this.young.ended();
    if (delivery.lease === null) this.delays.dismiss(delivery);
    delivery.lease = null;
    this.base.order.withdraw(delivery);
  }

  /** Ends an acknowledged delivery. Its key goes on once a checkpoint has stored that. */
  ack(delivery: Delivery): void {
    this.withdraw(delivery);
    this.base.outcomes.delivered(delivery);
  }

  /** Ends a waiting delivery. A leased one keeps its key and its places until its lease ends. */
  cancel(delivery: Delivery): 'cancelled' | 'cancelling' {
    if (delivery.lease === null) {
      this.endCancelled(delivery);
      return 'cancelled';
    }
    delivery.lease = { ...delivery.lease, cancelled: true };
    delivery.lastLease = delivery.lease;
    this.base.rows.keep(delivery);
    return 'cancelling';
  }

  /** Like `ack`, with the fate `cancelled`. */
  endCancelled(delivery: Delivery): void {
    this.withdraw(delivery);
    this.base.outcomes.endEarly(delivery, 'cancelled');
  }

  /**
   * Whether the lane knows every event that a `delayed` row may have to wait for.
   * @param unreadFrom the first offset that the filter has not seen yet
   */
  mayRecall(stored: PendingRecord, unreadFrom: number): boolean {
    if (stored.keySlot === undefined) return true;
    const isRead = stored.offset <= unreadFrom || stored.topicId !== this.options.topicId;
    return isRead && !this.isSearching && this.delays.keys.hasSeenAllBefore(stored);
  }

  /**
   * Brings a delayed event back from its row when it is nearly due, unless it is still in memory.
   */
  recall(stored: PendingRecord, readAt: number): void {
    if (this.find(stored) !== undefined) return;
    const delivery = this.base.contents.deliveryOf(stored, readAt);
    this.base.contents.add(delivery);
    this.delays.recall(delivery);
    if (stored.keySlot !== undefined) this.delays.keys.recall(delivery);
    const operationId = this.requested.get(delivery.offset);
    this.requested.delete(delivery.offset);
    if (operationId !== undefined) this.retryNow(delivery, operationId);
  }

  /**
   * Returns a taken delivery to the lane without counting an attempt: for example, its worker
   * released it, or its record could not be loaded.
   */
  putBack(delivery: Delivery, due: number): void {
    if (delivery.state !== 'in-flight') return;
    delivery.due = null;
    delivery.pause = null;
    this.base.order.limits.stop(delivery, true);
    this.base.outcomes.putBack(delivery, due);
    if (this.base.rows.has(delivery)) this.base.rows.keep(delivery);
  }

  /** Counts a failed attempt, and lets the event wait for `pauseMs`. */
  retryAfter(delivery: Delivery, pauseMs: number, now: number, error: AttemptFault): void {
    const since = this.retryClock(now);
    this.base.outcomes.retry(delivery, { since, notBefore: null, due: since + pauseMs }, error);
  }

  /**
   * Applies a late ack of an event that the lane has not read yet, for example after a change of
   * owner. The event gets a `done` row, so the lane skips it later.
   */
  settleUnread(offset: number, event?: GroupedEvent): void {
    const { topicId } = this.options;
    const delivery = new Delivery({ topicId, offset, recordKey: null, ordered: false, readAt: 0 });
    delivery.state = 'acknowledged';
    this.acknowledged.add(delivery);
    this.base.floods.exclude(offset, event);
    this.base.contents.deliveries.add(delivery);
    this.base.rows.keep(delivery);
  }

  /**
   * Stops reading until `rematch`, because a newer filter applies to events that it has read.
   * @returns whether `rematch` may follow now: all remaining deliveries have stored rows
   */
  stopMatching(liveOffset: number): boolean {
    this.isSearching = true;
    this.base.reading.goBehind('filter', liveOffset);
    this.base.reading.review(Infinity, liveOffset);
    return this.base.contents.withoutRow.size === 0 && !this.delays.keys.isRecalling;
  }

  /** Reads on with a newer filter. @param missed offsets that only it lets through, ascending */
  rematch(filterRevision: number, missed: readonly number[]): void {
    const from = this.base.position.lowestUnsettled ?? this.base.position.nextOffset;
    this.base.reading.jump(Math.min(missed[0] ?? from, from), 'filter', Infinity);
    this.base.position.formerlySettled = this.base.position.formerlySettled?.without(missed);
    this.base.reading.filterRevision = filterRevision;
    this.isSearching = false;
  }

  canRejoin(liveOffset: number, readBefore: number): boolean {
    if (this.isSearching || this.base.rows.full) return false;
    return this.base.reading.canRejoin(liveOffset, readBefore);
  }

  waitsForDelay(delivery: Delivery): boolean {
    const { delays, base } = this;
    return delays.isDistant(delivery) || delays.isDistant(base.order.firstOf(delivery));
  }

  onDropped(): void {
    this.delays.prune();
  }

  onLimited(delivery: Delivery): void {
    this.delays.limit(delivery);
  }

  onForget(delivery: Delivery): void {
    this.delays.keys.forget(delivery);
  }

  onCollected(changes: LaneChanges): LaneChanges {
    return this.delays.keys.collect(this.young.collect(changes, this.leases));
  }

  offer(offer: Offer, readAt: number): void {
    this.young.readAgain(offer);
    if (offer.fault !== undefined) return this.refuse(offer, offer.fault, readAt);
    const { keys } = this.delays;
    if (offer.due == null && !keys.mayHave(offer.recordKey))
      return this.base.contents.offer(offer, readAt);
    const delivery = this.offerScheduled(offer, readAt);
    if (delivery === undefined) return;
    this.unloadLarge(delivery);
    if (keys.takeFollower(delivery)) this.delays.defer(delivery);
    else this.delays.admit(delivery);
    if (delivery.state !== 'retrying') delivery.due = offer.due ?? null;
  }

  /** A stored lease continues, unless a seek came after it. */
  restore(stored: PendingRecord, readAt: number): void {
    const present = this.find(stored);
    // A user wants the event again.
    if (present?.state === 'acknowledged') this.endAcknowledged(present);
    if (present?.state === 'deferring') {
      this.delays.dismiss(present);
      this.delays.reenter(present);
    }
    this.base.contents.restore(stored, readAt);
    const delivery = this.find(stored);
    const { lease, due, state } = stored;
    if (state === 'redrive' && delivery?.lease === null) {
      delivery.lastLease = REDRIVEN;
      delivery.endedLease = null;
    }
    // The row of a resend must learn of a lease that is running.
    if (state === 'redrive' && delivery?.lease) this.base.rows.keep(delivery);
    if (state !== 'retry' || delivery === undefined) return;
    if (lease === undefined) return this.delays.admit(delivery);
    if (stored.wasPacked) this.young.unpacked(delivery);
    const waits = delivery.state === 'retrying' || delivery.state === 'blocked';
    const continues = waits && lease.seek === this.base.reading.seek;
    if (lease.cancelled && !continues) return this.endCancelled(delivery);
    if (!continues && delivery.state === 'retrying') this.base.order.wait(delivery, 0);
    if (!continues) return;
    this.base.order.resume(delivery);
    delivery.lease = lease;
    delivery.lastLease = lease;
    delivery.due = due;
    this.leases.set(delivery, due ?? 0);
    this.base.order.limits.occupy(delivery);
  }

  /** Ends a delay or a pause. A lease goes on, and its worker may still choose a pause. */
  retryNow(position: Pick<Delivery, 'topicId' | 'offset'>, operationId: string): void {
    const delivery = this.find(position);
    if (delivery?.requestedRetry?.operationId === operationId) return;
    if (delivery?.state === 'in-flight')
      return this.base.journal.retryFailed(position, operationId);
    if (delivery === undefined) this.requested.set(position.offset, operationId);
    else if (delivery.due !== null) delivery.due = 0;
    this.base.outcomes.retryNow(position, operationId);
  }

  review(readBefore: number, liveOffset: number): void {
    if (readBefore < this.reviewedBefore + REVIEW_EVERY_MS) return;
    this.reviewedBefore = readBefore;
    if (this.exceedsRows && this.base.position.followsLive)
      this.base.reading.goBehind('full', liveOffset);
    this.exceedsRows = false;
    this.delays.review(readBefore);
    this.base.reading.review(readBefore, liveOffset);
  }

  onStored(changes: LaneChanges): void {
    if (changes.writes.some(({ state }) => state === 'dead')) this.onDeadLetters();
    // The next row of a freed key may be due at any time.
    if (this.delays.keys.stored(changes)) this.keeper.deferred(0);
    for (const [index, delivery] of changes.written.entries()) {
      if (this.delays.stored(delivery, changes.writes[index]?.state)) this.endDeferred(delivery);
      if (delivery.state !== 'acknowledged') continue;
      this.endAcknowledged(delivery);
      this.base.journal.end(delivery);
      this.base.contents.leaveToRow(delivery);
    }
  }

  mayUnload({ state, bytes }: Delivery): boolean {
    // Blocked events would fill the window, and keep other keys from being read.
    return state === 'blocked' || (state === 'retrying' && bytes > SMALL_BYTES);
  }

  /**
   * Postpones retries by the time for which the subscription was paused. The ends of leases and the
   * delays before a first delivery do not move.
   */
  postponeRetries(byMs: number): void {
    for (const delivery of this.base.contents.deliveries) {
      if (delivery.state !== 'retrying' || delivery.pause === null) continue;
      delivery.pause = postpone(delivery.pause, byMs);
      this.base.order.wait(delivery, (delivery.due ?? 0) + byMs);
      this.base.rows.keep(delivery);
    }
  }

  /**
   * Offers an event, and keeps it out of the list of ready ones, from which a removal is slow.
   * @returns its new delivery; undefined: the lane knows the event already
   */
  private offerScheduled(offer: Offer, readAt: number): Delivery | undefined {
    const { contents } = this.base;
    const isKnown = contents.deliveries.at(offer.offset) !== undefined;
    contents.offer({ ...offer, due: offer.due ?? 0 }, readAt);
    return isKnown ? undefined : contents.deliveries.at(offer.offset);
  }

  /** Makes an event a dead letter without a delivery, unless the lane knows it already. */
  private refuse(offer: Offer, fault: AttemptFault, readAt: number): void {
    const delivery = this.offerScheduled(offer, readAt);
    if (delivery === undefined) return;
    this.withdraw(delivery);
    delivery.record = offer.record;
    this.base.outcomes.deadLetter(delivery, fault);
    delivery.attempts = 0;
    this.exceedsRows ||= this.base.rows.full;
    this.onFault();
  }

  /** Removes a deferred delivery from memory, because its row is stored now. */
  private endDeferred(delivery: Delivery): void {
    this.base.contents.leaveToRow(delivery);
    this.overtaking.count += 1;
    if (this.overtaking.count > this.options.limits.maxWaiting) this.keepOvertaken(delivery.offset);
  }

  /**
   * Gives rows to old ready events, so that the floor can pass them and the many deferred events
   * after them. Until it does, the lane remembers each deferred offset, and a new owner loads the
   * row of each.
   */
  private keepOvertaken(offset: number): void {
    for (const delivery of this.base.contents.withoutRow) {
      const isOvertaken = delivery.state === 'ready' && delivery.offset < this.overtaking.from;
      if (isOvertaken && !this.base.rows.full) this.base.rows.keep(delivery);
    }
    this.overtaking = { from: offset, count: 0 };
  }

  private unloadLarge(delivery: Delivery): void {
    if (delivery.bytes <= SMALL_BYTES) return;
    delivery.summary ??= this.options.summarise(delivery);
    this.base.order.unload(delivery);
  }

  /** This clock stands still while the subscription is paused. */
  private retryClock(now: number): number {
    return Math.min(now, this.base.reading.haltedAt ?? now);
  }

  private endAcknowledged(delivery: Delivery): void {
    this.acknowledged.delete(delivery);
    this.base.rows.count(-1);
    delivery.state = 'finished';
    this.base.contents.forget(delivery);
  }
}
