import { Module, type DynamicModule, type Provider } from '@nestjs/common';
import { SchemaRegistryModule } from '#shared/schema-registry/schema-registry.module.js';
import { storeOf } from '#shared/subscriptions/persistence/kind.store.js';
import { SubscriptionKitModule } from '#shared/subscriptions/subscription-kit.module.js';
import {
  DELIVERY_LIMITS,
  DELIVERY_MODE,
  DELIVERY_OPTIONS,
  DELIVERY_POLICIES,
  DELIVERY_REPORTER,
  DELIVERY_STATS,
  type DeliveryModuleOptions,
  type PullMode,
  type PushMode,
} from './delivery-module.options.js';
import { DeliveryProcess } from './delivery-process.js';
import { defaultDeliveryLimits } from './engine/delivery-engine.js';
import { deliveryHandlers } from './kafka/delivery.handlers.js';
import { LaneAdapter } from './lane-adapter.js';
import { PostgresCheckpointStore } from './persistence/checkpoint.store.js';
import { DeadLetterStore } from './persistence/dead-letter.store.js';
import { DelayedStore } from './persistence/delayed.store.js';
import { deliveryMigrations } from './persistence/delivery-migrations.js';
import { EndpointStore } from '#modules/webhooks/persistence/endpoint.store.js';
import { laneTables } from './persistence/lane-tables.js';
import { NewDeadLetters } from './persistence/new-dead-letters.js';
import { ProgressQueries } from './persistence/progress-queries.js';
import { RedriveStore } from './persistence/redrive.store.js';
import { RequestedRetryStore } from './persistence/requested-retries.js';
import { RowSweep } from './persistence/row-sweep.js';
import { SeekStore } from './persistence/seeks.js';
import { StallStore } from '#modules/queues/persistence/stall.store.js';
import { WaitingStore } from './persistence/waiting.store.js';
import { PullDelivery, pullLimits } from '#modules/queues/leasing/engine/pull-delivery.js';
import { PushDelivery } from '#modules/webhooks/sending/engine/push-delivery.js';
import { SubscriptionProgress } from './status/subscription-progress.js';
import { AnnounceDeadLetters } from './use-cases/announce-dead-letters.js';
import { DeleteDeadLetter } from './use-cases/delete-dead-letter.js';
import { FindDeadLetter } from './use-cases/find-dead-letter.js';
import { FindDeadLetters } from './use-cases/find-dead-letters.js';
import { ListWaitingEvents } from './use-cases/list-waiting-events.js';
import { ResendEvents } from './use-cases/resend-events.js';
import { RetryEvents } from './use-cases/retry-events.js';
import { StartRedrive } from './use-cases/start-redrive.js';
import { SweepExpired } from './use-cases/sweep-expired.js';
import { SweepRows } from './use-cases/sweep-rows.js';

const stores = [
  PostgresCheckpointStore,
  DeadLetterStore,
  DelayedStore,
  EndpointStore,
  NewDeadLetters,
  ProgressQueries,
  RedriveStore,
  RequestedRetryStore,
  RowSweep,
  SeekStore,
  StallStore,
  WaitingStore,
];

const pushProviders = ({ targets, reporter }: PushMode): readonly Provider[] => [
  { provide: DELIVERY_POLICIES, useExisting: targets },
  { provide: DELIVERY_REPORTER, useExisting: reporter },
  { provide: DELIVERY_LIMITS, useValue: defaultDeliveryLimits },
  { provide: DELIVERY_MODE, useClass: PushDelivery },
];

const pullProviders = ({ policies }: PullMode): readonly Provider[] => [
  { provide: DELIVERY_POLICIES, useExisting: policies },
  { provide: DELIVERY_LIMITS, useValue: pullLimits },
  { provide: DELIVERY_MODE, useExisting: PullDelivery },
  PullDelivery,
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
      migrations: deliveryMigrations,
      // A worker may ask any process, which passes the request on.
      sendsRequests: 'policies' in mode,
      imports: [SchemaRegistryModule],
      controllers: [deliveryHandlers(requests), ...controllers],
      providers: [
        { provide: DELIVERY_OPTIONS, useValue: options },
        { provide: DELIVERY_STATS, useClass: stats },
        ...('targets' in mode ? pushProviders(mode) : pullProviders(mode)),
        ...providers,
        ...stores.map((store) => storeOf(store, module)),
        AnnounceDeadLetters,
        DeleteDeadLetter,
        DeliveryProcess,
        FindDeadLetter,
        FindDeadLetters,
        ListWaitingEvents,
        StartRedrive,
        ResendEvents,
        RetryEvents,
        SubscriptionProgress,
        SweepExpired,
        SweepRows,
      ],
    });
  }
}
