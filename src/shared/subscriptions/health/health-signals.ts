import { Injectable, Logger } from '@nestjs/common';

import type { PeriodicTask } from '#common/async/periodic-task.js';
import { TaskRunner } from '#common/async/task-runner.js';
import type { HealthAlert, HealthReport } from '#kafka/contracts/health.contracts.js';
import type { SubscriptionState } from '#kafka/contracts/subscriptions.contracts.js';
import { alertText, titleOf } from '../domain/alert-text.js';
import { DeliveryMetrics } from '../metrics/delivery-metrics.js';
import type { NewGap } from '../persistence/health.store.js';
import { SubscriptionDirectory } from '../subscription-directory.js';

/** For each type of alert, so that many failures hide no loss. One more line sums up the rest. */
const LINES_PER_MINUTE = 20;
const IDS_PER_SUM = 5;

const sumTexts: Record<HealthAlert, string> = {
  failing: 'began to fail',
  stalled: 'stalled',
  recovered: 'recovered',
  expiring: 'came close to losing events',
  'certificate-expiring': 'began to need a new client certificate',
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
  private readonly logger = new Logger('Health');
  /** The alerts of the present minute: the number of lines, and the ids that got none. */
  private readonly recent = new Map<HealthAlert, { lines: number; others: Set<string> }>();
  private readonly summing: PeriodicTask;

  constructor(
    private readonly metrics: DeliveryMetrics,
    private readonly directory: SubscriptionDirectory,
    tasks: TaskRunner,
  ) {
    this.summing = tasks.add({
      name: `Summing up the alerts of ${directory.kind} subscriptions`,
      everyMs: 60_000,
      isNeeded: () => this.recent.size > 0,
      run: () => this.sumUp(),
      lastSaveMs: 100,
    });
  }

  /** Logs the alerts of a stored report, and counts the gaps that it has announced. */
  announce(subscription: SubscriptionState, report: HealthReport, gaps: readonly NewGap[]): void {
    for (const alert of report.alerts) {
      const recent = this.recent.get(alert) ?? { lines: 0, others: new Set<string>() };
      this.recent.set(alert, recent);
      if (recent.lines < LINES_PER_MINUTE) {
        recent.lines += 1;
        this.log(alert, lineOf(alert, subscription, report));
      } else recent.others.add(subscription.id);
      this.summing.start();
    }
    for (const { topic, reason, events } of gaps) this.metrics.of(topic).lost(reason, events);
  }

  private sumUp(): void {
    for (const [alert, { others }] of this.recent) {
      const { size } = others;
      if (size === 0) continue;
      const subject = `${size} more ${this.directory.kind} subscription${size === 1 ? '' : 's'}`;
      const ids = [...others].slice(0, IDS_PER_SUM).join(', ') + (size > IDS_PER_SUM ? ', …' : '');
      this.log(alert, `${subject} ${sumTexts[alert]} in the last minute: ${ids}`);
    }
    this.recent.clear();
  }

  private log(alert: HealthAlert, text: string): void {
    if (alert === 'recovered') this.logger.log(text);
    else this.logger.warn(text);
  }
}
