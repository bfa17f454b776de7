import { setTimeout as pause } from 'node:timers/promises';

import type { Delivery } from '#engine/core/delivery.js';
import { Gate } from '#engine/core/gate.js';
import type { Lane, LaneSetup } from '#engine/core/lane.js';
import type { OutcomeOf } from '#engine/core/lane/lane-journal.js';
import { isUnique } from '#engine/core/order-key.js';
import type { LaneOwner } from '#engine/runtime/lane-owner.js';
import type { DeliverableEvent, DeliveryPolicies } from '#engine/runtime/ports.js';
import type { ReadEvent } from '#engine/runtime/read-event.js';
import { RECHECK_MS, Subscriber, type SubscriberLane } from '#engine/runtime/subscriber.js';
import type { DeliveryCounts } from '#kits/subscriptions/domain/delivery-counts.js';
import type { AwaitedEvents } from '#kits/subscriptions/waits/awaited-events.js';
import { WaitQueue } from '#lib/async/wait-queue.js';
import type { AttemptFault } from '#model/deliveries/delivery-shapes.js';
import type {
  QueueCounts,
  Demand,
  Hold,
  JobPosition,
  LeasedOffsets,
  ListQuestion,
  PartitionEpochs,
  Settlement,
  SettleResult,
} from '#model/deliveries/lease-shapes.js';
import type { KafkaWork } from '#model/deliveries/member-shapes.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { PullPolicy } from '../../domain/queue-policy.js';
import type { StoredStreak } from '../core/failure-streak.js';
import type { LaneListing } from '../core/lane-listing.js';
import { LeasingLane } from '../core/leasing-lane.js';
import { momentOf } from '../core/moment.js';
import { QueueBreaker } from '../core/queue-breaker.js';
import { holdOf, type QueueHold } from '../core/queue-hold.js';
import { isLastAttempt } from '../core/redelivery.js';
import { SeenWorkers } from '../core/seen-workers.js';
import { UnhandledBackoffs } from '../core/unhandled-backoffs.js';
import { Cancellations } from './cancellations.js';
import { DeferredDuplicates } from './deferred-duplicates.js';
import { describeEnds } from './describe-ends.js';
import { passHandled } from './follow-member.js';
import { isAmong, JobChooser } from './job-chooser.js';
import { LaneLeases, type LeasedRun } from './lane-leases.js';
import { LeaseCap, type LeaseCapServices } from './lease-cap.js';
import { leaseConditions, type LeasingQueue } from './lease-conditions.js';
import { MissedEvents } from './missed-events.js';
import {
  countsOf,
  listingsOf,
  locate,
  readyEventsOf,
  laneFactsOf,
  withDelayedRows,
} from './queue-contents.js';
import { QueueLanes } from './queue-lanes.js';
import { ALL_READY, CATCH_UP_MS, CHECK_AGAIN_MS, ReadDemand } from './read-demand.js';
import { RecentResults } from './recent-results.js';
import { Settling, type SettlingServices } from './settling.js';
import { shareBreakers, type StreakStore } from './share-breakers.js';
import { applyOptions, grantable, loadRecords, type Taken } from './taken.js';
import type { TopicEndServices } from './topic-end.js';

/** Services that all subscribers with workers share. */
export interface PullServices extends SettlingServices, TopicEndServices, LeaseCapServices {
  readonly policies: DeliveryPolicies<PullPolicy>;
  readonly counts: DeliveryCounts;
  readonly awaited?: AwaitedEvents;
  readonly streaks: StreakStore;
  /** Called when a subscription may have new stored dead letters, also those of a former owner. */
  readonly onDeadLetters?: (subscriptionUid: string) => void;
  /** Called when a checkpoint has stored events for a queue's `outcomeTopic`. */
  readonly onOutcomes?: (subscriptionUid: string) => void;
}

/** A response with at least this many jobs waits for `BulkPace`, so live events are not held up. */
const BULK_EVENTS = 32;
const LOAD_AGAIN_MS = 1_000;
/** The rate limit saves tokens this long, so one poll a second gets nearly the whole rate. */
const BURST_MS = 900;
/** A queue is stalled if it holds jobs back for this long, and hands out none meanwhile. */
const STALLED_AFTER_MS = 3_000;

