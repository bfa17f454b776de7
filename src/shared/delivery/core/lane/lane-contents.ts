import type { PendingRecord } from '../checkpoint.js';
import { Delivery, textBytesOf } from '../delivery.js';
import { GroupSizes } from '../floods/flood.js';
import { DeliveryList, LaneDeliveries } from './lane-deliveries.js';
import type { LaneJournal } from './lane-journal.js';
import type { LaneOptions, LaneKind, Offer } from './lane-options.js';
import { isWaiting, type LaneOrder } from './lane-order.js';
import type { LanePosition } from './lane-position.js';
import { tenantOf } from '../order-key.js';
import type { LaneRows } from './pending-budget.js';
import { dueUnder } from '../retry-schedule.js';

/** The unfinished deliveries of a lane: how each enters it, holds the floor, and leaves. Pure. */
export class LaneContents {
  readonly deliveries: LaneDeliveries;
  /** Deliveries without a stored row, oldest first. */
  readonly withoutRow = new DeliveryList();
  readonly groupSizes = {
    perTenant: new GroupSizes('perTenant'),
    perKey: new GroupSizes('perKey'),
  };
  hasTenants = false;
  /** Settled offsets that may be read again, and are then skipped. */
  private readonly skip = new Set<number>();

  constructor(
    private readonly options: LaneOptions,
    private readonly kind: LaneKind,
    private readonly position: LanePosition,
    private readonly order: LaneOrder,
    private readonly journal: LaneJournal,
    private readonly rows: LaneRows,
  ) {
    this.deliveries = new LaneDeliveries(options.topicId);
  }

  /** Whether it reads far ahead to find the events of other tenants, or of keys below their limit. */
  get looksAhead(): boolean {
    const { takesTurns, floodLimits } = this.options;
    return (this.hasTenants && takesTurns?.() === true) || floodLimits?.() !== undefined;
  }

