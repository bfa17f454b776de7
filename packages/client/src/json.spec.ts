import * as fc from 'fast-check';

import { parse, stringify } from './json.js';

describe("the client's JSON", () => {
  it('has a bigint for exactly the integers beyond 2^53, wherever they stand', async () => {
    const long = fc.bigInt({ min: 2n ** 53n, max: 10n ** 30n });
    const around = fc.oneof(fc.string(), fc.stringMatching(/^[ \d]{0,20}$/), fc.maxSafeInteger());
    await fc.assert(
      fc.property(around, long, fc.boolean(), (before, size, isNegative) => {
        const id = isNegative ? -size : size;
        expect(parse(stringify([before, { id }]))).toEqual([before, { id }]);
        expect(parse(stringify(id))).toBe(id);
      }),
    );
    expect(parse('[9007199254740991,1e20,12345678901234567.5]').map((n) => typeof n)).toEqual(
      Array(3).fill('number'),
    );
  });

  it('keeps one at any depth', () => {
    let node = parse(`${'['.repeat(20_000)}1234567890123456789${']'.repeat(20_000)}`);
    while (Array.isArray(node)) [node] = node;
    expect(node).toBe(1234567890123456789n);
  });

  it.each([
    [{ tags: new Set(['a']) }, 'JSON has no Set, which is at tags'],
    [{ a: [1, { prices: new Map() }] }, 'JSON has no Map, which is at a.1.prices'],
    [{ query: new URLSearchParams('a=1') }, 'JSON has no URLSearchParams, which is at query'],
    [{ total: NaN }, 'JSON has no NaN, which is at total'],
    [[new Date(NaN)], 'JSON has no invalid Date, which is at 0'],
    [{ bytes: new Uint8Array(1) }, 'JSON has no Uint8Array, which is at bytes'],
    [{ toJSON: () => ({ most: Infinity }) }, 'JSON has no Infinity, which is at most'],
  ])('refuses %p', (value, message) => expect(() => stringify(value)).toThrow(message));
});
