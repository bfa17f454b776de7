import { endOffsetOf } from '@millrace/kafka-protocol/records/batches.js';
import { Serial } from '../concurrency/serial.js';
import { Appender } from './appender.js';
import { writeCheckpoint } from './checkpoint.js';
import { EpochCheckpoint } from './epoch-checkpoint.js';
import { applyRetention, cleanLog } from './log-cleaner.js';
import { LogDurability } from './log-durability.js';
import { LogReader } from './log-reader.js';
import { type Cleaning, type LogState } from './log-state.js';
import {
  type AppendOptions,
  type AppendResult,
  type CleanResult,
  type CommittedRead,
  type EpochEnd,
  type OffsetAtTime,
  type PartitionLogOptions,
  type ProducerDescription,
  type ReadOptions,
} from './log-types.js';
import { recover } from './recovery.js';
import { SegmentList } from './segment-list.js';
import { type Segment } from './segment.js';
import { StorageRuntime } from './storage-runtime.js';
import { LogClosed, OffsetOutOfRange } from './storage.errors.js';
import { UnreadBytes } from './unread-bytes.js';

/**
 * Called with the bytes that have become readable, with 0 when the start or the end of the log has
 * moved otherwise, and at last when the log closes.
 */
export type AppendListener = (bytes: number, isClosed: boolean) => void;

/** After this many bytes, a checkpoint shortens the next recovery. */
const CHECKPOINT_BYTES = 64 * 1024 * 1024;

/**
 * One partition's record batches in segment files with indexes, as in Apache Kafka. Reads continue
 * during appends and cleaning.
 */
export class PartitionLog {
  private readonly appender: Appender;
  private readonly reader: LogReader;
  private readonly durability: LogDurability;
  /** Runs checkpoints, cleaning and truncation one at a time. */
  private readonly maintenance = new Serial();
  private readonly listeners = new Set<AppendListener>();
  private readonly unread = new UnreadBytes();
  private bytesSinceCheckpoint = 0;
  /** The start offset in the latest checkpoint. */
  private storedStart: number;
  private closed = false;

  private constructor(
    private readonly state: LogState,
    { fsync, fsyncIntervalMs = 1_000 }: PartitionLogOptions,
  ) {
    this.appender = new Appender(state, (segment) => this.onRoll(segment));
    this.reader = new LogReader(state);
    this.storedStart = state.startOffset;
    const { maintenance } = this;
    const onReadable = (): void => this.notify();
    this.durability = new LogDurability(state, { fsync, fsyncIntervalMs, maintenance, onReadable });
  }

  /**
   * Opens or creates the log. After a crash, it is truncated at the first damaged batch.
   * @throws what the file system throws if the directory cannot be used
   */
  static async open(options: PartitionLogOptions): Promise<PartitionLog> {
    const { directory, config, leaderEpoch, clock = Date.now } = options;
    const runtime = options.runtime ?? new StorageRuntime();
    const epochs = new EpochCheckpoint(directory, runtime.files);
    const base = { directory, runtime, epochs, leaderEpoch, clock };
    const mayBeCompacted = config().cleanupPolicy !== 'delete';
    const { segments, changed, ...recovered } = await recover({ ...base, mayBeCompacted });
    const tail = runtime.tails.tail();
    const state: LogState = {
      ...base,
      ...recovered,
      config,
      segments: new SegmentList(segments),
      tail,
    };
    const log = new PartitionLog(state, options);
    if (changed) {
      for (const segment of segments) log.durability.changed(segment);
      await log.maintenance.run(() => log.checkpointIfPossible());
    }
    return log;
  }

  /** First offset in the log. */
  get startOffset(): number {
    return this.state.startOffset;
  }

  /** Log end offset: the offset of the next record. */
  get endOffset(): number {
    return this.state.endOffset;
  }

  /** First offset that cannot be read yet: with `always` the durable end, otherwise the log end. */
  get highWatermark(): number {
    return this.durability.highWatermark;
  }

  /** First offset of the earliest open transaction, otherwise the high watermark. */
  get lastStableOffset(): number {
    return this.state.history.lastStableOffset(this.highWatermark);
  }

  /** The epoch of new batches. */
  get leaderEpoch(): number {
    return this.state.leaderEpoch;
  }

  /** Whether reads and writes are rejected. */
  get isClosed(): boolean {
    return this.closed;
  }

