import { Injectable } from '@nestjs/common';
import { Counter, Histogram } from 'prom-client';
import { MetricsRegistry } from '#common/metrics/metrics-registry.js';
import { OutboxGauges } from './outbox-gauges.js';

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
    this.events = new Counter({
      name: 'millrace_module_events_total',
      help: 'Attempts to handle events between modules, by handling module and result.',
      labelNames: ['module', 'contract', 'outcome'],
      registers: [registry],
    });
    this.requests = new Histogram({
      name: 'millrace_module_request_duration_seconds',
      help: 'Time from a request between modules to its reply, as measured by the sender.',
      labelNames: ['module', 'contract', 'outcome'],
      buckets: [0.005, 0.02, 0.1, 0.5, 2.5, 10],
      registers: [registry],
    });
    this.unanswered = new Counter({
      name: 'millrace_commands_unanswered_total',
      help: 'Commands and requests whose sender may not learn the result, by reason.',
      labelNames: ['contract', 'reason'],
      registers: [registry],
    });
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
