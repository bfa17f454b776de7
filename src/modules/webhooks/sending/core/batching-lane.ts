import type { LaneRow, StoredBatch } from '#engine/core/checkpoint.js';
import { Lane, type LaneSetup } from '#engine/core/lane.js';
import type { LaneChanges, LaneJournal } from '#engine/core/lane/lane-journal.js';
import { pushKind, type LaneKind, type Offer } from '#engine/core/lane/lane-options.js';
import { DELIVERY_BYTES } from '#engine/core/lane/lane-reading.js';
import type { LaneRule } from '#engine/core/lane/lane-rules.js';
import { dueUnder, type BackoffWithEnd } from '#engine/core/retry-schedule.js';
import type { AttemptFault } from '#model/deliveries/delivery-shapes.js';
import { BatchFill, nextBackoffOf, type BatchLimits } from './batch-rules.js';
import { Batch, BatchMember } from './batch.js';

/**
 * The unfinished batches of a lane. Checkpoints store them in the lane's row in Postgres, so that a
 * batch keeps its events after a crash. Pure.
 */
class LaneBatches implements LaneRule {
  private batches: Batch[];
  /** No batch has a higher offset than this, so new events need not be looked up in the batches. */
  private highest = -1;

  constructor(
    stored: readonly StoredBatch[],
    private readonly topicId: string,
    private readonly journal: Pick<LaneJournal, 'rowMoved'>,
  ) {
    this.batches = stored.map((each) => Batch.restore(each));
    for (const { runs } of stored) this.highest = Math.max(this.highest, runs.at(-1)?.[1] ?? -1);
  }

  get all(): readonly Batch[] {
    return this.batches;
  }

  /** Puts a delivery back into its batch, if it has one, after it was read again or restored. */
  entered(delivery: BatchMember): void {
    const { offset, topicId } = delivery;
    if (offset > this.highest) return;
    delivery.batch = this.batches.find((one) => one.members.has(offset) && one.topicId === topicId);
    delivery.batch?.members.set(offset, delivery);
  }

  /**
   * Moves deliveries into a new batch, which the next checkpoint stores. They must have one topic
   * id and ascending offsets.
   */
  form(members: readonly BatchMember[]): Batch {
    const batch = new Batch(members[0]!.topicId);
    for (const member of members) {
      this.remove(member);
      member.batch = batch;
      batch.members.set(member.offset, member);
      this.highest = Math.max(this.highest, member.offset);
    }
    this.batches.push(batch);
    this.journal.rowMoved();
    return batch;
  }

  remove(delivery: BatchMember): void {
    const { batch } = delivery;
    if (batch === undefined) return;
    delivery.batch = undefined;
    batch.members.delete(delivery.offset);
    batch.saved = false;
    this.journal.rowMoved();
  }

  /**
   * An event leaves its batch once a failure uses up one of its own attempts. From then on it is
   * retried alone.
   */
  failed(delivery: BatchMember, counts: boolean): void {
    if (counts) this.remove(delivery);
  }

  left(delivery: BatchMember): void {
    this.remove(delivery);
  }

  collect(changes: LaneChanges): LaneChanges {
    const { row, coveredBelow } = changes;
    if (row === undefined || this.batches.length === 0) return changes;
    this.batches = this.batches.filter((batch) => !batch.isGone(this.topicId, coveredBelow));
    return { ...changes, row: { ...row, batches: this.batches.map((batch) => batch.toStored()) } };
  }
}

/**
 * The engine's code returns the type `Delivery`, but in these lanes it is always a `BatchMember`.
 */
const batchingKind: LaneKind = { ...pushKind, createDelivery: (origin) => new BatchMember(origin) };

/**
 * How long a batch waits for members that must be read from the log again. The wait is limited
 * because the log may no longer have them.
 */
const REREAD_MS = 5_000;

/** The limits of a webhook's batches, and how to measure an event against them. */
export interface BatchRules {
  readonly limits: BatchLimits;
  /** The event's bytes in a batch. Its record must be in memory. */
  sizeOf(delivery: BatchMember): number;
}

