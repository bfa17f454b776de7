import { Injectable } from '@nestjs/common';

import { CachedReading } from '#lib/async/cached-reading.js';
import { HealthRegistry } from '#lib/health/health-registry.js';
import { defineGauge, MetricsRegistry } from './metrics-registry.js';

const metric = defineGauge('millrace_ready', '1 if a check of /readyz passes, otherwise 0.');

/** Shows the checks of `/readyz`, so that an alert can name the server that is away. */
@Injectable()
export class ReadinessMetrics {
  constructor(registry: MetricsRegistry, health: HealthRegistry) {
    const readiness = new CachedReading(() => health.readiness());
    registry.addCollector(async () => {
      const { checks = [] } = (await readiness.peek()) ?? {};
      return checks.map(({ name, ok }) => ({ metric, labels: { check: name }, value: Number(ok) }));
    });
  }
}
