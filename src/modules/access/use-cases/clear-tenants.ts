import { Inject, Injectable } from '@nestjs/common';
import { Gauge } from 'prom-client';

import { type Cleared } from '#kafka/contracts/tenant-deletion.contracts.js';
import { tenantsState } from '#kafka/contracts/tenants.contracts.js';
import { RequestClient } from '#kafka/transport/client/request-client.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import {
  InjectRequestClient,
  InjectStateTable,
  InjectUnitOfWork,
} from '#kafka/transport/tokens.js';
import { TransportUnavailable } from '#kafka/transport/transport.errors.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { messageOf } from '#lib/errors/message-of.js';
import { MetricsRegistry } from '#lib/metrics/metrics-registry.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { TenantState } from '#model/access/tenant-state.js';
import { moduleNames, type ModuleName } from '#model/module-names.js';
import { finishOf } from '../domain/tenant-deletion.js';
import { TenantDeletionStore, type DuePart } from '../persistence/tenant-deletion.store.js';
import { TenantStore } from '../persistence/tenant.store.js';
import { clearRequests } from './clear-requests.js';
import { SurveyRotation, timely } from './survey-rotation.js';

type ClearContract = (typeof clearRequests)[number];

const RETRY_AFTER_MS = 2_000;

/**
 * Asks each module to delete the things of deleted tenants, until it has none left (ADR 184). The
 * progress is in Postgres and each request may be repeated, so every process does this. Each module
 * has its own task: one that is down delays no other.
 */
@Injectable()
export class ClearTenants {
  private readonly byStatus: StateIndex<TenantState>;
  private readonly waiting: Gauge<'module'>;
  private readonly moduleTasks = clearRequests.map((contract) =>
    this.tasks.add({
      name: `Clearing deleted tenants in ${contract.owner}`,
      pauseMs: () => RETRY_AFTER_MS,
      run: (stopped) => this.execute(contract, stopped),
      // An idle installation leaves Postgres alone.
      isNeeded: () => this.byStatus.get('deleting') !== undefined,
    }),
  );

  constructor(
    @InjectStateTable(tenantsState) private readonly table: StateTable<TenantState>,
    private readonly tenants: TenantStore,
    private readonly deletions: TenantDeletionStore,
    private readonly survey: SurveyRotation,
    @InjectRequestClient('access') private readonly requests: RequestClient,
    @InjectUnitOfWork('access') private readonly unitOfWork: UnitOfWork,
    @Inject(CLOCK) private readonly clock: Clock,
    registry: MetricsRegistry,
    private readonly tasks: TaskRunner,
  ) {
    this.byStatus = table.indexBy(({ status }) => status);
    this.waiting = new Gauge({
      name: 'millrace_tenant_deletion_wait_seconds',
      help: 'The age of the oldest deletion of a tenant that waits for a module.',
      labelNames: ['module'],
      registers: [registry],
    });
    this.resetGauge();
    table.onChange((_, state, previous) => {
      if (state?.status === 'deleting') this.wake();
      else if (previous?.status === 'deleting') this.resetGauge();
    });
  }

  private wake(): void {
    for (const task of this.moduleTasks) task.wake();
  }

  private resetGauge(): void {
    if (this.byStatus.get('deleting') !== undefined) return;
    for (const { owner } of clearRequests) this.waiting.set({ module: owner }, 0);
  }

  private async execute(contract: ClearContract, stopped: AbortSignal): Promise<void> {
    const { owner: module } = contract;
    while (!stopped.aborted) {
      const part = await this.deletions.next(module);
      const waitedMs = part ? this.clock.now().getTime() - part.oldest.getTime() : 0;
      this.waiting.set({ module }, waitedMs / 1_000);
      if (part === undefined) return;
      const cleared = await this.ask(contract, part).catch(async (error: unknown) => {
        if (stopped.aborted) throw error;
        // A module refuses the request if another process has just finished the deletion.
        if (finishOf(await this.deletions.partsOf(part.uid)) !== null)
          return { deleted: 0, done: true };
        await this.saveProgress(part, module, { deleted: 0, done: false }, messageOf(error));
        throw error;
      });
      await this.saveProgress(part, module, cleared, null);
      // The last module may have waited for this one.
      if (cleared.done) this.wake();
    }
  }

  private async ask(contract: ClearContract, { uid, id, actor }: DuePart): Promise<Cleared> {
    // A module that starts later than this check loads the state, and so refuses the tenant.
    await this.table.caughtUp();
    if ((this.table.get(uid)?.status ?? 'active') === 'active')
      throw new TransportUnavailable('Kafka does not have the state of this tenant yet.');
    const absent = await this.absentModules();
    if (absent.includes(contract.owner)) return { deleted: 0, done: true };
    return this.requests.request(contract, { uid, id, actor, absent });
  }

  /** The modules that have never run. If Kafka has lost its records about that, all may have. */
  private async absentModules(): Promise<readonly ModuleName[]> {
    const { homes } = await this.survey.withLog((log) => timely(log.read()));
    return homes.has('access') ? moduleNames.filter((module) => !homes.has(module)) : [];
  }

  /** Saves one module's progress. When all modules have finished, the tenant becomes `deleted`. */
  private saveProgress(
    { uid, id }: DuePart,
    module: ModuleName,
    { deleted, done }: Cleared,
    error: string | null,
  ): Promise<void> {
    return this.unitOfWork.runWithoutWaiting(async (tx) => {
      const tenant = await this.tenants.lockId(tx.manager, id);
      const finishedAt = done ? this.clock.now() : null;
      await this.deletions.note(tx.manager, uid, { module, deleted, error, finishedAt });
      if (tenant?.uid !== uid || tenant.status !== 'deleting') return;
      if (finishOf(await this.deletions.partsOf(uid, tx.manager)) === null) return;
      await this.tenants.save(tx, { ...tenant, status: 'deleted', version: tenant.version + 1 });
    });
  }
}
