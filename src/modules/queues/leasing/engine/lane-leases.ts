import { markOf } from '#common/events/message-id.js';
import type { Clock } from '#common/time/clock.js';
import type { TopicOffsets } from '#kafka/client/event-log.js';
import { debugInfoOf } from '#kafka/contracts/delivery-shapes.js';
import type {
  AckResult,
  LeasedOffsets,
  LeaseName,
  Settlement,
  SettleResult,
} from '#kafka/contracts/lease-shapes.js';
import type { LeaseId, PendingRecord } from '#shared/delivery/core/checkpoint.js';
import type { Delivery } from '#shared/delivery/core/delivery.js';
import type { GroupedEvent } from '#shared/delivery/core/floods/flood.js';
import { AttemptEntry, countDelivered } from '#shared/delivery/engine/attempt-entry.js';
import type { DeliverableEvent, LoggedEvent } from '#shared/delivery/engine/ports.js';
import { RecordMissing } from '#shared/delivery/engine/record-loader.js';
import type { SubscriberLane, SubscriberServices } from '#shared/delivery/engine/subscriber.js';
import { RegistryUnavailable } from '#shared/schema-registry/registry.errors.js';
import type { DeliveryCounts } from '#shared/subscriptions/domain/delivery-counts.js';
import type { ReportedSubscription } from '#shared/telemetry/attempt-log/ports.js';
import type { PullPolicy } from '../../domain/queue-policy.js';
import { EXPIRED, EXPIRED_ALONE, failureOf, NO_LEASE, type Failure } from '../core/failures.js';
import { LeasingLane } from '../core/leasing-lane.js';
import { backoffAfter, comesAlone } from '../core/redelivery.js';
import { mapInOrderOf, maySettleLate } from '../core/settlements.js';
import { LaneResults } from './lane-results.js';

/**
 * Events of one partition that a worker gets together, under one lease. It has each of them until
 * it settles that one, or until the lease ends.
 */
export interface LeasedRun {
  readonly name: LeaseName;
  /** In the order of their turns. Their offsets may have holes, and may fall. */
  readonly events: readonly LoggedEvent[];
  /** How often each event was delivered, with this time. */
  readonly deliveryCount: number;
  /** For each event, when the first of these deliveries began, in Unix milliseconds. */
  readonly firstDeliveredAt: readonly number[];
  /** Unix milliseconds. */
  readonly endsAt: number;
  readonly leaseMs: number;
  /** Whether its only event may end its worker, which should then run nothing beside it. */
  readonly alone: boolean;
  /** Whether rows have the events, as after a redrive. They then outlive the topic's retention. */
  readonly isKept: boolean;
}

/** The result of a settlement before it is saved. `settled`: the event was finished, or is only a row. */
export type Verdict = SettleResult | 'settled';

/** On a last delivery, a lease of no time lasts this long, because a dead letter takes no ack. */
const LAST_LEASE_MS = 1_000;

/** Above 0: the first lease came later. */
const compare = (one: LeaseId, other: LeaseId): number =>
  one.ownerEpoch - other.ownerEpoch || one.number - other.number;

const fitOneRun = (one: Delivery, other: Delivery): boolean =>
  one.attempts === other.attempts &&
  one.rowHasRecord === other.rowHasRecord &&
  one.topicId === other.topicId;

/** When leases end. All that end in one call share it, so the attempt log stores them as ranges. */
export interface Moment {
  /** Unix milliseconds. */
  readonly now: number;
  /** Monotonic milliseconds. */
  readonly mono: number;
}

/** The present moment. */
export const momentOf = (clock: Clock): Moment => ({
  now: clock.now().getTime(),
  mono: clock.monotonicMs(),
});

/** Starts and ends the leases of one lane. */
export class LaneLeases {
  /** Deliveries that are taken for a worker, but not leased yet. */
  taken = 0;
  readonly lane: LeasingLane;
  readonly results: LaneResults;
  /** Deliveries that become dead letters once their records are loaded. */
  readonly deadLettering = new Set<Delivery>();
  /** Records load one after the other: they may be large, and neighbours come from the cache. */
  private loading: Promise<unknown> = Promise.resolve();
  /** The numbers of leases that wait to be stored. No worker knows of them yet. */
  readonly unanswered = new Set<number>();
  private lastNumber = 0;
  private readonly ownedSince: number;

