/**
 * Whether most attempts of a webhook or a queue fail (docs/design/activity.md#health). Times are
 * Unix milliseconds. Pure.
 */
import type { HealthReport } from '#model/subscriptions/health.js';

/** A round needs this many events that have failed for the first time, or this many successes. */
const ENOUGH = 5;
/** A quiet queue may not have five jobs. Then two that have failed this often together are enough. */
const ENOUGH_FAILURES = 10;

/** Some attempts of one subscription. */
export interface Attempts {
  succeeded: number;
  failed: number;
  /** Those of `failed` that were the first failure of their event. */
  failedFirst: number;
  lastFailure: { readonly at: number; readonly error: NonNullable<HealthReport['error']> } | null;
  endsWithSuccess: boolean;
  /** Whether a failure has followed a success. */
  isMixed: boolean;
}

/** The attempts of all processes since a failure. Its counts are those of the present round. */
export interface FailureRate extends Readonly<Attempts> {
  readonly since: number;
  readonly roundSince: number;
  /** The result of the round before. */
  readonly isFailing: boolean;
}

const NO_COUNTS = { succeeded: 0, failed: 0, failedFirst: 0 };

/** The start of a count. */
export const noAttempts = (): Attempts => ({
  succeeded: 0,
  failed: 0,
  failedFirst: 0,
  lastFailure: null,
  endsWithSuccess: false,
  isMixed: false,
});

const isLargeEnough = ({ succeeded, failed, failedFirst }: FailureRate): boolean =>
  Math.max(failedFirst, succeeded) >= ENOUGH || (failedFirst >= 2 && failed >= ENOUGH_FAILURES);

/** Ends the round if it is long and large enough. @returns undefined if most attempts succeed */
function judged(rate: FailureRate, now: number, roundMs: number): FailureRate | undefined {
  const { succeeded, failed, failedFirst, isFailing, roundSince } = rate;
  // The clock may have gone back.
  if (Math.abs(now - roundSince) < roundMs || !isLargeEnough(rate)) return rate;
  // The retries of a few bad events can outnumber all other attempts.
  const isWidespread = 2 * failedFirst >= succeeded;
  // An alarm ends at a lower share than it begins, so that it does not flap.
  if (!isWidespread || failed <= (isFailing ? 1 : 2) * succeeded) return undefined;
  return { ...rate, ...NO_COUNTS, roundSince: now, isFailing: true };
}

/** Adds newer attempts. @returns undefined if there is nothing to remember */
export function withAttempts(
  stored: FailureRate | undefined,
  news: Attempts,
  now: number,
  roundMs: number,
): FailureRate | undefined {
  const rate = stored && judged(stored, now, roundMs);
  if (rate === undefined)
    return news.failed > 0 ? { ...news, since: now, roundSince: now, isFailing: false } : undefined;
  return {
    ...rate,
    succeeded: rate.succeeded + news.succeeded,
    failed: rate.failed + news.failed,
    failedFirst: rate.failedFirst + news.failedFirst,
    lastFailure: news.lastFailure ?? rate.lastFailure,
    endsWithSuccess: news.endsWithSuccess,
    isMixed: rate.isMixed || news.isMixed || (rate.endsWithSuccess && news.failed > 0),
  };
}

/** Whether `mostlyFails` can be true without further attempts. */
export const mayFail = (rate: FailureRate): boolean =>
  rate.isFailing || (isLargeEnough(rate) && 2 * rate.failedFirst >= rate.succeeded);

/** Whether most attempts fail at present. */
export function mostlyFails(rate: FailureRate, now: number, roundMs: number): boolean {
  // After a complete outage, one success is enough. The next ones may be hours away.
  const isBack = rate.endsWithSuccess && !rate.isMixed && now - rate.lastFailure!.at >= roundMs;
  return !isBack && judged(rate, now, roundMs)?.isFailing === true;
}
