/**
 * Marks the records whose schema was checked when they were published, and whose faults were
 * counted then. No reader judges them again (docs/design/topics.md#schemas-on-reading). Pure.
 */
import { crc32 } from 'node:zlib';

import type { KafkaHeader } from '#model/events/codec/record-bytes.js';

const COUNTED_HEADER = 'millrace-counted';

interface Content {
  readonly value: Buffer | null;
  readonly headers: readonly KafkaHeader[];
}

/** A stream processor copies headers, so a mark holds only for one value in one topic. */
const markOf = (topic: string, { value }: Content): string =>
  (value?.length ? crc32(value, crc32(topic)) : crc32(topic)).toString(16);

/** The record with its mark for this topic. */
export const withCountedMark = <Marked extends Content>(topic: string, record: Marked): Marked => ({
  ...record,
  headers: [...record.headers, { name: COUNTED_HEADER, value: Buffer.from(markOf(topic, record)) }],
});

/** Whether a record has its own mark. */
export const hasCountedMark = (topic: string, record: Content): boolean =>
  record.headers.some(
    ({ name, value }) => name === COUNTED_HEADER && value.toString() === markOf(topic, record),
  );
