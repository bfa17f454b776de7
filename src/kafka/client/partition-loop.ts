import { setImmediate as yieldToOthers } from 'node:timers/promises';
import { backOffMs } from '#lib/async/back-off.js';
import { sleep } from '#lib/async/wait.js';
import type { EventLog, LogAdmin, LogSlice, PartitionReader } from './event-log.js';
import { LogOffsetOutOfRange, LogTopicGone, LogUnreadable } from './log.errors.js';

const BACK_OFF = { firstMs: 50, longestMs: 2_000 };

/** Where and how to read next. */
export type ReadFrom = Parameters<EventLog['read']>[0] & {
  /** An empty slice arrives after this time. Default: none does. */
  readonly maxWaitMs?: number;
  /** The position's leader epoch. Default: that of the records which the loop has read. */
  readonly leaderEpoch?: number | undefined;
};

/** The records at the position are gone, unreadable, or others than before. */
export type PositionLost = LogTopicGone | LogOffsetOutOfRange | LogUnreadable;

/** Decides what a partition loop reads, and uses it. */
export interface LoopOwner {
  /** The present position. The loop follows it wherever it jumps. */
  readonly next: ReadFrom;
  /** Resolves when the loop may read the next slice. `false` ends the loop. */
  ready(signal: AbortSignal): Promise<boolean>;
  /** Resolves when a slice may be used. The loop drops the slice if the position jumps meanwhile. */
  beforeTake?(slice: LogSlice): Promise<void>;
  /** Uses a slice and moves the position past it. */
  take(slice: LogSlice): void;
  /**
   * Chooses a new position.
   * @param signal aborted if the position jumps meanwhile
   * @returns whether to read on at once; otherwise, the loop reports the error and waits
   */
  onLost(error: PositionLost, signal: AbortSignal): boolean | Promise<boolean>;
  /** Reading failed and will be retried. @param failures in a row, from 1 */
  onFailure(error: unknown, failures: number): void;
}

/** The log, as the loop uses it. */
export interface LoopLog extends Pick<EventLog, 'read'> {
  readonly admin: Pick<LogAdmin, 'epochEnd'>;
}

type LogOffset = Pick<ReadFrom, 'offset' | 'topicId'>;

/** How far a partition was read, and the newest leader epoch before that; -1: unknown. */
export interface ReadSoFar extends LogOffset {
  readonly leaderEpoch: number;
}

const isSameOffset = (one: LogOffset, other: LogOffset): boolean =>
  one.offset === other.offset && one.topicId === other.topicId;

const newestEpochOf = ({ leaderEpoch, currentEpoch = -1 }: LogSlice): number =>
  leaderEpoch < 0 ? currentEpoch : leaderEpoch;

const isLoss = (error: unknown): error is PositionLost =>
  error instanceof LogTopicGone ||
  error instanceof LogOffsetOutOfRange ||
  error instanceof LogUnreadable;

/**
 * Reads a partition for its owner. It opens the log again after a failure, with growing pauses, and
 * detects a truncated log even if the log has grown past the position since.
 */
export class PartitionLoop {
  private reader: PartitionReader | undefined;
  /** The position of `reader`. */
  private readerAt: LogOffset | undefined;
  /** Aborted when the position jumps, so a late response for the former one is ignored. */
  private round = new AbortController();
  private ended = false;
  private running: Promise<void> | undefined;

  /**
   * @param taken what was read before, by this loop or by a former one
   * @param knownUntil the owner knows results of the records before this offset, and will not use
   *   them again
   */
  constructor(
    private readonly log: LoopLog,
    private readonly owner: LoopOwner,
    private taken: ReadSoFar = { offset: 0, topicId: undefined, leaderEpoch: -1 },
    private readonly knownUntil = 0,
  ) {}

  /** Whether `close` was called. */
  get isClosed(): boolean {
    return this.ended;
  }

  get isRunning(): boolean {
    return this.running !== undefined;
  }

  /**
   * The newest leader epoch of the records before an offset; -1: unknown. After a gap it is unknown,
   * because the epoch may have ended in the gap.
   */
  leaderEpochAt({ topicId, offset }: LogOffset): number {
    const { taken } = this;
    return topicId === taken.topicId && offset <= taken.offset ? taken.leaderEpoch : -1;
  }

  /** Reads until the owner or `close` ends it. A running loop continues. Never rejects. */
  run(): Promise<void> {
    this.running ??= this.readOn().finally(() => {
      this.running = undefined;
    });
    return this.running;
  }

  /** Abandons the present read, because the position has jumped. */
  restart(): void {
    this.round.abort();
    this.round = new AbortController();
    void this.release();
  }

  /** Closes the reader. The next read opens another one. */
  async release(): Promise<void> {
    const { reader } = this;
    this.reader = undefined;
    await reader?.close();
  }

  /** Ends the loop for good. */
  close(): void {
    this.ended = true;
    this.restart();
  }

