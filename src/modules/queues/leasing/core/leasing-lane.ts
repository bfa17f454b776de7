import type {
  EndedLease,
  KeptRecord,
  LeaseId,
  PendingRecord,
  ResultWrite,
} from '#engine/core/checkpoint.js';
import type { Delivery } from '#engine/core/delivery.js';
import { Lane, type LaneSetup } from '#engine/core/lane.js';
import type { LaneChanges } from '#engine/core/lane/lane-journal.js';
import type { LaneKind, Offer } from '#engine/core/lane/lane-options.js';
import { turnName, type MayGo } from '#engine/core/lane/turn.js';
import { type GroupedEvent, isUnique } from '#engine/core/order-key.js';
import type { AttemptFault } from '#model/deliveries/delivery-shapes.js';
import type { AckResult } from '#model/deliveries/lease-shapes.js';
import type { UnfinishedState } from '#model/deliveries/public-state.js';
import type { Priority } from '#model/events/priority.js';
import { isBlocked } from './job-counts.js';
import { LeaseEnds } from './lease-ends.js';
import { ofQueue, QueueDelivery } from './queue-delivery.js';
import { UniqueJobs } from './unique-jobs.js';
import { YoungLeases } from './young-leases.js';

/** Larger records do not stay in memory while they are leased or delayed. */
export const SMALL_BYTES = 2_048;
/**
 * The shortest time between two scans of the waiting deliveries. Otherwise the checkpoint of each
 * ack would scan the whole lane.
 */
const REVIEW_EVERY_MS = 50;

const queueKind: LaneKind = {
  reliesOnLog: true,
  hasDelays: true,
  mayCancel: true,
  isAlwaysOrdered: isUnique,
  manualRetriesFollowPolicy: true,
  keysWaitForCheckpoint: true,
  // A worker may have chosen the backoff in its nack, so a new retry schedule must not change it.
  keepsDueTimes: true,
  createDelivery: (origin) => new QueueDelivery(origin),
  // The records of blocked events would fill the lane, and keep other keys from being read.
  mayUnload: ({ state, bytes }) =>
    state === 'blocked' || (state === 'scheduled' && bytes > SMALL_BYTES),
};

type Position = Pick<QueueDelivery, 'topicId' | 'offset'>;

/** A lane has enough ready deliveries at this count, or when their records have this many bytes. */
export interface WantedReady {
  readonly count: number;
  readonly bytes: number;
}

/**
 * A queue's lane: it holds the unfinished jobs of one queue in one partition, and their running
 * leases. It chooses the job that a worker gets next, and tells each checkpoint what to store about
 * leases. A job's "row" is its pending record in Postgres. Most jobs end too quickly to get one.
 *
 * It promises more than a webhook's lane: a job whose end is stored is never delivered again. That
 * includes a job that was acknowledged or cancelled before the lane read it, and one that the lane
 * reads again for a changed filter. The next job of an ordered key waits until the end of the
 * previous one is stored, so that a crash cannot bring the earlier job back after the later one. To
 * keep writes small, the lane copies an event's record into its row only for a dead letter. Other
 * rows rely on the log.
 *
 * The class is pure, so that simulations can test these promises with crashes. `LaneLeases` adds
 * the clock, the retry policy and the loading of records.
 */
export class LeasingLane extends Lane {
  readonly leases = new LeaseEnds();
  /** Called after each checkpoint that the lane has a part in, with the results that it has stored. */
  onStored: ((results: readonly ResultWrite[]) => void) | undefined;
  /** Whether workers ask for this lane's jobs. A consumer group may read its partition from Kafka. */
  isAsked = (): boolean => true;
  private readonly young: YoungLeases;
  private readonly unique: UniqueJobs;
  /**
   * Jobs that were acknowledged or cancelled before the lane read them. They stay here until their
   * `done` rows are stored.
   */
  private readonly acknowledged = new Set<QueueDelivery>();
  /** The rows that the checkpoint in progress deletes or marks as `done`. */
  private ending: readonly Position[] = [];
  private reviewedBefore = -Infinity;

