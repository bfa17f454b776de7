/** How long a subscription must be missing before its rows are deleted. */
const MISSING_FOR_MS = 24 * 3_600_000;

/**
 * Tracks how long subscriptions have been missing from the definitions, so that their rows are
 * deleted only after a day. The times are kept only in memory: a restarted process may know fewer
 * subscriptions than before, so it waits a full day again.
 */
export class OrphanWatch {
  private sinceMs = new Map<string, number>();

  /**
   * @param missing all subscriptions that are missing now; for all others, the time starts anew
   * @param nowMs monotonic time
   * @returns those that have been missing for a day
   */
  observe(missing: readonly string[], nowMs: number): ReadonlySet<string> {
    this.sinceMs = new Map(missing.map((uid) => [uid, this.sinceMs.get(uid) ?? nowMs]));
    const long = missing.filter((uid) => nowMs - this.sinceMs.get(uid)! >= MISSING_FOR_MS);
    return new Set(long);
  }
}
