import type { Delivery } from '../delivery.js';

/**
 * Deliveries that are "held": they wait outside the `KeyTable`, because the lane may yet read an
 * earlier event of their key, which must go first. That happens when a new filter applies to
 * offsets that the lane has already read (docs/design/engine.md). Pure.
 */
export class HeldKeys {
  /**
   * The held deliveries that have a pending record. The others are held only because they come
   * after one of these in the same key.
   */
  readonly withRow = new Set<Delivery>();
  /** Each list is ordered by offset. */
  private readonly byKey = new Map<string | null, Delivery[]>();
  private readonly all = new Set<Delivery>();
  private releasedAt: number | undefined;

  get isEmpty(): boolean {
    return this.all.size === 0;
  }

  has(delivery: Delivery): boolean {
    return !this.isEmpty && this.all.has(delivery);
  }

  hasKey(orderKey: string): boolean {
    return this.byKey.has(orderKey);
  }

  /** The held deliveries of a key, by offset. */
  of(orderKey: string): readonly Delivery[] {
    return this.byKey.get(orderKey) ?? [];
  }

  /**
   * Whether a new delivery must wait for a held one of its key. Manual retries, resends and events
   * of a former topic id never do, because they are outside the order of the log.
   */
  precedes({ orderKey, offset, operationId, ofFormerTopic }: Delivery): boolean {
    if (this.isEmpty || operationId !== null || ofFormerTopic) return false;
    return (this.byKey.get(orderKey)?.[0]?.offset ?? Infinity) < offset;
  }

  /** Adds a delivery, or notes that a held one has changed. */
  add(delivery: Delivery, hasRow: boolean): void {
    this.releasedAt = undefined;
    if (hasRow) this.withRow.add(delivery);
    if (this.all.has(delivery)) return;
    this.all.add(delivery);
    const list = this.byKey.get(delivery.orderKey) ?? [];
    list.splice(list.findLastIndex(({ offset }) => offset < delivery.offset) + 1, 0, delivery);
    this.byKey.set(delivery.orderKey, list);
  }

  delete(delivery: Delivery): void {
    if (!this.has(delivery)) return;
    this.releasedAt = undefined;
    this.all.delete(delivery);
    this.withRow.delete(delivery);
    const list = this.byKey.get(delivery.orderKey) ?? [];
    list.splice(list.indexOf(delivery), 1);
    if (list.length === 0) this.byKey.delete(delivery.orderKey);
  }

  /**
   * Removes the deliveries that need not wait any more. A running delivery stays held, because
   * earlier events of its key must go first if its attempt fails.
   * @param knownBelow each event before this offset is settled or has a stored row
   * @returns the removed deliveries, by offset within each key
   */
  release(knownBelow: number): readonly Delivery[] {
    if (knownBelow === this.releasedAt) return [];
    const stays = (each: Delivery): boolean =>
      each.state !== 'blocked' || (this.withRow.has(each) && each.offset > knownBelow);
    const released = [...this.byKey.values()].flatMap((list) => {
      const end = list.findIndex(stays);
      return end < 0 ? list : list.slice(0, end);
    });
    for (const delivery of released) this.delete(delivery);
    this.releasedAt = knownBelow;
    return released;
  }
}