/**
 * One queue in one process. It serves workers' requests from the queue's lanes, one for each
 * partition that this process owns, and answers counts, peeks and lists.
 *
 * It must keep leases within `concurrency` and the rate limit, and it chooses no job while
 * checkpoints cannot be saved. With `perTenant`, `perKey` or debounce, and for unique jobs, a lease
 * is stored before the worker gets its response, so that the partition's next owner knows of it.
 *
 * A response is built in two steps, because records may have to be loaded first. `JobChooser.take`
 * chooses the jobs. `give` then loads and leases them, and puts back those that it cannot lease.
 * Every change that could let a waiting request proceed calls `pump`. One timer covers the rest.
 */
export class PullSubscriber extends Subscriber {
  /** If a job's pending record has no lease, the partition's next owner may hand it out at once. */
  readonly attemptTimeoutMs = 0;
  /**
   * With Infinity, a lane leaves catch-up reading only once workers have taken all its ready jobs.
   */
  readonly waitsUntil = Infinity;
  readonly cancellations: Cancellations;
  readonly gate = new Gate<LeasingQueue, QueueHold>(leaseConditions, this);
  policy!: PullPolicy;
  private readonly all = new QueueLanes(this.state.uid, () =>
    this.services.ownedOf(this.state.topic),
  );
  private readonly awake = this.all.awake;
  readonly results: RecentResults;
  private readonly polls = new WaitQueue<Demand, readonly Taken[]>();
  private readonly watchers = new WaitQueue<PartitionEpochs | undefined, boolean>();
  private readonly chooser = new JobChooser(this, this.awake);
  readonly breaker = new QueueBreaker(Infinity, () => this.retryEarly());
  private readonly unhandled = new UnhandledBackoffs();
  private readonly settling: Settling;
  private readonly reading: ReadDemand;
  private readonly duplicates: DeferredDuplicates;
  /** Divides `concurrency` among partitions. It is undefined while no division is needed. */
  cap: LeaseCap | undefined;
  /** Since when the queue has held jobs back and handed out none, in Unix milliseconds. */
  private heldSince: number | undefined;
  private readonly workers = new SeenWorkers();

  constructor(
    state: SubscriptionState,
    protected override readonly services: PullServices,
  ) {
    super(state, services, BURST_MS);
    this.usePolicyOf(state);
    this.useLimits();
    const { budget, all: lanes, groups } = this;
    const queue = { uid: state.uid, budget, lanes, groups, pump: () => void this.pump() };
    this.results = new RecentResults(state.uid, lanes, services);
    this.delayed.lookAgain();
    const lacksLeases = (): boolean => this.lacksLeases;
    this.settling = new Settling({ ...queue, lacksLeases }, this.delayed, services);
    this.reading = new ReadDemand(this, lanes, services);
    this.duplicates = new DeferredDuplicates(queue, this.delayed, services);
    const { delayed, reading, duplicates } = this;
    this.cancellations = new Cancellations(queue, delayed, reading, duplicates, services);
  }

  /** How many jobs are leased, or chosen for a response and about to be leased. */
  get busy(): number {
    let count = this.chooser.taken;
    for (const { lane } of this.awake.values()) count += lane.leases.ends.size;
    return count;
  }

  /** With priorities, the lanes read also without workers, or an urgent job would be found late. */
  get mayRead(): boolean {
    return this.reading.until !== undefined || this.hasPriorities;
  }

  /** The lanes' catch-up reading stops while no worker asks. The next request starts it again. */
  override get mayStopReading(): boolean {
    return !this.mayRead;
  }

  override hasBacklogIn(partition: number): boolean {
    const leases = this.awake.get(partition);
    if (leases === undefined || this.hasPriorities || this.groups.isOn) return false;
    return leases.lane.hasBacklog(leases.owned.owner.liveOffset);
  }

