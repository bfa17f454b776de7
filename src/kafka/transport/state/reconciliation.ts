import {
  Inject,
  Injectable,
  Logger,
  type OnApplicationBootstrap,
  type OnModuleInit,
} from '@nestjs/common';
import { DiscoveryService, ModuleRef } from '@nestjs/core';

import type { StateContract } from '#kafka/contracts/contract.js';
import type { PeriodicTask } from '#lib/async/periodic-task.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { within } from '#lib/async/wait.js';
import { FailoverWatch } from '#lib/database/failover/failover-watch.js';
import { keyedRecord } from '../connection/record-sender.js';
import { STATE_CONTRACTS, stateSourceOf } from '../tokens.js';
import { TransportCore } from '../transport-core.js';
import { TransportRegistry } from '../transport-registry.js';
import { TransportUnavailable } from '../transport.errors.js';
import { ROLL_KEY, type FollowedTable } from './followed-table.js';
import { StateReconciler } from './state-reconciler.js';
import { StateTables } from './state-tables.js';
import type { StateSource } from './table-source.js';

/**
 * Limits how often an owner publishes everything again. On a failing disk, the new records may be
 * unreadable too, and must not fill the topic: each pause doubles.
 */
export class RefreshPace {
  private last = -Infinity;
  private pauseMs: number;

  constructor(
    private readonly firstPauseMs: number,
    private readonly longestPauseMs: number,
  ) {
    this.pauseMs = firstPauseMs;
  }

  /** Whether the owner may publish now. @param now monotonic milliseconds, also below */
  mayGoOn(now: number): boolean {
    return now - this.last >= this.pauseMs;
  }

  /** The owner has published everything. */
  published(now: number): void {
    const isCalm = now - this.last > 2 * this.longestPauseMs;
    this.pauseMs = isCalm ? this.firstPauseMs : Math.min(2 * this.pauseMs, this.longestPauseMs);
    this.last = now;
  }
}

const CHECK_EVERY_MS = 5_000;
const COMPARE_EVERY_MS = 300_000;
const ROLL_EVERY_MS = 600_000;
const SETTLED_WITHIN_MS = 10_000;

type Comparison = 'run' | 'check' | 'refresh';

/** A state topic that is regularly compared with its owner's database. */
interface Compared {
  readonly table: FollowedTable<unknown>;
  readonly reconciler: StateReconciler<unknown>;
  readonly refreshes: RefreshPace;
  comparedAt: number;
}

/**
 * Compares the state topics of this process's modules with their databases: at the start, every
 * five minutes, and some seconds after a wrong record became the last of its key. It publishes
 * everything again if a process could not read a part of a topic.
 */
@Injectable()
export class Reconciliation implements OnModuleInit, OnApplicationBootstrap {
  private readonly logger = new Logger(Reconciliation.name);
  private withSource: readonly StateContract<unknown>[] = [];
  private compared: readonly Compared[] = [];
  private readonly task: PeriodicTask = this.tasks.add({
    name: 'Comparing the state topics',
    everyMs: CHECK_EVERY_MS,
    run: (stopped) => this.compareDue(stopped),
    drain: () => this.task.idle(),
  });

  constructor(
    @Inject(STATE_CONTRACTS) private readonly contracts: readonly StateContract<unknown>[],
    private readonly discovery: DiscoveryService,
    private readonly core: TransportCore,
    private readonly registry: TransportRegistry,
    private readonly tables: StateTables,
    private readonly modules: ModuleRef,
    private readonly failovers: FailoverWatch,
    private readonly tasks: TaskRunner,
  ) {
    tasks.add({
      name: 'Letting Kafka compact the state topics',
      everyMs: ROLL_EVERY_MS,
      run: () => this.rollSegments(),
    });
  }

  /** An owner needs the table of its own topic even if nothing injects it, and before the tables start. */
  onModuleInit(): void {
    const provided = new Set(this.discovery.getProviders().map(({ token }) => token));
    this.withSource = this.contracts.filter((contract) => provided.has(stateSourceOf(contract)));
    for (const contract of this.withSource) this.tables.of(contract);
  }

  onApplicationBootstrap(): void {
    this.compared = this.withSource.flatMap((contract) => this.comparedState(contract));
    // `startTransports` reports tables that cannot be completed.
    void this.tables.complete().then(
      () => this.task.run(),
      () => undefined,
    );
  }

