/** The default of the option `prefetch`. */
const MOST = 100;
/** A few round trips with a commit. A handler that takes longer gains little from prefetch. */
const LATELY_MS = 50;
/** A prefetched message that has not started after this time is released. */
export const START_WITHIN_MS = 250;
/** Followers for this many times `LATELY_MS` still start in time behind the prefetched messages. */
export const FOLLOWERS_PER_PREFETCH = 3;
/** If a release or an ack is this late, a handler has blocked the event loop. */
const BLOCKED_MS = 1_000;
/** After that, prefetch pauses for this many times the wait. */
const PAUSE_FACTOR = 100;
const LONGEST_PAUSE_MS = 3_600_000;

/**
 * Decides how many messages a worker may hold beyond its concurrency: as many as quick handlers
 * have lately finished (ADR 272). Times are those of `performance.now()`.
 */
export class Prefetch {
  readonly #most: number;
  readonly #onPause: (lateMs: number) => void;
  /** When quick handlers have finished, ascending. */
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

  /** A message has missed its start, so handlers are no longer quick. */
  missed(deadline: number, now: number): void {
    this.#ends = [];
    this.pauseIfLate(deadline, now);
  }

  /** No release or ack can leave while the event loop is blocked, and it may happen again. */
  pauseIfLate(dueAt: number, now: number): void {
    if (now - dueAt <= BLOCKED_MS) return;
    if (this.#most > 0 && now >= this.#pausedUntil) this.#onPause(now - dueAt);
    this.#ends = [];
    this.#pausedUntil = now + Math.min((now - dueAt) * PAUSE_FACTOR, LONGEST_PAUSE_MS);
  }
}
