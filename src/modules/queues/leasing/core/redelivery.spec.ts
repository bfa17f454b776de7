import { backoffAfter, comesAlone } from './redelivery.js';

const rules = (maxDeliveries: number, pausesMs = [1_000, 5_000]) => ({
  schedule: { pausesMs, jitter: 0.2 },
  maxDeliveries,
});

describe('the backoff of a queue', () => {
  it('repeats its last pause until the deliveries are used up', () => {
    const pauses = [1, 2, 3, 4].map((failed) => backoffAfter(rules(4), failed, 0));
    expect(pauses).toEqual([1_000, 5_000, 5_000, undefined]);
  });

  it('never ends without a limit', () => {
    expect(backoffAfter(rules(Infinity), 1_000_000, 0)).toBe(5_000);
  });

  it('adds jitter to a pause, but creates none', () => {
    expect(backoffAfter(rules(4), 2, 1)).toBe(6_000);
    expect(backoffAfter(rules(4, []), 2, 1)).toBe(0);
  });
});

describe('a message', () => {
  it.each([
    [9, 10, 2],
    [3, Infinity, 2],
    [10, 10, 1],
    [2, 2, 1],
  ])('on delivery %d of %d comes alone after %d expired leases', (count, max, expiredLeases) => {
    const attempts = count - 1;
    expect(comesAlone({ attempts, expiredLeases: expiredLeases - 1 }, rules(max))).toBe(false);
    expect(comesAlone({ attempts, expiredLeases }, rules(max))).toBe(true);
  });
});
