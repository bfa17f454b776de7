/** When failed attempts are repeated. Pure: the caller passes times and random numbers. */
export interface RetrySchedule {
  /** Milliseconds before the second, third, … attempt. No attempt follows after the last one. */
  readonly backoffsMs: readonly number[];
  /** The largest fraction of a backoff that is added at random, from 0 to 1. */
  readonly jitter: number;
}

/**
 * The wait after a failed attempt. Its times, in Unix milliseconds, determine when the next attempt
 * is due.
 */
export interface Backoff {
  /** When the last attempt failed. */
  readonly since: number;
  /** The end of the receiver's `Retry-After`, or null if it sent none. */
  readonly notBefore: number | null;
}

/** A backoff and the time at which it ends. */
export interface BackoffWithEnd extends Backoff {
  readonly due: number;
}

/** The longest `Retry-After` that is honoured. */
export const LONGEST_RETRY_AFTER_MS = 86_400_000;

/** The end of a receiver's `Retry-After`, at most a day from now. Null if it asks for no wait. */
export const notBeforeOf = (now: number, retryAfterMs: number): number | null =>
  retryAfterMs > 0 ? now + Math.min(retryAfterMs, LONGEST_RETRY_AFTER_MS) : null;

/**
 * Returns the backoff after `attempts` failed attempts, or undefined if the attempts are used up. A
 * receiver's `Retry-After` can lengthen the backoff, to a day at most, but never shorten it.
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
 * The end of a backoff under a schedule that may have changed since the backoff began: the former
 * end, or the nearest time that the schedule allows. If the schedule allows no further attempt, one
 * more is due at once, so that a changed schedule alone never makes a dead letter.
 * @param attempts the number of failed attempts, at least 1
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

/** Shifts a backoff in time, for example by the time for which its subscription was paused. */
export const postpone = ({ since, notBefore }: Backoff, byMs: number): Backoff => ({
  since: since + byMs,
  notBefore: notBefore === null ? null : notBefore + byMs,
});