  /**
   * @param onFault called for each event that becomes a dead letter without an attempt
   * @param wantedReady how many ready deliveries the current requests need
   * @param onDeadLetters called when a checkpoint has stored dead letters
   * @param onOutcomes called when a checkpoint has stored events for the queue's `outcomeTopic`
   * @param onMerged called when a checkpoint has stored that jobs were superseded by newer ones
   */
  constructor(
    options: LaneSetup,
    private readonly onFault: () => void,
    private readonly wantedReady: () => WantedReady,
    private readonly onDeadLetters: () => void,
    private readonly onOutcomes?: () => void,
    private readonly onMerged?: () => void,
  ) {
    super(options, queueKind);
    this.young = new YoungLeases(this.parts, options);
    this.unique = new UniqueJobs(this.parts, this.delays, options);
    this.rules.all.push(this.unique, {
      collect: (changes) => this.collectLeases(changes),
      stored: (changes) => this.stored(changes),
    });
  }

  /**
   * Whether the lane should read more of its backlog from the log. It does so even while the queue
   * is paused, so that users can count its jobs and look at them.
   */
  override get wantsMore(): boolean {
    if (this.position.isSearching || !this.reading.hasRoomToCatchUp) return false;
    return !this.hasEnoughReady && this.isAsked();
  }

  /**
   * Whether so many jobs are ready that reading further would not serve any worker sooner. Reading
   * too early is expensive: deliveries that wait long move to V8's old generation with Kafka's
   * responses, and only a full garbage collection frees those.
   */
  private get hasEnoughReady(): boolean {
    const { count, bytes } = this.wantedReady();
    const { readyCount, order, options } = this;
    const isEnough =
      readyCount >= Math.max(options.limits.catchUpReady, count) || order.readyBytes > bytes;
    const readsFar =
      this.contents.hasTenants || this.overflow.hasLevels || this.rules.readsAhead === 'records';
    return isEnough && !readsFar;
  }

  /**
   * The offsets of jobs that have ended in memory, while their rows may still show them as waiting.
   * A job list leaves these out until a checkpoint has updated their rows in `pending_records`.
   */
  get staleRows(): number[] {
    const rows = [...this.ending, ...this.journal.endingRows];
    return rows.filter((row) => !this.find(row)).map(({ offset }) => offset);
  }

  /** How many jobs have ended that the lane still has to pass in the log. */
  get endedAhead(): number {
    return Math.max(this.journal.doneCount, this.overflow.exceptions);
  }

  get readyCount(): number {
    return this.order.size;
  }

  /**
   * Whether the lane has reached its limit on debounced keys. It then cannot read further, which
   * workers are told as the reason for an empty response.
   */
  get cannotDebounce(): boolean {
    return this.debounce.bursts.isFull;
  }

  /**
   * Whether the lane is held up for a moment: it waits for a checkpoint, or for the search that
   * follows a change of its filter (see `rematch`). Jobs may become available right after that, so
   * a worker's request waits briefly instead of returning empty.
   */
  get isInterrupted(): boolean {
    return (
      this.position.isSearching || this.hasUnknownKeys || this.debounce.bursts.awaitsCheckpoint
    );
  }

  /**
   * Whether an event was acknowledged or cancelled before the lane read it, and that is not stored
   * yet. The next job of its key has to wait for the checkpoint, but the key is unknown, so all
   * jobs wait.
   */
  private get hasUnknownKeys(): boolean {
    return this.acknowledged.size > 0;
  }

  find(position: Position): QueueDelivery | undefined {
    const delivery = this.contents.deliveries.find(position);
    return delivery && ofQueue(delivery);
  }

  /**
   * The waiting and leased jobs with the states that users see, in any order, for counts, lists and
   * peeks. Duplicates of unique jobs are merged first, so that they appear only once.
   */
  *jobStates(now: number): IterableIterator<readonly [Delivery, UnfinishedState]> {
    this.unique.collapse();
    for (const delivery of this.contents.deliveries) {
      const state = this.stateOf(delivery, now);
      if (state !== undefined) yield [delivery, state];
    }
  }

