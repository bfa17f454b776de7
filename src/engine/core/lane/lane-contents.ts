import type { PendingRecord } from '../checkpoint.js';
import type { Delivery } from '../delivery.js';
import { tenantOf } from '../order-key.js';
import { dueUnder } from '../retry-schedule.js';
import { DeliveryList, LaneDeliveries } from './lane-deliveries.js';
import type { LaneJournal } from './lane-journal.js';
import type { LaneOptions, LaneKind, Offer } from './lane-options.js';
import type { LaneOrder } from './lane-order.js';
import type { LanePosition } from './lane-position.js';
import type { LaneRows } from './lane-rows.js';
import type { LaneRules } from './lane-rules.js';

/**
 * The unfinished deliveries of a lane (one subscription in one partition): how they enter the lane
 * and how they leave it. A delivery's "row" is its pending record in Postgres. A delivery read from
 * the log holds back the floor, the lowest unsettled offset, until it ends or its row is stored.
 * Pure.
 */
export class LaneContents {
  readonly deliveries: LaneDeliveries;
  /** Deliveries without a stored row, oldest first. */
  readonly withoutRow = new DeliveryList();
  hasTenants = false;
  /** Settled offsets that may be read again, and are then skipped. */
  private readonly skip = new Set<number>();

  constructor(
    private readonly options: LaneOptions,
    private readonly kind: LaneKind,
    private readonly rules: LaneRules,
    private readonly position: LanePosition,
    private readonly order: LaneOrder,
    private readonly journal: LaneJournal,
    private readonly rows: LaneRows,
  ) {
    this.deliveries = new LaneDeliveries(options.topicId);
  }

  /**
   * Whether catch-up reading goes far ahead of the deliveries, either to find other tenants' events
   * or because a `LaneRule` asks for it.
   */
  get looksAhead(): boolean {
    const takesTurns = this.hasTenants && this.options.takesTurns?.() === true;
    return takesTurns || this.rules.readsAhead === 'offsets';
  }

  /**
   * Whether too many deliveries or bytes wait in memory for the lane to keep getting events from
   * the partition's shared reader.
   */
  get isCrowded(): boolean {
    const { maxWaiting, maxWaitingBytes } = this.options.limits;
    return this.withoutRow.size > maxWaiting || this.order.bytes > maxWaitingBytes;
  }

  /** Whether the events of this key are delivered one after the other. */
  isOrdered(recordKey: string | null): boolean {
    return this.options.ordered() || this.kind.isAlwaysOrdered(recordKey);
  }

  /** Creates the delivery for an event from a reader, unless the lane already knows the event. */
  offer(offer: Offer, readAt: number): void {
    const { offset, recordKey, tenant, priority, record, due = null, isFed = false } = offer;
    const present = this.deliveries.at(offset);
    if (present !== undefined) return this.holdAgain(present);
    if (!isFed) {
      if (this.position.formerlySettled?.has(offset)) this.position.readSettled(offset);
      if (this.skip.has(offset) || this.position.isSettled(offset)) return;
      this.position.read(offset);
    }
    const { topicId } = this.options;
    const ordered = this.isOrdered(recordKey);
    const origin = { topicId, offset, recordKey, tenant, priority, ordered, readAt, record };
    const delivery = this.kind.createDelivery(origin);
    if (tenant !== undefined) this.hasTenants = true;
    if (this.order.bytes >= this.options.limits.catchUpBytes) this.limitBytes(delivery);
    delivery.holdsFloor = !isFed;
    delivery.delayUntil(due);
    this.deliveries.add(delivery);
    if (!isFed) this.withoutRow.add(delivery);
    this.enter(delivery, offer);
    // The lane may have delivered this event before it jumped back in the log. If the removal of
    // the old row is still to be stored, it would also remove a new row for the same offset. So the
    // removal is cancelled, and the row is written again for this delivery.
    if (!this.journal.revived(delivery)) return;
    this.rows.renew(delivery);
    // Catch-up reading may still bring an earlier event of the same key. This delivery now has a
    // row, so it must be blocked explicitly, or it could overtake that event.
    if (!isFed && !this.position.followsLive && delivery.keepsOrder) {
      this.order.hold([delivery]);
      this.journal.rowMoved();
    }
  }

