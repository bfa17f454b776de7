import { isDeepStrictEqual } from 'node:util';

import type { LeaseId } from '#engine/core/checkpoint.js';
import { AttemptEntry, countDelivered } from '#engine/runtime/attempt-entry.js';
import type { DeliverableEvent, LoggedEvent } from '#engine/runtime/ports.js';
import type { ReadEvent } from '#engine/runtime/read-event.js';
import { RecordMissing } from '#engine/runtime/record-loader.js';
import type { SubscriberLane, SubscriberServices } from '#engine/runtime/subscriber.js';
import { RegistryUnavailable } from '#kits/schema-registry/registry.errors.js';
import type { DeliveryCounts } from '#kits/subscriptions/domain/delivery-counts.js';
import type { ReportedSubscription } from '#kits/telemetry/attempt-log/ports.js';
import { debugInfoOf } from '#model/deliveries/delivery-shapes.js';
import type { AckResult, Demand, LeaseName, SettleResult } from '#model/deliveries/lease-shapes.js';
import type { TopicOffsets } from '#model/log/log-record.js';
import type { PullPolicy } from '../../domain/queue-policy.js';
import { EXPIRED, EXPIRED_ALONE, NO_LEASE, type Failure } from '../core/failures.js';
import { LeasingLane } from '../core/leasing-lane.js';
import { momentOf, type Moment } from '../core/moment.js';
import type { QueueBreaker } from '../core/queue-breaker.js';
import type { QueueDelivery } from '../core/queue-delivery.js';
import {
  backoffInDoubt,
  backoffOf,
  comesAlone,
  isLastAttempt,
  isLastLease,
  mayFailFreely,
  mayPrefetch,
} from '../core/redelivery.js';
import type { UnhandledBackoffs } from '../core/unhandled-backoffs.js';
import { LaneResults, type ResultListener } from './lane-results.js';

/**
 * Events of one partition that a worker gets together, under one lease. The worker holds each event
 * until it settles that event, or until the lease ends.
 */
export interface LeasedRun {
  readonly name: LeaseName;
  /** In the order of delivery. The offsets may have holes, and need not ascend. */
  readonly events: readonly LoggedEvent[];
  /** How often each event was delivered, including this delivery. */
  readonly deliveryCount: number;
  /** Whether this is the last attempt, so that a failure makes the events dead letters. */
  readonly isLast?: boolean;
  /** The progress that their earlier attempts have reported, as JSON. */
  readonly progress?: string | undefined;
  /** For each event, when its first delivery began, in Unix milliseconds. */
  readonly firstDeliveredAt: readonly number[];
  /** Unix milliseconds. */
  readonly endsAt: number;
  readonly leaseMs: number;
  /** Whether the run's only event may crash the worker, which should then run nothing beside it. */
  readonly alone: boolean;
  /** Whether the rule `mayPrefetch` holds for all its events. */
  readonly mayPrefetch: boolean;
  /**
   * Whether Postgres has copies of the events, as for the manual retry of a dead letter. They then
   * outlive the topic's retention.
   */
  readonly isKept: boolean;
}

type Holder = Pick<Demand, 'worker' | 'failsByExpiry'>;

/**
 * On a job's last attempt, a lease of 0 seconds lasts this long instead. Otherwise the job would be
 * a dead letter before its ack could arrive.
 */
const LAST_LEASE_MS = 1_000;

/**
 * The last lease number of each partition's owner. It is kept outside the lane, so that numbers
 * keep rising when an idle lane is dropped from memory and built again.
 */
const lastNumbers = new WeakMap<SubscriberLane['owner'], number>();

function nextNumber(owner: SubscriberLane['owner']): number {
  const number = (lastNumbers.get(owner) ?? 0) + 1;
  lastNumbers.set(owner, number);
  return number;
}

const fitOneRun = (one: QueueDelivery, other: QueueDelivery): boolean =>
  one.attempts === other.attempts &&
  (one.retry === other.retry || isDeepStrictEqual(one.retry, other.retry)) &&
  one.progress === other.progress &&
  one.rowHasRecord === other.rowHasRecord &&
  one.topicId === other.topicId;

