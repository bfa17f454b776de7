import { isUnfinished, type DeliveryStatus } from '#model/deliveries/delivery-status.js';

/** The status of an unfinished job, as its partition's owner has it in memory. */
export type LiveStatus = Pick<
  DeliveryStatus,
  'state' | 'until' | 'cancelling' | 'attempts' | 'startedAt'
>;

/**
 * Corrects a job's stored status with the one from memory. Most leases and delays are not stored
 * during their first second. Pure.
 */
export function withLive(stored: DeliveryStatus, live: LiveStatus): DeliveryStatus {
  const { state, progress, error, deadLetterId, truncatedAt } = stored;
  // If both agree, prefer the stored status. It also knows what the job waits for, and how pausing
  // the queue has moved its due time.
  const agrees =
    state === live.state ||
    (state === 'pending' && live.state === 'due') ||
    (state === 'due' && live.state === 'parked');
  if (agrees && state !== 'leased')
    return { ...stored, attempts: live.attempts, startedAt: live.startedAt };
  return { ...(isUnfinished(state) && { progress, error }), deadLetterId, truncatedAt, ...live };
}
