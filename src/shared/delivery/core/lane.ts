/**
 * Long because it contains the whole life of a subscription's deliveries in one partition, and each
 * step depends on the others: reading, sending, storing rows, dropping and reading again.
 */
import type { Gap } from '#kafka/client/position.js';
import type { AttemptFault, BehindReason, GapReason } from '#kafka/contracts/delivery-shapes.js';
import { OF_LANE, type KeptRecord, type LaneRow, type PendingRecord } from './checkpoint.js';
import { Delivery, textBytesOf } from './delivery.js';
import { DeliveryList, LaneDeliveries } from './lane-deliveries.js';
import {
  LaneJournal,
  type CheckpointMoment,
  type LaneChanges,
  type Summarise,
} from './lane-journal.js';
import { isWaiting, LaneOrder } from './lane-order.js';
import { LanePosition } from './lane-position.js';
import { KeysOfUnknownTenant, tenantOf } from './order-key.js';
import { LaneRows, type PendingShare } from './pending-budget.js';
import { dueUnder, postpone, type PauseWithEnd, type RetrySchedule } from './retry-schedule.js';
import { FormerlySettled, type SettledOffsets } from './settled-offsets.js';

/** Limits of one lane. */
export interface LaneLimits {
  /** Deliveries, and their bytes, that may wait in memory while the lane follows live. */
  readonly maxWaiting: number;
  readonly maxWaitingBytes: number;
  /** The same while it catches up. */
  readonly catchUpWaiting: number;
  readonly catchUpBytes: number;
  /** Queues only: with this many ready deliveries, catching up waits unless workers want more. */
  readonly catchUpReady: number;
  /** Deliveries among which tenants take turns. Beyond `catchUpBytes`, they have no records. */
  readonly lookAhead: number;
  /** A delivery that is not settled after this time becomes a row, so no floor waits longer. */
  readonly settleWithinMs: number;
  /** Deliveries beyond the floor that a crash may repeat, besides those since the last checkpoint. */
  readonly maxRepeated: number;
  /** The pause of a reader after the schema registry has failed it. */
  readonly askRegistryAgainMs: number;
}

/** An estimate of the memory of a delivery, without its record and texts. */
const DELIVERY_BYTES = 1024;
const DETACH_EVERY_MS = 500;

export const defaultLaneLimits: LaneLimits = {
  maxWaiting: 1_000,
  maxWaitingBytes: 4 * 1024 * 1024,
  catchUpWaiting: 256,
  catchUpBytes: 1024 * 1024,
  catchUpReady: 256,
  lookAhead: 10_000,
  settleWithinMs: 1_000,
  maxRepeated: 16,
  askRegistryAgainMs: 1_000,
};

/** Dependencies and initial state of a lane. */
export interface LaneOptions {
  readonly subscriptionUid: string;
  readonly topicId: string;
  /** Whether events of one key are delivered one after the other. */
  readonly ordered: () => boolean;
  /** Whether the events of several tenants may come, and take turns; default: no. */
  readonly takesTurns?: () => boolean;
  /** Whether `lookAheadBytes` may grow; default: yes. */
  readonly mayLookAhead?: () => boolean;
  /** The current retry schedule. */
  readonly schedule: () => RetrySchedule;
  readonly budget: PendingShare;
  readonly limits: LaneLimits;
  readonly summarise: Summarise;
  /** The stored row; undefined: the engine does not know the subscription yet. */
  readonly row: LaneRow | undefined;
  /** Where a lane without a row starts. */
  readonly startOffset: number;
  readonly startEpoch?: number | undefined;
  readonly liveOffset: number;
  readonly filterRevision: number;
}

/** An event for the lane. */
export interface Offer {
  readonly offset: number;
  /** Its tenant and key, from `orderKeyOf`. */
  readonly recordKey: string | null;
  /** Set only if the lane's tenants take turns. */
  readonly tenant?: string | undefined;
  readonly record: KeptRecord;
  /** When it may be delivered, Unix milliseconds; null or missing: at once. */
  readonly due?: number | null;
  /** Queues only: why its delay cannot be obeyed. */
  readonly fault?: AttemptFault | undefined;
}

