import type { PendingRecord } from '#shared/delivery/core/checkpoint.js';
import type { Delivery } from '#shared/delivery/core/delivery.js';
import type { LaneChanges } from '#shared/delivery/core/lane/lane-journal.js';
import type { LaneOptions } from '#shared/delivery/core/lane/lane-options.js';
import type { LaneParts } from '#shared/delivery/core/lane/lane-parts.js';
import { slotOf, storedOrderKey } from '#shared/delivery/core/order-key.js';
import { ofQueue } from './queue-delivery.js';

/**
 * Keeps the order of keys whose later messages are deferred, and so exist only as `delayed` rows.
 * The key's messages in memory come first, and must all have rows. Otherwise the lane could drop
 * one, and a recalled message would overtake it. When a message ends, the checkpoint frees its key,
 * so that the key's next row can be recalled (docs/design/engine.md). Pure.
 */
export class DeferredKeys {
  /** The number of `delayed` rows by `slotOf`. Too high a count only defers messages needlessly. */
  private readonly slots: Map<number, number>;
  private readonly deferring = new Set<Delivery>();
  private readonly recalling = new Map<string | null, Delivery>();
  /** The keys that the next checkpoint frees. See `FreedKey`. */
  private readonly freed: string[] = [];
  /** The lowest deferred offset that the running search for due rows may have missed. */
  private unseenFrom = Infinity;

  constructor(
    private readonly parts: LaneParts,
    private readonly options: Pick<LaneOptions, 'row' | 'subscriptionUid'>,
  ) {
    this.slots = new Map(options.row?.keySlots);
  }

  get isEmpty(): boolean {
    return this.slots.size === 0;
  }

  get isRecalling(): boolean {
    return this.recalling.size > 0;
  }

  /** Whether an ordered delivery waits for the checkpoint that defers or recalls it. */
  isMoving(delivery: Delivery): boolean {
    return this.deferring.has(delivery) || this.recalling.get(delivery.recordKey) === delivery;
  }

  /** Whether the key, or another one of its slot, has deferred messages. */
  mayHave(key: string | null): boolean {
    return !this.isEmpty && key !== null && this.slots.has(slotOf(key));
  }

  /**
   * Takes a new delivery out of the lane's order if it may follow deferred messages.
   * @returns whether the caller must defer it
   */
  takeFollower(delivery: Delivery): boolean {
    const { order, rows } = this.parts;
    const key = delivery.orderKey;
    if (key === null || !this.mayHave(key)) return false;
    const isHeld = order.held.hasKey(key);
    let last = -1;
    for (const other of order.lastFirst(key)) {
      if (other === delivery || !other.keepsOrder || !other.isActive) continue;
      // A message without a row proves that the slot's rows belong to other keys.
      if (last < 0 && !isHeld && !rows.has(other)) return false;
      last = Math.max(last, other.offset);
      if (other.rowState !== 'none' && !isHeld) break;
      rows.ensure(other);
    }
    if (last > delivery.offset) {
      // A changed filter has found this message late. It must go before the key's deferred ones.
      rows.ensure(delivery);
      return false;
    }
    order.withdraw(delivery);
    order.leave(delivery);
    this.add(delivery, last < 0 && !this.recalling.has(key));
    return true;
  }

  /**
   * Takes waiting deliveries out of the lane's order where that is safe, with all later ones of
   * their keys. @returns those that the caller must defer
   */
  takeTails(candidates: Iterable<Delivery>): ReadonlySet<Delivery> {
    const { order, rows } = this.parts;
    const taken = new Set<Delivery>();
    const seen = new Set<string>();
    for (const first of candidates) {
      const key = first.orderKey;
      if (key === null || seen.has(key)) continue;
      seen.add(key);
      if (order.held.hasKey(key) || this.recalling.has(key)) continue;
      const line = [...order.lastFirst(key)].filter(({ isActive }) => isActive);
      const tail = line.splice(0, line.indexOf(first) + 1);
      const isNext = first.state === 'blocked' && line.length === 0;
      if (
        isNext ||
        !line.every((each) => rows.has(each)) ||
        !tail.every((each) => this.isUntouched(each))
      )
        continue;
      for (const delivery of line) rows.ensure(delivery);
      for (const delivery of tail) {
        this.add(delivery, line.length === 0 && delivery === first);
        taken.add(delivery);
      }
    }
    if (taken.size > 0) order.withdrawAll(taken);
    return taken;
  }

  /** Resets `unseenFrom`. Call this before each search for due rows. */
  beginSearch(): void {
    this.unseenFrom = Infinity;
    for (const { offset } of this.deferring) this.unseenFrom = Math.min(this.unseenFrom, offset);
  }

  /** Whether the search has seen all rows that may come before this one. */
  hasSeenAllBefore({ offset }: PendingRecord): boolean {
    return offset <= this.unseenFrom;
  }

  recall(delivery: Delivery): void {
    this.recalling.set(delivery.recordKey, delivery);
  }

  /** Stops counting a deferred or recalled delivery, because it stays in memory or ends now. */
  returned(delivery: Delivery): void {
    if (!this.isMoving(delivery)) return;
    if (!this.deferring.delete(delivery)) this.recalling.delete(delivery.recordKey);
    this.count(delivery, -1);
  }

  /** Frees the key of a delivery that has ended. A delivery that was deferred frees nothing. */
  forget(delivery: Delivery): void {
    if (!this.isEmpty && !this.deferring.delete(delivery)) this.free(delivery);
  }

  /** Frees keys in the checkpoint that ends their messages, so a crash cannot leave one blocked. */
  collect(changes: LaneChanges): LaneChanges {
    for (const each of changes.written) if (each.state === 'dead-lettering') this.free(each);
    if (this.freed.length === 0) return changes;
    const { subscriptionUid } = this.options;
    const freedKeys = this.freed.map((key) => ({
      subscriptionUid,
      orderKey: storedOrderKey(key)!,
    }));
    return { ...changes, freedKeys };
  }

  /** @returns whether the checkpoint has freed keys */
  stored({ freedKeys }: LaneChanges): boolean {
    return freedKeys !== undefined && this.freed.splice(0, freedKeys.length).length > 0;
  }

  private free({ recordKey, rowState }: Delivery): void {
    if (rowState !== 'none' && this.mayHave(recordKey)) this.freed.push(recordKey!);
  }

  /** @param isFirst true frees the key now, because no earlier message in memory will do so */
  private add(delivery: Delivery, isFirst: boolean): void {
    this.deferring.add(delivery);
    this.count(delivery, 1);
    this.unseenFrom = Math.min(this.unseenFrom, delivery.offset);
    if (isFirst) this.freed.push(delivery.recordKey!);
  }

  private count({ recordKey }: Delivery, change: 1 | -1): void {
    const slot = slotOf(recordKey!);
    const rows = (this.slots.get(slot) ?? 0) + change;
    if (rows > 0) this.slots.set(slot, rows);
    else this.slots.delete(slot);
  }

  /** Whether a `delayed` row can store all that is known of a delivery. */
  private isUntouched(delivery: Delivery): boolean {
    const { keepsOrder, attempts, lastLease, requestedRetry } = ofQueue(delivery);
    const isUntried = attempts === 0 && lastLease === null && requestedRetry === null;
    return keepsOrder && isUntried && !this.parts.rules.schedules(delivery);
  }
}