  /**
   * The state of a job as users see it. Returns undefined if the job is ending, or if it is just
   * returning to memory and is still counted by its `deferred` row.
   */
  stateOf(delivery: Delivery, now: number): UnfinishedState | undefined {
    const { state, due, backoff } = delivery;
    if (state === 'running') return state;
    if (state === 'ready') return 'waiting';
    if (state !== 'scheduled' && !isBlocked(delivery)) return undefined;
    if ((due ?? 0) <= (backoff === null ? now : this.retryClock(now))) return 'waiting';
    // Jobs that are only in Postgres count by the same rule.
    return delivery.hasFailed || delivery.error !== null ? 'retrying' : 'delayed';
  }

  /** Whether `take` would return a delivery. */
  hasNext(now: number): boolean {
    this.advance(now);
    return !this.hasUnknownKeys && this.order.hasNext(now, false);
  }

  /**
   * Removes the next delivery from the waiting ones, for a worker. The caller then leases it or
   * puts it back.
   * @param onlyScheduled whether to take only jobs whose delay or backoff has ended, and no new
   *   ones
   * @param mayGo given if the queue has `priorities`
   */
  take(now: number, onlyScheduled: boolean, mayGo?: MayGo): QueueDelivery | undefined {
    this.advance(now);
    if (this.hasUnknownKeys) return undefined;
    const { order } = this;
    let delivery: Delivery | undefined;
    if (mayGo) delivery = order.nextByPriority(now, onlyScheduled, mayGo);
    else delivery = onlyScheduled ? order.nextScheduled(now) : order.next(now);
    return delivery && this.taken(delivery);
  }

  override takeNewest(): QueueDelivery | undefined {
    const delivery = this.hasUnknownKeys ? undefined : super.takeNewest();
    return delivery && this.taken(delivery);
  }

  private taken(delivery: Delivery): QueueDelivery {
    this.delays.dismiss(delivery);
    this.overflow.started(delivery);
    return ofQueue(delivery);
  }

  /**
   * Makes the jobs in memory that wait after a nack due, because an outage may have caused it. A
   * delay that the worker has chosen stays. If such an early attempt fails, it does not count, and
   * the job waits for the rest of its backoff. So workers that come and go kill no job sooner.
   */
  retryEarly(now: number): void {
    const nacked = [...this.deliveries]
      .map(ofQueue)
      .filter(({ endedLease, unhandledSince }) => endedLease?.by === 'nack' && !unhandledSince);
    this.outcomes.retryEarly(now, nacked);
  }

  /** Whether a tenant's job of this priority could start now, or is about to be read from the log. */
  hasWork(
    tenant: string | undefined,
    priority: Priority,
    now: number,
    liveOffset: number,
  ): boolean {
    return (
      this.order.hasWork(turnName(tenant, priority), now) ||
      this.overflow.feedsSoon(tenant, priority, liveOffset)
    );
  }

  get hasUniqueJobs(): boolean {
    return this.unique.readsAhead !== undefined;
  }

  /**
   * Takes the followers of `first`: the next jobs of its key, which the same worker will run after
   * it. They keep their positions in the key's order, so a follower that is put back waits for the
   * earlier jobs again.
   * @param mayFollow the list ends before the first job for which this returns false
   */
  takeFollowers(
    first: QueueDelivery,
    most: number,
    mayFollow: (delivery: QueueDelivery) => boolean,
  ): QueueDelivery[] {
    const taken: QueueDelivery[] = [];
    if (!first.keepsOrder || isUnique(first.orderKey) || this.order.firstOf(first) !== first)
      return taken;
    for (const each of this.order.followers(first)) {
      const next = ofQueue(each);
      if (taken.length === most || next.state !== 'blocked' || !next.keepsOrder) break;
      if (next.rowState === 'none' && this.rows.full) break;
      if (!mayFollow(next)) break;
      this.delays.dismiss(next);
      this.order.resume(next);
      taken.push(next);
    }
    return taken;
  }

  /** The jobs that were leased together with an earlier job of their key. See `takeFollowers`. */
  get leasedFollowers(): QueueDelivery[] {
    return this.leases.filter(({ lease }) => lease?.follows === true);
  }