/**
 * One subscription in one partition. Live reading, catching up, retries and redrives share its key
 * table. Pure: the caller passes the times, and sends and stores what the lane returns. Times of
 * reading are monotonic milliseconds, due times are Unix milliseconds.
 */
export class Lane {
  readonly position: LanePosition;
  filterRevision: number;
  protected readonly journal: LaneJournal;
  protected readonly queue = new LaneOrder();
  protected readonly deliveries: LaneDeliveries;
  protected readonly rows: LaneRows;
  /** Deliveries without a stored row, oldest first. */
  protected readonly withoutRow = new DeliveryList();
  /** Settled offsets that may be read again, and are then skipped. */
  protected readonly skip = new Set<number>();
  /** Events that the former owner has settled. This lane reads them again, but does not send them. */
  protected formerlySettled: FormerlySettled | undefined;
  private readonly formerKeys = new KeysOfUnknownTenant((key) => this.queue.hasKey(key));
  /** Offsets that were settled since the row was stored. */
  private unsaved: number[] = [];
  protected haltedAt: number | null;
  private hasTenants = false;
  private detachedBefore = -Infinity;
  private storedFrom: number | null | undefined;

  constructor(protected readonly options: LaneOptions) {
    const { row, startOffset, liveOffset } = options;
    this.filterRevision = row?.filterRevision ?? options.filterRevision;
    this.haltedAt = row?.haltedAt ?? null;
    this.storedFrom = row?.fromOffset;
    if (row?.settled != null) this.formerlySettled = new FormerlySettled(row.settled);
    const from = row === undefined ? startOffset : row.fromOffset;
    const putEpoch = row === undefined ? options.startEpoch : row.putEpoch;
    this.position = new LanePosition(from, row?.reason ?? 'start', liveOffset, putEpoch);
    const { subscriptionUid, summarise } = options;
    const { keepsRecords } = this;
    this.journal = new LaneJournal({ subscriptionUid, summarise, keepsRecords });
    this.deliveries = new LaneDeliveries(options.topicId);
    this.rows = new LaneRows(this.journal, this.queue, options.budget);
    if (row === undefined) this.journal.rowMoved();
  }

  /** Whether rows of waiting events contain their records. Otherwise the log must have them. */
  protected get keepsRecords(): boolean {
    return true;
  }

  get subscriptionUid(): string {
    return this.options.subscriptionUid;
  }

  /** Number of the newest seek; 0: none. */
  get seek(): number {
    return this.options.row?.seek ?? 0;
  }

  /** See `LaneRow.putAt`. */
  get putAt(): number {
    const { row, startOffset } = this.options;
    return row === undefined ? startOffset : row.putAt;
  }

  get halted(): boolean {
    return this.haltedAt !== null;
  }

  /** Whether there are changes to store besides the partition's floor. */
  get hasChanges(): boolean {
    return this.journal.hasChanges || this.position.fromOffset !== this.storedFrom;
  }

  /** Whether `done` rows wait for the stored floor to pass them. */
  get hasDone(): boolean {
    return this.journal.hasDone;
  }

  /** Whether nothing can change without a call that offers events or changes its state. */
  get isIdle(): boolean {
    return this.deliveries.size === 0 && !this.hasChanges && !this.hasDone;
  }

  /** How many rows the next checkpoint adds. */
  get newRows(): number {
    return this.journal.newRows;
  }

  /** When the next retry is due, Unix milliseconds. */
  get nextDue(): number | undefined {
    return this.queue.nextDue;
  }

  /** Whether catching up may continue. */
  get wantsMore(): boolean {
    return !this.halted && this.hasRoomToCatchUp;
  }

  /** Whether it reads far ahead to find other tenants' events. */
  protected get looksAhead(): boolean {
    return this.hasTenants && this.options.takesTurns?.() === true;
  }

  /** The memory that looking ahead takes beyond that of `catchUpWaiting` deliveries. */
  get lookAheadBytes(): number {
    if (!this.looksAhead || this.position.followsLive) return 0;
    const { size, summaryBytes } = this.withoutRow;
    return Math.max(0, (size - this.options.limits.catchUpWaiting) * DELIVERY_BYTES + summaryBytes);
  }

