import { Injectable } from '@nestjs/common';
import { Counter } from 'prom-client';

import { BoundedLabel } from '#common/metrics/bounded-label.js';
import { defineCounter, MetricsRegistry, type Sample } from '#common/metrics/metrics-registry.js';
import { topicsState, type TopicState } from '#kafka/contracts/catalog.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { faultReasons } from '../domain/check-schema.js';

const events = defineCounter(
  'millrace_ingest_events_total',
  'Published events by outcome: stored, or not acknowledged by Kafka.',
);
const bytes = defineCounter('millrace_ingest_bytes_total', 'Size of the stored events.');

/** Counts the events published over REST and Kafka. */
@Injectable()
export class PublishMetrics {
  private readonly byTopic = new BoundedLabel(() => ({ stored: 0, failed: 0, bytes: 0 }));
  private readonly faults = new Counter({
    name: 'millrace_ingest_schema_faults_total',
    help: 'Stored events that failed their schema check.',
    labelNames: ['reason'],
    registers: [],
  });

  constructor(
    registry: MetricsRegistry,
    @InjectStateTable(topicsState) private readonly topics: StateTable<TopicState>,
  ) {
    registry.addCollector(() => this.collect());
    registry.registerMetric(this.faults);
    for (const reason of faultReasons) this.faults.inc({ reason }, 0);
  }

  /** Adds a stored event that failed its schema check. */
  countFault(reason: string): void {
    this.faults.inc({ reason });
  }

  /** Adds the outcome of one call to the log. */
  count(topic: string, stored: number, failed: number, storedBytes: number): void {
    const counts = this.byTopic.of(topic);
    counts.stored += stored;
    counts.failed += failed;
    counts.bytes += storedBytes;
  }

  private collect(): readonly Sample[] {
    const names = new Set(Array.from(this.topics.values(), ({ name }) => name));
    return this.byTopic.collect(names).flatMap(([topic, counts]): Sample[] => [
      { metric: events, labels: { topic, outcome: 'stored' }, value: counts.stored },
      { metric: events, labels: { topic, outcome: 'failed' }, value: counts.failed },
      { metric: bytes, labels: { topic }, value: counts.bytes },
    ]);
  }
}
