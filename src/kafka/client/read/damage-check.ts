import { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import { readLong } from '@millrace/kafka-protocol/integers.js';
import { BATCH_PREFIX_BYTES } from '@millrace/kafka-protocol/records/batch-header.js';
import { LogUnavailable } from '../log.errors.js';
import type { FetchResult } from '../protocol/fetch.js';
import type { PartitionAddress } from '../protocol/partition-address.js';
import { firstIntactBatch } from '../protocol/split-batches.js';
import { decodeFetched, emptyChunk, isSuspicious, MISSING, type FetchedChunks } from './fetched.js';
import { ONE_BATCH, type Fetcher, type Leader } from './fetcher.js';
import type { TopicInfo } from './topic-info.js';

/** A range of offsets that begins with an unreadable batch. */
interface DamagedRange {
  readonly offset: number;
  /** Here reading can certainly continue: at an intact batch, or at the end of the log. */
  readonly end: number;
  /** The end according to the damaged batch, which may be wrong. */
  readonly declared: number | undefined;
}

/**
 * Finds the first batch after the damaged one that Kafka can return.
 *
 * Kafka searches for an offset from the last entry of its index on (one per 4 KiB,
 * `index.interval.bytes`), and fails at a batch with a wrong length. So batches between the damaged
 * one and the next index entry may be unreadable too. The search doubles its distance and then
 * halves it: at most two requests per doubling.
 * @param startAt the base offset of the batch that Kafka returns for an offset; undefined: none
 * @returns `end` if there is no earlier one
 */
async function nextReadableOffset(
  { offset, end, declared }: DamagedRange,
  startAt: (offset: number) => Promise<number | undefined>,
): Promise<number> {
  if (declared === end) return end;
  let next = end;
  const isReadable = async (at: number): Promise<boolean> => {
    const start = await startAt(at);
    if (start === undefined || start <= offset || start > end) return false;
    next = Math.min(next, start);
    return true;
  };
  const isPossible = declared !== undefined && declared > offset && declared < end;
  if (isPossible && (await isReadable(declared))) return next;
  let unreadable = offset;
  let readable = end;
  for (let step = 1; readable === end && offset + step < end; step *= 2) {
    if (await isReadable(offset + step)) readable = offset + step;
    else unreadable = offset + step;
  }
  while (readable - unreadable > 1) {
    const middle = Math.floor((unreadable + readable) / 2);
    if (await isReadable(middle)) readable = middle;
    else unreadable = middle;
  }
  return next;
}

const FETCH_BYTES = 1024 * 1024;
/** Kafka 3.6 and 3.7 give remote storage only the time that a fetch may wait. */
const REMOTE_WAIT_MS = 4_000;

/** Fetches from one partition over one connection. */
type FetchAt = (offset: number, maxBytes: number) => Promise<FetchResult>;

/**
 * Reads an offset again after a response without a readable batch, because the response may be
 * broken and not the log. It asks the leader over a new connection, then the other in-sync
 * replicas. If all fail, the batch is unreadable, and the check finds the next readable offset.
 */
export class DamageCheck {
  constructor(
    private readonly fetcher: Pick<Fetcher, 'relocate' | 'open' | 'fetchOne'>,
    private readonly info: TopicInfo,
  ) {}

  /**
   * Returns the records at the offset, or a chunk with the reason why they are unreadable.
   * @throws LogTopicGone
   * @throws LogUnavailable if the check is impossible now
   */
  async at(address: PartitionAddress, offset: number): Promise<FetchedChunks> {
    const leader = await this.fetcher.relocate(address);
    return this.connected(address, leader, async (fetch) => {
      const result = await fetch(offset, FETCH_BYTES);
      const found = decodeFetched(result, address, offset);
      if (!isSuspicious(found, offset)) return found;
      const intact = await this.fromReplicas(address, offset, leader);
      return intact ?? this.diagnose(address, offset, result, found, fetch);
    });
  }

  private async connected<T>(
    address: PartitionAddress,
    leader: Leader,
    use: (fetch: FetchAt) => Promise<T>,
  ): Promise<T> {
    const connection = this.fetcher.open(leader.broker);
    try {
      return await use(async (offset, maxBytes) => {
        const options = { offset, maxBytes, by: connection };
        const result = await this.fetcher.fetchOne(address, leader, options);
        if (!isWithheld(result, offset) || !(await this.info.isTiered(address.topic)))
          return result;
        const patient = { ...options, maxWaitMs: REMOTE_WAIT_MS };
        const remote = await this.fetcher.fetchOne(address, leader, patient);
        if (!isWithheld(remote, offset)) return remote;
        throw new LogUnavailable(
          `Kafka's remote storage has not returned offset ${offset} of ${address.topic}/${address.partition} in time.`,
        );
      });
    } finally {
      connection.close();
    }
  }

  /** Skips replicas that do not respond. */
  private async fromReplicas(
    address: PartitionAddress,
    offset: number,
    leader: Leader,
  ): Promise<FetchedChunks | undefined> {
    for (const broker of leader.inSync) {
      if (broker === leader.broker) continue;
      const found = await this.connected(address, { ...leader, broker }, async (fetch) =>
        decodeFetched(await fetch(offset, FETCH_BYTES), address, offset),
      ).catch(() => undefined);
      if (found !== undefined && found.chunks.length > 0) return found;
    }
    return undefined;
  }

  /** The leader returned the same twice, so the log itself is damaged or empty here. */
  private async diagnose(
    address: PartitionAddress,
    offset: number,
    result: FetchResult,
    { damage }: FetchedChunks,
    fetch: FetchAt,
  ): Promise<FetchedChunks> {
    const intact = firstIntactBatch(result.records, damage?.declared?.end);
    // A damaged batch may declare offsets of the next one. Then Kafka returns it for these too.
    if (intact !== undefined && intact.offset <= offset) {
      const behind = decodeFetched({ ...result, records: intact.bytes }, address, offset);
      if (behind.chunks.length > 0) return behind;
    }
    const isAnswer = result.errorCode === ErrorCode.NONE;
    const endOffset = isAnswer ? result.endOffset : await this.info.endOffset(address);
    const isBehind = intact !== undefined && intact.offset > offset && intact.offset < endOffset;
    const end = isBehind ? intact.offset : endOffset;
    const declared = damage?.declared?.offset;
    const next = await nextReadableOffset({ offset, end, declared }, async (at) =>
      baseOffsetOf(await fetch(at, ONE_BATCH)),
    );
    const isEmpty = isAnswer && result.records.length === 0 && next === endOffset;
    const isCompacted = isEmpty && (await this.info.isCompacted(address.topic));
    const unreadable = isCompacted ? undefined : (damage?.reason ?? MISSING);
    const chunks = [{ ...emptyChunk(offset, next, unreadable), isCompacted }];
    return { chunks, endOffset, startOffset: Math.max(0, result.startOffset) };
  }
}

/** While remote storage is slow, Kafka returns an empty response without an error (KIP-405). */
const isWithheld = ({ errorCode, records, endOffset }: FetchResult, offset: number): boolean =>
  errorCode === ErrorCode.NONE && records.length === 0 && offset < endOffset;

/** The base offset of a response's first batch; undefined: it has none. */
const baseOffsetOf = ({ errorCode, records }: FetchResult): number | undefined =>
  errorCode === ErrorCode.NONE && records.length > BATCH_PREFIX_BYTES
    ? readLong(records, 0)
    : undefined;
