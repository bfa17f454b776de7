import { FetchBudget } from './fetch-budget.js';
import { FetchedRecords, MOST_IN_LINES, type Ordering } from './fetched-records.js';

/** A record for each letter, which is its key. A dash has none. */
const recordsOf = (keys: string, value: Buffer | null = null) =>
  Array.from(keys, (key, offset) => ({
    offset: String(offset),
    timestamp: '0',
    key: key === '-' ? null : Buffer.from(key),
    value,
  }));

const empty = (ordering: Ordering = 'key') =>
  new FetchedRecords({ offset: 0, until: 0, unfinished: [] }, ordering, () => false);

function startAll(records: FetchedRecords): number[] {
  const started = [];
  for (let line; (line = records.next(true));) started.push(line.offset);
  return started;
}

describe('fetched records', () => {
  it.each<[Ordering, number[]]>([
    ['none', [0, 1, 2, 3, 4]],
    ['key', [0, 2, 3, 4]],
    ['key-or-partition', [0, 2, 3]],
    ['partition', [0]],
  ])('run side by side as the ordering %s allows', (ordering, expected) => {
    const records = empty(ordering);
    records.add(recordsOf('aab--'), 5, Infinity);
    expect(startAll(records)).toEqual(expected);
  });

  it("pass a transaction's marker, but no unfinished record", () => {
    const records = empty();
    records.add(recordsOf('ab'), 3, Infinity);
    const [first, second] = [records.next(true)!, records.next(true)!];
    records.succeeded(second);
    expect([records.offset, records.finished()]).toEqual([0, { until: 3, except: [0] }]);
    records.succeeded(first);
    expect([records.offset, records.bytes]).toEqual([3, 0]);
  });

  it('let go of the response that a waiting record has come in', () => {
    const [records, response] = [empty(), Buffer.alloc(100_000, 'x')];
    const view = response.subarray(0, 9);
    const fetched = recordsOf('aa', view).map((each) =>
      Object.assign(each, { headers: { h: [view] } }),
    );
    records.add(fetched, 2, Infinity);
    startAll(records);
    const holds = () =>
      fetched
        .flatMap(({ value, headers }) => [value!, ...headers.h])
        .some(({ buffer }) => buffer === response.buffer);
    records.detachOld();
    expect(holds()).toBe(true);
    records.detachOld();
    expect([holds(), String(fetched[1]!.value)]).toEqual([false, 'xxxxxxxxx']);
  });

  it('stop at as many unfinished ones as a move can name', () => {
    const records = empty();
    records.add(recordsOf(`${'a'.repeat(MOST_IN_LINES)}b`), MOST_IN_LINES + 1, Infinity);
    expect([startAll(records), records.finished().until]).toEqual([[0], MOST_IN_LINES]);
  });

  it('stay within the budget of a consumer with many partitions, and each gets some', () => {
    const [budget, batch] = [new FetchBudget(), recordsOf('a'.repeat(100), Buffer.alloc(10_000))];
    const all = Array.from({ length: 500 }, () => empty());
    for (const each of all) budget.holders.add(each);
    for (const each of all) each.add(batch, 100, budget.limitOf(each));
    expect(all.reduce((sum, { bytes }) => sum + bytes, 0)).toBeLessThan(70 * 2 ** 20);
    // The rest is fetched again.
    expect(all.at(-1)!.fetchedUntil).toBe(7);
  });
});
