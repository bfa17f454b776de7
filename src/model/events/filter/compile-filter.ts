import { attributeOf, type CloudEvent } from '../cloud-event.js';
import { dataPredicateOf } from './compile-data.js';
import type { AttributeCondition, FilterNode } from './filter-node.js';
import { normaliseFilter } from './normalise-filter.js';
import { parseFilter } from './parse-filter.js';

/** Decides whether an event passes a filter. */
export type EventPredicate = (event: CloudEvent) => boolean;

const attribute = (condition: AttributeCondition): EventPredicate => {
  const { name } = condition;
  if (condition.test === 'exact') {
    const [only, ...more] = condition.values;
    if (more.length === 0) return (event) => attributeOf(event, name) === only;
    const values = new Set<string | undefined>(condition.values);
    return (event) => values.has(attributeOf(event, name));
  }
  const { test, value } = condition;
  return test === 'prefix'
    ? (event) => attributeOf(event, name)?.startsWith(value) === true
    : (event) => attributeOf(event, name)?.endsWith(value) === true;
};

/** Converts a parsed filter into a predicate. */
export const predicateOf = (node: FilterNode): EventPredicate => {
  switch (node.op) {
    case 'attribute':
      return attribute(node);
    case 'data':
      return dataPredicateOf(node);
    case 'not': {
      const inner = predicateOf(node.of);
      return (event) => !inner(event);
    }
    case 'all': {
      const parts = node.of.map(predicateOf);
      return (event) => parts.every((part) => part(event));
    }
    case 'any': {
      const parts = node.of.map(predicateOf);
      return (event) => parts.some((part) => part(event));
    }
  }
};

/**
 * Compiles a filter expression (see docs/reference/subscriptions.md#filters). Null and undefined match every event.
 * @throws FilterInvalid, FilterDialectUnknown, FilterTooLarge
 */
export const compileFilter = (expression: unknown): EventPredicate =>
  expression === null || expression === undefined
    ? () => true
    : predicateOf(normaliseFilter(parseFilter(expression)));

const hasData = (node: FilterNode): boolean =>
  node.op === 'data' || (node.op !== 'attribute' && [node.of].flat().some(hasData));

/** Whether a filter that `compileFilter` accepts has a condition on the payload. */
export const readsData = (expression: unknown): boolean => hasData(parseFilter(expression ?? []));

/** Whether a filter tests nothing but these attributes. @throws like `compileFilter` */
export function readsOnly(expression: unknown, attributes: ReadonlySet<string>): boolean {
  const isWithin = (node: FilterNode): boolean =>
    node.op === 'attribute'
      ? attributes.has(node.name)
      : node.op !== 'data' && [node.of].flat().every(isWithin);
  return isWithin(parseFilter(expression ?? []));
}

/** Makes each condition on the payload true, also a negated one. The filter must be normalised. */
function withoutData(node: FilterNode): FilterNode {
  if (node.op === 'all' || node.op === 'any') return { op: node.op, of: node.of.map(withoutData) };
  return (node.op === 'not' ? node.of : node).op === 'data' ? { op: 'all', of: [] } : node;
}

/**
 * Compiles a test for the events that a filter has rejected: whether the event could not be decoded,
 * and might have passed otherwise. The reader must report such an event. It must not deliver it,
 * because the filter may keep one customer's data from another.
 * @param expression a filter that `compileFilter` accepts
 */
export function compileMightPass(expression: unknown): EventPredicate {
  let mayPass: EventPredicate | undefined;
  return (event) =>
    event.data?.isUndecodable === true &&
    (mayPass ??= predicateOf(withoutData(normaliseFilter(parseFilter(expression ?? [])))))(event);
}

/** Whether an event of this type could pass a filter that `compileFilter` accepts. */
export function mayHaveType(expression: unknown, type: string): boolean {
  const mayPass = (node: FilterNode): boolean => {
    if (node.op === 'all') return node.of.every(mayPass);
    if (node.op === 'any') return node.of.some(mayPass);
    const test = node.op === 'not' ? node.of : node;
    if (test.op !== 'attribute' || test.name !== 'type') return true;
    return predicateOf(node)({ type } as CloudEvent);
  };
  return mayPass(normaliseFilter(parseFilter(expression ?? [])));
}