  override get keepsLanesAwake(): boolean {
    const { decoding } = this.topics.get(this.state.topic)!;
    return this.all.isInUse || this.delayed.isRecalling || decoding.isWaiting;
  }

  override get scheduleOfWaiting(): undefined {
    return undefined;
  }

  override get maySleep(): boolean {
    return super.maySleep && this.mayStopReading && !this.keepsLanesAwake;
  }

  override get isDown(): boolean {
    return this.breaker.isOpen && this.breaker.isDown(this.services.clock.monotonicMs());
  }

  /** Its lanes must go on as usual while the breaker is open, because they supply the probes. */
  override get sendsNothing(): boolean {
    return false;
  }

  override keeps(delivery: Delivery): boolean {
    return this.breaker.keeps(delivery);
  }

  /** Whether `shareBreakers` has anything to do for this queue. */
  get sharesBreaker(): boolean {
    return this.breaker.needsSharing(this.now);
  }

  /** See `QueueBreaker.merge`. */
  mergeStreak(stored: StoredStreak | undefined): StoredStreak | undefined {
    const wasOpen = this.breaker.isOpen;
    const news = this.breaker.merge(stored, this.services.clock.monotonicMs());
    // The retries may block all keys, which would leave nothing to probe with.
    if (this.isDown) this.retryEarly();
    if (wasOpen || this.breaker.isOpen) this.proceed();
    return news;
  }

  private retryEarly(): void {
    for (const { lane } of this.awake.values()) lane.jobs.retryEarly(this.now);
  }

  /** Whether checkpoints can be saved at present. Otherwise workers get no events. */
  get saves(): boolean {
    return this.services.saves();
  }

  /** The partitions that the group has assigned to this process, ascending. */
  get assigned(): readonly number[] {
    return this.services.assignedOf(this.state.topic);
  }

  /** Whether each assigned partition has its lane. Otherwise some are still being acquired. */
  get isComplete(): boolean {
    return this.assigned.every((partition) => this.all.has(partition));
  }

  /**
   * The number of the topic's partitions, including those of other owners, or 0 if not known yet.
   */
  get partitionCount(): number {
    return this.services.partitionCount(this.state.topic) ?? 0;
  }

  /** Whether a worker could get an event now. */
  get isReady(): boolean {
    return this.chooser.canTake(this.now, this.services.clock.monotonicMs());
  }

  /** For a queue with a consumer group: the partitions in which a member could get a job now. */
  get readyIn(): PartitionEpochs | undefined {
    if (!this.policy.hasGroup) return undefined;
    const { now, mono } = momentOf(this.services.clock);
    const ready: Record<string, number> = {};
    for (const [partition, leases] of this.gate.allows(mono, now) ? this.awake : [])
      if (this.chooser.hasNext(leases, now)) ready[partition] = leases.lane.position.seek;
    return ready;
  }

  /**
   * Whether this process owns a partition, reads it and can save checkpoints. Otherwise the member
   * of a consumer group could not tell an outage from a partition without jobs.
   */
  serves(partition: number): boolean {
    const owner = this.services.ownedOf(this.state.topic).get(partition);
    return this.saves && owner?.mayDeliver === true && owner.unservedReason === undefined;
  }

  /** Takes what a member of the queue's consumer group has done on Kafka. */
  followMember({ partition, handled, counts }: KafkaWork): void {
    const { now, mono } = momentOf(this.services.clock);
    if (counts) this.breaker.workedAt(now - counts.succeededMsAgo, mono);
    const leases = handled && this.all.wake(partition);
    if (!leases || !passHandled(leases, handled)) return;
    this.reading.unask(partition);
    this.services.ownedOf(this.state.topic).get(partition)!.leaveToMembers(this.state.uid);
  }

  /**
   * Whether more jobs may be available in a moment, because partitions are still being acquired, or
   * lanes are still reading from the log or from Postgres. A request then waits briefly instead of
   * returning empty.
   */
  isReading(partitions?: PartitionEpochs): boolean {
    if (!this.isComplete || this.delayed.isRecalling || this.cap?.isCounting) return true;
    const reads = (leases: LaneLeases): boolean => isAmong(leases, partitions) && leases.catchesUp;
    return this.missed.length > 0 || [...this.awake.values()].some(reads);
  }

