import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Clock } from '#lib/time/clock.js';

/** How long steps may run in one turn of the event loop. The last one may take longer. */
const TURN_MS = 0.5;
/**
 * In a busy process, bulk steps get this part of the time since they last ran. The part is small,
 * because that time includes work that the steps have caused, such as handling responses.
 */
const BUSY_SHARE = 1 / 4;
/** Turns without bulk work. A live event needs this many from Kafka's response to its request. */
const FREE_TURNS = 3;
/** The free turns end after this time. Otherwise they would starve bulk work in a busy process. */
const FREE_MS = 3;

/** Resolves after the pending promise callbacks have run. */
const afterMicrotasks = (): Promise<void> => new Promise((resolve) => process.nextTick(resolve));

/**
 * Lets bulk work run for only a moment in each turn of the event loop: slices and attempts of lanes
 * that are behind, and large responses to workers. A live event needs several turns from its
 * publisher to its receiver, and would wait for all that work in each of them. This sets no rate:
 * turns follow each other at once.
 */
export class BulkPace {
  private readonly waiting: (() => void)[] = [];
  private isRunning = false;

  constructor(private readonly clock: Pick<Clock, 'monotonicMs'>) {}

  /** Resolves when the caller may run a step, in call order. A step lasts until it awaits I/O. */
  turn(): Promise<void> {
    if (!this.isRunning) void this.run();
    return new Promise((resolve) => this.waiting.push(resolve));
  }

  private async run(): Promise<void> {
    const { clock } = this;
    this.isRunning = true;
    let freeTurns = 0;
    do {
      const pausedAt = clock.monotonicMs();
      await nextTurn();
      for (; freeTurns > 0 && clock.monotonicMs() - pausedAt < FREE_MS; freeTurns -= 1)
        await nextTurn();
      const now = clock.monotonicMs();
      const wasLong = await this.runSteps(now + Math.max(TURN_MS, (now - pausedAt) * BUSY_SHARE));
      freeTurns = wasLong ? FREE_TURNS : 0;
    } while (this.waiting.length > 0);
    this.isRunning = false;
  }

  /** Runs at least one step. @returns whether the time ran out */
  private async runSteps(until: number): Promise<boolean> {
    // Run only the steps that wait now. Steps that are added meanwhile wait for the next turn.
    for (let left = this.waiting.length; left > 0; left -= 1) {
      this.waiting.shift()!();
      await afterMicrotasks();
      if (this.clock.monotonicMs() >= until) return true;
    }
    return false;
  }
}
