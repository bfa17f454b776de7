import type { PendingRecord } from '#engine/core/checkpoint.js';
import type { Delivery } from '#engine/core/delivery.js';
import { Lane, type LaneSetup } from '#engine/core/lane.js';
import type { LaneChanges } from '#engine/core/lane/lane-journal.js';
import type { LaneKind, Offer } from '#engine/core/lane/lane-options.js';
import { turnName, type MayGo } from '#engine/core/lane/turn.js';
import { isUnique } from '#engine/core/order-key.js';
import type { Priority } from '#model/events/priority.js';
import { JobOutcomes } from './job-outcomes.js';
import { JobStates } from './job-states.js';
import { ofQueue, QueueDelivery } from './queue-delivery.js';
import { RunningLeases, SMALL_BYTES } from './running-leases.js';
import { UniqueJobs } from './unique-jobs.js';
import { UnreadEnds } from './unread-ends.js';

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

/** What a lane asks and tells its queue. */
export interface LaneQueue {
  /** Whether workers ask for this lane's jobs. A consumer group may read its partition from Kafka. */
  isAsked(): boolean;
  /** How many ready deliveries the current requests need. */
  wantedReady(): WantedReady;
  /** A job has become a dead letter without an attempt. */
  refused(): void;
  /** Postgres has confirmed a checkpoint with these changes. */
  stored(changes: LaneChanges): void;
}