  protected get hasRoomToCatchUp(): boolean {
    const { limits, mayLookAhead } = this.options;
    if (mayLookAhead?.() === false && this.lookAheadBytes > 0) return false;
    if (this.position.followsLive || this.rows.full) return false;
    if (this.looksAhead) return this.withoutRow.size < limits.lookAhead;
    return this.withoutRow.size < limits.catchUpWaiting && this.queue.bytes < limits.catchUpBytes;
  }

  /** Takes an event from the live or the catch-up reader, unless the lane already knows it. */
  offer({ offset, recordKey: ownKey, tenant, record, due = null }: Offer, readAt: number): void {
    const present = this.deliveries.at(offset);
    if (present !== undefined) return this.holdAgain(present);
    if (this.formerlySettled?.has(offset)) this.position.readSettled(offset);
    if (this.skip.has(offset) || this.position.isSettled(offset)) return;
    this.position.read(offset);
    const { topicId } = this.options;
    const ordered = this.options.ordered();
    const recordKey = this.formerKeys.resolve(ownKey);
    const delivery = new Delivery({ topicId, offset, recordKey, tenant, ordered, readAt, record });
    if (tenant !== undefined) this.hasTenants = true;
    if (this.hasTenants) this.limitBytes(delivery);
    delivery.holdsFloor = true;
    delivery.due = due;
    this.deliveries.add(delivery);
    this.withoutRow.add(delivery);
    this.enter(delivery);
    // It was delivered before a jump, and its row has not ended yet. That end would remove its new
    // row too.
    if (!this.journal.revived(delivery)) return;
    this.rows.renew(delivery);
    // With its row, it would pass an earlier event of its key that is dropped.
    if (!this.position.followsLive && this.keepsOrder(delivery)) {
      this.queue.hold([delivery]);
      this.journal.rowMoved();
    }
  }

  /** Restores a row, in the order of offsets. Finished and `delayed` ones only mark offsets to skip. */
  restore(stored: PendingRecord, readAt: number): void {
    const { offset, topicId, state } = stored;
    const current = topicId === this.options.topicId;
    if (state === 'done') this.journal.found(offset, topicId);
    if (state === 'done' || state === 'dead' || state === 'delayed') {
      if (current) this.skip.add(offset);
      return;
    }
    const present = current ? this.deliveries.at(offset) : undefined;
    if (present !== undefined) return this.joinRow(present, stored);
    const delivery = this.deliveryOf(stored, readAt);
    if (delivery.operationId === null) this.formerKeys.restored(delivery.orderKey);
    // The row is live again, whatever its state was.
    this.journal.revived(delivery);
    if (current) this.skip.delete(offset);
    this.deliveries.add(delivery);
    this.enter(delivery);
  }

  /**
   * The next delivery to send. At the limit on rows, only deliveries that have a row are sent.
   * @param probe if set, any delivery will do; this number from 0 to 1 chooses it
   */
  next(now: number, probe?: number): Delivery | undefined {
    this.releaseHeld();
    const fits = this.rows.full
      ? ({ rowState }: Delivery): boolean => rowState !== 'none'
      : undefined;
    return probe === undefined ? this.queue.next(now, fits) : this.queue.any(now, probe, fits);
  }

  /** The delivery that became ready last, unless there is no room for its row. */
  get newest(): Delivery | undefined {
    return this.rows.full ? undefined : this.queue.last;
  }

  /** Takes `newest` to send it out of turn. */
  takeNewest(): Delivery | undefined {
    const { newest } = this;
    if (newest !== undefined) this.queue.takeAll([newest]);
    return newest;
  }

  /** Gives a running delivery a row if the lane needs its room in memory to read further. */
  setAside(delivery: Delivery): void {
    if (delivery.state !== 'in-flight') return;
    if (this.overflows && this.options.budget.mayPark) this.rows.keep(delivery);
  }

