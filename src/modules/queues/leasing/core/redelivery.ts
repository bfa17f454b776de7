/** When and how a message returns to the workers of a queue. Pure. */
import type { RetrySchedule } from '#engine/core/retry-schedule.js';
import { maxAttemptsOf } from '#model/events/retry-options.js';
import type { QueueDelivery } from './queue-delivery.js';

/** The settings that decide about a message whose delivery has failed. */
export interface RedeliveryRules {
  /** Its last pause repeats. Without pauses, a message returns at once. */
  readonly schedule: RetrySchedule;
  /** After this many failed deliveries, a message is a dead letter; Infinity: never. */
  readonly maxDeliveries: number;
  /** The same for expired leases, which then use no attempt; undefined: each is a failed one. */
  readonly maxLostLeases?: number | undefined;
  /** Whether leased messages may wait in a worker. Limits and rates count a lease as a start. */
  readonly allowsPrefetch?: boolean;
}

/** One expired lease is no sign of a bad message: every killed worker causes one. */
const EXPIRIES_BEFORE_ALONE = 2;

type Job = Pick<QueueDelivery, 'attempts' | 'expiredLeases'> &
  Partial<Pick<QueueDelivery, 'retry'>>;

/** Whether a failure of its running or next attempt makes a message a dead letter. */
export const isLastAttempt = ({ attempts, retry }: Job, rules: RedeliveryRules): boolean =>
  attempts + 1 >= maxAttemptsOf(retry, rules.maxDeliveries);

/** Whether the loss of its running or next lease reaches a message's limit. */
export const isLastLease = (job: Job, rules: RedeliveryRules): boolean =>
  rules.maxLostLeases === undefined
    ? isLastAttempt(job, rules)
    : job.expiredLeases + 1 >= rules.maxLostLeases;

/** The pause after a message's running attempt, in milliseconds. @param random 0 to 1 */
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

/**
 * Whether a message is suspected of crashing workers, and so gets a response to itself. On its last
 * lease one expiry is enough, because a second crash would make it a dead letter.
 */
export const comesAlone = (job: Job, rules: RedeliveryRules): boolean =>
  job.expiredLeases >= (isLastLease(job, rules) ? 1 : EXPIRIES_BEFORE_ALONE);

/**
 * Whether a message may wait in a worker, and others behind it. A crash there costs each of them a
 * lease. So it must have one to spare, and must not have been in a crash before.
 */
export const mayPrefetch = (job: Job, rules: RedeliveryRules): boolean =>
  rules.allowsPrefetch === true && job.expiredLeases === 0 && !isLastLease(job, rules);
