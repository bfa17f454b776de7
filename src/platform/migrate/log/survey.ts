import { BATCH_HEADER_BYTES } from '@millrace/kafka-protocol/records/batch-header.js';
import type { BatchView } from '@millrace/kafka-protocol/records/batches.js';
import { crc32c } from '@millrace/kafka-protocol/records/crc32c.js';
import type { RecordCursor } from '@millrace/kafka-protocol/records/record-cursor.js';
import type { PartitionAddress } from '#kafka/client/protocol/partition-address.js';
import { intactBatches } from '#kafka/client/protocol/split-batches.js';
import type { KafkaSide } from './kafka-side.js';
import { cursorOf, goesWhole } from './repack.js';

/** The committed records of a partition, in figures. */
export interface Survey {
  readonly address: PartitionAddress;
  readonly start: number;
  readonly end: number;
  records: number;
  /** The size of their batches. */
  bytes: number;
  /** Covers each record's offset, timestamp, key, value and headers. */
  checksum: number;
  /** The largest record or batch that the copy sends in one piece. */
  largestBytes: number;
  /** The first offset without a record; `end` if each has one. */
  firstHole: number;
  /** The offset after the last record. */
  recordsEnd: number;
}

/** Each step can be reversed, so a change of one word always changes the result. */
function mix(sum: number, word: number): number {
  const product = Math.imul(sum ^ word, 0x9e3779b1);
  return product ^ (product >>> 15);
}

/** Continues a checksum. For one record, a call of the native CRC costs more than this loop. */
function withRecord(before: number, record: RecordCursor, bytes: DataView): number {
  const { end } = record;
  let sum = before;
  let at = record.contentStart;
  for (; at + 4 <= end; at += 4) sum = mix(sum, bytes.getInt32(at, true));
  for (; at < end; at += 1) sum = mix(sum, bytes.getInt8(at));
  return sum;
}

function count(found: Survey, offset: number, records: number, timestamp: number, bytes: number) {
  if (offset === found.firstHole) found.firstHole += records;
  found.records += records;
  found.recordsEnd = offset + records;
  found.checksum = mix(mix(mix(found.checksum, offset), timestamp), timestamp / 2 ** 32);
  found.largestBytes = Math.max(found.largestBytes, bytes);
}

function add(found: Survey, batch: BatchView): void {
  const { header } = batch;
  found.bytes += header.sizeBytes;
  if (goesWhole(header, found.start) && header.lastOffset < found.end) {
    count(found, header.baseOffset, header.recordCount, header.baseTimestamp, header.sizeBytes);
    found.checksum = mix(found.checksum, crc32c(batch.bytes.subarray(BATCH_HEADER_BYTES)));
    return;
  }
  const record = cursorOf(batch);
  const bytes = new DataView(record.bytes.buffer, record.bytes.byteOffset);
  while (record.next()) {
    if (record.offset < found.start || record.offset >= found.end) continue;
    count(found, record.offset, 1, record.timestamp, record.end - record.start);
    found.checksum = withRecord(found.checksum, record, bytes);
  }
}

/** Reads a partition, or a range of it. @throws the errors of `KafkaSide.read`, RecordsError */
export async function survey(
  side: KafkaSide,
  address: PartitionAddress,
  {
    from = 0,
    to = Infinity,
    onBytes,
  }: { from?: number; to?: number; onBytes?: (soFar: number) => void },
): Promise<Survey> {
  const start = Math.max(from, await side.offset(address, 'earliest'));
  const end = Math.min(to, await side.offset(address, 'highWatermark'));
  const sums = { records: 0, bytes: 0, checksum: 1, largestBytes: 0 };
  const found = { address, start, end, firstHole: start, recordsEnd: start, ...sums };
  for await (const batches of side.read(address, start, end, intactBatches)) {
    for (const batch of batches) add(found, batch);
    onBytes?.(found.bytes);
  }
  return found;
}

/** Whether compaction or transactions have left offsets without a record. */
export const hasHoles = ({ firstHole, end }: Survey): boolean => firstHole < end;

/** The end of the copy. The fillers' marker needs an offset after the last record. */
export const endOfCopy = (source: Survey): number =>
  hasHoles(source) ? Math.max(source.end, source.recordsEnd + 1) : source.end;

/** Whether a copy with this end is of use. Amid the holes, a marker has taken its next offset. */
export const canResume = (source: Survey, end: number): boolean =>
  end <= source.firstHole || end === endOfCopy(source);

/** Text that is equal for partitions with equal records. */
export const summaryOf = ({ start, records, checksum }: Survey, end: number): string =>
  `${records} records from offset ${start} to ${end}, checksum ${(checksum >>> 0).toString(16)}`;
