import {
  decompress,
  isOutOfMemory,
  MAX_DECOMPRESSED_BYTES,
} from '@millrace/kafka-protocol/compression/codec.js';
import {
  BATCH_HEADER_BYTES,
  codecOf,
  hasLogAppendTime,
  type BatchHeader,
} from '@millrace/kafka-protocol/records/batch-header.js';
import type { BatchView } from '@millrace/kafka-protocol/records/batches.js';
import { RecordReader } from '@millrace/kafka-protocol/records/record-reader.js';
import type { StoredRecord } from '#model/events/codec/record-bytes.js';
import { withoutAttributes } from '#model/events/copied-headers.js';
import type { DataForm } from '#model/events/event-data.js';
import type { LogRecord, RecordHeader } from '#model/log/log-record.js';
import { addedHeaders } from '#model/topics/attribute-sources.js';
import {
  attributesByRules,
  type AttributeRules,
} from '#model/topics/record-attributes.generated.js';
import type { PartitionAddress } from './partition-address.js';

const PAGE_BYTES = 8 * 1024;

let page = Buffer.alloc(0);
let used = 0;

/**
 * Copies bytes that may stay in memory for long. Small copies share a page, but only with each
 * other. In Node's own pool, each would keep a page of short-lived buffers, such as the bodies of
 * its webhooks, so the cache of records would hold many times the bytes that it counts.
 */
function detachedCopy(bytes: Buffer): Buffer {
  const copy = bytes.length > PAGE_BYTES / 4 ? Buffer.alloc(bytes.length) : ofPage(bytes.length);
  copy.set(bytes);
  return copy;
}

function ofPage(length: number): Buffer {
  if (used + length > page.length) {
    page = Buffer.alloc(PAGE_BYTES);
    used = 0;
  }
  used += length;
  return page.subarray(used - length, used);
}

const empty = Buffer.alloc(0);

/** Skips a byte field. @returns its length; negative: null */
const skipBytes = (reader: RecordReader): number => {
  const length = reader.varint();
  if (length > 0) reader.skip(length);
  return length;
};

const readHeaders = (reader: RecordReader): readonly RecordHeader[] => {
  const count = reader.varint();
  const headers: RecordHeader[] = [];
  for (let index = 0; index < count; index += 1) {
    const name = reader.utf8(Math.max(0, reader.varint()));
    const length = reader.varint();
    if (length < 0) headers.push({ name, value: empty, isNull: true });
    else headers.push({ name, value: length > 0 ? reader.slice(length) : empty });
  }
  return headers;
};

/** Detects damaged headers while the batch is decoded. */
const skipHeaders = (reader: RecordReader): void => {
  for (let count = reader.varint(); count > 0; count -= 1) {
    skipBytes(reader);
    skipBytes(reader);
  }
};

/** How a topic changes a record's headers. What the rules find takes their place at the first access. */
type Rewrite = 'ignore' | AttributeRules | RecordHeader[];

/**
 * A record that stores only the positions of its fields in the response, and decodes a field at
 * each access. A record may wait for a long time, and a dozen objects per record would cost more in
 * garbage collection than the decoding.
 */
export class LazyRecord implements LogRecord, StoredRecord {
  readonly offset: number;
  readonly timestamp: number;
  readonly leaderEpoch: number;
  readonly bytes: number;
  /** It has other tenants' records too, so no spread, log line or JSON text may reach it. */
  #buffer: Buffer;
  start: number;
  readonly keyLength: number;
  readonly keyAt: number;
  readonly valueLength: number;
  readonly headersAt: number;
  dataForm: DataForm | undefined = undefined;

  /** Reads the next record. @throws CorruptRecords if it is damaged */
  constructor(
    private readonly address: PartitionAddress,
    header: BatchHeader,
    reader: RecordReader,
    private rewrite: Rewrite | undefined,
  ) {
    const length = reader.varint();
    this.#buffer = reader.bytes;
    this.start = reader.position;
    reader.skip(1); // attributes: none are defined
    const timestampDelta = reader.varlong();
    this.offset = header.baseOffset + reader.varint();
    this.keyLength = skipBytes(reader);
    this.keyAt = reader.position - this.start - Math.max(0, this.keyLength);
    this.valueLength = skipBytes(reader);
    this.headersAt = reader.position - this.start;
    skipHeaders(reader);
    // Fields may exceed the record's stated length, because not every broker checks it.
    this.bytes = Math.max(length, reader.position - this.start);
    reader.position = this.start + length;
    this.timestamp = hasLogAppendTime(header)
      ? header.maxTimestamp
      : header.baseTimestamp + timestampDelta;
    this.leaderEpoch = header.leaderEpoch;
  }

