import type { Delivery } from '../delivery.js';

/** Deliveries that may be sent, first in, first out. Pure. */
export class ReadyList {
  /**
   * Entries before `start` are cleared. Otherwise deliveries that were already taken would keep
   * Kafka's responses from being garbage collected.
   */
  private items: (Delivery | undefined)[] = [];
  private start = 0;
  private heldBytes = 0;

  get size(): number {
    return this.items.length - this.start;
  }

  get bytes(): number {
    return this.heldBytes;
  }

  get first(): Delivery | undefined {
    return this.items[this.start];
  }

  get last(): Delivery | undefined {
    return this.size > 0 ? this.items.at(-1) : undefined;
  }

  put(delivery: Delivery): void {
    delivery.sequence = 0;
    this.items.push(delivery);
    this.heldBytes += delivery.bytes;
  }

  /** Returns a delivery to the front. Returned deliveries stay in the order of their `sequence`. */
  putFirst(delivery: Delivery): void {
    let [low, high] = [this.start, this.items.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      const { sequence } = this.items[middle]!;
      if (sequence > 0 && sequence < delivery.sequence) low = middle + 1;
      else high = middle;
    }
    if (low === this.start && low > 0) this.items[--this.start] = delivery;
    else this.items.splice(low, 0, delivery);
    this.heldBytes += delivery.bytes;
  }

  take(): Delivery | undefined {
    const delivery = this.items[this.start];
    if (delivery === undefined) return undefined;
    this.items[this.start] = undefined;
    this.start += 1;
    if (this.start > 256 && this.start * 2 > this.items.length) this.compact();
    this.heldBytes -= delivery.bytes;
    return delivery;
  }

  takeFirst(fits: (delivery: Delivery) => boolean): Delivery | undefined {
    for (let at = this.start; at < this.items.length; at += 1) {
      const delivery = this.items[at];
      if (delivery === undefined || !fits(delivery)) continue;
      this.items.splice(at, 1);
      this.heldBytes -= delivery.bytes;
      return delivery;
    }
    return undefined;
  }

  /** Replaces `delivery` with `next`. The caller must correct `bytes` with `resize`. */
  replace(delivery: Delivery, next: Delivery): void {
    next.sequence = delivery.sequence;
    this.items[this.items.lastIndexOf(delivery)] = next;
  }

  resize(byBytes: number): void {
    this.heldBytes += byBytes;
  }

  prune(stays: (delivery: Delivery) => boolean): void {
    const kept = this.items.filter((item): item is Delivery => item !== undefined && stays(item));
    this.items = kept;
    this.start = 0;
    this.heldBytes = kept.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  *[Symbol.iterator](): IterableIterator<Delivery> {
    for (let at = this.start; at < this.items.length; at += 1) yield this.items[at]!;
  }

  private compact(): void {
    this.items = this.items.slice(this.start);
    this.start = 0;
  }
}
