import type { Task } from '../work/runner.js';
import { heartbeatFor, type QueuedRecord } from './payload.js';

const queued = { work: { signal: new AbortController().signal } } as QueuedRecord;
/** A task whose timeout of 900 s began a second ago. */
const taskOf = () => ({ timeoutSeconds: 900, deadline: performance.now() + 899_000 }) as Task;

describe("a handler's heartbeat", () => {
  it('lets timers run after the handler has computed for a while', async () => {
    let hasRun = false;
    setTimeout(() => (hasRun = true));
    await heartbeatFor(queued, taskOf(), {})();
    expect(hasRun).toBe(true);
  });

  it('renews the default timeout, but none that the user has set', async () => {
    const [usual, own] = [taskOf(), taskOf()];
    const before = [usual.deadline, own.deadline];
    await heartbeatFor(queued, usual, {})();
    await heartbeatFor(queued, own, { timeoutSeconds: 900 })();
    expect([usual.deadline - before[0]! >= 1_000, own.deadline]).toEqual([true, before[1]]);
  });
});