/** Deliveries that may be sent together. */
interface NextBatch {
  readonly members: readonly BatchMember[];
  /** How long to wait for more members, counted from when the first member was read. */
  readonly waitMs: number;
}

/**
 * Returns the batch that `first` belongs to, or else collects the members for a new batch.
 * @param ready the lane's deliveries that may be sent, oldest first
 */
function nextBatch(first: BatchMember, ready: Iterable<BatchMember>, rules: BatchRules): NextBatch {
  if (first.batch !== undefined) {
    const { waiting, members } = first.batch;
    return { members: waiting, waitMs: waiting.length < members.size ? REREAD_MS : 0 };
  }
  const fill = new BatchFill(rules.limits);
  const members: BatchMember[] = [];
  for (const each of ready) {
    if (each.batch !== undefined || each.topicId !== first.topicId) continue;
    // Do not mix deliveries with and without pending records. A switch to catch-up reading drops
    // those without one from memory, which would leave only part of the batch.
    if ((each.rowState === 'none') !== (first.rowState === 'none')) continue;
    // An event whose record is not in memory counts as 0 bytes. `BatchRequest.load` cuts the batch
    // to its limit later.
    if (!fill.add(each.record === undefined ? 0 : rules.sizeOf(each))) break;
    members.push(each);
  }
  return { members, waitMs: fill.isFull || first.rowState !== 'none' ? 0 : rules.limits.maxWaitMs };
}

/**
 * Once an event has waited this long for its batch or for the response, the lane switches to
 * catch-up reading. Waiting longer would hold back the partition's floor (its lowest unsettled
 * offset), which can stop the reader that all subscriptions share.
 */
const HOLDS_FLOOR_MS = 100;
/** How long a batch is postponed if its sample (the one event sent ahead) has no result yet. */
const SAMPLE_MS = 250;
/**
 * While the breaker is open, a lane may read this many events as candidates for probes even if the
 * look-ahead quota is used up. Otherwise one bad event could hide all the good ones.
 */
const FEWEST_CANDIDATES = 4;

/** The present state of a lane's subscription. */
export interface BatchingSubscription {
  /** Undefined if events are sent one by one. */
  readonly batchLimits: BatchLimits | undefined;
  readonly breakerClosed: boolean;
}

/** The moment at which a batch is taken. */
export interface BatchMoment {
  /** Unix milliseconds. */
  readonly now: number;
  readonly mono: number;
  /** Whether a new batch closes without waiting for more events. */
  readonly atOnce: boolean;
}

/**
 * A lane (one subscription in one partition) that can send its events in batches. Events that wait
 * for a batch or for its response get no pending records. Instead the lane keeps them in memory and
 * switches to catch-up reading, where its own stored position covers them.
 *
 * Without `batchLimits` it acts as a plain lane, except while the breaker is open: it then reads
 * further ahead to find events for probes, and stays in catch-up reading. Pure.
 */
export class BatchingLane extends Lane {
  readonly batches: LaneBatches;
  /** When the batch that is being filled stops waiting for events, in Unix milliseconds. */
  private closesAt: number | undefined;

  constructor(
    options: LaneSetup,
    private readonly subscription: BatchingSubscription,
    private readonly onRefused?: () => void,
  ) {
    super(options, batchingKind);
    this.batches = new LaneBatches(options.row?.batches ?? [], options.topicId, this.journal);
    this.rules.add(this.batches);
  }

  protected override add(offer: Offer, readAt: number): void {
    const { offset, record, fault } = offer;
    const isRefused = fault !== undefined && this.contents.deliveries.at(offset) === undefined;
    super.add(offer, readAt);
    const delivery = isRefused ? this.contents.deliveries.at(offset) : undefined;
    // A stored batch is sent again with all its events.
    if (!delivery?.isWaiting || (delivery as BatchMember).batch) return;
    this.outcomes.giveUp(delivery, record, fault!);
    this.onRefused?.();
  }

