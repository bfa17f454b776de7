import { decimalOf } from '#lib/json/exact-numbers.js';
import { isJsonObject } from '#lib/json/json-object.js';
import { isAttributeName } from '../attribute-rules.js';
import { parseDataPath } from './data-path.js';
import {
  dataTests,
  type DataCondition,
  type FilterNode,
  type NumberValue,
  type Scalar,
  type TextTest,
} from './filter-node.js';
import { FilterDialectUnknown, FilterInvalid, FilterTooLarge } from './filter.errors.js';

/**
 * Limits of one expression. Each value of a list counts as a condition. `elementConditions` limits
 * those that are tested on every element of an array, whose time grows with the payload.
 */
export const filterLimits = {
  depth: 16,
  conditions: 512,
  elementConditions: 8,
  textLength: 2048,
} as const;

class FilterParser {
  private conditions = 0;
  private elementConditions = 0;

  /** All expressions of an array must match, as in the Subscriptions API's `filters`. */
  parse(expression: unknown, where: string, depth: number): FilterNode {
    checkDepth(depth, where);
    if (Array.isArray(expression)) return this.list('all', expression, where, depth);
    if (!isJsonObject(expression)) throw invalid('A filter must be an object or an array', where);
    const [dialect, more] = Object.keys(expression);
    if (dialect === undefined || more !== undefined)
      throw invalid('An expression must have one dialect; combine several with "all"', where);
    return this.dialect(dialect, expression[dialect], `${where}/${dialect}`, depth);
  }

  private dialect(dialect: string, operand: unknown, where: string, depth: number): FilterNode {
    switch (dialect) {
      case 'exact':
      case 'prefix':
      case 'suffix':
        return this.attributes(dialect, operand, where);
      case 'data':
        return all(this.data(operand, where, depth, false));
      case 'all':
      case 'any':
        if (!Array.isArray(operand) || operand.length === 0)
          throw invalid(`"${dialect}" takes a non-empty array of expressions`, where);
        return this.list(dialect, operand, where, depth);
      case 'not':
        return { op: 'not', of: this.parse(operand, where, depth + 1) };
      default:
        throw unknownDialect(dialect, where);
    }
  }

  private list(
    op: 'all' | 'any',
    items: readonly unknown[],
    where: string,
    depth: number,
  ): FilterNode {
    return { op, of: items.map((item, index) => this.parse(item, `${where}/${index}`, depth + 1)) };
  }

  private attributes(test: TextTest, operand: unknown, where: string): FilterNode {
    return all(
      members(operand, where).map(([name, value]) => {
        this.count(where);
        if (!isAttributeName(name))
          throw invalid(
            `"${name}" is not an attribute name; put fields of the payload under "data"`,
            where,
          );
        const at = `${where}/${name}`;
        return test === 'exact'
          ? { op: 'attribute', test, name, values: this.values(value, at, attributeText) }
          : { op: 'attribute', test, name, value: textOf(value, test, at) };
      }),
    );
  }

  private data(operand: unknown, where: string, depth: number, inArray: boolean): DataCondition[] {
    checkDepth(depth, where);
    return members(operand, where).flatMap(([name, fields]) => {
      const test = dataTests.find((known) => known === name);
      const within = `${where}/${name}`;
      if (test === undefined) throw unknownDialect(`data/${name}`, within);
      return members(fields, within).map(([field, value]): DataCondition => {
        this.count(within);
        if (inArray || test === 'arrayContains') this.countElementCondition(within);
        const path = inArray && field === '' ? [] : parseDataPath(field, within);
        const at = `${within}/${field}`;
        switch (test) {
          case 'exact':
          case 'arrayContains':
            return { op: 'data', test, path, values: this.values(value, at, scalarOf) };
          case 'prefix':
          case 'suffix':
            return { op: 'data', test, path, value: textOf(value, test, at) };
          case 'exists':
            if (typeof value !== 'boolean') throw invalid('"exists" takes true or false', at);
            return { op: 'data', test, path, value };
          case 'elemMatch': {
            const of = this.data(value, at, depth + 1, true);
            return { op: 'data', test, path, of, written: JSON.stringify(value) };
          }
          case 'gt':
          case 'gte':
          case 'lt':
          case 'lte': {
            const digits = digitsOf(value, at);
            if (digits === undefined) throw invalid(`"${test}" takes a number, without quotes`, at);
            return { op: 'data', test, path, value: numberValue(digits, at) };
          }
        }
      });
    });
  }

