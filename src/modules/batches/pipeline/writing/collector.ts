import type { LogSlice } from '#kafka/client/event-log.js';
import {
  PartitionLoop,
  type LoopOwner,
  type PositionLost,
  type ReadFrom,
} from '#kafka/client/partition-loop.js';
import { SLICE_BYTES } from '#kafka/client/read-range.js';
import type { Permit } from '#lib/async/semaphore.js';
import { sleep } from '#lib/async/wait.js';
import { messageOf } from '#lib/errors/message-of.js';
import { BatchBuilder } from './batch-builder.js';
import type { OwnedPartition } from './owned-partition.js';
import { WriterTimers } from './writer-timers.js';

const PERMIT_MS = 500;
/** Some timers follow the wall clock, which may jump. */
const LONGEST_WAIT_MS = 600_000;
/** The topic's retention may be lowered while a batch is open. */
const LONGEST_OPEN_WAIT_MS = 5_000;

/** Follows a partition from its stored position. It reads nothing while it writes a file. */
export class Collector implements LoopOwner {
  /** Why the last read has failed. */
  readError: string | undefined;
  private readonly loop: PartitionLoop;
  private readonly builder: BatchBuilder;
  private readonly timers: WriterTimers;
  private slice: LogSlice | undefined;
  private atEnd = false;
  private permit: Permit | undefined;
  private lost: PositionLost | undefined;
  private failure: { readonly error: unknown } | undefined;

  /** @param onProgress called after a file, and whenever all events of the log are collected */
  constructor(
    private readonly owned: OwnedPartition,
    private readonly onProgress: () => Promise<void>,
  ) {
    this.loop = new PartitionLoop(owned.services.eventLog, this, owned.progress.position);
    this.builder = new BatchBuilder(owned, () => this.loop.restart());
    this.timers = new WriterTimers(owned, this.builder);
  }

  /**
   * Collects and writes files.
   * @returns the error if the log has lost the position, after all that was read is written;
   *   undefined after `stop`
   * @throws Fenced, or an error of the store, the spool or the destination
   */
  async run(): Promise<PositionLost | undefined> {
    try {
      await this.loop.run();
      this.permit?.release();
      if (this.failure !== undefined) throw this.failure.error;
      if (this.lost === undefined) return undefined;
      await this.builder.close();
      await this.timers.save();
      return this.lost;
    } finally {
      this.loop.close();
      await this.builder.discard();
    }
  }

  /** Ends `run`, and drops the open batch. */
  stop(): void {
    this.loop.close();
  }

  /** Writes all events that the log has now, and then counts the partition for the operations. */
  flush(operationIds: readonly string[]): void {
    if (this.timers.flush(operationIds)) this.loop.restart();
  }

  get next(): ReadFrom {
    const { services, partition } = this.owned;
    const { topicId, offset } = this.builder.position;
    const waitMs = Math.min(this.dueInMs, this.builder.isOpen ? LONGEST_OPEN_WAIT_MS : Infinity);
    // An empty slice shows that the end is reached, so the permit can go to another partition.
    const limits = { maxBytes: SLICE_BYTES, maxWaitMs: this.atEnd && !this.readError ? waitMs : 0 };
    return { topic: services.subscription.topic, partition, topicId, offset, ...limits };
  }

  async ready(signal: AbortSignal): Promise<boolean> {
    const { rangeFrom } = this.owned.progress;
    let isHeld: boolean;
    try {
      isHeld = !(await this.addSlice());
      if (isHeld) this.atEnd = false;
      await this.timers.run();
      if (this.atEnd || this.owned.progress.rangeFrom !== rangeFrom) await this.onProgress();
    } catch (error) {
      this.failure = { error };
      return false;
    }
    if (isHeld) await this.awaitRegistry(signal);
    await (this.atEnd
      ? sleep(this.owned.services.times.lingerMs, signal)
      : this.awaitPermit(signal));
    return true;
  }

  take(slice: LogSlice): void {
    this.readError = undefined;
    this.slice = slice;
    this.atEnd = slice.nextOffset >= slice.endOffset;
    if (this.atEnd) this.permit?.release();
  }

  onLost(error: PositionLost): boolean {
    this.lost = error;
    this.loop.close();
    return true;
  }

  onFailure(error: unknown, failures: number): void {
    this.permit?.release();
    this.readError = messageOf(error);
    if (failures === 1) this.owned.services.warn(`Reading will be retried: ${this.readError}`);
  }

  private get dueInMs(): number {
    return Math.min(Math.max(0, Math.ceil(this.timers.dueInMs)), LONGEST_WAIT_MS);
  }

  private async addSlice(): Promise<boolean> {
    const { slice } = this;
    this.slice = undefined;
    return slice === undefined || this.builder.add(slice);
  }

  /** Reads the rest of the slice again later. Meanwhile the open batch closes by its timer. */
  private async awaitRegistry(signal: AbortSignal): Promise<void> {
    this.permit?.release();
    await this.loop.release();
    await sleep(this.owned.services.times.registryRetryMs, signal);
  }

  private async awaitPermit(signal: AbortSignal): Promise<void> {
    if (this.permit?.isReleased === false) return;
    const { semaphore } = this.owned.services;
    // A waiting reader would keep the records that it has fetched ahead in memory.
    if (semaphore.hasWaiters) await this.loop.release();
    const timer = setTimeout(() => this.loop.restart(), this.dueInMs);
    this.permit = await semaphore.acquire(PERMIT_MS, signal);
    clearTimeout(timer);
  }
}
