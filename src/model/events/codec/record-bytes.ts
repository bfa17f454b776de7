/** Records, and where their fields are in memory. */
import { sizeOfVarint, writeVarint } from '@millrace/kafka-protocol/integers.js';
import type { LogRecord, RecordHeader } from '../../log/log-record.js';
import { ByteRange, type Memory } from '../byte-range.js';
import type { DataMemo } from '../event-data.js';

/** A header of a Kafka record. */
export type KafkaHeader = RecordHeader;

/** A record that was read; the log's LogRecord is assignable to it. */
export interface ReadRecord extends Omit<LogRecord, 'bytes' | 'detach'> {
  /** The id of its event if that has none; default: derived from the position. */
  readonly fallbackId?: string | undefined;
}

/** A record that is still in Kafka's format. The positions count from `start`. */
export interface StoredRecord extends Memory, DataMemo {
  readonly keyAt: number;
  /** Negative: null. */
  readonly keyLength: number;
  readonly valueAt: number;
  /** Negative: null. */
  readonly valueLength: number;
  readonly headersAt: number;
  /** Whether `headers` may differ from the stored ones, because the topic drops or adds attributes. */
  readonly hasOtherHeaders: boolean;
  /** The position after its last byte. */
  readonly bytes: number;
}

/** Whether a record comes from the log. Others come from rows, and have decoded fields. */
export const isStored = (record: object): record is StoredRecord => 'headersAt' in record;

const rangeOf = (bytes: Buffer | null): ByteRange | undefined =>
  bytes === null ? undefined : ByteRange.of(bytes);

/** A record's key; undefined: null. */
export function keyRange(record: Pick<ReadRecord, 'key'>): ByteRange | undefined {
  if (!isStored(record)) return rangeOf(record.key);
  return record.keyLength < 0 ? undefined : new ByteRange(record, record.keyAt, record.keyLength);
}

/** A record's value; undefined: null. */
export function valueRange(record: Pick<ReadRecord, 'value'>): ByteRange | undefined {
  if (!isStored(record)) return rangeOf(record.value);
  const { valueAt, valueLength } = record;
  return valueLength < 0 ? undefined : new ByteRange(record, valueAt, valueLength);
}

function encodeHeaders(headers: readonly KafkaHeader[]): Buffer {
  const fields = headers.flatMap(({ name, value }) => [Buffer.from(name), value]);
  let size = sizeOfVarint(headers.length);
  for (const { length } of fields) size += sizeOfVarint(length) + length;
  const encoded = Buffer.allocUnsafe(size);
  let at = writeVarint(encoded, headers.length, 0);
  for (const field of fields) {
    at = writeVarint(encoded, field.length, at);
    at += field.copy(encoded, at);
  }
  return encoded;
}

/**
 * A record's headers in Kafka's format: their count, then each name and each value after its
 * length. Decoded headers are encoded again, so that one reader serves all records.
 */
export const headersRange = (record: Pick<ReadRecord, 'headers'>): ByteRange =>
  isStored(record) && !record.hasOtherHeaders
    ? new ByteRange(record, record.headersAt, record.bytes - record.headersAt)
    : ByteRange.of(encodeHeaders(record.headers));
