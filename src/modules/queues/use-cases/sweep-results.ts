import { Inject, Injectable, Logger } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';
import { LRUCache } from 'lru-cache';
import { Counter } from 'prom-client';

import { tenantsState } from '#kafka/contracts/tenants.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { TenantDirectory } from '#kits/auth/tenant-directory.js';
import type { PeriodicTask } from '#lib/async/periodic-task.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { declared } from '#lib/config/declared-variables.js';
import { storageConfig } from '#lib/config/storage.config.js';
import { MetricsRegistry } from '#lib/metrics/metrics-registry.js';
import type { TenantState } from '#model/access/tenant-state.js';
import { ResultStore, type ResultHolder } from '../persistence/result.store.js';

const EVERY_MS = 60_000;
const DEFAULT_MAX_BYTES = declared.MILLRACE_RESULTS_BYTES.default;

/** Deletes results that have expired, have lost their tenant or queue, or take too much space. */
@Injectable()
export class SweepResults {
  private readonly logger = new Logger(SweepResults.name);
  private readonly task: PeriodicTask;
  private readonly evicted: Counter;
  private readonly maxBytes: number;
  /** A busy queue stays at the limit, so the log names each holder only once a day. */
  private readonly warned = new LRUCache<string, true>({ max: 10_000, ttl: 86_400_000 });
  private addedBytes = 0;

  constructor(
    private readonly store: ResultStore,
    private readonly tenants: TenantDirectory,
    @InjectStateTable(tenantsState) private readonly table: StateTable<TenantState>,
    @Inject(storageConfig.KEY) storage: ConfigType<typeof storageConfig>,
    registry: MetricsRegistry,
    tasks: TaskRunner,
  ) {
    this.maxBytes = storage.resultBytes ?? DEFAULT_MAX_BYTES;
    this.evicted = new Counter({
      name: 'millrace_queue_results_evicted_total',
      help: 'Results that were deleted early, because their tenant or queue had too many.',
      registers: [registry],
    });
    this.task = tasks.add({
      name: 'Deleting results',
      everyMs: EVERY_MS,
      run: () => this.execute(),
    });
  }

  /** Counts new results. Many start a sweep early, so a fast worker stays near the limit. */
  added(bytes: number): void {
    this.addedBytes += bytes;
    if (this.addedBytes > this.maxBytes / 4) this.task.wake();
  }

  private async execute(): Promise<void> {
    this.addedBytes = 0;
    if (!(await this.store.mayHaveAny())) return;
    await this.store.removeEnded();
    for (const { bytes, ...holder } of await this.store.usage()) {
      const { tenant } = holder;
      if (tenant !== null && (await this.isDeleted(tenant)))
        await this.store.removeOfTenant(tenant);
      else if (bytes > this.maxBytes) await this.evict(holder);
    }
  }

  /** Kafka must confirm it, because the id may have a new owner by now. */
  private async isDeleted(id: string): Promise<boolean> {
    const { tenants, table } = this;
    return tenants.isDeleted(id) && (await table.caughtUp()) && tenants.isDeleted(id);
  }

  private async evict(holder: ResultHolder): Promise<void> {
    const count = await this.store.trim(holder, this.maxBytes);
    this.evicted.inc(count);
    const name = holder.tenant === null ? `queue ${holder.queueUid}` : `tenant ${holder.tenant}`;
    if (this.warned.has(name)) return;
    this.warned.set(name, true);
    this.logger.warn(
      `The ${count} oldest results of the ${name} were deleted early. Lower resultSeconds, or raise MILLRACE_RESULTS_BYTES.`,
    );
  }
}
