import { Injectable } from '@nestjs/common';

import { CountAttempts } from '#engine/use-cases/count-attempts.js';
import { DeliveryMetrics } from '#kits/subscriptions/metrics/delivery-metrics.js';
import { Reporter } from '#kits/telemetry/attempt-log/reporter.js';
import type { KafkaWork } from '#model/deliveries/member-shapes.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { RETURNED } from '../leasing/core/failures.js';

/** Adds the records that a queue's members have handled on Kafka to its counters, rates and metrics. */
@Injectable()
export class CountKafkaWork {
  constructor(
    private readonly reporter: Reporter,
    private readonly metrics: DeliveryMetrics,
    private readonly attempts: CountAttempts,
  ) {}

  execute(queue: SubscriptionState, reports: readonly KafkaWork[]): void {
    for (const { succeeded, failed } of reports.flatMap(({ counts }) => counts ?? [])) {
      const metrics = this.metrics.of(queue.topic);
      metrics.events += succeeded;
      metrics.succeededAttempts += succeeded;
      metrics.failedAttempts += failed;
      if (failed > 0) this.attempts.failed(queue.uid, RETURNED, true, failed);
      this.attempts.succeeded(queue.uid, succeeded);
      this.reporter.countDelivered(queue, succeeded, failed);
    }
  }
}