  /** Whether later jobs of the same key wait for `delivery`. */
  hasFollowers(delivery: QueueDelivery): boolean {
    return this.order.followers(delivery).length > 0;
  }

  /**
   * Whether the rest of a response should come from the backlog of `other`, because this lane has
   * only retries that keep failing.
   * @param wanted how many more jobs fit into the response
   */
  givesWay(retry: Delivery, other: LeasingLane, wanted: number): boolean {
    if (other.readyCount < wanted || other.hasUnknownKeys || other.rows.full) return false;
    return this.readyCount === 0 && this.order.retryTurns.givesWay(retry, other.order);
  }

  /**
   * Whether a job that is due by `dueBy` (Unix milliseconds) waits for an earlier job of its key.
   * This helps to explain why a worker gets nothing although jobs are waiting.
   */
  hasBlocked(dueBy: number): boolean {
    // In an unordered queue, only a unique job can be blocked, by its duplicate. That is worth
    // reporting only if the lane cannot read further, in which case `dueBy` is Infinity.
    if (!this.options.ordered() && dueBy < Infinity) return false;
    for (const each of this.deliveries)
      if (each.state === 'blocked' && (each.due ?? 0) <= dueBy && !this.rules.schedules(each))
        return true;
    return false;
  }

  /**
   * Starts or extends the lease of a delivery that is `running`. `now` is in Unix milliseconds.
   */
  lease(delivery: QueueDelivery, id: LeaseId, now: number, forMs: number): void {
    const until = now + forMs;
    const followsNack = delivery.endedLease?.by === 'nack';
    delivery.setLease(id, until, now);
    this.leases.set(delivery, until);
    this.limits.occupy(delivery);
    this.young.started(delivery, followsNack);
    this.unloadLarge(delivery);
  }

  setProgress(delivery: QueueDelivery, progress: string): void {
    delivery.setProgress(progress);
    this.rows.keep(delivery);
  }

  /**
   * Gives each leased job a row in `pending_records`. Call it before the partition moves to another
   * process, which can learn of the leases only from Postgres.
   */
  storeLeases(): void {
    this.young.storeRetries(Infinity);
    for (const each of this.leases.filter(({ rowState }) => rowState === 'none'))
      this.rows.keep(each);
  }

  /**
   * Gives a waiting job its row now instead of within a second, if the budget allows it. The earlier
   * jobs of its key then need rows too.
   */
  storeWaiting(delivery: QueueDelivery): void {
    const { order, rows } = this;
    if (rows.has(delivery) || rows.full || order.held.has(delivery)) return;
    const line = [order.firstOf(delivery), ...order.followers(delivery)];
    const [first, ...others] = line
      .slice(0, line.indexOf(delivery) + 1)
      .filter((each) => each.isActive);
    if (first && !rows.has(first)) rows.keep(first);
    for (const each of others) rows.keepBlocked(each);
  }

  storeResult(write: ResultWrite): void {
    this.journal.result(write);
  }

  /**
   * Adds an ack's event for the queue's `outcomeTopic` to the next checkpoint. `LaneOutcomes` does
   * that for the other ways in which a job ends.
   */
  storeSuccess(delivery: Delivery, result: AckResult | null | undefined): void {
    this.journal.outcome(delivery, 'delivered', result);
  }

  /**
   * Ends one lease that has expired, and returns its job, or undefined if no lease has expired. The
   * caller decides whether the job is retried, released or made a dead letter.
   */
  takeExpired(now: number): QueueDelivery | undefined {
    const delivery = this.leases.take(now);
    if (delivery === undefined) return undefined;
    delivery.endLease();
    this.young.ended(delivery);
    return delivery;
  }

  /**
   * Makes a waiting delivery `running` again, with the attempt and expiry counts that it had
   * before its lease ended. The caller can then apply a worker's late `extend` or `nack` as usual.
   */
  undoEnd(delivery: QueueDelivery, ended: EndedLease): void {
    this.delays.dismiss(delivery);
    this.order.resume(delivery);
    delivery.undoEnd(ended);
  }

