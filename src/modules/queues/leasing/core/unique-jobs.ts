import type { DebounceOptions } from '#engine/core/debounce/bursts.js';
import { supersede } from '#engine/core/debounce/supersede.js';
import { NEAR_MS, type LaneDelays } from '#engine/core/delays/lane-delays.js';
import type { Delivery } from '#engine/core/delivery.js';
import { DueHeap } from '#engine/core/due-heap.js';
import type { LaneChanges } from '#engine/core/lane/lane-journal.js';
import type { Offer } from '#engine/core/lane/lane-options.js';
import type { LaneParts } from '#engine/core/lane/lane-parts.js';
import type { LaneRule } from '#engine/core/lane/lane-rules.js';
import { isUnique } from '#engine/core/order-key.js';
import { ofQueue } from './queue-delivery.js';

/** A job that has left memory again, to return with further duplicates. */
interface Gathering {
  readonly offset: number;
  readonly isDue: boolean;
  /** The first duplicate that was read after the job's time. Later ones must not hold it up. */
  until: number | undefined;
}

/**
 * Merges waiting jobs that have the same unique key (ADR 274). Every queue lines such jobs up by
 * their key, and this rule collapses a line to its newest job, with the time of its oldest. A job
 * without a duplicate waits like any other: it keeps its turn, and needs no row. Pure.
 */
export class UniqueJobs implements LaneRule {
  /** The keys of duplicates that wait as `delayed` rows. `DeferredDuplicates` takes them out. */
  readonly keysToMerge = new Set<string>();
  private readonly all = new Set<Delivery>();
  /** The jobs whose lines may collapse, each when it enters and again when it is due. */
  private readonly unchecked = new DueHeap<Delivery>();
  private readonly gatherings = new Map<string | null, Gathering>();
  /** For a job that has superseded others while in memory: the offset of the oldest. */
  private readonly standsFrom = new WeakMap<Delivery, number>();
  private readSinceCollapse = 0;

  constructor(
    private readonly parts: LaneParts,
    private readonly delays: LaneDelays,
    private readonly options: DebounceOptions,
  ) {}

  /** A lane finds only the duplicates that it has read. */
  get readsAhead(): 'records' | undefined {
    return this.all.size > 0 ? 'records' : undefined;
  }

  /** Call it also when a job returns without a failure. */
  entered(delivery: Delivery): void {
    if (!isUnique(delivery.orderKey)) return;
    this.all.add(delivery);
    this.unchecked.set(delivery, 0);
  }

  left(delivery: Delivery): void {
    if (this.all.size > 0 && this.all.delete(delivery)) this.unchecked.delete(delivery);
  }

  dropped(deliveries: ReadonlySet<Delivery>): void {
    for (const delivery of deliveries) this.left(delivery);
  }

  /** Recalled jobs enter the lane's order when their rows are stored. */
  stored({ written }: LaneChanges): void {
    for (const each of written) if (each.isWaiting && !this.all.has(each)) this.entered(each);
    // A job that is cancelled or expires as a row leaves its entry behind.
    if (this.gatherings.size > 0 && this.delays.keys.isEmpty) this.gatherings.clear();
  }

  /** Call it after each event of a reader. Duplicates must not fill the lane, or start a flood. */
  offered({ recordKey, offset }: Offer): void {
    const isDeferred = isUnique(recordKey) && this.delays.keys.mayHave(recordKey);
    if (isDeferred && this.keysToMerge.size < this.options.limits.lookAhead)
      this.keysToMerge.add(recordKey!);
    if (this.unchecked.size === 0) return;
    const gathering = this.gatherings.get(recordKey);
    if (gathering?.isDue) gathering.until ??= offset;
    if ((this.readSinceCollapse += 1) >= this.options.limits.overflowWindow / 2) this.collapse();
  }

