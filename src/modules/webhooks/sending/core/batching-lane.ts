import type { LaneRow, StoredBatch } from '#engine/core/checkpoint.js';
import { Lane, type LaneSetup } from '#engine/core/lane.js';
import type { LaneChanges, LaneJournal } from '#engine/core/lane/lane-journal.js';
import { pushKind, type LaneKind } from '#engine/core/lane/lane-options.js';
import { DELIVERY_BYTES } from '#engine/core/lane/lane-reading.js';
import type { LaneRule } from '#engine/core/lane/lane-rules.js';
import { dueUnder, type BackoffWithEnd } from '#engine/core/retry-schedule.js';
import type { AttemptFault } from '#model/deliveries/delivery-shapes.js';
import { BatchFill, nextBackoffOf, type BatchLimits } from './batch-rules.js';
import { Batch, BatchMember } from './batch.js';

/** The unfinished batches of a lane. Each change is stored with the lane's row. Pure. */
class LaneBatches implements LaneRule {
  private batches: Batch[];
  /** No batch has a higher offset, so new events need no search. */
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

  /** Returns a delivery that was read again or restored to its batch, if it has one. */
  entered(delivery: BatchMember): void {
    const { offset, topicId } = delivery;
    if (offset > this.highest) return;
    delivery.batch = this.batches.find((one) => one.members.has(offset) && one.topicId === topicId);
    delivery.batch?.members.set(offset, delivery);
  }

  /** Makes a new batch of deliveries, which must have one topic id and ascending offsets. */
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

  /** An event that fails by itself leaves its batch. */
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

/** The shared parts of a lane return a `Delivery`, but this kind creates only the subclass. */
const batchingKind: LaneKind = { ...pushKind, createDelivery: (origin) => new BatchMember(origin) };

/** How long a batch waits for members that are read again. The log may have lost them. */
const REREAD_MS = 5_000;

/** The limits of batches, and the measure of their events. */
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

/** The batch that `first` belongs to, or a new one. @param ready oldest first */
function nextBatch(first: BatchMember, ready: Iterable<BatchMember>, rules: BatchRules): NextBatch {
  if (first.batch !== undefined) {
    const { waiting, members } = first.batch;
    return { members: waiting, waitMs: waiting.length < members.size ? REREAD_MS : 0 };
  }
  const fill = new BatchFill(rules.limits);
  const members: BatchMember[] = [];
  for (const each of ready) {
    if (each.batch !== undefined || each.topicId !== first.topicId) continue;
    // Do not mix deliveries with and without rows. Going behind would drop only part of the batch.
    if ((each.rowState === 'none') !== (first.rowState === 'none')) continue;
    // An unloaded record counts as 0 bytes. `BatchRequest.load` cuts the batch to its limit later.
    if (!fill.add(each.record === undefined ? 0 : rules.sizeOf(each))) break;
    members.push(each);
  }
  return { members, waitMs: fill.isFull || first.rowState !== 'none' ? 0 : rules.limits.maxWaitMs };
}

/** A batching lane goes behind after this time. A held floor could pause the live reader. */
const HOLDS_FLOOR_MS = 100;
/** How much later a batch is due if its sample has no result yet. */
const SAMPLE_MS = 250;
/** A lane may always read this many events for probes, so that one bad event hides no others. */
const FEWEST_CANDIDATES = 4;

/** The present state of a lane's subscription. */
export interface BatchingSubscription {
  /** Undefined: events are sent one by one. */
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
 * A lane that can send its events in batches. Events that wait for a batch or its response get no
 * rows: the lane goes behind and keeps them in memory. Without `batchLimits` it is a plain lane,
 * except that it reads further ahead and stays behind while the breaker is open. Pure.
 */
export class BatchingLane extends Lane {
  readonly batches: LaneBatches;
  /** When the open batch closes, Unix milliseconds. */
  private closesAt: number | undefined;

  constructor(
    options: LaneSetup,
    private readonly subscription: BatchingSubscription,
  ) {
    super(options, batchingKind);
    this.batches = new LaneBatches(options.row?.batches ?? [], options.topicId, this.journal);
    this.rules.all.push(this.batches);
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

  /** The events that it holds only as candidates for probes. Thousands of receivers may be down. */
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

  /** Whether a batch or a retry is due. */
  canTakeBatch(rules: BatchRules, moment: BatchMoment): boolean {
    this.closesAt = undefined;
    this.advance(moment.now);
    return this.order.hasNext(moment.now, true) || this.readyBatch(rules, moment).length > 0;
  }

  /** Takes the deliveries of the next request, by ascending offset; none: nothing is due. */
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
    if (batch.sample?.state === 'in-flight') {
      for (const member of [first, ...waiting]) order.wait(member, moment.now + SAMPLE_MS);
      // Make the subscriber ask again at once, because other batches may be ready.
      this.closesAt = moment.now;
      return [];
    }
    order.takeAll(waiting);
    return this.formed([first, ...waiting]);
  }

  /**
   * Lets the members of a failed batch wait. They keep their attempts. Without room for rows, they
   * wait in the log until there is room.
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

  /** Changes when a delivery that waits for a retry is due. */
  setDue(delivery: BatchMember, due: number): void {
    if (delivery.state !== 'retrying' || delivery.due === due) return;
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
    // A lane with waiting events soon goes behind again. It rejoins to clear an outdated reason.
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

  /** Whether the waiting events fill one batch plus the limits for catching up. */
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
    // A crowded lane reads no more, so waiting would add nothing.
    if (leftMs > 0 && !this.isCrowded(rules.limits)) {
      this.closesAt = now + leftMs;
      return [];
    }
    return members;
  }

  /** Makes the deliveries a batch, unless they are a whole one already. */
  private formed(taken: readonly BatchMember[]): readonly BatchMember[] {
    const members = taken.toSorted((one, other) => one.offset - other.offset);
    const batch = members[0]?.batch;
    if (batch?.members.size === members.length) batch.sample = undefined;
    else this.batches.form(members);
    return members;
  }
}
