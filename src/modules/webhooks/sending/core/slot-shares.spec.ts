import { applyClaim, LONGEST_POLL_MS, type Holders } from './slot-shares.js';

/** The places of one webhook. Each claim comes a millisecond after the last, or `afterMs`. */
function slotsOf(limit: number) {
  let holders: Holders = {};
  let now = 0;
  return (holder: string, { running = 0, wanted = limit, leaseMs = 600_000, afterMs = 1 } = {}) => {
    const claim = { uid: 'u', holder, limit, running, wanted, leaseMs };
    const result = applyClaim(holders, claim, (now += afterMs));
    ({ holders } = result);
    return result.granted;
  };
}

describe("the owners of a webhook's places", () => {
  it('take turns at one place, whoever asks most often', () => {
    const claim = slotsOf(1);
    const turns = Array.from('abc' + 'aaaccbb'.repeat(3)).filter((holder) => claim(holder) > 0);
    expect(turns.join('')).toBe('aabcab');
  });

  it('get equal parts as requests end, and all that the others give back', () => {
    const claim = slotsOf(8);
    expect([claim('a'), claim('b')]).toEqual([8, 0]);
    expect([claim('a', { running: 7 }), claim('b')]).toEqual([4, 1]);
    expect([claim('a', { running: 3 }), claim('b')]).toEqual([4, 4]);
    expect([claim('a', { wanted: 0 }), claim('b')]).toEqual([0, 8]);
  });

  it('leave no part for one that has stopped asking, except for its running requests', () => {
    const claim = slotsOf(8);
    claim('a');
    claim('b', { running: 1 });
    expect([claim('a'), claim('a', { afterMs: 3 * LONGEST_POLL_MS })]).toEqual([4, 7]);
  });
});
