import type { Delivery } from '#engine/core/delivery.js';
import type { Lane, LaneSetup } from '#engine/core/lane.js';
import { notBeforeOf, backoffAfter, type RetrySchedule } from '#engine/core/retry-schedule.js';
import { RecordMissing, type RecordLoader } from '#engine/runtime/record-loader.js';
import type { SubscriberLane } from '#engine/runtime/subscriber.js';
import { BatchFill, nextBackoffOf, stepAfter, type BatchLimits } from '../core/batch-rules.js';
import type { Batch, BatchMember } from '../core/batch.js';
import { BatchingLane, type BatchRules } from '../core/batching-lane.js';
import { refusalStatuses } from '../core/failure-cases.js';
import type { AttemptOutcome, BatchTarget, DeliveredOutcome, FailedOutcome } from './ports.js';
import { PushSubscriber } from './push-subscriber.js';

/** A batch's records are loaded this many at a time, so few are loaded beyond its size limit. */
const LOADED_AT_ONCE = 16;

/** The subscription's state at the end of a request. */
interface RequestEnd {
  /** Unix milliseconds. */
  readonly now: number;
  /** How many requests the receiver has accepted. */
  readonly accepted: number;
  readonly schedule: RetrySchedule;
  readonly isCrowded: boolean;
}

/** The limits of a target's batches, for the deliveries of one lane. */
const rulesOf = (owned: SubscriberLane, target: BatchTarget): BatchRules => ({
  limits: target.limits,
  sizeOf: (delivery) => (delivery.batchBytes ||= target.sizeOf(owned.eventOf(delivery))),
});

/** One attempt of a batched subscription: a whole batch, or one event that is sent alone. */
class BatchRequest {
  readonly batch: Batch | undefined;
  /**
   * Whether this request is a sample: one event of a failed batch, sent alone to test the receiver.
   */
  readonly isSample: boolean;
  private readonly lane: BatchingLane;

  /** @param members by ascending offset, at least one */
  constructor(
    private readonly owned: SubscriberLane,
    readonly target: BatchTarget,
    public members: readonly BatchMember[],
  ) {
    this.lane = owned.lane as BatchingLane;
    this.batch = members[0]?.batch;
    this.isSample = this.batch?.sample === members[0];
  }

  /**
   * Whether all members are still running. While the records were loaded, a member may have been
   * skipped because the log no longer has its event. The request must then not be sent as it is.
   */
  get isWhole(): boolean {
    return this.members.every(({ state }) => state === 'running');
  }

  /**
   * Loads the members' records. Events that exceed the present limits become a batch of their own.
   * @throws LogUnavailable, RegistryUnavailable, or an error of the store
   */
  async load(records: RecordLoader, now: number): Promise<void> {
    const rules = rulesOf(this.owned, this.target);
    const fill = new BatchFill(rules.limits);
    for (const [index, member] of this.members.entries()) {
      if (member.state === 'running' && !this.owned.decoding.isLoaded(member)) {
        await this.loadSome(records, this.members.slice(index, index + LOADED_AT_ONCE));
      }
      if (member.state !== 'running' || fill.add(rules.sizeOf(member))) continue;
      const rest = this.members.slice(index).filter(({ state }) => state === 'running');
      this.members = this.members.slice(0, index);
      this.lane.batches.form(rest);
      return this.putBack(now, rest);
    }
  }

  /** Returns the members to the lane, in their order, without using up an attempt. */
  putBack(due: number, members = this.members): void {
    for (const member of members.toReversed()) this.lane.outcomes.putBack(member, due);
  }

  /** Halves the batch and retries at once, because the receiver has rejected its size. */
  tooLarge(now: number): void {
    this.halve(this.members);
    this.putBack(now);
  }

  /**
   * Handles the success of a sample (one event of a failed batch, sent alone). It shows that the
   * receiver works, so another event is to blame. Halves the rest of the batch, and retries both
   * halves at once.
   */
  sampleAccepted({ now, accepted }: RequestEnd): void {
    const rest = this.batch?.waiting ?? [];
    this.halveSuspects(rest, accepted);
    for (const member of rest) this.lane.setDue(member, now);
  }

  /**
   * Handles the failure of a sample (one event of a failed batch, sent alone to test the receiver).
   * The event waits with its batch again, and its Retry-After applies to the whole batch.
   */
  sampleFailed({ error, retryAfterMs = 0 }: FailedOutcome, now: number): void {
    const batch = this.batch!;
    batch.sample = undefined;
    const due = batch.waiting[0]?.due ?? now;
    this.putBack(due);
    const notBefore = notBeforeOf(now, retryAfterMs);
    if (notBefore === null) return;
    for (const member of batch.waiting) {
      if (member.state === 'scheduled') this.lane.outcomes.retryFailed(member, notBefore, error);
    }
  }

