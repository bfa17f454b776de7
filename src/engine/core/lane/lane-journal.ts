import type { OperationStep } from '#kits/subscriptions/domain/operation.js';
import type { EventSummary } from '#model/deliveries/delivery-shapes.js';
import type { AckResult } from '#model/deliveries/lease-shapes.js';
import type { Gap } from '#model/log/position.js';
import type {
  CountedOnce,
  EarlyCause,
  EarlyEnd,
  PendingEnd,
  PendingWrite,
  LaneGap,
  LaneRow,
  MessageEnd,
  OutcomeWrite,
  ResultWrite,
  RetryShift,
  FailedRetry,
  FreedKey,
} from '../checkpoint.js';
import type { Delivery } from '../delivery.js';
import { keyHashOf, storedOrderKey } from '../order-key.js';

/** One lane's part of a checkpoint. */
export interface LaneChanges {
  readonly row: LaneRow | undefined;
  readonly writes: readonly PendingWrite[];
  readonly ends: readonly PendingEnd[];
  readonly earlyEnds: readonly EarlyEnd[];
  readonly freedKeys: readonly FreedKey[];
  readonly results: readonly ResultWrite[];
  readonly outcomes: readonly OutcomeWrite[];
  readonly shifts: readonly (RetryShift & CountedOnce)[];
  readonly gaps: readonly LaneGap[];
  readonly operations: readonly (OperationStep & CountedOnce)[];
  readonly failedRetries: readonly FailedRetry[];
  /** The deliveries of `writes`, in the same order. */
  readonly written: readonly Delivery[];
  /**
   * Deliveries that have ended. The next delivery of each key may start once the checkpoint is
   * stored.
   */
  readonly ended: readonly Delivery[];
  /** Once the checkpoint is stored, no new owner reads an offset below this one. */
  readonly coveredBelow: number;
}

/** The properties of a checkpoint that its lanes need. */
export interface CheckpointMoment {
  readonly floor: number;
  readonly sequence: number;
  /** When another owner may repeat an attempt that is running now, Unix ms. */
  readonly runningDue: number;
}

/** The properties of a checkpoint that one lane's journal needs. */
export interface JournalMoment extends Omit<CheckpointMoment, 'floor'> {
  /** Offsets of `topicId` below this are not read again after the checkpoint. */
  readonly coveredBelow: number;
  readonly topicId: string;
}

type Position = Pick<Delivery, 'offset' | 'topicId'>;

/** Creates the summary of a delivery's event for lists. The delivery's record is in memory. */
export type Summarise = (delivery: Delivery) => EventSummary;

/**
 * Describes the end of a delivery as an event for the queue's `outcomeTopic`. Returns undefined if
 * the subscription publishes no such event for it.
 */
export type OutcomeOf = (
  delivery: Delivery,
  end: MessageEnd,
  result?: AckResult | null,
) => OutcomeWrite | undefined;

/** Dependencies of a journal. */
export interface JournalOptions {
  readonly subscriptionUid: string;
  readonly summarise: Summarise;
  readonly outcomeOf?: OutcomeOf | undefined;
  /**
   * Whether the pending records of waiting events contain their Kafka records. If not, only dead
   * letters do.
   */
  readonly keepsRecords: boolean;
  /** See `LaneRows.pin`. */
  readonly pinned: ReadonlySet<Delivery>;
  /** The time in Unix milliseconds, or null if the lane has no clock. */
  readonly now?: () => number | null;
}

const stateOf = (
  delivery: Delivery,
  { keepsRecords, pinned }: JournalOptions,
): PendingWrite['state'] => {
  if (delivery.state === 'dead-lettering') return 'dead';
  if (delivery.state === 'acknowledged') return 'done';
  if (delivery.state === 'deferring') return 'deferred';
  // The Kafka record is only in the log. If the state were `active`, a new owner would look for the
  // record in the row and not find it.
  if (keepsRecords && !delivery.rowHasRecord && delivery.record === undefined) return 'queued';
  const waits =
    delivery.state === 'blocked' || (delivery.state === 'ready' && pinned.has(delivery));
  if (waits && delivery.due === null && !delivery.rowHasRecord) {
    return 'queued';
  }
  return 'active';
};

/**
 * Collects a lane's changes and keeps them until a checkpoint has stored them in Postgres. A
 * delivery's "row" is its pending record, and the lane's own row stores its position. Pure.
 */