  /** Takes back a delivery whose attempt does not count. One with a row waits until `due`. */
  putBack(delivery: Delivery, due: number): void {
    if (delivery.state !== 'in-flight') return;
    const waitsUntil = delivery.isRequestedAttempt ? (delivery.due ?? due) : due;
    if (delivery.requestedRetry?.state === 'running') delivery.setRetryState('requested');
    if (this.rows.has(delivery)) this.queue.wait(delivery, waitsUntil);
    else this.queue.putFirst(delivery);
  }

  delivered(delivery: Delivery): void {
    if (delivery.state === 'finished') return;
    const { operationId } = delivery;
    if (operationId !== null) this.journal.step({ operationId, delivered: 1, failed: 0 });
    this.close(delivery);
  }

  /** Records a failed attempt and schedules the next one. */
  retry(delivery: Delivery, pause: PauseWithEnd, error: AttemptFault): void {
    if (delivery.state === 'finished') return;
    delivery.attempts += 1;
    this.schedule(delivery, pause, error);
  }

  protected schedule(delivery: Delivery, pause: PauseWithEnd, error: AttemptFault): void {
    delivery.error = error;
    delivery.pause = pause;
    const followers = this.queue.followers(delivery);
    if (delivery.requestedRetry?.state === 'running')
      this.endRequestedRetries([delivery, ...followers]);
    this.queue.wait(delivery, pause.due);
    this.rows.keep(delivery);
    for (const follower of followers) this.rows.park(follower);
  }

  /**
   * Starts a requested retry. An event that the lane does not know is settled, or not read yet.
   * @param position of an event, or OF_LANE
   */
  retryNow(position: Pick<Delivery, 'topicId' | 'offset'>, operationId: string): void {
    if (position.offset === OF_LANE.offset) return this.journal.retryFailed(position, operationId);
    const delivery = this.deliveries.find(position);
    if (delivery === undefined || delivery.requestedRetry?.operationId === operationId) return;
    delivery.requestedRetry = { operationId, state: 'requested' };
    if (delivery.state === 'retrying') this.queue.wait(delivery, delivery.due ?? 0);
  }

  /** Records a failed requested retry. Only the receiver's Retry-After changes the schedule. */
  retryFailed(delivery: Delivery, notBefore: number | null, error: AttemptFault): void {
    if (delivery.state === 'finished') return;
    const { due, pause } = delivery;
    delivery.error = error;
    if (pause !== null && notBefore !== null) {
      delivery.pause = { ...pause, notBefore: Math.max(notBefore, pause.notBefore ?? 0) };
    }
    this.endRequestedRetries([delivery, ...this.queue.followers(delivery)]);
    this.queue.wait(delivery, Math.max(due ?? 0, notBefore ?? 0));
    this.rows.keep(delivery);
  }

  /** Cancels requested retries, because the receiver accepts nothing. Their schedule stays. */
  giveUpRetries(): void {
    for (const delivery of this.deliveries) {
      if (delivery.requestedRetry?.state !== 'requested') continue;
      this.endRequestedRetries([delivery]);
      if (delivery.state === 'retrying') this.queue.wait(delivery, delivery.due ?? 0);
    }
  }

  /** Makes the delivery a dead letter: its attempts are used up, or further ones are pointless. */
  deadLetter(delivery: Delivery, error: AttemptFault): void {
    if (delivery.state === 'finished') return;
    delivery.attempts += 1;
    delivery.error = error;
    delivery.due = null;
    delivery.state = 'dead-lettering';
    this.countFailure(delivery);
    this.rows.keep(delivery);
  }

  /** Records a gap for an event that neither its row nor the log has any more. */
  skipAsGap(delivery: Delivery, reason: GapReason, liveOffset: number): void {
    if (delivery.state === 'finished') return;
    if (delivery.unloadedBytes > 0 && delivery.lastLease === null && !this.rows.has(delivery)) {
      // Thousands may be gone with it. The reader records one gap for all, and none for compaction.
      this.queue.putFirst(delivery);
      return this.goBehind(this.position.reason ?? 'full', liveOffset);
    }
    const { topicId, offset } = delivery;
    this.journal.gap({ reason, topicId, from: offset, to: offset + 1 });
    this.endRequestedRetries([delivery]);
    this.countFailure(delivery);
    this.close(delivery);
  }

