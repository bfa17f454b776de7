import { jest } from '@jest/globals';
import { Logger } from '@nestjs/common';
import { Registry } from 'prom-client';

import { SweepResults } from './sweep-results.js';

describe('the sweep of results', () => {
  it('starts early after many results, and trims only a tenant that is above the limit', async () => {
    Logger.overrideLogger(false);
    const usage = [
      { tenant: 'small', bytes: 1_000 },
      { tenant: 'large', bytes: 1_001 },
    ];
    const trim = jest.fn(async () => 3);
    const store = { mayHaveAny: () => true, removeEnded() {}, usage: () => usage, trim };
    const runs: unknown[] = [];
    const registry = new Registry();
    const sweep = new SweepResults(
      store as never,
      { isDeleted: () => false } as never,
      {} as never,
      { dataDir: '', resultBytes: 1_000 },
      registry as never,
      { add: ({ run }: { run(): unknown }) => ({ wake: () => runs.push(run()) }) } as never,
    );
    for (const bytes of [200, 200, 200]) sweep.added(bytes);
    await Promise.all(runs);
    expect(trim.mock.calls).toEqual([[{ tenant: 'large' }, 1_000]]);
    expect(await registry.metrics()).toContain('millrace_queue_results_evicted_total 3');
  });
});
