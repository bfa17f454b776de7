import { jest } from '@jest/globals';
import { sleep, unlessAborted, untilNextTick, waitAtMost, within } from './wait.js';

const HOUR = 3_600_000;
const endless = new Promise<never>(() => undefined);
const late = () => new Error('late');

describe('the pause until the next tick', () => {
  it.each([
    [4_000, 2_000],
    [5_300.5, 700],
    [5_999, 2_001],
  ])('at %d ms is %d ms', (now, pauseMs) => {
    const clock = jest.spyOn(performance, 'now').mockReturnValue(now);
    const found = untilNextTick(2_000);
    clock.mockRestore();
    expect(found).toBe(pauseMs);
  });
});

describe('a limited wait', () => {
  it('returns the result or the error of work that ends in time', async () => {
    await expect(within(HOUR, Promise.resolve(1), late)).resolves.toBe(1);
    await expect(waitAtMost(HOUR, Promise.reject(new Error('own')))).rejects.toThrow('own');
  });

  it('ends after its time', async () => {
    await expect(within(1, endless, late)).rejects.toThrow('late');
    await expect(waitAtMost(1, endless)).resolves.toBeUndefined();
  });

  it('ends when its signal aborts', async () => {
    const stop = new AbortController();
    const waits = [sleep(HOUR, stop.signal), unlessAborted(endless, stop.signal)];
    stop.abort('stopped');
    expect(await Promise.allSettled(waits)).toEqual([
      { status: 'fulfilled', value: undefined },
      { status: 'rejected', reason: 'stopped' },
    ]);
  });
});