  /** Records events that were gone before they were read. */
  recordGap(gap: Gap): void {
    this.journal.gap(gap);
  }

  /** Leaves live, or stays behind for another reason. Waiting events are dropped and read again. */
  goBehind(reason: BehindReason, liveOffset: number): void {
    this.position.goBehind(reason, liveOffset);
    this.journal.rowMoved();
    this.dropWaiting();
  }

  /**
   * Whether catching up has reached live, and the receiver keeps up.
   * @param readBefore no delivery that still waits to be sent may have been read earlier
   */
  canRejoin(liveOffset: number, readBefore: number): boolean {
    if (!this.hasCaughtUp(liveOffset)) return false;
    // Otherwise the next review would leave live again.
    if (this.hasTenants && this.overflows) return false;
    const oldest = this.queue.first;
    if (oldest?.rowState === 'none' && oldest.readAt < readBefore) return false;
    for (const delivery of this.withoutRow) {
      if (this.startedLate(delivery) && !this.rows.has(delivery)) return false;
      // The next in turn may not be the oldest.
      const isOld = this.hasTenants && delivery.state === 'ready' && delivery.readAt < readBefore;
      if (isOld && !this.rows.has(delivery)) return false;
    }
    return true;
  }

  protected hasCaughtUp(liveOffset: number): boolean {
    const { followsLive, nextOffset } = this.position;
    return !followsLive && !this.halted && nextOffset === liveOffset && this.queue.held.isEmpty;
  }

  rejoin(liveOffset: number): void {
    this.position.rejoin(liveOffset);
    this.journal.rowMoved();
  }

  /**
   * Reads again from an offset.
   * @param settledBefore what is settled before this offset stays so
   */
  jump(offset: number, reason: BehindReason, settledBefore: number): void {
    const settled = new FormerlySettled(this.position.settledOffsets(this.formerlySettled));
    for (const delivery of this.withoutRow) {
      if (delivery.state === 'in-flight') this.rows.keep(delivery);
      delivery.holdsFloor = false;
    }
    this.position.jump(offset, reason);
    this.formerlySettled = settled.before(settledBefore);
    this.journal.rowMoved();
    this.dropWaiting();
  }

  /**
   * Adds the settled offsets to the next checkpoint if a crash would repeat many deliveries
   * without.
   * @param floor the partition's floor in that checkpoint
   */
  reviewSettled(floor: number): void {
    const from = this.position.fromOffset ?? floor;
    this.unsaved = this.unsaved.filter((offset) => offset >= from);
    if (this.unsaved.length > this.options.limits.maxRepeated) this.journal.rowMoved();
  }

  /** An older filter may have been applied to the events before this offset. */
  get matchedUntil(): number {
    return Math.max(this.position.readUntil, this.formerlySettled?.until ?? 0);
  }

  /** @param from where the newer filter begins */
  useFilter(filterRevision: number, from: number, liveOffset: number): void {
    if (filterRevision === this.filterRevision) return;
    this.filterRevision = filterRevision;
    this.formerlySettled = this.formerlySettled?.before(from);
    this.journal.rowMoved();
    this.holdAfter(from, liveOffset);
  }

  /** Holds the rows that a former owner may have held. Call it once all rows are restored. */
  restored(liveOffset: number): void {
    const { row } = this.options;
    if (row?.reason === 'filter' && row.fromOffset !== null) {
      this.holdAfter(row.fromOffset, liveOffset);
    }
  }

  /**
   * A newer filter may match events from this offset on that the lane has not seen. Deliveries with
   * rows are not read again, so they wait until the lane knows all events before them.
   */
  holdAfter(offset: number, liveOffset: number): void {
    const held = [...this.deliveries].filter(
      (each) =>
        each.offset > offset &&
        this.keepsOrder(each) &&
        (each.state === 'in-flight' || (isWaiting(each) && this.rows.has(each))),
    );
    if (held.length === 0) return;
    for (const delivery of held) if (!this.rows.has(delivery)) this.rows.keep(delivery);
    this.queue.hold(held);
    this.goBehind('filter', liveOffset);
  }

  protected releaseHeld(): void {
    if (!this.queue.held.isEmpty) this.queue.releaseHeld(this.position.fromOffset ?? Infinity);
  }