  /** The partitions whose paused reader may hide a job that a worker could get. */
  private get missed(): number[] {
    return this.all.paused.filter((partition) => !this.hasBacklogIn(partition));
  }

  override firstDue(event: DeliverableEvent): number | AttemptFault | null {
    // The delay counts from the event's timestamp, but a timestamp in the future must not lengthen
    // it.
    const since = (): number => Math.min(event.timestamp, this.now);
    const delayMs = this.policy.delayMsOf(event.event, since);
    if (typeof delayMs !== 'number') return delayMs;
    return delayMs > 0 && since() + delayMs > this.now ? since() + delayMs : null;
  }

  override createLane(options: LaneSetup, partition: number): Lane {
    const { services } = this;
    return new LeasingLane(options, {
      isAsked: () => !this.policy.hasGroup || this.reading.isAsked(partition),
      // Good jobs may lie behind many bad ones, and a probe can only be one that the lane has read.
      wantedReady: () => (this.isDown ? ALL_READY : this.reading.wantedReady),
      refused: () => void (services.counts.deadLetters += 1),
      stored: ({ writes, outcomes, earlyEnds, results }) => {
        // The checkpoint may have passed a requested retry to the successor of a merged job.
        if (earlyEnds.some(({ cause }) => cause !== 'cancelled')) services.readRetriesAgain();
        if (outcomes.length > 0) services.onOutcomes?.(this.state.uid);
        if (writes.some(({ state }) => state === 'dead')) services.onDeadLetters?.(this.state.uid);
        this.results.stored(partition, results);
      },
    });
  }

  override outcomesOf(owned: SubscriberLane): OutcomeOf {
    const policy = (): PullPolicy => this.policy;
    return describeEnds(owned, policy, () => this.now);
  }

  override findMissed(owned: SubscriberLane & { owner: LaneOwner }, from: number): MissedEvents {
    return new MissedEvents(owned, owned.lane as LeasingLane, this.state, from);
  }

  override attach(owned: SubscriberLane): void {
    super.attach(owned);
    const { services, state, breaker, unhandled, results } = this;
    const policy = (): PullPolicy => this.policy;
    const leases = new LaneLeases(owned, services, policy, state, breaker, unhandled, results);
    this.awake.set(owned.owner.name.partition, leases);
  }

  override detach(owned: SubscriberLane): void {
    super.detach(owned);
    this.unhandled.reset();
    // Also free the `perTenant` and `perKey` slots of running leases. Either a seek ends these
    // leases, or the lane that replaces this one restores them.
    owned.lane.limits.close(true);
    this.awake.delete(owned.owner.name.partition);
    this.results.closed(owned.owner.name.partition);
    this.all.closings += 1;
  }

  /**
   * Makes the queue look for the due `deferred` rows and the dead letters of a partition that this
   * process has gained. A subscriber that was dropped from memory while idle can miss this call.
   * That is harmless: its replacement starts without a `LeaseCap`, and searches for due rows
   * anyway.
   */
  override partitionGained(): void {
    super.partitionGained();
    this.breaker.outdate();
    // Count leases anew: another process may have owned all partitions, and leased without a cap.
    if (this.cap && this.all.partitions.length === 0) this.cap = undefined;
    this.delayed.lookAgain();
    this.services.onDeadLetters?.(this.state.uid);
    // An idle lane is not built when its partition is acquired, so it does not call `pump`. But
    // waiting workers may now be able to get jobs.
    if (this.mayRead) this.wake(0, this.services.clock.monotonicMs());
  }

  override partitionLost(topic: string): void {
    super.partitionLost(topic);
    this.all.closings += 1;
    this.endWaits();
  }

  override end(): void {
    super.end();
    this.endWaits();
  }

