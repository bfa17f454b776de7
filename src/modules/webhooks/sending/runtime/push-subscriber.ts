import { Breaker } from '#engine/core/breaker.js';
import type { Delivery } from '#engine/core/delivery.js';
import { Gate } from '#engine/core/gate.js';
import { notBeforeOf, backoffAfter } from '#engine/core/retry-schedule.js';
import { hasStaleRecord, RecordMissing } from '#engine/runtime/record-loader.js';
import { RECHECK_MS, Subscriber, type SubscriberLane } from '#engine/runtime/subscriber.js';
import { RegistryUnavailable } from '#kits/schema-registry/registry.errors.js';
import { ownedBy, type Holder } from '#lib/quota/quota.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { ConcurrencyLimit, type EndedAttempt } from '../core/concurrency-limit.js';
import {
  failureCaseOf,
  failureCases,
  refusalStatuses,
  type Consequences,
  type Outage,
} from '../core/failure-cases.js';
import { OutageSuspects } from '../core/outage-suspects.js';
import { ProbeSearch } from '../core/probe-search.js';
import { isExcused, isRejection } from './blame.js';
import { ExpiringBacklog } from './expiring-backlog.js';
import type { AttemptOutcome, DeliveryTarget, FailedOutcome, PushPolicy } from './ports.js';
import type { PushServices } from './push-services.js';
import { reportRequest } from './request-entries.js';
import { keepHandshake, LONGEST_LOAD_MS, sendConditions, sharedSlot } from './send-conditions.js';
import type { Sender } from './sender.js';
import { SharedSlots } from './shared-slots.js';

interface Taken {
  readonly owned: SubscriberLane;
  readonly delivery: Delivery;
}

/** The longest time for which one Retry-After of a receiver can stop the whole subscription. */
const LONGEST_HOLD_MS = 300_000;
/**
 * If an attempt fails or takes longer than this, its slot in the tenant's request quota is offered
 * to the tenant's other waiting subscribers first.
 */
const LONGEST_TURN_MS = 1_000;
const LOAD_AGAIN_MS = 1_000;
const MOVE_LANES_MS = 60_000;
const WARN_EVERY_MS = 10_000;
const REPORT_AGAIN_MS = 1_000;

/**
 * One webhook subscription in this process. It takes deliveries round-robin from its lanes (one for
 * each partition that the process owns), sends them to the receiver, and turns each result into a
 * success, a retry or a dead letter. It has what these lanes share: the circuit breaker, the
 * concurrency and rate limits, and the receiver's Retry-After.
 *
 * An attempt starts only in `pump`, and only if all `sendConditions` are met. It may then have to
 * wait, for example for its record, so it is checked again before it is sent. However it ends, it
 * must free its slots and quotas. An outage must not turn events into dead letters: while the
 * breaker is open, only single test attempts (probes) are sent, their failures use up no attempts,
 * and the lanes switch to catch-up reading, so that the backlog stays in the log, until
 * that is about to delete it.
 *
 * The lanes decide which delivery goes next, and the rules for the breaker, the limit and failures
 * are pure code in `../core`. This class connects them to clocks and requests. Its protected
 * methods let `BatchingSubscriber` send a whole batch as one attempt.
 */
export class PushSubscriber extends Subscriber implements Sender {
  readonly gate: Gate<Sender>;
  readonly breaker = new Breaker(undefined, this.budget.maximum / 2);
  private readonly probeSearch = new ProbeSearch();
  /** Undefined until the breaker opens. */
  private backlog: ExpiringBacklog | undefined;
  /**
   * The ordered events that have failed since the last success, perhaps only because of an outage.
   * Undefined until such an event fails, and again after the next success.
   */
  private suspects: OutageSuspects<SubscriberLane> | undefined;
  readonly limit: ConcurrencyLimit;
  protected running = new AbortController();
  private hasEnded = false;
  target: DeliveryTarget;
  readonly holder: Holder;
  /**
   * Whether no attempt runs, and the next one waits for a condition other than a capacity limit.
   */
  private isStopped = false;
  /** Undefined until the webhook's `concurrency` has to be shared with another process. */
  slots: SharedSlots | undefined;
  busy = 0;
  /** The number of running attempts above the initial concurrency limit. */
  private extra = 0;
  /** The delivery that tests the receiver while the breaker is open. */
  probe: Delivery | undefined;
  /** The receiver has asked for no requests before this monotonic time. */
  holdUntil = 0;
  /** No attempt starts before this monotonic time, because a record could not be loaded. */
  loadAgainAt = 0;
  /** Failures to load a record are not logged before this monotonic time. */
  private quietUntil = 0;
  /**
   * Whether the receiver said that it is gone. A change of the subscription's status resets this.
   */
  gone = false;