/**
 * A queue's lane: it holds the unfinished jobs of one queue in one partition, reads as far as
 * workers need, and chooses the job that a worker gets next. Its public parts do the rest. A job's
 * "row" is its pending record in Postgres. Most jobs end too quickly to get one.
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
  readonly leases: RunningLeases;
  readonly jobs: JobOutcomes;
  readonly unread: UnreadEnds;
  readonly unique: UniqueJobs;
  readonly states: JobStates;
  private reviewedBefore = -Infinity;

  constructor(
    options: LaneSetup,
    readonly queue: LaneQueue,
  ) {
    super(options, queueKind);
    const { parts, delays } = this;
    this.leases = new RunningLeases(parts, delays, options);
    this.unique = new UniqueJobs(parts, delays, options);
    this.jobs = new JobOutcomes(parts, this.leases, this.unique, () => queue.refused());
    this.unread = new UnreadEnds(parts, this.overflow, options.topicId);
    this.states = new JobStates(parts, this.unique, options);
    this.rules.add(this.unique, this.leases, this.states, this.unread, queue);
  }

  /**
   * Whether the lane should read more of its backlog from the log. It does so even while the queue
   * is paused, so that users can count its jobs and look at them.
   */
  override get wantsMore(): boolean {
    if (this.position.isSearching || !this.reading.hasRoomToCatchUp) return false;
    return !this.hasEnoughReady && this.queue.isAsked();
  }

  /**
   * Whether so many jobs are ready that reading further would not serve any worker sooner. Reading
   * too early is expensive: deliveries that wait long move to V8's old generation with Kafka's
   * responses, and only a full garbage collection frees those.
   */
  private get hasEnoughReady(): boolean {
    const { count, bytes } = this.queue.wantedReady();
    const { readyCount, order, options } = this;
    const isEnough =
      readyCount >= Math.max(options.limits.catchUpReady, count) || order.readyBytes > bytes;
    // The resend of a range keeps enough jobs ready, so the backlog must get a turn after each part.
    return isEnough && !this.readsFar && !order.endsWithResend;
  }

  /** Whether a later job may go before earlier ones, or merge with one. */
  private get readsFar(): boolean {
    const { contents, overflow, rules } = this;
    return contents.hasTenants || overflow.hasLevels || rules.readsAhead === 'records';
  }

  /** Whether a new job would only join a long line, so that the lane need not see it at once. */
  hasBacklog(liveOffset: number): boolean {
    const { position, readyCount, order, options } = this;
    if (position.followsLive || readyCount === 0 || this.readsFar || order.endsWithResend)
      return false;
    return readyCount + liveOffset - position.nextOffset >= options.limits.catchUpReady;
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
      this.position.isSearching || this.unread.stopsAll || this.debounce.bursts.awaitsCheckpoint
    );
  }

  find(position: Position): QueueDelivery | undefined {
    const delivery = this.contents.deliveries.find(position);
    return delivery && ofQueue(delivery);
  }

  /** Whether `take` would return a delivery. */
  hasNext(now: number): boolean {
    this.advance(now);
    return !this.unread.stopsAll && this.order.hasNext(now, false);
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
    if (this.unread.stopsAll) return undefined;
    const { order } = this;
    let delivery: Delivery | undefined;
    if (mayGo) delivery = order.nextByPriority(now, onlyScheduled, mayGo);
    else delivery = onlyScheduled ? order.nextScheduled(now) : order.next(now);
    return delivery && this.taken(delivery);
  }

  override takeNewest(): QueueDelivery | undefined {
    const delivery = this.unread.stopsAll ? undefined : super.takeNewest();
    return delivery && this.taken(delivery);
  }

  private taken(delivery: Delivery): QueueDelivery {
    this.delays.dismiss(delivery);
    this.overflow.started(delivery);
    return ofQueue(delivery);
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

  /**
   * Takes the followers of `first`: the next jobs of its key, which the same worker will run after
   * it. They keep their places in the key's line, so a follower that is put back waits for the
   * earlier jobs again.
   * @param mayFollow the list ends before the first job for which this returns false
   */
  takeFollowers(
    first: QueueDelivery,
    most: number,
    mayFollow: (delivery: QueueDelivery) => boolean,
  ): QueueDelivery[] {
    const taken: QueueDelivery[] = [];
    const line = this.order.lines.of(first.orderKey);
    if (!first.keepsOrder || isUnique(first.orderKey) || line?.members[0] !== first) return taken;
    for (let at = 1; at <= most && line.mayFollow(at); at += 1) {
      const next = ofQueue(line.members[at]!);
      if ((next.rowState === 'none' && this.rows.full) || !mayFollow(next)) break;
      this.delays.dismiss(next);
      this.order.resume(next);
      taken.push(next);
    }
    return taken;
  }

  /** Whether other jobs of its key are in memory. */
  hasFollowers(delivery: QueueDelivery): boolean {
    return this.order.lines.around(delivery).length > 1;
  }

  /**
   * Whether the rest of a response should come from the backlog of `other`, because this lane has
   * only retries that keep failing.
   * @param wanted how many more jobs fit into the response
   */
  givesWay(retry: Delivery, other: LeasingLane, wanted: number): boolean {
    if (other.readyCount < wanted || other.unread.stopsAll || other.rows.full) return false;
    return this.readyCount === 0 && this.order.retryTurns.givesWay(retry, other.order);
  }

  /**
   * Gives a waiting job its row now instead of within a second, if the budget allows it. The earlier
   * jobs of its key then need rows too.
   */
  storeWaiting(delivery: QueueDelivery): void {
    const { order, rows } = this;
    if (rows.has(delivery) || rows.full || order.lines.isHeld(delivery)) return;
    const line = order.lines.around(delivery);
    const [first, ...others] = line
      .slice(0, line.indexOf(delivery) + 1)
      .filter((each) => each.isActive);
    if (first && !rows.has(first)) rows.keep(first);
    for (const each of others) rows.keepBlocked(each);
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
    return this.contents.withoutRow.size === 0 && !this.delays.isRecalling;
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
    if (this.position.reason === 'member' && !this.queue.isAsked()) return false;
    if (this.position.isSearching || this.rows.full) return false;
    return super.canRejoin(liveOffset, readBefore);
  }

  override applySettings(liveOffset: number): void {
    super.applySettings(liveOffset);
    this.leases.young.applySettings();
  }

  override advance(now: number): void {
    super.advance(now);
    this.unique.collapse();
  }

  override review(readBefore: number, liveOffset: number): void {
    this.unique.collapse();
    this.leases.young.storeRetries(readBefore);
    super.review(readBefore, liveOffset);
  }

  protected override restarted(delivery: QueueDelivery): void {
    if (delivery.lease !== null) this.leases.ends.set(delivery, delivery.due!);
    super.restarted(delivery);
  }

  protected override admit(offer: Offer, readAt: number): void {
    super.admit(offer, readAt);
    this.unique.offered(offer);
  }

  protected override add(offer: Offer, readAt: number): void {
    this.leases.young.readAgain(offer);
    const { offset, record, due, fault } = offer;
    const mayWait = due != null && this.contents.deliveries.at(offset) === undefined;
    super.add(offer, readAt);
    const delivery = mayWait ? this.find({ topicId: this.options.topicId, offset }) : undefined;
    if (delivery === undefined) return;
    if (fault !== undefined) this.jobs.refuse(delivery, record, fault);
    else this.leases.unloadLarge(delivery);
  }

  /**
   * Brings a job into memory from its row in `pending_records`, as after a change of owner or a
   * manual retry. A stored lease continues, unless a seek came after it began.
   */
  override restore(stored: PendingRecord, readAt: number, liveOffset?: number): void {
    const present = this.find(stored);
    // A user has resent the event, so the resend replaces the ack that is not stored yet.
    if (present?.state === 'acknowledged') this.unread.forget(present);
    super.restore(stored, readAt, liveOffset);
    const delivery = this.find(stored);
    const { lease, due, state } = stored;
    if (state === 'requested' && delivery?.lease === null) delivery.voidReceipts();
    // A resend's row has no lease. Write the running one, or a new owner would not continue it.
    if (state === 'requested' && delivery?.lease) this.rows.keep(delivery);
    if (state === 'queued' && delivery && isUnique(delivery.orderKey)) this.rows.pin(delivery);
    if (state !== 'active' || delivery === undefined || lease === undefined) return;
    if (stored.wasPacked) this.leases.young.unpacked(delivery);
    const waits = delivery.state === 'scheduled' || delivery.state === 'blocked';
    const continues = waits && lease.seek === this.position.seek;
    if (lease.cancelled && !continues) return this.jobs.endCancelled(delivery);
    if (continues) this.leases.resume(delivery, lease, due);
    else if (delivery.state === 'scheduled') this.order.wait(delivery, 0);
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
}