  /**
   * Takes a stored row into the lane. Call it in the order of offsets. A `done`, `dead` or
   * `deferred` row gets no delivery, and only marks its offset as one to skip.
   */
  restore(stored: PendingRecord, readAt: number): void {
    const { offset, topicId, state } = stored;
    const current = topicId === this.options.topicId;
    if (state === 'done') this.journal.found(offset, topicId);
    if (state === 'done' || state === 'dead' || state === 'deferred') {
      if (current) this.skip.add(offset);
      return;
    }
    const present = this.deliveries.find(stored);
    if (present !== undefined) return this.joinRow(present, stored);
    // Cancel any planned removal of this row, or a checkpoint would delete a row that is needed.
    this.journal.revived(stored);
    this.enter(this.addStored(stored, readAt), stored);
  }

  /**
   * Creates the delivery for a pending record from Postgres, and adds it to `deliveries`. It cannot
   * start until the caller has also passed it to `LaneOrder.enter`.
   */
  addStored(stored: PendingRecord, readAt: number): Delivery {
    const { topicId, offset, operationId, orderKey, priority } = stored;
    const isManualRetry = stored.state === 'requested' || operationId !== null;
    const recordKey = orderKey?.toString('latin1') ?? null;
    const ordered =
      this.isOrdered(recordKey) || (isManualRetry && !this.kind.manualRetriesFollowPolicy);
    const ofFormerTopic = topicId !== this.options.topicId;
    const tenant = this.options.takesTurns?.() ? (stored.tenant ?? tenantOf(recordKey)) : undefined;
    const origin = { topicId, offset, recordKey, tenant, priority, ordered, readAt, ofFormerTopic };
    // Manual retries all share one round-robin turn, so they go in the order of their offsets,
    // whatever their tenants. With priorities, one tenant's could then hold back another's.
    const sharesTurn = isManualRetry && !this.options.hasPriorities?.();
    const delivery = this.kind.createDelivery({ ...origin, sharesTurn });
    const hasRecord = stored.hasRecord ?? stored.state !== 'queued';
    delivery.restore(stored, this.kind.reliesOnLog ? isManualRetry : hasRecord);
    this.rows.count(delivery);
    delivery.reschedule(this.dueOf(delivery));
    if (!ofFormerTopic) this.skip.delete(offset);
    this.deliveries.add(delivery);
    return delivery;
  }

  /**
   * Whether an event that a reader has just read already has a delivery or is settled, so that
   * `offer` would ignore it. `LaneOverflow` keeps such events out of its ranges, or they would be
   * delivered twice.
   */
  knows(offset: number): boolean {
    return this.deliveries.at(offset) !== undefined || this.isSettled(offset, offset);
  }

  /**
   * Whether the lane ignores this offset, because the event has ended or now exists only as a row.
   */
  skips(offset: number): boolean {
    return this.skip.has(offset);
  }

  skipAt(offset: number): void {
    this.skip.add(offset);
  }

  /**
   * Whether `skips` is true for this offset or any later one. The lane must then stay in memory,
   * because its row does not store these offsets.
   */
  skipsFrom(offset: number): boolean {
    return [...this.skip].some((each) => each >= offset);
  }

  /**
   * For an event that has no delivery in memory: whether it is settled or waits in an overflow
   * range. If not, the lane has yet to read it.
   */
  isSettled(offset: number, liveOffset: number): boolean {
    const { position } = this;
    if ((position.followsLive && offset < liveOffset) || this.skip.has(offset)) return true;
    return position.isSettled(offset) || position.formerlySettled?.has(offset) === true;
  }

  /** A delivery's due time under the current retry schedule, which may have changed. */
  dueOf({ due, backoff, attempts }: Delivery): number | null {
    if (due === null || backoff === null || attempts === 0 || this.kind.keepsDueTimes) return due;
    return dueUnder(this.options.schedule(), attempts, { ...backoff, due });
  }

  /**
   * Ends a delivery and its row. The next delivery of its key may start at once, or in a queue once
   * a checkpoint has stored the end.
   */
  close(delivery: Delivery): void {
    // Without a confirmed row, only the lane's settled offsets can record that the event has ended.
    if (delivery.rowState !== 'stored') this.journal.unsaved.push(delivery.offset);
    this.journal.end(delivery);
    this.order.limits.release(delivery);
    this.release(delivery);
    const { topicId, offset } = delivery;
    // The reader has yet to reach this offset, and would deliver the event again.
    if (topicId === this.options.topicId && !this.position.isSettled(offset)) this.skip.add(offset);
    this.forget(delivery);
    if (!this.kind.keysWaitForCheckpoint) return this.leave(delivery);
    if (delivery.orderKey === null) return;
    // It may have waited outside memory, and so outside its line.
    this.order.lines.include(delivery);
    this.journal.keyWaits(delivery);
  }

