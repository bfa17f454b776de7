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

/** The unfinished deliveries of a lane: how each enters it, holds the floor, and leaves. Pure. */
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

  /** Whether the lane reads far ahead: to find other tenants' events, or because a rule asks. */
  get looksAhead(): boolean {
    const takesTurns = this.hasTenants && this.options.takesTurns?.() === true;
    return takesTurns || this.rules.readsAhead === 'offsets';
  }

  /** Whether more deliveries wait in memory than a lane that follows the live reader may have. */
  get isCrowded(): boolean {
    const { maxWaiting, maxWaitingBytes } = this.options.limits;
    return this.withoutRow.size > maxWaiting || this.order.bytes > maxWaitingBytes;
  }

  /** Whether the events of this key go one after the other. */
  isOrdered(recordKey: string | null): boolean {
    return this.options.ordered() || this.kind.isAlwaysOrdered(recordKey);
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
    const ordered = this.isOrdered(recordKey);
    const origin = { topicId, offset, recordKey, tenant, ordered, readAt, record };
    const delivery = this.kind.createDelivery(origin);
    if (tenant !== undefined) this.hasTenants = true;
    if (this.order.bytes >= this.options.limits.catchUpBytes) this.limitBytes(delivery);
    delivery.holdsFloor = !isFed;
    delivery.delayUntil(due);
    this.deliveries.add(delivery);
    if (!isFed) this.withoutRow.add(delivery);
    this.enter(delivery, offer);
    // The lane may have delivered this event before it jumped back. If the end of its old row is
    // not stored yet, that end would remove a new row too. So the row is written again instead.
    if (!this.journal.revived(delivery)) return;
    this.rows.renew(delivery);
    // The lane may yet read an earlier event of the key again, which this row must not overtake.
    if (!isFed && !this.position.followsLive && delivery.keepsOrder) {
      this.order.hold([delivery]);
      this.journal.rowMoved();
    }
  }

  /** Restores a row, in offset order. `done`, `dead` and `delayed` only mark offsets to skip. */
  restore(stored: PendingRecord, readAt: number): void {
    const { offset, topicId, state } = stored;
    const current = topicId === this.options.topicId;
    if (state === 'done') this.journal.found(offset, topicId);
    if (state === 'done' || state === 'dead' || state === 'delayed') {
      if (current) this.skip.add(offset);
      return;
    }
    const present = this.deliveries.find(stored);
    if (present !== undefined) return this.joinRow(present, stored);
    // Cancel any planned end of this row, or a checkpoint would delete it although it is needed.
    this.journal.revived(stored);
    this.enter(this.addStored(stored, readAt), stored);
  }

  /** Creates and adds the delivery of a row. It is not in the lane's order yet. */
  addStored(stored: PendingRecord, readAt: number): Delivery {
    const { topicId, offset, operationId, orderKey } = stored;
    const isManualRetry = stored.state === 'redrive' || operationId !== null;
    const recordKey = orderKey?.toString('latin1') ?? null;
    const wantsOrder =
      this.isOrdered(recordKey) || (isManualRetry && !this.kind.manualRetriesFollowPolicy);
    const ordered = (stored.state !== 'delayed' || stored.keyHash !== undefined) && wantsOrder;
    const ofFormerTopic = topicId !== this.options.topicId;
    const tenant = this.options.takesTurns?.() ? (stored.tenant ?? tenantOf(recordKey)) : undefined;
    const origin = { topicId, offset, recordKey, tenant, ordered, readAt, ofFormerTopic };
    // Redriven events keep the order of their offsets, whatever their tenants.
    const delivery = this.kind.createDelivery({ ...origin, sharesTurn: isManualRetry });
    const hasRecord = stored.hasRecord ?? stored.state !== 'parked';
    delivery.restore(stored, this.kind.reliesOnLog ? isManualRetry : hasRecord);
    this.rows.count(delivery);
    delivery.reschedule(this.dueOf(delivery));
    if (!ofFormerTopic) this.skip.delete(offset);
    this.deliveries.add(delivery);
    return delivery;
  }

  /** Whether `offer` would ignore the event that the live or the catch-up reader has just read. */
  knows(offset: number): boolean {
    return this.deliveries.at(offset) !== undefined || this.isSettled(offset, offset);
  }

  /** Whether the lane ignores this offset, because the event has ended or only its row remains. */
  skips(offset: number): boolean {
    return this.skip.has(offset);
  }

  skipAt(offset: number): void {
    this.skip.add(offset);
  }

  /** Whether `skips` holds for this offset or a later one. */
  skipsFrom(offset: number): boolean {
    return [...this.skip].some((each) => each >= offset);
  }

  /** Whether an event without a delivery is settled or in a flood. If not, it is still unread. */
  isSettled(offset: number, liveOffset: number): boolean {
    const { position } = this;
    if ((position.followsLive && offset < liveOffset) || this.skip.has(offset)) return true;
    return position.isSettled(offset) || position.formerlySettled?.has(offset) === true;
  }

  /** A delivery's due time under the present schedule. */
  dueOf({ due, backoff, attempts }: Delivery): number | null {
    if (due === null || backoff === null || attempts === 0 || this.kind.keepsDueTimes) return due;
    return dueUnder(this.options.schedule(), attempts, { ...backoff, due });
  }

  /** Ends a delivery and its row. The key goes on at once, or in a queue after the checkpoint. */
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
    if (!this.kind.keysWaitForCheckpoint) this.leave(delivery);
    else if (delivery.orderKey !== null) this.journal.keyWaits(delivery);
  }

  /** Ends a delivery whose stored row stands for it: a dead letter, or a `delayed` row. */
  leaveToRow(delivery: Delivery): void {
    if (delivery.topicId === this.options.topicId) this.skip.add(delivery.offset);
    this.forget(delivery);
    this.leave(delivery);
  }

  /** Finishes a delivery and removes it from memory. The next one of its key still waits. */
  forget(delivery: Delivery): void {
    if (delivery.state === 'finished') return;
    this.remove(delivery);
    for (const rule of this.rules.all) rule.left?.(delivery);
  }

  /** Takes a delivery out of its key's line, so that the next delivery of the key may go. */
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

  /** A jump forgets unsettled offsets. Running attempts get rows, or a crash could lose them. */
  beforeJump(): void {
    for (const delivery of this.withoutRow) {
      if (delivery.state === 'in-flight') this.rows.keep(delivery);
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

  /** Forgets skipped offsets that no reader will reach. The lane may have jumped back meanwhile. */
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
    for (const rule of this.rules.all) rule.entered?.(delivery, source);
    this.order.enter(delivery);
    if (delivery.state === 'blocked' && !this.rules.schedules(delivery)) this.rows.park(delivery);
  }

  /** Unloads a new delivery's record if the lane reads far ahead or has pinned rows. */
  private limitBytes(delivery: Delivery): void {
    const readsFar = !this.position.followsLive && this.looksAhead;
    if (readsFar || this.options.budget.pinned.size > 0)
      delivery.unload(this.options.summarise(delivery));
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

  /** Restarts a delivery whose dead letter a user redrove before its checkpoint was confirmed. */
  private revive(delivery: Delivery): void {
    delivery.resetAttempts();
    this.order.putFirst(delivery);
  }
}
