import { oneOwnerSetting } from '#kits/subscriptions/domain/one-owner.js';
import type { AttemptRecorder } from '#kits/telemetry/attempt-log/ports.js';
import type { AttemptFault, BehindReason } from '#model/deliveries/delivery-shapes.js';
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
import type { RetrySchedule } from '../core/retry-schedule.js';
import type { BulkPace } from './bulk-pace.js';
import type { DecodingServices } from './decoding.js';
import { DelayedEvents, type RecallServices } from './delayed-events.js';
import type { LaneOwner } from './lane-owner.js';
import { LimitWatch } from './limit-watch.js';
import type { AttemptCounter, DeliverableEvent, LoggedEvent, DeliveryPolicy } from './ports.js';
import type { LoadingLane, RecordLoader } from './record-loader.js';
import { SharedRate, type RateBuckets } from './shared-rate.js';
import { SubscriberTopic } from './subscriber-topic.js';

/** A partition that this process owns, as a subscriber uses it to reach its sleeping lane. */
export interface OwnedPartition extends Pick<LaneOwner, 'name' | 'topicId' | 'liveOffset'> {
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
  /** Undefined: the attempt log is switched off. */
  readonly recorder?: AttemptRecorder | undefined;
  readonly attemptCounter?: AttemptCounter;
  /** How many partitions a topic has; undefined: not known at present. */
  readonly partitionCount: (topic: string) => number | undefined;
  /** See `Assignment.of`. */
  readonly assignedOf: (topic: string) => readonly number[];
  /** The acquired partitions of a topic, by their numbers. */
  readonly ownedOf: (topic: string) => ReadonlyMap<number, OwnedPartition>;
  /** When this process last acquired a partition of a topic, monotonic; undefined: never. */
  readonly acquiredAt?: (topic: string) => number | undefined;
  readonly failureShareOf?: (uid: string) => FailureShare | undefined;
  /** The delivery kind adds its counters for metrics. */
  readonly countsOf?: (topic: string) => { superseded: number };
}

/** A lane, as its subscription uses it. */
export interface SubscriberLane extends LoadingLane {
  readonly lane: Lane;
  /** The subscription in the lane's topic. */
  readonly state: SubscriptionState;
  readonly owner: Pick<
    LaneOwner,
    'leaderEpochOf' | 'name' | 'topicId' | 'ownerEpoch' | 'liveOffset'
  >;
  /** Whether attempts may start: the lane is open, no handover stops it, and ownership is sure. */
  readonly mayDeliver: boolean;
  eventOf(delivery: Delivery): LoggedEvent;
  /**
   * Makes a delivery that starts now load its record again, if Kafka may have erased it.
   * @param now monotonic milliseconds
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

/** Queues or webhooks, as the engine knows them. It never asks for a kind's name. */
export interface DeliveryKind {
  /** Whether workers ask for the events. Then lanes catch up, and stay awake, only while they do. */
  readonly isPulled: boolean;
  createSubscriber(state: SubscriptionState, services: SubscriberServices): Subscriber;
}

/** How soon to check again for a change that wakes no subscriber, such as regained ownership. */
export const RECHECK_MS = 100;
const LONGEST_SLEEP_MS = 60_000;

/** One subscription in this process: its lanes, and the state that they share for delivering. */
export abstract class Subscriber {
  /** The conditions that stand before each attempt. */
  abstract readonly gate: Pick<Gate<never>, 'why' | 'since' | 'keepsAwake'>;
  readonly budget: PendingBudget;
  readonly topics = new Map<string, SubscriberTopic>();
  readonly groups: GroupLimits;
  readonly limitWatch: LimitWatch;
  readonly delayed: DelayedEvents;
  /** `PartitionLanes` counts them. Unlike `lanes`, this includes those that have stopped for a seek. */
  awakeLanes = 0;
  protected readonly lanes = new Set<SubscriberLane>();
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

  /** The longest time that one attempt can take. */
  abstract get attemptTimeoutMs(): number;

  /** Running attempts. */
  abstract get busy(): number;

  /** Whether its lanes should continue reading, because an event may be delivered soon. */
  abstract get mayRead(): boolean;

  /** The monotonic time before which no attempt may start. It may lie in the past. */
  abstract get waitsUntil(): number;

  /** Starts all deliveries that may start now. @returns whether it started any */
  abstract pump(): boolean;

  /** A user requested retries. */
  abstract retryNow(): void;

  /**
   * Starts a search for the events from an offset on that only a newer filter matches. Without this
   * method, the lane reads again from that offset, and may repeat events.
   */
  findMissed?(
    owned: SubscriberLane & { readonly owner: LaneOwner },
    from: number,
  ): { close(): void };

  /** A new lane has all its stored rows, and has not sent anything yet. */
  restored?(owned: SubscriberLane): void;

  /** Called before partitions move to another process. The handover stores changes made here. */
  beforeHandOver?(): Promise<void> | undefined;

  get state(): SubscriptionState {
    return this.current;
  }

  /** Whether a new subscriber would do as well as this one, so that this one may leave memory. */
  get maySleep(): boolean {
    if (this.awakeLanes > 0 || this.busy > 0) return false;
    return !this.gate.keepsAwake(this.services.clock.monotonicMs());
  }

  /** Whether none of its lanes may fall asleep at present, not even an idle one. */
  get keepsLanesAwake(): boolean {
    return this.delayed.hasRows;
  }

  /** Whether its sleeping lanes must wake before a handover, to tell the next owner something. */
  get wakesForHandOver(): boolean {
    return false;
  }