  /**
   * Before partitions move to another process, stores the leases of lanes that have more than their
   * share of `concurrency`, so that other owners can count them. It does the same for lanes with
   * followers (jobs leased together with an earlier job of their key), whose acks count only while
   * the owner knows their leases.
   */
  override beforeHandOver(): undefined {
    if (this.busy === 0) return;
    const part = this.isShared ? this.policy.concurrency / this.totalPartitions : Infinity;
    for (const { lane, owned } of this.awake.values()) {
      if (lane.leases.ends.size <= part && lane.leases.followers.length === 0) continue;
      lane.leases.storeAll();
      owned.progressed();
    }
  }

  override update(state: SubscriptionState): void {
    const { hasPriorities } = this;
    this.usePolicyOf(state);
    // Catch-up reading reads the waiting jobs again, with their priorities.
    if (hasPriorities !== this.hasPriorities)
      for (const owned of this.lanes) owned.goBehind('full');
    super.update(state);
    if (this.hasPriorities) this.all.wakeBehind();
  }

  retryNow(): void {
    this.breaker.probeNow();
    this.unhandled.reset();
    this.delayed.lookAgain();
    this.proceed();
  }

  /**
   * Leases jobs to a worker. Waits for the first job, and then adds as many ready ones as fit. A
   * request only for jobs to prefetch does not wait.
   * @returns an empty list if no job came in time, the signal was aborted, or the chosen jobs could
   *   not be leased after all
   */
  async receive(demand: Demand, signal?: AbortSignal): Promise<readonly LeasedRun[]> {
    this.workers.asked(demand.worker ?? '', this.services.clock.monotonicMs());
    let backlogs = 0;
    for (const leases of this.awake.values())
      if (isAmong(leases, demand.partitions) && leases.lane.readyCount > 0) backlogs += 1;
    this.reading.expect(demand, backlogs);
    this.reading.ask(demand.partitions, demand.waitMs);
    if (!this.reading.hasBegun) await this.reading.begin();
    const until = this.services.clock.monotonicMs() + CATCH_UP_MS;
    // It may get nothing while other workers could get jobs, so they must not wait behind it.
    if (demand.maxEvents === 0) {
      this.reading.readFor(0);
      const { now, mono } = momentOf(this.services.clock);
      return this.give(this.chooser.take(demand, now, mono) ?? [], demand, signal);
    }
    if (demand.isShortPoll) await this.reading.readToEnd(demand.maxEvents);
    for (let { waitMs } = demand; ; waitMs = CHECK_AGAIN_MS) {
      const turn = this.polls.wait(demand, waitMs, signal);
      this.reading.readFor(waitMs);
      const taken = await turn;
      if (taken !== undefined) return this.give(taken, demand, signal);
      if (signal?.aborted || !this.reading.catchesUp(until, demand.partitions)) return [];
    }
  }

  /**
   * Waits until a worker could get a job, but leases nothing. This serves callers that wait for
   * several queues or owners at once, and then ask the one that is ready.
   * @returns false if the time ran out first
   */
  async whenReady(waitMs: number, partitions?: PartitionEpochs): Promise<boolean> {
    this.workers.waitsUntil(this.services.clock.monotonicMs() + waitMs);
    const ready = this.watchers.wait(partitions, waitMs);
    this.reading.ask(partitions, waitMs);
    this.reading.readFor(waitMs);
    return (await ready) ?? false;
  }

  /** See `Settling.settle`. */
  settle(runs: readonly LeasedOffsets[], settlement: Settlement): Promise<readonly SettleResult[]> {
    // A busy worker does not ask for jobs, so a new owner may hear from it only when it extends a
    // lease. The lanes must still read, for the reasons in `ReadDemand.readsWhileBusy`.
    if (settlement.verb === 'extend' && this.mayStopReading && this.reading.readsWhileBusy)
      this.reading.readFor(0);
    const settle = () => this.settling.settle(runs, settlement);
    const isOutdated = this.breaker.mayBeOutdated(this.services.clock.monotonicMs());
    if (settlement.verb !== 'nack' || !isOutdated) return this.all.keepAwake(settle);
    if (!settlement.mayBeOutage && !runs.some((run) => this.hasLastAttempt(run)))
      return this.all.keepAwake(settle);
    // The job's fate may depend on an outage or a success that only another process, or an earlier
    // one, has seen.
    return this.all.keepAwake(() => shareBreakers(this.services.streaks, [this]).then(settle));
  }