  get topic(): string {
    return this.address.topic;
  }

  get topicId(): string {
    return this.address.topicId;
  }

  get partition(): number {
    return this.address.partition;
  }

  get checksKey(): boolean {
    return this.address.headerMode?.() === 'check';
  }

  get hasOtherHeaders(): boolean {
    return this.rewrite !== undefined;
  }

  get buffer(): Buffer {
    return this.#buffer;
  }

  get valueAt(): number {
    return this.headersAt - Math.max(0, this.valueLength);
  }

  get key(): Buffer | null {
    return this.field(this.keyAt, this.keyLength);
  }

  get value(): Buffer | null {
    return this.field(this.valueAt, this.valueLength);
  }

  get headers(): readonly RecordHeader[] {
    const stored = readHeaders(new RecordReader(this.#buffer, this.start + this.headersAt));
    if (this.rewrite === 'ignore') return withoutAttributes(stored, this.topic);
    if (this.rewrite && !Array.isArray(this.rewrite)) {
      const found = attributesByRules(this.rewrite, this, stored);
      this.rewrite = found && addedHeaders(this.topic, found);
    }
    return this.rewrite ? [...this.rewrite, ...stored] : stored;
  }

  detach(): void {
    if (this.#buffer.length === this.bytes) return;
    this.#buffer = detachedCopy(this.#buffer.subarray(this.start, this.start + this.bytes));
    this.start = 0;
  }

  private field(at: number, length: number): Buffer | null {
    if (length < 0) return null;
    const from = this.start + at;
    return this.#buffer.subarray(from, from + length);
  }
}

/** Approximate size of a record's objects. */
const RECORD_OVERHEAD_BYTES = 200;

/** Selects records of a batch. */
interface WantedRecords {
  /** Skips records before this offset. */
  readonly from?: number;
  /** Limits their memory. The last record may exceed it. */
  readonly maxBytes?: number;
}

/** Records of a batch, in order. */
export interface DecodedRecords {
  readonly records: readonly LazyRecord[];
  /** Approximate memory in addition to the response. */
  readonly bytes: number;
  /** Whether these are all wanted records of the batch. */
  readonly isComplete: boolean;
  /**
   * Why the next records are unreadable. Follows a colon. The error is permanent: the checksum
   * matches, so the batch arrived as it was stored.
   */
  readonly fault?: string;
}

/**
 * Decodes the records of a batch. A few compressed bytes can contain very many records, so
 * `maxBytes` limits them.
 * @throws RangeError, or zlib's error, if the process has too little memory to decompress them
 */
export const decodeRecords = (
  { header, bytes: batch }: BatchView,
  address: PartitionAddress,
  { from = 0, maxBytes = Infinity }: WantedRecords = {},
): DecodedRecords => {
  const records: LazyRecord[] = [];
  const codec = codecOf(header);
  let source: Buffer;
  try {
    source = decompress(codec, batch.subarray(BATCH_HEADER_BYTES), MAX_DECOMPRESSED_BYTES);
  } catch (error) {
    if (isOutOfMemory(error)) throw error;
    const fault = `the batch cannot be decompressed (codec ${codec})`;
    return { records, bytes: 0, isComplete: false, fault };
  }
  const reader = new RecordReader(source);
  let bytes = 0;
  let left = header.recordCount;
  const rewrite = address.headerMode?.() === 'ignore' ? 'ignore' : address.attributeRules?.();
  try {
    for (; left > 0 && bytes < maxBytes; left -= 1) {
      const record = new LazyRecord(address, header, reader, rewrite);
      if (record.offset < from) continue;
      records.push(record);
      bytes += RECORD_OVERHEAD_BYTES + (codec === 0 ? 0 : record.bytes);
    }
  } catch {
    return { records, bytes, isComplete: false, fault: 'a record is damaged' };
  }
  // Otherwise, a few records would keep all decompressed bytes in memory.
  if (codec !== 0 && 2 * bytes < source.length) for (const record of records) record.detach();
  return { records, bytes, isComplete: left <= 0 };
};