  override get nextDue(): number | undefined {
    const nextDue = super.nextDue;
    return this.closesAt === undefined ? nextDue : Math.min(this.closesAt, nextDue ?? Infinity);
  }

  override get wantsMore(): boolean {
    return !this.reading.halted && !this.delays.stopsReading && this.hasRoomToCatchUp;
  }

  override get overflows(): boolean {
    return super.overflows || (this.probeBytes > 0 && this.options.mayLookAhead?.() === false);
  }

  override get lookAheadBytes(): number {
    return Math.max(super.lookAheadBytes, this.probeBytes);
  }

  /**
   * The memory of the events that the lane keeps only as candidates for the breaker's probes. It
   * counts against the look-ahead quota, because thousands of receivers may be down at once.
   */
  private get probeBytes(): number {
    const { batchLimits, breakerClosed } = this.subscription;
    if (breakerClosed || batchLimits !== undefined) return 0;
    const { size } = this.contents.withoutRow;
    return size < FEWEST_CANDIDATES ? 0 : size * DELIVERY_BYTES + this.order.bytes;
  }

  private get hasRoomToCatchUp(): boolean {
    const { batchLimits, breakerClosed } = this.subscription;
    if (batchLimits === undefined && breakerClosed) return this.reading.hasRoomToCatchUp;
    const crowded = batchLimits === undefined ? this.overflows : this.isCrowded(batchLimits);
    return !this.position.followsLive && !this.rows.full && !crowded && !this.bound.stopsReading;
  }

  /**
   * Whether a batch or a retry can be sent now, without taking it. If a batch still waits for more
   * events, `nextDue` afterwards includes the end of that wait.
   */
  canTakeBatch(rules: BatchRules, moment: BatchMoment): boolean {
    this.closesAt = undefined;
    this.advance(moment.now);
    return this.order.hasNext(moment.now, true) || this.readyBatch(rules, moment).length > 0;
  }

  /**
   * Takes the deliveries of the next request, by ascending offset. Returns none if nothing is due.
   */
  takeBatch(rules: BatchRules, moment: BatchMoment): readonly BatchMember[] {
    this.closesAt = undefined;
    this.advance(moment.now);
    let ready: readonly BatchMember[] | undefined;
    const { order } = this;
    const takeReady = () => (ready = this.takeReady(rules, moment))[0];
    const first = order.takeTurn(moment.now, takeReady) as BatchMember | undefined;
    if (first === undefined) return [];
    if (ready?.[0] === first) return this.formed(ready);
    const { batch } = first;
    if (batch === undefined || batch.sample === first) return [first];
    const { waiting } = batch;
    if (batch.sample?.state === 'running') {
      for (const member of [first, ...waiting]) order.wait(member, moment.now + SAMPLE_MS);
      // Make the subscriber ask again at once, because other batches may be ready.
      this.closesAt = moment.now;
      return [];
    }
    order.takeAll(waiting);
    return this.formed([first, ...waiting]);
  }

  /**
   * Schedules the retry of a failed batch, without using up attempts of its members. If no more
   * pending records are allowed, members without one are put back as if they had not been sent, and
   * rely on the log until there is capacity again.
   */
  retryTogether(
    members: readonly BatchMember[],
    backoff: BackoffWithEnd,
    error: AttemptFault,
  ): void {
    const { full } = this.rows;
    for (const member of members.toReversed()) {
      if (full && !this.rows.has(member)) this.outcomes.putBack(member, backoff.due);
      else this.outcomes.retry(member, backoff, error, false);
    }
    this.journal.rowMoved();
  }

  /**
   * Moves a waiting retry to another due time (Unix milliseconds), and has its pending record
   * written. Does nothing for a delivery in any other state.
   */
  setDue(delivery: BatchMember, due: number): void {
    if (delivery.state !== 'scheduled' || delivery.due === due) return;
    this.order.wait(delivery, due);
    this.rows.keep(delivery);
  }