  /**
   * Removes a delivery from memory once its `dead` or `deferred` row is stored. From now on only
   * that row represents the event.
   */
  leaveToRow(delivery: Delivery): void {
    if (delivery.topicId === this.options.topicId) this.skip.add(delivery.offset);
    this.forget(delivery);
    this.leave(delivery);
  }

  /** Finishes a delivery and removes it from memory. Its key stays blocked until `leave`. */
  forget(delivery: Delivery): void {
    if (delivery.state === 'finished') return;
    this.remove(delivery);
    for (const rule of this.rules.perDelivery) rule.left?.(delivery);
  }

  /** Frees the delivery's key, so that the next delivery of that key may start. */
  leave(delivery: Delivery): void {
    const next = this.order.leave(delivery);
    if (next !== undefined) this.rows.dropBlocked(next);
  }

  /** Lets the floor move past a delivery that has ended or has a stored row. */
  release(delivery: Delivery): void {
    if (!delivery.holdsFloor) return;
    delivery.holdsFloor = false;
    this.position.settle(delivery.offset);
  }

  /**
   * Prepares a jump to another offset, which forgets all unsettled offsets. Deliveries with a
   * running attempt get rows, because a crash could otherwise lose them.
   */
  beforeJump(): void {
    for (const delivery of this.withoutRow) {
      if (delivery.state === 'running') this.rows.keep(delivery);
      delivery.holdsFloor = false;
    }
  }

  /** Drops the waiting deliveries that have no row. The lane reads them again later. */
  dropWaiting(): void {
    const goes = (delivery: Delivery): boolean => delivery.isWaiting && !this.rows.has(delivery);
    const dropped = new Set([...this.withoutRow].filter(goes));
    this.order.withdrawAll(dropped);
    for (const delivery of dropped) {
      this.remove(delivery);
      if (delivery.holdsFloor) this.position.drop(delivery.offset);
    }
    for (const rule of this.rules.all) rule.dropped?.(dropped);
  }

  /**
   * Forgets the offsets to skip that no reader will reach any more. The lane may have jumped back
   * since the checkpoint computed `coveredBelow`, so its current position counts too.
   */
  stopSkipping(coveredBelow: number): void {
    const readBelow = Math.min(coveredBelow, this.position.fromOffset ?? coveredBelow);
    for (const offset of this.skip) if (offset < readBelow) this.skip.delete(offset);
  }

  private remove(delivery: Delivery): void {
    this.withoutRow.delete(delivery);
    this.deliveries.delete(delivery);
    this.rows.uncount(delivery);
    delivery.finish();
  }

  private enter(delivery: Delivery, source: Offer | PendingRecord): void {
    for (const rule of this.rules.perDelivery) rule.entered?.(delivery, source);
    this.order.enter(delivery);
    if (delivery.state === 'blocked' && !this.rules.schedules(delivery))
      this.rows.keepBlocked(delivery);
  }

  /**
   * Called when the lane's records use too much memory. Evicts a new delivery's Kafka record if the
   * lane reads far ahead, has pinned rows (see `LaneRows.pin`), or has priorities.
   */
  private limitBytes(delivery: Delivery): void {
    const readsFar = !this.position.followsLive && this.looksAhead;
    if (readsFar || this.options.budget.pinned.size > 0 || delivery.priority !== undefined)
      delivery.unload(this.options.summarise(delivery));
  }

  /**
   * The event of a delivery without a row was read again after a jump, so the delivery must hold
   * back the floor again.
   */
  private holdAgain(delivery: Delivery): void {
    if (delivery.holdsFloor || !this.withoutRow.has(delivery)) return;
    this.position.read(delivery.offset);
    delivery.holdsFloor = true;
  }

  /**
   * A manual retry or a resend has created a row for an event that still has a delivery in memory.
   * The delivery adopts the row, so that both end together.
   */
  private joinRow(delivery: Delivery, { operationId }: PendingRecord): void {
    if (delivery.state === 'dead-lettering') this.revive(delivery);
    delivery.operationId ??= operationId;
    if (delivery.rowState !== 'none') return;
    this.rows.adopt(delivery);
    this.withoutRow.delete(delivery);
    this.release(delivery);
    delivery.record?.detach?.();
  }

  /**
   * Restarts a delivery whose dead letter a user has retried before the lane learned that the dead
   * letter was stored.
   */
  private revive(delivery: Delivery): void {
    delivery.resetAttempts();
    this.order.putFirst(delivery);
  }
}
