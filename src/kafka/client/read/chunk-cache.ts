import type { LazyRecord } from '../protocol/decode-records.js';

/** All readable records of a partition with `from` <= offset < `next`. */
export interface Chunk {
  readonly from: number;
  readonly next: number;
  readonly records: readonly LazyRecord[];
  /** Leader epoch of the last batch, even if its records are hidden; -1: no batch. */
  readonly leaderEpoch: number;
  /** Approximate memory. */
  readonly bytes: number;
  /** Why these offsets cannot be read. Follows a colon. */
  readonly unreadable?: string;
  /** The topic is compacted, and Kafka returns nothing from here to the end of the log. */
  readonly isCompacted?: boolean;
}

/**
 * How long fetched records may be used. Compaction and DeleteRecords erase records without a notice
 * to readers. This cache and a reader's own slice each add this time, which is under a minute.
 */
export const FRESH_MS = 25_000;

/** The newest chunks that readers have passed stay, for a reader that starts a little back. */
export const PASSED_BYTES = 1024 * 1024;

/**
 * Caches chunks of all partitions up to a size and for `FRESH_MS`, and evicts the least recently
 * used first. Readers of one partition share them, so records are fetched once.
 *
 * A chunk that its readers have passed leaves much earlier. Otherwise the cache would always be
 * full, and every record would live long enough to reach V8's old generation.
 */
export class ChunkCache {
  /** The least recently used chunk is first. */
  private readonly owners = new Map<Chunk, PartitionChunks>();
  heldBytes = 0;
  /** Chunks that a reader has read to their end, in that order. Each tells whether it is needed. */
  private readonly passed = new Map<Chunk, (chunk: Chunk) => boolean>();
  private passedBytes = 0;

  /** @param now monotonic milliseconds */
  constructor(
    private readonly maxBytes: number,
    readonly now = (): number => performance.now(),
  ) {}

  partition(): PartitionChunks {
    return new PartitionChunks(this);
  }

  /** @internal */
  touch(chunk: Chunk, owner: PartitionChunks): void {
    if (this.owners.delete(chunk)) this.heldBytes -= chunk.bytes;
    this.owners.set(chunk, owner);
    this.heldBytes += chunk.bytes;
    for (const [oldest, holder] of this.owners) {
      if (oldest === chunk) break;
      // The reader for which an expired chunk was kept may never come for it.
      if (this.heldBytes <= this.maxBytes && !holder.isExpired(oldest)) break;
      holder.remove(oldest);
    }
  }

  /** @internal */
  pass(chunk: Chunk, isNeeded: (chunk: Chunk) => boolean): void {
    if (this.passed.has(chunk) || !this.owners.has(chunk)) return;
    this.passed.set(chunk, isNeeded);
    this.passedBytes += chunk.bytes;
    for (const [oldest, isStillNeeded] of this.passed) {
      if (this.passedBytes <= PASSED_BYTES) break;
      this.passed.delete(oldest);
      this.passedBytes -= oldest.bytes;
      // The reader that needs it will pass it again.
      if (!isStillNeeded(oldest)) this.owners.get(oldest)?.remove(oldest);
    }
  }

  /** @internal */
  release(chunk: Chunk): void {
    if (this.owners.delete(chunk)) this.heldBytes -= chunk.bytes;
    if (this.passed.delete(chunk)) this.passedBytes -= chunk.bytes;
  }
}

/** The cached chunks of one partition. */
export class PartitionChunks {
  /** Sorted by `from`. */
  private chunks: Chunk[] = [];
  private readonly addedAt = new WeakMap<Chunk, number>();

  constructor(private readonly cache: ChunkCache) {}

  /** Returns the chunk that contains `offset`. */
  find(offset: number): Chunk | undefined {
    const chunk = this.chunks[this.lastFrom(offset)];
    if (chunk === undefined || chunk.next <= offset) return undefined;
    if (this.isExpired(chunk)) {
      this.remove(chunk);
      return undefined;
    }
    this.cache.touch(chunk, this);
    return chunk;
  }

  /** Whether one of these chunks is too old to be used. */
  isExpired(chunk: Chunk): boolean {
    return this.cache.now() - this.addedAt.get(chunk)! > FRESH_MS;
  }

  add(chunk: Chunk): void {
    if (chunk.next <= chunk.from) return;
    const at = this.lastFrom(chunk.from);
    const known = this.chunks[at];
    if (known?.from === chunk.from) {
      if (known.next >= chunk.next) return;
      this.cache.release(known);
      this.chunks[at] = chunk;
    } else this.chunks.splice(at + 1, 0, chunk);
    this.addedAt.set(chunk, this.cache.now());
    this.cache.touch(chunk, this);
  }

  /** A reader has read the chunk to its end. @param isNeeded is asked later, before it leaves */
  pass(chunk: Chunk, isNeeded: (chunk: Chunk) => boolean): void {
    this.cache.pass(chunk, isNeeded);
  }

  /** Size of the chunks that begin at or after `offset`. */
  bytesAfter(offset: number): number {
    let bytes = 0;
    for (let at = this.chunks.length - 1; at >= 0; at -= 1) {
      const chunk = this.chunks[at];
      if (chunk === undefined || chunk.from < offset) break;
      bytes += chunk.bytes;
    }
    return bytes;
  }

  clear(): void {
    for (const chunk of this.chunks) this.cache.release(chunk);
    this.chunks = [];
  }

  remove(chunk: Chunk): void {
    this.cache.release(chunk);
    const at = this.lastFrom(chunk.from);
    if (this.chunks[at] === chunk) this.chunks.splice(at, 1);
  }

  /** Index of the last chunk with `from` <= `offset`; -1: none. */
  private lastFrom(offset: number): number {
    let low = 0;
    let high = this.chunks.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.chunks[middle]?.from ?? Infinity) <= offset) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }
}
