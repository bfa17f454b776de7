import type { PendingName } from '#engine/core/checkpoint.js';
import type { Delivery } from '#engine/core/delivery.js';
import type { LaneChanges } from '#engine/core/lane/lane-journal.js';
import type { LaneOptions } from '#engine/core/lane/lane-options.js';
import type { LaneParts } from '#engine/core/lane/lane-parts.js';
import type { LaneRule } from '#engine/core/lane/lane-rules.js';
import type { UnfinishedState } from '#model/deliveries/public-state.js';
import { isBlocked } from './job-counts.js';
import type { UniqueJobs } from './unique-jobs.js';

/** The time that the due times of retries are compared with. It stands still during a pause. */
export const retryClock = ({ reading }: LaneParts, now: number): number =>
  Math.min(now, reading.haltedAt ?? now);

/** Shows the jobs of a queue's lane as users see them, for counts, lists and peeks. Pure. */
export class JobStates implements LaneRule {
  /** The rows that the checkpoint in progress deletes or marks as `done`. */
  private ending: readonly PendingName[] = [];

  constructor(
    private readonly parts: LaneParts,
    private readonly unique: UniqueJobs,
    private readonly options: LaneOptions,
  ) {}

  /**
   * The offsets of jobs that have ended in memory, while their rows may still show them as waiting.
   * A job list leaves these out until a checkpoint has updated their rows in `pending_records`.
   */
  get staleRows(): number[] {
    const rows = [...this.ending, ...this.parts.journal.endingRows];
    return rows
      .filter((row) => !this.parts.contents.deliveries.find(row))
      .map(({ offset }) => offset);
  }

  /**
   * The waiting and leased jobs with the states that users see, in any order, for counts, lists and
   * peeks. Duplicates of unique jobs are merged first, so that they appear only once.
   */
  *all(now: number): IterableIterator<readonly [Delivery, UnfinishedState]> {
    this.unique.collapse();
    for (const delivery of this.parts.contents.deliveries) {
      const state = this.of(delivery, now);
      if (state !== undefined) yield [delivery, state];
    }
  }

  /**
   * The state of a job as users see it. Returns undefined if the job is ending, or if it is just
   * returning to memory and is still counted by its `deferred` row.
   */
  of(delivery: Delivery, now: number): UnfinishedState | undefined {
    const { state, due, backoff } = delivery;
    if (state === 'running') return state;
    if (state === 'ready') return 'waiting';
    if (state !== 'scheduled' && !isBlocked(delivery)) return undefined;
    if ((due ?? 0) <= (backoff === null ? now : retryClock(this.parts, now))) return 'waiting';
    // Jobs that are only in Postgres count by the same rule.
    return delivery.hasFailed || delivery.error !== null || backoff !== null
      ? 'retrying'
      : 'delayed';
  }

  /**
   * Whether a job that is due by `dueBy` (Unix milliseconds) waits for an earlier job of its key.
   * This helps to explain why a worker gets nothing although jobs are waiting.
   */
  hasBlocked(dueBy: number): boolean {
    // In an unordered queue, only a unique job can be blocked, by its duplicate. That is worth
    // reporting only if the lane cannot read further, in which case `dueBy` is Infinity.
    if (!this.options.ordered() && dueBy < Infinity) return false;
    for (const each of this.parts.contents.deliveries)
      if (each.state === 'blocked' && (each.due ?? 0) <= dueBy && !this.parts.rules.schedules(each))
        return true;
    return false;
  }

  collect(changes: LaneChanges): LaneChanges {
    this.ending = changes.ends;
    return changes;
  }

  stored(): void {
    this.ending = [];
  }
}
