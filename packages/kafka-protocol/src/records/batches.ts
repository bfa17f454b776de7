import { writeLong } from '../integers.js';
import {
  BATCH_HEADER_BYTES,
  batchLayout,
  batchAttributes,
  hasLogAppendTime,
  isControl,
  lastOffsetAt,
  parseBatchHeader,
  batchSizeAt,
  type BatchHeader,
} from './batch-header.js';
import { crc32c } from './crc32c.js';
import { CorruptRecords, InvalidRecords } from './records.errors.js';

/** A batch in a buffer. */
export interface BatchView {
  readonly header: BatchHeader;
  /** Its start in the buffer. */
  readonly position: number;
  /** A slice, not a copy. */
  readonly bytes: Buffer;
}

/**
 * Splits a buffer into batches, and ignores a partial one at the end. Checks lengths and magic
 * bytes, but not checksums.
 * @throws CorruptRecords, InvalidRecords
 */
export function* batchesIn(buffer: Buffer): Generator<BatchView> {
  for (let position = 0, size; (size = wholeSizeAt(buffer, position)) > 0; position += size) {
    const header = parseBatchHeader(buffer, position);
    yield { header, position, bytes: buffer.subarray(position, position + size) };
  }
}

/** The size of the batch at a position; 0: the buffer has no whole one there. */
function wholeSizeAt(buffer: Buffer, position: number): number {
  if (buffer.length - position < BATCH_HEADER_BYTES) return 0;
  const size = batchSizeAt(buffer, position);
  if (size < BATCH_HEADER_BYTES) throw new CorruptRecords(`a batch of ${size} bytes`);
  if (buffer.length - position < size) return 0;
  const magic = buffer.readInt8(position + batchLayout.magic);
  if (magic !== 2) throw wrongFormat(magic);
  return size;
}

/** As in Kafka: rejects an old format permanently, and treats an unknown one as damage. */
function wrongFormat(magic: number): CorruptRecords | InvalidRecords {
  const message = `record format v${magic}, not v2`;
  return magic > 2 ? new CorruptRecords(message) : new InvalidRecords(message);
}

/** The offset after the last batch; `from` if there is none. @throws like `batchesIn` */
export function endOffsetOf(batches: Buffer, from: number): number {
  let last = -1;
  for (let at = 0, size; (size = wholeSizeAt(batches, at)) > 0; at += size) last = at;
  return last < 0 ? from : lastOffsetAt(batches, last) + 1;
}

/**
 * Splits a buffer into batches, and checks their headers and checksums, but not their records.
 * @throws CorruptRecords if the bytes are damaged
 * @throws InvalidRecords if an intact batch is not allowed, for example without records
 */
export function validateBatches(buffer: Buffer): readonly BatchView[] {
  const batches: BatchView[] = [];
  let end = 0;
  for (const batch of batchesIn(buffer)) {
    if (!checksumHolds(batch.bytes)) throw new CorruptRecords('a batch does not match its CRC-32C');
    checkCount(batch.header);
    batches.push(batch);
    end = batch.position + batch.bytes.length;
  }
  if (end !== buffer.length) throw new CorruptRecords('the last batch is not whole');
  return batches;
}

/** Whether the checksum matches. */
export function checksumHolds(batch: Buffer): boolean {
  return crc32c(batch.subarray(batchLayout.attributes)) === batch.readUInt32BE(batchLayout.crc);
}

function checkCount(header: BatchHeader): void {
  const { recordCount, lastOffsetDelta, baseSequence, producerId } = header;
  if (recordCount < 1) throw new InvalidRecords(`a batch of ${recordCount} records`);
  if (lastOffsetDelta !== recordCount - 1) {
    throw new InvalidRecords(`${recordCount} records but last offset delta ${lastOffsetDelta}`);
  }
  if (producerId >= 0 && baseSequence < 0 && !isControl(header)) {
    throw new InvalidRecords(`a base sequence of ${baseSequence}`);
  }
}

/** Sets base offset and leader epoch in place. The checksum does not cover them. */
export function placeBatch(batch: Buffer, baseOffset: number, leaderEpoch: number): void {
  writeLong(batch, baseOffset, 0);
  batch.writeInt32BE(leaderEpoch, batchLayout.leaderEpoch);
}

/** Replaces the timestamps of all records by the broker's (Unix ms), in place. */
export function stampLogAppendTime(batch: Buffer, now: number): void {
  const attributes = batch.readInt16BE(batchLayout.attributes) | batchAttributes.logAppendTime;
  setTime(batch, attributes, now);
}

/**
 * Corrects the header in place: `newest` is the highest timestamp of its records (Unix ms), and
 * their producers set the timestamps. Batches of known clients need no correction.
 */
export function correctCreateTime({ header, bytes }: BatchView, newest: number): void {
  if (header.maxTimestamp === newest && !hasLogAppendTime(header)) return;
  setTime(bytes, header.attributes & ~batchAttributes.logAppendTime, newest);
}

function setTime(batch: Buffer, attributes: number, maxTimestamp: number): void {
  batch.writeInt16BE(attributes, batchLayout.attributes);
  writeLong(batch, maxTimestamp, batchLayout.maxTimestamp);
  renewChecksum(batch);
}

/** Updates the checksum in place. @returns the same batch */
export function renewChecksum(batch: Buffer): Buffer {
  batch.writeUInt32BE(crc32c(batch.subarray(batchLayout.attributes)), batchLayout.crc);
  return batch;
}