  /**
   * Ends a job's lease, or takes a waiting job out of the lane's order. This is the first step of
   * settling it: the caller must then finish the job, schedule it again or renew its lease.
   */
  withdraw(delivery: QueueDelivery): void {
    this.leases.delete(delivery);
    this.young.ended(delivery);
    if (delivery.lease === null) this.delays.dismiss(delivery);
    if (delivery.isMoving) this.delays.keys.returned(delivery);
    delivery.endLease();
    this.order.withdraw(delivery);
  }

  /**
   * Ends an acknowledged delivery. The next job of its key waits until a checkpoint has stored
   * that.
   */
  ack(delivery: QueueDelivery): void {
    this.withdraw(delivery);
    this.outcomes.delivered(delivery);
  }

  /**
   * Cancels a job. A waiting job ends at once. A leased job is only marked, and blocks its key
   * until the lease ends. Otherwise the key's next job would run at the same time.
   */
  cancel(delivery: QueueDelivery): 'cancelled' | 'cancelling' {
    if (delivery.lease === null) {
      this.endCancelled(delivery);
      return 'cancelled';
    }
    delivery.setLease({ ...delivery.lease, cancelled: true });
    this.rows.keep(delivery);
    return 'cancelling';
  }

  /** Like `ack`, but records the job as cancelled. */
  endCancelled(delivery: QueueDelivery): void {
    this.withdraw(delivery);
    this.outcomes.endEarly(delivery, 'cancelled');
  }

  /**
   * Returns a `running` delivery to the lane without counting an attempt: for example, its
   * worker released it, or its record could not be loaded. It normally gets its former position in
   * the order back, but a retry waits among the other due retries.
   * @param backoffMs how long the delivery waits after `due`, if it has a row
   */
  putBack(delivery: QueueDelivery, due: number, backoffMs = 0): void {
    if (delivery.state !== 'running') return;
    delivery.clearDue();
    delivery.backoff = null;
    this.limits.stop(delivery, true);
    this.outcomes.putBack(delivery, due + backoffMs, backoffMs === 0 && !delivery.isRetry);
    this.unique.entered(delivery);
    this.rows.update(delivery);
  }

  /**
   * Schedules the job's next attempt for `backoffMs` from now.
   * @param counts whether the failure uses up an attempt
   * @param isChosen whether the worker has asked for this backoff, so that nothing may shorten it
   */
  retryAfter(
    delivery: QueueDelivery,
    backoffMs: number,
    now: number,
    error: AttemptFault,
    counts = true,
    isChosen = false,
  ): void {
    const due = this.retryClock(now) + backoffMs;
    // The search for due rows returns a row without attempts as soon as `since` has passed. With an
    // earlier `since`, the job would be loaded and evicted from memory again and again.
    const since = counts ? due - backoffMs : due;
    this.outcomes.retry(delivery, { since, notBefore: isChosen ? due : null, due }, error, counts);
    if (!counts) this.unique.entered(delivery);
  }

  /**
   * Makes a waiting or `running` job a dead letter before a worker gets it, for example because
   * its delay is invalid. That does not count as an attempt, and gives its tenant and key their
   * rate-limit tokens back.
   * @param record the event's record, which the dead letter stores
   */
  refuse(delivery: QueueDelivery, record: KeptRecord, fault: AttemptFault): void {
    if (!delivery.isActive) return;
    this.limits.stop(delivery, true);
    this.withdraw(delivery);
    delivery.load(record);
    this.outcomes.deadLetter(delivery, fault, false);
    this.onFault();
  }

  /**
   * Whether the lane has yet to read an event that has no delivery in memory. A late ack or a
   * cancellation needs this to tell an unread job from one that has ended or was evicted.
   * @param event its tenant and key. Without them, an event that a limit has left in the log, in an
   *   overflow range, counts as settled.
   */
  waitsInLog({ topicId, offset }: Position, liveOffset: number, event?: GroupedEvent): boolean {
    if (topicId !== this.options.topicId) return false;
    return (event && this.overflow.has(event)) || !this.contents.isSettled(offset, liveOffset);
  }

