import { jest } from '@jest/globals';

import type { WorkHandler } from '../work/handler.js';
import { AssignedTopic } from './assigned-topic.js';

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

// test/e2e/broker/ has the real worker. There, chance decides which of the two timers is first.
it("fails a job that hangs only once the worker's own timeout has aborted its signal", async () => {
  let handler!: WorkHandler;
  const queue = {
    settings: { topic: 'orders' },
    options: { timeoutSeconds: 1 },
    heartbeat: () => new Promise(() => {}),
    work: (_epochs: object, _slots: object, given: WorkHandler) => {
      handler = given;
      return new Promise(() => {});
    },
  };
  const session = { isPaused: () => false, handleJob: () => new Promise(() => {}) };
  const run = { source: 'queue' };
  const partition = {
    number: 0,
    epoch: 1,
    sourceAt: () => 'queue',
    report() {},
    begin: () => run,
    end() {},
  };
  const topic = new AssignedTopic({ queue } as never, { session } as never);
  topic.partitions.set(0, partition as never);
  topic.update();

  const job = { partition: 0, offset: 0, record: { headers: [], key: null, value: null } };
  const worker = new AbortController();
  const failed = jest.fn();
  void Promise.resolve(handler(job as never, { signal: worker.signal } as never)).catch(failed);
  await jest.advanceTimersByTimeAsync(1_100);
  expect(failed).not.toHaveBeenCalled();

  worker.abort();
  await jest.advanceTimersByTimeAsync(0);
  expect(failed.mock.calls).toMatchObject([[{ code: 'CLIENT.HANDLER_TIMEOUT' }]]);
});
