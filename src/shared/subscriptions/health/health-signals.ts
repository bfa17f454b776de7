import { Injectable, Logger } from '@nestjs/common';

import type { HealthReport } from '#kafka/contracts/health.contracts.js';
import type { SubscriptionState } from '#kafka/contracts/subscriptions.contracts.js';
import { alertText, titleOf } from '../domain/alert-text.js';
import { DeliveryMetrics } from '../metrics/delivery-metrics.js';
import type { NewGap } from '../persistence/health.store.js';

/** Shows changes of health to operators, in the log and in metrics. */
@Injectable()
export class HealthSignals {
  private readonly logger = new Logger('Health');

  constructor(private readonly metrics: DeliveryMetrics) {}

  /** Logs the alerts of a stored report, and counts the gaps that it has announced. */
  announce(subscription: SubscriptionState, report: HealthReport, gaps: readonly NewGap[]): void {
    const path = `GET /v1/subscriptions/${subscription.id}`;
    for (const alert of report.alerts) {
      const text = `${titleOf(subscription)} ${alertText(alert, report)}`;
      if (alert === 'recovered') this.logger.log(text);
      else if (alert === 'gap') this.logger.warn(`${text} ${path}/gaps lists the offsets.`);
      else if (alert === 'failing') this.logger.warn(`${text} ${report.health.message}`);
      else this.logger.warn(text);
    }
    for (const { topic, reason, events } of gaps) this.metrics.of(topic).lost(reason, events);
  }
}
