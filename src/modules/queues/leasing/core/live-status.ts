import { isUnfinished, type DeliveryStatus } from '#model/deliveries/delivery-status.js';

/** An unfinished job in the memory of its owner. */
export type LiveStatus = Pick<
  DeliveryStatus,
  'state' | 'until' | 'cancelling' | 'attempts' | 'startedAt'
>;

/** Corrects a stored status, which lacks most leases and delays during their first second. Pure. */
export function withLive(stored: DeliveryStatus, live: LiveStatus): DeliveryStatus {
  const { state, progress, error, deadLetterId, truncatedAt } = stored;
  // The stored status also knows what the job waits for, and how a pause has moved its time.
  const agrees =
    state === live.state ||
    (state === 'pending' && live.state === 'due') ||
    (state === 'due' && live.state === 'parked');
  if (agrees && state !== 'leased')
    return { ...stored, attempts: live.attempts, startedAt: live.startedAt };
  return { ...(isUnfinished(state) && { progress, error }), deadLetterId, truncatedAt, ...live };
}
