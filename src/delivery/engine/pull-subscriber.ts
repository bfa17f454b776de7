/** Long because it is the whole life of a lease: who waits, who gets an event, and how that ends. */
import type { AttemptFault } from '../../kafka/contracts/delivery-shapes.js';
import type { SubscriptionState } from '../../kafka/contracts/subscriptions.contracts.js';
import type { Delivery, LeaseId } from '../core/delivery.js';
import { DueHeap } from '../core/due-heap.js';
import { pauseAfter } from '../core/retry-schedule.js';
import type {
  Demand,
  LeasedEvent,
  LeaseName,
  LeaseReport,
  ReportResult,
  SeenEvent,
} from './leases.js';
import type { DeliverableEvent, DeliveryPolicies, PullPolicy } from './ports.js';
import { RecordMissing } from './record-loader.js';
import {
  DOUBT_MS,
  Subscriber,
  type SubscriberLane,
  type SubscriberServices,
} from './subscriber.js';

/** Services that all subscribers with workers share. */
export interface PullServices extends SubscriberServices {
  readonly policies: DeliveryPolicies<PullPolicy>;
  readonly deadLettered: (subscription: SubscriptionState) => void;
}

/** A delivery that was taken out of its lane for a worker. */
interface Taken {
  readonly owned: SubscriberLane;
  readonly delivery: Delivery;
}

/** A worker that waits for events. */
interface Poll {
  readonly demand: Demand;
  readonly end: (taken: readonly Taken[]) => void;
}

/** Lanes read ahead for this long after the last poll. */
const READ_ON_MS = 10_000;
/** A poll without waiting still waits while its lanes read events that the log already has. */
const CATCH_UP_MS = 1_000;
const LOOK_AGAIN_MS = 10;
const LOAD_AGAIN_MS = 1_000;
/** Larger records do not stay in memory while a worker has them: their row or the log has them. */
const SMALL_BYTES = 2_048;
/** The lease of a delivery that is about to become a dead letter. */
const DYING: LeaseId = { ownerEpoch: -1, number: -1 };

const EXPIRED: AttemptFault = {
  code: 'QUEUES.LEASE_EXPIRED',
  message: 'The worker did not report a result before its lease ended.',
};
const RETURNED: AttemptFault = {
  code: 'QUEUES.RETURNED',
  message: 'The worker returned the message.',
};

/** A subscription whose events workers ask for. */
export class PullSubscriber extends Subscriber {
  /** The leased deliveries of each lane, by the end of their leases. */
  private readonly leases = new Map<SubscriberLane, DueHeap<Delivery>>();
  private polls: Poll[] = [];
  /** Monotonic: when a worker last asked. */
  private polledAt = -Infinity;
  private lastLease = 0;
  private stopped = false;
  protected policy: PullPolicy;

  constructor(
    state: SubscriptionState,
    protected override readonly services: PullServices,
  ) {
    super(state, services);
    this.policy = services.policies.policyOf(state);
    this.budget.maximum = this.policy.maxOutstanding;
  }

  get attemptTimeoutMs(): number {
    return this.policy.leaseMs;
  }

  /** Events that workers have. */
  get busy(): number {
    let count = 0;
    for (const leases of this.leases.values()) count += leases.size;
    return count;
  }

  get readsOn(): boolean {
    const since = this.services.clock.monotonicMs() - READ_ON_MS;
    return !this.halted && (this.polls.length > 0 || this.polledAt > since);
  }

  /** The next worker that asks wakes the lanes. */
  override get rests(): boolean {
    return !this.readsOn;
  }

  get waitsUntil(): number {
    return this.nextOfRate(this.services.clock.monotonicMs());
  }

  /** How many events a worker could get now, how many wait for a time, and how many workers have. */
  get counts(): { readonly ready: number; readonly delayed: number; readonly leased: number } {
    const now = this.services.clock.now().getTime();
    const each = [...this.lanes].map(({ lane }) => lane.counts(now));
    const sum = (of: 'ready' | 'delayed'): number =>
      each.reduce((total, counts) => total + counts[of], 0);
    return { ready: sum('ready'), delayed: sum('delayed'), leased: this.busy };
  }

  /** An event's own delay counts before that of the subscription. */
  override firstDue({ event, timestamp }: DeliverableEvent): number | null {
    const own = Number(event.extensions['delayseconds'] ?? Number.NaN);
    const delayMs = own >= 0 ? Math.min(own * 1_000, LONGEST_DELAY_MS) : this.policy.delayMs;
    const due = timestamp + delayMs;
    return delayMs > 0 && due > this.services.clock.now().getTime() ? due : null;
  }

  override attach(lane: SubscriberLane): void {
    super.attach(lane);
    this.leases.set(lane, new DueHeap());
  }

