import { Inject, Injectable, Logger } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import { StateTables } from '#kafka/transport/state/state-tables.js';
import { SubscriptionDirectory } from '#kits/subscriptions/subscription-directory.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { untilNextTick } from '#lib/async/wait.js';
import { declared } from '#lib/config/declared-variables.js';
import { storageConfig } from '#lib/config/storage.config.js';
import { defineGauge, MetricsRegistry } from '#lib/metrics/metrics-registry.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { divideFailures, QUIET_PART } from '../core/failure-shares.js';
import { PendingTotals } from '../persistence/pending-totals.js';

const DEFAULT_BYTES = declared.MILLRACE_FAILURES_BYTES.default;
const EVERY_MS = 2_000;
/**
 * The pause between runs grows with the number of subscriptions and tenants that have stored
 * failures, because there may be 100,000 of them.
 */
const PAUSE_PER_USE_MS = 0.2;
/**
 * How often to measure although no change is waiting. Another process may have added the changes to
 * the totals already, perhaps with a different `MILLRACE_FAILURES_BYTES`.
 */
const RENEW_EVERY_MS = 60_000;

const used = defineGauge('millrace_failures_bytes', 'The size of all stored failures.');
const limit = defineGauge('millrace_failures_limit_bytes', 'The bound of stored failures.');

/**
 * Regularly decides which subscriptions and tenants approach or fill their share of
 * `MILLRACE_FAILURES_BYTES`, the storage for failed events.
 */
@Injectable()
export class DivideFailureStorage {
  private readonly logger = new Logger('Failures');
  private readonly capacity: number;
  private measured: { readonly bytes: number; readonly at: number } | undefined;
  private pauseMs = 0;

  constructor(
    @Inject(storageConfig.KEY) storage: ConfigType<typeof storageConfig>,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly totals: PendingTotals,
    private readonly directory: SubscriptionDirectory,
    private readonly tables: StateTables,
    metrics: MetricsRegistry,
    tasks: TaskRunner,
  ) {
    this.capacity = storage.failureBytes ?? DEFAULT_BYTES;
    const labels = { kind: directory.kind };
    metrics.addCollector(() => [
      { metric: limit, labels, value: this.capacity },
      ...(this.measured ? [{ metric: used, labels, value: this.measured.bytes }] : []),
    ]);
    tasks.add({
      name: `Measuring the failures of ${directory.kind} subscriptions`,
      runsAtStart: true,
      run: () => this.execute(),
      pauseMs: () => Math.max(untilNextTick(EVERY_MS), this.pauseMs),
    });
  }

  /**
   * Measures the size of all stored failures, and recomputes who fills their share of the storage.
   * While nothing changes, it does so only every `RENEW_EVERY_MS`.
   * @throws DatabaseUnavailable
   */
  private async execute(): Promise<void> {
    await this.tables.complete();
    const at = this.clock.monotonicMs();
    const hasChanged = await this.totals.mayHaveChanged();
    if (!hasChanged && this.measured && at - this.measured.at < RENEW_EVERY_MS) return;
    this.measured = { bytes: await this.totals.bytes(), at };
    if (hasChanged || this.measured.bytes > 0) await this.divide();
  }

  private async divide(): Promise<void> {
    const { capacity, directory } = this;
    const ownerOf = (uid: string): string | null => directory.find(uid)?.tenant ?? null;
    const changed = await this.totals.fold(capacity * QUIET_PART, (uses, before) => {
      this.pauseMs = uses.length * PAUSE_PER_USE_MS;
      return divideFailures(uses, capacity, ownerOf, before);
    });
    for (const [uid, { tenants }] of changed ?? []) {
      if (tenants.size === 0) continue;
      this.logger.warn(
        `In ${directory.find(uid)?.id ?? uid}, these tenants fill their share of MILLRACE_FAILURES_BYTES: ${JSON.stringify([...tenants])}.`,
      );
    }
  }
}
