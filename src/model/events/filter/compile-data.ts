/**
 * Tests fields of a payload. Numbers are compared as doubles, whose order is that of their exact
 * values. Only equal doubles may hide a difference, and then the payload's digits decide.
 */
import { compareDecimals, decimalOf, fitsDouble } from '#lib/json/exact-numbers.js';
import type { CloudEvent } from '../cloud-event.js';
import { replaceNumbers } from '../codec/json-scan.js';
import type { EventData } from '../event-data.js';
import { valueAt } from './data-path.js';
import type { Comparison, DataCondition, NumberValue, Scalar } from './filter-node.js';

/**
 * Tests a parsed value; undefined: it does not exist.
 * @param exactly returns the same value from `exactValueOf`
 */
type Test = (value: unknown, data: EventData, exactly: () => unknown) => boolean;

/** Beyond every exponent that a filter may have. */
const EXTREME_EXPONENT = 2e15;

const extremeDecimal = (number: string): string =>
  `${number.startsWith('-') ? '-' : ''}1e${/e-/i.test(number) ? '-' : ''}${EXTREME_EXPONENT}`;

const exactValues = new WeakMap<EventData, unknown>();

/**
 * The parsed payload, with its `decimalOf` in place of each number that does not fit a double. It
 * is parsed once for all conditions and filters.
 */
function exactValueOf(data: EventData): unknown {
  if (!exactValues.has(data)) {
    const text = replaceNumbers(data.bytes, (number) =>
      fitsDouble(number) ? undefined : `"${decimalOf(number) ?? extremeDecimal(number)}"`,
    );
    exactValues.set(data, text === undefined ? data.value : JSON.parse(text));
  }
  return exactValues.get(data);
}

/** The decimal of a payload's number; undefined: it is the shortest one that gives its double. */
function longDecimalOf(double: number, data: EventData, exactly: () => unknown) {
  // An extreme exponent loses a value with few digits, too.
  const size = Math.abs(double);
  if (size > 1e-300 && size < 1e300 && !data.mayHaveLongNumbers) return undefined;
  const exact = exactly();
  return typeof exact === 'string' ? exact : undefined;
}

const isNumber = (value: Scalar): value is NumberValue =>
  typeof value === 'object' && value !== null;

function isOneOf(values: readonly Scalar[]): Test {
  const others = new Set<unknown>(values.filter((value) => !isNumber(value)));
  const numbers = values.filter(isNumber);
  if (numbers.length === 0) return (value) => others.has(value);
  const doubles = new Set(numbers.map(({ double }) => double));
  const decimals = new Set(numbers.map(({ decimal }) => decimal));
  const short = new Set([...doubles].filter((one) => decimals.has(decimalOf(String(one)) ?? '')));
  return (value, data, exactly) => {
    if (typeof value !== 'number') return others.has(value);
    if (!doubles.has(value)) return false;
    const long = longDecimalOf(value, data, exactly);
    return long === undefined ? short.has(value) : decimals.has(long);
  };
}

const ACCEPTS: Readonly<Record<Comparison, (order: number) => boolean>> = {
  gt: (order) => order > 0,
  gte: (order) => order >= 0,
  lt: (order) => order < 0,
  lte: (order) => order <= 0,
};

function compares(test: Comparison, { double, decimal }: NumberValue): Test {
  const accepts = ACCEPTS[test];
  // No short number is infinite.
  const orderOfShort = compareDecimals(decimalOf(String(double)) ?? decimal, decimal);
  return (value, data, exactly) => {
    if (typeof value !== 'number') return false;
    if (value !== double) return accepts(value < double ? -1 : 1);
    const long = longDecimalOf(value, data, exactly);
    return accepts(long === undefined ? orderOfShort : compareDecimals(long, decimal));
  };
}

const someElement =
  (tests: readonly Test[]): Test =>
  (value, data, exactly) => {
    if (!Array.isArray(value)) return false;
    let [index, exactElements]: [number, unknown[] | undefined] = [0, undefined];
    const exactElement = () => (exactElements ??= exactly() as unknown[])[index];
    for (; index < value.length; index += 1) {
      let passed = 0;
      while (passed < tests.length && tests[passed]!(value[index], data, exactElement)) passed += 1;
      if (passed === tests.length) return true;
    }
    return false;
  };

function valueTest(condition: DataCondition): Test {
  switch (condition.test) {
    case 'exact':
      return isOneOf(condition.values);
    case 'prefix':
      return (value) => typeof value === 'string' && value.startsWith(condition.value);
    case 'suffix':
      return (value) => typeof value === 'string' && value.endsWith(condition.value);
    case 'exists':
      return (value) => (value !== undefined) === condition.value;
    case 'arrayContains':
      return someElement([isOneOf(condition.values)]);
    case 'elemMatch':
      return someElement(condition.of.map(fieldTest));
    case 'gt':
    case 'gte':
    case 'lt':
    case 'lte':
      return compares(condition.test, condition.value);
  }
}

function fieldTest(condition: DataCondition): Test {
  const { path } = condition;
  const test = valueTest(condition);
  if (path.length === 0) return test;
  return (root, data, exactly) => test(valueAt(root, path), data, () => valueAt(exactly(), path));
}

/** Converts a condition into a predicate. Its time is at most linear in the payload's size. */
export function dataPredicateOf(condition: DataCondition): (event: CloudEvent) => boolean {
  const test = fieldTest(condition);
  const withoutJson = condition.test === 'exists' && !condition.value;
  return ({ data }) =>
    data?.kind === 'json' ? test(data.value, data, () => exactValueOf(data)) : withoutJson;
}
