import { Allowance } from './allowance.js';

describe('an allowance', () => {
  const taken = (allowance: Allowance, nowMs: number): number =>
    Array.from({ length: 100 }, () => allowance.take(nowMs)).filter(Boolean).length;

  it('gives its amount each second, and saves up no more than that', () => {
    const allowance = new Allowance(10);
    expect([0, 500, 500, 60_000].map((nowMs) => taken(allowance, nowMs))).toEqual([10, 5, 0, 10]);
  });

  it('stays used up until a debt is paid', () => {
    const allowance = new Allowance(10);
    allowance.spend(30, 0);
    expect(allowance.waitMs(0)).toBeCloseTo(2_100);
    expect([2_000, 2_200].map((nowMs) => allowance.isUsedUp(nowMs))).toEqual([true, false]);
  });
});
