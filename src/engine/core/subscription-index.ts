import type { CloudEvent } from '#model/events/cloud-event.js';
import {
  indexEntriesOf,
  valuesOfField,
  type IndexedField,
  type IndexEntry,
} from '#model/events/filter/index-entries.js';
import { normaliseFilter } from '#model/events/filter/normalise-filter.js';
import { parseFilter } from '#model/events/filter/parse-filter.js';
import type { FilterRevision } from '#model/subscriptions/subscription-state.js';

/** An item with the revisions of its filter. Each revision may still apply to some offsets. */
export interface Indexed {
  readonly filters: readonly FilterRevision[];
}

/** Parsing a payload costs about as much as testing the attributes for this many filters. */
const PAYLOAD_COST = 16;

const isInPayload = ({ field }: IndexEntry): boolean => 'paths' in field;

/**
 * Finds the items whose filters an event may pass, without evaluating each filter: it looks up the
 * values that a filter requires, of an attribute or in the payload. The caller must still match
 * the candidates. All other items cannot match. Pure.
 */
export class SubscriptionIndex<Item extends Indexed> {
  private readonly unconditional = new Set<Item>();
  /** Caches `unconditional` as a list, which is the result for most events. A change clears it. */
  private always: readonly Item[] | undefined;
  private readonly byField = new Map<
    string,
    { readonly field: IndexedField; readonly buckets: Map<unknown, Set<Item>> }
  >();
  private readonly entries = new Map<Item, readonly IndexEntry[]>();

  get size(): number {
    return this.entries.size;
  }

  get items(): Iterable<Item> {
    return this.entries.keys();
  }

  add(item: Item): void {
    this.delete(item);
    const entries = this.entriesFor(item.filters);
    this.entries.set(item, entries ?? []);
    if (entries === undefined) this.unconditional.add(item);
    else for (const entry of entries) this.bucket(entry).add(item);
  }

  delete(item: Item): void {
    for (const { field, value } of this.entries.get(item) ?? []) {
      const buckets = this.byField.get(field.id)?.buckets;
      const bucket = buckets?.get(value);
      bucket?.delete(item);
      if (bucket?.size === 0) buckets?.delete(value);
      if (buckets?.size === 0) this.byField.delete(field.id);
    }
    this.entries.delete(item);
    this.unconditional.delete(item);
    this.always = undefined;
  }

  /**
   * Returns the items whose filters may match, each once. It reads the event only if some filter
   * requires a value.
   * @param cut returns the event as the filters see it. By default they see all of it.
   */
  candidates(read: { readonly event: CloudEvent }, cut?: () => CloudEvent): readonly Item[] {
    const always = (this.always ??= [...this.unconditional]);
    let seen: CloudEvent | undefined;
    let hits: Set<Set<Item>> | undefined;
    for (const { field, buckets } of this.byField.values()) {
      // A payload that could not be decoded may have any value, and each matcher must report it.
      const isUnknown = 'paths' in field && read.event.data?.isUndecodable;
      const event = cut && 'paths' in field ? (seen ??= cut()) : read.event;
      for (const value of isUnknown ? buckets.keys() : valuesOfField(field, event)) {
        const bucket = buckets.get(value);
        if (bucket !== undefined) (hits ??= new Set()).add(bucket);
      }
    }
    if (hits === undefined) return always;
    const [first, ...more] = hits;
    const found = more.length === 0 ? first! : new Set([...hits].flatMap((hit) => [...hit]));
    return [...always, ...found];
  }

  /**
   * Chooses the values under which to index an item, preferring those that the fewest items share:
   * many filters may name the same type, but each a different customer. Returns undefined if the
   * item must be a candidate for every event. That includes filters on the payload while there are
   * too few items to justify parsing every payload.
   */
  private entriesFor(filters: readonly FilterRevision[]): readonly IndexEntry[] | undefined {
    const of = filters.map(({ filter }) => normaliseFilter(parseFilter(filter ?? [])));
    const costOf = (entry: IndexEntry): number =>
      (this.byField.get(entry.field.id)?.buckets.get(entry.value)?.size ?? 0) +
      (isInPayload(entry) ? PAYLOAD_COST : 0);
    const entries = indexEntriesOf({ op: 'any', of }, costOf);
    if (entries === undefined || entries.length === 0) return undefined;
    return this.size < PAYLOAD_COST && entries.some(isInPayload) ? undefined : entries;
  }

  private bucket({ field, value }: IndexEntry): Set<Item> {
    const { buckets } = this.byField.getOrInsert(field.id, { field, buckets: new Map() });
    return buckets.getOrInsertComputed(value, () => new Set());
  }
}