  private keepsOrder({ orderKey, operationId, ofFormerTopic }: Delivery): boolean {
    return orderKey !== null && operationId === null && !ofFormerTopic;
  }

  /** Stops sending and the retry clocks, because the subscription is paused or disabled. */
  halt(now: number, liveOffset: number): void {
    if (this.haltedAt !== null) return;
    this.haltedAt = now;
    this.goBehind('halted', liveOffset);
  }

  /** Applies a changed schedule to waiting deliveries. */
  reschedule(): void {
    for (const delivery of this.deliveries) {
      const due = this.dueOf(delivery);
      if (due === delivery.due || due === null) continue;
      if (delivery.state === 'retrying') this.queue.wait(delivery, due);
      else delivery.due = due;
    }
  }

  resume(now: number): void {
    if (this.haltedAt === null) return;
    const byMs = Math.max(0, now - this.haltedAt);
    this.haltedAt = null;
    this.journal.rowMoved();
    this.postponeRetries(byMs);
  }

  protected postponeRetries(byMs: number): void {
    this.journal.shift(byMs);
    for (const delivery of this.deliveries) {
      if (delivery.due !== null) delivery.due += byMs;
      if (delivery.pause !== null) delivery.pause = postpone(delivery.pause, byMs);
    }
    this.queue.shift(byMs);
  }

  /**
   * Copies records that wait long out of Kafka's responses, which they keep in memory. A delivery
   * that gets a row does so then.
   */
  detachOld(readBefore: number): void {
    if (readBefore < this.detachedBefore + DETACH_EVERY_MS) return;
    this.detachedBefore = readBefore;
    for (const { readAt, record } of this.withoutRow) {
      if (readAt > readBefore) return;
      record?.detach?.();
    }
  }

  /**
   * Prepares a checkpoint: deliveries that wait too long become rows, or are read again later.
   * @param readBefore deliveries that were read earlier have waited too long
   */
  review(readBefore: number, liveOffset: number): void {
    let late = false;
    let behind = this.overflows;
    for (const delivery of this.withoutRow) {
      if (delivery.readAt > readBefore) break;
      if (this.startedLate(delivery) && delivery.startedAt > readBefore) {
        behind = true;
        continue;
      }
      if (delivery.state === 'in-flight') this.rows.keep(delivery);
      else if (delivery.state === 'blocked') this.rows.park(delivery);
      else if (delivery.state === 'retrying' && !this.rows.full) this.rows.keep(delivery);
      if (!this.rows.has(delivery)) late = true;
    }
    const { followsLive, reason } = this.position;
    // Without room for rows, deliveries without one would block those of their key that have one.
    const stuck = late && this.rows.full;
    if (stuck || (followsLive && (late || behind))) {
      this.goBehind(reason ?? 'full', liveOffset);
    }
  }

  /**
   * Returns the changes for a checkpoint.
   * @param floor the partition's floor in the same checkpoint
   */
  collect({ floor, sequence, inFlightDue }: CheckpointMoment): LaneChanges {
    const { fromOffset } = this.position;
    // This reason tells the next owner to hold the rows too.
    const reason = this.queue.held.isEmpty ? this.position.reason : 'filter';
    if (fromOffset !== this.storedFrom) this.journal.rowMoved();
    this.storedFrom = fromOffset;
    const coveredBelow = Math.min(floor, fromOffset ?? floor);
    const row = (): LaneRow => ({
      subscriptionUid: this.subscriptionUid,
      fromOffset,
      reason: fromOffset === null ? null : (reason ?? 'full'),
      haltedAt: this.haltedAt,
      filterRevision: this.filterRevision,
      settled: this.settledBeyond(coveredBelow),
      seek: this.seek,
      putAt: this.putAt,
      putEpoch: this.position.putEpoch,
    });
    const { topicId } = this.options;
    const changes = this.journal.collect(row, { sequence, inFlightDue, coveredBelow, topicId });
    for (const delivery of changes.written)
      if (delivery.rowState === 'none') delivery.rowState = 'writing';
    return changes;
  }

