import type { AttemptRecorder } from '#kits/telemetry/attempt-log/ports.js';
import type { AttemptFault, BehindReason } from '#model/deliveries/delivery-shapes.js';
import type { OrderRules } from '#model/subscriptions/flow-settings.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { inTopic, topicViews } from '#model/subscriptions/subscription-topics.js';
import type { PartitionName } from '../core/checkpoint.js';
import type { Delivery } from '../core/delivery.js';
import type { FailureShare } from '../core/failure-shares.js';
import type { Gate } from '../core/gate.js';
import { Lane, type LaneSetup } from '../core/lane.js';
import type { OutcomeOf } from '../core/lane/lane-journal.js';
import { PendingBudget } from '../core/lane/pending-budget.js';
import { GroupLimits } from '../core/limits/group-limits.js';
import { RateLimit } from '../core/limits/rate-limit.js';
import { oneOwnerSetting } from '../core/one-owner.js';
import type { RetrySchedule } from '../core/retry-schedule.js';
import type { BulkPace } from './bulk-pace.js';
import type { DecodingServices } from './decoding.js';
import { DelayedEvents, type RecallServices } from './delayed-events.js';
import type { LaneOwner } from './lane-owner.js';
import { LimitWatch } from './limit-watch.js';
import type {
  AttemptCounter,
  DeliverableEvent,
  LoggedEvent,
  DeliveryPolicy,
  RecordJudge,
} from './ports.js';
import type { ReadEvent } from './read-event.js';
import type { LoadingLane, RecordLoader } from './record-loader.js';
import { SharedRate, type RateBuckets } from './shared-rate.js';
import { SubscriberTopic } from './subscriber-topic.js';

/**
 * A partition that this process owns. A subscriber uses it to reach its lane there, even if that
 * lane has been evicted from memory.
 */
export interface OwnedPartition extends Pick<
  LaneOwner,
  'name' | 'topicId' | 'liveOffset' | 'mayDeliver'
> {
  /** See `PartitionOwner.leaveToMembers`. */
  leaveToMembers(uid: string): void;
  /** See `PartitionOwner`. */
  readonly unservedReason: string | undefined;
  /** See `LivePace`. */
  readonly pace: { readonly isAway: boolean; resume(): void };
  /** See `PartitionLanes`. */
  readonly lanes: {
    sleepsAt(uid: string): number | undefined;
    wakeIfBehind(uid: string): void;
    wake(uid: string): SubscriberLane | undefined;
  };
}

/** Services that all subscribers of a process share. */
export interface SubscriberServices extends DecodingServices, Omit<RecallServices, 'clock'> {
  readonly bulk: BulkPace;
  readonly buckets: RateBuckets;
  readonly records: RecordLoader;
  readonly schemas?: RecordJudge | undefined;
  /** Writes the attempt log. Undefined if that log is switched off. */
  readonly recorder?: AttemptRecorder | undefined;
  readonly attemptCounter?: AttemptCounter;
  /** Returns how many partitions a topic has, or undefined if that is not known at present. */
  readonly partitionCount: (topic: string) => number | undefined;
  /** See `Assignment.of`. */
  readonly assignedOf: (topic: string) => readonly number[];
  /** The acquired partitions of a topic, by their numbers. */
  readonly ownedOf: (topic: string) => ReadonlyMap<number, OwnedPartition>;
  /**
   * The monotonic time at which this process last acquired a partition of the topic, or undefined
   * if it never has.
   */
  readonly acquiredAt?: (topic: string) => number | undefined;
  readonly failureShareOf?: (uid: string) => FailureShare | undefined;
  /** A topic's counters for metrics, which the delivery kind supplies. */
  readonly countsOf?: (topic: string) => { superseded: number };
}

