import { setTimeout as delay } from 'node:timers/promises';

import { unlessAborted } from '#lib/async/wait.js';
import { lowerBound } from '#lib/collections/lower-bound.js';
import type { LogRecord } from '#model/log/log-record.js';
import type { LogSlice, PartitionReader, PartitionReadOptions } from '../event-log.js';
import { LogUnavailable, LogUnreadable } from '../log.errors.js';
import type { Chunk } from './chunk-cache.js';
import { MISSING } from './fetched.js';
import type { ReaderPosition, SharedPartition } from './shared-partition.js';

/** The part of ReaderPool that its readers use. */
export interface ReaderHome {
  /** Returns the partition that all its readers share. @throws LogTopicGone, LogUnavailable */
  partitionOf(options: PartitionReadOptions): Promise<SharedPartition>;
  /** Starts to fetch new records of the partition as they arrive. */
  followTail(shared: SharedPartition): Promise<void>;
  leave(shared: SharedPartition, reader: ReaderPosition): void;
  onUnreadable(error: LogUnreadable): void;
}

/** A slice while it is filled. */
interface PartialSlice {
  readonly records: LogRecord[];
  bytes: number;
  leaderEpoch: number;
}

const SLICE_BYTES = 1024 * 1024;
const SLICE_RECORDS = 1_000;
const REJOIN_PAUSE_MS = 20;

/** Index of the first record at or after `offset`. */
const firstAt = (records: Chunk['records'], offset: number): number =>
  lowerBound(records, (record) => record.offset >= offset);

/** A reader of a shared partition. It stores only its own position. */
export class PulledReader implements PartitionReader, ReaderPosition {
  readonly topic: string;
  readonly partition: number;
  offset: number;
  private readonly maxBytes: number;
  private readonly maxRecords: number;
  private shared: SharedPartition | undefined;
  private opening: Promise<SharedPartition> | undefined;
  /** Ends a wait at the tail. */
  private wake = (): void => undefined;
  private closed = false;
  /** The leader's epoch at the last slice, or at the first wait. */
  private seenEpoch: number | undefined;

  constructor(
    private readonly options: PartitionReadOptions,
    private readonly home: ReaderHome,
  ) {
    this.topic = options.topic;
    this.partition = options.partition;
    this.offset = options.offset;
    this.maxBytes = options.maxBytes ?? SLICE_BYTES;
    this.maxRecords = options.maxRecords ?? SLICE_RECORDS;
  }

  async next(options: { signal?: AbortSignal; maxWaitMs?: number } = {}): Promise<LogSlice> {
    const { signal, maxWaitMs = Infinity } = options;
    signal?.throwIfAborted();
    const end = performance.now() + maxWaitMs;
    // A known range exists, even if it lies beyond the end that the last fetch has seen.
    let isKnown = this.options.range !== undefined;
    for (;;) {
      if (this.closed) throw new LogUnavailable('The reader is closed.');
      const shared = this.shared ?? (await unlessAborted(this.open(), signal));
      if (shared.gone !== undefined) throw shared.gone;
      const chunk = shared.chunks.find(this.offset);
      if (chunk !== undefined) {
        this.assertReadable(chunk);
        return this.slice(shared, chunk);
      }
      if (isKnown || shared.endOffset === undefined || this.offset < shared.endOffset) {
        isKnown = false;
        await unlessAborted(shared.load(this.offset, this.options.range), signal);
      } else if (performance.now() >= end || this.hasNewLeader(shared))
        return this.emptySlice(shared);
      else await this.waitAtTail(shared, end, signal);
    }
  }

  async close(): Promise<void> {
    this.closed = true;
    this.wake();
    if (this.shared !== undefined) this.home.leave(this.shared, this);
  }

  /** Continues if the caller aborts: the next call uses the result. */
  private async open(): Promise<SharedPartition> {
    this.opening ??= this.openOnce().finally(() => {
      this.opening = undefined;
    });
    return this.opening;
  }

  private async openOnce(): Promise<SharedPartition> {
    const shared = await this.home.partitionOf(this.options);
    if (this.closed) throw new LogUnavailable('The reader is closed.');
    shared.attach(this);
    this.shared = shared;
    return shared;
  }