  /**
   * Cancels a job whose event the lane has not read yet. As in `settleUnread`, the event gets a
   * `done` row, so the lane skips it later.
   */
  cancelUnread(position: Position, event?: GroupedEvent): void {
    this.journal.outcome(this.settleUnread(position.offset, event), 'cancelled');
    this.journal.endedEarly(position, 'cancelled');
  }

  /**
   * Applies a late ack of an event that the lane has not read yet, for example after a change of
   * owner. The event gets a `done` row, so the lane skips it later.
   */
  settleUnread(offset: number, event?: GroupedEvent): QueueDelivery {
    const { topicId } = this.options;
    const delivery = new QueueDelivery({
      topicId,
      offset,
      recordKey: null,
      tenant: event?.tenant,
      ordered: false,
      readAt: 0,
    });
    delivery.acknowledge();
    this.acknowledged.add(delivery);
    this.overflow.exclude(offset, event);
    this.contents.deliveries.add(delivery);
    this.rows.keep(delivery);
    return delivery;
  }

  /**
   * Stops the lane after a change of its filter, so that `MissedEvents` can search the log for
   * events at or after `from` that the lane skipped, but that the newer filter matches.
   */
  beginSearch(from: number, liveOffset: number): void {
    this.stopMatching(liveOffset);
    this.reading.holdAfter(from, liveOffset);
  }

  /**
   * Stops reading until `rematch`, because the queue's filter has changed for events that the lane
   * has already read. The search for missed events repeats this call until it returns true.
   * @returns whether `rematch` may follow now: all remaining deliveries have stored rows
   */
  stopMatching(liveOffset: number): boolean {
    this.position.isSearching = true;
    this.reading.goBehind('filter', liveOffset);
    this.reading.review(Infinity, liveOffset);
    return this.contents.withoutRow.size === 0 && !this.delays.keys.isRecalling;
  }

  /**
   * Resumes reading with a newer filter.
   * @param missed the sorted offsets of events that the lane has skipped, but that this filter
   *   matches
   */
  rematch(filterRevision: number, missed: readonly number[]): void {
    const from = this.position.lowestUnsettled ?? this.position.nextOffset;
    this.jump(Math.min(missed[0] ?? from, from), 'filter', Infinity);
    this.position.formerlySettled = this.position.formerlySettled?.without(missed);
    this.position.filterRevision = filterRevision;
    this.position.isSearching = false;
  }

  override canRejoin(liveOffset: number, readBefore: number): boolean {
    if (this.position.reason === 'member' && !this.isAsked()) return false;
    if (this.position.isSearching || this.rows.full) return false;
    return super.canRejoin(liveOffset, readBefore);
  }

  override applySettings(liveOffset: number): void {
    super.applySettings(liveOffset);
    this.young.applySettings();
  }

  /** See `UniqueJobs.keysToMerge`. */
  get keysToMerge(): Set<string> {
    return this.unique.keysToMerge;
  }

  /** See `UniqueJobs.successorOf`. */
  successorOf(job: Position & { readonly uniqueOrderKey?: string }): QueueDelivery | undefined {
    if (job.uniqueOrderKey === undefined || job.topicId !== this.options.topicId) return undefined;
    const successor = this.unique.successorOf(job.uniqueOrderKey, job.offset);
    return successor && ofQueue(successor);
  }

  override advance(now: number): void {
    super.advance(now);
    this.unique.collapse();
  }

  override review(readBefore: number, liveOffset: number): void {
    this.unique.collapse();
    this.young.storeRetries(readBefore);
    super.review(readBefore, liveOffset);
  }

  protected override restarted(delivery: QueueDelivery): void {
    if (delivery.lease !== null) this.leases.set(delivery, delivery.due!);
    super.restarted(delivery);
  }

  protected override admit(offer: Offer, readAt: number): void {
    super.admit(offer, readAt);
    this.unique.offered(offer);
  }

