import { orderKeyOf, slotOf } from './order-key.js';

const slot = (key: string, tenant?: string): number =>
  slotOf(orderKeyOf(Buffer.from(key), tenant)!);

describe('the slot of a key', () => {
  it('is the one that existing rows have stored', () => {
    expect([slot('k'), slot('k', 'x'), slot('k2756', 'x')]).toEqual([55014, 39550, 39550]);
  });

  it('is seldom one that the keys of another tenant have filled', () => {
    const filled = new Set(Array.from({ length: 25_000 }, (_, key) => slot(String(key), 'acme')));
    const others = Array.from({ length: 1_000 }, (_, key) => slot(String(key), 'globex'));
    expect(others.filter((each) => filled.has(each)).length).toBeLessThan(60);
  });
});