  /** Call it before a job is chosen or counted, and before each checkpoint. */
  collapse(): void {
    if (this.unchecked.size === 0) return;
    this.readSinceCollapse = 0;
    const now = this.options.debounce!.now();
    for (let job; (job = this.unchecked.take(now));) {
      if (this.parts.order.followers(job).length > 0) this.collapseLine(job.orderKey!, now);
      if (!this.isUntried(job)) continue;
      if ((job.due ?? 0) > now) this.unchecked.set(job, job.due!);
      else this.unchecked.delete(job);
      this.gather(job, now);
    }
  }

  /**
   * The job in memory that has taken the place of a merged one. The store knows that too, but for a
   * busy key its answer is always out of date.
   */
  successorOf(key: string, offset: number): Delivery | undefined {
    for (const job of this.parts.order.lastFirst(key))
      if ((this.standsFrom.get(job) ?? Infinity) <= offset && offset < job.offset) return job;
    return undefined;
  }

  /**
   * Defers a nearly due job whose duplicates are still `delayed` rows, so that the next search
   * returns it with a stretch of them. Otherwise it would run with outdated data.
   */
  private gather(job: Delivery, now: number): void {
    const { offset, orderKey: key } = job;
    const inMs = (job.due ?? 0) - now;
    const last = this.gatherings.get(key);
    this.gatherings.delete(key);
    if (inMs > NEAR_MS || !this.delays.keys.mayHave(key)) return;
    // If it has returned without a duplicate, the rows belong to another key or have expired.
    if (offset === last?.offset || offset >= (last?.until ?? Infinity)) return;
    this.delays.deferLine(job);
    if (job.isMoving) this.gatherings.set(key, { offset, isDue: inMs <= 0, until: last?.until });
  }

  private collapseLine(key: string, now: number): void {
    const { order, rows } = this.parts;
    // The lane may yet find earlier events than the held ones.
    const line = [...order.lastFirst(key)].filter((each) => !order.held.has(each));
    const [newest, ...others] = line.filter((each) => this.isUntried(each));
    const older = new Set(others.filter(({ offset }) => offset < newest!.offset));
    const oldest = [...older].at(-1);
    if (newest === undefined || oldest === undefined) return;
    // A user's retry of any of them has ended the delay of all.
    const hurried = [newest, ...older].find(({ isRequested }) => isRequested);
    this.passTime(hurried ?? oldest, newest, now);
    this.standsFrom.set(newest, this.standsFrom.get(oldest) ?? oldest.offset);
    // With a row, the successor keeps its turn, and a changed filter cannot exclude it.
    if (this.delays.passOn(oldest, newest)) rows.ensure(newest);
    else rows.pin(newest);
    for (const each of line) if (each.isActive && !older.has(each)) rows.ensure(each);
    for (const each of older) {
      supersede(this.parts, each, newest.offset, newest);
      this.options.debounce!.onSuperseded();
    }
    this.unchecked.set(newest, 0);
  }

  /** The checkpoint that ends the oldest job also stores its time, in the row of the newest. */
  private passTime({ due, timedAt, isRetry }: Delivery, newest: Delivery, now: number): void {
    if (due === newest.due) return;
    if (due === null) newest.clearDue();
    // A job that waits for a handler has been due before. Its pause is no delay.
    else if (due <= now || isRetry) newest.makeDueSince(Math.min(due, now));
    else newest.reschedule(due, timedAt);
    this.parts.rows.update(newest);
  }

  /** A released job has not run, but one whose lease has expired in an outage may still run. */
  private isUntried(job: Delivery): boolean {
    const { isWaiting, keepsOrder, hasFailed, endedLease, unhandledSince } = ofQueue(job);
    const isIdle = !endedLease || (endedLease.by === 'nack' && unhandledSince !== undefined);
    // Its successor would not get its progress, so it finishes the work that it has begun.
    if (ofQueue(job).progress !== undefined) return false;
    const isDebounced = this.parts.rules.schedules(job);
    return isWaiting && keepsOrder && !hasFailed && isIdle && !isDebounced;
  }
}