  /** Bytes of all segments, without indexes. */
  get sizeBytes(): number {
    return this.state.segments.sizeBytes;
  }

  /**
   * Appends complete batches, and sets their offsets, leader epoch and (LogAppendTime) timestamps
   * in place: do not use the buffer afterwards. Resolves when the append is as durable as the fsync
   * mode requires. If a producer repeats a batch, returns the first offsets.
   * @throws CorruptRecords, InvalidRecords, MessageTooLarge, OutOfOrderSequence, ProducerFenced,
   *   InvalidTransactionState: nothing was written
   * @throws LogStorageFailed: the same append may succeed later. The log removes the failed one,
   *   unless the process ends before that
   */
  async append(batches: Buffer, options: AppendOptions = {}): Promise<AppendResult> {
    this.assertOpen();
    this.durability.assertHealthy();
    const result = this.appender.append(batches, options);
    if (!result.duplicate) this.onWritten(batches.length);
    await this.durability.acknowledge(result.lastOffset + 1);
    return result;
  }

  /**
   * Complete batches of one segment from the one with `offset`, at most `maxBytes` but at least
   * one. Empty at the high watermark. Do not change the bytes, which other readers may share.
   * @throws OffsetOutOfRange
   */
  read(offset: number, maxBytes: number, options: ReadOptions = {}): Promise<Buffer> {
    return this.readBelow(this.highWatermark, offset, maxBytes, options);
  }

  /** The same up to the last stable offset, with aborted transactions. @throws OffsetOutOfRange */
  async readCommitted(
    offset: number,
    maxBytes: number,
    options: ReadOptions = {},
  ): Promise<CommittedRead> {
    // From before the read: retention may remove transactions that are still needed for it.
    const { search } = this.state.history.aborted;
    const records = await this.readBelow(this.lastStableOffset, offset, maxBytes, options);
    return { records, abortedTransactions: search(offset, endOffsetOf(records, offset)) };
  }

  private async readBelow(
    bound: number,
    offset: number,
    maxBytes: number,
    options: ReadOptions,
  ): Promise<Buffer> {
    this.assertOpen();
    const { startOffset, endOffset } = this.state;
    if (offset < startOffset || offset > endOffset) {
      throw new OffsetOutOfRange(offset, startOffset, endOffset);
    }
    if (offset >= bound) return Buffer.alloc(0);
    return await this.reader.read(offset, bound, maxBytes, options.atLeastOneBatch !== false);
  }

  /** The first record with this timestamp (Unix ms) or a later one, also in compressed batches. */
  offsetForTimestamp(timestamp: number): Promise<OffsetAtTime | undefined> {
    return this.reader.findTimestamp(timestamp, this.highWatermark);
  }

  /** The first record with the largest timestamp. */
  maxTimestamp(): Promise<OffsetAtTime | undefined> {
    return this.reader.maxTimestamp(this.highWatermark);
  }

  /** OffsetForLeaderEpoch: where an epoch ended; undefined for a future epoch. */
  epochEnd(epoch: number): EpochEnd | undefined {
    const { epochs, leaderEpoch, endOffset } = this.state;
    return epochs.end(epoch, leaderEpoch, endOffset);
  }

  /** The idempotent producers that the log remembers. */
  producers(): readonly ProducerDescription[] {
    return this.state.history.producers.describe();
  }

  /** One of them by its id. */
  producer(producerId: number): ProducerDescription | undefined {
    return this.state.history.producers.describeOne(producerId);
  }

  /**
   * Makes `offset` the log's start permanently. Cleaning removes whole segments before it.
   * @returns the log's start
   * @throws OffsetOutOfRange after the high watermark
   * @throws what the file system throws if the new start cannot be stored; it does not change then
   */
  deleteRecordsBefore(offset: number): Promise<number> {
    return this.maintenance.run(async () => {
      this.assertOpen();
      const { state, highWatermark } = this;
      if (offset < 0 || offset > highWatermark) {
        throw new OffsetOutOfRange(offset, state.startOffset, highWatermark);
      }
      const former = state.startOffset;
      if (offset <= former && this.storedStart >= offset) return former;
      state.startOffset = Math.max(former, offset);
      try {
        await this.checkpoint();
      } catch (error) {
        // Removing whole segments frees space on a full disk, and needs no checkpoint.
        const cleaned = await applyRetention(this.cleaning(state.clock())).catch(() => undefined);
        if (cleaned !== undefined && cleaned.deleteCount > 0) return state.startOffset;
        state.startOffset = Math.max(former, state.segments.first.baseOffset);
        throw error;
      } finally {
        this.notifyOfStart(former);
      }
      return state.startOffset;
    });
  }