  /**
   * Counts the failure of a batch of several events, and schedules what follows: a retry of the
   * whole batch, of its two halves, or first of one event alone (a sample).
   */
  failed(
    { error, retryAfterMs = 0 }: FailedOutcome,
    { now, accepted, schedule, isCrowded }: RequestEnd,
  ): void {
    const { members, lane } = this;
    const batch = this.batch!;
    const blamesEvents = this.target.causeOf(error) !== 'receiver';
    // A refused half of a split batch shows that the receiver works, so it is halved again without
    // a sample. If many halves are refused in a row, a sample could be a bad event itself, which
    // would end the search.
    const isRefusedHalf = batch.suspected && refusalStatuses.has(error.status);
    const receiverWorks = isRefusedHalf || accepted > batch.acceptedBefore;
    batch.failures += 1;
    batch.acceptedBefore = accepted;
    const step = stepAfter(batch, { blamesEvents, receiverWorks, isCrowded }, schedule);
    const soon = notBeforeOf(now, retryAfterMs) ?? now;
    const extra = { random: Math.random(), retryAfterMs };
    const backoff = backoffAfter(nextBackoffOf(schedule, batch.failures), 1, now, extra)!;
    lane.retryTogether(members, step === 'halve' ? { ...backoff, due: soon } : backoff, error);
    if (step === 'halve') this.halveSuspects(members, accepted);
    if (step !== 'sample') return;
    batch.sample = members[Math.floor(Math.random() * members.length)]!;
    // The sample is sent alone to test the receiver, so it must be due before its batch, even if
    // the schedule's backoff is zero.
    lane.setDue(batch.sample, Math.min(soon, backoff.due - 1));
  }

  private halveSuspects(members: readonly BatchMember[], accepted: number): void {
    for (const half of this.halve(members)) {
      half.suspected = true;
      half.acceptedBefore = accepted;
    }
  }

  private halve(members: readonly BatchMember[]): readonly Batch[] {
    const middle = Math.ceil(members.length / 2);
    const halves = [members.slice(0, middle), members.slice(middle)];
    return halves.filter(({ length }) => length > 0).map((half) => this.lane.batches.form(half));
  }

  private async loadSome(records: RecordLoader, some: readonly BatchMember[]): Promise<void> {
    const load = records.loaderOf(this.owned, some);
    for (const member of some.filter((each) => !this.owned.decoding.isLoaded(each))) {
      try {
        await load(member);
      } catch (error) {
        if (!(error instanceof RecordMissing)) throw error;
        this.lane.outcomes.skipAsGap(member, error.reason, this.owned.owner.liveOffset);
      }
    }
  }
}

/**
 * A `PushSubscriber` that sends batches if the subscription asks for them. The breaker and the
 * limits see a batch's request as one attempt of its first delivery. This class applies each step
 * of that attempt to the batch's other deliveries too.
 */
export class BatchingSubscriber extends PushSubscriber {
  /** Running requests by their first deliveries. Undefined until the first batch. */
  private requests: Map<Delivery, BatchRequest> | undefined;
  private accepted = 0;
  /** Whether an event may have caused the last failure. */
  private blamesEvents = false;

  get batchLimits(): BatchLimits | undefined {
    return this.target.batches?.limits;
  }

  /** Batches have no round-robin among tenants, because a batch has its events in offset order. */
  override get takesTurns(): boolean {
    return super.takesTurns && this.target.batches === undefined;
  }

  get breakerClosed(): boolean {
    return this.breaker.state === 'closed';
  }

  override createLane(options: LaneSetup, _partition: number, topic: string): Lane {
    const onRefused = (): void => void (this.services.countsOf(topic).deadLetters += 1);
    return new BatchingLane(options, this, onRefused);
  }

  protected override canTake(owned: SubscriberLane, now: number): boolean {
    const { batches } = this.target;
    if (batches === undefined) return super.canTake(owned, now);
    const moment = { now, mono: this.services.clock.monotonicMs(), atOnce: !this.breakerClosed };
    return (owned.lane as BatchingLane).canTakeBatch(rulesOf(owned, batches), moment);
  }

  protected override take(
    owned: SubscriberLane,
    now: number,
    probe?: number,
  ): Delivery | undefined {
    const { batches } = this.target;
    if (batches === undefined) return super.take(owned, now, probe);
    const lane = owned.lane as BatchingLane;
    const moment = { now, mono: this.services.clock.monotonicMs(), atOnce: probe !== undefined };
    // Probe with a single event. If every batch has a bad event, no batch could close the breaker.
    const alone = probe !== undefined && this.blamesEvents ? lane.next(now, probe) : undefined;
    const members = alone
      ? [alone as BatchMember]
      : lane.takeBatch(rulesOf(owned, batches), moment);
    const [first] = members;
    if (first === undefined) return undefined;
    (this.requests ??= new Map()).set(first, new BatchRequest(owned, batches, members));
    return first;
  }