  /** One value, or a list of alternatives. */
  private values<Value>(
    operand: unknown,
    where: string,
    read: (value: unknown, where: string) => Value,
  ): Value[] {
    if (!Array.isArray(operand)) return [read(operand, where)];
    if (operand.length === 0) throw invalid('An empty list would match nothing', where);
    this.count(where, operand.length - 1);
    return operand.map((value, index) => read(value, `${where}/${index}`));
  }

  private count(where: string, added = 1): void {
    this.conditions += added;
    if (this.conditions > filterLimits.conditions)
      throw tooLarge(`${filterLimits.conditions} conditions; each value of a list is one`, where);
  }

  private countElementCondition(where: string): void {
    this.elementConditions += 1;
    if (this.elementConditions > filterLimits.elementConditions)
      throw tooLarge(`${filterLimits.elementConditions} conditions on elements of arrays`, where);
  }
}

const checkDepth = (depth: number, where: string): void => {
  if (depth > filterLimits.depth) throw tooLarge(`${filterLimits.depth} nested levels`, where);
};

const scalarOf = (value: unknown, where: string): Scalar => {
  if (value === null || typeof value === 'boolean') return value;
  const digits = digitsOf(value, where);
  return digits === undefined ? textOf(value, 'exact', where) : numberValue(digits, where);
};

/** The digits of a number or of `{ number }`, which replaces numbers that do not fit a double. */
const digitsOf = (value: unknown, where: string): string | undefined => {
  if (typeof value === 'number') return String(value);
  return isJsonObject(value) && Object.keys(value).join() === 'number'
    ? textOf(value['number'], 'exact', `${where}/number`)
    : undefined;
};

const numberValue = (digits: string, where: string): NumberValue => {
  const decimal = decimalOf(digits);
  if (decimal === undefined)
    throw invalid(
      '"number" takes the text of a JSON number with an exponent of at most 15 digits',
      where,
    );
  return { double: Number(digits), decimal };
};

/** Integers and booleans compare in CloudEvents' canonical string form. */
const attributeText = (value: unknown, where: string): string => {
  const plain = typeof value === 'boolean' ? String(value) : digitsOf(value, where);
  return textOf(plain ?? value, 'exact', where);
};

const textOf = (value: unknown, test: TextTest, where: string): string => {
  if (typeof value !== 'string' || (value === '' && test !== 'exact'))
    throw invalid(
      test === 'exact'
        ? 'Expected a plain value, or a list of them'
        : `"${test}" takes a non-empty string`,
      where,
    );
  if (value.length > filterLimits.textLength)
    throw new FilterTooLarge(`A value may have at most ${filterLimits.textLength} characters.`, {
      path: where,
    });
  return value;
};

const members = (operand: unknown, where: string): readonly (readonly [string, unknown])[] => {
  const entries = isJsonObject(operand) ? Object.entries(operand) : [];
  if (entries.length === 0) throw invalid('Expected an object with at least one member', where);
  return entries;
};

const all = (of: readonly FilterNode[]): FilterNode =>
  of.length === 1 && of[0] !== undefined ? of[0] : { op: 'all', of };

const invalid = (why: string, where: string): FilterInvalid =>
  new FilterInvalid(`${why} (at "${where || '/'}").`, { path: where || '/' });

const tooLarge = (limit: string, where: string): FilterTooLarge =>
  new FilterTooLarge(`A filter may have at most ${limit}.`, { path: where });

const hintFor = (dialect: string): string => {
  if (dialect === 'sql')
    return ' CloudEvents SQL is not supported. Use exact, prefix, suffix, all, any and not.';
  if (/^(data\/)?\$?n?in$/.test(dialect))
    return ' Give "exact" a list of values. Put it into "not" to exclude them.';
  if (dialect.startsWith('data/')) return ` "data" supports ${dataTests.join(', ')}.`;
  if (dataTests.some((test) => test === dialect))
    return ' It tests fields of the payload: put it under "data".';
  return ' Use exact, prefix, suffix, all, any, not or data.';
};

const unknownDialect = (dialect: string, where: string): FilterDialectUnknown => {
  const hint = hintFor(dialect);
  return new FilterDialectUnknown(`Unknown filter dialect "${dialect}".${hint}`, {
    path: where,
    dialect,
  });
};

/**
 * Parses a filter: one expression, or an array of expressions that must all match (an empty array
 * matches everything).
 * @throws FilterInvalid, FilterDialectUnknown, FilterTooLarge
 */
export const parseFilter = (expression: unknown): FilterNode =>
  new FilterParser().parse(expression, '', 0);