  private hasLastAttempt({ lease: { partition, topicId }, offsets }: LeasedOffsets): boolean {
    const lane = this.awake.get(partition)?.lane;
    return offsets.some((offset) => {
      const job = lane?.find({ topicId, offset });
      return job !== undefined && isLastAttempt(job, this.policy);
    });
  }

  /**
   * Waits for a checkpoint that stores the current state of these partitions, by default of all
   * that this process owns.
   * @returns whether that succeeded
   */
  save(partitions = this.assigned): Promise<boolean> {
    const { topic } = this.state;
    return this.services.save(partitions.map((partition) => ({ topic, partition })));
  }

  /** Counts the unfinished events. @throws LogUnavailable, or an error of the store */
  async counts(): Promise<QueueCounts> {
    await this.reading.readAll();
    const queue = { lanes: this.all, budget: this.budget, groups: this.groups };
    const mustWait = this.isFull || this.breaker.isOpen;
    const counting = countsOf(queue, this.services.records, this.now, mustWait, this.hasPriorities);
    const counts = withDelayedRows(...(await Promise.all([counting, this.delayed.count()])));
    return { ...counts, ...this.workers.report(this.services.clock.monotonicMs()) };
  }

  /**
   * Why a worker would get nothing although jobs are waiting. Returns null if none is held back.
   * Each call also tracks for how long that has lasted, so that health can report a stalled queue.
   */
  hold(): Hold | null {
    const { now } = this;
    const mono = this.services.clock.monotonicMs();
    const isOpen =
      this.saves && !this.halted && (!this.chooser.canTake(now, mono) || this.breaker.isOpen);
    const facts = isOpen ? laneFactsOf(this.all, this.budget, now) : undefined;
    const hold =
      facts &&
      holdOf({
        ...facts,
        hasWaiting: facts.hasWaiting || this.delayed.hasDue,
        concurrency: this.policy.concurrency,
        running: this.busy,
        isBreakerOpen: this.breaker.isOpen,
        isAtPart: this.isAtPart(now),
        unmet: this.gate.why,
        storage: this.failureShare?.level,
      });
    this.heldSince = hold?.stalls ? (this.heldSince ?? now) : undefined;
    if (hold === undefined) return null;
    const since = this.heldSince ?? now;
    const stalledSince = now - since >= STALLED_AFTER_MS ? new Date(since).toISOString() : null;
    return { reason: hold.reason, message: hold.message, stalledSince };
  }

  /** Lists the events that wait for a worker, without leasing them. @throws like `counts` */
  async *peek(): AsyncGenerator<ReadEvent> {
    await this.reading.readAll();
    yield* readyEventsOf([...this.awake.values()], this.services.records, this.now);
  }

  /** The part of a job list that the lanes have in memory, with an entry for each partition. */
  async list(question: ListQuestion): Promise<LaneListing[]> {
    await this.reading.readAll();
    return listingsOf(this.all, question, this.now);
  }

  /**
   * Looks up the current status of each job in memory, which is newer than the one in Postgres. The
   * entry is null for a job that is not in memory.
   */
  locate(jobs: readonly JobPosition[]) {
    return locate(this.all, jobs, this.reading, this.services);
  }

  pump(): boolean {
    const { taken } = this.chooser;
    const moment = momentOf(this.services.clock);
    const { now, mono } = moment;
    for (const leases of this.awake.values()) leases.expire(moment);
    this.reading.expire(mono);
    this.results.expire(mono);
    this.groups.refill(mono);
    this.useCap();
    // Members ask for different partitions, so one that gets nothing says nothing about the next.
    const serve = this.policy.hasGroup ? 'serveAny' : 'serve';
    this.polls[serve]((demand) => this.chooser.take(demand, now, mono));
    this.watchers[serve]((partitions) => this.chooser.canTake(now, mono, partitions) || undefined);
    if (this.mayRead) {
      this.delayed.recall(now);
      for (const partition of this.missed) this.all.resume(partition);
    }
    this.duplicates.mergeNoted(mono);
    this.planWake(now, mono);
    return this.chooser.taken > taken;
  }

