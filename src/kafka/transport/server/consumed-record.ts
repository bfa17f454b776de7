import type { LogRecord, RecordHeader, TopicPartition } from '#model/log/log-record.js';
import { textHeaders } from '../wire/headers.js';

/** A record on its way from the module's consumer to a handler. */
export interface ConsumedRecord {
  /** Kafka topic, with prefix. */
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** Unix milliseconds. */
  readonly timestamp: number;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  /** The headers as Kafka returned them. A dead letter keeps them in this form. */
  readonly rawHeaders: readonly RecordHeader[];
  /** Decoded as text. */
  readonly headers: Readonly<Record<string, string>>;
}

/** Decodes a record that was read from the log. */
export function toConsumedRecord(record: LogRecord): ConsumedRecord {
  const { topic, partition, offset, timestamp, key, value, headers } = record;
  const text = textHeaders(headers);
  return { topic, partition, offset, timestamp, key, value, rawHeaders: headers, headers: text };
}

/** A record with bytes of its own. The original keeps its whole fetched batch in memory. */
export const copyOf = (record: ConsumedRecord): ConsumedRecord => ({
  ...record,
  key: record.key && Buffer.from(record.key),
  value: record.value && Buffer.from(record.value),
  rawHeaders: record.rawHeaders.map(({ name, value }) => ({ name, value: Buffer.from(value) })),
});

/** The bytes of a record's key, value and headers. */
export const sizeOf = ({ key, value, rawHeaders }: ConsumedRecord): number =>
  rawHeaders.reduce(
    (sum, header) => sum + header.name.length + header.value.length,
    (key?.length ?? 0) + (value?.length ?? 0),
  );

/** A record that could not be read: only its position is known. */
export const withoutContent = (address: TopicPartition, offset: number): ConsumedRecord => ({
  ...address,
  offset,
  timestamp: -1,
  key: null,
  value: null,
  rawHeaders: [],
  headers: {},
});

/** How a record is to be handled. */
export interface Handling {
  /** When it aborts, the handler stops waiting and rejects. The record will be read again. */
  readonly signal: AbortSignal;
  /** Whether an earlier consumer, perhaps in a process that ended, may have begun this record. */
  readonly mayHaveBeenTried: boolean;
}

/**
 * Handles a record; when it resolves, the record is settled. It may take long: only records of the
 * same partition wait.
 */
export type RecordHandler = (record: ConsumedRecord, handling: Handling) => Promise<void>;
