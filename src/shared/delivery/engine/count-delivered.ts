import type { DeliveryCounts } from '#shared/subscriptions/domain/delivery-counts.js';
import type { Delivery } from '../core/delivery.js';

/**
 * Counts an event that has reached its receiver or was acknowledged. The size and the time of a
 * former owner's lease may be unknown.
 * @param now Unix milliseconds
 */
export function countDelivered(counts: DeliveryCounts, delivery: Delivery, now: number): void {
  const { record, formerRecord } = delivery;
  if (record !== undefined) counts.delivered(1, delivery.bytesInKafka, record.timestamp, now);
  else counts.delivered(1, formerRecord?.bytes ?? 0, formerRecord?.timestamp ?? -1, now);
}
