import { readLong } from '@millrace/kafka-protocol/integers.js';
import {
  BATCH_HEADER_BYTES,
  batchLayout,
  batchSizeAt,
  lastOffsetAt,
  parseBatchHeader,
} from '@millrace/kafka-protocol/records/batch-header.js';
import { checksumHolds, type BatchView } from '@millrace/kafka-protocol/records/batches.js';
import { UnreadableBatch } from './unreadable-batch.js';

/** Up to the magic byte, which all message formats have at the same position. */
const SMALLEST_BATCH_BYTES = batchLayout.magic + 1;

/** Checks the header and the checksum; undefined: the batch is intact. */
const faultOf = (bytes: Buffer): string | undefined => {
  const magic = bytes.readInt8(batchLayout.magic);
  if (magic !== 2) return `the batch has message format ${magic}`;
  if (bytes.length < BATCH_HEADER_BYTES) return 'the batch is shorter than its header';
  return checksumHolds(bytes) ? undefined : 'the checksum does not match';
};

/** The offset after a batch according to its header. In old formats, a batch is one record. */
const declaredNext = (bytes: Buffer): number => {
  const isV2 = bytes.length >= BATCH_HEADER_BYTES && bytes.readInt8(batchLayout.magic) === 2;
  return (isV2 ? lastOffsetAt(bytes, 0) : readLong(bytes, 0)) + 1;
};

/**
 * Splits the records of a response into batches, and checks each when it is reached. Ignores a
 * partial batch at the end.
 * @throws UnreadableBatch
 */
export function* intactBatches(bytes: Buffer, start = 0): Generator<BatchView> {
  let position = start;
  while (bytes.length - position >= SMALLEST_BATCH_BYTES) {
    const length = batchSizeAt(bytes, position);
    const end = position + length;
    if (end > bytes.length) return;
    if (length < SMALLEST_BATCH_BYTES) {
      const offset = declaredNext(bytes.subarray(position));
      throw new UnreadableBatch('the batch has an invalid length', { offset });
    }
    const batch = bytes.subarray(position, end);
    const fault = faultOf(batch);
    if (fault !== undefined) throw new UnreadableBatch(fault, { offset: declaredNext(batch), end });
    yield { header: parseBatchHeader(batch), position, bytes: batch };
    position = end;
  }
}

/**
 * Finds the first intact batch at or after a position.
 * @returns its base offset, and the bytes from there on
 */
export const firstIntactBatch = (
  bytes: Buffer,
  start: number | undefined,
): { readonly offset: number; readonly bytes: Buffer } | undefined => {
  for (let position = start; position !== undefined;) {
    try {
      const [batch] = intactBatches(bytes, position);
      return batch && { offset: batch.header.baseOffset, bytes: bytes.subarray(position) };
    } catch (error) {
      if (!(error instanceof UnreadableBatch)) throw error;
      position = error.declared?.end;
    }
  }
  return undefined;
};
