import { BoundedLabel, OTHER } from './bounded-label.js';

const names = Array.from({ length: 52 }, (_, index) => `t${index}`);

describe('a bounded label', () => {
  let label: BoundedLabel<{ count: number }>;
  const collect = (inUse: readonly string[]) =>
    Object.fromEntries(label.collect(new Set(inUse)).map(([name, { count }]) => [name, count]));

  beforeEach(() => {
    label = new BoundedLabel(() => ({ count: 0 }));
  });

  it('begins at 0 for each name in use', () => {
    expect(collect(['orders'])).toEqual({ orders: 0, [OTHER]: 0 });
  });

  it('adds up the names beyond the first 50', () => {
    for (const name of names) label.of(name).count += 1;
    expect(Object.keys(collect(names))).toHaveLength(51);
    expect(collect(names)).toMatchObject({ t0: 1, t49: 1, [OTHER]: 2 });
  });

  it('gives the place of a deleted name to a new one, and keeps counts that callers hold', () => {
    const held = names.map((name) => label.of(name));
    const inUse = [...names.slice(1), 'new'];
    collect(inUse);
    for (const counts of held.slice(1)) counts.count += 1;
    expect(collect(inUse)).toMatchObject({ new: 0, t1: 1, [OTHER]: 2 });
    expect(collect(inUse)).not.toHaveProperty('t0');
    expect(collect(inUse)).not.toHaveProperty('t50');
  });
});
