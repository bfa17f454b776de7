/** When and how a job returns to the workers of a queue. Pure. */
import type { RetrySchedule } from '#engine/core/retry-schedule.js';
import { maxAttemptsOf } from '#model/events/retry-options.js';
import type { QueueDelivery } from './queue-delivery.js';

/** The settings that decide what happens to a job after a failed attempt. */
export interface RedeliveryRules {
  /** The backoffs between attempts. The last one repeats. Without any, a job returns at once. */
  readonly schedule: RetrySchedule;
  /** After this many failed attempts, a job becomes a dead letter. Infinity means never. */
  readonly maxAttempts: number;
  /**
   * A separate limit for expired leases, which then do not use up attempts. If it is undefined,
   * each expired lease counts as a failed attempt.
   */
  readonly maxLostLeases?: number | undefined;
  /**
   * Whether a worker may lease jobs before it can start them. That does not work with concurrency
   * or rate limits, which count each lease as a started job.
   */
  readonly allowsPrefetch?: boolean;
}

/** One expired lease is not a sign of a bad job: every worker that is killed causes one. */
const EXPIRIES_BEFORE_ALONE = 2;

/** How long a job in doubt may leave the end of an outage unnoticed. */
const LONGEST_IN_DOUBT_MS = 30_000;

type Job = Pick<QueueDelivery, 'attempts' | 'expiredLeases'> &
  Partial<Pick<QueueDelivery, 'retry'>>;

/** Whether a job becomes a dead letter if its running or next attempt fails. */
export const isLastAttempt = ({ attempts, retry }: Job, rules: RedeliveryRules): boolean =>
  attempts + 1 >= maxAttemptsOf(retry, rules.maxAttempts);

/**
 * Whether a job may fail without using up an attempt, as it does during an outage. A job with one
 * attempt must not run twice, and SQS clients rely on the number of times that they receive a job.
 */
export const mayFailFreely = (job: QueueDelivery, rules: RedeliveryRules): boolean =>
  job.endedLease?.by === 'nack' &&
  !job.endedLease.id.failsByExpiry &&
  maxAttemptsOf(job.retry, rules.maxAttempts) > 1;

/**
 * Whether one more expired lease would bring a job to its limit: `maxLostLeases` if that is set,
 * and otherwise its maximum of attempts. Such a job must not be put at risk by other jobs that may
 * crash its worker.
 */
export const isLastLease = (job: Job, rules: RedeliveryRules): boolean =>
  rules.maxLostLeases === undefined
    ? isLastAttempt(job, rules)
    : job.expiredLeases + 1 >= rules.maxLostLeases;

/** The backoff if a job's running attempt fails, in milliseconds. @param random 0 to 1 */
export function backoffOf(
  { attempts, retry }: Job,
  { schedule: { backoffsMs, jitter } }: RedeliveryRules,
  random: number,
): number {
  const backoffIn = (backoffs: readonly number[]): number =>
    backoffs[attempts] ?? backoffs.at(-1) ?? 0;
  const ofQueue = backoffIn(backoffsMs);
  const wanted = retry?.backoffSeconds ? backoffIn(retry.backoffSeconds) * 1_000 : ofQueue;
  return Math.round(Math.max(wanted, retry?.isCapped ? ofQueue : 0) * (1 + jitter * random));
}

/** The backoff of a job in doubt uses no attempts to grow by, so it grows with the time. */
export const backoffInDoubt = (firstBackoffMs: number, inDoubtMs: number): number =>
  Math.max(firstBackoffMs, Math.min(inDoubtMs, LONGEST_IN_DOUBT_MS));

/**
 * Whether a job is suspected of crashing workers, and so is the only job in its response. On its
 * last lease one earlier expiry is enough, because a second crash would make it a dead letter.
 */
export const comesAlone = (job: Job, rules: RedeliveryRules): boolean =>
  job.expiredLeases >= (isLastLease(job, rules) ? 1 : EXPIRIES_BEFORE_ALONE);

/**
 * Whether a job may be prefetched (leased to a worker that cannot start it yet), or share a
 * response with prefetched jobs. A crash of the worker costs each of these jobs a lease. So the job
 * must have a lease to spare, and none of its leases may have expired before.
 */
export const mayPrefetch = (job: Job, rules: RedeliveryRules): boolean =>
  rules.allowsPrefetch === true && job.expiredLeases === 0 && !isLastLease(job, rules);