/**
 * Starts and ends the leases of one lane, which is one queue in one partition. `LeasingLane` holds
 * the state and is pure. This class adds what needs the clock, the queue's policy or I/O: it loads
 * records, groups jobs into leases, decides whether a failure leads to a retry or a dead letter,
 * and reports each end to the metrics and the attempt log.
 *
 * A job must not lose an attempt through Millrace's own fault. So an expired lease counts as a
 * failure only if its worker could have settled it: the worker had its response, this process owned
 * the partition when the lease ran out, and checkpoints can be saved. A dead letter must contain
 * its record, so a job whose record cannot be loaded goes back to the lane instead.
 */
export class LaneLeases {
  /** How many deliveries are chosen for a worker's response, but not leased yet. */
  taken = 0;
  readonly lane: LeasingLane;
  readonly results: LaneResults;
  /** Deliveries that become dead letters once their records are loaded. */
  readonly deadLettering = new Set<QueueDelivery>();
  /** Records load one after the other: they may be large, and neighbours come from the cache. */
  private loading: Promise<unknown> = Promise.resolve();
  /** The numbers of leases that wait for a checkpoint before their worker gets the response. */
  readonly unanswered = new Set<number>();
  /**
   * Since when this process has owned the partition, as far as leases are concerned: a lane with a
   * stored lease is built when its partition is acquired, and stays in memory.
   */
  private ownedSince: number;

  constructor(
    readonly owned: SubscriberLane,
    private readonly services: SubscriberServices & { readonly counts: DeliveryCounts },
    readonly policy: () => PullPolicy,
    private readonly subscription: ReportedSubscription,
    private readonly breaker: QueueBreaker,
    private readonly unhandled: UnhandledBackoffs,
    recent: ResultListener,
  ) {
    if (!(owned.lane instanceof LeasingLane)) throw new TypeError('The lane has no leases.');
    this.lane = owned.lane;
    this.results = new LaneResults(owned, this.lane, services.records, policy, recent);
    this.ownedSince = this.moment.now;
  }

  /**
   * Whether the lane will soon have more jobs, from events that are already in the log. A worker's
   * request then waits briefly instead of returning empty.
   */
  get catchesUp(): boolean {
    const { overflow, position, wantsMore, isInterrupted } = this.lane;
    const { liveOffset } = this.owned.owner;
    if (this.owned.decoding.isWaiting) return false;
    if (overflow.wantsFeeding(liveOffset)) return true;
    return isInterrupted || (wantsMore && position.nextOffset < liveOffset);
  }

  get moment(): Moment {
    return momentOf(this.services.clock);
  }

  /**
   * The first offset that the lane has not read and checked against the queue's filter. Counts and
   * lists must get the jobs from there on from the log.
   */
  get unreadFrom(): number {
    return this.lane.position.unreadFrom(this.owned.owner.liveOffset);
  }

  /**
   * Whether the lane is still reading, and has not reached its partition's offset in `offsets`.
   * Short polls, counts and lists pass the topic's end and wait while this is true, so that they
   * see events that were just published.
   */
  readsTowards({ topicId, offsets }: TopicOffsets): boolean {
    const { owner, decoding } = this.owned;
    if (topicId !== owner.topicId || decoding.isWaiting) return false;
    const reads = this.lane.position.followsLive || this.lane.wantsMore;
    return reads && this.unreadFrom < (offsets.get(owner.name.partition) ?? 0);
  }

  /**
   * When an event became due or will be due: its timestamp plus its delay, in Unix milliseconds.
   * The queue's counts measure the age of the oldest job from this time.
   */
  dueSince({ event, timestamp }: DeliverableEvent): number {
    const delayMs = this.policy().delayMsOf(event, () => timestamp);
    return timestamp + (typeof delayMs === 'number' ? delayMs : 0);
  }

  /**
   * Whether a delivery that was chosen for a response can be leased: its record is loaded, and
   * neither a late ack nor the loss of its event has ended it.
   */
  mayGrant(delivery: QueueDelivery): boolean {
    return delivery.state === 'running' && this.owned.decoding.isLoaded(delivery);
  }

