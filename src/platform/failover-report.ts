import { Inject, Injectable } from '@nestjs/common';

import { FailoverWatch } from '#lib/database/failover/failover-watch.js';
import { HealthRegistry, type HealthState } from '#lib/health/health-registry.js';
import { defineGauge, MetricsRegistry } from '#lib/metrics/metrics-registry.js';
import { describeFailover } from '#lib/text/describe-failover.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';

/** As long as the alert fires. */
const WARNS_MS = 3_600_000;

const failoverTime = defineGauge(
  'millrace_database_failover_timestamp_seconds',
  'When the last failover of Postgres was noticed. The labels name the time that it may have lost.',
);

/** Shows the last failover of Postgres in `/readyz` and `/metrics`. The process stays ready. */
@Injectable()
export class FailoverReport {
  constructor(
    private readonly watch: FailoverWatch,
    @Inject(CLOCK) private readonly clock: Clock,
    health: HealthRegistry,
    metrics: MetricsRegistry,
  ) {
    health.register('failover', async () => this.health());
    metrics.addCollector(() => {
      const window = watch.lastFailover;
      if (window === undefined) return [];
      return [
        { metric: failoverTime, labels: { ...window }, value: Date.parse(window.until) / 1_000 },
      ];
    });
  }

  private health(): HealthState {
    const window = this.watch.lastFailover;
    if (window === undefined) return { ok: true };
    const isRecent = this.clock.now().getTime() - Date.parse(window.until) < WARNS_MS;
    return { ok: true, detail: (isRecent ? 'Warning: ' : '') + describeFailover(window) };
  }
}
