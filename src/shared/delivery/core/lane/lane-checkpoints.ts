import type { LaneRow } from '../checkpoint.js';
import type { Delivery } from '../delivery.js';
import type { LaneContents } from './lane-contents.js';
import type { LaneFloods } from '../floods/lane-floods.js';
import type { LaneJournal, CheckpointMoment, LaneChanges } from './lane-journal.js';
import type { LaneOptions, LaneKind } from './lane-options.js';
import { isWaiting, type LaneOrder } from './lane-order.js';
import type { LanePosition } from './lane-position.js';
import type { LaneReading } from './lane-reading.js';
import type { SettledOffsets } from '../settled-offsets.js';

const DETACH_EVERY_MS = 500;

/** Collects a lane's part of each checkpoint, and goes on once that part is stored. Pure. */
export class LaneCheckpoints {
  private detachedBefore = -Infinity;
  private storedFrom: number | null | undefined;

  constructor(
    private readonly options: LaneOptions,
    private readonly kind: LaneKind,
    private readonly position: LanePosition,
    private readonly order: LaneOrder,
    private readonly journal: LaneJournal,
    private readonly contents: LaneContents,
    private readonly reading: LaneReading,
    private readonly floods: LaneFloods,
  ) {
    this.storedFrom = options.row?.fromOffset;
  }

  /** Whether there are changes to store besides the partition's floor. */
  get hasChanges(): boolean {
    return this.journal.hasChanges || this.position.fromOffset !== this.storedFrom;
  }

  /** Whether nothing can change without a call that offers events or changes its state. */
  get isIdle(): boolean {
    return this.contents.deliveries.size === 0 && !this.hasChanges && !this.journal.hasDone;
  }

  /**
   * Copies records that wait long out of Kafka's responses, which they keep in memory. A delivery
   * that gets a row does so then.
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
    // A lane that is behind may keep its position for hours, which would hide successes from fates.
    const allowed = this.position.followsLive ? this.options.limits.maxRepeated : 0;
    if (this.journal.unsaved.length > allowed) this.journal.rowMoved();
  }

  /**
   * Returns the changes for a checkpoint.
   * @param floor the partition's floor in the same checkpoint
   */
  collect({ floor, sequence, inFlightDue }: CheckpointMoment): LaneChanges {
    const { fromOffset } = this.position;
    // This reason tells the next owner to hold the rows too.
    const reason = this.order.held.isEmpty ? this.position.reason : 'filter';
    if (fromOffset !== this.storedFrom) this.journal.rowMoved();
    this.storedFrom = fromOffset;
    const coveredBelow = Math.min(floor, fromOffset ?? floor);
    const row = (): LaneRow => ({
      subscriptionUid: this.options.subscriptionUid,
      fromOffset,
      reason: fromOffset === null ? null : (reason ?? 'full'),
      haltedAt: this.reading.haltedAt,
      filterRevision: this.reading.filterRevision,
      settled: this.settledBeyond(coveredBelow),
      floods: this.floods.collect(),
      seek: this.reading.seek,
      putAt: this.reading.putAt,
      putEpoch: this.position.putEpoch,
    });
    const { topicId } = this.options;
    const changes = this.journal.collect(row, { sequence, inFlightDue, coveredBelow, topicId });
    for (const delivery of changes.written)
      if (delivery.rowState === 'none') delivery.rowState = 'writing';
    return this.kind.onCollected?.(changes) ?? changes;
  }

  /** The checkpoint is stored, so its rows no longer hold the floor, and waiting keys go on. */
  stored(changes: LaneChanges): void {
    const { written, writes, ended, coveredBelow } = changes;
    written.forEach((delivery, index) => {
      const write = writes[index];
      delivery.rowState = 'stored';
      if (write !== undefined && write.record !== null) delivery.rowHasRecord = true;
      this.contents.withoutRow.delete(delivery);
      this.contents.release(delivery);
      if (write?.state === 'dead' && delivery.state === 'dead-lettering')
        this.contents.leaveToRow(delivery);
      else if (this.mayUnload(delivery)) this.order.unload(delivery);
      else delivery.record?.detach?.();
    });
    this.order.bursts.stored();
    this.contents.stopSkipping(coveredBelow);
    for (const delivery of ended) this.contents.leave(delivery);
    this.kind.onStored?.(changes);
  }

  /** A record that the row or the log has need not stay in memory until its turn. */
  private mayUnload(delivery: Delivery): boolean {
    const { state, due, rowHasRecord, burst } = delivery;
    if (burst !== null && isWaiting(delivery))
      return rowHasRecord || this.kind.reliesOnLog === true;
    if (this.kind.mayUnload) return this.kind.mayUnload(delivery);
    // Parked at collection, it may have failed since. Then its record is not stored yet.
    if (state === 'blocked' && due === null) return true;
    return (state === 'blocked' || state === 'retrying') && rowHasRecord;
  }

  private settledBeyond(offset: number): SettledOffsets | null {
    this.journal.unsaved = [];
    const settled = this.position.settledOffsets();
    return settled.until > offset ? settled : null;
  }
}