  /**
   * Leases the deliveries that were chosen for a response. Their records must be loaded. The
   * returned runs have them in the same order.
   * @param followers the deliveries that must run after the preceding one, which has the same key
   */
  grant(
    deliveries: readonly QueueDelivery[],
    now: number,
    leaseMs: number,
    holder: Holder,
    followers?: ReadonlySet<QueueDelivery>,
  ): LeasedRun[] {
    this.results.leased(deliveries);
    const runs: LeasedRun[] = [];
    for (let from = 0, to = 1; from < deliveries.length; to += 1) {
      const [first, next] = [deliveries[from]!, deliveries[to]];
      const follows = followers?.has(first);
      if (next && fitOneRun(first, next) && followers?.has(next) === follows) continue;
      runs.push(this.grantRun(deliveries.slice(from, to), now, leaseMs, holder, follows));
      from = to;
    }
    return runs;
  }

  /** Returns a `load` for `running` deliveries that share their queries. See `RecordLoader.loaderOf`. */
  loaderOf(deliveries: readonly QueueDelivery[], maxBytes: number) {
    const load = this.services.records.loaderOf(this.owned, deliveries, maxBytes);
    return (delivery: QueueDelivery) => this.load(delivery, () => load(delivery));
  }

  /**
   * Loads the record of a `running` delivery. If the log no longer has the event, the job is
   * skipped and recorded as a gap.
   * @returns false if the record cannot be loaded now
   */
  private async load(delivery: QueueDelivery, read: () => Promise<void>): Promise<boolean> {
    try {
      await this.inTurn(read);
    } catch (error) {
      if (!(error instanceof RecordMissing)) return this.warn(delivery.offset, error);
      this.lane.outcomes.skipAsGap(delivery, error.reason, this.owned.owner.liveOffset);
    }
    return true;
  }

  /** Ends the leases that have run out. */
  expire(moment: Moment): void {
    const { now } = moment;
    // The clock may have gone back.
    this.ownedSince = Math.min(this.ownedSince, now);
    let lowest: Map<string | null, number> | undefined;
    for (let ended; (ended = this.lane.leases.takeExpired(now));) {
      const { orderKey, offset } = ended;
      if (this.lane.hasFollowers(ended))
        (lowest ??= new Map()).set(orderKey, Math.min(offset, lowest.get(orderKey) ?? offset));
      ended.noteEnd('expiry');
      // An expiry does not use up an attempt if the worker had no chance to settle the job, for
      // example because the partition had no owner.
      const wasOwned = this.owned.mayDeliver && (ended.due ?? now) > this.ownedSince;
      if (ended.lastLease?.cancelled) this.endCancelled(ended, moment);
      else if (ended.lastLease?.stopping) this.releaseStopped(ended, moment);
      else if (wasOwned && !this.unanswered.has(ended.lastLease!.number) && this.services.saves())
        this.lose(ended, moment);
      else this.release(ended, moment);
      this.owned.deliveryEnded();
    }
    if (lowest) this.releaseFollowers(lowest, moment);
  }

  /**
   * Reads an event from the log once the lane's earlier loads have finished. A late ack needs the
   * event to check that its offset still holds the same job.
   * @throws like `RecordLoader.load`
   */
  readFromLog(position: Pick<QueueDelivery, 'topicId' | 'offset'>): Promise<ReadEvent> {
    return this.inTurn(() => this.services.records.fromLog(this.owned, position));
  }

  /** Ends a delivery as a success, unless a user has cancelled it. */
  ack(delivery: QueueDelivery, moment: Moment, result?: AckResult | null): SettleResult {
    if (delivery.lease?.cancelled) return this.endCancelled(delivery, moment);
    this.recordAck(delivery, moment, result);
    this.lane.jobs.ack(delivery);
    return 'done';
  }