/** A lane (one subscription in one partition), as its `Subscriber` uses it. */
export interface SubscriberLane extends LoadingLane {
  readonly lane: Lane;
  /** The subscription's definition as it applies to the lane's topic. */
  readonly state: SubscriptionState;
  readonly owner: Pick<
    LaneOwner,
    'leaderEpochOf' | 'name' | 'topicId' | 'ownerEpoch' | 'liveOffset'
  >;
  /**
   * Whether attempts may start: the lane is open, no handover stops it, and this process is certain
   * to own the partition.
   */
  readonly mayDeliver: boolean;
  eventOf(delivery: Delivery): LoggedEvent;
  /**
   * Call this when a delivery starts. If its record has been in memory so long that Kafka may have
   * erased it, the record is dropped and must be loaded again, so that an erased event is not
   * delivered.
   * @param now monotonic milliseconds
   * @param alsoFailed whether to check this even for a delivery that has had a failed attempt
   */
  dropStaleRecord(delivery: Delivery, now: number, alsoFailed?: boolean): void;
  /** Counts a running attempt. A handover and a seek wait for its end. */
  attemptStarted(): void;
  attemptEnded(): void;
  deliveryEnded(): void;
  progressed(): void;
  goBehind(reason: BehindReason): void;
  subscriptionChanged(): void;
}

/**
 * Describes a delivery kind, queues or webhooks. The engine never depends on a kind's
 * name.
 */
export interface DeliveryKind {
  /**
   * Whether workers poll for the events. If so, lanes in catch-up reading read, and stay in memory,
   * only while workers are polling.
   */
  readonly isPulled: boolean;
  createSubscriber(state: SubscriptionState, services: SubscriberServices): Subscriber;
}

/**
 * How soon to check again for a change that subscribers are not notified of, such as this process
 * becoming sure of its ownership again.
 */
export const RECHECK_MS = 100;
const LONGEST_SLEEP_MS = 60_000;

/**
 * One subscription in this process. It holds the subscription's lanes (one for each owned
 * partition), and the state that they share: the filters, the rate and concurrency limits, the
 * budget for pending records, and the loading of delayed events. Each delivery kind extends it, and
 * implements `pump` to send events or hand them to workers.
 *
 * Limits apply to the whole subscription, but order and progress belong to a partition. So the
 * subscriber decides only how many attempts may start and which lane goes next, and the lane
 * decides which of its deliveries that is. If other processes own some of the partitions, they all
 * take `maxPerSecond` from one token bucket. Limits that cannot be shared in that way make the
 * subscriber wait until this process has all partitions.
 *
 * A process may know very many subscriptions, so an idle subscriber is evicted from memory (it
 * "sleeps"), and is built again from its definition when needed. `maySleep` must therefore be false
 * while the subscriber has any state that must not be lost.
 */
export abstract class Subscriber {
  /** The conditions that must be met before any attempt may start. */
  abstract readonly gate: Pick<Gate<never>, 'why' | 'since' | 'keepsAwake'>;
  readonly budget: PendingBudget;
  readonly topics = new Map<string, SubscriberTopic>();
  readonly groups: GroupLimits;
  readonly limitWatch: LimitWatch;
  readonly delayed: DelayedEvents;
  /**
   * How many of its lanes are in memory. `PartitionLanes` maintains the count. Unlike `lanes`, it
   * includes lanes that have stopped for a seek.
   */
  awakeLanes = 0;
  readonly lanes = new Set<SubscriberLane>();
  readonly rate: RateLimit;
  private readonly sharedRate: SharedRate;
  /** Whether this process has all partitions that the limits need. See `awaitsPartitions`. */
  private isGathered = false;
  private sharesRate = false;
  private wakeTimer: NodeJS.Timeout | undefined;
  private wakeAt = Infinity;

  constructor(
    private current: SubscriptionState,
    protected readonly services: SubscriberServices,
    burstMs?: number,
  ) {
    this.budget = new PendingBudget(services.maxPending);
    this.limitWatch = new LimitWatch(this, this.lanes, services);
    this.delayed = new DelayedEvents(this, this.lanes, services);
    this.useTopics();
    this.rate = new RateLimit(services.clock.monotonicMs(), burstMs);
    this.sharedRate = new SharedRate(current.uid, services, burstMs);
    const now = (): number => services.clock.monotonicMs();
    const wakeAt = (at: number): void => this.wake(at, now());
    this.groups = new GroupLimits({ tenant: current.tenant, burstMs, now, wakeAt });
  }

  protected abstract get policy(): DeliveryPolicy;

  /**
   * How long a new owner of a partition waits before it repeats an attempt that was running when
   * the last checkpoint was written. For webhooks, this is the longest time that one attempt can
   * take.
   */
  abstract get attemptTimeoutMs(): number;

