import { Injectable } from '@nestjs/common';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { BoundedLabel } from '#lib/metrics/bounded-label.js';
import { defineCounter, MetricsRegistry, type Sample } from '#lib/metrics/metrics-registry.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { faultReasons } from '../domain/check-schema.js';

const events = defineCounter(
  'millrace_ingest_events_total',
  'Published events by outcome: stored, dropped as a duplicate, or not acknowledged by Kafka.',
);
const bytes = defineCounter('millrace_ingest_bytes_total', 'Size of the stored events.');

/** The outcomes of events, and the size of the stored ones. */
export type PublishCounts = Record<'stored' | 'duplicates' | 'failures' | 'bytes', number>;

/** Counts the events published over REST and Kafka. */
@Injectable()
export class PublishMetrics {
  private readonly byTopic = new BoundedLabel((): PublishCounts => ({
    stored: 0,
    duplicates: 0,
    failures: 0,
    bytes: 0,
  }));
  private readonly faults = this.registry.counter(
    'millrace_ingest_schema_faults_total',
    'Stored events that failed their schema check.',
    ['reason'],
  );
  private readonly undecided = this.registry.counter(
    'millrace_ingest_deduplication_failures_total',
    'Publications that failed because Postgres or Kafka could not tell whether they are repeats.',
  );
  private readonly takeovers = this.registry.counter(
    'millrace_ingest_claims_taken_over_total',
    'Reservations that a repeat took over, because the log did not have their event.',
  );
  private readonly unsure = this.registry.counter(
    'millrace_ingest_unsure_repeats_total',
    'Repeated events that were stored, because the search for their first attempt ran out of time.',
  );
  private readonly rateLimited = this.registry.counter(
    'millrace_ingest_rate_limited_events_total',
    "Events that were refused for now, because of a tenant's eventsPerSecond.",
  );

  constructor(
    private readonly registry: MetricsRegistry,
    @InjectStateTable(topicsState) private readonly topics: StateTable<TopicState>,
  ) {
    registry.addCollector(() => this.collect());
    for (const reason of faultReasons) this.faults.inc({ reason }, 0);
  }

  /** Adds a stored event that failed its schema check. */
  countFault(reason: string, count = 1): void {
    this.faults.inc({ reason }, count);
  }

  /** Adds a publication that deduplication has refused for now. */
  countUndecided(): void {
    this.undecided.inc();
  }

  /** Adds reservations whose event was not in the log. */
  countTakeovers(reservations: number): void {
    this.takeovers.inc(reservations);
  }

  /** Adds repeated events that are stored although they may be copies. */
  countUnsureRepeats(repeats: number): void {
    this.unsure.inc(repeats);
  }

  /** Adds events that a tenant's rate has refused for now. */
  countRateLimited(refused: number): void {
    this.rateLimited.inc(refused);
  }

  /** Adds the outcome of one call to the log. */
  count(topic: string, added: Readonly<PublishCounts>): void {
    const counts = this.byTopic.of(topic);
    counts.stored += added.stored;
    counts.duplicates += added.duplicates;
    counts.failures += added.failures;
    counts.bytes += added.bytes;
  }

  private collect(): readonly Sample[] {
    const names = new Set(Array.from(this.topics.values(), ({ name }) => name));
    return this.byTopic.collect(names).flatMap(([topic, counts]): Sample[] => [
      { metric: events, labels: { topic, outcome: 'stored' }, value: counts.stored },
      { metric: events, labels: { topic, outcome: 'failed' }, value: counts.failures },
      { metric: events, labels: { topic, outcome: 'duplicate' }, value: counts.duplicates },
      { metric: bytes, labels: { topic }, value: counts.bytes },
    ]);
  }
}