  /** Notes a success in the results, the metrics and the attempt log. */
  recordAck(delivery: QueueDelivery, moment: Moment, result?: AckResult | null): void {
    this.breaker.succeeded(delivery, moment);
    this.services.attemptCounter?.succeeded(this.lane.subscriptionUid);
    this.results.acked(delivery, result, moment.now);
    const { counts } = this.services;
    counts.succeededAttempts += 1;
    countDelivered(counts, delivery, moment.now);
    this.entryOf(delivery, moment)?.record();
  }

  /**
   * Counts a failed attempt. The job waits for its retry, or becomes a dead letter. A nack uses up
   * no attempt while the circuit breaker is open, nor if an outage has made the attempt early, nor
   * while the breaker `excuses` it.
   * @param isLogged whether the attempt log and the metrics have this failure already
   */
  fail(
    delivery: QueueDelivery,
    failure: Failure,
    delayMs: number | null,
    moment: Moment,
    isLogged = false,
  ): SettleResult | Promise<SettleResult> {
    delivery.unhandledSince = undefined;
    this.blameWorkers(delivery, failure, moment);
    const policy = this.policy();
    const leftMs = (delivery.backoffEnd ?? 0) - moment.now;
    delivery.backoffEnd = undefined;
    const isInDoubt = failure.mayBeOutage === true && this.breaker.excuses(delivery, moment.now);
    const isProbe =
      (this.breaker.isOpen || leftMs > 0) && (isInDoubt || mayFailFreely(delivery, policy));
    const isFree = isInDoubt || isProbe;
    if (!isFree && isLastAttempt(delivery, policy)) return this.deadLetter(delivery, failure);
    let backoffMs = backoffOf(delivery, policy, Math.random());
    if (isFree && leftMs > 0) backoffMs = leftMs;
    else if (isInDoubt) backoffMs = backoffInDoubt(backoffMs, moment.now - delivery.inDoubtSince!);
    if (!isLogged) this.recordFailure(delivery, failure, moment, isProbe);
    delivery.noteFrame(failure);
    const isChosen = delayMs !== null;
    this.lane.jobs.retryAfter(
      delivery,
      delayMs ?? backoffMs,
      moment.now,
      failure.error,
      !isFree,
      isChosen,
    );
    return 'done';
  }

  /**
   * Lets a job wait for a worker that has a handler for it, without using up an attempt. After
   * `limitMs` of such waiting, the job becomes a dead letter.
   */
  awaitHandler(
    delivery: QueueDelivery,
    failure: Failure,
    limitMs: number,
    moment: Moment,
  ): SettleResult | Promise<SettleResult> {
    delivery.unhandledSince ??= moment.now;
    const backoffMs = this.unhandled.next(
      moment.now - delivery.unhandledSince,
      limitMs,
      moment.mono,
    );
    if (backoffMs === undefined) return this.deadLetter(delivery, failure);
    this.entryOf(delivery, moment)?.record('released');
    // The job has not run, so its tenant and key get their rate-limit tokens back.
    this.lane.limits.stop(delivery, true);
    this.lane.jobs.retryAfter(delivery, backoffMs, moment.now, failure.error, false);
    return 'done';
  }

  /** Makes the event a dead letter, which contains its record. */
  async deadLetter(delivery: QueueDelivery, failure: Failure): Promise<SettleResult> {
    this.countFailure(delivery, failure);
    this.deadLettering.add(delivery);
    const read = () => this.services.records.loadToStore(this.owned, delivery);
    const isLoaded = delivery.record !== undefined || (await this.load(delivery, read));
    this.deadLettering.delete(delivery);
    if (isLoaded) delivery.unhandledSince = undefined;
    const { moment } = this;
    const entry = this.entryOf(delivery, moment, failure);
    delivery.debug = debugInfoOf({ worker: delivery.lastLease?.worker, stack: failure.stack });
    if (isLoaded) delivery.noteFrame(failure);
    if (isLoaded) this.lane.outcomes.deadLetter(delivery, failure.error);
    else this.lane.jobs.putBack(delivery, moment.now);
    entry?.record();
    this.services.counts.failedAttempts += 1;
    if (delivery.state === 'dead-lettering') this.services.counts.deadLetters += 1;
    this.owned.deliveryEnded();
    return isLoaded ? 'done' : 'not-saved';
  }

