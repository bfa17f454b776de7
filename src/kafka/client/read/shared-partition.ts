import { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import type { KnownRange } from '../event-log.js';
import { LogTopicGone } from '../log.errors.js';
import type { FetchResult } from '../protocol/fetch.js';
import type { PartitionAddress } from '../protocol/partition-address.js';
import type { Chunk, PartitionChunks } from './chunk-cache.js';
import { decodeFetched, isSuspicious, type FetchedChunks } from './fetched.js';

/** The position of a reader. */
export interface ReaderPosition {
  /** The next offset to read. */
  readonly offset: number;
}

/** How much of the tail is fetched ahead of the most advanced reader. */
const AHEAD_BYTES = 512 * 1024;
/** A reader that is further behind a chunk fetches it again. */
export const FOLLOWING_OFFSETS = 10_000;

/** A partition that all its readers in the process share: cached records, bounds, tail position. */
export class SharedPartition {
  /** The last known end of the readable log; undefined: unknown. */
  endOffset: number | undefined;
  startOffset = 0;
  /** Epoch of the leader that returned the chunks and the bounds; undefined: unknown. */
  currentEpoch: number | undefined;
  /** The next offset to fetch at the tail. */
  tailPosition = 0;
  /** Set after the topic was deleted or recreated. This is final: its id does not return. */
  gone: LogTopicGone | undefined;
  /** Whether the tail fetcher is responsible for new records. */
  joined = false;
  private readonly readers = new Set<ReaderPosition>();
  private readonly waiting = new Set<() => void>();
  private readonly loading = new Map<number, Promise<void>>();

  constructor(
    readonly address: PartitionAddress,
    readonly chunks: PartitionChunks,
    private readonly readAt: (offset: number, range?: KnownRange) => Promise<FetchedChunks>,
  ) {}

  get readerCount(): number {
    return this.readers.size;
  }

  /** Whether to fetch more of the tail now. */
  get wantsMore(): boolean {
    if (!this.joined || this.readers.size === 0) return false;
    return this.waiting.size > 0 || this.chunks.bytesAfter(this.mostAdvanced()) < AHEAD_BYTES;
  }

  attach(reader: ReaderPosition): void {
    this.readers.add(reader);
  }

  detach(reader: ReaderPosition): void {
    this.readers.delete(reader);
  }

  /** A reader has read the chunk to its end. It soon leaves the cache, unless another one follows. */
  pass(chunk: Chunk): void {
    this.chunks.pass(chunk, this.isFollowed);
  }

  /**
   * Reads at `offset` into the cache. Readers at the same offset share the request.
   * @throws LogError
   */
  async load(offset: number, range?: KnownRange): Promise<void> {
    return this.loading.getOrInsertComputed(offset, () =>
      this.readInto(offset, range).finally(() => this.loading.delete(offset)),
    );
  }

  /** Calls `wake` once when the tail moves or fails. @returns a function that ends the wait */
  wait(wake: () => void): () => void {
    this.waiting.add(wake);
    return () => this.waiting.delete(wake);
  }

  /** Makes the tail fetcher responsible for the records from `offset` on. */
  join(offset: number): void {
    this.tailPosition = this.joined ? Math.max(this.tailPosition, offset) : offset;
    this.joined = true;
  }

  /**
   * Stores a result of the tail fetcher.
   * @param from the offset of the request
   * @param isComplete whether Kafka returned records if there were any; see `isSuspicious`
   * @param currentEpoch the leader epoch in the request
   */
  accept(
    result: FetchResult | undefined,
    from: number,
    isComplete = false,
    currentEpoch = -1,
  ): void {
    if (result?.errorCode !== ErrorCode.NONE) return this.leaveTail();
    const found = decodeFetched(result, this.address, from);
    if (isSuspicious(found, from, isComplete)) return this.leaveTail();
    this.store(found, currentEpoch);
    const next = found.chunks.at(-1)?.next;
    if (next === undefined) return;
    this.tailPosition = Math.max(this.tailPosition, next);
    this.wake();
  }

  /**
   * The tail fetcher failed. Readers find the reason with a direct read. The cache is cleared,
   * because the log of a new leader may end earlier.
   */
  leaveTail(): void {
    this.joined = false;
    this.forget();
  }

  private forget(): void {
    this.chunks.clear();
    this.endOffset = undefined;
    this.wake();
  }

  private async readInto(offset: number, range?: KnownRange): Promise<void> {
    try {
      const found = await this.readAt(offset, range);
      this.store(found, found.currentEpoch);
    } catch (error) {
      if (error instanceof LogTopicGone) this.gone = error;
      this.chunks.clear();
      throw error;
    }
  }

  /**
   * Responses can arrive out of order. At the tail, the end must not move back: a reader before it
   * would wait for records that the tail fetcher has already passed.
   */
  private store({ chunks, endOffset, startOffset }: FetchedChunks, currentEpoch = -1): void {
    if (currentEpoch >= 0 && currentEpoch !== this.currentEpoch) {
      // The log of another leader may have other records at the cached offsets.
      if (this.currentEpoch !== undefined) this.forget();
      this.currentEpoch = currentEpoch;
    }
    this.endOffset = this.joined ? Math.max(this.endOffset ?? 0, endOffset) : endOffset;
    this.startOffset = startOffset;
    for (const chunk of chunks) this.chunks.add(chunk);
  }

  private readonly isFollowed = ({ from, next }: Chunk): boolean => {
    for (const { offset } of this.readers)
      if (offset < next && offset >= from - FOLLOWING_OFFSETS) return true;
    return false;
  };

  private mostAdvanced(): number {
    let highest = 0;
    for (const { offset } of this.readers) highest = Math.max(highest, offset);
    return highest;
  }

  private wake(): void {
    const waiting = [...this.waiting];
    this.waiting.clear();
    for (const wake of waiting) wake();
  }
}