  /**
   * Serves waiting workers, and prompts the lanes to go on reading and storing their changes. It
   * skips lanes that have nothing to do, because otherwise empty polls would keep idle lanes in
   * memory.
   */
  override proceed(): void {
    this.pump();
    for (const owned of this.lanes) {
      const { position, checkpoints, overflow } = owned.lane;
      if (!position.followsLive || !checkpoints.isIdle || !overflow.isEmpty) owned.progressed();
    }
  }

  /** Ends the waiting polls and watches, so that their callers look for the next owner. */
  private endWaits(): void {
    this.polls.serve(() => []);
    this.watchers.serve(() => false);
  }

  private usePolicyOf(state: SubscriptionState): void {
    this.policy = this.services.policies.policyOf(state);
    const { breakerThreshold = Infinity } = this.policy;
    this.breaker.useThreshold(breakerThreshold, this.services.clock.monotonicMs());
    this.budget.maximum = this.policy.concurrency + this.services.maxPending;
    this.budget.reserved = this.policy.concurrency;
  }

  /**
   * Whether a partition's lane is still missing, although its leases count against the queue's
   * limits. No job may be leased until these leases are known.
   */
  get lacksLeases(): boolean {
    return this.needsOneOwner
      ? this.all.partitions.length < this.totalPartitions
      : this.groups.isOn && !this.isComplete;
  }

  private useCap(): void {
    // A partition that is still being acquired may have stored leases, like one of another owner.
    if (!this.mayRead || this.needsOneOwner || (!this.isShared && this.isComplete))
      return void (this.cap = undefined);
    const partitionCount = this.totalPartitions;
    const { concurrency } = this.policy;
    if (this.cap?.concurrency !== concurrency || this.cap.partitionCount !== partitionCount)
      this.cap = new LeaseCap(concurrency, partitionCount, this.services);
    if (this.cap.countAt < Infinity) void this.cap.refresh(this.state.uid, () => this.proceed());
  }

  /** Whether a lane is below its partition's share of `concurrency`. */
  hasRoomIn({ lane, taken }: LaneLeases): boolean {
    return this.cap === undefined || lane.leases.ends.size + taken < this.cap.value;
  }

  /** The share of `concurrency` that belongs to the partitions in this process. */
  get ownPart(): number {
    const { cap, policy, all } = this;
    return policy.concurrency * (cap ? all.partitions.length / cap.partitionCount : 1);
  }

  private isAtPart(now: number): boolean {
    const waits = (leases: LaneLeases): boolean =>
      !this.hasRoomIn(leases) && leases.lane.hasReady(now);
    return this.cap !== undefined && (this.isFull || [...this.awake.values()].some(waits));
  }

  private get isFull(): boolean {
    return this.busy >= this.ownPart;
  }