  /** Ends a cancelled job when its lease ends, whatever its worker has reported. */
  endCancelled(delivery: QueueDelivery, moment: Moment): SettleResult {
    this.entryOf(delivery, moment)?.record('released');
    this.lane.jobs.endCancelled(delivery);
    return 'done';
  }

  /** Ends a lease without using up an attempt. */
  release(delivery: QueueDelivery, moment: Moment): void {
    this.entryOf(delivery, moment)?.record('released');
    this.lane.jobs.putBack(delivery, moment.now);
  }

  /**
   * Like `release`, but for a job that has run: it waits for `delayMs`, and its rate-limit tokens
   * are not given back.
   */
  snooze(delivery: QueueDelivery, delayMs: number, moment: Moment): SettleResult {
    delivery.unhandledSince = undefined;
    delivery.noteEnd('snooze');
    this.entryOf(delivery, moment)?.record('released');
    this.lane.outcomes.snooze(delivery, moment.now + delayMs);
    return 'done';
  }

  /**
   * Logs that a record could not be loaded, unless the cause is logged elsewhere: a lost partition,
   * or an unavailable schema registry. Always returns false, which callers pass on as "not loaded".
   */
  warn(offset: number, error: unknown): false {
    const what = `Offset ${offset} of ${this.lane.subscriptionUid}`;
    if (this.owned.mayDeliver && !(error instanceof RegistryUnavailable))
      this.services.log.warn(`${what} cannot be loaded yet: ${String(error)}`, {
        id: this.lane.subscriptionUid,
        did: 'could not load a message',
      });
    return false;
  }

  private grantRun(
    deliveries: readonly QueueDelivery[],
    now: number,
    leaseMs: number,
    { worker, failsByExpiry }: Holder,
    follows?: boolean,
  ): LeasedRun {
    const endsAt = now + leaseMs;
    const { ownerEpoch, topicId: incarnation, name: partitionName } = this.owned.owner;
    const first = deliveries[0]!;
    const { topicId, attempts, rowHasRecord: isKept } = first;
    const { seek } = this.lane.position;
    const number = nextNumber(this.owned.owner);
    const id = { seek, ownerEpoch, number, follows: follows || undefined };
    const policy = this.policy();
    const alone = comesAlone(first, policy);
    const lease = { worker, failsByExpiry, alone: alone || undefined, retry: first.retry, ...id };
    // Get the events before `lane.lease`, which takes large records out of memory.
    const events = deliveries.map((delivery) => this.owned.eventOf(delivery));
    if (attempts === 0) for (const { record } of deliveries) this.owned.decoding.handedOut(record);
    const firstDeliveredAt = deliveries.map((delivery) => delivery.handOut(now));
    for (const delivery of deliveries) this.lane.leases.start(delivery, lease, now, leaseMs);
    const name = { incarnation, topicId, partition: partitionName.partition, ...id };
    const care = {
      isLast: isLastAttempt(first, policy),
      progress: first.progress,
      alone,
      mayPrefetch: deliveries.every((delivery) => mayPrefetch(delivery, policy)),
    };
    const deliveryCount = attempts + 1;
    if (leaseMs === 0) this.endAtOnce(deliveries, lease);
    return { name, events, deliveryCount, firstDeliveredAt, endsAt, leaseMs, isKept, ...care };
  }

  /**
   * Ends leases of 0 seconds. Each uses up an attempt, but causes no backoff and does not count as
   * an expired lease.
   */
  private endAtOnce(deliveries: readonly QueueDelivery[], id: LeaseId): void {
    const { moment } = this;
    for (const delivery of deliveries) {
      if (isLastAttempt(delivery, this.policy())) {
        this.lane.leases.start(delivery, { ...id, failsByExpiry: true }, moment.now, LAST_LEASE_MS);
        continue;
      }
      this.lane.leases.withdraw(delivery);
      delivery.noteEnd('receive');
      void this.fail(delivery, { error: NO_LEASE }, 0, moment);
    }
  }

