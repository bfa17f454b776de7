import type { TaskDefinition } from '#lib/async/task-runner.js';
import { LimitTenantRates } from './limit-tenant-rates.js';

const STEP_MS = 50;

/**
 * Plays 30 s, in which a note needs one step to reach the processes.
 * @param demands the events a second that each process gets, at this second
 * @returns the admitted events of each ten seconds
 */
async function admitted(limit: number, demands: (second: number) => readonly number[]) {
  let now = 0;
  const notes: Buffer[] = [];
  const tasks: TaskDefinition[] = [];
  const core = {
    names: { of: () => 'topic' },
    signer: { sign: () => 'signature' },
    topics: { ensure: () => {} },
    sender: {
      send: ([{ records }]: [{ records: [{ value: Buffer }] }]) => notes.push(records[0].value),
    },
  };
  const processes = demands(0).map(
    () =>
      new LimitTenantRates(
        { get: () => ({ uid: 'uid', limits: { eventsPerSecond: limit } }) } as never,
        { countRateLimited: () => {} } as never,
        { monotonicMs: () => now } as never,
        core as never,
        { add: (task: TaskDefinition) => tasks.push(task) && { start: () => {} } } as never,
      ),
  );
  const counts = [0, 0, 0];
  for (; now < 30_000; now += STEP_MS) {
    for (const note of notes.splice(0))
      for (const each of processes) each.chargeUsesOf(JSON.parse(note.toString()));
    demands(now / 1_000).forEach((perSecond, at) => {
      const dueAt = (ms: number): number => Math.floor((ms * perSecond) / 1_000);
      const events = dueAt(now + STEP_MS) - dueAt(now);
      counts[Math.floor(now / 10_000)]! += processes[at]!.admitFirst('acme', events).admitted;
    });
    for (const task of tasks)
      if ('pauseMs' in task && now % task.pauseMs() === 0)
        await task.run(new AbortController().signal);
  }
  return counts;
}

describe("a tenant's rate", () => {
  it.each([
    [5, [100]],
    [5, [100, 100]],
    [5, [100, 100, 100]],
    [5, [100, 0, 0]],
    [1_000, [5_000, 300, 10]],
    [1_000, [5_000, 5_000, 5_000, 5_000, 5_000, 5_000]],
  ])('of %i holds within a fifth if the processes get %j', async (limit, demands) => {
    for (const count of await admitted(limit, () => demands))
      expect(Math.abs(count / (10 * limit) - 1)).toBeLessThanOrEqual(0.2);
  });

  it('refuses nothing below the limit while the requests move between processes', async () => {
    const moving = (second: number) => (second % 2 < 1 ? [90, 0] : [0, 90]);
    expect(await admitted(100, moving)).toEqual([900, 900, 900]);
  });
});
