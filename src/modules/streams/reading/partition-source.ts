import type { EventLog, LogSlice } from '#kafka/client/event-log.js';
import { LogTopicGone, LogUnreadable } from '#kafka/client/log.errors.js';
import {
  PartitionLoop,
  type LoopOwner,
  type PositionLost,
  type ReadFrom,
} from '#kafka/client/partition-loop.js';
import { FRESH_MS } from '#kafka/client/read/chunk-cache.js';
import type { LogRecord } from '#model/log/log-record.js';
import {
  isSamePosition,
  type Gap,
  type LogState,
  type Position,
  type Reconciled,
} from '#model/log/position.js';
import { encodePosition, type CursorPosition } from '../domain/cursor.js';
import type { Beginning } from './starting-point.js';

/** The reader that a source belongs to. */
export interface SourceOwner {
  /** A slice arrived, or the source knows that there is none yet. */
  wake(): void;
  /** Reading failed and will be retried. Called once until it succeeds. */
  onFailure(partition: number, error: unknown): void;
  /**
   * The events at the position are gone or unreadable. Records the loss, and rejects to be called
   * again if it cannot.
   * @param log undefined: the topic with this id was deleted
   * @returns where to resume; undefined: the reader no longer has the partition
   */
  onLost(source: PartitionSource, log: LogState | undefined): Promise<Reconciled | undefined>;
  /** A gap was recorded, and the position is after it. */
  onGap(partition: number, gap: Gap): void;
}

/** Options of a source. */
export interface SourceOptions {
  readonly topic: string;
  readonly partition: number;
  readonly maxBytes: number;
  readonly maxRecords: number;
}

/**
 * One leased partition of a reader. It keeps at most one slice, and reads the next one when that is
 * used up.
 */
export class PartitionSource implements LoopOwner {
  /** The next offset to deliver. */
  position: Position;
  /**
   * The last known end of the log; undefined: it was not read yet. If the topic is deleted, this
   * shows how far it reached.
   */
  knownEnd: number | undefined;
  /** From this offset up to the position, no record was an event for the client. */
  skippedFrom: number;
  private slice: LogSlice | undefined;
  /** When the slice arrived, as `performance.now()`. */
  private sliceAt = 0;
  private index = 0;
  private encoded: { readonly position: Position; readonly text: string } | undefined;
  private currentEpoch: number;
  /** The position of a client whose cursor does not contain the partition. */
  private origin: Position;
  /** Cursors of earlier epochs may contain offsets that were truncated since. */
  private cutAt = 0;
  private readonly soughtEpoch: number;
  /** A changed filter does not turn the reader back further. */
  readonly notBefore: number;
  private readonly loop: PartitionLoop;

  constructor(
    log: EventLog,
    private readonly options: SourceOptions,
    epoch: number,
    { position, unnamed, soughtEpoch, notBefore }: Beginning,
    private readonly owner: SourceOwner,
  ) {
    this.currentEpoch = epoch;
    this.origin = unnamed;
    this.position = position;
    this.skippedFrom = position.offset;
    this.soughtEpoch = soughtEpoch;
    this.notBefore = notBefore;
    this.loop = new PartitionLoop(log, this);
  }

  /** Epoch of the lease. It rises when the log was truncated or recreated. */
  get epoch(): number {
    return this.currentEpoch;
  }

  get partition(): number {
    return this.options.partition;
  }

  get isClosed(): boolean {
    return this.loop.isClosed;
  }

  /** Its part of a cursor. Each event needs those of all partitions, so it is kept until it changes. */
  get cursorPart(): string {
    const { partition, position, epoch } = this;
    if (this.encoded?.position !== position) {
      const { offset, leaderEpoch } = position;
      this.encoded = { position, text: encodePosition({ partition, offset, epoch, leaderEpoch }) };
    }
    return this.encoded.text;
  }

  /** Whether the log has more records, as far as this process knows. */
  get hasMore(): boolean {
    return this.knownEnd === undefined || this.position.offset < this.knownEnd;
  }

  /** The records that are read and not taken yet. */
  get buffered(): readonly LogRecord[] {
    return this.slice?.records.slice(this.index) ?? [];
  }

  /** The next record, which stays in the source; undefined: the next slice has not arrived. */
  peek(): LogRecord | undefined {
    return this.slice?.records[this.index];
  }

  /** Returns the next record and moves past it. */
  shift(): LogRecord {
    const { records } = this.slice!;
    const record = records[this.index]!;
    this.index += 1;
    this.moveTo(record.offset + 1, record.leaderEpoch);
    if (this.index === records.length) this.finishSlice();
    return record;
  }

