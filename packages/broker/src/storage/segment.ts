import { type BatchView } from '@millrace/kafka-protocol/records/batches.js';
import { walkBatches } from './batch-walk.js';
import { type FileLease, type PooledFile } from './file-pool.js';
import { type SegmentFacts } from './segment-facts.js';
import { segmentPath } from './segment-files.js';
import { SegmentIndexes } from './segment-indexes.js';
import { type StorageRuntime } from './storage-runtime.js';
import { LogStorageFailed } from './storage.errors.js';

/** A file of batches with its indexes, which are loaded or rebuilt at their first use. */
export class Segment {
  readonly baseOffset: number;
  sizeBytes: number;
  maxTimestamp: number;
  maxTimestampOffset: number;
  createdAt: number;
  private readonly file: PooledFile;
  private indexes: SegmentIndexes | undefined;
  /** Whether a failed write may have left bytes after the end. */
  private dirtyEnd = false;

  constructor(
    readonly directory: string,
    facts: SegmentFacts,
    private readonly runtime: StorageRuntime,
  ) {
    this.baseOffset = facts.baseOffset;
    this.sizeBytes = facts.sizeBytes;
    this.maxTimestamp = facts.maxTimestamp;
    this.maxTimestampOffset = facts.maxTimestampOffset;
    this.createdAt = facts.createdAt;
    this.file = runtime.pool.file(segmentPath(directory, facts.baseOffset, 'log'));
  }

  /** Creates a new, empty segment. */
  static create(
    directory: string,
    baseOffset: number,
    now: number,
    runtime: StorageRuntime,
  ): Segment {
    const facts = {
      baseOffset,
      sizeBytes: 0,
      maxTimestamp: -1,
      maxTimestampOffset: -1,
      createdAt: now,
    };
    const segment = new Segment(directory, facts, runtime);
    runtime.files.truncate(segment.file.use(true), 0);
    segment.indexes = new SegmentIndexes();
    return segment;
  }

  get facts(): SegmentFacts {
    const { baseOffset, sizeBytes, maxTimestamp, maxTimestampOffset, createdAt } = this;
    return { baseOffset, sizeBytes, maxTimestamp, maxTimestampOffset, createdAt };
  }

  get hasIndexes(): boolean {
    return this.indexes !== undefined;
  }

  lease(): FileLease {
    return this.file.lease();
  }

  /**
   * Writes batches with their final offsets at the end. The indexes must be loaded.
   * @throws LogStorageFailed if the disk rejects them; nothing is stored then
   */
  append(bytes: Buffer, batches: readonly BatchView[]): void {
    const start = this.sizeBytes;
    try {
      if (this.dirtyEnd) this.truncateFile(start);
      this.dirtyEnd = true;
      this.runtime.files.write(this.file.use(), bytes, start);
      this.dirtyEnd = false;
    } catch (error) {
      this.truncateAfterFailure(start);
      throw new LogStorageFailed('the log could not be written', { cause: error });
    }
    for (const batch of batches) this.addBatch(batch, start + batch.position);
  }

  /** Updates size, timestamps and indexes for a batch at this position. */
  addBatch({ header }: BatchView, position: number): void {
    const { baseOffset, sizeBytes } = header;
    this.loaded().addBatch(baseOffset - this.baseOffset, position, sizeBytes, this.maxTimestamp);
    this.sizeBytes = position + sizeBytes;
    if (header.maxTimestamp > this.maxTimestamp) {
      this.maxTimestamp = header.maxTimestamp;
      this.maxTimestampOffset = header.lastOffset;
    }
  }

  /** A position at or before the batch with the offset. The indexes must be loaded. */
  positionFor(offset: number): number {
    return this.loaded().positionFor(offset - this.baseOffset);
  }

  /** An offset before which every record has an earlier timestamp. The indexes must be loaded. */
  offsetBefore(timestamp: number): number {
    return this.baseOffset + this.loaded().offsetBefore(timestamp);
  }

