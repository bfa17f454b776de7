import { crc32c } from '@millrace/kafka-protocol/records/crc32c.js';
import type { PartitionAddress } from '#kafka/client/protocol/partition-address.js';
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

/** A step of FNV-1a for each half of a number. */
const mix = (sum: number, value: number): number =>
  Math.imul(Math.imul(sum ^ value, 0x1000193) ^ (value / 2 ** 32), 0x1000193) >>> 0;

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
  const sums = { records: 0, bytes: 0, checksum: 0, largestBytes: 0 };
  const found = { address, start, end, firstHole: start, recordsEnd: start, ...sums };
  for await (const batches of side.read(address, start, end)) {
    for (const batch of batches) {
      const wholeBytes = goesWhole(batch.header, start) ? batch.bytes.length : undefined;
      found.bytes += batch.bytes.length;
      for (const record = cursorOf(batch); record.next();) {
        const { offset, timestamp, content } = record;
        if (offset < start || offset >= end) continue;
        if (offset === found.firstHole) found.firstHole += 1;
        found.records += 1;
        found.recordsEnd = offset + 1;
        found.checksum = crc32c(content, mix(mix(found.checksum, offset), timestamp));
        found.largestBytes = Math.max(found.largestBytes, wholeBytes ?? content.length);
      }
    }
    onBytes?.(found.bytes);
  }
  return found;
}

/** Whether compaction or transactions have left offsets without a record. */
export const hasHoles = ({ firstHole, end }: Survey): boolean => firstHole < end;

/** The end of the copy. The fillers' marker needs an offset after the last record. */
export const endOfCopy = (source: Survey): number =>
  hasHoles(source) ? Math.max(source.end, source.recordsEnd + 1) : source.end;

/** Text that is equal for partitions with equal records. */
export const summaryOf = ({ start, records, checksum }: Survey, end: number): string =>
  `${records} records from offset ${start} to ${end}, checksum ${checksum.toString(16)}`;