  /** Its leases stay stored, and the next owner honours them. */
  override detach(lane: SubscriberLane): void {
    super.detach(lane);
    this.leases.delete(lane);
  }

  override update(state: SubscriptionState): void {
    this.policy = this.services.policies.policyOf(state);
    this.budget.maximum = this.policy.maxOutstanding;
    super.update(state);
  }

  /** Waiting events are due now. */
  retryNow(): void {
    this.goOn();
  }

  /** Ends all polls. */
  override end(): void {
    super.end();
    this.stopped = true;
    for (const poll of this.polls.splice(0)) poll.end([]);
  }

  /**
   * Leases events to a worker. Waits for the first one, and then gives all that are ready.
   * @returns none if none came in time, or the signal was aborted
   */
  async receive(demand: Demand, signal: AbortSignal): Promise<readonly LeasedEvent[]> {
    const begun = this.services.clock.monotonicMs();
    for (;;) {
      const taken = await this.poll(demand, begun, signal);
      if (taken.length === 0) return [];
      const given = await this.give(taken, demand, signal);
      // Otherwise, the log has lost these events, or they cannot be loaded now.
      if (given.length > 0 || signal.aborted) return given;
    }
  }

  /** The next events, which stay where they are. */
  async peek(count: number, signal: AbortSignal): Promise<readonly SeenEvent[]> {
    this.polledAt = this.services.clock.monotonicMs();
    this.goOn();
    const until = this.polledAt + CATCH_UP_MS;
    while (this.catchesUp && this.counts.ready < count && !signal.aborted) {
      if (this.services.clock.monotonicMs() > until) break;
      await new Promise((resolve) => setTimeout(resolve, LOOK_AGAIN_MS));
    }
    const seen: SeenEvent[] = [];
    for (const owned of this.lanes) {
      for (const delivery of owned.lane.peek(count - seen.length)) {
        if (delivery.record === undefined) continue;
        const { partition } = owned.owner.name;
        seen.push({ partition, offset: delivery.offset, event: owned.eventOf(delivery) });
      }
    }
    return seen;
  }

  /** Whether this process owns a partition, and may deliver its events. */
  owns(partition: number): boolean {
    return this.laneOf(partition)?.mayDeliver === true;
  }

  /** Applies what a worker says. The result counts once the engine has saved it. */
  async report(name: LeaseName, report: LeaseReport): Promise<ReportResult> {
    const owned = this.laneOf(name.partition);
    if (owned === undefined || !owned.mayDeliver) return 'elsewhere';
    const { lane } = owned;
    if (lane.seek !== name.seek) return 'outdated';
    const delivery = lane.find(name);
    if (delivery === undefined) return finishUnknown(owned, name, report);
    if (delivery.state === 'dying' || delivery.lease === DYING) return 'dead';
    if (delivery.state === 'settling') return 'settled';
    if (!this.isHeld(owned, delivery, name)) {
      if (report.verb !== 'ack') return 'ended';
      if (delivery.state === 'in-flight') return 'leased-again';
      lane.withdraw(delivery);
    }
    await this.apply(owned, delivery, name, report);
    owned.deliveryEnded();
    this.pump();
    return 'done';
  }

  pump(): boolean {
    if (this.stopped) return false;
    const now = this.services.clock.now().getTime();
    const mono = this.services.clock.monotonicMs();
    this.endLeases(now);
    let gives = false;
    while (!this.halted && this.polls[0] !== undefined) {
      const taken = this.take(this.polls[0].demand, now, mono);
      if (taken.length === 0) break;
      gives = true;
      this.polls.shift()?.end(taken);
    }
    this.planWake(now, mono);
    return gives;
  }

  private laneOf(partition: number): SubscriberLane | undefined {
    for (const owned of this.lanes) if (owned.owner.name.partition === partition) return owned;
    return undefined;
  }

  /** Waits until it is this worker's turn and there are events. */
  private poll(demand: Demand, begun: number, signal: AbortSignal): Promise<readonly Taken[]> {
    const { clock } = this.services;
    return new Promise((resolve) => {
      let timer: NodeJS.Timeout | undefined;
      const end = (taken: readonly Taken[]): void => {
        clearTimeout(timer);
        signal.removeEventListener('abort', giveUp);
        this.polledAt = clock.monotonicMs();
        resolve(taken);
      };
      const poll: Poll = { demand, end };
      const giveUp = (): void => {
        this.polls = this.polls.filter((other) => other !== poll);
        end([]);
      };
      const look = (): void => {
        const waited = clock.monotonicMs() - begun;
        const mayComeSoon = waited < CATCH_UP_MS && this.catchesUp;
        if (waited >= demand.waitMs && !mayComeSoon) return giveUp();
        timer = setTimeout(look, Math.max(demand.waitMs - waited, LOOK_AGAIN_MS));
      };
      if (signal.aborted || this.stopped) return resolve([]);
      signal.addEventListener('abort', giveUp, { once: true });
      this.polls.push(poll);
      this.goOn();
      if (this.polls.includes(poll)) look();
    });
  }