  constructor(
    readonly owned: SubscriberLane,
    private readonly services: SubscriberServices & { readonly counts: DeliveryCounts },
    private readonly policy: () => PullPolicy,
    private readonly subscription: ReportedSubscription,
  ) {
    if (!(owned.lane.kind instanceof LeasingLane)) throw new TypeError('The lane has no leases.');
    this.lane = owned.lane.kind;
    this.results = new LaneResults(owned, services.records, policy);
    this.ownedSince = this.moment.now;
  }

  /** Whether the lane will soon have more events: the log has them already. */
  get catchesUp(): boolean {
    const { base, wantsMore, isInterrupted } = this.lane;
    if (this.owned.decoding.isWaiting) return false;
    if (base.wantsFeeding(this.owned.owner.liveOffset)) return true;
    return isInterrupted || (wantsMore && base.position.nextOffset < this.owned.owner.liveOffset);
  }

  /** The first offset that the filter has not seen yet. */
  get unreadFrom(): number {
    const { followsLive, nextOffset, fromOffset } = this.lane.base.position;
    return followsLive ? this.owned.owner.liveOffset : Math.max(nextOffset, fromOffset ?? 0);
  }

  /** Whether the lane is before its partition's offset among these, and goes on reading. */
  readsTowards({ topicId, offsets }: TopicOffsets): boolean {
    const { owner, decoding } = this.owned;
    if (topicId !== owner.topicId || decoding.isWaiting) return false;
    const reads = this.lane.base.position.followsLive || this.lane.wantsMore;
    return reads && this.unreadFrom < (offsets.get(owner.name.partition) ?? 0);
  }

  /** When the delay of an event ends or has ended, Unix milliseconds. */
  dueSince({ event, timestamp }: DeliverableEvent): number {
    const delayMs = this.policy().delayMsOf(event);
    return timestamp + (typeof delayMs === 'number' ? delayMs : 0);
  }

  /** A late ack or a gap may have ended a taken delivery meanwhile. */
  mayGrant(delivery: Delivery): boolean {
    return delivery.state === 'in-flight' && this.owned.decoding.isLoaded(delivery);
  }

  /** Leases taken deliveries whose records are loaded. The runs keep their order. */
  grant(
    deliveries: readonly Delivery[],
    now: number,
    leaseMs: number,
    worker?: string,
  ): LeasedRun[] {
    this.results.leased(deliveries);
    const runs: LeasedRun[] = [];
    for (let from = 0, to = 1; from < deliveries.length; to += 1) {
      if (to < deliveries.length && fitOneRun(deliveries[from]!, deliveries[to]!)) continue;
      runs.push(this.grantRun(deliveries.slice(from, to), now, leaseMs, worker));
      from = to;
    }
    return runs;
  }

  /**
   * Loads the record of a taken delivery. If the event is gone, it becomes a gap.
   * @returns false if it cannot be loaded now
   */
  async load(delivery: Delivery, how: 'load' | 'loadToStore' = 'load'): Promise<boolean> {
    try {
      await this.inTurn(() => this.services.records[how](this.owned, delivery));
    } catch (error) {
      if (!(error instanceof RecordMissing)) return this.warn(delivery.offset, error);
      this.lane.base.outcomes.skipAsGap(delivery, error.reason, this.owned.owner.liveOffset);
    }
    return true;
  }

  /** Ends the leases that have run out. */
  expire(moment: Moment): void {
    const { now } = moment;
    for (let ended; (ended = this.lane.takeExpired(now));) {
      this.lane.noteEnd(ended, 'expiry');
      // A worker that could not settle must not cost its message a delivery.
      const wasOwned = this.owned.mayDeliver && (ended.due ?? now) > this.ownedSince;
      if (ended.lastLease?.cancelled) this.endCancelled(ended, moment);
      else if (wasOwned && !this.unanswered.has(ended.lastLease!.number) && this.services.saves()) {
        const error = comesAlone(ended, this.policy()) ? EXPIRED_ALONE : EXPIRED;
        ended.expiredLeases += 1;
        void this.fail(ended, { error }, null, moment);
      } else this.release(ended, moment);
      this.owned.deliveryEnded();
    }
  }

