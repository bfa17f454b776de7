import {
  Module,
  type DynamicModule,
  type ModuleMetadata,
  type Provider,
  type Type,
} from '@nestjs/common';

import type { EventContract } from '#kafka/contracts/contract.js';
import type { KindRequests } from '#kafka/contracts/delivery-requests.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { CreateTransport1798588800001 } from '#kafka/transport/persistence/migrations/1798588800001-create-transport.js';
import { unitOfWorkOf } from '#kafka/transport/tokens.js';
import { TransportModule } from '#kafka/transport/transport.module.js';
import type { ModuleSchema } from '#lib/database/data-source-options.js';
import { DatabaseModule } from '#lib/database/database.module.js';
import type { ModuleName } from '#model/module-names.js';
import type { HealthReport } from '#model/subscriptions/health.js';
import type { SubscriptionKind } from '#model/subscriptions/subscription-state.js';
import { healthLimits } from './domain/assess-health.js';
import { DecodingReports } from './health/decoding-reports.js';
import { EventSampler } from './health/event-sampler.js';
import { HEALTH_LIMITS } from './health/health-limits.js';
import { HealthSignals } from './health/health-signals.js';
import { PartitionWatch } from './health/partition-watch.js';
import { QuietSubscriptions } from './health/quiet-subscriptions.js';
import { TransformWatchModule } from './health/transform-watch.js';
import { WithheldEvents } from './health/withheld-events.js';
import { subscriptionHandlers } from './kafka/subscription.handlers.js';
import { KIND_ADAPTER, type KindAdapter, type KindTables } from './kind-adapter.js';
import { DeliveryMetrics } from './metrics/delivery-metrics.js';
import { SubscriptionGauges } from './metrics/subscription-gauges.js';
import { DecodingStore } from './persistence/decoding.store.js';
import { GapList } from './persistence/gaps.js';
import { HealthStore } from './persistence/health.store.js';
import { KindStore, storeOf } from './persistence/kind.store.js';
import { kitEntities } from './persistence/kit.entity.js';
import { CreateSubscriptions1798588800003 } from './persistence/migrations/1798588800003-create-subscriptions.js';
import { OperationStore } from './persistence/operations.js';
import { TallyStore } from './persistence/tally.store.js';
import { SUBSCRIPTION_KIND, SubscriptionDirectory } from './subscription-directory.js';
import { AnswerWaits } from './use-cases/answer-waits.js';
import { CheckHealth, HEALTH_REPORTED } from './use-cases/check-health.js';
import { CountUndelivered } from './use-cases/count-undelivered.js';
import { ExpireOperations } from './use-cases/expire-operations.js';
import { InspectSubscriptions } from './use-cases/inspect-subscriptions.js';
import { ReadBacklogs } from './use-cases/read-backlogs.js';
import { ReadmitSubscriptions } from './use-cases/readmit-subscriptions.js';
import { SeekSubscription } from './use-cases/seek-subscription.js';
import { AwaitedEvents } from './waits/awaited-events.js';

/** What a delivery kind gives the kit. */
export interface KindOptions {
  /** Owns the schema, the consumer group and the requests. */
  readonly module: ModuleName;
  readonly kind: SubscriptionKind;
  /** The requests that the module answers. */
  readonly requests: KindRequests;
  /** The domain event that reports the health of its subscriptions. */
  readonly healthReported: EventContract<HealthReport>;
  readonly adapter: Type<KindAdapter>;
  readonly tables: KindTables;
  /** The migrations of the kind's own tables. */
  readonly migrations: ModuleSchema['migrations'];
  readonly entities?: ModuleSchema['entities'];
  /** Fences the owners of the kind's rows. */
  readonly afterFailover: ModuleSchema['afterFailover'];
  readonly sessionSettings?: ModuleSchema['sessionSettings'];
  /** Whether the module needs a RequestClient; default false. */
  readonly sendsRequests?: boolean;
  readonly imports?: ModuleMetadata['imports'];
  readonly controllers: readonly Type[];
  /** The kind's own providers. They can inject everything that the kit provides. */
  readonly providers: readonly Provider[];
}

/**
 * A domain module that delivers one kind of subscription. The kit brings what all kinds share: schema
 * and transport, the directory, health, metrics, and the requests about stats, backlogs, gaps, seeks,
 * operations and delivery statuses.
 */
@Module({})
export class SubscriptionKitModule {
  static forKind(options: KindOptions): DynamicModule {
    return { module: SubscriptionKitModule, ...SubscriptionKitModule.metadataOf(options) };
  }

  /**
   * The content of `forKind`, for a kind's own `@Module`. At shutdown, Nest ends one module after
   * another, from the root. So this kind ends before all that import the kit.
   */
  static metadataOf(options: KindOptions): ModuleMetadata {
    const { module, kind, requests, adapter, tables, sendsRequests, imports = [] } = options;
    const entities = [...kitEntities, ...(options.entities ?? [])];
    const migrations = [
      CreateTransport1798588800001,
      CreateSubscriptions1798588800003,
      ...options.migrations,
    ];
    return {
      imports: [
        DatabaseModule.forModule({
          module,
          entities,
          migrations,
          sessionSettings: options.sessionSettings,
          afterFailover: options.afterFailover,
        }),
        TransportModule.forModule({ module, sendsRequests }),
        TransformWatchModule,
        ...imports,
      ],
      controllers: [subscriptionHandlers(module, requests), ...options.controllers],
      providers: [
        { provide: SUBSCRIPTION_KIND, useValue: kind },
        { provide: KIND_ADAPTER, useClass: adapter },
        { provide: HEALTH_LIMITS, useValue: healthLimits },
        { provide: HEALTH_REPORTED, useValue: options.healthReported },
        { provide: UnitOfWork, useExisting: unitOfWorkOf(module) },
        storeOf(DecodingStore, module),
        storeOf(GapList, module),
        storeOf(HealthStore, module),
        storeOf(KindStore, module, tables),
        storeOf(OperationStore, module),
        storeOf(TallyStore, module),
        AnswerWaits,
        AwaitedEvents,
        CheckHealth,
        CountUndelivered,
        DecodingReports,
        WithheldEvents,
        DeliveryMetrics,
        EventSampler,
        ExpireOperations,
        InspectSubscriptions,
        HealthSignals,
        PartitionWatch,
        QuietSubscriptions,
        ReadBacklogs,
        ReadmitSubscriptions,
        SeekSubscription,
        SubscriptionDirectory,
        SubscriptionGauges,
        ...options.providers,
      ],
    };
  }
}
