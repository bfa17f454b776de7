import type { LogSlice } from '#kafka/client/event-log.js';
import { untilNextTick } from '#lib/async/wait.js';
import { WakeUp } from '#lib/async/wake-up.js';

/** A live reader that nobody waits for reads this often. All partitions then share a checkpoint. */
export const PACE_MS = 250;
/** With fewer slices within `PACE_MS`, it costs more to leave the tail than to follow it. */
export const BUSY_SLICES = 8;

/**
 * Lets a live reader read in steps while events come quickly and nobody waits for them. At the tail,
 * each append costs a fetch, which competes with the publisher's next call.
 */
export class LivePace {
  /** Whether the reader has left the tail, so that the log may have events that it does not know. */
  isAway = false;
  /** Whether the reader should `pause` before its next read. */
  shouldPause = false;
  private slices = 0;
  private countsSince = -Infinity;
  private readonly resumed = new WakeUp();

  /** @param isAwaited whether a subscription needs new events at once; rarely called */
  constructor(private readonly isAwaited: () => boolean) {}

  /** Notes a slice of the reader. @param now monotonic milliseconds */
  took({ records, nextOffset, endOffset }: LogSlice, now: number): void {
    if (nextOffset < endOffset) return;
    if (now - this.countsSince > PACE_MS) [this.slices, this.countsSince] = [0, now];
    this.slices += 1;
    const isBusy = this.isAway ? records.length > 0 : this.slices === BUSY_SLICES;
    this.isAway = this.shouldPause = isBusy && !this.isAwaited();
    this.resumed.reset();
  }

  /** Waits for the next step, or for `resume`. */
  pause(signal: AbortSignal): Promise<void> {
    this.shouldPause = false;
    return this.resumed.wait(untilNextTick(PACE_MS), signal);
  }

  /** Reading has failed or ended, so nobody should wait until the reader is back at the tail. */
  interrupted(): void {
    this.isAway = this.shouldPause = false;
  }

  /** Ends a pause. Call this when `isAwaited` becomes true. */
  resume(): void {
    this.resumed.wake();
  }
}
