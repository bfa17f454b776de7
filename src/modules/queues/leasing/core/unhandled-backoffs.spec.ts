import { UnhandledBackoffs } from './unhandled-backoffs.js';

const HOUR_MS = 3_600_000;

describe('the pause of a message without a handler', () => {
  it.each([
    [0, 10_000],
    [40_000, 40_000],
    [900_000, 300_000],
    [HOUR_MS - 5, 5],
    [HOUR_MS, undefined],
  ])('after %d ms is %s', (waitedMs, backoffMs) => {
    expect(new UnhandledBackoffs().next(waitedMs, HOUR_MS, 0)).toBe(backoffMs);
  });

  it('spreads many messages, but by no more than their limit', () => {
    const backoffs = new UnhandledBackoffs();
    const all = Array.from({ length: 10_000 }, () => backoffs.next(0, 60_000, 0));
    expect([all[100], all.at(-1)]).toEqual([11_000, 70_000]);
    expect(backoffs.next(0, 60_000, HOUR_MS)).toBe(10_000);
  });
});
