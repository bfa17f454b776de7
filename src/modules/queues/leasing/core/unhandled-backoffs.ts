const SHORTEST_MS = 10_000;
const LONGEST_MS = 300_000;
/** At 100 returns a second, a worker still has time for the types that it knows. */
const SPACING_MS = 10;

/** Chooses the pauses of a queue's messages that have found no handler (ADR 275). Pure. */
export class UnhandledBackoffs {
  private nextTurnAt = -Infinity;

  /** Forgets the turns, because their messages may no longer wait. */
  reset(): void {
    this.nextTurnAt = -Infinity;
  }

  /**
   * The next pause of a message that has waited for `waitedMs`; undefined: its time is up.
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
