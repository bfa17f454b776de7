import { Injectable } from '@nestjs/common';
import type { Counter } from 'prom-client';

import { MetricsRegistry } from '#lib/metrics/metrics-registry.js';

/** The counters of the SQS front. */
@Injectable()
export class SqsMetrics {
  readonly requests: Counter<'action' | 'outcome'>;
  readonly unserved: Counter;

  constructor(registry: MetricsRegistry) {
    this.requests = registry.counter(
      'millrace_sqs_requests_total',
      "Requests of SQS clients. The outcome is `ok`, or SQS's type of error.",
      ['action', 'outcome'],
    );
    this.unserved = registry.counter(
      'millrace_sqs_unserved_receives_total',
      'Receives that got an empty response in place of an error.',
    );
  }
}
