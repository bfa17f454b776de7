/** The default of the option `prefetch`. */
const MOST = 500;
/**
 * A handler is quick if it ends within this time, and it then raises the prefetch count for as
 * long. This is a few round trips with a commit: a slower handler gains little from prefetch.
 */
const LATELY_MS = 50;
/** A prefetched job that has not started after this time is released. */
export const START_WITHIN_MS = 250;
/**
 * How many followers (later jobs of a key, leased with an earlier one) a worker may have for each
 * job that it may prefetch. At the recent pace they take this many times `LATELY_MS`, so they still
 * start within `START_WITHIN_MS`, even after the prefetched jobs.
 */
export const FOLLOWERS_PER_PREFETCH = 3;
/**
 * A worker asks for its next jobs early only while this many still wait for a slot, and only for at
 * least as many. Smaller requests would cost more than the wait that they save.
 */
export const EARLY_JOBS = 100;
/** If a release or an ack is this late, a handler has blocked the event loop. */
const BLOCKED_MS = 1_000;
/** After a blocked event loop, prefetch pauses for this many times the delay that it caused. */
const PAUSE_FACTOR = 100;
const LONGEST_PAUSE_MS = 3_600_000;

/**
 * Decides how many jobs a worker may lease beyond its concurrency: as many as quick handlers have
 * finished in the last `LATELY_MS` (docs/design/node-client.md#prefetch). Times are those of
 * `performance.now()`.
 */
export class Prefetch {
  readonly #most: number;
  readonly #onPause: (lateMs: number) => void;
  /** The times at which quick handlers have finished, in ascending order. */
  #ends: number[] = [];
  #pausedUntil = 0;

  /** @param onPause called when a pause begins, with the delay that has caused it */
  constructor(onPause: (lateMs: number) => void, most = MOST) {
    this.#onPause = onPause;
    this.#most = most;
  }

  count(now: number): number {
    while (this.#ends[0]! < now - LATELY_MS) this.#ends.shift();
    return this.#ends.length;
  }

  finished(startedAt: number, now: number): void {
    if (now - startedAt > LATELY_MS || now < this.#pausedUntil) return;
    if (this.#ends.push(now) > this.#most) this.#ends.shift();
  }

  /** Notes that a prefetched job did not start in time, so the handlers are no longer quick. */
  missed(deadline: number, now: number): void {
    this.#ends = [];
    this.pauseIfLate(deadline, now);
  }

  /**
   * Pauses prefetch if a release or an ack is so late that the event loop must have been blocked.
   * That delays all prefetched jobs, and it may happen again.
   */
  pauseIfLate(dueAt: number, now: number): void {
    if (now - dueAt <= BLOCKED_MS) return;
    if (this.#most > 0 && now >= this.#pausedUntil) this.#onPause(now - dueAt);
    this.#ends = [];
    this.#pausedUntil = now + Math.min((now - dueAt) * PAUSE_FACTOR, LONGEST_PAUSE_MS);
  }
}
