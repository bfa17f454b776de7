import { Injectable, Logger, type OnApplicationBootstrap } from '@nestjs/common';

import { TaskRunner } from '#lib/async/task-runner.js';
import { HealthRegistry } from '#lib/health/health-registry.js';
import { defineCounter, MetricsRegistry } from '#lib/metrics/metrics-registry.js';
import { Throttles, type ThrottledRequests } from './throttles.js';

const EVERY_MS = 2_000;

const throttled = defineCounter(
  'millrace_kafka_throttled_seconds_total',
  "Time for which Kafka's quotas made connections wait, by request: produce, fetch or other.",
);

const effects: Record<ThrottledRequests, string> = {
  produce: 'writes (producer_byte_rate)',
  fetch: 'reads (consumer_byte_rate)',
  other: 'requests (request_percentage or controller_mutation_rate)',
};

/** Reports in the log, in health and as a metric that Kafka's quotas slow this process down. */
@Injectable()
export class ThrottleWatch implements OnApplicationBootstrap {
  private readonly logger = new Logger('KafkaQuota');
  private logged: string | undefined;

  constructor(
    private readonly throttles: Throttles,
    private readonly health: HealthRegistry,
    private readonly metrics: MetricsRegistry,
    private readonly tasks: TaskRunner,
  ) {}

  onApplicationBootstrap(): void {
    // Only a warning: the other processes have the same quota, so they would serve no better.
    this.health.register('kafka-quota', async () => ({
      ok: true,
      detail: this.problem && `Warning: ${this.problem}`,
    }));
    this.metrics.addCollector(() =>
      Object.entries(this.throttles.seconds).map(([request, value]) => ({
        metric: throttled,
        labels: { request },
        value,
      })),
    );
    this.tasks.add({ name: "Watching Kafka's quotas", everyMs: EVERY_MS, run: () => this.log() });
  }

  private get problem(): string | undefined {
    const slowed = this.throttles.recent.map((requests) => effects[requests]).join(' and ');
    if (slowed === '') return undefined;
    return `Millrace has used up its quota in Kafka, which throttles its ${slowed}. See docs/reference/kafka-cluster.md#quotas.`;
  }

  private log(): void {
    const { problem } = this;
    if (problem === this.logged) return;
    if (problem === undefined) this.logger.log('Kafka no longer throttles Millrace.');
    else this.logger.warn(problem);
    this.logged = problem;
  }
}
