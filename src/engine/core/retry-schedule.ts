/** When failed attempts are repeated. Pure: the caller passes times and random numbers. */
export interface RetrySchedule {
  /** Milliseconds before the second, third, … attempt. No attempt follows after the last one. */
  readonly backoffsMs: readonly number[];
  /** Share of a pause that is added at random, 0 to 1. */
  readonly jitter: number;
}

/** These times determine when the next attempt is due. They are Unix milliseconds. */
export interface Backoff {
  /** When the last attempt failed. */
  readonly since: number;
  /** End of the pause that the receiver asked for; null: it asked for none. */
  readonly notBefore: number | null;
}

/** A pause and its end. */
export interface BackoffWithEnd extends Backoff {
  readonly due: number;
}

/** The longest pause that a receiver may ask for. */
export const LONGEST_RETRY_AFTER_MS = 86_400_000;

/** End of the pause that a receiver asks for, a day at most; null: it asks for none. */
export const notBeforeOf = (now: number, retryAfterMs: number): number | null =>
  retryAfterMs > 0 ? now + Math.min(retryAfterMs, LONGEST_RETRY_AFTER_MS) : null;

/**
 * The pause after `attempts` failed ones; undefined: they are used up. A receiver's Retry-After can
 * lengthen it, by a day at most, but never shorten it.
 * @param attempts made so far, at least 1
 * @param random 0 to 1
 */
export function backoffAfter(
  schedule: RetrySchedule,
  attempts: number,
  now: number,
  { random, retryAfterMs = 0 }: { readonly random: number; readonly retryAfterMs?: number },
): BackoffWithEnd | undefined {
  const backoffMs = schedule.backoffsMs[attempts - 1];
  if (backoffMs === undefined) return undefined;
  const notBefore = notBeforeOf(now, retryAfterMs);
  const due = Math.max(now + backoffMs * (1 + schedule.jitter * random), notBefore ?? 0);
  return { since: now, notBefore, due };
}

/**
 * The end of a pause under a schedule that may have changed since it began: the former end, or the
 * nearest time that the schedule allows. If the schedule has no further attempt, one is due at
 * once: a changed schedule alone never makes a dead letter.
 * @param attempts that failed, at least 1
 */
export function dueUnder(
  { backoffsMs, jitter }: RetrySchedule,
  attempts: number,
  { since, notBefore, due }: BackoffWithEnd,
): number {
  const backoffMs = backoffsMs[attempts - 1] ?? 0;
  const earliest = Math.max(since + backoffMs, notBefore ?? 0);
  const latest = Math.max(since + backoffMs * (1 + jitter), notBefore ?? 0);
  return Math.min(Math.max(due, earliest), latest);
}

/** Moves a pause, because the retry clocks were stopped. */
export const postpone = ({ since, notBefore }: Backoff, byMs: number): Backoff => ({
  since: since + byMs,
  notBefore: notBefore === null ? null : notBefore + byMs,
});