  get ordered(): boolean {
    return this.policy.ordered || this.debounce != null;
  }

  get ordering(): DeliveryPolicy['ordering'] {
    return this.policy.ordering;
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

  /** Set while its stored failures, or those of some of its tenants, fill their share. */
  get failureShare(): FailureShare | undefined {
    return this.services.failureShareOf?.(this.current.uid);
  }

  /** Whether the tenants of its events take turns. */
  get takesTurns(): boolean {
    return this.current.tenant === null;
  }

  get schedule(): RetrySchedule {
    return this.policy.schedule;
  }

  /** The schedule, if a change of it also applies to the retries that wait already. */
  get scheduleOfWaiting(): RetrySchedule | undefined {
    return this.schedule;
  }

  /** The partitions in which it has a lane, awake or asleep. */
  get partitions(): readonly PartitionName[] {
    const owners = [...this.topics.keys()].flatMap((each) => [
      ...this.services.ownedOf(each).values(),
    ]);
    const sleepers = owners.filter(({ lanes }) => lanes.sleepsAt(this.current.uid) !== undefined);
    return [...sleepers, ...Array.from(this.lanes, ({ owner }) => owner)].map(({ name }) => name);
  }

  /** Its lane in a partition, which wakes if it sleeps. */
  laneIn({ topic, partition }: PartitionName): SubscriberLane | undefined {
    return this.services.ownedOf(topic).get(partition)?.lanes.wake(this.current.uid);
  }

  /** See `DelayKeeper`. */
  keeps(_delivery: Delivery): boolean {
    return false;
  }

  /** Whether the subscription is paused or disabled. */
  get halted(): boolean {
    return this.current.status !== 'active';
  }

  /** Whether the lanes' readers may stop. `progressed` and `subscriptionChanged` restart them. */
  get mayStopReading(): boolean {
    return this.halted;
  }

  /** Whether it reports each change of a waiting delivery, so that checkpoints may skip its lane. */
  get wakesLanes(): boolean {
    return false;
  }

  /** Whether its receiver takes no events at present. */
  get isDown(): boolean {
    return false;
  }

  /** Whether it can send nothing for now. Its lanes may idle: they get `progressed` when that ends. */
  get sendsNothing(): boolean {
    return this.isDown;
  }

  /**
   * When an event may be delivered for the first time, Unix milliseconds; null: at once. A fault
   * says why its delay cannot be obeyed.
   */
  firstDue(_event: DeliverableEvent): number | AttemptFault | null {
    return null;
  }

  /** Whether the ends of its events are published. */
  get hasOutcomes(): boolean {
    return this.policy.hasOutcomes === true;
  }

  /** Describes the ends in a lane that is being built. Only a queue has outcomes. */
  outcomesOf?(owned: SubscriberLane): OutcomeOf;

  countSuperseded(topic: string): void {
    if (this.services.countsOf) this.services.countsOf(topic).superseded += 1;
  }

  createLane(options: LaneSetup): Lane {
    return new Lane(options);
  }

  attach(lane: SubscriberLane): void {
    this.lanes.add(lane);
  }

  /** This process has acquired a partition of the subscription. Its lane there may sleep. */
  partitionGained(): void {
    // The partition's former owner may have used the rate until now. Saved tokens would exceed it.
    this.rate.empty(this.services.clock.monotonicMs());
  }

  /** This process has let go of a partition of the topic, and has closed the lane there. */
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

  /** The clock has gone back. See `Lane.followClock`. */
  followClock(now: number): void {
    this.delayed.followClock();
    for (const { lane } of this.lanes) lane.followClock(now);
    this.proceed();
  }

  /** Stops everything, because the subscription was deleted or the process stops. */
  end(): void {
    clearTimeout(this.wakeTimer);
  }

  /** Unix milliseconds. */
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

  /** The partitions of all its topics; Infinity: their number is not known yet. */
  protected get totalPartitions(): number {
    let partitions = 0;
    for (const topic of this.topics.values()) {
      topic.partitionCount =
        this.services.partitionCount(topic.state.topic) ?? topic.partitionCount;
      partitions += topic.partitionCount;
    }
    return partitions;
  }

  /** Whether other processes may have partitions of its topics. */
  protected get isShared(): boolean {
    if (this.totalPartitions === Infinity) return true;
    for (const [name, { partitionCount }] of this.topics)
      if (this.services.assignedOf(name).length < partitionCount) return true;
    return false;
  }

  /**
   * Whether delivery must wait until this process has all partitions. Partitions that are added to
   * a topic later cause no new wait, because the same process gets them.
   */
  get awaitsPartitions(): boolean {
    this.isGathered ||= !this.needsOneOwner || !this.isShared;
    return !this.isGathered;
  }

  /** When the rate limit allows the next attempt. The attempt must then pass `takeShared`. */
  nextOfRate(now: number): number {
    const { maxPerSecond } = this.policy;
    this.rate.setRate(maxPerSecond, now);
    this.sharesRate = maxPerSecond !== null && this.isShared;
    return Math.max(this.rate.nextAt, this.sharesRate ? this.sharedRate.nextAt(now) : -Infinity);
  }

  /**
   * Counts attempts that have just started against the rate of all processes. Never rejects.
   * @returns how many of them may go on; undefined: all, at once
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

  /** Starts what may start, and lets the lanes read on. */
  proceed(): void {
    this.pump();
    for (const owned of this.lanes) owned.progressed();
  }
}
