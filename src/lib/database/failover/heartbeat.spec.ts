import {
  epochAt,
  hasFailedOver,
  isPlausible,
  nextEpoch,
  standingOf,
  type StoredHeartbeat,
} from './heartbeat.js';

const server = { id: '1/100', timeline: '1' };
const stored: StoredHeartbeat = {
  epoch: 5_000,
  number: 40,
  timeline: '1',
  comparedOn: server.id,
  isPending: false,
  isSynchronous: false,
  replaySince: null,
  lastFailover: null,
  failedOverTo: null,
};

describe('a schema', () => {
  it.each([
    ['has the newest heartbeat', {}, { epoch: 5_000, number: 40 }, false],
    ['has a later one of another process', {}, { epoch: 5_000, number: 39 }, false],
    ['is in an epoch that another process has begun', {}, { epoch: 0, number: 90 }, false],
    ['has only restarted', { comparedOn: '1/50' }, undefined, false],
    ['was restored on another timeline', { timeline: null }, undefined, false],
    ['lacks a heartbeat', {}, { epoch: 5_000, number: 41 }, true],
    ['lacks the last failover', {}, { epoch: 6_000, number: 1 }, true],
    ['is on a promoted replica', { timeline: '0' }, undefined, true],
  ])('that %s', (_, change, known, expected) => {
    expect(hasFailedOver({ ...stored, ...change }, server, known)).toBe(expected);
  });

  it.each([
    [{}, 'trusted'],
    [{ comparedOn: null }, 'restored'],
    [{ comparedOn: '1/50' }, 'restarted'],
    [{ isPending: true }, 'failed-over'],
  ])('with %j counts as %s', (change, standing) => {
    expect(standingOf({ ...stored, ...change }, server)).toBe(standing);
  });
});

describe('the epoch after a failover', () => {
  const now = Date.UTC(2027, 0);

  it('exceeds a lost one that nobody remembers', () => {
    const lost = nextEpoch(stored, undefined, now);
    expect(nextEpoch(stored, undefined, now + 5_000)).toBeGreaterThan(lost);
  });

  it('is plausible, unlike one far ahead of the clock', () => {
    const epoch = nextEpoch(stored, undefined, now);
    expect([epoch, 2 * epoch].map((each) => isPlausible({ epoch: each, number: 0 }, now))).toEqual([
      true,
      false,
    ]);
  });

  it('exceeds a known one although the clock has gone back', () => {
    const known = { epoch: epochAt(now), number: 1 };
    expect(nextEpoch(stored, known, now - 3_600_000)).toBeGreaterThan(known.epoch);
  });
});
