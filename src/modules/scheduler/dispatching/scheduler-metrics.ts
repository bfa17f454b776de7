import { Injectable } from '@nestjs/common';
import { type Counter, Histogram } from 'prom-client';

import { CachedReading } from '#lib/async/cached-reading.js';
import { defineGauge, MetricsRegistry, type Sample } from '#lib/metrics/metrics-registry.js';
import type { Outcomes } from '../domain/round.js';
import { DueEventStore, type Totals } from '../persistence/due-event.store.js';

const held = defineGauge(
  'millrace_scheduled_events',
  'Scheduled events that wait, or have failed.',
);
const overdue = defineGauge(
  'millrace_scheduled_events_overdue_seconds',
  'For how long the first waiting event has been due.',
);
const schedules = defineGauge('millrace_schedules', 'Schedules of the installation.');

const samplesOf = ({ waiting, failed, overdueSeconds, active, paused }: Totals): Sample[] => [
  { metric: held, labels: { status: 'waiting' }, value: waiting },
  { metric: held, labels: { status: 'failed' }, value: failed },
  { metric: overdue, labels: {}, value: overdueSeconds },
  { metric: schedules, labels: { status: 'active' }, value: active },
  { metric: schedules, labels: { status: 'paused' }, value: paused },
];

/** The metrics of scheduled events and schedules. The gauges are the same in every process. */
@Injectable()
export class SchedulerMetrics {
  private readonly published: Counter;
  private readonly failed: Counter;
  private readonly lateness: Histogram;

  constructor(registry: MetricsRegistry, store: DueEventStore) {
    this.published = registry.counter(
      'millrace_scheduled_events_published_total',
      'Scheduled events that were published.',
    );
    this.failed = registry.counter(
      'millrace_scheduled_events_failed_total',
      'Scheduled events that their topic refused when they were due.',
    );
    this.lateness = new Histogram({
      name: 'millrace_scheduled_event_lateness_seconds',
      help: 'From the time of a scheduled event until Kafka had it.',
      buckets: [0.05, 0.1, 0.25, 1, 5, 30, 300],
      registers: [registry],
    });
    // Without Postgres the gauges end, and the readiness metrics say why.
    const reading = new CachedReading(() => store.totals().then(samplesOf));
    registry.addCollector(async () => (await reading.peek()) ?? []);
  }

  /** @param seconds how long it took to send the round */
  count({ published, refused }: Outcomes, seconds: number): void {
    this.published.inc(published.length);
    this.failed.inc(refused.length);
    for (const { lateSeconds } of published) this.lateness.observe(lateSeconds + seconds);
  }
}