  /** Whether a lane must still read events that the log already has, or may not deliver yet. */
  private get catchesUp(): boolean {
    if (this.halted) return false;
    if (this.lanes.size === 0) return true;
    return [...this.lanes].some(
      ({ lane: { place, wantsMore }, owner, mayDeliver }) =>
        !mayDeliver || (!place.followsLive && place.nextOffset < owner.liveOffset && wantsMore),
    );
  }

  private take({ maxEvents, maxBytes }: Demand, now: number, mono: number): readonly Taken[] {
    const taken: Taken[] = [];
    let room = this.room;
    let bytes = 0;
    for (const owned of [...this.lanes]) {
      if (!owned.mayDeliver) continue;
      const before = taken.length;
      while (taken.length < maxEvents && bytes < maxBytes && mono >= this.nextOfRate(mono)) {
        const delivery = room > 0 ? owned.lane.next(now) : owned.lane.nextReturned(now);
        if (delivery === undefined) break;
        if (delivery.row === 'none') room -= 1;
        bytes += delivery.bytes;
        this.rate.started(mono);
        taken.push({ owned, delivery });
      }
      if (taken.length === before) continue;
      // Lanes take turns.
      this.lanes.delete(owned);
      this.lanes.add(owned);
    }
    return taken;
  }

  /** How many events may be leased that have no row yet. */
  private get room(): number {
    const { maxOutstanding } = this.policy;
    const most = maxOutstanding - this.budget.held;
    if (most > this.busy) return most - this.busy;
    let young = 0;
    for (const { lane } of this.lanes) young += lane.leasedWithoutRow;
    return most - young;
  }

  private async give(
    taken: readonly Taken[],
    { leaseMs, maxBytes }: Demand,
    signal: AbortSignal,
  ): Promise<readonly LeasedEvent[]> {
    if (taken.some(({ delivery }) => delivery.record === undefined)) {
      await Promise.all(taken.map((each) => this.load(each)));
    }
    const now = this.services.clock.now().getTime();
    const endsAt = now + (leaseMs ?? this.policy.leaseMs);
    const given: LeasedEvent[] = [];
    let bytes = 0;
    for (const { owned, delivery } of taken) {
      if (delivery.state !== 'in-flight' || delivery.record === undefined) continue;
      bytes += delivery.bytes;
      const fits = given.length === 0 || bytes <= maxBytes;
      const mayGive = fits && !signal.aborted && !this.halted && owned.mayDeliver;
      if (mayGive) given.push(this.lease(owned, delivery, endsAt));
      else this.putBack(owned, delivery, now);
    }
    this.pump();
    return given;
  }

  /** Loads a missing record. If that fails, the event vanishes or waits. */
  private async load({ owned, delivery }: Taken): Promise<void> {
    if (delivery.record !== undefined) return;
    try {
      await this.services.records.load(owned, delivery);
    } catch (error) {
      this.onLoadFailed(owned, delivery, error);
    }
  }

  private onLoadFailed(owned: SubscriberLane, delivery: Delivery, error: unknown): void {
    if (error instanceof RecordMissing) {
      owned.lane.vanish(delivery, error.reason);
      return owned.deliveryEnded();
    }
    const { id } = this.state;
    this.services.log.warn(`${id}: cannot load offset ${delivery.offset} yet: ${String(error)}`);
    this.putBack(owned, delivery, this.services.clock.now().getTime() + LOAD_AGAIN_MS);
  }

  private putBack(owned: SubscriberLane, delivery: Delivery, due: number): void {
    owned.lane.endLease(delivery, due);
    owned.deliveryEnded();
  }

  private lease(owned: SubscriberLane, delivery: Delivery, endsAt: number): LeasedEvent {
    const { offset, topicId, attempts } = delivery;
    const { ownerEpoch, name } = owned.owner;
    const number = (this.lastLease += 1);
    const event = owned.eventOf(delivery);
    this.hold(owned, delivery, { ownerEpoch, number }, endsAt);
    if (delivery.bytes > SMALL_BYTES) delivery.record = undefined;
    const place = { topicId, partition: name.partition, offset };
    const deliveryCount = attempts + 1;
    return {
      name: { ...place, seek: owned.lane.seek, ownerEpoch, number, deliveryCount },
      event,
      endsAt,
    };
  }

