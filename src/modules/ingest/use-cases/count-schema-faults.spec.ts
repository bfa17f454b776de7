import { jest } from '@jest/globals';

import { TaskRunner } from '#lib/async/task-runner.js';
import { systemClock } from '#lib/time/clock.js';
import { CountSchemaFaults } from './count-schema-faults.js';

describe('the count of schema faults', () => {
  afterEach(() => jest.useRealTimers());

  it('has a timer only until its faults are saved', async () => {
    jest.useFakeTimers();
    const add = jest.fn<() => Promise<void>>().mockRejectedValueOnce(new Error('No Postgres.'));
    const tasks = new TaskRunner();
    const faults = new CountSchemaFaults(
      { add } as never,
      { countFault: jest.fn() } as never,
      systemClock,
      tasks,
    );
    tasks.onApplicationBootstrap();
    const accepted = { event: { type: 'a' }, fault: { reason: 'mismatch', detail: 'No object.' } };
    faults.execute({ uid: 'orders' } as never, [accepted as never], [{ partition: 0, offset: 0 }]);
    await jest.advanceTimersByTimeAsync(5_000);
    expect(add).toHaveBeenCalledTimes(2);
    expect(jest.getTimerCount()).toBe(0);
  });
});