export class LaneJournal {
  /** Offsets that were settled since the lane's row was stored. */
  unsaved: number[] = [];
  private readonly dirty = new Set<Delivery>();
  private ended: Position[] = [];
  private earlyEnds: EarlyEnd[] = [];
  /**
   * Rows in the state `done`, which make a new owner skip an event that has ended. They are kept
   * until the stored floor has passed them.
   */
  private readonly done = new Map<string, Position>();
  private freedKeys: FreedKey[] = [];
  private results: ResultWrite[] = [];
  private outcomes: OutcomeWrite[] = [];
  private shifts: (RetryShift & Partial<CountedOnce>)[] = [];
  private gaps: Gap[] = [];
  private operations: (OperationStep & Partial<CountedOnce>)[] = [];
  private failedRetries: FailedRetry[] = [];
  private rowChanged = false;
  private waitingKeys: Delivery[] = [];

  constructor(private readonly options: JournalOptions) {}

  /** Whether there are changes that cannot wait until the floor moves. */
  get hasChanges(): boolean {
    return (
      this.rowChanged ||
      this.waitingKeys.length > 0 ||
      this.dirty.size > 0 ||
      this.ended.length > 0 ||
      this.results.length > 0 ||
      this.outcomes.length > 0 ||
      this.shifts.length > 0 ||
      this.gaps.length > 0 ||
      this.operations.length > 0 ||
      this.failedRetries.length > 0
    );
  }

  /**
   * Whether `done` rows wait for the stored floor to pass them. Such a row makes a new owner skip
   * an event that has ended, and can be deleted once no owner would read that event again.
   */
  get hasDone(): boolean {
    return this.done.size > 0;
  }

  get doneCount(): number {
    return this.done.size;
  }

  /** The deliveries whose rows the next checkpoint writes. */
  get writes(): ReadonlySet<Delivery> {
    return this.dirty;
  }

  /**
   * The pending records that the next checkpoint deletes or marks as `done`. Until then Postgres
   * still shows their events as waiting, so lists of jobs must leave them out.
   */
  get endingRows(): readonly Position[] {
    return this.ended;
  }

  hasUnsavedEnd(offset: number): boolean {
    return this.unsaved.includes(offset) || this.ended.some((end) => end.offset === offset);
  }

  rowMoved(): void {
    this.rowChanged = true;
  }

  write(delivery: Delivery): void {
    this.dirty.add(delivery);
  }

  dropWrite(delivery: Delivery): void {
    this.dirty.delete(delivery);
  }

  willWrite(delivery: Delivery): boolean {
    return this.dirty.has(delivery);
  }

  /**
   * Records that a delivery has ended, and cancels any planned write for it. If it may have a
   * pending record, the next checkpoint deletes that row or marks it as `done`.
   */
  end(delivery: Delivery): void {
    this.dirty.delete(delivery);
    if (delivery.rowState !== 'none') this.ended.push(delivery);
  }

  /**
   * Records that an event was cancelled or superseded. The lane's row is written too, because it
   * stores that the event is settled.
   */
  endedEarly({ topicId, offset }: Position, cause: EarlyCause): void {
    this.earlyEnds.push({ subscriptionUid: this.options.subscriptionUid, topicId, offset, cause });
    this.rowMoved();
  }

  /** Keeps the key of an ended delivery blocked until a checkpoint has stored the end. */
  keyWaits(delivery: Delivery): void {
    this.waitingKeys.push(delivery);
  }

  /** Lets the key's next `deferred` row be loaded once the checkpoint is stored. See `FreedKey`. */
  keyFreed(orderKey: string): void {
    const { subscriptionUid } = this.options;
    this.freedKeys.push({ subscriptionUid, orderKey: storedOrderKey(orderKey)! });
  }

  /**
   * Remembers a pending record in the state `done`, so that a checkpoint deletes it once the stored
   * floor has passed it.
   */
  found(offset: number, topicId: string): void {
    this.done.set(`${topicId}/${offset}`, { offset, topicId });
  }

  /**
   * Cancels the removal of an event's pending record, because the event is to be delivered again
   * and needs that row.
   * @returns whether the row was about to end, or was already `done`
   */
  revived({ offset, topicId }: Position): boolean {
    if (this.done.size === 0 && this.ended.length === 0) return false;
    const wasDone = this.done.delete(`${topicId}/${offset}`);
    const isSame = (end: Position): boolean => end.offset === offset && end.topicId === topicId;
    if (!this.ended.some(isSame)) return wasDone;
    this.ended = this.ended.filter((end) => !isSame(end));
    return true;
  }

  result(write: ResultWrite): void {
    this.results.push(write);
  }

  /**
   * Records the event for the queue's `outcomeTopic`, if there is one. Call it in the same turn of
   * the event loop as the delivery's end, so that one checkpoint stores both.
   */
  outcome(delivery: Delivery, end: MessageEnd, result?: AckResult | null): void {
    const write = this.options.outcomeOf?.(delivery, end, result);
    if (write !== undefined) this.outcomes.push(write);
  }

  shift(byMs: number): void {
    this.shifts.push({ byMs });
  }

  /** Records events that were gone from the log before they could be delivered. */
  gap(gap: Gap): void {
    this.gaps.push(gap);
  }

