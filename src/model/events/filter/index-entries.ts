import { attributeOf, type CloudEvent } from '../cloud-event.js';
import { valueAt } from './data-path.js';
import type { DataCondition, DataPath, FilterNode } from './filter-node.js';

/**
 * A place in an event: an attribute, or a field of the payload. Each of `paths` but the last leads
 * to an array, and the next one continues in all its elements. Equal fields have the same `id`.
 */
export type IndexedField = { readonly id: string } & (
  | { readonly name: string }
  | { readonly paths: readonly DataPath[] }
);

/** A value that a filter names for a field. A number is its double, which its neighbours may share. */
export interface IndexEntry {
  readonly field: IndexedField;
  readonly value: string | number | boolean | null;
}

type Entries = readonly IndexEntry[] | undefined;
type Cost = (entry: IndexEntry) => number;

function cheapest(choices: readonly Entries[], costOf: Cost): Entries {
  return choices
    .filter((entries) => entries !== undefined)
    .map((entries) => ({ entries, cost: Math.max(...entries.map(costOf)) }))
    .sort((a, b) => a.cost - b.cost || a.entries.length - b.entries.length)[0]?.entries;
}

function dataEntries(condition: DataCondition, above: readonly DataPath[], costOf: Cost): Entries {
  const paths = [...above, condition.path];
  if (condition.test === 'elemMatch')
    return cheapest(
      condition.of.map((inner) => dataEntries(inner, paths, costOf)),
      costOf,
    );
  if (!('values' in condition)) return undefined;
  if (condition.test === 'arrayContains') paths.push([]);
  const field = { id: JSON.stringify(paths), paths };
  return condition.values.map((value) => ({
    field,
    value: typeof value === 'object' && value !== null ? value.double : value,
  }));
}

/**
 * The entries by which an index can find a normalised filter: every event that passes it has one of
 * them. Undefined if the filter must be evaluated for every event.
 * @param costOf decides between conditions that are all required
 */
export function indexEntriesOf(node: FilterNode, costOf: Cost): Entries {
  switch (node.op) {
    case 'attribute': {
      const field = { id: node.name, name: node.name };
      return node.test === 'exact' ? node.values.map((value) => ({ field, value })) : undefined;
    }
    case 'data':
      return dataEntries(node, [], costOf);
    case 'not':
      return undefined;
    case 'all':
    case 'any': {
      const parts = node.of.map((part) => indexEntriesOf(part, costOf));
      if (node.op === 'all') return cheapest(parts, costOf);
      return parts.every((part) => part !== undefined) ? parts.flat() : undefined;
    }
  }
}

/** The values that an event has in a field. */
export function valuesOfField(field: IndexedField, event: CloudEvent): readonly unknown[] {
  if ('name' in field) return [attributeOf(event, field.name)];
  const { data } = event;
  if (data?.kind !== 'json') return [];
  let values = [data.value];
  for (const [level, path] of field.paths.entries()) {
    const roots = level === 0 ? values : values.filter(Array.isArray).flat();
    values = roots.map((root) => valueAt(root, path));
  }
  return values;
}