  private async give(
    taken: readonly Taken[],
    { leaseMs, maxBytes, maxEvents, ...holder }: Demand,
    signal?: AbortSignal,
  ): Promise<readonly LeasedRun[]> {
    const count = taken.reduce((sum, { deliveries }) => sum + deliveries.length, 0);
    const isBulk = count >= BULK_EVENTS;
    const mustStore =
      this.hasFlowControl ||
      taken.some(({ deliveries }) => deliveries.some(({ orderKey }) => isUnique(orderKey)));
    // If the leases must be stored, `whenStored` waits for `BulkPace` instead. Waiting here would
    // make the leases miss the checkpoint that stores the same request's acks.
    if (isBulk && !mustStore) await this.services.bulk.turn();
    const failed = await loadRecords(taken, maxBytes);
    const tokens = this.takeShared(count);
    let allowed = Math.min(tokens ? await tokens : count, applyOptions(taken, maxEvents));
    const { now } = this;
    const mono = this.services.clock.monotonicMs();
    const isWanted = !signal?.aborted && this.gate.stillAllows(mono, now);
    const given = taken.flatMap((ofLane) => {
      const { leases, deliveries, followers } = ofLane;
      const granted =
        isWanted && leases.owned.mayDeliver ? grantable(ofLane).slice(0, allowed) : [];
      const kept = new Set(granted.length === deliveries.length ? [] : granted);
      allowed -= granted.length;
      leases.taken -= deliveries.length;
      // Each delivery goes to the front of its lane, so going backwards keeps their order.
      for (const delivery of granted.length === deliveries.length ? [] : deliveries.toReversed())
        if (!kept.has(delivery))
          leases.lane.jobs.putBack(delivery, now, failed.has(leases) ? LOAD_AGAIN_MS : 0);
      return leases.grant(granted, now, leaseMs ?? this.policy.leaseMs, holder, followers);
    });
    this.chooser.taken -= count;
    if (given.length > 0 && !this.breaker.isOpen) this.heldSince = undefined;
    for (const { leases } of taken) leases.owned.deliveryEnded();
    this.pump();
    if (given.length === 0 && failed.size > 0) await pause(RECHECK_MS);
    if (!(mustStore || this.hasFlowControl) || given.length === 0) return given;
    return this.all.keepAwake(() => this.whenStored(given, isBulk));
  }

  /**
   * Holds back a worker's response until its leases are stored, so that the partition's next owner
   * keeps to the queue's limits. The ends of the jobs whose concurrency slots they took must be
   * stored too. If a lane was closed meanwhile, one of these ends may not be stored, so the leases
   * are released. The same happens if saving fails, or if a lease has already expired.
   */
  private async whenStored(
    runs: readonly LeasedRun[],
    isBulk: boolean,
  ): Promise<readonly LeasedRun[]> {
    const lanes = new Map(this.awake);
    const { closings } = this.all;
    const wasComplete = !this.lacksLeases;
    for (const { name } of runs) lanes.get(name.partition)?.unanswered.add(name.number);
    const leasedIn = [...new Set(runs.map(({ name }) => name.partition))];
    const isSaved = await this.save(this.hasFlowControl ? [...lanes.keys()] : leasedIn);
    if (isBulk) await this.services.bulk.turn();
    const isKept = this.all.closings === closings;
    const moment = momentOf(this.services.clock);
    const answered = runs.filter((run) => {
      const { name, endsAt, leaseMs } = run;
      const leases = lanes.get(name.partition);
      leases?.unanswered.delete(name.number);
      if (wasComplete && isSaved && isKept && (leaseMs === 0 || endsAt > moment.now)) return true;
      this.settling.takeBack(run, leases, moment);
      return false;
    });
    if (answered.length < runs.length) this.pump();
    return answered;
  }

  /**
   * Sets a timer that calls `pump` when time alone next changes something, for example when a lease
   * expires or a retry is due. All other changes call `pump` themselves.
   */
  private planWake(now: number, mono: number): void {
    const isAsked = this.polls.size + this.watchers.size > 0;
    let inMs = (this.reading.until ?? Infinity) - mono;
    const consider = (ms: number): void => {
      if (ms > 0) inMs = Math.min(inMs, ms);
    };
    if (this.mayRead) consider(this.delayed.recallAt - now);
    consider(this.duplicates.mergeAt - mono);
    if (this.cap)
      consider(this.cap.partitionCount === Infinity ? RECHECK_MS : this.cap.countAt - mono);
    // Health reports which of the `leaseConditions` stops the queue. Check them again even if no
    // worker is waiting, so that the report does not go stale.
    if (isAsked || this.gate.unmet) this.gate.allows(mono, now);
    if (isAsked && this.gate.unmet) consider(this.gate.until - mono);
    for (const { lane, owned } of this.awake.values()) {
      consider((lane.leases.ends.next ?? Infinity) - now);
      if (isAsked) consider(owned.mayDeliver ? (lane.nextDue ?? Infinity) - now : RECHECK_MS);
    }
    this.wake(mono + inMs, mono);
  }
}