  /** The checkpoint is stored, so its rows no longer hold the floor. */
  stored({ written, writes, coveredBelow }: LaneChanges): void {
    written.forEach((delivery, index) => {
      const write = writes[index];
      delivery.rowState = 'stored';
      if (write !== undefined && write.record !== null) delivery.rowHasRecord = true;
      this.withoutRow.delete(delivery);
      this.release(delivery);
      if (write?.state === 'dead' && delivery.state === 'dead-lettering') this.leaveToRow(delivery);
      else if (this.mayUnload(delivery)) this.queue.unload(delivery);
      else delivery.record?.detach?.();
    });
    this.stopSkipping(coveredBelow);
  }

  /** The checkpoint was not confirmed. */
  notStored(changes: LaneChanges): void {
    this.journal.restore(changes);
  }

  /** A record that the row or the log has need not stay in memory until its turn. */
  protected mayUnload({ state, due, rowHasRecord }: Delivery): boolean {
    // Parked at collection, it may have failed since. Then its record is not stored yet.
    if (state === 'blocked' && due === null) return true;
    return (state === 'blocked' || state === 'retrying') && rowHasRecord;
  }

  private settledBeyond(offset: number): SettledOffsets | null {
    this.unsaved = [];
    const settled = this.position.settledOffsets(this.formerlySettled);
    return settled.until > offset ? settled : null;
  }

  /** The lane may have gone back since the checkpoint began. It still skips what it reads again. */
  private stopSkipping(coveredBelow: number): void {
    const readBelow = Math.min(coveredBelow, this.position.fromOffset ?? coveredBelow);
    for (const offset of this.skip) if (offset < readBelow) this.skip.delete(offset);
  }

  /** Ends requested retries that did not deliver their events. */
  private endRequestedRetries(deliveries: readonly Delivery[]): void {
    for (const delivery of deliveries) {
      const { requestedRetry } = delivery;
      if (requestedRetry === null || requestedRetry.state === 'finished') continue;
      this.journal.retryFailed(delivery, requestedRetry.operationId);
      delivery.setRetryState('finished');
    }
  }

  protected dueOf({ due, pause, attempts }: Delivery): number | null {
    if (due === null || pause === null || attempts === 0) return due;
    return dueUnder(this.options.schedule(), attempts, { ...pause, due });
  }

  /**
   * Whether a running attempt had to wait for its start. A row would give rows to all events that
   * wait behind its key, although the receiver may answer in time.
   */
  private startedLate({ state, readAt, startedAt }: Delivery): boolean {
    const waitedMs = startedAt - readAt;
    return state === 'in-flight' && waitedMs > this.options.limits.settleWithinMs / 2;
  }

  /** Whether more events wait in memory than a live lane may have. */
  get overflows(): boolean {
    const { maxWaiting, maxWaitingBytes } = this.options.limits;
    return this.withoutRow.size > maxWaiting || this.queue.bytes > maxWaitingBytes;
  }

  /** Keeps only the offset of a new delivery if the lane has as many bytes as it may. */
  private limitBytes(delivery: Delivery): void {
    const isFull = this.queue.bytes >= this.options.limits.catchUpBytes;
    if (!isFull || this.position.followsLive || !this.looksAhead) return;
    delivery.summary = this.options.summarise(delivery);
    delivery.summaryBytes = textBytesOf(delivery);
    delivery.unloadedBytes = delivery.bytes;
    delivery.record = undefined;
  }

  /** A delivery without a row was read again after a jump, so it holds the floor again. */
  private holdAgain(delivery: Delivery): void {
    if (delivery.holdsFloor || !this.withoutRow.has(delivery)) return;
    this.position.read(delivery.offset);
    delivery.holdsFloor = true;
  }

  protected isOrdered(redriven: boolean): boolean {
    return redriven || this.options.ordered();
  }

