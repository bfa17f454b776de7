import { constants, PerformanceObserver } from 'node:perf_hooks';
import { Injectable, Logger, type OnApplicationShutdown } from '@nestjs/common';

import { TaskRunner } from '#lib/async/task-runner.js';
import { errorClass } from '#lib/errors/millrace-error.js';
import { defineGauge, MetricsRegistry } from '#lib/metrics/metrics-registry.js';
import { inMegabytes } from './disk-space.js';
import { collectGarbage } from './garbage.js';
import { HealthRegistry } from './health-registry.js';
import { MemoryHistory } from './memory-history.js';
import { heapSpace, systemSpaces } from './memory-space.js';
import { StandingWarning } from './standing-warning.js';

const MEASURE_MS = 2_000;
/** A forced collection stops the process for a moment, so these times lie between two. */
const COLLECT_MS = { forCaller: 60_000, forWarning: 600_000 };
/** A rough ratio of a definition's memory to its JSON. Later readings replace the estimate. */
const BYTES_PER_CHARACTER = 2;

const FREE = defineGauge('millrace_memory_free_bytes', 'Free memory, without short peaks.');
const RESERVE = defineGauge(
  'millrace_memory_reserve_bytes',
  'Free memory at which new definitions are refused.',
);

/**
 * Millrace has only its [reserve of memory](docs/operations/troubleshooting.md) left, and has
 * created nothing. Publishing, delivery, changes and deletions continue.
 * @remedy Add memory, or delete subscriptions. `millrace doctor` names the limit.
 */
export class MemoryFull extends errorClass('HEALTH.MEMORY_FULL', 'unavailable') {
  constructor() {
    super(
      'Millrace has too little memory to create this. Give it more memory, or delete subscriptions.',
    );
  }
}

/** Warns when memory gets short, and then refuses new definitions: see docs/design/start.md. */
@Injectable()
export class MemoryGuard implements OnApplicationShutdown {
  private readonly history = new MemoryHistory();
  private readonly warning = new StandingWarning(new Logger('Memory'), 'Enough is free again.');
  private readonly collections = new PerformanceObserver((list) => {
    const entries = list.getEntries() as { detail?: { kind?: number } }[];
    if (entries.some(({ detail }) => detail?.kind === constants.NODE_PERFORMANCE_GC_MAJOR))
      this.history.collected(heapSpace());
  });
  private forcedAt = -Infinity;

  constructor(
    private readonly health: HealthRegistry,
    private readonly tasks: TaskRunner,
    metrics: MetricsRegistry,
  ) {
    metrics.addCollector(() =>
      this.history.spaces().flatMap(({ limit, freeBytes, reserveBytes }) => [
        { metric: FREE, labels: { limit }, value: freeBytes },
        { metric: RESERVE, labels: { limit }, value: Math.round(reserveBytes) },
      ]),
    );
  }

  /** Call it when the state tables are loaded. Earlier readings would show room that is gone. */
  start(): void {
    this.tasks.add({
      name: 'Measuring the free memory',
      everyMs: MEASURE_MS,
      runsAtStart: true,
      run: async () => this.measure(),
    });
    this.health.register('memory', async () => this.warning.health);
    this.collections.observe({ entryTypes: ['gc'] });
  }

  onApplicationShutdown(): void {
    this.collections.disconnect();
  }

  /** Call it before committing something new that a state table will hold. @throws MemoryFull */
  admit(definition: object): void {
    if (this.confirmedState(COLLECT_MS.forCaller) === 'full') throw new MemoryFull();
    this.history.add(JSON.stringify(definition).length * BYTES_PER_CHARACTER);
  }

  private measure(): void {
    this.record();
    const state = this.confirmedState(COLLECT_MS.forWarning);
    const { limit, freeBytes, reserveBytes } = this.history.spaces()[0]!;
    const advice =
      limit === 'heap' ? "Add memory, raise Node's --max-old-space-size" : 'Add memory';
    this.warning.report(
      state,
      `The ${limit}'s memory is ${state === 'full' ? 'full' : 'nearly full'}: ${inMegabytes(freeBytes)} are free. Millrace refuses new subscriptions and other definitions below ${inMegabytes(reserveBytes)}. ${advice}, or delete subscriptions.`,
    );
  }

  /** A quiet process may not collect for long, and would not notice that memory was freed. */
  private confirmedState(collectAfterMs: number) {
    const state = this.history.state();
    if (state !== 'full' || performance.now() - this.forcedAt < collectAfterMs) return state;
    this.forcedAt = performance.now();
    collectGarbage('all');
    this.history.collected(heapSpace());
    this.record();
    return this.history.state();
  }

  private record(): void {
    this.history.record([heapSpace(), ...systemSpaces()], performance.now());
  }
}
