import type { LaneRow } from '../checkpoint.js';
import type { Delivery } from '../delivery.js';
import type { LaneContents } from './lane-contents.js';
import type { LaneJournal, CheckpointMoment, LaneChanges } from './lane-journal.js';
import type { LaneOptions, LaneKind } from './lane-options.js';
import type { LaneOrder } from './lane-order.js';
import type { LanePosition } from './lane-position.js';
import type { LaneReading } from './lane-reading.js';
import type { LaneRows } from './lane-rows.js';
import type { LaneRules } from './lane-rules.js';

const DETACH_EVERY_MS = 500;

/**
 * Collects a lane's part of each checkpoint, the periodic write of all progress to Postgres, and
 * releases whatever waited for that write once it is confirmed. A delivery's "row" is its pending
 * record. The lane has a row too, which stores its position. Pure.
 */
export class LaneCheckpoints {
  /**
   * Whether the store may have a row for the lane. A lane that is stored only as a `CoveredLane`
   * (its position is the partition's floor) gets a row with its first change.
   */
  hasRow: boolean;
  private detachedBefore = -Infinity;
  private storedFrom: number | null | undefined;

  constructor(
    private readonly options: LaneOptions,
    private readonly kind: LaneKind,
    private readonly rules: LaneRules,
    private readonly position: LanePosition,
    private readonly order: LaneOrder,
    private readonly journal: LaneJournal,
    private readonly rows: LaneRows,
    private readonly contents: LaneContents,
    private readonly reading: LaneReading,
  ) {
    this.storedFrom = options.row?.fromOffset;
    this.hasRow = options.row?.isImplied !== true;
  }

  /** Whether there are changes to store besides the partition's floor. */
  get hasChanges(): boolean {
    return this.journal.hasChanges || this.position.fromOffset !== this.storedFrom;
  }

  /** Whether the lane has no deliveries and nothing to store, so that checkpoints may skip it. */
  get isIdle(): boolean {
    return this.contents.deliveries.size === 0 && !this.hasChanges && !this.journal.hasDone;
  }

  /**
   * Whether the lane has nothing to store, and each delivery either has a row or is old enough that
   * `detachOld` has already handled it. Another checkpoint would then do nothing for the lane, so
   * checkpoints may skip it while it only waits.
   */
  get isReviewed(): boolean {
    if (this.hasChanges || this.journal.hasDone || this.order.lines.held.size > 0) return false;
    for (const { readAt } of this.contents.withoutRow)
      if (readAt > this.detachedBefore) return false;
    return true;
  }

  /**
   * Whether the lane has anything for the next checkpoint. If the floor has moved, that may be the
   * deletion of `done` rows that are now below it.
   */
  hasPart(hasFloorMoved: boolean): boolean {
    return this.hasChanges || (hasFloorMoved && this.journal.hasDone);
  }

  /**
   * Copies records that wait long out of Kafka's responses, so that the responses can be freed.
   * `stored` does the same for deliveries with rows.
   */
  detachOld(readBefore: number): void {
    if (readBefore < this.detachedBefore + DETACH_EVERY_MS) return;
    this.detachedBefore = readBefore;
    for (const { readAt, record } of this.contents.withoutRow) {
      if (readAt > readBefore) return;
      record?.detach?.();
    }
  }

  /**
   * Adds the settled offsets to the next checkpoint if a crash would otherwise repeat many events.
   * @param floor the partition's floor in that checkpoint
   */
  reviewSettled(floor: number): void {
    const from = this.position.fromOffset ?? floor;
    this.journal.unsaved = this.journal.unsaved.filter((offset) => offset >= from);
    // During catch-up reading, the position may not move for hours. The delivery status of an event
    // would not show an unsaved success for that long, so every success is saved.
    const allowed = this.position.followsLive ? this.options.limits.maxRepeated : 0;
    if (this.journal.unsaved.length > allowed) this.journal.rowMoved();
  }

