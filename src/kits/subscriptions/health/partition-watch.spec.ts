import { jest } from '@jest/globals';
import { Logger } from '@nestjs/common';

import type { TaskRunner } from '#lib/async/task-runner.js';
import { HealthRegistry } from '#lib/health/health-registry.js';
import { MetricsRegistry } from '#lib/metrics/metrics-registry.js';
import type { UnservedPartition } from '../domain/unserved.js';
import { PartitionWatch } from './partition-watch.js';

describe('partitions that are not served', () => {
  afterEach(() => void jest.restoreAllMocks());

  it('appear in the log if they last, with each change, and in /readyz without names', async () => {
    const lines: unknown[] = [];
    for (const level of ['log', 'warn'] as const)
      jest.spyOn(Logger.prototype, level).mockImplementation((line) => void lines.push(line));
    let run!: () => void;
    const tasks = { add: (task: { run: () => void }) => (run = task.run) } as unknown as TaskRunner;
    const engine = { error: undefined, unserved: [] as UnservedPartition[] };
    const health = new HealthRegistry();
    new PartitionWatch(health, new MetricsRegistry(), tasks).watch('queues', engine);
    for (const reasons of [['brief'], [], ['a'], ['b', 'c', 'c'], ['d'], ['d'], [], [], ['e']]) {
      engine.unserved = reasons.map((reason, partition) => ({
        topic: 'orders',
        partition,
        reason,
      }));
      run();
    }
    expect(lines).toEqual([
      '3 partitions are not served: orders/0 (b), orders/1 and 1 more (c).',
      '1 partition is not served: orders/0 (d).',
      'All partitions are served.',
    ]);
    expect((await health.readiness()).checks[0]!.detail).not.toContain('orders');
  });
});
