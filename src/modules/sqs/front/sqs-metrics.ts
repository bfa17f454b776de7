import { Injectable } from '@nestjs/common';
import { Counter } from 'prom-client';

import { MetricsRegistry } from '#lib/metrics/metrics-registry.js';

/** The counters of the SQS front. */
@Injectable()
export class SqsMetrics {
  readonly requests: Counter<'action' | 'outcome'>;
  readonly unserved: Counter;

  constructor(registry: MetricsRegistry) {
    this.requests = new Counter({
      name: 'millrace_sqs_requests_total',
      help: "Requests of SQS clients. The outcome is `ok`, or SQS's type of error.",
      labelNames: ['action', 'outcome'],
      registers: [registry],
    });
    this.unserved = new Counter({
      name: 'millrace_sqs_unserved_receives_total',
      help: 'Receives that got an empty response in place of an error.',
      registers: [registry],
    });
  }
}