  /**
   * Returns the changes for a checkpoint.
   * @param floor the partition's floor in the same checkpoint
   */
  collect({ floor, sequence, runningDue }: CheckpointMoment): LaneChanges {
    const { fromOffset } = this.position;
    if (fromOffset !== this.storedFrom || !this.hasRow) this.journal.rowMoved();
    for (const rule of this.rules.all) rule.beforeCollect?.();
    this.hasRow = true;
    this.storedFrom = fromOffset;
    const coveredBelow = Math.min(floor, fromOffset ?? floor);
    const row = (): LaneRow => {
      this.journal.unsaved = [];
      return this.row(coveredBelow);
    };
    const { topicId } = this.options;
    const changes = this.journal.collect(row, { sequence, runningDue, coveredBelow, topicId });
    for (const delivery of changes.written) this.rows.writing(delivery);
    return this.rules.all.reduce((sum, rule) => rule.collect?.(sum) ?? sum, changes);
  }

  /**
   * Builds the lane's row for Postgres, without the fields that its rules add.
   * @param coveredBelow no new owner will read below this offset, so settled offsets that all lie
   *   below it are left out
   */
  row(coveredBelow: number): LaneRow {
    const { fromOffset } = this.position;
    const settled = this.position.settledOffsets();
    // The reason `filter` makes the next owner block the same deliveries again until it has read
    // the earlier events of their keys. See `Lane.restored`.
    const reason = this.order.lines.held.size === 0 ? this.position.reason : 'filter';
    return {
      subscriptionUid: this.options.subscriptionUid,
      fromOffset,
      reason: fromOffset === null ? null : (reason ?? 'full'),
      haltedAt: this.reading.haltedAt,
      filterRevision: this.position.filterRevision,
      settled: settled.until > coveredBelow ? settled : null,
      order: this.position.order,
      seek: this.position.seek,
      putAt: this.position.putAt,
      putEpoch: this.position.putEpoch,
    };
  }

  /**
   * Call it when the checkpoint is confirmed. Deliveries whose rows it wrote stop holding back the
   * floor, and keys that waited for a delivery's end to be stored move on to their next delivery.
   */
  stored(changes: LaneChanges): void {
    const { written, writes, ended, coveredBelow } = changes;
    written.forEach((delivery, index) => {
      const write = writes[index];
      this.rows.stored(delivery, write?.record != null);
      this.contents.withoutRow.delete(delivery);
      this.contents.release(delivery);
      if (write?.state === 'dead' && delivery.state === 'dead-lettering')
        this.contents.leaveToRow(delivery);
      else if (this.mayUnload(delivery)) this.order.unload(delivery);
      else delivery.record?.detach?.();
    });
    this.contents.stopSkipping(coveredBelow);
    for (const delivery of ended) this.contents.leave(delivery);
    for (const rule of this.rules.all) rule.stored?.(changes);
  }

  /** The checkpoint was not confirmed, so the next one carries its changes. */
  notStored(changes: LaneChanges): void {
    this.journal.restore(changes);
  }

  /**
   * Makes the next checkpoint store the lane's row, with its settled offsets, even if its position
   * has not moved.
   */
  saveRow(): void {
    this.journal.rowMoved();
  }

  /**
   * The offsets of deliveries that have ended without a pending record, and whose end no checkpoint
   * has collected yet. If a client waits for the result of such an event, the engine calls
   * `saveRow`, so that the end is stored soon.
   */
  get unsavedEnds(): readonly number[] {
    return this.journal.unsaved;
  }

  /**
   * Makes the next checkpoint store that this event has ended, because somebody asks for its
   * result. Otherwise that could wait until the floor passes the event.
   * @returns false if the event has not ended, or a checkpoint has already collected its end
   */
  savesEnd(offset: number): boolean {
    const isUnsaved = this.journal.hasUnsavedEnd(offset);
    if (isUnsaved) this.journal.rowMoved();
    return isUnsaved;
  }

  /**
   * Whether a delivery's Kafka record may be evicted from memory. It is then loaded from the row or
   * the log when the delivery starts.
   */
  private mayUnload(delivery: Delivery): boolean {
    return delivery.isWaiting && this.rules.schedules(delivery)
      ? delivery.rowHasRecord || this.kind.reliesOnLog
      : this.kind.mayUnload(delivery);
  }
}
