import type { StoredBatch } from '#engine/core/checkpoint.js';
import type { RetrySchedule } from '#engine/core/retry-schedule.js';

/** A batch closes as soon as it reaches one of these limits. */
export interface BatchLimits {
  readonly maxEvents: number;
  /** The sum of the events' sizes. A larger event is sent alone. */
  readonly maxBytes: number;
  /** How long the first event waits for others. */
  readonly maxWaitMs: number;
}

/** Counts the events of a batch against its limits. */
export class BatchFill {
  events = 0;
  private bytes = 0;

  constructor(private readonly limits: BatchLimits) {}

  get isFull(): boolean {
    return this.events >= this.limits.maxEvents || this.bytes >= this.limits.maxBytes;
  }

  /** Counts an event. @returns whether it fits into the batch. The first event always does. */
  add(size: number): boolean {
    if (this.isFull) return false;
    this.bytes += size;
    if (this.events > 0 && this.bytes > this.limits.maxBytes) return false;
    this.events += 1;
    return true;
  }
}

/** After this many failures of a batch, Millrace starts to search it for a bad event. */
const REPEATED = 2;
const SHORTEST_LAST_BACKOFF_MS = 1_000;

/** The circumstances of a batch's failure. */
interface BatchFailure {
  /** Whether one of the events may have caused a failure of this kind. */
  readonly blamesEvents: boolean;
  /** Whether the receiver has accepted a request since the batch's previous failure. */
  readonly receiverWorks: boolean;
  /**
   * Whether pending records already use half of `maxPending`. Batches must then be split soon,
   * because only the retries of single events can be evicted from memory.
   */
  readonly isCrowded: boolean;
}

/**
 * Decides how a failed batch continues.
 * - `wait`: the batch is sent again after a backoff.
 * - `sample`: the same, but one of its events is first sent alone. If that succeeds, the receiver
 *   works, and the rest of the batch is halved.
 * - `halve`: the batch is split, and both halves are sent at once.
 * @param batch its `failures` already include this failure
 */
export function stepAfter(
  { failures, suspected }: Pick<StoredBatch, 'failures' | 'suspected'>,
  { blamesEvents, receiverWorks, isCrowded }: BatchFailure,
  schedule: RetrySchedule,
): 'wait' | 'sample' | 'halve' {
  const usedUp = failures > schedule.backoffsMs.length;
  if (usedUp && (blamesEvents || receiverWorks)) return 'halve';
  const searches = suspected || ((failures >= REPEATED || isCrowded) && (blamesEvents || usedUp));
  if (!searches) return 'wait';
  return receiverWorks ? 'halve' : 'sample';
}

/**
 * Returns a schedule with a single entry: the backoff after the batch's latest failure. Once the
 * webhook's schedule is used up, its last backoff repeats, because only single events can become
 * dead letters.
 */
export const nextBackoffOf = (
  { backoffsMs, jitter }: RetrySchedule,
  failures: number,
): RetrySchedule => ({
  backoffsMs: [
    backoffsMs[failures - 1] ?? Math.max(backoffsMs.at(-1) ?? 0, SHORTEST_LAST_BACKOFF_MS),
  ],
  jitter,
});