  constructor(
    state: SubscriptionState,
    override readonly services: PushServices,
    conditions = sendConditions,
  ) {
    super(state, services);
    this.gate = new Gate<Sender>(conditions, this);
    this.budget.reserveForOtherKeys();
    this.holder = ownedBy(state.tenant, `subscription ${state.id}`);
    this.target = services.targets.prepare(state);
    this.limit = new ConcurrencyLimit(this.target.policy.inFlight);
    this.useLimits();
    // A subscriber is evicted from memory only while its token bucket is full. Since then, only a
    // partition's former owner can have used the rate, so tokens accrue from the time when this
    // process last acquired a partition.
    const times = [...this.topics.keys()].flatMap((each) => services.acquiredAt?.(each) ?? []);
    if (times.length > 0) this.rate.empty(Math.max(...times));
  }

  protected get policy(): PushPolicy {
    return this.target.policy;
  }

  get attemptTimeoutMs(): number {
    return this.policy.attemptTimeoutMs;
  }

  /**
   * Whether the lanes may read more events from the log. They do even while the breaker is open,
   * because a probe (its test attempt) needs a whole batch, or events that were never sent.
   */
  get mayRead(): boolean {
    return !this.gone && (!this.halted || this.savesLastBacklog);
  }

  /** By default, an outage disables a webhook two days before its backlog begins to expire. */
  override get haltsLate(): boolean {
    return this.state.status === 'disabled' && this.state.reason === 'failing';
  }

  /** Whether an outage has disabled it, and events from before may still have to be saved. */
  get savesLastBacklog(): boolean {
    return this.haltsLate && this.lanes.values().some(({ lane }) => !lane.halted);
  }

  override get mayStopReading(): boolean {
    return this.halted && !this.savesLastBacklog;
  }

  get waitsUntil(): number {
    if (this.isStopped) return Infinity;
    const mono = this.services.clock.monotonicMs();
    return Math.max(this.holdUntil, this.loadAgainAt, this.nextOfRate(mono));
  }

  /**
   * Whether this subscriber may be evicted from memory. It stays while it has an OAuth access
   * token, because a new subscriber would ask for another, and providers limit or bill those. It
   * also stays after a warning about its limits, which would otherwise be logged again.
   */
  override get maySleep(): boolean {
    return super.maySleep && !this.target.hasToken && !this.limitWatch.hasWarned;
  }

  /**
   * Whether this subscriber reports every change of its lanes. Only then may checkpoints skip an
   * idle lane. Debounce, `perTenant` and `perKey` change lanes without reporting that.
   */
  override get wakesLanes(): boolean {
    return !this.hasFlowControl;
  }

  override get isDown(): boolean {
    return this.breaker.state !== 'closed' || this.holdUntil > this.services.clock.monotonicMs();
  }

  override get sendsNothing(): boolean {
    return this.isStopped || this.isDown;
  }

  /**
   * The next owner of a partition learns of an open breaker from the stored lanes, so lanes that
   * were evicted from memory must be loaded again to store it.
   */
  override get wakesForHandOver(): boolean {
    return this.breaker.state !== 'closed';
  }

  override update(state: SubscriptionState): void {
    const { status, since, settings } = this.state;
    const { url } = this.target;
    const changed = state.status !== status || state.since !== since;
    if (changed) this.gone = false;
    if (changed) this.backlog?.lookSoon();
    if (changed || state.settings !== settings) this.target = this.services.targets.prepare(state);
    this.limit.setRange(this.policy.inFlight);
    super.update(state);
    if (this.target.url === url) return;
    // A probe that still waits for the former URL says nothing about the new one.
    this.probe = undefined;
    this.breaker.probeAbandoned();
    this.retryNow();
  }

  /**
   * Allows a probe at once, and ends the wait that the receiver has asked for with Retry-After.
   * Called when a user requests a retry or changes the webhook's URL.
   */
  retryNow(): void {
    this.holdUntil = 0;
    this.loadAgainAt = 0;
    this.breaker.probeNow();
    this.probeSearch.passTurn();
    if (this.delayed.hasRows) this.delayed.lookAgain();
    this.proceed();
  }

