import { Logger } from '@nestjs/common';
import type { DataSource } from 'typeorm';

import { CachedReading } from '#common/async/cached-reading.js';
import {
  defineGauge,
  type MetricsRegistry,
  type Sample,
} from '#common/metrics/metrics-registry.js';
import { outboxBacklog } from '../outbox/outbox-store.js';

const rows = defineGauge(
  'millrace_outbox_rows',
  'Messages that wait to be sent to Kafka, counted up to 10,000.',
);
const age = defineGauge(
  'millrace_outbox_oldest_age_seconds',
  'Age of the oldest message that waits to be sent to Kafka; 0 if none waits.',
);

/** Reads the backlogs of this process's outboxes from Postgres when metrics are collected. */
export class OutboxGauges {
  private readonly logger = new Logger(OutboxGauges.name);

  constructor(private readonly registry: MetricsRegistry) {}

  watch(module: string, dataSource: DataSource): void {
    const samples = new CachedReading(() => this.query(module, dataSource));
    this.registry.addCollector(async () => (await samples.peek()) ?? []);
  }

  private async query(module: string, { manager }: DataSource): Promise<readonly Sample[]> {
    try {
      const backlog = await outboxBacklog(manager);
      return [
        { metric: rows, labels: { module }, value: backlog.rows },
        { metric: age, labels: { module }, value: backlog.oldestAgeSeconds },
      ];
    } catch (error) {
      this.logger.debug(`The outbox of ${module} cannot be read: ${String(error)}`);
      return [];
    }
  }
}
