/** Recognises the failures for which the receiver may not be to blame. */
import type { Delivery } from '#engine/core/delivery.js';
import type { AttemptOutcome, DeliveryTarget, FailedOutcome } from './ports.js';

/** The deliveries whose last attempt did not count, because its connection may have been dead. */
const excused = new WeakSet<Delivery>();

/**
 * Whether an attempt is repeated without counting as a failure. That is so after a timeout on a
 * connection that may already have been dead, but not twice in a row
 * (docs/design/engine.md#sending-to-an-endpoint).
 */
export function isExcused(delivery: Delivery, outcome: AttemptOutcome): boolean {
  if (outcome.outcome !== 'failed' || excused.delete(delivery)) return false;
  if (outcome.isConnectionSuspect) excused.add(delivery);
  return outcome.isConnectionSuspect === true;
}

/**
 * Whether the receiver has answered a single event with a status that the event may have caused.
 * Such a failure need not mean an outage, so the breaker may ignore it. Always false for a webhook
 * with batches.
 */
export function isRejection(target: DeliveryTarget, { error }: FailedOutcome): boolean {
  if (target.batches !== undefined || error.status === undefined) return false;
  return target.causeOf(error) !== 'receiver';
}