  /**
   * Appends a record to each state topic of this process's modules. Apache Kafka compacts only
   * closed segments, and closes an old one only at an append. So an idle topic would keep its
   * superseded state for ever. @throws LogError, TransportUnavailable
   */
  rollSegments(): Promise<void> {
    const { names, sender } = this.core;
    const records = [keyedRecord(ROLL_KEY, '{}')];
    return sender.send(
      this.compared.map(({ table }) => ({ topic: names.of(table.contract), records })),
    );
  }

  /** Compares everything now. Failures are logged. */
  async compareAll(): Promise<void> {
    for (const each of this.compared) await this.tryToPublish(each, 'run');
  }

  /**
   * Compares the topics of a module whose Postgres has restarted or failed over.
   * @throws TopicAhead, TransportUnavailable, the errors of the database
   */
  async compareAfterRestart(module: string): Promise<void> {
    for (const each of this.compared.filter(({ table }) => table.contract.owner === module)) {
      const { contract } = each.table;
      // The comparison skips entities with rows in the outbox, and a failover brings old ones back.
      const { refreshIsDue } = await this.settled(contract);
      if (refreshIsDue)
        throw new TransportUnavailable(`A part of ${contract.name} cannot be read.`);
      await this.publish(each, 'check');
    }
  }

  /** Waits until the tables have all that this process's modules have written. @throws TransportUnavailable */
  async settleAll(): Promise<void> {
    for (const { table } of this.compared) await this.settled(table.contract);
  }

  /**
   * Publishes what a topic of this process's modules lacks, and signs anew what another key has
   * signed. @throws TransportUnavailable
   */
  async renew(contract: StateContract<unknown>): Promise<void> {
    const { table, signedByOtherKey } = await this.settled(contract);
    for (const uid of signedByOtherKey) table.displace(uid);
    await this.compared.find((each) => each.table.contract === contract)?.reconciler.run();
  }

  /**
   * The table of such a topic, once it has all that its owner has written before the call.
   * @throws TransportUnavailable
   */
  async settled<State>(contract: StateContract<State>): Promise<FollowedTable<State>> {
    const followed = this.tables.of(contract);
    const late = () =>
      new TransportUnavailable(`Kafka does not have all records of ${contract.name} yet.`);
    if (!(await this.registry.find(contract.owner)!.unitOfWork.flush())) throw late();
    await within(SETTLED_WITHIN_MS, followed.caughtUp(), late);
    return followed;
  }

  private comparedState(contract: StateContract<unknown>): readonly Compared[] {
    const transport = this.registry.find(contract.owner);
    if (transport === undefined) return [];
    const source = this.modules.get<StateSource<unknown>>(stateSourceOf(contract), {
      strict: false,
    });
    const table = this.tables.of(contract);
    table.onRefreshDue = () => void this.task.run();
    const { names, messages } = this.core;
    const { dataSource, unitOfWork } = transport;
    const standing = () => this.failovers.standingOf(contract.owner);
    const reconciler = new StateReconciler({
      table,
      source,
      dataSource,
      names,
      messages,
      unitOfWork,
      standing,
    });
    const refreshes = new RefreshPace(CHECK_EVERY_MS, COMPARE_EVERY_MS);
    return [{ table, reconciler, refreshes, comparedAt: Number.NEGATIVE_INFINITY }];
  }

  private async compareDue(stopped: AbortSignal): Promise<void> {
    for (const each of this.compared) {
      if (stopped.aborted) return;
      const { table, refreshes } = each;
      if (!table.wasReadToEnd) continue;
      if (table.refreshIsDue) {
        if (refreshes.mayGoOn(performance.now())) await this.tryToPublish(each, 'refresh');
        continue;
      }
      // `FailoverRecovery` makes the first comparison on a server.
      if (!this.failovers.isCompared(table.contract.owner)) continue;
      const due = performance.now() - each.comparedAt > COMPARE_EVERY_MS;
      if (due || table.table.displaced.size > 0) await this.tryToPublish(each, 'check');
    }
  }

  private async tryToPublish(each: Compared, what: Comparison): Promise<void> {
    await this.publish(each, what).catch((error: unknown) =>
      this.logger.warn(`${each.table.contract.name} could not be compared: ${String(error)}`),
    );
  }

  private async publish(each: Compared, what: Comparison): Promise<void> {
    const { contract } = each.table;
    const published = await each.reconciler[what]();
    each.comparedAt = performance.now();
    if (published === 0) return;
    if (what === 'refresh') each.refreshes.published(performance.now());
    this.logger.log(`${contract.name}: published ${published} missing records`);
    this.registry.find(contract.owner)?.wakeRelay();
  }
}