  private async readOn(): Promise<void> {
    let failures = 0;
    for (let again = false; !this.ended; again = true) {
      const { signal } = this.round;
      try {
        if (!(await this.owner.ready(signal))) return;
        if (again) await yieldToOthers();
        if (!signal.aborted) await this.readOnce(signal);
        failures = 0;
      } catch (error) {
        await this.release();
        if (signal.aborted) continue;
        failures += 1;
        this.owner.onFailure(error, failures);
        await sleep(backOffMs(failures, BACK_OFF), signal);
      }
    }
  }

  private async readOnce(signal: AbortSignal): Promise<void> {
    const from = this.owner.next;
    const stands = (): boolean => !signal.aborted && isSameOffset(this.owner.next, from);
    let slice: LogSlice;
    try {
      slice = await this.fetch(from, signal);
    } catch (error) {
      await this.release();
      // An error of a former position says nothing about the present one.
      if (!stands() || (isLoss(error) && (await this.recover(error, signal)))) return;
      throw error;
    }
    if (this.owner.beforeTake !== undefined) await this.owner.beforeTake(slice);
    if (!stands()) return;
    this.note(from, slice);
    this.owner.take(slice);
  }

  private async recover(error: PositionLost, signal: AbortSignal): Promise<boolean> {
    const readsOn = await this.owner.onLost(error, signal);
    if (error instanceof LogOffsetOutOfRange && error.leaderEpoch !== undefined) {
      const { topicId, offset } = this.owner.next;
      const { startOffset, endOffset } = error.bounds;
      if (offset === startOffset || offset === endOffset)
        this.taken = { topicId, offset, leaderEpoch: error.leaderEpoch };
    }
    return readsOn;
  }

  private epochOf(from: ReadFrom): number {
    return from.leaderEpoch ?? this.leaderEpochAt(from);
  }

  /** Without a batch, the leader's own epoch serves: no record before the offset has a newer one. */
  private note(from: ReadFrom, slice: LogSlice): void {
    const { nextOffset: offset, currentEpoch = Infinity } = slice;
    const found = newestEpochOf(slice);
    const isUnknown = found < 0 && offset > from.offset;
    const newest = isUnknown ? -1 : Math.max(this.epochOf(from), found);
    // An epoch from before a restore would make the records of the present leader look truncated.
    this.taken = { topicId: from.topicId, offset, leaderEpoch: Math.min(newest, currentEpoch) };
  }

  private async fetch(from: ReadFrom, signal: AbortSignal): Promise<LogSlice> {
    const isNew = !this.isOpenAt(from);
    const reader = isNew ? await this.open(from) : this.reader!;
    // A position at the end of the log must be checked too, so its first read does not wait.
    const isUnchecked = isNew && this.epochOf(from) >= 0;
    const maxWaitMs = isUnchecked ? 0 : (from.maxWaitMs ?? Infinity);
    let slice: LogSlice;
    try {
      slice = await reader.next({ signal, maxWaitMs });
    } catch (error) {
      // A truncated log may have grown again, although not up to the position.
      if (error instanceof LogOffsetOutOfRange && from.offset > error.bounds.endOffset)
        await this.rejectTruncated(from, error.bounds.startOffset, error.bounds.endOffset);
      throw error;
    }
    this.readerAt = { topicId: from.topicId, offset: slice.nextOffset };
    const former = this.epochOf(from);
    if (newestEpochOf(slice) > former || (slice.currentEpoch ?? former) < former)
      await this.rejectTruncated(from, slice.startOffset);
    return slice;
  }

  private isOpenAt(from: ReadFrom): boolean {
    const { reader, readerAt } = this;
    return reader !== undefined && readerAt !== undefined && isSameOffset(readerAt, from);
  }

  private async open(from: ReadFrom): Promise<PartitionReader> {
    await this.release();
    this.readerAt = from;
    return (this.reader = this.log.read(from));
  }

  /**
   * Detects a log that was truncated below the position and has grown again, so its offsets name
   * other records. Only a new leader truncates a log, and then the former epoch ends before the
   * position (KIP-320). So the loop asks Kafka once for each new leader.
   * @throws LogOffsetOutOfRange like a read before the log grew again
   */
  private async rejectTruncated(
    from: ReadFrom,
    startOffset: number,
    logEnd = Infinity,
  ): Promise<void> {
    const { topic, partition } = from;
    const known = Math.max(from.offset, this.knownUntil);
    const former = this.epochOf(from);
    if (former < 0) return;
    const ended = await this.log.admin.epochEnd(topic, partition, former);
    if (ended === undefined) return;
    // If the log starts after the end of the epoch, events have expired. That is no truncation.
    const endOffset = Math.max(startOffset, Math.min(ended.endOffset, logEnd));
    if (endOffset >= known) return;
    throw new LogOffsetOutOfRange({ requested: known, startOffset, endOffset }, ended.leaderEpoch);
  }
}