  /**
   * Called when a lane has been loaded from its stored state. Opens the breaker if the lane's
   * former owner had it open. Otherwise each restart during an outage would use up attempts.
   */
  override restored(owned: SubscriberLane): void {
    if (owned.lane.position.reason === 'breaker') this.breaker.restoreOpen();
    const isOpen = this.breaker.state !== 'closed';
    // A lane that was evicted from memory did not switch to catch-up reading with the others.
    if (owned.lane.position.followsLive && (isOpen || this.gone))
      owned.goBehind(this.gone ? 'halted' : 'breaker');
    if (isOpen) this.retryEarly([owned]);
    for (const delivery of owned.lane.deliveries) this.suspect(owned, delivery);
  }

  override keeps(delivery: Delivery): boolean {
    return this.suspects?.has(delivery) === true;
  }

  override detach(owned: SubscriberLane): void {
    super.detach(owned);
    this.suspects?.removeLane(owned);
  }

  private suspect(owned: SubscriberLane, delivery: Delivery, isRefused?: boolean): void {
    if (this.ordered && this.lanes.has(owned))
      (this.suspects ??= new OutageSuspects()).add(owned, delivery, isRefused);
  }

  /**
   * Lets an ordered or debounced webhook send its retries before they are due, as probes. These
   * retries may block all its other events, which would leave nothing to probe with.
   */
  private retryEarly(lanes: Iterable<SubscriberLane>): void {
    if (!this.ordered) return;
    const { now } = this;
    for (const { lane } of lanes) lane.outcomes.retryEarly(now);
  }

  /**
   * Stores how many requests still run here, because a partition's next owner must leave their
   * slots of `concurrency` free.
   */
  override beforeHandOver(): Promise<void> | undefined {
    return this.sharedSlots()?.report();
  }

  /**
   * Aborts the running requests if the webhook has lost its last lane here and has a limit that
   * holds across processes. A next owner that has all partitions uses the whole limit, so requests
   * that kept running here would exceed it.
   */
  override partitionLost(topic: string): void {
    super.partitionLost(topic);
    if (this.lanes.size > 0 || (!this.needsOneOwner && this.policy.sharedConcurrency == null))
      return;
    // This process is about to acquire the partition again, or still has others.
    if (this.services.assignedOf(topic).length > 0) return;
    this.running.abort(new Error('Its partition has moved.'));
    this.running = new AbortController();
  }

  override end(): void {
    super.end();
    this.hasEnded = true;
    if (this.busy > 0) this.running.abort();
    this.services.shareQueues.leave(this);
    this.services.handshakes.leave(this);
  }

  pump(): boolean {
    if (this.hasEnded) return false;
    const { now } = this;
    // The loop below and the timer that `planWake` sets use the same clock reading, so nothing
    // becomes due unnoticed between them.
    const mono = this.services.clock.monotonicMs();
    this.groups.refill(mono);
    let sends = false;
    while (this.gate.allows(mono, now)) {
      const found = this.nextOf(now);
      if (found === undefined) break;
      sends = true;
      found.delivery.startedAt = mono;
      this.rate.started(mono);
      void this.attempt(found.owned, found.delivery, mono);
    }
    const { unmet } = this.gate;
    if (this.slots !== undefined) this.wake(this.slots.adjust(unmet === sharedSlot, mono), mono);
    if (!keepHandshake.has(unmet)) this.services.handshakes.leave(this);
    if (this.mayRead) {
      if (!this.halted || this.delayed.isAwaited) this.delayed.recall(now);
      this.planWake(now, mono);
    }
    const wasStopped = this.isStopped;
    this.isStopped = unmet !== undefined && !unmet.isLimit && this.busy === 0;
    if (wasStopped && !this.isStopped) for (const owned of this.lanes) owned.progressed();
    return sends;
  }

  /**
   * Whether any lane has a delivery that could be sent now. Without one, the webhook should not ask
   * for a TLS handshake or claim a shared concurrency slot.
   */
  hasDue(now: number): boolean {
    for (const each of this.lanes) if (each.mayDeliver && this.canTake(each, now)) return true;
    return false;
  }

