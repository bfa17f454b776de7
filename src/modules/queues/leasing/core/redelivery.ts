/** When and how a message returns to the workers of a queue. Pure. */
import type { RetrySchedule } from '#shared/delivery/core/retry-schedule.js';
import type { QueueDelivery } from './queue-delivery.js';

/** The settings that decide about a message whose delivery has failed. */
export interface RedeliveryRules {
  /** Its last pause repeats. Without pauses, a message returns at once. */
  readonly schedule: RetrySchedule;
  /** After this many failed deliveries, a message is a dead letter; Infinity: never. */
  readonly maxDeliveries: number;
  /** Whether leased messages may wait in a worker. Limits and rates count a lease as a start. */
  readonly allowsPrefetch?: boolean;
}

/** One expired lease is no sign of a bad message: every killed worker causes one. */
const EXPIRIES_BEFORE_ALONE = 2;

/**
 * The pause after a failed delivery, in milliseconds; undefined: the deliveries are used up.
 * @param failed deliveries, with this one
 * @param random 0 to 1
 */
export function backoffAfter(
  { schedule: { pausesMs, jitter }, maxDeliveries }: RedeliveryRules,
  failed: number,
  random: number,
): number | undefined {
  if (failed >= maxDeliveries) return undefined;
  const pauseMs = pausesMs[failed - 1] ?? pausesMs.at(-1) ?? 0;
  return Math.round(pauseMs * (1 + jitter * random));
}

/**
 * Whether a message is suspected of crashing workers, and so gets a response to itself. On its last
 * delivery one expiry is enough, because a second crash would make it a dead letter.
 */
export const comesAlone = (
  { attempts, expiredLeases }: Pick<QueueDelivery, 'attempts' | 'expiredLeases'>,
  { maxDeliveries }: RedeliveryRules,
): boolean => expiredLeases >= (attempts + 1 < maxDeliveries ? EXPIRIES_BEFORE_ALONE : 1);

/**
 * Whether a message may wait in a worker, and others behind it. A crash there costs each of them a
 * delivery. So it must have one to spare, and must not have been in a crash before.
 */
export const mayPrefetch = (
  { attempts, expiredLeases }: Pick<QueueDelivery, 'attempts' | 'expiredLeases'>,
  { allowsPrefetch = false, maxDeliveries }: RedeliveryRules,
): boolean => allowsPrefetch && expiredLeases === 0 && attempts + 1 < maxDeliveries;
