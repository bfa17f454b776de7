import { ExpiringSet } from './expiring-set.js';

describe('an expiring set', () => {
  let nowMs = 0;
  const clock = { now: () => new Date(nowMs), monotonicMs: () => nowMs };
  beforeEach(() => {
    nowMs = 0;
  });

  it('contains an item until its lifetime since it was last added is over', () => {
    const set = new ExpiringSet(10, clock);
    set.add('a');
    set.add('b');
    nowMs = 9;
    set.add('a');
    nowMs = 10;
    expect([set.has('a'), set.has('b')]).toEqual([true, false]);
    nowMs = 19;
    expect(set.has('a')).toBe(false);
  });

  it('removes the item that expires next when it is full', () => {
    const set = new ExpiringSet(10, clock, 2);
    for (const item of ['a', 'b', 'a', 'c']) set.add(item);
    expect(['a', 'b', 'c'].map((item) => set.has(item))).toEqual([true, false, true]);
  });
});