  /**
   * The monotonic time at which the next retry or batch becomes due, so that a timer can be set. It
   * is always after `mono`, and Infinity if nothing is scheduled.
   * @param mono the present monotonic time
   * @param now the same moment in Unix milliseconds
   */
  nextDueAt(mono: number, now: number): number {
    let due = Infinity;
    for (const { mayDeliver, lane } of this.lanes)
      if (mayDeliver) due = Math.min(due, lane.nextDue ?? due);
    return mono + Math.max(1, due - now);
  }

  /**
   * This process's leases on the slots of a `concurrency` that it shares with other processes.
   * Returns undefined if the subscription has no `concurrency`, or this process may use all of it.
   */
  sharedSlots(): SharedSlots | undefined {
    if (this.policy.sharedConcurrency == null || !this.isShared) return undefined;
    return (this.slots ??= new SharedSlots(this, this.services));
  }

  /**
   * The requests in flight that began between two monotonic times. `SlowRequests` marks their
   * pending records, so that every process can show those deliveries as running.
   */
  *requestsBetween(from: number, to: number) {
    for (const { lane, owner } of this.lanes)
      for (const first of lane.deliveries) {
        const { state, startedAt } = first;
        if (state === 'running' && startedAt > from && startedAt <= to)
          yield { partition: owner.name.partition, startedAt, members: this.membersOf(first) };
      }
  }

  /** Takes the next delivery round-robin: a lane that returns one moves to the end of the list. */
  private nextOf(now: number): Taken | undefined {
    const probe = this.breaker.state === 'closed' ? undefined : Math.random();
    const searches = probe !== undefined && this.target.batches === undefined;
    const newest = searches ? this.probeSearch.takeNewest(this.lanes, probe) : undefined;
    if (newest !== undefined) return newest;
    for (const owned of this.lanes) {
      if (!owned.mayDeliver) continue;
      const delivery = this.take(owned, now, probe);
      if (delivery === undefined) continue;
      this.lanes.delete(owned);
      this.lanes.add(owned);
      return { owned, delivery };
    }
    return undefined;
  }

  private async attempt(owned: SubscriberLane, delivery: Delivery, mono: number): Promise<void> {
    const { admission, handshakes } = this.services;
    const { origin } = this.target;
    if (handshakes.lacksConnection(origin)) admission.countConnect();
    if (origin) handshakes.started(this, origin, mono);
    owned.attemptStarted();
    this.count(1);
    const among = this.busy;
    let ended: Pick<EndedAttempt, 'delivered' | 'tookMs'> | undefined;
    if (this.breaker.state === 'open') this.probe = delivery;
    this.breaker.started();
    try {
      const token = this.takeShared(1);
      if (token && (await token) === 0) return this.cancelAttempt(owned, delivery);
      if (token) delivery.startedAt = this.services.clock.monotonicMs();
      const preparing = this.prepare(owned, delivery) ?? token;
      if (preparing !== undefined) await preparing;
      const startedAt = this.services.clock.monotonicMs();
      const paidAt = owned.lane.limits.permitOf(delivery)?.paidAt ?? Infinity;
      const hasOldTokens = startedAt - paidAt > LONGEST_LOAD_MS;
      if (preparing !== undefined && (hasOldTokens || !this.maySendNow(owned, delivery)))
        return this.cancelAttempt(owned, delivery);
      const { accepts, bulk } = this.services;
      if (accepts.pause !== undefined || this.isBulk(owned)) {
        // This wait counts as part of the attempt's duration, so that it does not make the
        // concurrency limit rise.
        if (this.isBulk(owned)) await bulk.turn();
        if (accepts.pause !== undefined) await accepts.pause;
        if (!this.maySendNow(owned, delivery)) return this.cancelAttempt(owned, delivery);
      }
      const outcome = await this.send(owned, delivery);
      if (isExcused(delivery, outcome)) return this.cancelAttempt(owned, delivery);
      const tookMs = this.services.clock.monotonicMs() - startedAt;
      ended = { delivered: outcome.outcome === 'delivered', tookMs };
      const members = this.membersOf(delivery);
      const isProbe = delivery === this.probe;
      const entries = reportRequest(this.services, owned, members, outcome, tookMs, isProbe);
      this.applyOutcome(owned, delivery, outcome);
      for (const entry of entries) entry.record();
      const heldUntil = Math.max(this.holdUntil, this.breaker.nextProbeAt ?? 0);
      this.services.listener.attempted(this.state, outcome, heldUntil - startedAt - tookMs);
    } catch (error) {
      this.abandon(delivery);
      this.onAttemptError(owned, delivery, error);
    } finally {
      if (delivery === this.probe) this.probe = undefined;
      const wasFull = this.busy >= this.limit.value;
      this.count(-1);
      owned.attemptEnded();
      if (origin) handshakes.ended(origin);
      admission.serve();
      if (ended !== undefined && (!ended.delivered || ended.tookMs > LONGEST_TURN_MS))
        this.services.shareQueues.passOn(this);
      const heldBack = this.pump() && wasFull;
      if (origin) handshakes.passOn(origin);
      if (ended !== undefined) {
        const { delivered, tookMs } = ended;
        this.limit.ended({ delivered, tookMs, timeoutMs: this.attemptTimeoutMs, among, heldBack });
      }
    }
  }

