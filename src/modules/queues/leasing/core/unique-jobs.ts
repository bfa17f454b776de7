import type { DebounceOptions } from '#engine/core/debounce/bursts.js';
import { supersede } from '#engine/core/debounce/supersede.js';
import { NEAR_MS, type LaneDelays } from '#engine/core/delays/lane-delays.js';
import type { Delivery } from '#engine/core/delivery.js';
import { DueHeap } from '#engine/core/due-heap.js';
import type { LaneChanges } from '#engine/core/lane/lane-journal.js';
import type { Offer } from '#engine/core/lane/lane-options.js';
import type { LaneParts } from '#engine/core/lane/lane-parts.js';
import type { LaneRule } from '#engine/core/lane/lane-rules.js';
import { isJoining, isUnique } from '#engine/core/order-key.js';
import type { Cancellation } from '#model/deliveries/lease-shapes.js';
import { priorityAbove } from '#model/events/priority.js';
import { ofQueue, type QueueDelivery } from './queue-delivery.js';

/** A job that was evicted from memory again, so that it returns together with more duplicates. */
interface Gathering {
  readonly offset: number;
  readonly isDue: boolean;
  /**
   * The offset of the first duplicate that was read after the job became due. Later duplicates must
   * not delay the job any further.
   */
  until: number | undefined;
}

/**
 * Merges waiting jobs that have the same unique key (ADR 274). Every queue keeps such jobs in the
 * order of their key, even an unordered queue. This rule replaces a key's untried jobs by the
 * newest one, which gets the due time of the oldest. With `onDuplicate: 'join'`, the oldest stays
 * instead, also if it has run. Either way, the job that stays gets the highest priority. A job without a duplicate waits like any
 * other: it keeps its position in the order, and needs no pending record ("row"). Pure.
 */
export class UniqueJobs implements LaneRule {
  /** The keys of duplicates that wait as `deferred` rows. `DeferredDuplicates` takes them out. */
  readonly keysToMerge = new Set<string>();
  private readonly all = new Set<Delivery>();
  /**
   * The jobs to check for duplicates. Each is checked when it enters the lane, and again when due.
   */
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

  /**
   * Makes the lane read far ahead while it has unique jobs, because it can merge only the
   * duplicates that it has read.
   */
  get readsAhead(): 'records' | undefined {
    return this.all.size > 0 ? 'records' : undefined;
  }

  /**
   * Schedules a unique job's check for duplicates. Call it when a job enters the lane, and also
   * when it goes back to waiting without having failed, because it may then be merged again.
   */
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

  /**
   * After a checkpoint, schedules the check for duplicates of jobs that have returned from
   * `deferred` rows. They enter the lane's order only once their return is stored.
   */
  stored({ written }: LaneChanges): void {
    for (const each of written) if (each.isWaiting && !this.all.has(each)) this.entered(each);
    // A job that is cancelled or expires while it is not in memory leaves a stale entry behind.
    if (this.gatherings.size > 0 && this.delays.keys.isEmpty) this.gatherings.clear();
  }

  /**
   * Call it after each event that the lane reads. It merges from time to time, so that duplicates
   * neither fill the lane nor start an overflow range, which would leave later ones in the log.
   */
  offered({ recordKey, offset }: Offer): void {
    const isDeferred = isUnique(recordKey) && this.delays.keys.mayHave(recordKey);
    if (isDeferred && this.keysToMerge.size < this.options.limits.lookAhead)
      this.keysToMerge.add(recordKey!);
    if (this.unchecked.size === 0) return;
    const gathering = this.gatherings.get(recordKey);
    if (gathering?.isDue) gathering.until ??= offset;
    const isDue = (this.readSinceCollapse += 1) >= this.options.limits.overflowWindow / 2;
    // The job to join may end at any moment.
    if (isDue || isJoining(recordKey)) this.collapse();
  }

  /** Merges duplicates. Call it before a job is chosen or counted, and before each checkpoint. */
  collapse(): void {
    if (this.unchecked.size === 0) return;
    this.readSinceCollapse = 0;
    const now = this.options.debounce!.now();
    for (let job; (job = this.unchecked.take(now));) {
      if (this.parts.order.lines.around(job).length > 1) this.collapseLine(job.orderKey!, now);
      if (!this.isUntried(job)) continue;
      if ((job.due ?? 0) > now) this.unchecked.set(job, job.due!);
      else this.unchecked.delete(job);
      this.gather(job, now);
    }
  }

  /**
   * The job in memory that has superseded the one at `offset`. Cancelling a merged job must cancel
   * this successor. Postgres knows the successor too, but for a busy key its answer is always out
   * of date.
   */
  successorOf({ topicId, offset, uniqueOrderKey }: Cancellation): QueueDelivery | undefined {
    const key = topicId === this.options.topicId ? (uniqueOrderKey ?? null) : null;
    const standsFor = (job: Delivery): boolean =>
      (this.standsFrom.get(job) ?? Infinity) <= offset && offset < job.offset;
    return this.parts.order.lines.membersOf(key).map(ofQueue).findLast(standsFor);
  }

