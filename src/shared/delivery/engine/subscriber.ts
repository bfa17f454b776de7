import type { AttemptFault, BehindReason } from '#kafka/contracts/delivery-shapes.js';
import { inTopic, topicViews } from '#kafka/contracts/subscription-topics.js';
import type { SubscriptionState } from '#kafka/contracts/subscriptions.contracts.js';
import { oneOwnerSetting } from '#shared/subscriptions/domain/one-owner.js';
import type { AttemptRecorder } from '#shared/telemetry/attempt-log/ports.js';
import type { Delivery } from '../core/delivery.js';
import { GroupLimits } from '../core/group-limits.js';
import type { LaneOptions } from '../core/lane-options.js';
import { Lane } from '../core/lane.js';
import { PendingBudget } from '../core/pending-budget.js';
import { RateLimit } from '../core/rate-limit.js';
import type { RetrySchedule } from '../core/retry-schedule.js';
import type { BulkPace } from './bulk-pace.js';
import type { DecodingServices } from './decoding.js';
import type { LaneOwner } from './lane-owner.js';
import { LimitWatch } from './limit-watch.js';
import type { DeliverableEvent, LoggedEvent, DeliveryLog, DeliveryPolicy } from './ports.js';
import type { LoadingLane, RecordLoader } from './record-loader.js';
import { SubscriberTopic } from './subscriber-topic.js';

/** Services that all subscribers of a process share. */
export interface SubscriberServices extends DecodingServices {
  readonly bulk: BulkPace;
  readonly records: RecordLoader;
  readonly log: DeliveryLog;
  /** Undefined: the attempt log is switched off. */
  readonly recorder?: AttemptRecorder | undefined;
  /** How many partitions a topic has; undefined: not known at present. */
  readonly partitionCount: (topic: string) => number | undefined;
  /** See `Assignment.of`. */
  readonly assignedOf: (topic: string) => readonly number[];
  readonly maxPending: number;
  /** The delivery kind adds its counters for metrics. */
  readonly countsOf?: (topic: string) => { superseded: number };
  /** Whether progress can be saved at present. */
  readonly saves: () => boolean;
  /** Saves the present state with the next write. @returns whether that succeeded */
  readonly save: () => Promise<boolean>;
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
  /** Whether this process is certain to own the partition. */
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

/** How soon to check again while this process does not know what it owns, or how much of a topic. */
export const RECHECK_MS = 100;
const LONGEST_SLEEP_MS = 60_000;

/** One subscription in this process: its lanes, and the state that they share for delivering. */
export abstract class Subscriber {
  readonly budget: PendingBudget;
  /** Its topics by name. */
  readonly topics = new Map<string, SubscriberTopic>();
  readonly groups: GroupLimits;
  readonly limitWatch: LimitWatch;
  protected readonly lanes = new Set<SubscriberLane>();
  protected readonly rate: RateLimit;
  private wakeTimer: NodeJS.Timeout | undefined;
  private wakeAt = Infinity;

  constructor(
    private current: SubscriptionState,
    protected readonly services: SubscriberServices,
    burstMs?: number,
  ) {
    this.budget = new PendingBudget(services.maxPending);
    this.limitWatch = new LimitWatch(this, this.lanes, services.log);
    this.useTopics();
    this.rate = new RateLimit(services.clock.monotonicMs(), burstMs);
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
  abstract get readsOn(): boolean;

  /** Monotonic: until when the next attempt must wait, or had to. */
  abstract get waitsUntil(): number;

  /** Delivers everything that may be delivered now. @returns whether that was anything */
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

  get state(): SubscriptionState {
    return this.current;
  }

  get filters(): SubscriptionState['filters'] {
    return this.current.filters;
  }

  get ordered(): boolean {
    return this.policy.ordered || this.debounce != null;
  }

  get debounce(): DeliveryPolicy['debounce'] {
    return this.policy.debounce;
  }

  /** Whether it has `perTenant`, `perKey` or `debounce`. */
  get hasFlowControl(): boolean {
    return this.groups.isOn || this.policy.debounce != null;
  }

  /** Whether its limits hold only if one process owns all partitions of its topics. */
  get needsOneOwner(): boolean {
    return oneOwnerSetting(this.policy, this.topics.size) !== undefined;
  }

  /** Whether the tenants of its events take turns. */
  get takesTurns(): boolean {
    return this.current.tenant === null;
  }

  /** The limits under which floods start. Debouncing allows none, because it must see each event. */
  get floodLimits(): DeliveryPolicy | undefined {
    const { policy } = this;
    return (policy.perTenant ?? policy.perKey) && !policy.debounce ? policy : undefined;
  }

  get schedule(): RetrySchedule {
    return this.policy.schedule;
  }

  /** Whether the subscription is paused or disabled. */
  get halted(): boolean {
    return this.current.status !== 'active';
  }

  /** Whether its lanes need not read before it calls their `progressed` or `subscriptionChanged`. */
  get rests(): boolean {
    return this.halted;
  }

  /**
   * When an event may be delivered for the first time, Unix milliseconds; null: at once. A fault
   * says why its delay cannot be obeyed.
   */
  firstDue(_event: DeliverableEvent): number | AttemptFault | null {
    return null;
  }

  countSuperseded(topic: string): void {
    if (this.services.countsOf) this.services.countsOf(topic).superseded += 1;
  }

  createLane(options: LaneOptions): Lane {
    return new Lane(options);
  }

  attach(lane: SubscriberLane): void {
    this.lanes.add(lane);
  }

  detach(lane: SubscriberLane): void {
    this.lanes.delete(lane);
    lane.lane.order.limits.close(lane.lane.contents.deliveries);
  }

  /** Applies a change of the subscription. */
  update(state: SubscriptionState): void {
    this.current = state;
    this.useTopics();
    this.useLimits();
    for (const lane of this.lanes) lane.subscriptionChanged();
    this.pump();
  }

  /** Stops everything, because the subscription was deleted or the process stops. */
  end(): void {
    clearTimeout(this.wakeTimer);
  }

  /** Applies the policy's `perTenant` and `perKey`. */
  protected useLimits(): void {
    const { isOn, storesLeases } = this.groups;
    this.groups.configure(this.policy);
    for (const { lane } of this.lanes) {
      if (this.groups.isOn && !isOn) lane.order.applyLimits(lane.contents.deliveries);
      if (this.groups.storesLeases !== storesLeases) lane.journal.rowMoved();
    }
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

  /** The share of its topics' partitions whose lanes it has; 0: their number is not known yet. */
  protected get share(): number {
    let partitions = 0;
    for (const topic of this.topics.values()) {
      topic.partitionCount =
        this.services.partitionCount(topic.state.topic) ?? topic.partitionCount;
      partitions += topic.partitionCount;
    }
    return Math.min(1, this.lanes.size / Math.max(1, partitions));
  }

  /**
   * When the rate limit allows the next attempt. Each process has a part of the rate: the share of
   * the partitions of all topics that it owns. So all processes together never exceed the rate.
   */
  protected nextOfRate(now: number): number {
    const { maxPerSecond } = this.policy;
    this.rate.setRate(maxPerSecond === null ? null : maxPerSecond * this.share, now);
    return this.rate.nextAt;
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

  protected proceed(): void {
    this.pump();
    for (const owned of this.lanes) owned.progressed();
  }
}