  /**
   * Whether the lane works off a backlog that no rate limit paces. Its attempts then get only a
   * share of the event loop's time, so that they do not delay live events.
   */
  private isBulk({ lane: { position }, owner }: SubscriberLane): boolean {
    return position.isBefore(owner.liveOffset) && this.policy.maxPerSecond === null;
  }

  /**
   * Whether `take` would return a delivery. Taking one and putting it back would cost its tenant a
   * turn in the round-robin.
   */
  protected canTake(owned: SubscriberLane, now: number): boolean {
    return owned.lane.canTake(now);
  }

  protected take(owned: SubscriberLane, now: number, probe?: number): Delivery | undefined {
    return owned.lane.next(now, probe);
  }

  /** Loads the delivery's record. Returns undefined if the delivery can be sent at once. */
  protected prepare(owned: SubscriberLane, delivery: Delivery): Promise<void> | undefined {
    owned.dropStaleRecord(delivery, delivery.startedAt);
    return owned.decoding.isLoaded(delivery)
      ? undefined
      : this.services.records.load(owned, delivery);
  }

  protected send(owned: SubscriberLane, delivery: Delivery): Promise<AttemptOutcome> {
    return this.target.deliver(owned.eventOf(delivery), this.running.signal);
  }

  protected putBack(owned: SubscriberLane, delivery: Delivery, due: number): void {
    owned.lane.outcomes.putBack(delivery, due);
  }

  private count(change: 1 | -1): void {
    this.busy += change;
    const extra = Math.max(0, this.busy - this.policy.inFlight.from);
    this.services.attempts.add(this.holder, change);
    if (extra !== this.extra) this.services.extraAttempts.add(this.holder, extra - this.extra);
    this.extra = extra;
  }

  /**
   * Checks an attempt again after it has waited. Meanwhile its partition may have moved, or its
   * decoding or a send condition may have changed.
   */
  protected maySendNow(owned: SubscriberLane, delivery: Delivery): boolean {
    if (!owned.mayDeliver) return false;
    for (const each of this.membersOf(delivery)) if (!owned.decoding.isLoaded(each)) return false;
    return this.gate.stillAllows(this.services.clock.monotonicMs(), this.now, delivery);
  }

  /**
   * Call this if an attempt ends without showing whether the receiver works. If it was the
   * breaker's probe, the breaker then allows another. The delivery itself is not changed.
   */
  protected abandon(delivery: Delivery): void {
    if (delivery === this.probe) this.breaker.probeAbandoned();
  }

  private cancelAttempt(owned: SubscriberLane, delivery: Delivery): void {
    owned.lane.limits.stop(delivery, true);
    this.abandon(delivery);
    this.putBack(owned, delivery, delivery.due ?? this.now);
  }

  /**
   * The deliveries that are sent in one request with `delivery`, including `delivery` itself. There
   * are several only in a batch.
   */
  protected membersOf(delivery: Delivery): readonly Delivery[] {
    return [delivery];
  }

  protected applyOutcome(owned: SubscriberLane, delivery: Delivery, outcome: AttemptOutcome): void {
    switch (outcome.outcome) {
      case 'delivered':
        this.succeeded(delivery.tenant);
        owned.lane.outcomes.delivered(delivery);
        return;
      case 'failed':
        this.onFailure(owned, delivery, outcome);
        return;
      case 'gone':
        this.cancelAttempt(owned, delivery);
        this.onGone();
        return;
      case 'refused':
        this.abandon(delivery);
        owned.lane.outcomes.deadLetter(delivery, outcome.error);
        this.services.countsOf(owned.state.topic).deadLetters += 1;
    }
  }

