import type { LogSlice } from '#kafka/client/event-log.js';
import { untilNextTick } from '#lib/async/wait.js';
import { WakeUp } from '#lib/async/wake-up.js';

/**
 * How often a live reader reads while nobody waits for its events. All such partitions read at the
 * same moment, so they share a checkpoint.
 */
export const PACE_MS = 250;
/**
 * The reader slows down only after this many slices within `PACE_MS`. With fewer, following the
 * log's end costs less than leaving it.
 */
export const BUSY_SLICES = 8;

/**
 * Slows a partition's live reader (the one that all subscriptions share) down to one read every
 * `PACE_MS` while events come quickly and nobody waits for them. When the reader long-polls at the
 * log's end instead, each append costs a fetch, which competes with the publisher's next call.
 */
export class LivePace {
  /**
   * Whether the reader has stopped following the log's end, so that there may be events that it
   * does not know of.
   */
  isAway = false;
  /** Whether the reader should `pause` before its next read. */
  shouldPause = false;
  private slices = 0;
  private countsSince = -Infinity;
  private readonly resumed = new WakeUp();

  /** @param isAwaited returns whether any subscription needs new events at once; rarely called */
  constructor(private readonly isAwaited: () => boolean) {}

  /**
   * Counts a slice (the result of one read), and decides whether the reader should pause before its
   * next read. It should if it has reached the log's end, events come quickly, and no subscription
   * needs them at once.
   * @param now monotonic milliseconds
   */
  took({ records, nextOffset, endOffset }: LogSlice, now: number): void {
    if (nextOffset < endOffset) return;
    if (now - this.countsSince > PACE_MS) [this.slices, this.countsSince] = [0, now];
    this.slices += 1;
    const isBusy = this.isAway ? records.length > 0 : this.slices === BUSY_SLICES;
    this.isAway = this.shouldPause = isBusy && !this.isAwaited();
    this.resumed.reset();
  }

  /** Waits until the next tick of `PACE_MS`, or until `resume` is called. */
  pause(signal: AbortSignal): Promise<void> {
    this.shouldPause = false;
    return this.resumed.wait(untilNextTick(PACE_MS), signal);
  }

  /**
   * Called when reading has failed or ended, so that nobody waits for the reader to return to the
   * log's end.
   */
  interrupted(): void {
    this.isAway = this.shouldPause = false;
  }

  /** Ends a pause. Call this when `isAwaited` becomes true. */
  resume(): void {
    this.resumed.wake();
  }
}