  override applySettings(liveOffset: number): void {
    super.applySettings(liveOffset);
    this.closesAt = undefined;
    for (const { failures, waiting, sample } of this.batches.all) {
      const schedule = nextBackoffOf(this.options.schedule(), failures);
      for (const member of failures === 0 ? [] : waiting) {
        const { backoff, due } = member;
        if (backoff === null || due === null || member === sample) continue;
        this.setDue(member, dueUnder(schedule, 1, { ...backoff, due }));
      }
    }
  }

  override wholeRow(floor: number): LaneRow | undefined {
    const readsFrom = Math.min(floor, this.position.fromOffset ?? floor);
    const areGone = this.batches.all.every((batch) =>
      batch.isGone(this.options.topicId, readsFrom),
    );
    return areGone ? super.wholeRow(floor) : undefined;
  }

  override canRejoin(liveOffset: number, readBefore: number): boolean {
    const { position, reading, contents } = this;
    const { batchLimits, breakerClosed } = this.subscription;
    if (!breakerClosed || this.bound.overflows) return false;
    if (batchLimits === undefined) return reading.canRejoin(liveOffset, readBefore);
    if (!reading.hasCaughtUp(liveOffset)) return false;
    const { reason } = position;
    // A lane with waiting events would soon return to catch-up reading. It rejoins the shared
    // reader anyway if that clears an outdated reason for catching up (any other than `batch`).
    return contents.withoutRow.size === 0 || (reason !== 'batch' && this.hasRoomToCatchUp);
  }

  protected override reviewWaiting(readBefore: number, liveOffset: number): void {
    const { position, reading, contents, rows, journal } = this;
    const limits = this.subscription.batchLimits;
    if (limits === undefined) return reading.review(readBefore, liveOffset);
    if (position.followsLive && this.bound.overflows) return reading.goBehind('full', liveOffset);
    const [oldest] = contents.withoutRow;
    if (oldest === undefined) return;
    const { followsLive, reason } = position;
    const stuck = rows.full && oldest.readAt <= readBefore;
    if (stuck || (followsLive && this.isCrowded(limits))) {
      return reading.goBehind(reason === null || reason === 'batch' ? 'full' : reason, liveOffset);
    }
    const waitedMs = readBefore + this.options.limits.settleWithinMs - oldest.readAt;
    if (!followsLive || waitedMs < HOLDS_FLOOR_MS) return;
    position.goBehind('batch', liveOffset);
    position.passTo(liveOffset);
    journal.rowMoved();
  }

  /**
   * Whether so many events wait in memory that the lane should read no more: one full batch, plus
   * what a lane may hold during catch-up reading.
   */
  private isCrowded({ maxEvents, maxBytes }: BatchLimits): boolean {
    const { catchUpWaiting, catchUpBytes } = this.options.limits;
    const { size, bytes } = this.order;
    return size >= maxEvents + catchUpWaiting || bytes >= maxBytes + catchUpBytes;
  }

  private takeReady(rules: BatchRules, moment: BatchMoment): readonly BatchMember[] {
    const members = this.readyBatch(rules, moment);
    if (members.length > 0) this.order.takeAll(members);
    return members;
  }

  private readyBatch(
    rules: BatchRules,
    { now, mono, atOnce }: BatchMoment,
  ): readonly BatchMember[] {
    const first = this.order.firstAllowed as BatchMember | undefined;
    if (first === undefined) return [];
    const { members, waitMs } = nextBatch(
      first,
      this.order.waiting as Iterable<BatchMember>,
      rules,
    );
    const leftMs = atOnce && first.batch === undefined ? 0 : first.readAt + waitMs - mono;
    // A lane with this many waiting events stops reading, so waiting would not fill the batch.
    if (leftMs > 0 && !this.isCrowded(rules.limits)) {
      this.closesAt = now + leftMs;
      return [];
    }
    return members;
  }

  /** Sorts the deliveries and makes them a batch, unless they already are one complete batch. */
  private formed(taken: readonly BatchMember[]): readonly BatchMember[] {
    const members = taken.toSorted((one, other) => one.offset - other.offset);
    const batch = members[0]?.batch;
    if (batch?.members.size === members.length) batch.sample = undefined;
    else this.batches.form(members);
    return members;
  }
}
