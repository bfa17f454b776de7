import { jest } from '@jest/globals';
import { setImmediate as nextTurn } from 'node:timers/promises';

import { SubscriberSimulation } from './testing/subscriber-simulation.js';

describe("a subscription's rate limit", () => {
  let simulation: SubscriberSimulation;
  beforeEach(() => {
    jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate', 'performance'] });
    simulation = new SubscriberSimulation({ from: 16, to: 256 });
  });
  afterEach(() => {
    simulation.end();
    jest.useRealTimers();
  });

  /** Time passes, and only timers wake the subscription. */
  const pass = (ms: number, clockRuns = 1): void => {
    for (let passed = 0; passed < ms; passed += 1) {
      simulation.nowMs += clockRuns;
      jest.advanceTimersByTime(1);
    }
  };
  const answerAll = () => simulation.answer(Infinity, 0);

  it('starts each attempt when the rate allows it, without any other event', () => {
    simulation.limitTo(4);
    simulation.fill(10);
    pass(1_000);
    expect(simulation.starts).toEqual([250, 500, 750, 1_000]);
  });

  it('sets one timer for each attempt, and none without events', async () => {
    simulation.limitTo(4);
    simulation.fill(2);
    const timers = jest.spyOn(globalThis, 'setTimeout');
    pass(500);
    await answerAll();
    pass(250);
    timers.mockClear();
    pass(60_000);
    expect(simulation.starts).toHaveLength(2);
    expect(timers).not.toHaveBeenCalled();
  });

  it('needs no other event if timers are early, and time passes between two readings of the clock', () => {
    simulation.driftMs = 0.3;
    simulation.limitTo(100);
    simulation.fill(100);
    pass(1_000, 0.9);
    expect(simulation.starts).toHaveLength(16);
  });

  it('applies at once when it changes, and ends when it is removed', async () => {
    simulation.fill(16);
    await answerAll();
    simulation.limitTo(2);
    simulation.fill(100);
    pass(499);
    expect(simulation.starts).toHaveLength(16);
    pass(1);
    expect(simulation.starts).toHaveLength(17);
    simulation.limitTo(null);
    expect(simulation.open).toHaveLength(16);
  });

  it('counts probes and requested retries', async () => {
    simulation.limitTo(1);
    simulation.fill(50);
    const failed = { outcome: 'failed', error: { code: 'x', message: 'x' }, slowDown: false };
    for (let second = 0; second < 40; second += 1) {
      pass(1_000);
      await simulation.answer(Infinity, 0, failed as never);
      simulation.subscriber.retryNow();
      simulation.subscriber.retryNow();
    }
    expect(simulation.starts.length).toBeGreaterThan(30);
    expect(simulation.starts.length).toBeLessThanOrEqual(40);
  });

  it('does not raise the limit of concurrent attempts', async () => {
    simulation.limitTo(100);
    for (let round = 0; round < 200; round += 1) {
      simulation.fill(500);
      pass(100);
      await answerAll();
    }
    simulation.limitTo(null);
    simulation.fill(500);
    expect(simulation.open).toHaveLength(16);
  });

  it('holds after a slow database has delayed many attempts', async () => {
    simulation.limitTo(10);
    simulation.restore(16);
    pass(2_000);
    expect(simulation.loading).toHaveLength(16);
    for (const finish of simulation.loading.splice(0)) finish();
    await nextTurn();
    expect(simulation.starts.length).toBeLessThanOrEqual(2);
    pass(500);
    expect(simulation.starts.length).toBeLessThanOrEqual(7);
    expect(simulation.loading).toHaveLength(0);
  });
});