  protected override prepare(owned: SubscriberLane, first: Delivery): Promise<void> | undefined {
    const request = this.requests?.get(first);
    return request === undefined ? super.prepare(owned, first) : this.loadAndSave(owned, request);
  }

  protected override maySendNow(owned: SubscriberLane, first: Delivery): boolean {
    const request = this.requests?.get(first);
    if (request && (request.target !== this.target.batches || !request.isWhole)) return false;
    return super.maySendNow(owned, first);
  }

  protected override send(owned: SubscriberLane, first: Delivery): Promise<AttemptOutcome> {
    const request = this.requests?.get(first);
    if (request === undefined) return super.send(owned, first);
    const events = request.members.map((member) => owned.eventOf(member));
    return request.target.deliver(events, this.running.signal);
  }

  protected override putBack(owned: SubscriberLane, first: Delivery, due: number): void {
    const request = this.requests?.get(first);
    if (request === undefined) return super.putBack(owned, first, due);
    this.requests?.delete(first);
    request.putBack(due);
  }

  protected override membersOf(first: Delivery): readonly Delivery[] {
    return this.requests?.get(first)?.members ?? super.membersOf(first);
  }

  protected override isNewBatch(first: Delivery): boolean {
    const batch = this.requests?.get(first)?.batch;
    return batch?.failures === 0 && !batch.suspected;
  }

  protected override applyOutcome(
    owned: SubscriberLane,
    first: Delivery,
    outcome: AttemptOutcome,
  ): void {
    const request = this.requests?.get(first);
    if (request === undefined) return super.applyOutcome(owned, first, outcome);
    const { members, target } = request;
    const cause = outcome.outcome === 'failed' ? target.causeOf(outcome.error) : undefined;
    this.blamesEvents = cause === 'events' || cause === 'size';
    if (outcome.outcome === 'delivered') this.onAccepted(owned, request, outcome);
    else if (outcome.outcome === 'refused') {
      for (const member of members) super.applyOutcome(owned, member, outcome);
    } else if (cause === 'size' && members.length > 1) {
      this.abandon(first);
      request.tooLarge(this.requestEnd.now);
    } else super.applyOutcome(owned, first, outcome);
    this.requests?.delete(first);
  }

  protected override waitAgain(
    owned: SubscriberLane,
    first: Delivery,
    failed: FailedOutcome,
    counts: boolean,
  ): void {
    const request = this.requests?.get(first);
    if (request?.isSample) return request.sampleFailed(failed, this.requestEnd.now);
    if (request === undefined || request.members.length === 1) {
      return super.waitAgain(owned, first, failed, counts);
    }
    if (request.members.some(({ isRequestedAttempt }) => isRequestedAttempt)) {
      for (const member of request.members) this.extraRetryFailed(owned, member, failed);
    } else if (counts) request.failed(failed, this.requestEnd);
    else request.putBack(this.requestEnd.now);
  }

  private get requestEnd(): RequestEnd {
    const { accepted, schedule } = this;
    const { isCrowded } = this.budget;
    return { now: this.now, accepted, schedule, isCrowded };
  }

  /**
   * Loads a batch's records, and waits for a checkpoint to store the batch, so that it has the same
   * members after a crash. If Postgres is down, the batch is sent without being stored.
   */
  private async loadAndSave(owned: SubscriberLane, request: BatchRequest): Promise<void> {
    const now = this.services.clock.monotonicMs();
    for (const member of request.members) owned.dropStaleRecord(member, now);
    await request.load(this.services.records, this.now);
    const { batch } = request;
    if (batch === undefined || batch.saved || !this.services.saves()) return;
    owned.progressed();
    batch.saved = await this.services.save([owned.owner.name]);
  }

  private onAccepted(
    owned: SubscriberLane,
    request: BatchRequest,
    { rejected }: DeliveredOutcome,
  ): void {
    this.accepted += 1;
    this.succeeded();
    request.members.forEach((member, index) => {
      if (rejected?.indexes.has(index) !== true) return owned.lane.outcomes.delivered(member);
      // From now on the rejected event is retried alone, even if this request was a retry that a
      // user had requested.
      (owned.lane as BatchingLane).batches.remove(member);
      const failed = { outcome: 'failed', error: rejected.error, slowDown: false } as const;
      super.waitAgain(owned, member, failed, true);
    });
    if (request.isSample) request.sampleAccepted(this.requestEnd);
  }
}
