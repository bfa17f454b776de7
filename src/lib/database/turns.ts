import { WaitQueue } from '#lib/async/wait-queue.js';
import { DatabaseBusy } from './database.errors.js';

const MOVING_WITHIN_MS = 2_000;

/** Lets a limited number of callers hold a connection, in the order of their arrival. */
export class Turns {
  private readonly waiting = new WaitQueue<undefined, { readonly failure?: unknown }>();
  private used = 0;
  private endedAt = -Infinity;

  constructor(readonly limit: number) {}

  get areAllFree(): boolean {
    return this.used === 0;
  }

  get areAllTaken(): boolean {
    return this.used === this.limit;
  }

  /** Whether all are taken, and one has just ended. */
  get areBusy(): boolean {
    return this.areAllTaken && performance.now() - this.endedAt < MOVING_WITHIN_MS;
  }

  /**
   * @param deadline on the clock of `performance.now`
   * @throws DatabaseBusy after it; the error of `fail`
   */
  async take(deadline: number): Promise<void> {
    if (!this.areAllTaken) return void (this.used += 1);
    const turn = await this.waiting.wait(undefined, deadline - performance.now());
    if (turn === undefined) throw new DatabaseBusy();
    if (turn.failure !== undefined) throw turn.failure;
  }

  /** Passes a turn on. @param wasServed whether its caller got a connection */
  end(wasServed: boolean): void {
    if (wasServed) this.endedAt = performance.now();
    this.used -= 1;
    this.waiting.serve(() => {
      if (this.areAllTaken) return undefined;
      this.used += 1;
      return {};
    });
  }

  /** Fails the callers that wait now. */
  fail(failure: unknown): void {
    this.waiting.serve(() => ({ failure }));
  }
}
