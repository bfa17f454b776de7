import { Injectable, Logger } from '@nestjs/common';

import { TaskRunner } from '#lib/async/task-runner.js';
import type { HealthAlert, HealthReport } from '#model/subscriptions/health.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { alertText, titleOf } from '../domain/alert-text.js';
import { DeliveryMetrics } from '../metrics/delivery-metrics.js';
import type { NewGap } from '../persistence/health.store.js';
import { SubscriptionDirectory } from '../subscription-directory.js';
import { SummedLog } from './summed-log.js';

const sumTexts: Record<HealthAlert, string> = {
  failing: 'began to fail',
  stalled: 'stalled',
  recovered: 'recovered',
  expiring: 'came close to losing events',
  'certificate-expiring': 'began to need a new client certificate',
  'storage-low': 'came close to the limit for stored failures',
  gap: 'lost events',
};

function lineOf(alert: HealthAlert, subscription: SubscriptionState, report: HealthReport): string {
  const text = `${titleOf(subscription)} ${alertText(alert, report)}`;
  if (alert === 'gap')
    return `${text} GET /v1/subscriptions/${subscription.id}/gaps lists the offsets.`;
  return alert === 'failing' ? `${text} ${report.health.message}` : text;
}

/** Shows changes of health to operators, in the log and in metrics. */
@Injectable()
export class HealthSignals {
  private readonly log: SummedLog;

  constructor(
    private readonly metrics: DeliveryMetrics,
    directory: SubscriptionDirectory,
    tasks: TaskRunner,
  ) {
    this.log = new SummedLog(new Logger('Health'), directory.kind, 'alerts', tasks);
  }

  /** Logs the alerts of a stored report, and counts the gaps that it has announced. */
  announce(subscription: SubscriptionState, report: HealthReport, gaps: readonly NewGap[]): void {
    for (const alert of report.alerts) {
      const subject = { id: subscription.id, did: sumTexts[alert] };
      const level = alert === 'recovered' ? 'log' : 'warn';
      this.log.write(level, lineOf(alert, subscription, report), subject);
    }
    for (const { topic, reason, events } of gaps) this.metrics.of(topic).lost(reason, events);
  }
}
