import { lowerBound } from '#lib/collections/lower-bound.js';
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
 * A chunk's place in the cache, which is emptied when the chunk leaves. A Map often replaces its
 * table, and V8 frees a former table only in a full collection. With chunks as keys, those tables
 * would keep each of Kafka's responses until then (docs/design/start.md#memory).
 */
interface Slot {
  chunk: Chunk;
  readonly owner: PartitionChunks;
  readonly addedAt: number;
}

const RELEASED: Chunk = { from: 0, next: 0, records: [], leaderEpoch: -1, bytes: 0 };

/**
 * Caches chunks of all partitions up to a size and for `FRESH_MS`, and evicts the least recently
 * used first. Readers of one partition share them, so records are fetched once.
 *
 * A chunk that its readers have passed leaves much earlier. Otherwise the cache would always be
 * full, and every record would live long enough to reach V8's old generation.
 */
export class ChunkCache {
  /** The least recently used chunk is first. */
  private readonly slots = new Set<Slot>();
  heldBytes = 0;
  /** Chunks that a reader has read to their end, in that order. Each tells whether it is needed. */
  private readonly passed = new Map<Slot, (chunk: Chunk) => boolean>();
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
  isExpired({ addedAt }: Slot): boolean {
    return this.now() - addedAt > FRESH_MS;
  }

  /** @internal */
  touch(slot: Slot): void {
    if (!this.slots.delete(slot)) this.heldBytes += slot.chunk.bytes;
    this.slots.add(slot);
    for (const oldest of this.slots) {
      if (oldest === slot) break;
      // The reader for which an expired chunk was kept may never come for it.
      if (this.heldBytes <= this.maxBytes && !this.isExpired(oldest)) break;
      oldest.owner.remove(oldest);
    }
  }

  /** @internal */
  pass(slot: Slot, isNeeded: (chunk: Chunk) => boolean): void {
    if (this.passed.has(slot)) return;
    this.passed.set(slot, isNeeded);
    this.passedBytes += slot.chunk.bytes;
    for (const [oldest, isStillNeeded] of this.passed) {
      if (this.passedBytes <= PASSED_BYTES) break;
      this.passed.delete(oldest);
      this.passedBytes -= oldest.chunk.bytes;
      // The reader that needs it will pass it again.
      if (!isStillNeeded(oldest.chunk)) oldest.owner.remove(oldest);
    }
  }

  /** @internal */
  release(slot: Slot): void {
    if (this.slots.delete(slot)) this.heldBytes -= slot.chunk.bytes;
    if (this.passed.delete(slot)) this.passedBytes -= slot.chunk.bytes;
    slot.chunk = RELEASED;
  }
}

/** The cached chunks of one partition. */
export class PartitionChunks {
  /** Sorted by `from`. */
  private slots: Slot[] = [];

  constructor(private readonly cache: ChunkCache) {}

  /** Returns the chunk that contains `offset`. */
  find(offset: number): Chunk | undefined {
    const slot = this.slots[this.lastFrom(offset)];
    if (slot === undefined || slot.chunk.next <= offset) return undefined;
    if (this.cache.isExpired(slot)) {
      this.remove(slot);
      return undefined;
    }
    this.cache.touch(slot);
    return slot.chunk;
  }

  add(chunk: Chunk): void {
    if (chunk.next <= chunk.from) return;
    const at = this.lastFrom(chunk.from);
    const known = this.slots[at];
    const slot = { chunk, owner: this, addedAt: this.cache.now() };
    if (known?.chunk.from === chunk.from) {
      if (known.chunk.next >= chunk.next) return;
      this.cache.release(known);
      this.slots[at] = slot;
    } else this.slots.splice(at + 1, 0, slot);
    this.cache.touch(slot);
  }

  /** A reader has read the chunk to its end. @param isNeeded is asked later, before it leaves */
  pass(chunk: Chunk, isNeeded: (chunk: Chunk) => boolean): void {
    const slot = this.slots[this.lastFrom(chunk.from)];
    if (slot?.chunk === chunk) this.cache.pass(slot, isNeeded);
  }

  /** Size of the chunks that begin at or after `offset`. */
  bytesAfter(offset: number): number {
    let bytes = 0;
    for (let at = this.slots.length - 1; at >= 0; at -= 1) {
      const chunk = this.slots[at]?.chunk;
      if (chunk === undefined || chunk.from < offset) break;
      bytes += chunk.bytes;
    }
    return bytes;
  }

  clear(): void {
    for (const slot of this.slots) this.cache.release(slot);
    this.slots = [];
  }

  /** @internal */
  remove(slot: Slot): void {
    const at = this.lastFrom(slot.chunk.from);
    if (this.slots[at] === slot) this.slots.splice(at, 1);
    this.cache.release(slot);
  }

  /** Index of the last chunk with `from` <= `offset`; -1: none. */
  private lastFrom(offset: number): number {
    return lowerBound(this.slots, ({ chunk }) => chunk.from > offset) - 1;
  }
}
