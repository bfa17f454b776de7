import { jest } from '@jest/globals';

import { finishAttempts } from './finish-attempts.js';

const laneOf = (inFlight: number, subscriber = { pump: jest.fn() }) => ({
  inFlight,
  subscriber,
  isHeld: false,
  isIdle: false,
  progressed: () => {},
});

function move(...allLanes: ReturnType<typeof laneOf>[]) {
  let stage = 'running';
  const partition = {
    allLanes,
    lanes: { holds: undefined },
    cancelStart: () => {},
    stopTaking: () => (stage = 'stopped'),
  };
  void finishAttempts([partition], { monotonicMs: Date.now }, 5_000).then(() => (stage = 'free'));
  return (ms: number) => jest.advanceTimersByTimeAsync(ms).then(() => stage);
}

describe('a partition that moves', () => {
  beforeEach(() => void jest.useFakeTimers());
  afterEach(() => void jest.useRealTimers());

  it('is free as soon as fast attempts have ended, and starts no others', async () => {
    const lane = laneOf(1);
    const stageAfter = move(lane);
    lane.inFlight = 0;
    expect([await stageAfter(20), lane.isHeld]).toEqual(['free', true]);
  });

  it('serves other subscribers while a slow one finishes, and then waits for them', async () => {
    const [slow, fast] = [laneOf(1), laneOf(0)];
    const idle = laneOf(0, slow.subscriber);
    const stageAfter = move(slow, idle, fast);
    expect(await stageAfter(300)).toBe('running');
    expect([slow.isHeld, idle.isHeld, fast.isHeld]).toEqual([true, true, false]);
    expect(fast.subscriber.pump).toHaveBeenCalled();
    [slow.inFlight, fast.inFlight] = [0, 1];
    expect(await stageAfter(1_000)).toBe('stopped');
    fast.inFlight = 0;
    expect(await stageAfter(20)).toBe('free');
  });

  it('waits only once for an endpoint that hangs', async () => {
    const stageAfter = move(laneOf(1));
    expect([await stageAfter(4_900), await stageAfter(200)]).toEqual(['running', 'free']);
  });
});
