import type { ResponseOf } from '@millrace/client';
import { compactJson } from '../../lib/json';
import { keyTextOf } from '../events/event-key';
import { payloadTextOf } from '../events/record-text';

/** A page of a topic's events. */
export type EventPage = ResponseOf<'GET', '/v1/topics/{topic}/events'>;

/** An event in a list. */
export type EventRow = ReturnType<typeof rowOf>;

const PREVIEW_CHARACTERS = 160;

/** A slice alone would keep the whole text in memory. */
const startOf = (text: string) => text.slice(0, PREVIEW_CHARACTERS).split('').join('');

/** Keeps only the start of the payload, so that a list of large events stays small. */
export function rowOf(stored: EventPage['data'][number]) {
  const { partition, offset, storedAt, tombstone, event } = stored;
  const { data } = event;
  const bytes = stored.encodedWith
    ? 'Encoded with a schema'
    : (payloadTextOf(event) ?? 'Binary data');
  const payload =
    'data_base64' in event ? bytes : typeof data === 'string' ? data : compactJson(data);
  return {
    partition,
    offset,
    storedAt,
    type: startOf(String(event['type'])),
    id: startOf(String(event['id'])),
    tenant: startOf(String(event['tenant'] ?? '')),
    key: startOf(keyTextOf(stored) ?? ''),
    preview: tombstone ? 'Tombstone' : startOf(payload ?? 'Deeply nested JSON'),
  };
}

/** The offsets that a page has examined, or has left, in all partitions. */
export const countOf = (page: EventPage, what: 'examined' | 'remaining'): number =>
  page.scanned.reduce((sum, partition) => sum + (partition[what] ?? 0), 0);

/** The offsets that a page has passed because Kafka could not return them. */
export const unreadableOf = ({ gaps = [] }: EventPage): number =>
  gaps.reduce((sum, { fromOffset = 0, toOffset = 0 }) => sum + toOffset - fromOffset, 0);