  /**
   * Applies what a worker says about events of a run, at once where their lease is running.
   * @returns a verdict for each offset; none rejects
   */
  settle(
    { lease, offsets, marks, results }: LeasedOffsets,
    settlement: Settlement,
    moment: Moment,
  ): (Verdict | Promise<Verdict>)[] {
    const refusal = this.refusalOf(lease);
    if (refusal !== undefined) return offsets.map(() => refusal);
    const { topicId } = lease;
    return mapInOrderOf(settlement, offsets, (offset, index) => {
      const delivery = this.lane.find({ topicId, offset });
      if (delivery?.lease && compare(delivery.lease, lease) === 0) {
        if (settlement.verb === 'ack') return this.ack(delivery, moment, results?.[index]);
        return this.apply(delivery, delivery.lease, settlement, moment);
      }
      if (settlement.verb !== 'ack')
        return delivery ? this.applyLate(delivery, lease, settlement, moment) : 'ended';
      const mayBeInFlood =
        !delivery && topicId === lease.incarnation && this.lane.base.floods.mayHave(offset);
      return mayBeInFlood || this.mayBeTruncatedSince(lease)
        ? this.ackIfSame(lease, offset, marks[index], results?.[index])
        : this.ackLate(lease, offset, results?.[index]);
    });
  }

  /**
   * Applies a late ack of a message that was deferred. No search for due rows may run until the ack
   * is saved.
   * @param row its `delayed` row, if it still has one
   */
  ackDeferred(
    lease: LeaseName,
    offset: number,
    row: PendingRecord | undefined,
    result?: AckResult | null,
  ): SettleResult {
    if (!this.owned.mayDeliver) return 'elsewhere';
    if (row !== undefined) this.lane.recall(row, this.moment.mono);
    const delivery = this.lane.find({ topicId: lease.topicId, offset });
    if (delivery !== undefined) this.lane.delays.keys.returned(delivery);
    const verdict = this.ackLate(lease, offset, result);
    this.owned.deliveryEnded();
    // The message has moved again. The worker learns its fate when it repeats the ack.
    return verdict === 'settled' ? 'not-saved' : verdict;
  }

  private get moment(): Moment {
    return momentOf(this.services.clock);
  }

  private grantRun(
    deliveries: readonly Delivery[],
    now: number,
    leaseMs: number,
    worker?: string,
  ): LeasedRun {
    const endsAt = now + leaseMs;
    const { ownerEpoch, topicId: incarnation, name: partitionName } = this.owned.owner;
    const first = deliveries[0]!;
    const { topicId, attempts, rowHasRecord: isKept } = first;
    const id = { seek: this.lane.base.reading.seek, ownerEpoch, number: (this.lastNumber += 1) };
    const lease = { ...id, worker };
    // First, because a lease takes a large record out of memory.
    const events = deliveries.map((delivery) => this.owned.eventOf(delivery));
    if (attempts === 0) for (const { record } of deliveries) this.owned.decoding.handedOut(record);
    const firstDeliveredAt = deliveries.map((delivery) =>
      attempts === 0 ? (delivery.firstDeliveredAt = now) : (delivery.firstDeliveredAt ??= now),
    );
    for (const delivery of deliveries) {
      delivery.leaseBefore = delivery.lastLease;
      this.lane.lease(delivery, lease, endsAt);
    }
    const name = { incarnation, topicId, partition: partitionName.partition, ...id };
    const alone = comesAlone(first, this.policy());
    const deliveryCount = attempts + 1;
    if (leaseMs === 0) this.endAtOnce(deliveries, lease);
    return { name, events, deliveryCount, firstDeliveredAt, endsAt, leaseMs, alone, isKept };
  }

  /** Ends leases of no time. They count, but cause no pause and say nothing about a crash. */
  private endAtOnce(deliveries: readonly Delivery[], id: LeaseId): void {
    const { moment } = this;
    for (const delivery of deliveries) {
      if (delivery.attempts + 1 >= this.policy().maxDeliveries) {
        this.lane.lease(delivery, id, moment.now + LAST_LEASE_MS);
        continue;
      }
      this.lane.withdraw(delivery);
      this.lane.noteEnd(delivery, 'receive');
      void this.fail(delivery, { error: NO_LEASE }, 0, moment);
    }
  }

