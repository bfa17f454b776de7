import { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import { endOffsetOf } from '@millrace/kafka-protocol/records/batches.js';
import { errorCodeOf } from '../apis/error-code-of.js';
import { periodicYield } from '../concurrency/periodic-yield.js';
import { NOTHING } from '../no-bytes.js';
import type { AbortedTransaction } from '../storage/log-types.js';
import type { PartitionLog } from '../storage/partition-log.js';
import { leaderEpochError } from './leader-epoch-error.js';

/** One partition of a fetch request. */
export interface PartitionToRead {
  readonly index: number;
  readonly log: PartitionLog | undefined;
  /** The error if there is no log. */
  readonly missingError: ErrorCode;
  readonly offset: number;
  readonly maxBytes: number;
  /** The topic's `max.message.bytes`: the largest possible first batch, whatever the limits are. */
  readonly maxMessageBytes: number;
  /** -1 if the client sends none. */
  readonly currentLeaderEpoch: number;
  /** Epoch of the client's last record; -1 if the client sends none. */
  readonly lastFetchedEpoch: number;
}

/** The result for one partition. */
export interface PartitionRead {
  readonly index: number;
  readonly error: number;
  readonly highWatermark: number;
  readonly lastStableOffset: number;
  readonly logStartOffset: number;
  /** Where the client's log diverges from this one. The client must truncate it there. */
  readonly divergingEpoch: { readonly epoch: number; readonly endOffset: number } | undefined;
  readonly abortedTransactions: readonly AbortedTransaction[] | null;
  readonly records: Buffer;
}

/**
 * Reads partitions in order, up to `maxBytes`. The first batch is complete, whatever its size.
 * @param mayStop whether to end with the first partition whose batches do not fit
 */
export async function readPartitions(
  partitions: readonly PartitionToRead[],
  maxBytes: number,
  committedOnly: boolean,
  mayStop = false,
): Promise<readonly PartitionRead[]> {
  const reads: PartitionRead[] = [];
  let left = maxBytes;
  let found = false;
  const turn = periodicYield();
  for (const partition of partitions) {
    const pause = turn();
    if (pause) await pause;
    const limit = Math.max(0, Math.min(partition.maxBytes, left));
    const result = readOne(partition, limit, !found, committedOnly);
    const read = result instanceof Promise ? await result : result;
    found ||= read.records.length > 0;
    left -= read.records.length;
    reads.push(read);
    if (mayStop && found && read.records.length === 0 && isCut(partition, read, committedOnly))
      break;
  }
  return reads;
}

/** The most bytes that a read of these partitions can return. */
export function bytesToRead(
  partitions: readonly PartitionToRead[],
  { maxBytes, committedOnly }: { readonly maxBytes: number; readonly committedOnly: boolean },
): number {
  let bytes = 0;
  let firstBatch = 0;
  for (const { log, offset, maxBytes: ofPartition, maxMessageBytes } of partitions) {
    if (firstBatch > 0 && bytes >= maxBytes) break;
    if (log === undefined || offset >= boundOf(log, committedOnly)) continue;
    bytes += Math.max(0, Math.min(ofPartition, log.sizeBytes));
    firstBatch ||= Math.min(maxMessageBytes, log.sizeBytes);
  }
  return Math.max(firstBatch, Math.min(bytes, maxBytes));
}

/** Synchronous if there is nothing to read. */
function readOne(
  partition: PartitionToRead,
  maxBytes: number,
  atLeastOneBatch: boolean,
  committedOnly: boolean,
): PartitionRead | Promise<PartitionRead> {
  const { log, offset } = partition;
  if (!log) return failed(partition.index, partition.missingError);
  const epochError = leaderEpochError(log, partition.currentLeaderEpoch);
  if (epochError !== ErrorCode.NONE) return failed(partition.index, epochError);
  const { highWatermark, lastStableOffset } = log;
  const read = {
    index: partition.index,
    error: ErrorCode.NONE,
    highWatermark,
    lastStableOffset,
    logStartOffset: log.startOffset,
    divergingEpoch: divergenceOf(log, partition),
    abortedTransactions: committedOnly ? [] : null,
    records: NOTHING,
  };
  const bound = boundOf(log, committedOnly);
  const nothingYet = offset >= bound && offset <= log.endOffset && offset >= log.startOffset;
  if ((nothingYet && !log.isClosed) || read.divergingEpoch) return read;
  const options = { atLeastOneBatch };
  const reading = committedOnly
    ? log.readCommitted(offset, maxBytes, options)
    : log.read(offset, maxBytes, options).then((records) => ({ records }));
  return reading.then(
    (found) => ({ ...read, ...found }),
    (error: unknown) => failed(partition.index, errorCodeOf(error)),
  );
}

/** Whether a limit or the end of a segment cut the read short. */
export function isCut(
  { offset }: PartitionToRead,
  read: PartitionRead,
  committedOnly: boolean,
): boolean {
  if (read.error !== ErrorCode.NONE) return false;
  return (
    endOffsetOf(read.records, offset) < (committedOnly ? read.lastStableOffset : read.highWatermark)
  );
}

function boundOf(log: PartitionLog, committedOnly: boolean): number {
  return committedOnly ? log.lastStableOffset : log.highWatermark;
}

function divergenceOf(
  log: PartitionLog,
  { offset, lastFetchedEpoch }: PartitionToRead,
): PartitionRead['divergingEpoch'] {
  if (lastFetchedEpoch < 0) return undefined;
  const end = log.epochEnd(lastFetchedEpoch);
  if (end && end.leaderEpoch === lastFetchedEpoch && end.endOffset >= offset) return undefined;
  return { epoch: end?.leaderEpoch ?? -1, endOffset: end?.endOffset ?? -1 };
}

function failed(index: number, error: number): PartitionRead {
  return {
    index,
    error,
    highWatermark: -1,
    lastStableOffset: -1,
    logStartOffset: -1,
    divergingEpoch: undefined,
    abortedTransactions: null,
    records: NOTHING,
  };
}
