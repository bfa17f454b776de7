import { type BatchView } from '@millrace/kafka-protocol/records/batches.js';
import { lowerBound } from './lower-bound.js';

/** Approximate memory of a cached batch besides its bytes. */
const OVERHEAD_BYTES = 256;

/** A batch in memory. */
interface CachedBatch {
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly bytes: Buffer;
}

const DROPPED: CachedBatch = { baseOffset: -1, lastOffset: -1, bytes: Buffer.alloc(0) };

/**
 * The latest appends to all logs, within one memory limit. Consumers that keep up read no files.
 */
export class TailCache {
  private queue: { readonly tail: LogTail; readonly bytes: number }[] = [];
  private head = 0;
  private held = 0;

  constructor(private readonly maxBytes: number) {}

  /** The cached end of one log. */
  tail(): LogTail {
    return new LogTail(this);
  }

  /** Called by LogTail. Counts a batch, and drops the oldest of all logs beyond the limit. */
  added(tail: LogTail, bytes: number): void {
    this.queue.push({ tail, bytes });
    this.held += bytes;
    while (this.held > this.maxBytes && this.head < this.queue.length) {
      const oldest = this.queue[this.head++]!;
      this.held -= oldest.bytes;
      oldest.tail.dropOldest();
    }
    if (this.head > 1024 && this.head * 2 > this.queue.length) {
      this.queue = this.queue.slice(this.head);
      this.head = 0;
    }
  }
}

/** The latest batches of one log, without a gap up to its end. */
export class LogTail {
  private batches: CachedBatch[] = [];
  private head = 0;
  /** Cleared batches that the cache's queue still contains. */
  private cleared = 0;

  constructor(private readonly cache: TailCache) {}

  push(batch: BatchView): void {
    const { baseOffset, lastOffset } = batch.header;
    const bytes = ownBytes(batch.bytes);
    this.batches.push({ baseOffset, lastOffset, bytes });
    this.cache.added(this, bytes.length + OVERHEAD_BYTES);
  }

  dropOldest(): void {
    if (this.cleared > 0) {
      this.cleared--;
      return;
    }
    // The list is cut only now and then. Until then, it would keep up to 64 large batches in memory.
    this.batches[this.head++] = DROPPED;
    if (this.head > 64 && this.head * 2 > this.batches.length) {
      this.batches = this.batches.slice(this.head);
      this.head = 0;
    }
  }

  /** Removes everything, because the content of the files has changed. */
  clear(): void {
    this.cleared += this.batches.length - this.head;
    this.batches = [];
    this.head = 0;
  }

  /** Complete batches from the one with `offset`, before `bound`; undefined if it is not cached. */
  read(offset: number, bound: number, maxBytes: number, atLeastOne: boolean): Buffer | undefined {
    const first = this.batches[this.head];
    if (first === undefined || offset < first.baseOffset) return undefined;
    const found: Buffer[] = [];
    let total = 0;
    for (let at = this.indexOf(offset); at < this.batches.length; at++) {
      const { baseOffset, bytes } = this.batches[at]!;
      if (baseOffset >= bound) break;
      if (total + bytes.length > maxBytes && !(atLeastOne && found.length === 0)) break;
      found.push(bytes);
      total += bytes.length;
    }
    return found.length === 1 ? found[0] : Buffer.concat(found, total);
  }

  /** Index of the first batch that ends at or after the offset. */
  private indexOf(offset: number): number {
    const { batches, head } = this;
    const isFrom = (at: number): boolean => batches[head + at]!.lastOffset >= offset;
    return head + lowerBound(batches.length - head, isFrom);
  }
}

/** Copies a slice that would retain a larger network buffer. */
function ownBytes(bytes: Buffer): Buffer {
  return bytes.buffer.byteLength > 2 * bytes.length + OVERHEAD_BYTES ? Buffer.from(bytes) : bytes;
}
