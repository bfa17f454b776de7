import { setTimeout as pause } from 'node:timers/promises';
import { Injectable } from '@nestjs/common';
import { collectDefaultMetrics, Counter, Gauge, Registry, type Metric } from 'prom-client';

const SAMPLE_EVERY_MS = 10;

/** A metric whose series come from collectors. Its name must start with `millrace_`. */
export interface MetricDefinition {
  readonly name: string;
  readonly type: 'counter' | 'gauge' | 'histogram';
  readonly help: string;
}

export type Labels = Readonly<Record<string, string>>;

/** The present value of one series. */
export interface Sample {
  readonly metric: MetricDefinition;
  /** Histograms only: the metric's name with a suffix, such as `_bucket`. */
  readonly metricName?: string;
  readonly labels: Labels;
  readonly value: number;
}

/** Returns all of its series at each scrape. A series that it leaves out ends. */
export type Collector = () => readonly Sample[] | Promise<readonly Sample[]>;

/** Returns a function that defines a metric of one type. */
const definer =
  (type: MetricDefinition['type']) =>
  (name: string, help: string): MetricDefinition => ({ name, type, help });

export const defineCounter = definer('counter');
export const defineGauge = definer('gauge');
export const defineHistogram = definer('histogram');

/**
 * The metrics of the process, including Node's. Create a counter with `counter`, and another metric
 * with `registers: [registry]`. A name starts with `millrace_`. Add a collector instead if series come
 * and go, or if they change with each event: prom-client hashes the labels at each change.
 */
@Injectable()
export class MetricsRegistry extends Registry {
  private readonly collectors: Collector[] = [];
  private nodeMetrics: Promise<void> | undefined;

  /** Creates a counter in this registry. */
  counter<Label extends string>(name: string, help: string, labelNames: readonly Label[] = []) {
    return new Counter({ name, help, labelNames, registers: [this] });
  }

  /** Collectors may share a metric, but no series. */
  addCollector(collector: Collector): void {
    this.collectors.push(collector);
  }

  /** All metrics in Prometheus's text format. */
  override async metrics(): Promise<string> {
    await (this.nodeMetrics ??= this.addNodeMetrics());
    return (await Promise.all([super.metrics(), this.collected()])).join('\n');
  }

  /** They begin with the first scrape, because sampling the event loop wakes the process. */
  private async addNodeMetrics(): Promise<void> {
    collectDefaultMetrics({ register: this, eventLoopMonitoringPrecision: SAMPLE_EVERY_MS });
    // Prometheus reserves `_total` for counters. These gauges are only sums of other gauges.
    for (const name of ['handles', 'requests', 'resources'])
      this.removeSingleMetric(`nodejs_active_${name}_total`);
    // The lag needs two samples. One pause could pass within a single long turn of the event loop.
    await pause(2 * SAMPLE_EVERY_MS);
    await pause(2 * SAMPLE_EVERY_MS);
  }

  private async collected(): Promise<string> {
    const samples = await Promise.all(this.collectors.map(async (collect) => collect()));
    const snapshot = new Registry();
    for (const [definition, values] of Map.groupBy(samples.flat(), ({ metric }) => metric)) {
      // A registry needs only a metric's name and `get`.
      const metric = { name: definition.name, get: async () => ({ ...definition, values }) };
      snapshot.registerMetric(metric as unknown as Metric);
    }
    return snapshot.metrics();
  }
}

/** Adds a gauge that reads its value on each scrape. The name must start with `millrace_`. */
export function showGauge(
  registry: Registry,
  name: string,
  help: string,
  read: () => number,
): void {
  const gauge: Gauge = new Gauge({ name, help, registers: [], collect: () => gauge.set(read()) });
  registry.registerMetric(gauge);
}
