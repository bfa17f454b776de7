import type { Delivery } from '../delivery.js';

const FIRST_BUCKETS = 2;
/** Average number of deliveries per bucket at which the table grows. */
const FULL = 2;

const emptyBuckets = (count: number): (Delivery | undefined)[] =>
  Array.from({ length: count }, () => undefined);

/**
 * Deliveries by offset. The hash table is chained through the deliveries themselves, because a Map
 * keeps removed entries from being collected; see DeliveryList. A delivery is in at most one table.
 */
export class OffsetTable {
  private buckets = emptyBuckets(FIRST_BUCKETS);
  private count = 0;

  get size(): number {
    return this.count;
  }

  get(offset: number): Delivery | undefined {
    let found = this.buckets[this.bucketOf(offset)];
    while (found !== undefined && found.offset !== offset) found = found.nextInBucket;
    return found;
  }

  /** Adds a delivery, and removes another one with the same offset. */
  set(delivery: Delivery): void {
    const present = this.get(delivery.offset);
    if (present === delivery) return;
    if (present !== undefined) this.delete(present);
    if (this.count >= FULL * this.buckets.length) this.grow();
    this.insert(delivery);
    this.count += 1;
  }

  delete(delivery: Delivery): void {
    const bucket = this.bucketOf(delivery.offset);
    let before: Delivery | undefined;
    let at = this.buckets[bucket];
    while (at !== undefined && at !== delivery) {
      before = at;
      at = at.nextInBucket;
    }
    if (at === undefined) return;
    if (before === undefined) this.buckets[bucket] = delivery.nextInBucket;
    else before.nextInBucket = delivery.nextInBucket;
    delivery.nextInBucket = undefined;
    this.count -= 1;
  }

  *values(): IterableIterator<Delivery> {
    for (const first of this.buckets) {
      for (let at = first; at !== undefined; at = at.nextInBucket) yield at;
    }
  }

  private bucketOf(offset: number): number {
    return offset % this.buckets.length;
  }

  private insert(delivery: Delivery): void {
    const bucket = this.bucketOf(delivery.offset);
    delivery.nextInBucket = this.buckets[bucket];
    this.buckets[bucket] = delivery;
  }

  private grow(): void {
    const all = [...this.values()];
    this.buckets = emptyBuckets(2 * this.buckets.length);
    for (const delivery of all) this.insert(delivery);
  }
}

/** The unfinished deliveries of a lane, by topic id and offset. */
export class LaneDeliveries {
  private readonly present = new OffsetTable();
  /**
   * Deliveries from another topic id, such as that of a topic that was deleted and created again.
   * Their offsets are not read again.
   */
  private readonly former = new Set<Delivery>();

  /** @param topicId Kafka's present id of the topic */
  constructor(private readonly topicId: string) {}

  get size(): number {
    return this.present.size + this.former.size;
  }

  /** The delivery of an offset of the present topic. */
  at(offset: number): Delivery | undefined {
    return this.present.get(offset);
  }

  find({ topicId, offset }: Pick<Delivery, 'topicId' | 'offset'>): Delivery | undefined {
    if (topicId === this.topicId) return this.present.get(offset);
    return [...this.former].find((each) => each.topicId === topicId && each.offset === offset);
  }

  add(delivery: Delivery): void {
    if (delivery.topicId === this.topicId) this.present.set(delivery);
    else this.former.add(delivery);
  }

  delete(delivery: Delivery): void {
    if (delivery.topicId === this.topicId) this.present.delete(delivery);
    else this.former.delete(delivery);
  }

  *[Symbol.iterator](): IterableIterator<Delivery> {
    yield* this.present.values();
    yield* this.former;
  }
}

/** The size of a delivery's ids, key and tenant, at two bytes per character. */
function textBytesOf({ summary, recordKey, tenant }: Delivery): number {
  const key = summary?.key ?? summary?.keyBase64;
  const texts = [summary?.eventId, summary?.source, summary?.type, key, recordKey, tenant];
  return texts.reduce((bytes, text) => bytes + 2 * (text?.length ?? 0), 0);
}

/**
 * Deliveries in the order of their arrival, any of which can be removed at once. A Set would do the
 * same but creates garbage: when V8 rebuilds its hash table, the old table links to the new one. A
 * promoted old table therefore keeps everything in its successors alive until the next full
 * collection. With tens of thousands of deliveries a second, this is most of the collector's work.
 * A delivery is in at most one list.
 */
export class DeliveryList {
  private first: Delivery | undefined;
  private last: Delivery | undefined;
  private count = 0;
  /**
   * The sum of `textBytesOf` over the deliveries that were added without their Kafka record. These
   * texts can have any length, so their memory must be counted.
   */
  summaryBytes = 0;

  get size(): number {
    return this.count;
  }

  has(delivery: Delivery): boolean {
    return delivery.list === this;
  }

  /** Appends a delivery unless it is already in the list. */
  add(delivery: Delivery): void {
    if (delivery.list === this) return;
    delivery.list = this;
    delivery.previousInList = this.last;
    if (this.last === undefined) this.first = delivery;
    else this.last.nextInList = delivery;
    this.last = delivery;
    this.count += 1;
    delivery.bytesInList = delivery.record === undefined ? textBytesOf(delivery) : 0;
    this.summaryBytes += delivery.bytesInList;
  }

  delete(delivery: Delivery): void {
    if (delivery.list !== this) return;
    const { previousInList, nextInList } = delivery;
    if (previousInList === undefined) this.first = nextInList;
    else previousInList.nextInList = nextInList;
    if (nextInList === undefined) this.last = previousInList;
    else nextInList.previousInList = previousInList;
    delivery.list = undefined;
    delivery.previousInList = undefined;
    delivery.nextInList = undefined;
    this.count -= 1;
    this.summaryBytes -= delivery.bytesInList;
  }

  /** The caller may remove the current delivery during the iteration. */
  *[Symbol.iterator](): IterableIterator<Delivery> {
    let next = this.first;
    while (next !== undefined) {
      const delivery = next;
      next = delivery.nextInList;
      yield delivery;
    }
  }
}
