import { Injectable } from '@nestjs/common';

import { BoundedLabel } from '#lib/metrics/bounded-label.js';
import {
  defineCounter,
  defineHistogram,
  MetricsRegistry,
  type Labels,
  type Sample,
} from '#lib/metrics/metrics-registry.js';
import { gapReasons } from '#model/deliveries/delivery-shapes.js';
import { DeliveryCounts, LATENCY_BOUNDS_MS } from '../domain/delivery-counts.js';
import { SubscriptionDirectory } from '../subscription-directory.js';

const events = defineCounter('millrace_delivered_events_total', 'Delivered events.');
const bytes = defineCounter('millrace_delivered_bytes_total', 'Their size in Kafka.');
const attempts = defineCounter('millrace_attempts_total', 'Requests, leases and writes of files.');
const deadLetters = defineCounter('millrace_dead_letters_total', 'New dead letters.');
const superseded = defineCounter('millrace_superseded_events_total', 'Events skipped by debounce.');
const gaps = defineCounter('millrace_gaps_total', 'New or grown gaps.');
const gapEvents = defineCounter('millrace_gap_events_total', 'Offsets in gaps.');
const latency = defineHistogram(
  'millrace_delivery_latency_seconds',
  'Time from publishing to delivery.',
);

/** The counters and the latency of one kind's deliveries in this process, by topic. */
@Injectable()
export class DeliveryMetrics {
  private readonly byTopic = new BoundedLabel(() => new DeliveryCounts());

  constructor(
    private readonly directory: SubscriptionDirectory,
    registry: MetricsRegistry,
  ) {
    registry.addCollector(() => this.collect());
  }

  /** The counts of a topic. They stay valid while it has a subscription of this kind. */
  of(topic: string): DeliveryCounts {
    return this.byTopic.of(topic);
  }

  private collect(): readonly Sample[] {
    const { kind } = this.directory;
    const topics = this.directory.topics();
    return this.byTopic.collect(topics).flatMap(([topic, counts]) => {
      const labels = { kind, topic };
      return [
        { metric: events, labels, value: counts.events },
        { metric: bytes, labels, value: counts.bytes },
        ...(kind === 'stream' ? [] : attemptSamples(labels, counts)),
        ...(kind === 'queue' || kind === 'webhook'
          ? [
              { metric: deadLetters, labels, value: counts.deadLetters },
              { metric: superseded, labels, value: counts.superseded },
            ]
          : []),
        ...gapSamples(labels, counts),
        ...latencySamples(labels, counts),
      ];
    });
  }
}

const attemptSamples = (labels: Labels, counts: DeliveryCounts): Sample[] => [
  {
    metric: attempts,
    labels: { ...labels, outcome: 'delivered' },
    value: counts.succeededAttempts,
  },
  { metric: attempts, labels: { ...labels, outcome: 'failed' }, value: counts.failedAttempts },
];

const gapSamples = (labels: Labels, counts: DeliveryCounts): Sample[] =>
  gapReasons.flatMap((reason) => [
    { metric: gaps, labels: { ...labels, reason }, value: counts.gaps[reason]?.gaps ?? 0 },
    { metric: gapEvents, labels: { ...labels, reason }, value: counts.gaps[reason]?.events ?? 0 },
  ]);

function latencySamples(labels: Labels, { latencies, latencySumMs }: DeliveryCounts): Sample[] {
  const sample = (suffix: string, value: number, more?: Labels): Sample => ({
    metric: latency,
    metricName: `${latency.name}_${suffix}`,
    labels: { ...labels, ...more },
    value,
  });
  let total = 0;
  const buckets = Array.from(latencies, (count, index) => {
    const boundMs = LATENCY_BOUNDS_MS[index];
    total += count;
    return sample('bucket', total, { le: boundMs === undefined ? '+Inf' : `${boundMs / 1_000}` });
  });
  return [...buckets, sample('sum', latencySumMs / 1_000), sample('count', total)];
}