  /** The number of running attempts. */
  abstract get busy(): number;

  /** Whether its lanes should continue reading, because an event may be delivered soon. */
  abstract get mayRead(): boolean;

  /** The monotonic time before which no attempt may start. It may lie in the past. */
  abstract get waitsUntil(): number;

  /** Starts all deliveries that may start now. @returns whether it started any */
  abstract pump(): boolean;

  /** Called after its lanes have received retries that a user wants to run now. */
  abstract retryNow(): void;

  /**
   * Starts a search, from an offset on, for the events that the former filter skipped and a newer
   * filter matches. If a kind lacks this method, the lane reads everything again from that offset,
   * and may repeat events.
   */
  findMissed?(
    owned: SubscriberLane & { readonly owner: LaneOwner },
    from: number,
  ): { close(): void };

  /** Called when a new lane has loaded its pending records, before it sends anything. */
  restored?(owned: SubscriberLane): void;

  /** Called before partitions move to another process. The handover stores changes made here. */
  beforeHandOver?(): Promise<void> | undefined;

  get state(): SubscriptionState {
    return this.current;
  }

  /**
   * Whether this subscriber may be evicted from memory, because a new one would behave the same.
   */
  get maySleep(): boolean {
    if (this.awakeLanes > 0 || this.busy > 0) return false;
    return !this.gate.keepsAwake(this.services.clock.monotonicMs());
  }

  /**
   * Whether all of its lanes must stay in memory at present, even the idle ones. By default they
   * must while some of its events wait in `deferred` rows, which the lanes will have to take back.
   */
  get keepsLanesAwake(): boolean {
    return this.delayed.hasRows;
  }

  /**
   * Whether its evicted lanes must be built again before a handover, so that they can store
   * something for the next owner, such as an open breaker.
   */
  get wakesForHandOver(): boolean {
    return false;
  }

  get ordered(): boolean {
    return this.policy.ordered || this.debounce != null;
  }

  get orderRules(): OrderRules {
    return this.policy;
  }

  get debounce(): DeliveryPolicy['debounce'] {
    return this.policy.debounce;
  }

  /** Whether the subscription has `perTenant`, `perKey` or `debounce`. */
  get hasFlowControl(): boolean {
    return this.groups.isOn || this.policy.debounce != null;
  }

  /** Whether the subscription's limits work only if one process owns all its partitions. */
  get needsOneOwner(): boolean {
    return oneOwnerSetting(this.policy, this.topics.size) !== undefined;
  }

  /**
   * Set while the stored failures of the subscription, or of some of its tenants, use half or more
   * of their share of the storage. Its `level` says whether new events must wait.
   */
  get failureShare(): FailureShare | undefined {
    return this.services.failureShareOf?.(this.current.uid);
  }

  /**
   * Whether tenants are served round-robin. They are if the subscription has no tenant of its own.
   * With priorities, deliveries need their tenant in any case, to find its overflow ranges.
   */
  get takesTurns(): boolean {
    return this.current.tenant === null || this.hasPriorities;
  }

  get hasPriorities(): boolean {
    return this.policy.priorities === true;
  }

  get schedule(): RetrySchedule {
    return this.policy.schedule;
  }

  /**
   * The retry schedule, if changing it also affects the retries that are already waiting. The
   * search for due retries in the store then applies it too. Undefined for queues, whose stored due
   * times are final.
   */
  get scheduleOfWaiting(): RetrySchedule | undefined {
    return this.schedule;
  }

  /** The partitions in which it has a lane, whether or not that lane is in memory. */
  get partitions(): readonly PartitionName[] {
    const owners = [...this.topics.keys()].flatMap((each) => [
      ...this.services.ownedOf(each).values(),
    ]);
    const sleepers = owners.filter(({ lanes }) => lanes.sleepsAt(this.current.uid) !== undefined);
    return [...sleepers, ...Array.from(this.lanes, ({ owner }) => owner)].map(({ name }) => name);
  }

  /** Returns its lane in a partition, and builds that lane again if it was evicted from memory. */
  laneIn({ topic, partition }: PartitionName): SubscriberLane | undefined {
    return this.services.ownedOf(topic).get(partition)?.lanes.wake(this.current.uid);
  }

