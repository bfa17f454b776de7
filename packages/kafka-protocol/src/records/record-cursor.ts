import { type BatchHeader, hasLogAppendTime } from './batch-header.js';
import { RecordReader } from './record-reader.js';
import { CorruptRecords } from './records.errors.js';

/**
 * Iterates over the records of a batch without an object for each, because a few compressed bytes
 * can contain very many records. Its properties describe the current record.
 */
export class RecordCursor {
  /** Its range in `bytes`, including its length field. */
  start = 0;
  end = 0;
  /** The start of `content` in `bytes`. */
  contentStart = 0;
  /** -1: the key is null. */
  keyLength = -1;

  private readonly reader: RecordReader;
  private count = 0;
  private timestampDelta = 0;
  private offsetDelta = -1;
  private keyEnd = 0;
  private valueLength = -1;
  private valueEnd = 0;

  /** @param bytes the uncompressed records */
  constructor(
    private readonly header: BatchHeader,
    readonly bytes: Buffer,
  ) {
    this.reader = new RecordReader(bytes);
  }

  get offset(): number {
    return this.header.baseOffset + this.offsetDelta;
  }

  /** The producer's timestamp, Unix ms. */
  get sentAt(): number {
    return this.header.baseTimestamp + this.timestampDelta;
  }

  /** Unix ms; under LogAppendTime, the broker's timestamp. */
  get timestamp(): number {
    return hasLogAppendTime(this.header) ? this.header.maxTimestamp : this.sentAt;
  }

  get hasKey(): boolean {
    return this.keyLength !== -1;
  }

  get hasValue(): boolean {
    return this.valueLength !== -1;
  }

  /** A slice, not a copy. */
  get key(): Buffer | null {
    return this.hasKey ? this.bytes.subarray(this.keyEnd - this.keyLength, this.keyEnd) : null;
  }

  /** The key as text with one character per byte. Call it only if `hasKey`. */
  keyText(): string {
    return this.bytes.toString('latin1', this.keyEnd - this.keyLength, this.keyEnd);
  }

  /** A slice, not a copy. */
  get value(): Buffer | null {
    const { bytes, valueEnd, valueLength } = this;
    return this.hasValue ? bytes.subarray(valueEnd - valueLength, valueEnd) : null;
  }

  /** The encoded key, value and headers: the bytes that are the same in any batch. */
  get content(): Buffer {
    return this.bytes.subarray(this.contentStart, this.end);
  }

  /** The encoded headers with their number, unchecked. */
  get headerBytes(): Buffer {
    return this.bytes.subarray(this.valueEnd, this.end);
  }

  /**
   * Moves to the next record.
   * @returns false after the last one
   * @throws CorruptRecords if the record is incomplete, its offset is not between the previous and
   *   the batch's last one, or the number of records does not match the header
   */
  next(): boolean {
    const { header, reader } = this;
    const start = this.end;
    reader.position = start;
    if (this.count >= header.recordCount) {
      if (reader.remaining !== 0) throw new CorruptRecords('bytes follow the last record');
      return false;
    }
    const length = reader.varint();
    const end = reader.position + length;
    if (length < 0 || end > this.bytes.length) throw new CorruptRecords('a record is incomplete');
    reader.skip(1);
    this.timestampDelta = reader.varlong();
    const offsetDelta = reader.varint();
    if (offsetDelta <= this.offsetDelta || offsetDelta > header.lastOffsetDelta) {
      throw new CorruptRecords('offsets within a batch do not rise');
    }
    this.offsetDelta = offsetDelta;
    this.contentStart = reader.position;
    this.keyLength = reader.skipNullableBytes();
    this.keyEnd = reader.position;
    this.valueLength = reader.skipNullableBytes();
    this.valueEnd = reader.position;
    if (reader.position > end) throw new CorruptRecords('a field ends past its record');
    this.start = start;
    this.end = end;
    this.count += 1;
    return true;
  }

  /** @throws CorruptRecords if the headers do not end with the record */
  checkHeaders(): void {
    const { reader, end } = this;
    reader.position = this.valueEnd;
    const count = reader.varint();
    if (count < 0 || count > end - reader.position) {
      throw new CorruptRecords(`${count} record headers`);
    }
    for (let index = 0; index < count; index += 1) {
      reader.skip(reader.varint());
      reader.skipNullableBytes();
    }
    if (reader.position !== end) throw new CorruptRecords('the length of a record is wrong');
  }
}
