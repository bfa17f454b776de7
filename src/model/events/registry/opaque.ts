/**
 * Keeps tenants away from the schema registry. With frames of its own, a tenant could read the
 * field names of any schema, or delay a shared topic with unknown ids. See ADR 195.
 */
import type { CloudEvent } from '../cloud-event.js';
import type { KafkaHeader } from '../codec/record-bytes.js';
import { keyBase64Of } from '../event-key.js';
import { frameOf } from './frame.js';

/** The extension of an event that Millrace never decodes. Its value does not matter. */
export const OPAQUE = 'millraceopaque';
const HEADER = `ce_${OPAQUE}`;

/** Whether a record with these headers must stay as it is. */
export const isOpaque = (headers: readonly KafkaHeader[]): boolean =>
  headers.some(({ name }) => name === HEADER);

const isFramed = (bytes: Buffer): boolean => frameOf('value', bytes, []) !== undefined;

/**
 * Whether the key or the data of an event to publish would name a schema. Its headers cannot,
 * because a publisher sets only attributes.
 */
export function needsOpaque(event: CloudEvent): boolean {
  const key = keyBase64Of(event);
  if (key !== undefined && isFramed(Buffer.from(key, 'base64'))) return true;
  const range = event.data?.range;
  return range !== undefined && range.buffer[range.start] === 0 && isFramed(range.bytes);
}
