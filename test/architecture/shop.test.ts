import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const SHOP = join(import.meta.dirname, '../../examples/shop');
const read = (path: string): string => readFileSync(join(SHOP, path), 'utf8');
const { faultsOf } = (await import(join(SHOP, 'demo/faults.js'))) as {
  faultsOf(orders: readonly object[], books: object): string[];
};

describe('the tutorial', () => {
  it.each(readdirSync(SHOP).filter((name) => /\.(js|html)$/.test(name)))(
    "shows the shop's %s as it is",
    (name) => {
      const lastVersion = read('../../docs/getting-started/tutorial.md')
        .split(`test: file ${name} `)
        .at(-1)!;
      expect(/```\w+\n(.*?)```/s.exec(lastVersion)?.[1]).toBe(read(name));
    },
  );
});

describe("the shop demo's check", () => {
  const books = { paid: ['1'], mailed: ['1'], copied: ['1'], reported: ['1'], reportedCents: 5 };

  it.each([
    [{ mailed: ['1', '1'] }, []],
    [{ paid: ['1', '1'] }, ['Order 1 was paid 2 times.']],
    [{ paid: ['2'] }, ['Order 1 was paid 0 times.', 'Order 2 was paid, but never placed.']],
    [{ mailed: [] }, ['Order 1 was mailed 0 times.']],
    [{ copied: [] }, ['Order 1 was copied 0 times.']],
    [{ reported: [] }, ['Order 1 was reported 0 times.']],
    [{ reportedCents: 4 }, ['The report has 4 of 5 cents.']],
  ])('checks %j', (change, faults) => {
    expect(faultsOf([{ id: '1', cents: 5 }], { ...books, ...change })).toEqual(faults);
  });
});
