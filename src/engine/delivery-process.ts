import {
  Inject,
  Injectable,
  Logger,
  type OnApplicationBootstrap,
  type OnModuleDestroy,
} from '@nestjs/common';
import type { StatusAddress } from '#kafka/contracts/status-requests.js';
import { StateTables } from '#kafka/transport/state/state-tables.js';
import { PartitionWatch } from '#kits/subscriptions/health/partition-watch.js';
import { SummedLog } from '#kits/subscriptions/health/summed-log.js';
import { SubscriptionNotFound } from '#kits/subscriptions/subscription.errors.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { FailoverWatch } from '#lib/database/failover/failover-watch.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { OperationState } from '#model/deliveries/delivery-shapes.js';
import {
  DELIVERY_MODE,
  DELIVERY_OPTIONS,
  type DeliveryMode,
  type DeliveryModuleOptions,
} from './delivery-module.options.js';
import { EngineFactory } from './engine-factory.js';
import { LimitReportStore } from './persistence/limit-reports.js';
import { PendingTotals } from './persistence/pending-totals.js';
import type { DeliveryEngine } from './runtime/delivery-engine.js';

const REPORT_LIMITS_EVERY_MS = 1_000;
const READ_SHARES_EVERY_MS = 2_000;

/** Runs the delivery engine of a module for the lifetime of the process. */
@Injectable()
export class DeliveryProcess implements OnApplicationBootstrap, OnModuleDestroy {
  private readonly logger: Logger;
  private readonly engine: DeliveryEngine;
  private ending = false;

  constructor(
    @Inject(DELIVERY_OPTIONS) options: DeliveryModuleOptions,
    @Inject(DELIVERY_MODE) private readonly mode: DeliveryMode,
    @Inject(CLOCK) clock: Clock,
    factory: EngineFactory,
    private readonly tables: StateTables,
    partitions: PartitionWatch,
    private readonly limitReports: LimitReportStore,
    totals: PendingTotals,
    tasks: TaskRunner,
    failovers: FailoverWatch,
  ) {
    const { module } = options;
    this.logger = new Logger(`Delivery ${module}`);
    const summed = new SummedLog(this.logger, options.kind, 'warnings', tasks);
    this.engine = factory.create(module, {
      log: (text) => this.logger.log(text),
      warn: (...line) => summed.write('warn', ...line),
    });
    failovers.onFailover(module, () => this.engine.startOver());
    mode.watch(this.engine);
    partitions.watch(module, this.engine);
    tasks.add({
      name: `Reading which ${module} have no room for failures`,
      pollEveryMs: READ_SHARES_EVERY_MS,
      runsAtStart: true,
      run: async () => this.engine.useFailureShares(await totals.fullShares()),
    });
    tasks.add({
      name: `Reporting the limits of ${module}`,
      everyMs: REPORT_LIMITS_EVERY_MS,
      run: () => this.reportLimits(clock.now().getTime()),
    });
  }

  /**
   * Starts the engine in the background, once all subscriptions have been loaded. If it started
   * earlier, the partitions' stored offsets would move past the events of subscriptions that it
   * does not know yet.
   */
  onApplicationBootstrap(): void {
    this.begin().catch((error: unknown) => {
      this.logger.error(`Delivery cannot start: ${String(error)}`);
    });
  }

  /**
   * Call this after storing a user's operation, such as a seek or a retry. It makes this process's
   * engine poll for the operation's work at once. Other processes find it at their next poll,
   * within a second.
   * @param operation what the store returned. If that is undefined or belongs to another
   *   subscription, the subscription `subscriptionUid` has been deleted.
   * @throws SubscriptionNotFound
   */
  carryOut(subscriptionUid: string, operation: OperationState | undefined): OperationState {
    if (operation?.subscriptionUid !== subscriptionUid)
      throw new SubscriptionNotFound(subscriptionUid);
    this.wake();
    return operation;
  }

  /** Makes this process look for users' requests now, instead of at its next poll. */
  wake(): void {
    this.engine.wake();
  }

  /**
   * Stores these events' unsaved results now, so that a request for their status finds them in
   * Postgres. See `DeliveryEngine.saveResults`.
   */
  saveResults(events: readonly StatusAddress[]): Promise<void> {
    return this.engine.saveResults(events);
  }

  private reportLimits(now: number): Promise<void> {
    const reports = [...this.engine.allSubscribers].flatMap(
      ({ hasFlowControl, state, limitWatch }) =>
        hasFlowControl || limitWatch.hasNews || this.limitReports.hasWaitsOf(state.uid)
          ? limitWatch.reports(now)
          : limitWatch.heldReports(now),
    );
    return this.limitReports.put(reports);
  }

  private async begin(): Promise<void> {
    await this.tables.complete();
    if (!this.ending) await this.engine.start();
  }

  async onModuleDestroy(): Promise<void> {
    this.ending = true;
    await this.engine.stop();
    await this.mode.close?.();
  }
}