  protected succeeded(tenant?: string): void {
    const wasOpen = this.breaker.state !== 'closed';
    this.breaker.succeeded();
    this.probeSearch.succeeded(tenant);
    this.budget.reserveForOtherKeys();
    for (const owned of this.suspects?.release(this.delayed.now) ?? []) owned.progressed();
    this.suspects = undefined;
    if (wasOpen) for (const owned of this.lanes) this.recover(owned);
  }

  /**
   * Lets a lane continue after an outage. Records that have been in memory for long must be read
   * again, because Kafka may have erased them. Catch-up reading does that with one reader for all
   * lanes of a partition, instead of a fetch for each record.
   */
  private recover(owned: SubscriberLane): void {
    const mono = this.services.clock.monotonicMs();
    const { deliveries, position } = owned.lane;
    const isStale = [...deliveries].some((each) => each.isWaiting && hasStaleRecord(each, mono));
    if (isStale) owned.goBehind(position.reason ?? 'full');
    else owned.progressed();
  }

  private onFailure(owned: SubscriberLane, delivery: Delivery, failed: FailedOutcome): void {
    if (failed.slowDown) this.slowDown(failed.retryAfterMs ?? 0);
    const isRefused = refusalStatuses.has(failed.error.status) && !this.isNewBatch(delivery);
    const name = failureCaseOf({
      isBreakerClosed: this.breaker.state === 'closed',
      opensBreaker: this.breaker.opensAt(isRefused),
      isProbe: delivery === this.probe,
      isRejected: isRejection(this.target, failed),
      isRefused,
      acceptsOthers: this.probeSearch.failed(delivery),
    });
    const { blamesReceiver, usesAttempt, outage }: Consequences = failureCases[name];
    const wasRequested = delivery.isRequestedAttempt;
    if (blamesReceiver) this.breaker.failed(this.services.clock.monotonicMs(), isRefused);
    if (outage) this.makeRoom(owned, delivery, outage);
    this.waitAgain(owned, delivery, failed, usesAttempt);
    this.suspect(owned, delivery, isRefused);
    if (outage?.yieldsToUntried && this.hasUntried) this.tolerateRefusals();
    else if (outage) this.stopLanes(outage, wasRequested);
  }

  private tolerateRefusals(): void {
    this.breaker.tolerate();
    this.budget.reserveForOtherKeys();
    for (const owned of this.lanes) this.recover(owned);
  }

  private stopLanes(outage: Outage, wasRequested: boolean): void {
    // Return to the initial concurrency, because a recovering receiver may handle less than before.
    this.limit.restrict(0);
    for (const each of this.lanes) {
      // `goBehind` drops the lane's waiting events. Calling it after each failed probe would read
      // the outage's events again and again.
      if (outage.isNew || each.lane.position.reason !== 'breaker') each.goBehind('breaker');
      else each.progressed();
    }
    if (outage.endsRequestedRetries ?? wasRequested)
      for (const each of this.lanes) each.lane.outcomes.giveUpRetries();
    if (outage.retriesEarly) this.retryEarly(this.lanes);
  }

  /**
   * Whether the request is a batch that has not failed before, nor been split from a failed one.
   * Its refusal counts as a failure for the breaker, because each of its events then needs a
   * pending record.
   */
  protected isNewBatch(_first: Delivery): boolean {
    return false;
  }

  /**
   * Whether events wait that have never been sent, in memory or in the log. The receiver may accept
   * those, so a probe that it refuses then does not keep the breaker open.
   */
  private get hasUntried(): boolean {
    return [...this.lanes].some(
      ({ lane, owner }) =>
        lane.newestOffset !== undefined || lane.position.isBefore(owner.liveOffset),
    );
  }

  /**
   * While the breaker is open, waiting events normally get no pending records. But rejected events
   * can fill a lane's memory, so that the lane never reads a good event. In that case they may use
   * half of `maxPending`.
   */
  private makeRoom(owned: SubscriberLane, delivery: Delivery, outage: Outage): void {
    const mayHide = outage.mayHideGoodEvents && [...this.lanes].some(({ lane }) => lane.overflows);
    this.budget.reserved = mayHide ? this.budget.maximum / 2 : Infinity;
    owned.lane.setAside(delivery);
  }

