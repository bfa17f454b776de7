import { jest } from '@jest/globals';

import { PeriodicTask } from './periodic-task.js';

const pass = (ms: number) => jest.advanceTimersByTimeAsync(ms);

describe('a periodic task', () => {
  /** When each run began, in ms since the test began. */
  let runs: number[];
  const taking = (ms: number) => async (): Promise<void> => {
    runs.push(Date.now());
    if (ms > 0) await new Promise((resolve) => setTimeout(resolve, ms));
  };

  beforeEach(() => {
    jest.useFakeTimers({ now: 0 });
    runs = [];
  });
  afterEach(() => void jest.useRealTimers());

  it.each([
    ['keeps its rate', { everyMs: 100 }, 30, [100, 200, 300, 400]],
    ['skips runs that would overlap', { everyMs: 100 }, 130, [100, 300]],
    ['pauses after each run', { pauseMs: () => 100 }, 30, [100, 230, 360]],
  ])('%s', async (_, timing, runMs, expected) => {
    new PeriodicTask({ ...timing, run: taking(runMs) }).start();
    await pass(450);
    expect(runs).toEqual(expected);
  });

  it('lets polls that began at different times fall together, and lengthens no period', async () => {
    new PeriodicTask({ pollEveryMs: 100, run: taking(0) }).start();
    await pass(30);
    new PeriodicTask({ pollEveryMs: 200, run: taking(20) }).start();
    await pass(600);
    expect(runs).toEqual([100, 200, 230, 300, 400, 400, 500, 600, 600]);
  });

  it('runs once more for all wake-ups during a run', async () => {
    const task = new PeriodicTask({ everyMs: 1_000, run: taking(30) });
    task.start({ now: true });
    await pass(10);
    task.wake();
    task.wake();
    await pass(500);
    expect(runs).toEqual([0, 30]);
  });

  it('shares one run among delayed wake-ups', async () => {
    const task = new PeriodicTask({ everyMs: 1_000, run: taking(0) });
    task.start();
    task.wakeSoon();
    await pass(20);
    task.wakeSoon();
    await pass(900);
    expect(runs).toEqual([500]);
  });

  it('lets callers join the present run, and plans none before its start', async () => {
    const task = new PeriodicTask({ everyMs: 100, run: taking(30) });
    expect(task.run()).toBe(task.run());
    await pass(500);
    expect(runs).toEqual([0]);
  });

  it('has no timer while it is not needed', async () => {
    const task = new PeriodicTask({
      everyMs: 100,
      run: taking(0),
      isNeeded: () => runs.length < wanted,
    });
    let wanted = 1;
    task.start();
    await pass(500);
    expect(jest.getTimerCount()).toBe(0);
    wanted = 2;
    task.start();
    task.start();
    await pass(500);
    expect(runs).toEqual([100, 600]);
  });

  it('continues after errors, and counts those in a row', async () => {
    const fails = [true, true, false, true];
    const counts: number[] = [];
    new PeriodicTask(
      {
        everyMs: 100,
        run: () => (fails.shift() ? Promise.reject(new Error('down')) : undefined),
      },
      { onError: (_, failures) => counts.push(failures) },
    ).start();
    await pass(500);
    expect(counts).toEqual([1, 2, 1]);
  });

  it('aborts its run at the stop, waits for it, and runs no more', async () => {
    let signal: AbortSignal | undefined;
    const run = (stopped: AbortSignal) => {
      signal = stopped;
      return taking(30)();
    };
    const task = new PeriodicTask({ everyMs: 100, run });
    task.start({ now: true });
    await pass(10);
    task.wake();
    const stoppedAt = task.stop().then(() => Date.now());
    await pass(500);
    expect([signal?.aborted, await stoppedAt, runs]).toEqual([true, 30, [0]]);
  });
});
