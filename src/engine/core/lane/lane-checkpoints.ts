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

/** Collects a lane's part of each checkpoint, and goes on once that part is stored. Pure. */
export class LaneCheckpoints {
  /** Whether the store may have a row of the lane. A covered lane gets one with its first change. */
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

  /** Whether the lane has nothing to store, and each delivery has a row or was reviewed as late. */
  get isReviewed(): boolean {
    if (this.hasChanges || this.journal.hasDone || !this.order.held.isEmpty) return false;
    for (const { readAt } of this.contents.withoutRow)
      if (readAt > this.detachedBefore) return false;
    return true;
  }

  /** Whether the lane has a part in the next checkpoint. A new floor may delete its `done` rows. */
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
    // A lane that is behind may not move for hours. Until then, fates would miss unsaved successes.
    const allowed = this.position.followsLive ? this.options.limits.maxRepeated : 0;
    if (this.journal.unsaved.length > allowed) this.journal.rowMoved();
  }

  /**
   * Returns the changes for a checkpoint.
   * @param floor the partition's floor in the same checkpoint
   */
  collect({ floor, sequence, inFlightDue }: CheckpointMoment): LaneChanges {
    const { fromOffset } = this.position;
    if (fromOffset !== this.storedFrom || !this.hasRow) this.journal.rowMoved();
    this.hasRow = true;
    this.storedFrom = fromOffset;
    const coveredBelow = Math.min(floor, fromOffset ?? floor);
    const row = (): LaneRow => {
      this.journal.unsaved = [];
      return this.row(coveredBelow);
    };
    const { topicId } = this.options;
    const changes = this.journal.collect(row, { sequence, inFlightDue, coveredBelow, topicId });
    for (const delivery of changes.written) this.rows.writing(delivery);
    return this.rules.all.reduce((sum, rule) => rule.collect?.(sum) ?? sum, changes);
  }

  /** The lane's row, without what its rules add. @param coveredBelow see `LaneChanges` */
  row(coveredBelow: number): LaneRow {
    const { fromOffset } = this.position;
    const settled = this.position.settledOffsets();
    // The reason `filter` makes the next owner hold the same deliveries. See `Lane.restored`.
    const reason = this.order.held.isEmpty ? this.position.reason : 'filter';
    return {
      subscriptionUid: this.options.subscriptionUid,
      fromOffset,
      reason: fromOffset === null ? null : (reason ?? 'full'),
      haltedAt: this.reading.haltedAt,
      filterRevision: this.position.filterRevision,
      settled: settled.until > coveredBelow ? settled : null,
      seek: this.position.seek,
      putAt: this.position.putAt,
      putEpoch: this.position.putEpoch,
    };
  }

  /** The checkpoint is stored, so its rows no longer hold the floor, and waiting keys go on. */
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

  /** Makes the next checkpoint store the lane's row. */
  saveRow(): void {
    this.journal.rowMoved();
  }

  /** The offsets of deliveries that have ended without a row, and that no checkpoint has yet. */
  get unsavedEnds(): readonly number[] {
    return this.journal.unsaved;
  }

  /** Makes the next checkpoint store an event's end. @returns false if there is none to store */
  savesEnd(offset: number): boolean {
    const isUnsaved = this.journal.hasUnsavedEnd(offset);
    if (isUnsaved) this.journal.rowMoved();
    return isUnsaved;
  }

  /** Whether a record may leave memory, to be loaded from its row or the log at its turn. */
  private mayUnload(delivery: Delivery): boolean {
    return delivery.isWaiting && this.rules.schedules(delivery)
      ? delivery.rowHasRecord || this.kind.reliesOnLog
      : this.kind.mayUnload(delivery);
  }
}