  /**
   * Evicts a nearly due job from memory if its duplicates are still `deferred` rows, so that the
   * next search for due rows returns it together with a batch of them. Otherwise the job would run
   * with outdated data.
   */
  private gather(job: Delivery, now: number): void {
    const { offset, orderKey: key } = job;
    const inMs = (job.due ?? 0) - now;
    const last = this.gatherings.get(key);
    this.gatherings.delete(key);
    if (inMs > NEAR_MS || !this.delays.keys.mayHave(key)) return;
    // If the job has returned without a duplicate, the rows belong to another key with the same
    // hash, or have expired.
    if (offset === last?.offset || offset >= (last?.until ?? Infinity)) return;
    this.delays.deferLine(job);
    if (job.isMoving) this.gatherings.set(key, { offset, isDue: inMs <= 0, until: last?.until });
  }

  private collapseLine(key: string, now: number): void {
    const { order, rows } = this.parts;
    // Skip the jobs that are held after a change of the filter: the lane may yet find earlier
    // events of their key.
    const line = order.lines
      .membersOf(key)
      .filter((each) => !order.lines.isHeld(each))
      .toReversed();
    // The first job holds up the others even if it has failed, and so cannot merge with them.
    const first = line.findLast(({ isActive }) => isActive);
    if (first)
      this.passPriority(
        line.filter((each) => each.isActive),
        first,
      );
    if (isJoining(key)) return this.joinLine(line);
    const [newest, ...others] = line.filter((each) => this.isUntried(each));
    const older = new Set(others.filter(({ offset }) => offset < newest!.offset));
    const oldest = [...older].at(-1);
    if (newest === undefined || oldest === undefined) return;
    // If a user has asked to retry any of these jobs now, that ends the delay of all.
    const hurried = [newest, ...older].find(({ isRequested }) => isRequested);
    this.passTime(hurried ?? oldest, newest, now);
    this.passPriority(older, newest);
    this.standsFrom.set(newest, this.standsFrom.get(oldest) ?? oldest.offset);
    // With a row, the successor keeps its position in the order, and a changed filter cannot
    // exclude it.
    if (this.delays.passOn(oldest, newest)) rows.ensure(newest);
    else rows.pin(newest);
    for (const each of line) if (each.isActive && !older.has(each)) rows.ensure(each);
    for (const each of older) {
      supersede(this.parts, each, newest.offset, newest);
      this.options.debounce!.onSuperseded();
    }
    this.unchecked.set(newest, 0);
  }

  /**
   * Ends the untried jobs of a key in favour of its oldest unfinished one, even if that is running.
   * @param line the jobs of the key, the last first
   */
  private joinLine(line: readonly Delivery[]): void {
    const { rows } = this.parts;
    const isJoinable = (job: Delivery): boolean =>
      job.isActive && job.keepsOrder && !ofQueue(job).lease?.cancelled;
    const original = line.findLast(isJoinable);
    if (original === undefined) return;
    const joining = new Set(
      line.filter((job) => job.offset > original.offset && this.isUntried(job)),
    );
    if (joining.size === 0) return;
    this.passPriority(joining, original);
    // As for a successor in `collapseLine`.
    if (!rows.has(original)) rows.pin(original);
    for (const each of line) if (each.isActive && !joining.has(each)) rows.ensure(each);
    for (const each of joining) {
      supersede(this.parts, each, original.offset);
      this.options.debounce!.onSuperseded();
    }
  }

  private passPriority(duplicates: Iterable<Delivery>, heir: Delivery): void {
    for (const { priority = 'normal' } of duplicates) {
      if (!priorityAbove[heir.priority ?? 'normal'].includes(priority)) continue;
      this.parts.order.setPriority(heir, priority);
      this.parts.rows.update(heir);
    }
  }

  /**
   * Gives `newest` the due time of a job that it supersedes. The checkpoint that ends that job also
   * stores the time, in the row of `newest`.
   */
  private passTime({ due, timedAt, isRetry }: Delivery, newest: Delivery, now: number): void {
    if (due === newest.due) return;
    if (due === null) newest.clearDue();
    // A job that waits for a handler was already due once. Its backoff is not a delay to pass on.
    else if (due <= now || isRetry) newest.makeDueSince(Math.min(due, now));
    else newest.reschedule(due, timedAt);
    this.parts.rows.update(newest);
  }

  /**
   * Whether a job is waiting and has not run, so that it may be merged. A released job has not run,
   * but one whose lease has expired in an outage may still be running.
   */
  private isUntried(job: Delivery): boolean {
    const { isWaiting, keepsOrder, hasFailed, endedLease, unhandledSince } = ofQueue(job);
    const isIdle = !endedLease || (endedLease.by === 'nack' && unhandledSince !== undefined);
    // A job with progress must finish its own work, because a successor would not get the progress.
    if (ofQueue(job).progress !== undefined) return false;
    const isDebounced = this.parts.rules.schedules(job);
    return isWaiting && keepsOrder && !hasFailed && isIdle && !isDebounced;
  }
}
