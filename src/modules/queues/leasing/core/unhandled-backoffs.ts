const SHORTEST_MS = 10_000;
const LONGEST_MS = 300_000;
/**
 * The time between two jobs' returns. At 100 a second, a worker still has time for the event types
 * that it can handle.
 */
const SPACING_MS = 10;

/**
 * Chooses the backoffs of a queue's jobs for which the worker had no handler
 * (docs/design/engine.md#jobs-without-a-handler). A backoff grows with the time that the job has
 * waited, and jobs are spaced out so that they do not all return at once. Pure.
 */
export class UnhandledBackoffs {
  private nextTurnAt = -Infinity;

  /**
   * Forgets the return times given out so far, so that new backoffs are not scheduled after them.
   * Call it when those jobs may no longer be waiting: a lane has closed, or a user asked to retry
   * now.
   */
  reset(): void {
    this.nextTurnAt = -Infinity;
  }

  /**
   * The next backoff of a job that has waited `waitedMs` for a handler. Returns undefined if the
   * job has waited for `limitMs` or longer.
   * @param now monotonic milliseconds
   */
  next(waitedMs: number, limitMs: number, now: number): number | undefined {
    if (waitedMs >= limitMs) return undefined;
    const turnInMs = Math.min(Math.max(0, this.nextTurnAt - now), limitMs);
    this.nextTurnAt = now + turnInMs + SPACING_MS;
    const ownMs = Math.min(Math.max(waitedMs, SHORTEST_MS), LONGEST_MS, limitMs - waitedMs);
    return Math.round(ownMs + turnInMs);
  }
}
