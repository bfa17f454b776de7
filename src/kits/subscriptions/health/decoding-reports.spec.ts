import { TaskRunner } from '#lib/async/task-runner.js';
import { healthLimits } from '../domain/assess-health.js';
import { DecodingReports } from './decoding-reports.js';

/** Reports with a store in memory. `at` sets the second, does something, and reports. */
function reporting() {
  let now = 0;
  const store = {
    waits: [] as string[],
    events: 0,
    writes: 0,
    isDown: false,
    async put(waits: Map<string, Date>, counts: Map<string, { events: number }>) {
      if (store.isDown) throw new Error('The store is down.');
      store.waits = Array.from(waits, ([uid, since]) => `${uid} since ${since.getTime() / 1_000}`);
      store.events += counts.get('a')?.events ?? 0;
      store.writes += 1;
    },
  };
  const clock = { now: () => new Date(now), monotonicMs: () => now };
  const reports = new DecodingReports(
    healthLimits,
    clock,
    store as never,
    {} as never,
    new TaskRunner(),
  );
  void reports['task'].stop();
  const at = async (second: number, report?: 'waits' | 'goesOn' | 'undecodable') => {
    now = second * 1_000;
    if (report) reports[report]('a');
    await reports.report();
    return store.waits;
  };
  return { at, store };
}

describe('reports about decoding', () => {
  it('store nothing about a short outage of the registry', async () => {
    const { at, store } = reporting();
    await at(0, 'waits');
    await at(9, 'waits');
    await at(25);
    await at(40);
    await at(41, 'waits');
    expect(store.writes).toBe(0);
  });

  it('store a long wait, renew it, and end it when the registry answers', async () => {
    const { at, store } = reporting();
    await at(1, 'waits');
    expect(await at(11, 'waits')).toEqual(['a since 1']);
    await at(12, 'waits');
    await at(16, 'waits');
    expect(store.writes).toBe(2);
    expect(await at(17, 'goesOn')).toEqual([]);
  });

  it('end a wait when nothing asks the registry any more', async () => {
    const { at } = reporting();
    await at(0, 'waits');
    await at(10, 'waits');
    expect([await at(30), await at(31)]).toEqual([['a since 0'], []]);
  });

  it('count each undecodable event once, also if the store was down', async () => {
    const { at, store } = reporting();
    store.isDown = true;
    await expect(at(0, 'undecodable')).rejects.toThrow('The store is down.');
    store.isDown = false;
    await at(1, 'undecodable');
    await at(2);
    expect(store.events).toBe(2);
  });
});
