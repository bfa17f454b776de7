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

  /** @returns whether the event fits. The first one always does. */
  add(size: number): boolean {
    if (this.isFull) return false;
    this.bytes += size;
    if (this.events > 0 && this.bytes > this.limits.maxBytes) return false;
    this.events += 1;
    return true;
  }
}

/** After this many failures, Millrace looks for the cause among the events. */
const REPEATED = 2;
const SHORTEST_LAST_BACKOFF_MS = 1_000;

/** The circumstances of a batch's failure. */
interface BatchFailure {
  /** Whether one of the events may have caused a failure of this kind. */
  readonly blamesEvents: boolean;
  /** Whether the receiver has accepted a request since the batch's previous failure. */
  readonly receiverWorks: boolean;
  /** Whether waiting batches are about to fill `maxPending`. Only single events can leave memory. */
  readonly isCrowded: boolean;
}

/**
 * Decides how a failed batch continues. `wait`: the batch is sent again after a pause. `sample`:
 * the same, but one event goes ahead alone, and its success halves the batch. `halve`: both halves
 * are sent at once.
 * @param batch its `failures` include this one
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
 * A schedule with only the pause after a batch's last failure. The last pause repeats, because only
 * single events become dead letters.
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