  /**
   * Lets a failed delivery wait for its next attempt, or makes it a dead letter if it has none
   * left.
   * @param counts whether the failure uses up an attempt. It never does for a retry that a user
   *   requested, or that was sent before it was due.
   */
  protected waitAgain(
    owned: SubscriberLane,
    delivery: Delivery,
    failed: FailedOutcome,
    counts: boolean,
  ): void {
    const { now } = this;
    const { error, retryAfterMs = 0 } = failed;
    if (delivery.isRequestedAttempt) return this.extraRetryFailed(owned, delivery, failed);
    if (!counts) return owned.lane.outcomes.putBack(delivery, now);
    if (delivery.isEarly(now)) return this.extraRetryFailed(owned, delivery, failed);
    const extra = { random: Math.random(), retryAfterMs };
    const backoff = backoffAfter(this.schedule, delivery.attempts + 1, now, extra);
    if (backoff !== undefined) return owned.lane.outcomes.retry(delivery, backoff, error);
    owned.lane.outcomes.deadLetter(delivery, error);
    this.services.countsOf(owned.state.topic).deadLetters += 1;
  }

  protected extraRetryFailed(
    owned: SubscriberLane,
    delivery: Delivery,
    failed: FailedOutcome,
  ): void {
    const notBefore = notBeforeOf(this.now, failed.retryAfterMs ?? 0);
    owned.lane.outcomes.retryFailed(delivery, notBefore, failed.error);
  }

  private slowDown(retryAfterMs: number): void {
    this.limit.slowDown();
    const hold = Math.min(retryAfterMs, LONGEST_HOLD_MS);
    this.holdUntil = Math.max(this.holdUntil, this.services.clock.monotonicMs() + hold);
  }

  /**
   * Stops sending because the receiver wants no more events, and reports that so that the webhook
   * is disabled. The report is repeated until it succeeds.
   */
  private onGone(): void {
    if (this.gone) return;
    this.gone = true;
    for (const owned of this.lanes) owned.goBehind('halted');
    const report = (): void => {
      if (!this.gone || this.hasEnded) return;
      this.services.listener.gone(this.state).catch((error: unknown) => {
        this.services.log.warn(`Disabling ${this.state.id} failed, will retry: ${error}`, {
          id: this.state.id,
          did: 'could not be disabled',
        });
        setTimeout(report, REPORT_AGAIN_MS).unref();
      });
    };
    report();
  }

  /**
   * Handles an attempt that threw. An event whose record no longer exists is skipped, and recorded
   * as lost (a gap). After any other error, the delivery is tried again soon.
   */
  private onAttemptError(owned: SubscriberLane, delivery: Delivery, error: unknown): void {
    if (this.hasEnded) return;
    if (error instanceof RecordMissing)
      return owned.lane.outcomes.skipAsGap(delivery, error.reason, owned.owner.liveOffset);
    const mono = this.services.clock.monotonicMs();
    // The registry's client logs its outage once, for all subscriptions.
    if (mono >= this.quietUntil && !(error instanceof RegistryUnavailable)) {
      this.quietUntil = mono + WARN_EVERY_MS;
      const { id } = this.state;
      this.services.log.warn(`${id}: cannot send offset ${delivery.offset} yet: ${String(error)}`, {
        id,
        did: 'could not send an event',
      });
    }
    owned.lane.limits.stop(delivery, true);
    this.putBack(owned, delivery, this.now + LOAD_AGAIN_MS);
    this.loadAgainAt = mono + LOAD_AGAIN_MS / 10;
  }

  /**
   * Sets the timer for the next `pump`, for whatever waits only for a time, such as a retry or a
   * rate limit. Other changes, such as the end of an attempt, call `pump` themselves.
   */
  private planWake(now: number, mono: number): void {
    let at = this.gate.unmet && this.lanes.size > 0 ? this.gate.until : this.nextDueAt(mono, now);
    const { recallAt } = this.delayed;
    if (recallAt > now) at = Math.min(at, mono + recallAt - now);
    // Even if no probe is due, the lanes must move their positions past other tenants' events
    // before those expire from the log.
    if (this.isDown) at = Math.min(at, mono + MOVE_LANES_MS);
    if (this.breaker.state !== 'closed' || this.halted)
      at = Math.min(at, (this.backlog ??= new ExpiringBacklog(this)).review(mono));
    for (const owned of this.lanes) if (!owned.mayDeliver) at = Math.min(at, mono + RECHECK_MS);
    this.wake(at, mono);
  }
}