  /** Why this lane takes no settlement under a lease; undefined: it does. */
  private refusalOf({ ownerEpoch, seek, incarnation }: LeaseName): Verdict | undefined {
    const { owner, lane, mayDeliver } = this.owned;
    if (!mayDeliver || ownerEpoch > owner.ownerEpoch) return 'elsewhere';
    return seek !== lane.reading.seek || incarnation !== owner.topicId ? 'outdated' : undefined;
  }

  private mayBeTruncatedSince({ ownerEpoch, topicId }: LeaseName): boolean {
    const { owner } = this.owned;
    return ownerEpoch < owner.ownerEpoch && topicId === owner.topicId;
  }

  private apply(
    delivery: Delivery,
    id: LeaseId,
    settlement: Exclude<Settlement, { verb: 'ack' }>,
    moment: Moment,
    isLogged = false,
  ): Verdict | Promise<Verdict> {
    if (id.cancelled && settlement.verb !== 'extend') return this.endCancelled(delivery, moment);
    this.lane.withdraw(delivery);
    switch (settlement.verb) {
      case 'nack':
        this.lane.noteEnd(delivery, 'nack');
        return this.fail(delivery, failureOf(settlement), settlement.delayMs, moment, isLogged);
      case 'reject':
        return this.deadLetter(delivery, failureOf(settlement));
      case 'extend':
        this.lane.lease(delivery, id, moment.now + (settlement.leaseMs ?? this.policy().leaseMs));
        if (settlement.progress !== undefined) this.lane.setProgress(delivery, settlement.progress);
        return id.cancelled ? 'cancelled' : 'done';
      case 'release':
        this.release(delivery, moment);
        delivery.lastLease = delivery.leaseBefore;
        return 'done';
    }
  }

  /** Applies a settlement other than an ack under a lease that has ended. */
  private applyLate(
    delivery: Delivery,
    lease: LeaseId,
    settlement: Exclude<Settlement, { verb: 'ack' }>,
    moment: Moment,
  ): Verdict | Promise<Verdict> {
    const ended = delivery.endedLease;
    if (ended?.id.seek !== lease.seek || compare(ended.id, lease) !== 0) return 'ended';
    if (!maySettleLate(delivery, ended, settlement, moment.now)) return 'ended';
    if (settlement.verb === 'extend' && !this.lane.base.order.limits.mayResume(delivery))
      return 'ended';
    const isLogged = delivery.attempts > ended.attempts;
    this.lane.undoEnd(delivery, ended);
    return this.apply(delivery, ended.id, settlement, moment, isLogged);
  }

  /**
   * Reads the event of a late ack. The log may have been truncated since a former owner's lease, and
   * the ack must not end another event. The event also shows whether it waits in a flood.
   */
  private async ackIfSame(
    lease: LeaseName,
    offset: number,
    mark?: string,
    result?: AckResult | null,
  ): Promise<Verdict> {
    const position = { topicId: lease.topicId, offset };
    let grouped: GroupedEvent | undefined;
    try {
      const event = await this.inTurn(() => this.services.records.fromLog(this.owned, position));
      if (markOf(event) !== mark) return 'outdated';
      ({ grouped } = event);
    } catch (error) {
      if (!(error instanceof RecordMissing)) return this.warn(offset, error) || 'not-saved';
      if (error.reason === 'truncated' || error.reason === 'deleted') return 'outdated';
    }
    return this.owned.mayDeliver ? this.ackLate(lease, offset, result, grouped) : 'elsewhere';
  }

  private ackLate(
    lease: LeaseName,
    offset: number,
    result?: AckResult | null,
    event?: GroupedEvent,
  ): Verdict {
    const { topicId, liveOffset } = this.owned.owner;
    const position = { topicId: lease.topicId, offset };
    const delivery = this.lane.find(position);
    if (delivery === undefined) {
      const { contents, floods } = this.lane.base;
      const waits = (event && floods.has(event)) || !contents.isSettled(offset, liveOffset);
      if (lease.topicId !== topicId || !waits) return 'settled';
      this.lane.settleUnread(offset, event);
      this.recordAck(this.lane.find(position)!, this.moment, result);
      return 'done';
    }
    if (delivery.state === 'acknowledged') return 'done';
    // A running search for due rows could bring the message back, so `ackDeferred` must end it.
    if (this.lane.delays.keys.isMoving(delivery)) return 'settled';
    if (delivery.state === 'dead-lettering' || this.deadLettering.has(delivery)) return 'dead';
    if (delivery.lastLease && compare(delivery.lastLease, lease) > 0) return 'leased-again';
    return this.ack(delivery, this.moment, result);
  }