  /**
   * Whether a waiting retry must stay in memory however long its backoff is, because it may be sent
   * before it is due. See `DelayKeeper`.
   */
  keeps(_delivery: Delivery): boolean {
    return false;
  }

  /** Whether the subscription is paused or disabled. */
  get halted(): boolean {
    return this.current.status !== 'active';
  }

  /** Whether the subscriber halts its lanes itself, because they must first save their backlog. */
  get haltsLate(): boolean {
    return false;
  }

  /**
   * Whether its lanes may stop their catch-up reading and become idle, because nothing would be
   * delivered anyway: it is paused or disabled, or no worker polls the queue. `progressed` and
   * `subscriptionChanged` restart them.
   */
  get mayStopReading(): boolean {
    return this.halted;
  }

  /** Whether new events of a partition would only join a long line. See `LivePace`. */
  hasBacklogIn(_partition: number): boolean {
    return false;
  }

  /**
   * Whether this subscriber reports every change of a waiting delivery to its lane's owner. Only
   * then may checkpoints skip a lane whose deliveries are all waiting.
   */
  get wakesLanes(): boolean {
    return false;
  }

  /**
   * Whether its receiver accepts no events at present, for example because the breaker is open. Its
   * lanes then get less memory, which leaves more for the healthy subscriptions.
   */
  get isDown(): boolean {
    return false;
  }

  /**
   * Whether it cannot send anything for now. Its lanes may then become idle, because they get a
   * call of `progressed` when sending can resume.
   */
  get sendsNothing(): boolean {
    return this.isDown;
  }

  /**
   * Returns the earliest time for an event's first attempt in Unix milliseconds, or null for no
   * delay. Returns a fault if the event asks for a delay that cannot be honored.
   */
  firstDue(_event: DeliverableEvent): number | AttemptFault | null {
    return null;
  }

  /** Why a record from the log becomes a dead letter without an attempt. A manual retry is not asked. */
  refusalOf({ record }: ReadEvent): AttemptFault | undefined {
    if (this.policy.ignoresSchemas) return undefined;
    return this.services.schemas?.refusalOf(record, this.current.tenant);
  }

  /** Whether an event is published to the queue's `outcomeTopic` whenever one of its jobs ends. */
  get hasOutcomes(): boolean {
    return this.policy.hasOutcomes === true;
  }

  /**
   * For a lane that is being built, returns the function that describes how a job ended, for the
   * `outcomeTopic`. Only queues implement this.
   */
  outcomesOf?(owned: SubscriberLane): OutcomeOf;

  countSuperseded(topic: string): void {
    if (this.services.countsOf) this.services.countsOf(topic).superseded += 1;
  }

  createLane(options: LaneSetup, _partition: number, _topic: string): Lane {
    return new Lane(options);
  }

  attach(lane: SubscriberLane): void {
    this.lanes.add(lane);
  }

  /**
   * Called when this process has acquired a partition of the subscription. The lane there may not
   * be in memory.
   */
  partitionGained(): void {
    // The partition's former owner may have used the rate until now. Saved tokens would exceed it.
    this.rate.empty(this.services.clock.monotonicMs());
  }

  /**
   * Called when this process has dropped a partition of the topic, and has closed the lane there.
   */
  partitionLost(_topic: string): void {
    this.delayed.outdate();
    this.isGathered = false;
  }

  detach(lane: SubscriberLane): void {
    this.lanes.delete(lane);
    this.delayed.outdate();
    lane.lane.limits.close();
  }

  update(state: SubscriptionState): void {
    this.current = state;
    this.isGathered = false;
    this.useTopics();
    this.useLimits();
    if (this.delayed.hasRows) this.delayed.lookAgain();
    for (const lane of this.lanes) lane.subscriptionChanged();
    this.pump();
  }

  /**
   * Called when the wall clock has gone back. Adjusts leases and retries, so that they do not wait
   * too long. See `Lane.followClock`.
   * @param now Unix milliseconds
   */
  followClock(now: number): void {
    this.delayed.followClock();
    for (const { lane } of this.lanes) lane.followClock(now);
    this.proceed();
  }