  step(step: OperationStep): void {
    this.operations.push(step);
  }

  /**
   * Records that a retry which a user requested has ended without delivering the event, so that the
   * next checkpoint closes the request.
   */
  retryFailed({ topicId, offset }: Position, operationId: string): void {
    const { subscriptionUid } = this.options;
    this.failedRetries.push({ subscriptionUid, topicId, offset, operationId });
  }

  collect(row: () => LaneRow, moment: JournalMoment): LaneChanges {
    const { coveredBelow, topicId, runningDue, sequence: since } = moment;
    const { subscriptionUid } = this.options;
    const written = [...this.dirty].filter(({ state }) => state !== 'finished');
    for (const outcome of this.outcomes) outcome.since ??= since;
    const changes: LaneChanges = {
      row: this.rowChanged ? row() : undefined,
      writes: written.map((delivery) => this.writeOf(delivery, runningDue)),
      ends: this.takeEnds(coveredBelow, topicId),
      earlyEnds: this.earlyEnds.splice(0),
      freedKeys: this.freedKeys.splice(0),
      results: this.results.splice(0),
      outcomes: this.outcomes.splice(0),
      shifts: this.shifts.splice(0).map((shift) => ({ since, ...shift })),
      gaps: this.gaps.splice(0).map((gap) => ({ subscriptionUid, gap })),
      operations: this.operations.splice(0).map((step) => ({ since, ...step })),
      failedRetries: this.failedRetries.splice(0),
      written,
      ended: this.waitingKeys.splice(0),
      coveredBelow,
    };
    this.dirty.clear();
    this.rowChanged = false;
    return changes;
  }

  /** Puts the changes of an unconfirmed checkpoint back, so that the next one includes them. */
  restore(changes: LaneChanges): void {
    if (changes.row !== undefined) this.rowChanged = true;
    for (const delivery of changes.written) if (delivery.state !== 'finished') this.write(delivery);
    this.waitingKeys = [...changes.ended, ...this.waitingKeys];
    this.ended = [...changes.ends, ...this.ended];
    this.earlyEnds = [...changes.earlyEnds, ...this.earlyEnds];
    this.freedKeys = [...changes.freedKeys, ...this.freedKeys];
    this.results = [...changes.results, ...this.results];
    this.outcomes = [...changes.outcomes, ...this.outcomes];
    this.shifts = [...changes.shifts, ...this.shifts];
    this.gaps = [...changes.gaps.map(({ gap }) => gap), ...this.gaps];
    this.operations = [...changes.operations, ...this.operations];
    this.failedRetries = [...changes.failedRetries, ...this.failedRetries];
  }

  private takeEnds(coveredBelow: number, topicId: string): readonly PendingEnd[] {
    const isCovered = (end: Position): boolean =>
      end.topicId !== topicId || end.offset < coveredBelow;
    const { subscriptionUid } = this.options;
    const ends: PendingEnd[] = [];
    for (const { offset, topicId: of } of this.ended.splice(0)) {
      const covered = isCovered({ offset, topicId: of });
      ends.push({ subscriptionUid, topicId: of, offset, covered });
      if (!covered) this.found(offset, of);
    }
    for (const [name, { offset, topicId: of }] of this.done) {
      if (!isCovered({ offset, topicId: of })) continue;
      this.done.delete(name);
      ends.push({ subscriptionUid, topicId: of, offset, covered: true });
    }
    return ends;
  }

  private writeOf(delivery: Delivery, runningDue: number): PendingWrite {
    const { subscriptionUid, summarise, keepsRecords } = this.options;
    const state = stateOf(delivery, this.options);
    const record = delivery.rowHasRecord ? null : (delivery.record ?? null);
    const { orderKey } = delivery;
    const isRetry = state === 'active' || (state === 'deferred' && delivery.backoff !== null);
    const isStored = state === 'dead' || (isRetry && keepsRecords);
    const hasDue = state === 'active' || state === 'deferred';
    const timedAt = hasDue && delivery.due === null ? this.options.now?.() : delivery.timedAt;
    return {
      // V8 is slow to add many properties after a spread, so this does not use `nameFor`.
      subscriptionUid,
      topicId: delivery.topicId,
      offset: delivery.offset,
      state,
      orderKey: storedOrderKey(delivery.recordKey),
      tenant: delivery.tenant,
      priority: delivery.priority,
      keyHash: state === 'deferred' && orderKey !== null ? keyHashOf(orderKey) : undefined,
      attempts: delivery.attempts,
      due: hasDue ? (delivery.due ?? runningDue) : null,
      timedAt: timedAt ?? undefined,
      backoff: delivery.backoff,
      record: isStored ? record : null,
      summary: state === 'dead' || record !== null ? summarise(delivery) : delivery.summary,
      error: delivery.error,
      operationId: delivery.operationId,
    };
  }
}