  protected override add(offer: Offer, readAt: number): void {
    this.young.readAgain(offer);
    const { offset, record, due, fault } = offer;
    const mayWait = due != null && this.contents.deliveries.at(offset) === undefined;
    super.add(offer, readAt);
    const delivery = mayWait ? this.find({ topicId: this.options.topicId, offset }) : undefined;
    if (delivery === undefined) return;
    if (fault !== undefined) this.refuse(delivery, record, fault);
    else this.unloadLarge(delivery);
  }

  /**
   * Brings a job into memory from its row in `pending_records`, as after a change of owner or a
   * manual retry. A stored lease continues, unless a seek came after it began.
   */
  override restore(stored: PendingRecord, readAt: number): void {
    const present = this.find(stored);
    // A user has resent the event, so the resend replaces the ack that is not stored yet.
    if (present?.state === 'acknowledged') this.endAcknowledged(present);
    super.restore(stored, readAt);
    const delivery = this.find(stored);
    const { lease, due, state } = stored;
    if (state === 'requested' && delivery?.lease === null) delivery.voidReceipts();
    // A resend's row has no lease. Write the running one, or a new owner would not continue it.
    if (state === 'requested' && delivery?.lease) this.rows.keep(delivery);
    if (state === 'queued' && delivery && isUnique(delivery.orderKey)) this.rows.pin(delivery);
    if (state !== 'active' || delivery === undefined || lease === undefined) return;
    if (stored.wasPacked) this.young.unpacked(delivery);
    const waits = delivery.state === 'scheduled' || delivery.state === 'blocked';
    const continues = waits && lease.seek === this.position.seek;
    if (lease.cancelled && !continues) return this.endCancelled(delivery);
    if (!continues && delivery.state === 'scheduled') this.order.wait(delivery, 0);
    if (!continues) return;
    this.order.resume(delivery);
    delivery.setLease(lease, due);
    this.leases.set(delivery, due ?? 0);
    this.limits.occupy(delivery);
  }

  /**
   * Ends a job's delay or backoff at a user's request. A running lease is left alone, and its
   * worker may still choose a backoff.
   */
  override retryNow(position: Position, operationId: string): void {
    const delivery = this.find(position);
    if (delivery?.requestedRetry?.operationId === operationId) return;
    if (delivery?.state === 'running') return this.journal.retryFailed(position, operationId);
    if (delivery?.due != null) delivery.reschedule(0);
    super.retryNow(position, operationId);
  }

  protected override reviewWaiting(readBefore: number, liveOffset: number): void {
    if (readBefore < this.reviewedBefore + REVIEW_EVERY_MS && !this.bound.overflows) return;
    this.reviewedBefore = readBefore;
    this.delays.reviewKeys(readBefore);
    super.reviewWaiting(readBefore, liveOffset);
  }

  private collectLeases(changes: LaneChanges): LaneChanges {
    this.ending = changes.ends;
    for (const [index, delivery] of changes.written.entries())
      Object.assign(changes.writes[index]!, ofQueue(delivery).storedLeases);
    return this.young.collect(changes, this.leases);
  }

  private stored({ writes, written, outcomes, earlyEnds, results }: LaneChanges): void {
    if (earlyEnds.some(({ cause }) => cause !== 'cancelled')) this.onMerged?.();
    if (outcomes.length > 0) this.onOutcomes?.();
    this.ending = [];
    if (writes.some(({ state }) => state === 'dead')) this.onDeadLetters();
    for (const delivery of written) {
      if (delivery.state !== 'acknowledged') continue;
      this.endAcknowledged(ofQueue(delivery));
      this.journal.end(delivery);
      this.contents.leaveToRow(delivery);
    }
    this.onStored?.(results);
  }

  private unloadLarge(delivery: QueueDelivery): void {
    if (delivery.bytes <= SMALL_BYTES) return;
    this.order.unload(delivery, delivery.summary ?? this.options.summarise(delivery));
  }

  /**
   * The time that the due times of retries are compared with. It stands still while the
   * subscription is paused.
   */
  private retryClock(now: number): number {
    return Math.min(now, this.reading.haltedAt ?? now);
  }

  private endAcknowledged(delivery: QueueDelivery): void {
    this.acknowledged.delete(delivery);
    this.contents.forget(delivery);
  }
}
