import { decimalOf } from '#lib/json/exact-numbers.js';
import { attributeOf, type CloudEvent } from '../cloud-event.js';
import { textAt } from '../codec/json-scan.js';
import { predicateOf } from './compile-filter.js';
import { valueAt } from './data-path.js';
import type {
  AttributeCondition,
  DataCondition,
  DataPath,
  FilterNode,
  Scalar,
} from './filter-node.js';
import { parseFilter } from './parse-filter.js';

const MAX_VALUE_LENGTH = 200;

type Condition = AttributeCondition | DataCondition;

/** A condition of a filter, and what an event has in its place. Values are JSON text, cut if long. */
export interface Clause {
  /** An attribute's name, or `data` and a path: `data.order.total`, `data/name.with.dots`. */
  readonly field: string;
  readonly test: Condition['test'];
  /** Whether the filter requires the test to fail. */
  readonly negated: boolean;
  /** An array lists alternatives. For `elemMatch`, it is the object of its conditions. */
  readonly expected: string;
  /** Null: the event has no such field. */
  readonly found: string | null;
}

/** A filter's result for an event, and the clauses that decide it. */
export interface FilterExplanation {
  readonly passes: boolean;
  /** If the event passes, it meets each of them. Otherwise it meets none. */
  readonly clauses: readonly Clause[];
  /** How many further clauses the limit has left out. */
  readonly moreClauses: number;
  /** Whether any of these clauses is about the payload. */
  readonly testsData: boolean;
}

interface Match {
  readonly passes: boolean;
  readonly deciding: readonly { readonly condition: Condition; readonly negated: boolean }[];
}

function match(node: FilterNode, event: CloudEvent, negated: boolean): Match {
  if (node.op === 'attribute' || node.op === 'data')
    return { passes: predicateOf(node)(event), deciding: [{ condition: node, negated }] };
  if (node.op === 'not') {
    const inner = match(node.of, event, !negated);
    return { ...inner, passes: !inner.passes };
  }
  const parts = node.of.map((part) => match(part, event, negated));
  const passes = parts[node.op === 'all' ? 'every' : 'some']((part) => part.passes);
  return {
    passes,
    deciding: parts.flatMap((part) => (part.passes === passes ? part.deciding : [])),
  };
}

const cut = (text: string): string =>
  text.length > MAX_VALUE_LENGTH ? `${text.slice(0, MAX_VALUE_LENGTH)}…` : text;

const quoted = (text: string): string => cut(JSON.stringify(cut(text)));

function pathText(path: DataPath): string {
  if (path.every((step) => step !== '' && !step.includes('.'))) return `data.${path.join('.')}`;
  return `data/${path.map((step) => step.replaceAll('~', '~0').replaceAll('/', '~1')).join('/')}`;
}

function scalarText(value: Scalar): string {
  if (typeof value === 'string') return quoted(value);
  if (typeof value !== 'object' || value === null) return String(value);
  const short = String(value.double);
  return value.decimal === decimalOf(short) ? short : cut(value.decimal.replace(/e0$/, ''));
}

function expectedText(condition: Condition): string {
  if (condition.test === 'elemMatch') return cut(condition.written);
  if ('value' in condition) return scalarText(condition.value);
  const texts = condition.values.map(scalarText);
  return texts.length === 1 ? texts[0]! : cut(`[${texts.join(',')}]`);
}

function foundText(condition: Condition, event: CloudEvent): string | null {
  if (condition.op === 'attribute') {
    const text = attributeOf(event, condition.name);
    return text === undefined ? null : quoted(text);
  }
  const { data } = event;
  if (data?.kind !== 'json') return null;
  const value = valueAt(data.value, condition.path);
  if (value === undefined) return null;
  if (typeof value === 'string') return quoted(value);
  const showsElements =
    Array.isArray(value) && (condition.test === 'arrayContains' || condition.test === 'elemMatch');
  // The parsed value may have lost the digits that decide.
  if (typeof value === 'number' || showsElements) return cut(textAt(data.bytes, condition.path));
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  return Array.isArray(value) ? '[…]' : '{…}';
}

/**
 * Explains why an event passes a filter, or does not. Null passes every event.
 * @throws FilterInvalid, FilterDialectUnknown, FilterTooLarge
 */
export function explainFilter(
  expression: unknown,
  event: CloudEvent,
  maxClauses: number,
): FilterExplanation {
  const { passes, deciding } = match(parseFilter(expression ?? []), event, false);
  const clauses = deciding.slice(0, maxClauses).map(({ condition, negated }) => ({
    field: cut(condition.op === 'attribute' ? condition.name : pathText(condition.path)),
    test: condition.test,
    negated,
    expected: expectedText(condition),
    found: foundText(condition, event),
  }));
  const testsData = deciding.some(({ condition }) => condition.op === 'data');
  return { passes, clauses, moreClauses: deciding.length - clauses.length, testsData };
}
