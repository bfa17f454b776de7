/** The times and the header that the holder of a reservation and its repeats share. */
import { defaultPublishLimits } from '#kafka/client/publish/batcher.js';

/**
 * The holder of a reservation hands its event to the Kafka client within this time, or not at all.
 */
export const SEND_WITHIN_MS = 2_000;
const IN_TRANSIT_MS = 1_000;

/** After this time, the holder of a reservation stores nothing any more, unless it was frozen. */
export const LEASE_MS = SEND_WITHIN_MS + defaultPublishLimits.deliveryTimeoutMs + IN_TRANSIT_MS;

/**
 * The record header that ties a record to its reservations. Another record may have the same event
 * id.
 */
export const RESERVATION_HEADER = 'millrace-claim';

/** The value of the reservation header. */
export const markOf = (attempt: string, index: number): string => `${attempt}/${index}`;
