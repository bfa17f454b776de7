import { attributeOf, type CloudEvent } from '#common/events/cloud-event.js';
import { indexConditionOf, type IndexCondition } from '#common/events/filter/index-condition.js';
import { normaliseFilter } from '#common/events/filter/normalise-filter.js';
import { parseFilter } from '#common/events/filter/parse-filter.js';
import type { FilterRevision } from '#kafka/contracts/subscriptions.contracts.js';

/** An item with filters, of which any may still apply at some offset. */
export interface Indexed {
  readonly filters: readonly FilterRevision[];
}

/** An attribute and the values of which every match has one; undefined: any event may match. */
function conditionOf(filters: readonly FilterRevision[]): IndexCondition | undefined {
  const found = filters.map(({ filter }) =>
    filter === null ? undefined : indexConditionOf(normaliseFilter(parseFilter(filter))),
  );
  const [first] = found;
  if (first === undefined || !found.every((condition) => condition?.name === first.name)) {
    return undefined;
  }
  return { name: first.name, values: found.flatMap((condition) => condition?.values ?? []) };
}

/**
 * Finds the items whose filters an event may pass, without evaluating each filter: it looks up the
 * attribute value that a filter requires. The caller must still match the candidates. All other
 * items cannot match. Pure.
 */
export class SubscriptionIndex<Item extends Indexed> {
  private readonly unconditional = new Set<Item>();
  /** The same as a list, which most events get as it is; undefined: it has changed. */
  private always: readonly Item[] | undefined;
  private readonly byAttribute = new Map<string, Map<string, Set<Item>>>();
  private readonly conditions = new Map<Item, IndexCondition | undefined>();

  get size(): number {
    return this.conditions.size;
  }

  add(item: Item): void {
    this.delete(item);
    const condition = conditionOf(item.filters);
    this.conditions.set(item, condition);
    if (condition === undefined) this.unconditional.add(item);
    else for (const value of condition.values) this.bucket(condition.name, value).add(item);
  }

  delete(item: Item): void {
    const condition = this.conditions.get(item);
    this.conditions.delete(item);
    this.unconditional.delete(item);
    this.always = undefined;
    const values = this.byAttribute.get(condition?.name ?? '');
    for (const value of condition?.values ?? []) {
      const bucket = values?.get(value);
      bucket?.delete(item);
      if (bucket?.size === 0) values?.delete(value);
    }
  }

  /** Returns each candidate once. It reads the event only if a filter requires an attribute. */
  candidates(read: { readonly event: CloudEvent }): readonly Item[] {
    let found = (this.always ??= [...this.unconditional]);
    for (const [name, values] of this.byAttribute) {
      const value = attributeOf(read.event, name);
      const items = value === undefined ? undefined : values.get(value);
      if (items !== undefined) found = [...found, ...items];
    }
    return found;
  }

  private bucket(name: string, value: string): Set<Item> {
    let values = this.byAttribute.get(name);
    if (values === undefined) this.byAttribute.set(name, (values = new Map()));
    let items = values.get(value);
    if (items === undefined) values.set(value, (items = new Set()));
    return items;
  }
}