  /** Takes an event from a reader, unless the lane already knows it. */
  offer(offer: Offer, readAt: number): void {
    const { offset, recordKey, tenant, record, due = null, isFed = false } = offer;
    const present = this.deliveries.at(offset);
    if (present !== undefined) return this.holdAgain(present);
    if (!isFed) {
      if (this.position.formerlySettled?.has(offset)) this.position.readSettled(offset);
      if (this.skip.has(offset) || this.position.isSettled(offset)) return;
      this.position.read(offset);
    }
    const { topicId } = this.options;
    const ordered = this.options.ordered();
    const delivery = new Delivery({ topicId, offset, recordKey, tenant, ordered, readAt, record });
    if (tenant !== undefined) this.hasTenants = true;
    if (this.order.bytes >= this.options.limits.catchUpBytes) this.limitBytes(delivery);
    delivery.holdsFloor = !isFed;
    delivery.due = due;
    if (delivery.orderKey !== null && this.order.bursts.isOn)
      this.order.bursts.begin(delivery, record.timestamp);
    this.deliveries.add(delivery);
    if (!isFed) this.withoutRow.add(delivery);
    this.enter(delivery);
    // The lane may have delivered this event before it jumped back. If the end of its old row is
    // not stored yet, that end would remove a new row too. So the row is written again instead.
    if (!this.journal.revived(delivery)) return;
    this.rows.renew(delivery);
    // The delivery has a row now, so it could overtake an earlier event of its key that is dropped.
    if (!isFed && !this.position.followsLive && delivery.keepsOrder) {
      this.order.hold([delivery]);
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
    // The row is live again, whatever its state was.
    this.journal.revived(delivery);
    this.add(delivery);
    this.enter(delivery);
  }

  deliveryOf(stored: PendingRecord, readAt: number): Delivery {
    const { topicId, offset, operationId, orderKey } = stored;
    const redriven = stored.state === 'redrive' || operationId !== null;
    const recordKey = orderKey?.toString('latin1') ?? null;
    const wantsOrder = this.options.ordered() || (redriven && !this.kind.redrivesFollowPolicy);
    const ordered = (stored.state !== 'delayed' || stored.keySlot !== undefined) && wantsOrder;
    const ofFormerTopic = topicId !== this.options.topicId;
    const tenant = this.options.takesTurns?.() ? (stored.tenant ?? tenantOf(recordKey)) : undefined;
    const origin = { topicId, offset, recordKey, tenant, ordered, readAt, ofFormerTopic };
    // Redriven events keep the order of their offsets, whatever their tenants.
    const delivery = new Delivery({ ...origin, sharesTurn: redriven });
    delivery.rowState = 'stored';
    delivery.rowHasRecord = this.kind.reliesOnLog ? redriven : stored.state !== 'parked';
    delivery.attempts = stored.attempts;
    if (stored.state !== 'redrive') delivery.expiredLeases = stored.expiredLeases ?? 0;
    delivery.due = stored.state === 'retry' || stored.state === 'delayed' ? stored.due : null;
    delivery.pause = stored.pause;
    delivery.burst = stored.burst ?? null;
    delivery.firstDeliveredAt = stored.firstDeliveredAt ?? null;
    delivery.endedLease = stored.endedLease ?? null;
    delivery.due = this.dueOf(delivery);
    delivery.operationId = operationId;
    return delivery;
  }

  /** Adds the delivery of a row that is live again. */
  add(delivery: Delivery): void {
    if (!delivery.ofFormerTopic) this.skip.delete(delivery.offset);
    this.deliveries.add(delivery);
  }

  /** Whether `offer` would ignore the event that the live or the catch-up reader has just read. */
  knows(offset: number): boolean {
    return this.deliveries.at(offset) !== undefined || this.isSettled(offset, offset);
  }

  /** Whether the lane has had the event, and ignores it when it reads it again. */
  skips(offset: number): boolean {
    return this.skip.has(offset);
  }

  /** Whether an event without a delivery is settled or in a flood. Otherwise the lane will read it. */
  isSettled(offset: number, liveOffset: number): boolean {
    const { position } = this;
    if ((position.followsLive && offset < liveOffset) || this.skip.has(offset)) return true;
    return position.isSettled(offset) || position.formerlySettled?.has(offset) === true;
  }

  /** A delivery's due time under the present schedule. */
  dueOf({ due, pause, attempts }: Delivery): number | null {
    if (due === null || pause === null || attempts === 0 || this.kind.keepsDueTimes) return due;
    return dueUnder(this.options.schedule(), attempts, { ...pause, due });
  }

  /** Ends a delivery that was delivered or lost. The next one of its key may proceed. */
  close(delivery: Delivery): void {
    // A row that is not confirmed may not exist, and then its end stores nothing.
    if (delivery.rowState !== 'stored') this.journal.unsaved.push(delivery.offset);
    this.rows.end(delivery);
    this.order.limits.release(delivery);
    delivery.state = 'finished';
    this.release(delivery);
    const { topicId, offset } = delivery;
    // The reader will still reach an event that was restored from its row, or read before a jump.
    if (topicId === this.options.topicId && !this.position.isSettled(offset)) this.skip.add(offset);
    this.forget(delivery);
    if (!this.kind.keysWaitForCheckpoint) this.leave(delivery);
    else if (delivery.orderKey !== null) this.journal.keyWaits(delivery);
  }

  /** Ends a delivery whose stored row stands for it: a dead letter, or a `delayed` row. */
  leaveToRow(delivery: Delivery): void {
    delivery.state = 'finished';
    if (delivery.topicId === this.options.topicId) this.skip.add(delivery.offset);
    this.forget(delivery);
    this.leave(delivery);
  }

  forget(delivery: Delivery): void {
    this.kind.onForget?.(delivery);
    this.remove(delivery);
  }

  /** The next delivery of its key may proceed. */
  leave(delivery: Delivery): void {
    const next = this.order.leave(delivery);
    if (next !== undefined) this.rows.unpark(next);
  }

  /** Lets the floor pass a delivery that has ended or has a stored row. */
  release(delivery: Delivery): void {
    if (!delivery.holdsFloor) return;
    delivery.holdsFloor = false;
    this.position.settle(delivery.offset);
  }

  /** Drops the waiting deliveries that have no row. The lane reads them again later. */
  dropWaiting(): void {
    const goes = (delivery: Delivery): boolean => isWaiting(delivery) && !this.rows.has(delivery);
    const dropped = new Set([...this.withoutRow].filter(goes));
    this.order.drop(dropped);
    for (const delivery of dropped) {
      delivery.state = 'finished';
      this.remove(delivery);
      if (delivery.holdsFloor) this.position.drop(delivery.offset);
    }
    // The lane may now miss successors. If it is full, it must deliver some keys all the same.
    if (!this.order.bursts.isFull && !this.rows.full) this.order.debounceReady();
    this.kind.onDropped?.();
  }

  /** The lane may have gone back since the checkpoint began. It still skips what it reads again. */
  stopSkipping(coveredBelow: number): void {
    const readBelow = Math.min(coveredBelow, this.position.fromOffset ?? coveredBelow);
    for (const offset of this.skip) if (offset < readBelow) this.skip.delete(offset);
  }

  private remove(delivery: Delivery): void {
    this.withoutRow.delete(delivery);
    this.deliveries.delete(delivery);
    this.order.bursts.delete(delivery);
    this.rows.unpin(delivery);
    this.groupSizes.perTenant.delete(delivery);
    this.groupSizes.perKey.delete(delivery);
  }

  private enter(delivery: Delivery): void {
    this.kind.onEnter?.(delivery);
    if (delivery.burst !== null) this.order.bursts.add(delivery);
    this.order.enter(delivery);
    if (delivery.state === 'blocked' && delivery.burst === null) this.rows.park(delivery);
  }

  /** Keeps only the offset of a new delivery, because the lane has as many bytes as it may. */
  private limitBytes(delivery: Delivery): void {
    const readsFar = !this.position.followsLive && this.looksAhead;
    if (!readsFar && this.options.budget.pinned === 0) return;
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

  /** A redrive or resend made a row for a delivery that is still active. Both end together. */
  private joinRow(delivery: Delivery, { operationId }: PendingRecord): void {
    if (delivery.state === 'dead-lettering') this.revive(delivery);
    delivery.operationId ??= operationId;
    if (delivery.rowState !== 'none') return;
    this.rows.adopt(delivery);
    if (this.order.held.has(delivery)) this.order.held.add(delivery, true);
    this.withoutRow.delete(delivery);
    this.release(delivery);
    delivery.record?.detach?.();
  }

  /** Restarts a delivery whose dead letter was redriven before the lane knew that it is stored. */
  private revive(delivery: Delivery): void {
    delivery.attempts = 0;
    delivery.expiredLeases = 0;
    delivery.operationId = null;
    this.order.putFirst(delivery);
  }
}
