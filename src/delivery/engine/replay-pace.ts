const PER_TURN = 4;

/**
 * Starts only a few attempts of replays in each turn of the event loop. A live event needs several
 * turns from its publisher to its receiver, and would wait for hundreds of attempts in each of them.
 * This sets no rate: turns follow each other at once.
 */
export class ReplayPace {
  private readonly waiting: (() => void)[] = [];
  /** Other attempts that have started while replays waited for this turn. */
  private others = 0;

  /** Resolves when an attempt of a replay may start, in the order of the calls. */
  turn(): Promise<void> {
    if (this.waiting.length === 0) setImmediate(() => this.release());
    return new Promise((resolve) => this.waiting.push(resolve));
  }

  /** Replays may start as many attempts as the others, so they also catch up in a busy process. */
  otherStarted(): void {
    if (this.waiting.length > 0) this.others += 1;
  }

  private release(): void {
    for (const start of this.waiting.splice(0, PER_TURN + this.others)) start();
    this.others = 0;
    if (this.waiting.length > 0) setImmediate(() => this.release());
  }
}
