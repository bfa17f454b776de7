import { jest } from '@jest/globals';
import * as fc from 'fast-check';

import { parseExactly } from '#lib/json/exact-numbers.js';
import type { CloudEvent } from '../cloud-event.js';
import { EventData } from '../event-data.js';
import { compileFilter } from './compile-filter.js';

/** A number as it is written, and its value times 10^500. */
class Exact {
  readonly scaled: bigint;

  constructor(readonly text: string) {
    const [digits = '', exponent = '0'] = text.toLowerCase().split('e');
    const [whole = '', fraction = ''] = digits.split('.');
    this.scaled = BigInt(whole + fraction) * 10n ** BigInt(500 + +exponent - fraction.length);
  }
}

type Tests = Record<string, Record<string, unknown>>;

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof Exact);

function jsonOf(value: unknown): string {
  if (value instanceof Exact) return value.text;
  if (Array.isArray(value)) return `[${value.map(jsonOf).join(' , ')}]`;
  if (!isObject(value)) return JSON.stringify(value);
  return `{${Object.entries(value).map(([name, member]) => `"${name}":${jsonOf(member)}`)}}`;
}

const equals = (a: unknown, b: unknown): boolean =>
  a instanceof Exact && b instanceof Exact ? a.scaled === b.scaled : a === b;

/** The rules of docs/reference/subscriptions.md#filters, without doubles. */
function reference(tests: Tests, root: unknown): boolean {
  return Object.entries(tests).every(([test, fields]) =>
    Object.entries(fields).every(([name, wanted]) => {
      const found = name === '' ? root : isObject(root) ? root[name] : undefined;
      const isWanted = (value: unknown) => [wanted].flat().some((one) => equals(one, value));
      const elements: unknown[] = Array.isArray(found) ? found : [];
      if (test === 'exact') return isWanted(found);
      if (test === 'arrayContains') return elements.some(isWanted);
      if (test === 'elemMatch') return elements.some((one) => reference(wanted as Tests, one));
      if (!(found instanceof Exact)) return false;
      const [a, b] = [found.scaled, (wanted as Exact).scaled];
      return { gt: a > b, gte: a >= b, lt: a < b, lte: a <= b }[test];
    }),
  );
}

const eventWith = (json: string): CloudEvent => ({
  specversion: '1.0',
  id: '1',
  source: '/s',
  type: 't',
  extensions: {},
  data: EventData.received(Buffer.from(json), 'application/json'),
});

const passes = (tests: Tests, data: unknown): boolean =>
  compileFilter(parseExactly(jsonOf({ data: tests })))(eventWith(jsonOf(data)));

/** The numbers of each group have the same double. */
const NEIGHBOURS = [
  ['0', '0.000', '0e7', '1e-400', '2E-400'],
  ['0.1', '0.10', '1e-1', '0.09999999999999999999', '0.10000000000000000001'],
  ['100', '1E+2', '100.000000000000000000', '99.999999999999999999', '100.00000000000000001'],
  ['9007199254740992', '9007199254740993', '9007199254740992.5', '9.007199254740992e15'],
  ['9223372036854775807', '9223372036854775806', '9223372036854775808', '9223372036854776000'],
  ['1e22', '10000000000000000000001', '9999999999999999999999'],
  ['5e-324', '4e-324', '6e-324'],
  ['1e400', '10e399', '2e400', '1e401'],
].map((group) => group.flatMap((text) => [new Exact(text), new Exact(`-${text}`)]));

function situationWith(numbers: readonly Exact[]) {
  const number = fc.constantFrom(...numbers);
  const scalar = fc.oneof(number, number, fc.constantFrom('ä"1', '100', '1e2', null, true));
  const values = fc.oneof(scalar, fc.array(scalar, { minLength: 1, maxLength: 3 }));
  const dataOf = (depth: number): fc.Arbitrary<unknown> => {
    const element = depth === 0 ? scalar : fc.oneof(scalar, dataOf(depth - 1));
    return fc.record({ ü: scalar, list: fc.array(element, { maxLength: 4 }) });
  };
  const testsOf = (depth: number, ...names: string[]): fc.Arbitrary<Tests> => {
    const name = fc.constantFrom(...names);
    const array = fc.constantFrom('list', 'list', ...names);
    const choices: fc.Arbitrary<[string, string, unknown]>[] = [
      fc.tuple(fc.constant('exact'), name, values),
      fc.tuple(fc.constantFrom('gt', 'gte', 'lt', 'lte'), name, number),
      fc.tuple(fc.constant('arrayContains'), array, values),
    ];
    if (depth > 0)
      choices.push(fc.tuple(fc.constant('elemMatch'), array, testsOf(depth - 1, 'ü', '')));
    return fc
      .array(fc.oneof(...choices), { minLength: 1, maxLength: 2 })
      .map((all) => Object.fromEntries(all.map(([test, at, value]) => [test, { [at]: value }])));
  };
  return fc.tuple(testsOf(2, 'ü', 'ü', 'list', 'missing'), dataOf(2));
}

describe('tests on the payload', () => {
  it('order every pair of numbers by their exact values', () => {
    const numbers = NEIGHBOURS.flat();
    const wrong = ['exact', 'gt', 'gte', 'lt', 'lte'].flatMap((test) =>
      numbers.flatMap((wanted) => {
        const tests = { [test]: { n: wanted } };
        return numbers
          .filter((n) => passes(tests, { n }) !== reference(tests, { n }))
          .map((n) => `${n.text} ${test} ${wanted.text}`);
      }),
    );
    expect(wrong).toEqual([]);
  });

  it('agree with a plain reference', async () => {
    let passed = 0;
    await fc.assert(
      fc.property(fc.oneof(...NEIGHBOURS.map(situationWith)), ([tests, data]) => {
        expect(passes(tests, data)).toBe(reference(tests, data));
        passed += Number(reference(tests, data));
      }),
      // Always all cases: in a smaller sample, too few may pass by chance.
      { numRuns: 3_000 },
    );
    expect(passed).toBeGreaterThan(100);
  });

  it('order a number whose exponent no filter can have', () => {
    const event = eventWith('{"tiny":1e-9999999999999999,"huge":-1e9999999999999999}');
    const filter = { data: { gt: { tiny: 0 }, lt: { huge: { number: '-1e999999999999999' } } } };
    expect(compileFilter(filter)(event)).toBe(true);
  });

  it('read the digits once, however many elements and filters need them', () => {
    const event = eventWith(`{"ids":[${Array(1_000).fill('9007199254740992')}]}`);
    const reads = jest.spyOn(event.data!, 'bytes', 'get');
    const filter = { data: { arrayContains: { ids: { number: '9007199254740993' } } } };
    for (let n = 0; n < 100; n += 1) expect(compileFilter(filter)(event)).toBe(false);
    expect(reads.mock.calls.length).toBeLessThan(5);
  });
});