  /**
   * A job whose lease has expired will run again. This releases the later jobs of its key that were
   * leased with it, because they must run after it.
   * @param expired for each key, the lowest offset whose lease has expired
   */
  private releaseFollowers(expired: ReadonlyMap<string | null, number>, moment: Moment): void {
    for (const follower of this.lane.leases.followers) {
      if (follower.offset < (expired.get(follower.orderKey) ?? Infinity)) continue;
      if (follower.lease!.cancelled) this.endCancelled(follower, moment);
      else {
        this.lane.leases.withdraw(follower);
        this.release(follower, moment);
      }
    }
    this.owned.deliveryEnded();
  }

  /**
   * Treats the expired lease of a worker that had announced its shutdown as if the worker had
   * released the job (docs/design/node-client.md#a-worker-that-stops).
   */
  private releaseStopped(delivery: QueueDelivery, moment: Moment): void {
    if (delivery.progress !== undefined) delivery.expiredLeases = 0;
    this.release(delivery, moment);
  }

  /**
   * Counts an expired lease. `maxLostLeases` makes a dead letter only of a job that ran alone,
   * because otherwise another job may have crashed the worker.
   */
  private lose(delivery: QueueDelivery, moment: Moment): void {
    const policy = this.policy();
    const { alone, failsByExpiry } = delivery.lastLease!;
    const failure = { error: alone ? EXPIRED_ALONE : EXPIRED };
    this.blameWorkers(delivery, failure, moment);
    if (policy.maxLostLeases === undefined || failsByExpiry)
      void this.fail(delivery, failure, null, moment);
    else if (alone && isLastLease(delivery, policy)) void this.deadLetter(delivery, failure);
    else {
      this.recordFailure(delivery, failure, moment);
      delivery.unhandledSince = undefined;
      // Count the expiry first. That makes the job a retry, which the lane must know to schedule
      // it.
      delivery.expiredLeases += 1;
      const backoffMs = backoffOf(delivery, policy, Math.random());
      return this.lane.jobs.retryAfter(delivery, backoffMs, moment.now, failure.error, false);
    }
    delivery.expiredLeases += 1;
  }

  /**
   * Counts a failure towards the circuit breaker. Repeating that changes nothing. A rejection or a
   * missing handler never gets here, because it says something only about its job.
   */
  private blameWorkers(delivery: QueueDelivery, { error }: Failure, moment: Moment): void {
    if (error !== NO_LEASE)
      this.breaker.failed(delivery, this.owned.owner.name.partition, error, moment);
  }

  private recordFailure(
    delivery: QueueDelivery,
    failure: Failure,
    moment: Moment,
    isProbe = false,
  ): void {
    this.countFailure(delivery, failure);
    this.services.counts.failedAttempts += 1;
    this.entryOf(delivery, moment, failure, isProbe)?.record();
  }

  /**
   * Counts a failure in the queue's attempt statistics, except for a lease of 0 seconds. That is a
   * way to look at jobs, and says nothing about the workers.
   */
  private countFailure({ hasFailed }: QueueDelivery, { error }: Failure): void {
    if (error !== NO_LEASE)
      this.services.attemptCounter?.failed(this.lane.subscriptionUid, error, !hasFailed);
  }

  /**
   * Builds the attempt log's entry for the end of a lease, which the caller then records. Returns
   * undefined if there is no attempt log. A former owner's lease has no known duration.
   */
  private entryOf(
    delivery: QueueDelivery,
    { now: at, mono }: Moment,
    failure?: Failure,
    isProbe = false,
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
      isProbe,
      worker,
      stack: failure?.stack,
    };
    return new AttemptEntry(end, delivery, failure?.error);
  }

  private inTurn<Result>(load: () => Promise<Result>): Promise<Result> {
    const loaded = this.loading.then(() => {
      // Fail at once. If Kafka is unreachable, each queued load would wait for its own timeout.
      if (!this.owned.mayDeliver) throw new Error('This process may have lost the partition.');
      return load();
    });
    this.loading = Promise.allSettled([loaded]);
    return loaded;
  }
}