  protected deliveryOf(stored: PendingRecord, readAt: number): Delivery {
    const { topicId, offset, operationId, orderKey } = stored;
    const redriven = stored.state === 'redrive' || operationId !== null;
    const recordKey = orderKey?.toString('latin1') ?? null;
    const ordered = stored.state !== 'delayed' && this.isOrdered(redriven);
    const ofFormerTopic = topicId !== this.options.topicId;
    // Redriven events keep the order of their offsets, whatever their tenants.
    const tenant = !redriven && this.options.takesTurns?.() ? tenantOf(recordKey) : undefined;
    const origin = { topicId, offset, recordKey, tenant, ordered, readAt, ofFormerTopic };
    const delivery = new Delivery(origin);
    delivery.rowState = 'stored';
    delivery.rowHasRecord = this.keepsRecords ? stored.state !== 'parked' : redriven;
    delivery.attempts = stored.attempts;
    if (stored.state !== 'redrive') delivery.expiredLeases = stored.expiredLeases ?? 0;
    delivery.due = stored.state === 'retry' || stored.state === 'delayed' ? stored.due : null;
    delivery.pause = stored.pause;
    delivery.due = this.dueOf(delivery);
    delivery.operationId = operationId;
    return delivery;
  }

  /** A redrive or resend made a row for a delivery that is still active. Both end together. */
  private joinRow(delivery: Delivery, { operationId }: PendingRecord): void {
    if (delivery.state === 'dead-lettering') this.revive(delivery);
    delivery.operationId ??= operationId;
    if (delivery.rowState !== 'none') return;
    this.rows.adopt(delivery);
    if (this.queue.held.has(delivery)) this.queue.held.add(delivery, true);
    this.withoutRow.delete(delivery);
    this.release(delivery);
    delivery.record?.detach?.();
  }

  /** Restarts a delivery whose dead letter was redriven before the lane knew that it is stored. */
  private revive(delivery: Delivery): void {
    delivery.attempts = 0;
    delivery.expiredLeases = 0;
    delivery.operationId = null;
    this.queue.putFirst(delivery);
  }

  protected enter(delivery: Delivery): void {
    this.queue.enter(delivery);
    if (delivery.state === 'blocked') this.rows.park(delivery);
  }

  private release(delivery: Delivery): void {
    if (!delivery.holdsFloor) return;
    delivery.holdsFloor = false;
    this.position.settle(delivery.offset);
  }

  /** Ends a delivery that was delivered or lost. The next one of its key may proceed. */
  private close(delivery: Delivery): void {
    // A row that is not confirmed may not exist, and then its end stores nothing.
    if (delivery.rowState !== 'stored') this.unsaved.push(delivery.offset);
    this.rows.end(delivery);
    delivery.state = 'finished';
    this.release(delivery);
    const { topicId, offset } = delivery;
    // The reader will still reach an event that was restored from its row, or read before a jump.
    if (topicId === this.options.topicId && !this.position.isSettled(offset)) this.skip.add(offset);
    this.forget(delivery);
    this.freeKey(delivery);
  }

  /** Lets the key of a closed delivery go on. */
  protected freeKey(delivery: Delivery): void {
    this.leave(delivery);
  }

  /** Ends a delivery whose stored row stands for it: a dead letter, or a `delayed` row. */
  protected leaveToRow(delivery: Delivery): void {
    delivery.state = 'finished';
    if (delivery.topicId === this.options.topicId) this.skip.add(delivery.offset);
    this.forget(delivery);
    this.leave(delivery);
  }

  private countFailure({ operationId }: Delivery): void {
    if (operationId !== null) this.journal.step({ operationId, delivered: 0, failed: 1 });
  }

  protected forget(delivery: Delivery): void {
    this.withoutRow.delete(delivery);
    this.deliveries.delete(delivery);
  }

  /** The next delivery of its key may proceed. */
  protected leave(delivery: Delivery): void {
    const next = this.queue.leave(delivery);
    if (next !== undefined) this.rows.unpark(next);
  }

  private dropWaiting(): void {
    const goes = (delivery: Delivery): boolean => isWaiting(delivery) && !this.rows.has(delivery);
    const dropped = new Set([...this.withoutRow].filter(goes));
    this.queue.drop(dropped);
    for (const delivery of dropped) {
      delivery.state = 'finished';
      this.withoutRow.delete(delivery);
      this.deliveries.delete(delivery);
      if (delivery.holdsFloor) this.position.drop(delivery.offset);
    }
  }
}