  /**
   * Stops everything, because the subscription was deleted, the subscriber is evicted from memory,
   * or the process stops.
   */
  end(): void {
    clearTimeout(this.wakeTimer);
  }

  /** The current time in Unix milliseconds. */
  protected get now(): number {
    return this.services.clock.now().getTime();
  }

  /** Applies the policy's `maxPerSecond`, `perTenant` and `perKey`. */
  protected useLimits(): void {
    this.rate.setRate(this.policy.maxPerSecond, this.services.clock.monotonicMs());
    const { isOn } = this.groups;
    this.groups.configure(this.policy);
    if (this.groups.isOn && !isOn) for (const { lane } of this.lanes) lane.applyLimits();
  }

  private useTopics(): void {
    for (const [name, { decoding }] of this.topics) {
      if (inTopic(this.current, name) !== undefined) continue;
      decoding.goOn();
      this.topics.delete(name);
    }
    for (const view of topicViews(this.current)) {
      const known = this.topics.get(view.topic);
      if (known !== undefined) known.update(view);
      else this.topics.set(view.topic, new SubscriberTopic(view, this.services));
    }
  }

  /** The number of partitions in all its topics, or Infinity if that is not known yet. */
  protected get totalPartitions(): number {
    let partitions = 0;
    for (const topic of this.topics.values()) {
      topic.partitionCount =
        this.services.partitionCount(topic.state.topic) ?? topic.partitionCount;
      partitions += topic.partitionCount;
    }
    return partitions;
  }

  /**
   * Whether other processes may have partitions of its topics, so that this process must share the
   * subscription's limits with them.
   */
  protected get isShared(): boolean {
    if (this.totalPartitions === Infinity) return true;
    for (const [name, { partitionCount }] of this.topics)
      if (this.services.assignedOf(name).length < partitionCount) return true;
    return false;
  }

  /**
   * Whether delivery must wait until this process has all partitions (see `needsOneOwner`).
   * Partitions that are added to a topic later cause no new wait, because the same process gets
   * them.
   */
  get awaitsPartitions(): boolean {
    this.isGathered ||= !this.needsOneOwner || !this.isShared;
    return !this.isGathered;
  }

  /**
   * The monotonic time at which the rate limit allows the next attempt. The attempt must then also
   * pass `takeShared`.
   */
  nextOfRate(now: number): number {
    const { maxPerSecond } = this.policy;
    this.rate.setRate(maxPerSecond, now);
    this.sharesRate = maxPerSecond !== null && this.isShared;
    return Math.max(this.rate.nextAt, this.sharesRate ? this.sharedRate.nextAt(now) : -Infinity);
  }

  /**
   * Counts attempts that have just started against the rate limit that all processes share. Never
   * rejects.
   * @returns how many of the attempts may continue, or undefined if all may continue without
   *   waiting
   */
  protected takeShared(count: number): Promise<number> | undefined {
    const { maxPerSecond } = this.policy;
    if (maxPerSecond === null || !this.sharesRate) return undefined;
    const { clock } = this.services;
    const startedAt = clock.monotonicMs();
    if (this.sharedRate.takeSpare(count, startedAt)) return undefined;
    return this.sharedRate.take(count, maxPerSecond).then((granted) => {
      for (let at = granted; at < count; at += 1) this.rate.refund(startedAt, clock.monotonicMs());
      return granted;
    });
  }

  /**
   * Sets a timer that calls `proceed`, unless an earlier timer is set.
   * @param at monotonic milliseconds; Infinity sets no timer
   * @param mono the present monotonic time
   */
  protected wake(at: number, mono: number): void {
    if (at === Infinity || (this.wakeTimer !== undefined && this.wakeAt <= at)) return;
    clearTimeout(this.wakeTimer);
    this.wakeAt = at;
    const inMs = Math.min(Math.max(1, Math.ceil(at - mono)), LONGEST_SLEEP_MS);
    this.wakeTimer = setTimeout(() => {
      this.wakeTimer = undefined;
      this.proceed();
    }, inMs).unref();
  }

  /** Starts the deliveries that may start now, and lets the lanes continue reading. */
  proceed(): void {
    this.pump();
    for (const owned of this.lanes) owned.progressed();
  }
}