  private ack(delivery: Delivery, moment: Moment, result?: AckResult | null): Verdict {
    if (delivery.lease?.cancelled) return this.endCancelled(delivery, moment);
    this.recordAck(delivery, moment, result);
    this.lane.ack(delivery);
    return 'done';
  }

  private recordAck(delivery: Delivery, moment: Moment, result?: AckResult | null): void {
    this.results.acked(delivery, result);
    const { counts } = this.services;
    counts.succeededAttempts += 1;
    countDelivered(counts, delivery, moment.now);
    this.entryOf(delivery, moment)?.record();
  }

  /**
   * Counts a delivery. The event waits, or becomes a dead letter.
   * @param isLogged whether the attempt log and the metrics have this failure already
   */
  private fail(
    delivery: Delivery,
    failure: Failure,
    delayMs: number | null,
    moment: Moment,
    isLogged = false,
  ): Verdict | Promise<Verdict> {
    const pauseMs = backoffAfter(this.policy(), delivery.attempts + 1, Math.random());
    if (pauseMs === undefined) return this.deadLetter(delivery, failure);
    if (!isLogged) {
      this.services.counts.failedAttempts += 1;
      this.entryOf(delivery, moment, failure)?.record();
    }
    this.lane.retryAfter(delivery, delayMs ?? pauseMs, moment.now, failure.error);
    return 'done';
  }

  /** Makes the event a dead letter, which contains its record. */
  private async deadLetter(delivery: Delivery, failure: Failure): Promise<Verdict> {
    this.deadLettering.add(delivery);
    const isLoaded = delivery.record !== undefined || (await this.load(delivery, 'loadToStore'));
    this.deadLettering.delete(delivery);
    const { moment } = this;
    const entry = this.entryOf(delivery, moment, failure);
    delivery.debug = debugInfoOf({ worker: delivery.lastLease?.worker, stack: failure.stack });
    if (isLoaded) this.lane.base.outcomes.deadLetter(delivery, failure.error);
    else this.lane.putBack(delivery, moment.now);
    entry?.record();
    this.services.counts.failedAttempts += 1;
    if (delivery.state === 'dead-lettering') this.services.counts.deadLetters += 1;
    this.owned.deliveryEnded();
    return isLoaded ? 'done' : 'not-saved';
  }

  /** A cancelled message ends with its lease, whatever its worker says. */
  private endCancelled(delivery: Delivery, moment: Moment): Verdict {
    this.entryOf(delivery, moment)?.record('released');
    this.lane.endCancelled(delivery);
    return 'done';
  }

  /** Ends a lease without counting a delivery. */
  private release(delivery: Delivery, moment: Moment): void {
    this.entryOf(delivery, moment)?.record('released');
    this.lane.putBack(delivery, moment.now);
  }

  /** The end of a lease for the attempt log. A former owner's lease has no known duration. */
  private entryOf(
    delivery: Delivery,
    { now: at, mono }: Moment,
    failure?: Failure,
  ): AttemptEntry | undefined {
    const { recorder } = this.services;
    if (recorder === undefined) return undefined;
    const { subscription, owned } = this;
    const tookMs = mono - delivery.startedAt;
    const worker = delivery.lastLease?.worker;
    const end = {
      recorder,
      subscription,
      owned,
      at,
      tookMs,
      isProbe: false,
      worker,
      stack: failure?.stack,
    };
    return new AttemptEntry(end, delivery, failure?.error);
  }

  private inTurn<Result>(load: () => Promise<Result>): Promise<Result> {
    const loaded = this.loading.then(() => {
      // Without Kafka, each of the waiting loads would take until its timeout.
      if (!this.owned.mayDeliver) throw new Error('This process may have lost the partition.');
      return load();
    });
    this.loading = Promise.allSettled([loaded]);
    return loaded;
  }

  private warn(offset: number, error: unknown): false {
    const what = `Offset ${offset} of ${this.lane.base.subscriptionUid}`;
    if (this.owned.mayDeliver && !(error instanceof RegistryUnavailable))
      this.services.log.warn(`${what} cannot be loaded yet: ${String(error)}`);
    return false;
  }
}
