import { Module, type DynamicModule } from '@nestjs/common';
import { CompiledSchemas } from '#kits/publishing/compiled-schemas.js';
import { RecordSchemas } from '#kits/publishing/record-schemas.js';
import { SchemaRegistryModule } from '#kits/schema-registry/schema-registry.module.js';
import { storeOf } from '#kits/subscriptions/persistence/kind.store.js';
import { SubscriptionKitModule } from '#kits/subscriptions/subscription-kit.module.js';
import { raiseEpochsIn } from '#lib/database/failover/heartbeat-table.js';
import {
  DELIVERY_LIMITS,
  DELIVERY_MODE,
  DELIVERY_OPTIONS,
  DELIVERY_POLICIES,
  DELIVERY_STATS,
  type DeliveryModuleOptions,
} from './delivery-module.options.js';
import { DeliveryProcess } from './delivery-process.js';
import { EngineFactory } from './engine-factory.js';
import { deliveryHandlers } from './kafka/delivery.handlers.js';
import { LaneAdapter } from './lane-adapter.js';
import { PostgresCheckpointStore } from './persistence/checkpoint.store.js';
import { DeadLetterStore } from './persistence/dead-letter.store.js';
import { DelayedStore } from './persistence/delayed.store.js';
import { DeletionStore } from './persistence/deletion.store.js';
import { deliveryMigrations } from './persistence/delivery-migrations.js';
import { FailureGroupStore } from './persistence/failure-group.store.js';
import { FailureRateStore } from './persistence/failure-rate.store.js';
import { laneTables } from './persistence/lane-tables.js';
import { LimitReportStore } from './persistence/limit-reports.js';
import { ManualRetryStore } from './persistence/manual-retry.store.js';
import { NewDeadLetters } from './persistence/new-dead-letters.js';
import { PendingTotals } from './persistence/pending-totals.js';
import { AVOID_TABLE_SCANS } from './persistence/plans.js';
import { ProgressQueries } from './persistence/progress-queries.js';
import { RangeResendStore } from './persistence/range-resend.store.js';
import { RateBucketStore } from './persistence/rate-buckets.js';
import { ReplayedLetters } from './persistence/replayed-letters.js';
import { RequestedRetryStore } from './persistence/requested-retries.js';
import { RowSweep } from './persistence/row-sweep.js';
import { SeekStore } from './persistence/seeks.js';
import { WaitingStore } from './persistence/waiting.store.js';
import { defaultDeliveryLimits } from './runtime/delivery-engine.js';
import { withinMemory } from './runtime/within-memory.js';
import { AnnounceDeadLetters } from './use-cases/announce-dead-letters.js';
import { CountAttempts } from './use-cases/count-attempts.js';
import { DeleteDeadLetters } from './use-cases/delete-dead-letters.js';
import { DeliverAgain } from './use-cases/deliver-again.js';
import { DivideFailureStorage } from './use-cases/divide-failure-storage.js';
import { EndReplayedLetters } from './use-cases/end-replayed-letters.js';
import { ListFailureGroups } from './use-cases/list-failure-groups.js';
import { ListWaitingEvents } from './use-cases/list-waiting-events.js';
import { ManageDeadLetters } from './use-cases/manage-dead-letters.js';
import { ResendRange } from './use-cases/resend-range.js';
import { SweepExpired } from './use-cases/sweep-expired.js';
import { SweepRows } from './use-cases/sweep-rows.js';

const stores = [
  PostgresCheckpointStore,
  DeadLetterStore,
  DelayedStore,
  DeletionStore,
  FailureGroupStore,
  FailureRateStore,
  LimitReportStore,
  NewDeadLetters,
  PendingTotals,
  ProgressQueries,
  RangeResendStore,
  RateBucketStore,
  ManualRetryStore,
  ReplayedLetters,
  RequestedRetryStore,
  RowSweep,
  SeekStore,
  WaitingStore,
];

/**
 * A domain module that delivers one kind of subscription: the subscription kit, the delivery
 * engine, and the requests about dead letters and waiting events.
 */
@Module({})
export class DeliveryModule {
  static forKind(options: DeliveryModuleOptions): DynamicModule {
    const { module, kind, requests, mode, stats, providers, controllers } = options;
    return SubscriptionKitModule.forKind({
      module,
      kind,
      requests,
      healthReported: options.healthReported,
      adapter: LaneAdapter,
      tables: laneTables,
      migrations: [...deliveryMigrations, ...(options.migrations ?? [])],
      afterFailover: (epoch) => raiseEpochsIn('partition_floors', 'owner_epoch', epoch),
      sessionSettings: AVOID_TABLE_SCANS,
      sendsRequests: options.sendsRequests,
      imports: [SchemaRegistryModule, ...(options.imports ?? [])],
      controllers: [deliveryHandlers(requests), ...controllers],
      providers: [
        { provide: DELIVERY_OPTIONS, useValue: options },
        { provide: DELIVERY_STATS, useClass: stats },
        { provide: DELIVERY_POLICIES, useExisting: options.policies },
        {
          provide: DELIVERY_LIMITS,
          useValue: withinMemory(options.limits ?? defaultDeliveryLimits),
        },
        { provide: DELIVERY_MODE, useExisting: mode },
        ...providers,
        ...stores.map((store) => storeOf(store, module)),
        AnnounceDeadLetters,
        CountAttempts,
        ManageDeadLetters,
        DeleteDeadLetters,
        ListFailureGroups,
        DeliveryProcess,
        EngineFactory,
        CompiledSchemas,
        RecordSchemas,
        ListWaitingEvents,
        DeliverAgain,
        ResendRange,
        EndReplayedLetters,
        SweepExpired,
        SweepRows,
        DivideFailureStorage,
      ],
    });
  }
}
