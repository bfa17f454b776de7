import { Injectable, Logger } from '@nestjs/common';
import { type Counter, Histogram } from 'prom-client';
import type { DataSource } from 'typeorm';

import { CachedReading } from '#lib/async/cached-reading.js';
import { mayHaveRows } from '#lib/database/row-probe.js';
import { MetricsRegistry, defineGauge, type Sample } from '#lib/metrics/metrics-registry.js';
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
class OutboxGauges {
  private readonly logger = new Logger(OutboxGauges.name);

  constructor(private readonly registry: MetricsRegistry) {}

  watch(module: string, dataSource: DataSource): void {
    const samples = new CachedReading(() => this.query(module, dataSource));
    this.registry.addCollector(async () => (await samples.peek()) ?? []);
  }

  private async query(module: string, source: DataSource): Promise<readonly Sample[]> {
    try {
      const backlog = (await mayHaveRows(source, 'outbox'))
        ? await outboxBacklog(source.manager)
        : { rows: 0, oldestAgeSeconds: 0 };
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

/** The result of one attempt to handle an event. */
export type EventOutcome = (typeof eventOutcomes)[number];
const eventOutcomes = ['handled', 'failed', 'dead-lettered'] as const;

/** The result of a request for its sender. */
export type RequestOutcome = 'answered' | 'refused' | 'overloaded' | 'timed-out' | 'not-sent';

/** Why the sender of a request does not learn what became of it. */
export type UnansweredReason = (typeof unansweredReasons)[number];
const unansweredReasons = ['address-invalid', 'failed', 'not-sent'] as const;

/** The transport's metrics. Labels are modules and contracts, whose number the code fixes. */
@Injectable()
export class TransportMetrics {
  readonly outboxes: OutboxGauges;
  private readonly events: Counter<'module' | 'contract' | 'outcome'>;
  private readonly requests: Histogram<'module' | 'contract' | 'outcome'>;
  private readonly unanswered: Counter<'contract' | 'reason'>;

  constructor(registry: MetricsRegistry) {
    this.outboxes = new OutboxGauges(registry);
    this.events = registry.counter(
      'millrace_module_events_total',
      'Attempts to handle events between modules, by handling module and result.',
      ['module', 'contract', 'outcome'],
    );
    this.requests = new Histogram({
      name: 'millrace_module_request_duration_seconds',
      help: 'Time from a request between modules to its reply, as measured by the sender.',
      labelNames: ['module', 'contract', 'outcome'],
      buckets: [0.005, 0.02, 0.1, 0.5, 2.5, 10],
      registers: [registry],
    });
    this.unanswered = registry.counter(
      'millrace_commands_unanswered_total',
      'Commands and requests whose sender may not learn the result, by reason.',
      ['contract', 'reason'],
    );
  }

  /** Begins the counters of a handler at 0. Prometheus sees no increase in a series that begins with it. */
  addHandler(module: string, contract: string, kind: 'event' | 'request'): void {
    if (kind === 'event')
      for (const outcome of eventOutcomes) this.events.inc({ module, contract, outcome }, 0);
    else for (const reason of unansweredReasons) this.unanswered.inc({ contract, reason }, 0);
  }

  countUnanswered(contract: string, reason: UnansweredReason): void {
    this.unanswered.inc({ contract, reason });
  }

  countEvent(module: string, contract: string, outcome: EventOutcome): void {
    this.events.inc({ module, contract, outcome });
  }

  timeRequest(module: string, contract: string, outcome: RequestOutcome, seconds: number): void {
    this.requests.observe({ module, contract, outcome }, seconds);
  }
}
