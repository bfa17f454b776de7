import { Inject, Injectable, Module } from '@nestjs/common';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { StateTables } from '#kafka/transport/state/state-tables.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { HealthRegistry, type HealthState } from '#lib/health/health-registry.js';
import { BoundedLabel } from '#lib/metrics/bounded-label.js';
import {
  defineCounter,
  defineGauge,
  MetricsRegistry,
  type Sample,
} from '#lib/metrics/metrics-registry.js';
import { headerRulesOf } from '#model/topics/attribute-sources.js';
import { type TopicState } from '#model/topics/topic-state.js';
import { decodeErrors } from './decoded-event.js';
import { RecordDecoder } from './record-decoder.js';
import { SchemaCache } from './schema-cache.js';
import { notConfigured, SchemaRegistry } from './schema-registry.js';

const UP = defineGauge(
  'millrace_schema_registry_up',
  '1 if the schema registry answered the last request, otherwise 0.',
);
const LOOKUPS = defineCounter(
  'millrace_schema_lookups_total',
  'Schemas that the process asked the registry for, by outcome.',
);
const CACHED = defineGauge('millrace_schemas_cached', 'Compiled schemas of the registry.');
const RECORDS = defineCounter(
  'millrace_decoded_records_total',
  'Records with the id of a schema, by topic and outcome. Each reading counts.',
);

const outcomes = ['decoded', ...decodeErrors] as const;

/**
 * Puts the decoder together, and shows its state in the metrics and in `/readyz`. It also passes
 * each topic's rules for headers to the log, because every module that reads events imports it.
 */
@Injectable()
class Decoding {
  readonly decoder: RecordDecoder;
  private readonly cache = new SchemaCache((id) => this.registry.load(id));
  private readonly records = new BoundedLabel(() => new Map<string, number>());

  constructor(
    @InjectStateTable(topicsState) topics: StateTable<TopicState>,
    private readonly registry: SchemaRegistry,
    health: HealthRegistry,
    metrics: MetricsRegistry,
    tables: StateTables,
    @Inject(EVENT_LOG) log: EventLog,
  ) {
    this.decoder = new RecordDecoder(topics, this.cache, (topic, error) => {
      const [counts, outcome] = [this.records.of(topic), error ?? 'decoded'];
      counts.set(outcome, (counts.get(outcome) ?? 0) + 1);
    });
    metrics.addCollector(() => (this.isInUse ? this.samples() : []));
    const applyHeaders = (topic: TopicState): void =>
      log.setHeaderMode(topic.name, ...headerRulesOf(topic));
    for (const topic of topics.values()) applyHeaders(topic);
    // A deleted topic keeps its rule, because its readers may end later.
    topics.onChange((_, topic) => topic && applyHeaders(topic));
    // A new subscription must not read before this process knows how to read its topic. A table
    // that is behind cannot tell whether any topic has such a setting, so it always waits.
    tables.of(subscriptionsState).after = tables.of(topicsState);
    let removeCheck: (() => void) | undefined;
    const follow = (): void => {
      removeCheck?.();
      if (this.isInUse) removeCheck = health.register('schema-registry', async () => this.health());
    };
    topics.onChange(follow);
    follow();
  }

  private get isInUse(): boolean {
    return this.registry.isConfigured || this.decoder.topics.size > 0;
  }

  private get problem(): Error | undefined {
    return this.registry.isConfigured ? this.registry.problem : notConfigured();
  }

  /** The process stays ready, because its other topics and the cached schemas still work. */
  private health(): HealthState {
    const { problem } = this;
    if (problem === undefined) return { ok: true };
    return { ok: true, detail: `Warning: ${problem.message} Records with a new schema wait.` };
  }

  private samples(): Sample[] {
    const records = this.records.collect(this.decoder.topics).flatMap(([topic, counts]) =>
      outcomes.map((outcome) => ({
        metric: RECORDS,
        labels: { topic, outcome },
        value: counts.get(outcome) ?? 0,
      })),
    );
    const lookups = Object.entries(this.registry.lookups).map(([outcome, value]) => ({
      metric: LOOKUPS,
      labels: { outcome },
      value,
    }));
    return [
      { metric: UP, labels: {}, value: Number(this.problem === undefined) },
      { metric: CACHED, labels: {}, value: this.cache.size },
      ...lookups,
      ...records,
    ];
  }
}

/** Provides the `RecordDecoder`. All modules of a process share it, and its cache. */
@Module({
  providers: [
    SchemaRegistry,
    Decoding,
    { provide: RecordDecoder, useFactory: ({ decoder }: Decoding) => decoder, inject: [Decoding] },
  ],
  exports: [RecordDecoder],
})
export class SchemaRegistryModule {}