  /** @throws LogUnreadable */
  private assertReadable({ unreadable, isCompacted = false, next: nextOffset }: Chunk): void {
    const isMissing = isCompacted && this.options.strict === true;
    const reason = unreadable ?? (isMissing ? MISSING : undefined);
    if (reason === undefined) return;
    const { topic, partition, offset } = this;
    const error = new LogUnreadable({ topic, partition, offset, nextOffset, reason });
    if (!isCompacted) this.home.onUnreadable(error);
    throw error;
  }

  /** The log of a new leader may end at this offset again, but with other records. */
  private hasNewLeader({ currentEpoch }: SharedPartition): boolean {
    this.seenEpoch ??= currentEpoch;
    return this.seenEpoch !== currentEpoch;
  }

  private emptySlice(shared: SharedPartition): LogSlice {
    this.seenEpoch = shared.currentEpoch;
    return {
      currentEpoch: this.offset === shared.endOffset ? shared.currentEpoch : undefined,
      records: [],
      leaderEpoch: -1,
      nextOffset: this.offset,
      endOffset: shared.endOffset ?? this.offset,
      startOffset: shared.startOffset,
    };
  }

  /**
   * Returns cached records, over as many chunks as fit. A slice ends where the leader epoch
   * changes, so that the caller can check whether the log was truncated there (KIP-320).
   */
  private slice(shared: SharedPartition, first: Chunk): LogSlice {
    const slice: PartialSlice = { records: [], bytes: 0, leaderEpoch: first.leaderEpoch };
    let end = shared.endOffset ?? 0;
    let chunk: Chunk | undefined = first;
    while (chunk?.leaderEpoch === first.leaderEpoch && chunk.unreadable === undefined) {
      end = Math.max(end, chunk.next);
      if (!this.takeFrom(chunk, slice)) break;
      shared.pass(chunk);
      chunk = shared.chunks.find(this.offset);
    }
    this.readAhead(shared);
    this.seenEpoch = shared.currentEpoch;
    return {
      currentEpoch: shared.currentEpoch,
      records: slice.records,
      leaderEpoch: slice.leaderEpoch,
      nextOffset: this.offset,
      endOffset: end,
      startOffset: shared.startOffset,
    };
  }

  /** Adds the chunk's records to the slice. @returns whether all of them fit */
  private takeFrom(chunk: Chunk, slice: PartialSlice): boolean {
    for (let at = firstAt(chunk.records, this.offset); at < chunk.records.length; at += 1) {
      const record = chunk.records[at]!;
      const bytes = slice.bytes + record.bytes;
      const isFull = slice.records.length >= this.maxRecords || bytes > this.maxBytes;
      if (isFull && slice.records.length > 0) return false;
      slice.records.push(record);
      slice.bytes = bytes;
      slice.leaderEpoch = record.leaderEpoch;
      this.offset = record.offset + 1;
    }
    slice.leaderEpoch = chunk.leaderEpoch;
    this.offset = chunk.next;
    return true;
  }

  /** Fetches the next records while the caller handles these. */
  private readAhead(shared: SharedPartition): void {
    if (shared.joined) void this.home.followTail(shared);
    if (this.options.range !== undefined) return;
    if (shared.endOffset === undefined || this.offset >= shared.endOffset) return;
    if (shared.chunks.find(this.offset) !== undefined || shared.joined) return;
    // If this fails, the next call of `next` fails too, and reports it.
    shared.load(this.offset).catch(() => undefined);
  }

  private async waitAtTail(
    shared: SharedPartition,
    end: number,
    signal: AbortSignal | undefined,
  ): Promise<void> {
    const rejoining = !shared.joined;
    const { promise: woken, resolve } = Promise.withResolvers<void>();
    const stop = shared.wait(resolve);
    this.wake = resolve;
    const timer = end === Infinity ? undefined : setTimeout(resolve, end - performance.now());
    shared.join(this.offset);
    try {
      await this.home.followTail(shared);
      await unlessAborted(woken, signal);
      // If the tail is lost again at once, the pause prevents a tight loop of requests.
      if (rejoining && !shared.joined) await unlessAborted(delay(REJOIN_PAUSE_MS), signal);
    } finally {
      clearTimeout(timer);
      stop();
    }
  }
}
