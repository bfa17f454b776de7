import { CODEC, MAX_DECOMPRESSED_BYTES } from '@millrace/kafka-protocol/compression/codec.js';
import { writeLong, writeVarint } from '@millrace/kafka-protocol/integers.js';
import {
  batchLayout,
  codecOf,
  hasLogAppendTime,
  type BatchHeader,
} from '@millrace/kafka-protocol/records/batch-header.js';
import {
  placeBatch,
  renewChecksum,
  type BatchView,
} from '@millrace/kafka-protocol/records/batches.js';
import { assembleBatch } from '@millrace/kafka-protocol/records/encode-batch.js';
import { RecordCursor } from '@millrace/kafka-protocol/records/record-cursor.js';
import { recordBytes } from '@millrace/kafka-protocol/records/records.js';

/** A request carries one batch of a partition, so smaller ones are merged. */
const WHOLE_FROM_BYTES = 128 * 1024;
/** Smaller, so that `goesWhole` holds for the same records in the source and in its copy. */
const MERGED_BYTES = WHOLE_FROM_BYTES - 1024;
/** A record's length, attributes, time and offset. */
const FRAME_BYTES = 16;
const deltas = Buffer.alloc(FRAME_BYTES);

/** A batch for the target, and the offset that it must get. */
export interface Packed {
  readonly offset: number;
  readonly count: number;
  readonly timestamp: number;
  readonly bytes: Buffer;
}

/** Iterates over the records of a batch. @throws RecordsError */
export const cursorOf = ({ header, bytes }: BatchView): RecordCursor =>
  new RecordCursor(header, recordBytes(header, bytes, MAX_DECOMPRESSED_BYTES));

/** Whether a batch is large, and Kafka would keep its offsets and times. */
export const goesWhole = (header: BatchHeader, from: number): boolean =>
  header.sizeBytes >= WHOLE_FROM_BYTES &&
  header.recordCount > 1 &&
  header.baseOffset >= from &&
  header.recordCount === header.lastOffsetDelta + 1 &&
  !hasLogAppendTime(header);

/** Replaces the attributes and the producer of a batch in place. The default is no producer. */
export function relabel(
  batch: Buffer,
  attributes: number,
  { id, epoch, sequence } = { id: -1, epoch: -1, sequence: -1 },
): Buffer {
  placeBatch(batch, 0, -1);
  batch.writeInt16BE(attributes, batchLayout.attributes);
  writeLong(batch, id, batchLayout.producerId);
  batch.writeInt16BE(epoch, batchLayout.producerEpoch);
  batch.writeInt32BE(sequence, batchLayout.baseSequence);
  return renewChecksum(batch);
}

/** Encodes records with consecutive offsets as one batch. */
class Run {
  private bytes = Buffer.allocUnsafe(1024);
  private size = 0;
  private count = 0;
  private newest = -Infinity;

  constructor(
    private readonly offset: number,
    private readonly timestamp: number,
    private readonly codec: number,
  ) {}

  /** @returns false if the record needs a new batch. The first one always fits. */
  add(offset: number, timestamp: number, content: Buffer): boolean {
    const later = timestamp - this.timestamp;
    const needed = this.size + FRAME_BYTES + content.length;
    if (offset !== this.offset + this.count || later !== (later | 0)) return false;
    if (needed > MERGED_BYTES && this.count > 0) return false;
    if (needed > this.bytes.length)
      this.bytes = Buffer.concat([this.bytes], Math.max(needed, 12 * this.bytes.length));
    const length = writeVarint(deltas, this.count++, writeVarint(deltas, later, 1));
    let at = writeVarint(this.bytes, length + content.length, this.size);
    for (let index = 0; index < length; index++) this.bytes[at++] = deltas[index]!;
    this.bytes.set(content, at);
    this.size = at + content.length;
    this.newest = Math.max(this.newest, timestamp);
    return true;
  }

  pack(): Packed {
    const { offset, count, timestamp } = this;
    const bytes = assembleBatch(this.bytes.subarray(0, this.size), {
      attributes: this.codec,
      recordCount: count,
      lastOffsetDelta: count - 1,
      baseTimestamp: timestamp,
      maxTimestamp: this.newest,
    });
    return { offset, count, timestamp, bytes };
  }
}

/** Turns stored batches into batches that a producer may send, from the offset `from` on. */
export function* repack(batches: Iterable<BatchView>, from: number): Generator<Packed> {
  let run: Run | undefined;
  let epoch: number | undefined;
  for (const batch of batches) {
    const codec = codecOf(batch.header);
    const isWhole = goesWhole(batch.header, from);
    // The client shows the former leader epoch of each copied batch, so a batch has only one.
    if (run && (isWhole || batch.header.leaderEpoch !== epoch)) {
      yield run.pack();
      run = undefined;
    }
    epoch = batch.header.leaderEpoch;
    if (isWhole) {
      const { baseOffset: offset, recordCount: count, baseTimestamp: timestamp } = batch.header;
      yield { offset, count, timestamp, bytes: relabel(batch.bytes, codec) };
      continue;
    }
    for (const record = cursorOf(batch); record.next();) {
      const { offset, timestamp, content } = record;
      if (offset < from || run?.add(offset, timestamp, content)) continue;
      if (run) yield run.pack();
      run = new Run(offset, timestamp, codec === CODEC.none ? codec : CODEC.gzip);
      run.add(offset, timestamp, content);
    }
  }
  if (run) yield run.pack();
}

/** One batch that repeats a record from the offset `from` on. It can end before `end`. */
export function repeated(content: Buffer, from: number, end: number, timestamp: number): Packed {
  const run = new Run(from, timestamp, CODEC.none);
  for (let offset = from; offset < end && run.add(offset, timestamp, content);) offset += 1;
  return run.pack();
}
