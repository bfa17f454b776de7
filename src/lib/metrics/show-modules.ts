import type { Provider } from '@nestjs/common';

import { defineGauge, MetricsRegistry } from './metrics-registry.js';

const metric = defineGauge('millrace_module_running', '1 for each module that this process runs.');

/** Shows the modules of the process, so that an alert can name one that no process runs any more. */
export const showModules = (modules: readonly string[]): Provider => ({
  provide: metric.name,
  inject: [MetricsRegistry],
  useFactory: (registry: MetricsRegistry) =>
    registry.addCollector(() =>
      modules.map((module) => ({ metric, labels: { module }, value: 1 })),
    ),
});