  /** Removes every batch that ends at or after `offset`. */
  truncate(offset: number): Promise<void> {
    return this.maintenance.run(async () => {
      this.assertOpen();
      await this.durability.truncate(offset);
      await this.checkpoint();
    });
  }

  /** Calls back when the readable offsets change and when the log closes. Returns its removal. */
  onAppend(listener: AppendListener): () => void {
    this.listeners.add(listener);
    return () => {
      this.listeners.delete(listener);
    };
  }

  /** Brings everything written so far to the disk. */
  async flush(): Promise<void> {
    this.assertOpen();
    await this.durability.flush();
  }

  /** Runs retention and compaction once, for the given time (Unix ms). */
  cleanOnce(now: number = this.state.clock()): Promise<CleanResult> {
    return this.maintenance.run(async () => {
      this.assertOpen();
      const { startOffset } = this;
      try {
        return await cleanLog(this.cleaning(now));
      } finally {
        this.notifyOfStart(startOffset);
        // Readers have loaded them. Without appends there is no checkpoint, which would free them.
        for (const segment of this.state.segments.all.slice(0, -1)) segment.unloadIndexes();
      }
    });
  }

  /** Brings everything to the disk, and marks the log as cleanly closed. */
  async close(): Promise<void> {
    if (this.closed) return;
    this.closed = true;
    await this.stop();
    await this.maintenance.run(async () => {
      try {
        if (!this.durability.hasFailed) await this.checkpointIfPossible();
      } finally {
        this.release();
      }
    });
  }

  /** Closes the log and removes its directory. */
  async delete(): Promise<void> {
    this.closed = true;
    await this.stop();
    await this.maintenance.run(async () => {
      this.release();
      this.state.runtime.files.removeDirectory(this.state.directory);
    });
  }

  private async stop(): Promise<void> {
    await this.durability.stop();
    for (const listener of this.listeners) listener(0, true);
    this.listeners.clear();
  }

  private cleaning(now: number): Cleaning {
    return {
      state: this.state,
      now,
      highWatermark: this.highWatermark,
      lastStableOffset: this.lastStableOffset,
      durable: this.durability.isWanted,
      roll: () => this.appender.roll(),
      checkpoint: () => this.checkpoint(),
      isClosed: () => this.closed,
    };
  }

  private release(): void {
    this.state.tail.clear();
    this.state.history.producers.clear();
    for (const segment of this.state.segments.all) segment.close();
  }

  private assertOpen(): void {
    if (this.closed) throw new LogClosed('the log is closed');
  }

  private onWritten(bytes: number): void {
    this.unread.wrote(this.state.endOffset, bytes);
    this.durability.appended();
    this.bytesSinceCheckpoint += bytes;
    if (this.bytesSinceCheckpoint >= CHECKPOINT_BYTES) this.checkpointSoon();
  }

  private onRoll(segment: Segment): void {
    this.durability.changed(segment);
    this.checkpointSoon();
  }

  private notify(): void {
    this.state.history.prune(this.highWatermark);
    const bytes = this.unread.readableTo(this.highWatermark);
    for (const listener of this.listeners) listener(bytes, false);
  }

  private notifyOfStart(former: number): void {
    if (this.startOffset !== former) this.notify();
  }

  private checkpointSoon(): void {
    this.bytesSinceCheckpoint = 0;
    this.maintenance
      .run(async () => {
        if (!this.closed && !this.durability.hasFailed) await this.checkpointIfPossible();
      })
      // The data will be synced again: `durability` knows about the failure.
      .catch(() => undefined);
  }

  /**
   * Ignores a failed checkpoint, because a full disk must not prevent opening or closing a log.
   * Recovery then has to check more.
   */
  private async checkpointIfPossible(): Promise<void> {
    const { durability } = this;
    if (durability.isWanted) await durability.syncNow();
    await this.checkpoint().catch(() => undefined);
  }

  private async checkpoint(): Promise<void> {
    const { durability, state } = this;
    const { startOffset } = state;
    const sync = durability.isWanted ? () => durability.syncNow() : undefined;
    await writeCheckpoint(state, sync);
    this.storedStart = startOffset;
  }
}