  /** The batches from a batch's position to the end. The file stays open meanwhile. */
  async *batches(from = 0, to = this.sizeBytes): AsyncGenerator<BatchView> {
    using lease = this.lease();
    yield* walkBatches(this.runtime.files, lease.fd, from, to);
  }

  /** Loads the indexes, or rebuilds them if they are missing or damaged. */
  async loadIndexes(): Promise<void> {
    if (this.indexes !== undefined) return;
    if (this.sizeBytes === 0) return this.startIndexes();
    if (this.loadStoredIndexes(this.sizeBytes)) return;
    const rebuilt = new Segment(this.directory, { ...this.facts, sizeBytes: 0 }, this.runtime);
    rebuilt.startIndexes();
    for await (const batch of this.batches()) rebuilt.addBatch(batch, batch.position);
    this.indexes ??= rebuilt.loaded();
  }

  /** Loads the stored indexes for `size` bytes and records before `endOffset`. False if damaged. */
  loadStoredIndexes(size: number, endOffset?: number): boolean {
    const indexes = SegmentIndexes.load(this.runtime.files, this.directory, this.baseOffset);
    indexes?.truncate(size, (endOffset ?? Infinity) - this.baseOffset);
    this.indexes = indexes;
    return indexes !== undefined;
  }

  /** Starts with empty indexes, to fill them from the first byte on. */
  startIndexes(): void {
    this.indexes = new SegmentIndexes();
    this.indexes.markUnstored();
    this.sizeBytes = 0;
    this.maxTimestamp = -1;
    this.maxTimestampOffset = -1;
  }

  /** Writes the index files if they are outdated. */
  storeIndexes(): void {
    this.indexes?.store(this.runtime.files, this.directory, this.baseOffset);
  }

  /** Frees the indexes' memory if their files are up to date. The next use loads them again. */
  unloadIndexes(): void {
    if (this.indexes?.isStored) this.indexes = undefined;
  }

  /** fdatasync. */
  async sync(): Promise<void> {
    using lease = this.lease();
    await this.runtime.files.sync(lease.fd);
  }

  /** Truncates the file, and rebuilds its indexes. */
  async truncate(size: number): Promise<void> {
    this.truncateFile(size);
    this.forgetStoredIndexes();
    this.startIndexes();
    for await (const batch of this.batches(0, size)) this.addBatch(batch, batch.position);
  }

  /** Removes what a failed write may have left after the end. */
  truncateDirtyEnd(): void {
    if (this.dirtyEnd) this.truncateFile(this.sizeBytes);
  }

  /** Truncates only the file. */
  truncateFile(size: number): void {
    this.runtime.files.truncate(this.file.use(), size);
    this.dirtyEnd = false;
  }

  /** Removes the index files, which may contain entries for removed records. */
  forgetStoredIndexes(): void {
    this.runtime.files.remove(this.path('index'));
    this.runtime.files.remove(this.path('timeindex'));
    this.indexes?.markUnstored();
  }

  /** Closes the file. Current readers can finish. */
  close(): void {
    this.file.abandon();
  }

  /** Removes the files. Current readers of the log file can finish. */
  remove(): void {
    this.close();
    for (const kind of ['log', 'index', 'timeindex'] as const) {
      this.runtime.files.remove(this.path(kind));
    }
  }

  private path(kind: 'log' | 'index' | 'timeindex'): string {
    return segmentPath(this.directory, this.baseOffset, kind);
  }

  /** If even this fails, the next append truncates the file first. */
  private truncateAfterFailure(size: number): void {
    try {
      this.truncateFile(size);
    } catch {
      this.dirtyEnd = true;
    }
  }

  private loaded(): SegmentIndexes {
    if (this.indexes === undefined) throw new LogStorageFailed('the indexes are not loaded');
    return this.indexes;
  }
}
