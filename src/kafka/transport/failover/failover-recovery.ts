import { createHash } from 'node:crypto';
import { Inject, Injectable } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import {
  actionRecorded,
  FAILOVER_ACTOR,
  type AuditEntry,
} from '#kafka/contracts/audit.contracts.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { unlessAborted } from '#lib/async/wait.js';
import { databaseConfig } from '#lib/config/database.config.js';
import { FailoverWatch, type Reading } from '#lib/database/failover/failover-watch.js';
import { markCompared, markReplayed } from '#lib/database/failover/heartbeat-table.js';
import type { StoredHeartbeat } from '#lib/database/failover/heartbeat.js';
import { newUid } from '#lib/entities/ids.js';
import type { ModuleTransport } from '../module-transport.js';
import { Reconciliation } from '../state/reconciliation.js';
import { TopicAhead } from '../state/state-reconciler.js';
import { StateTables } from '../state/state-tables.js';
import { TransportCore } from '../transport-core.js';
import { TransportRegistry } from '../transport-registry.js';
import { replayEvents } from './replay-events.js';

const EVERY_MS = 1_000;
/** Nothing shows when a module in another process has compared its topics. It needs about a second. */
const OTHERS_COMPARE_WITHIN_MS = 60_000;
const UID_DIGITS = 32;

/** All modules on one server give their entries the same subject, so `activity` keeps only one. */
function announcementOf(stored: StoredHeartbeat): AuditEntry {
  const uid = createHash('sha256').update(stored.failedOverTo!).digest('hex').slice(0, UID_DIGITS);
  return {
    id: newUid(),
    at: stored.lastFailover!.until,
    action: 'database.failed-over',
    actor: FAILOVER_ACTOR,
    subject: { type: 'database', uid, id: 'postgres', topic: null, tenant: null },
    details: { ...stored.lastFailover },
  };
}

/**
 * Brings the modules' schemas in line with Kafka after Postgres has restarted or failed over
 * (docs/design/failover.md). The progress is in the table `heartbeat`, and each step may be
 * repeated, so any process of a module can finish it.
 */
@Injectable()
export class FailoverRecovery {
  /** The epoch up to which this process has replayed each module's events. */
  private readonly replayed = new Map<string, number>();
  private newestEpoch = { epoch: 0, seenAt: 0 };

  constructor(
    @Inject(databaseConfig.KEY) private readonly database: ConfigType<typeof databaseConfig>,
    private readonly watch: FailoverWatch,
    private readonly core: TransportCore,
    private readonly registry: TransportRegistry,
    private readonly tables: StateTables,
    private readonly reconciliation: Reconciliation,
    tasks: TaskRunner,
  ) {
    const beats = tasks.add({
      name: 'Storing heartbeats',
      everyMs: EVERY_MS,
      run: () => watch.beat(),
    });
    // The schemas of idle modules have the same failover.
    watch.onAnyFailover(() => beats.wake());
    tasks.add({
      name: 'Comparing the database with the state topics',
      everyMs: EVERY_MS,
      runsAtStart: true,
      run: (stopped) => this.compare(stopped),
    });
    tasks.add({
      name: 'Handling domain events again after a failover',
      everyMs: EVERY_MS,
      run: (stopped) => this.replay(stopped),
    });
  }

  private get uncompared(): readonly ModuleTransport[] {
    return this.registry.transports.filter(({ module }) => !this.watch.isCompared(module));
  }

  private async compare(stopped: AbortSignal): Promise<void> {
    if (this.uncompared.length === 0) return;
    await unlessAborted(this.tables.complete(), stopped);
    // This also finds the failover in the schemas of idle modules.
    await this.watch.beat();
    const due = this.uncompared.map((each) => [each, this.watch.readingOf(each.module)] as const);
    // A topic that keeps failing must not hold up the other modules.
    const outcomes = await Promise.allSettled(
      due.map(([{ module }]) => this.reconciliation.compareAfterRestart(module)),
    );
    const errors = outcomes.flatMap((each) =>
      each.status === 'rejected' ? [each.reason as Error] : [],
    );
    if (errors.some((error) => error instanceof TopicAhead)) return this.watch.report();
    const compared = due.filter((_, at) => outcomes[at]!.status === 'fulfilled');
    await Promise.all(compared.map(([transport, reading]) => this.finish(transport, reading)));
    if (errors.length > 0) throw errors[0]!;
  }

  /** @param reading from before the comparison */
  private async finish({ module, unitOfWork }: ModuleTransport, reading: Reading): Promise<void> {
    const { stored, server } = reading;
    const compared = await unitOfWork.runWithoutWaiting(async ({ manager, publishEvent }) => {
      const row = await markCompared(
        manager,
        stored.epoch,
        server,
        this.database.places?.get(module),
      );
      if (row !== undefined && stored.isPending) {
        const entry = announcementOf(stored);
        publishEvent(actionRecorded, entry.subject.uid, entry);
      }
      return row;
    });
    // Another connection may have found a new server meanwhile.
    if (compared !== undefined && this.watch.readingOf(module).server.id === server.id)
      this.watch.adopt(module, compared, server);
  }

  /** It waits for the comparison, because that brings back the entities whose deletion was lost. */
  private async replay(stopped: AbortSignal): Promise<void> {
    for (const transport of this.registry.transports) {
      const { module, dataSource } = transport;
      const { epoch, replaySince } = this.watch.readingOf(module).stored;
      if (replaySince === null || this.replayed.get(module) === epoch) continue;
      if (this.uncompared.length > 0 || this.waitsForOthers(transport, epoch)) continue;
      await this.reconciliation.settleAll();
      const { core, tables } = this;
      await replayEvents({ transport, core, tables }, Date.parse(replaySince), stopped);
      await markReplayed(dataSource.manager, epoch);
      this.replayed.set(module, epoch);
    }
  }

  /** Whether a deletion that the module handles may still be undone by another process. */
  private waitsForOthers({ server }: ModuleTransport, epoch: number): boolean {
    if (epoch > this.newestEpoch.epoch) this.newestEpoch = { epoch, seenAt: performance.now() };
    const hasRemoteOwner = server.eventRoutes.some(
      ({ contract }) => contract.deletes && !this.registry.find(contract.deletes.owner),
    );
    return hasRemoteOwner && performance.now() - this.newestEpoch.seenAt < OTHERS_COMPARE_WITHIN_MS;
  }
}