  /** Drops a slice that has waited so long that Kafka may have erased its records since. */
  dropStale(now: number): void {
    if (this.slice !== undefined && now - this.sliceAt > FRESH_MS) this.seek(this.position);
  }

  /** Reads a slice, unless one is there or on its way. */
  demand(): void {
    if (this.loop.isRunning || this.slice !== undefined || this.loop.isClosed) return;
    // Only afterwards: a reader that uses up the slice at once must be able to demand the next one.
    void this.loop.run().then(() => this.owner.wake());
  }

  /** Continues at another position. */
  seek(position: Position): void {
    const isSameTopic = position.topicId === this.position.topicId;
    if (!isSameTopic) this.knownEnd = undefined;
    const isBack = isSameTopic && position.offset <= this.position.offset;
    this.skippedFrom = Math.min(position.offset, isBack ? this.skippedFrom : Infinity);
    this.position = position;
    this.slice = undefined;
    this.loop.restart();
  }

  /**
   * Goes to the position in a client's cursor, even if the cursor does not contain the partition.
   * Below the cut of a truncated log, offsets still name the same events.
   * @param at the cursor's position in this partition of the present topic
   * @returns false if the cursor is from before a seek, and therefore void
   */
  rewind(at: CursorPosition | undefined): boolean {
    const { topicId, offset: origin } = this.origin;
    const isVoid = at !== undefined && at.epoch < this.soughtEpoch;
    const named =
      at === undefined || at.epoch >= this.cutAt ? at?.offset : Math.min(at.offset, origin);
    const offset = isVoid ? origin : (named ?? origin);
    const isNamed = at !== undefined && !isVoid && at.epoch >= this.cutAt;
    const { leaderEpoch } = isNamed ? at : this.origin;
    if (offset !== this.position.offset) this.seek({ topicId, offset, leaderEpoch });
    return !isVoid;
  }

  /**
   * From now on, offsets from `position` on name other events than before. The source does not stay
   * beyond it: otherwise a cursor would contain such an offset under the new epoch.
   */
  rebase(position: Position, epoch: number): void {
    this.origin = position;
    this.currentEpoch = epoch;
    this.cutAt = epoch;
    this.encoded = undefined;
    const { topicId, offset } = this.position;
    const below = topicId === position.topicId && offset < position.offset;
    this.seek(below ? this.position : position);
  }

  close(): void {
    this.slice = undefined;
    this.loop.close();
  }

  get next(): ReadFrom {
    // The first read does not wait, so a client that asks only for present events need not wait.
    const maxWaitMs = this.knownEnd === undefined ? 0 : Infinity;
    return { ...this.options, ...this.position, maxWaitMs };
  }

  async ready(): Promise<boolean> {
    return this.slice === undefined;
  }

  take(slice: LogSlice): void {
    this.knownEnd = slice.endOffset;
    this.slice = slice;
    this.sliceAt = performance.now();
    this.index = 0;
    if (slice.records.length > 0) return;
    this.finishSlice();
    this.owner.wake();
  }

  async onLost(error: PositionLost, signal: AbortSignal): Promise<boolean> {
    const recovered = await this.owner.onLost(this, this.stateFrom(error));
    if (recovered === undefined) return true;
    const moved = !isSamePosition(recovered.position, this.position);
    // If the position jumped meanwhile, reading continues there and finds its own gaps.
    const jumped = signal.aborted;
    if (moved && !jumped) this.seek(recovered.position);
    if (recovered.gap !== undefined) this.owner.onGap(this.partition, recovered.gap);
    // Otherwise the record exists after all: ask again after a pause.
    return moved || jumped;
  }

  onFailure(error: unknown, failures: number): void {
    if (failures === 1) this.owner.onFailure(this.partition, error);
  }

  private stateFrom(error: PositionLost): LogState | undefined {
    if (error instanceof LogTopicGone) return undefined;
    const { topicId, offset } = this.position;
    if (!(error instanceof LogUnreadable))
      return { topicId, ...error.bounds, leaderEpoch: error.leaderEpoch };
    const { nextOffset } = error.range;
    return { topicId, startOffset: offset, endOffset: nextOffset, readableFrom: nextOffset };
  }

  /** Offsets have gaps: the position moves past offsets without a record. */
  private finishSlice(): void {
    const offset = this.slice!.nextOffset;
    this.moveTo(offset, this.loop.leaderEpochAt({ topicId: this.position.topicId, offset }));
    this.slice = undefined;
  }

  private moveTo(offset: number, leaderEpoch: number): void {
    this.position = { topicId: this.position.topicId, offset, leaderEpoch };
  }
}