  private hold(owned: SubscriberLane, delivery: Delivery, id: LeaseId, endsAt: number): void {
    owned.lane.lease(delivery, id, endsAt);
    this.leases.get(owned)?.set(delivery, endsAt);
  }

  /**
   * Whether the worker still has the event. A lease that a former owner has stored continues when its
   * worker reports.
   */
  private isHeld(owned: SubscriberLane, delivery: Delivery, name: LeaseName): boolean {
    const { state, due, attempts, lease } = delivery;
    const { ownerEpoch, number, deliveryCount } = name;
    if (state === 'in-flight') return lease?.number === number && lease.ownerEpoch === ownerEpoch;
    const isStored = state === 'retrying' && ownerEpoch < owned.owner.ownerEpoch;
    if (!isStored || lease !== null || attempts + 1 !== deliveryCount) return false;
    if (due === null || due <= this.services.clock.now().getTime()) return false;
    owned.lane.withdraw(delivery);
    return true;
  }

  private async apply(
    owned: SubscriberLane,
    delivery: Delivery,
    { ownerEpoch, number }: LeaseId,
    report: LeaseReport,
  ): Promise<void> {
    const now = this.services.clock.now().getTime();
    if (report.verb === 'extend') {
      return this.hold(
        owned,
        delivery,
        { ownerEpoch, number },
        now + (report.leaseMs ?? this.policy.leaseMs),
      );
    }
    this.leases.get(owned)?.delete(delivery);
    switch (report.verb) {
      case 'ack':
        return owned.lane.delivered(delivery);
      case 'release':
        return owned.lane.endLease(delivery, now);
      case 'nack':
        return this.return(owned, delivery, RETURNED, report.delayMs);
      case 'reject':
        return this.bury(owned, delivery, { code: 'QUEUES.REJECTED', message: report.reason });
    }
  }

  private endLeases(now: number): void {
    for (const [owned, leases] of this.leases) {
      for (let ended = leases.take(now); ended !== undefined; ended = leases.take(now)) {
        // A worker whose report cannot be saved must not lose an attempt.
        if (!this.services.saves()) this.putBack(owned, ended, now);
        else {
          void this.return(owned, ended, EXPIRED, null);
          owned.deliveryEnded();
        }
      }
    }
  }

  /** Counts a delivery. The event waits, or becomes a dead letter. */
  private async return(
    owned: SubscriberLane,
    delivery: Delivery,
    error: AttemptFault,
    delayMs: number | null,
  ): Promise<void> {
    const now = this.services.clock.now().getTime();
    const pause = pauseAfter(this.schedule, delivery.attempts + 1, now, { random: 0 });
    if (pause === undefined) return this.bury(owned, delivery, error);
    delivery.lease = null;
    if (delayMs === null) return owned.lane.retry(delivery, pause, error);
    const due = now + delayMs;
    owned.lane.retry(delivery, { since: now, notBefore: due, due }, error);
  }

  /** Makes the event a dead letter, which contains its record. */
  private async bury(
    owned: SubscriberLane,
    delivery: Delivery,
    error: AttemptFault,
  ): Promise<void> {
    delivery.lease = DYING;
    try {
      if (delivery.record === undefined) await this.services.records.load(owned, delivery);
    } catch (failure) {
      return this.onLoadFailed(owned, delivery, failure);
    }
    owned.lane.die(delivery, error);
    owned.deliveryEnded();
    this.services.deadLettered(this.state);
  }

  /** Sets a timer if only time delays the next step. All other changes call `pump`. */
  private planWake(now: number, mono: number): void {
    let at = Infinity;
    const atTime = (due: number | undefined): void => {
      if (due !== undefined) at = Math.min(at, mono + due - now);
    };
    for (const leases of this.leases.values()) atTime(leases.nextDue);
    if (this.polls.length > 0 && !this.halted) {
      const rate = this.nextOfRate(mono);
      if (rate > mono) at = Math.min(at, rate === Infinity ? mono + DOUBT_MS : rate);
      for (const { lane, mayDeliver } of this.lanes) {
        if (mayDeliver) atTime(lane.nextDue);
        else at = Math.min(at, mono + DOUBT_MS);
      }
    }
    this.wake(at, mono);
  }
}

const LONGEST_DELAY_MS = 12 * 3_600_000;

/** A worker reports an event that is no unfinished delivery. */
function finishUnknown(
  owned: SubscriberLane,
  { topicId, offset }: LeaseName,
  { verb }: LeaseReport,
): ReportResult {
  if (topicId !== owned.owner.topicId) return 'outdated';
  if (owned.lane.isSettled(offset)) return 'settled';
  if (verb !== 'ack') return 'ended';
  owned.lane.settleUnread(offset);
  owned.deliveryEnded();
  return 'done';
}
