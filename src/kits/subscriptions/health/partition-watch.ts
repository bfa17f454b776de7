import { Injectable, Logger } from '@nestjs/common';

import { TaskRunner } from '#lib/async/task-runner.js';
import { HealthRegistry } from '#lib/health/health-registry.js';
import { defineGauge, MetricsRegistry } from '#lib/metrics/metrics-registry.js';
import { countUnserved, describeUnserved, type UnservedPartition } from '../domain/unserved.js';

const LOG_EVERY_MS = 5_000;

const unservedPartitions = defineGauge(
  'millrace_unserved_partitions',
  'Partitions whose new events this process should deliver, but does not.',
);

/** The part of a module that shares partitions with other processes, and delivers their events. */
export interface WatchedEngine {
  /** A problem that makes the process unready; undefined: none. */
  readonly error: string | undefined;
  readonly unserved: readonly UnservedPartition[];
}

/** Shows the partitions that a module does not serve: in /readyz, in a metric, and in the log. */
@Injectable()
export class PartitionWatch {
  constructor(
    private readonly health: HealthRegistry,
    private readonly metrics: MetricsRegistry,
    private readonly tasks: TaskRunner,
  ) {}

  /** Such partitions leave the process ready, because it still accepts events and serves the others. */
  watch(module: string, engine: WatchedEngine): void {
    this.health.register(`${module}.delivery`, async () => {
      const { error, unserved } = engine;
      if (error !== undefined) return { ok: false, detail: error };
      if (unserved.length === 0) return { ok: true };
      // /readyz needs no key, so it names no topic.
      const advice = 'The log names the topics, with the progress or the error.';
      return { ok: true, detail: `Warning: ${countUnserved(unserved)}. ${advice}` };
    });
    this.metrics.addCollector(() => [
      { metric: unservedPartitions, labels: { module }, value: engine.unserved.length },
    ]);
    const logger = new Logger(`Delivery ${module}`);
    let before = new Set<string>();
    let logged: string | undefined;
    const log = (): void => {
      const { unserved } = engine;
      // A usual handover ends between two runs.
      const lasts = unserved.some(({ topic }) => before.has(topic));
      before = new Set(unserved.map(({ topic }) => topic));
      if (lasts && describeUnserved(unserved) !== logged) {
        logged = describeUnserved(unserved);
        logger.warn(logged);
      } else if (unserved.length === 0 && logged !== undefined) {
        logged = undefined;
        logger.log('All partitions are served.');
      }
    };
    const name = `Watching the partitions of ${module}`;
    this.tasks.add({ name, everyMs: LOG_EVERY_MS, run: log });
  }
}
