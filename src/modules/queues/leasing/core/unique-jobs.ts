import type { DebounceOptions } from '#shared/delivery/core/debounce/bursts.js';
import { supersede } from '#shared/delivery/core/debounce/supersede.js';
import type { Delivery } from '#shared/delivery/core/delivery.js';
import { DueHeap } from '#shared/delivery/core/due-heap.js';
import type { LaneChanges } from '#shared/delivery/core/lane/lane-journal.js';
import type { LaneParts } from '#shared/delivery/core/lane/lane-parts.js';
import type { LaneRule } from '#shared/delivery/core/lane/lane-rules.js';
import { isUnique } from '#shared/delivery/core/order-key.js';
import { ofQueue } from './queue-delivery.js';

/**
 * Debounces jobs that have a unique key, with 0 seconds (ADR 274). Every queue lines such jobs up
 * by their key, and this rule collapses a line to its newest job. A job without a duplicate waits
 * like any other: it keeps its turn, and needs no row. Pure.
 */
export class UniqueJobs implements LaneRule {
  private readonly all = new Set<Delivery>();
  /** The jobs whose lines may collapse, each at its due time. */
  private readonly unchecked = new DueHeap<Delivery>();
  private readSinceCollapse = 0;

  constructor(
    private readonly parts: LaneParts,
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
    this.unchecked.set(delivery, delivery.due ?? 0);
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
  }

  /** Call it after each event of a reader. Duplicates must not fill the lane, or start a flood. */
  offered(): void {
    if (this.unchecked.size === 0) return;
    if ((this.readSinceCollapse += 1) >= this.options.limits.floodWindow / 2) this.collapse();
  }

  /** Call it before a job is chosen or counted, and before each checkpoint. */
  collapse(): void {
    if (this.unchecked.size === 0) return;
    this.readSinceCollapse = 0;
    const now = this.options.debounce!.now();
    for (let job; (job = this.unchecked.take(now));)
      if (this.parts.order.followers(job).length > 0) this.collapseLine(job.orderKey!, now);
  }

  private collapseLine(key: string, now: number): void {
    const { order, rows } = this.parts;
    // The lane may yet find earlier events than the held ones.
    const line = [...order.lastFirst(key)].filter((each) => !order.held.has(each));
    const untried = line.filter((each) => this.isUntried(each));
    const newest = untried.find(({ due }) => (due ?? 0) <= now);
    const older = new Set(untried.filter(({ offset }) => newest && offset < newest.offset));
    if (newest === undefined || older.size === 0) return;
    // Jobs that have waited for a time go in the order of these times.
    const first = order.firstOf(newest);
    if (older.has(first) && first.state === 'retrying')
      newest.makeDueSince(Math.min(first.due!, now));
    // With a row, the successor keeps its turn, and a changed filter cannot exclude it.
    rows.pin(newest);
    for (const each of line) if (each.isActive && !older.has(each)) rows.ensure(each);
    for (const each of older) {
      supersede(this.parts, each, newest.offset, newest);
      this.options.debounce!.onSuperseded();
    }
  }

  /** A released job has not run, but one whose lease has expired in an outage may still run. */
  private isUntried(job: Delivery): boolean {
    const { isWaiting, keepsOrder, attempts, endedLease, unhandledSince } = ofQueue(job);
    const isIdle = !endedLease || (endedLease.by === 'nack' && unhandledSince !== undefined);
    // Its successor would not get its progress, so it finishes the work that it has begun.
    if (ofQueue(job).progress !== undefined) return false;
    const isDebounced = this.parts.rules.schedules(job);
    return isWaiting && keepsOrder && attempts === 0 && isIdle && !isDebounced;
  }
}
