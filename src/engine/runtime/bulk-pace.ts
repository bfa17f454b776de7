import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Clock } from '#lib/time/clock.js';

/**
 * How long bulk steps may run in one turn of the event loop. The last step may exceed this time.
 */
const TURN_MS = 0.5;
/**
 * In a busy process, bulk steps may run for this fraction of the time since they last ran. The
 * fraction is small, because that time includes work that the steps have caused, such as handling
 * responses.
 */
const BUSY_SHARE = 1 / 4;
/**
 * How many turns of the event loop stay free of bulk work after it has used up its time. A live
 * event needs this many turns to get from Kafka's response to its outgoing request.
 */
const FREE_TURNS = 3;
/** The free turns end after this time. Otherwise they would starve bulk work in a busy process. */
const FREE_MS = 3;

/** Resolves after the pending promise callbacks have run. */
const afterMicrotasks = (): Promise<void> => new Promise((resolve) => process.nextTick(resolve));

/**
 * Keeps backlogs from delaying live (newly published) events, by letting bulk work run for only a
 * moment in each turn of the event loop. Bulk work is the reading and sending of lanes in catch-up
 * reading, and large responses to workers. A live event needs several turns to get from its
 * publisher to its receiver, and would otherwise wait for all that work in each of them. This is
 * not a rate limit: the turns follow each other without a delay.
 */
export class BulkPace {
  private readonly waiting: (() => void)[] = [];
  private isRunning = false;

  constructor(private readonly clock: Pick<Clock, 'monotonicMs'>) {}

  /**
   * Await this before each step of work on a backlog, so that newly published events go first.
   * Callers continue in the order of their calls. A step lasts until the caller next awaits I/O.
   */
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

  /**
   * Lets waiting callers of `turn` continue one after the other, at least one of them.
   * @param until the monotonic time after which no further caller continues
   * @returns whether the time ran out
   */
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
