import { Module } from '@nestjs/common';

import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import { clearSubscriptions } from '#kafka/contracts/tenant-deletion.contracts.js';
import { CreateTransport1798588800001 } from '#kafka/transport/persistence/migrations/1798588800001-create-transport.js';
import { tableSource } from '#kafka/transport/state/table-source.js';
import { TransportModule } from '#kafka/transport/transport.module.js';
import { OpaqueIds } from '#kits/auth/portal/opaque-ids.js';
import { tenantDeletionHandlers } from '#kits/auth/tenant-fence/kafka/tenant-deletion.handlers.js';
import { CreateTenantFence1798588800004 } from '#kits/auth/tenant-fence/persistence/migrations/1798588800004-create-tenant-fence.js';
import { FilesDefinitions } from '#kits/file-settings/files-definitions.js';
import { LogPositions } from '#kits/subscriptions/positions/log-positions.js';
import { DatabaseModule } from '#lib/database/database.module.js';
import { cipherProvider } from '#lib/config/cipher.provider.js';
import { subscriptionStateOf, type Subscription } from './domain/subscription.js';
import { SubscriptionDeadLettersController } from './http/dead-letters.controller.js';
import { DeliveriesController } from './http/deliveries.controller.js';
import { FilesController } from './http/files.controller.js';
import { OperationsController } from './http/operations.controller.js';
import { PortalActionsController } from './http/portal-actions.controller.js';
import { PortalEndpointsController } from './http/portal-endpoints.controller.js';
import { SecretsController } from './http/secrets.controller.js';
import { SubscriptionActionsController } from './http/subscription-actions.controller.js';
import { SubscriptionsController } from './http/subscriptions.controller.js';
import { SubscriptionCommandsHandlers } from './kafka/subscription-commands.handlers.js';
import { SubscriptionsHandlers } from './kafka/subscriptions.handlers.js';
import { Confirmations } from './kinds/confirmations.js';
import { DeliveryKinds } from './kinds/delivery-kinds.js';
import { GroupStarts } from './kinds/group-starts.js';
import { SubscriptionSettings } from './kinds/subscription-settings.js';
import { SubscriptionTopics } from './kinds/subscription-topics.js';
import { SubscriptionViews } from './kinds/subscription-views.js';
import { WebhookDefinitions } from './kinds/webhook-definitions.js';
import { WebhookEncryption } from './kinds/webhook-encryption.js';
import { ClearedEntity } from './persistence/cleared-subscription.entity.js';
import { ClearedSubscriptions } from './persistence/cleared-subscriptions.js';
import { DeletedQueues } from './persistence/deleted-queues.js';
import { DeletedTopics } from './persistence/deleted-topics.js';
import { CreateSubscriptions1798588800013 } from './persistence/migrations/1798588800013-create-subscriptions.js';
import { EndTakeovers1798588800201 } from './persistence/migrations/1798588800201-end-takeovers.js';
import { StoreSettingsAsWritten1798588800221 } from './persistence/migrations/1798588800221-store-settings-as-written.js';
import { RememberQueues1798588800231 } from './persistence/migrations/1798588800231-remember-queues.js';
import { RenameStalls1798588800236 } from './persistence/migrations/1798588800236-rename-stalls.js';
import { SubscriptionWriter } from './persistence/subscription-writer.js';
import { SubscriptionEntity } from './persistence/subscription.entity.js';
import { pauseRestored, SubscriptionStore } from './persistence/subscription.store.js';
import { AskDelivery } from './use-cases/ask-delivery.js';
import { ChangeStatus } from './use-cases/change-status.js';
import { ChangeSubscription } from './use-cases/change-subscription.js';
import { CheckEventTypes } from './use-cases/check-event-types.js';
import { ClearTenant } from './use-cases/clear-tenant.js';
import { CreateSubscription } from './use-cases/create-subscription.js';
import { DeleteSubscription } from './use-cases/delete-subscription.js';
import { DropTopic } from './use-cases/drop-topic.js';
import { FollowPortal } from './use-cases/follow-portal.js';
import { ManageDeadLetters } from './use-cases/manage-dead-letters.js';
import { ManageSecrets } from './use-cases/manage-secrets.js';
import { pauseAfterFailover } from './use-cases/pause-after-failover.js';
import { ReadSubscriptions } from './use-cases/read-subscriptions.js';
import { ReencryptSubscriptions } from './use-cases/reencrypt-subscriptions.js';
import { ResendDeliveries } from './use-cases/resend-deliveries.js';
import { ResendRange } from './use-cases/resend-range.js';
import { RetryFailures } from './use-cases/retry-failures.js';
import { SeekSubscription } from './use-cases/seek-subscription.js';
import { SendAgain } from './use-cases/send-again.js';

const useCases = [
  AskDelivery,
  ChangeStatus,
  ChangeSubscription,
  CheckEventTypes,
  ClearTenant,
  CreateSubscription,
  DeleteSubscription,
  DropTopic,
  FollowPortal,
  ManageDeadLetters,
  ManageSecrets,
  ReadSubscriptions,
  ReencryptSubscriptions,
  SeekSubscription,
  ResendDeliveries,
  ResendRange,
  RetryFailures,
  SendAgain,
];

/** Definitions of subscriptions and their lifecycle. */
@Module({
  imports: [
    DatabaseModule.forModule({
      module: 'subscriptions',
      entities: [SubscriptionEntity, ClearedEntity],
      migrations: [
        CreateTransport1798588800001,
        CreateSubscriptions1798588800013,
        EndTakeovers1798588800201,
        StoreSettingsAsWritten1798588800221,
        RememberQueues1798588800231,
        RenameStalls1798588800236,
        CreateTenantFence1798588800004,
      ],
    }),
    TransportModule.forModule({ module: 'subscriptions', sendsRequests: true }),
  ],
  controllers: [
    SubscriptionsController,
    SubscriptionActionsController,
    FilesController,
    PortalEndpointsController,
    PortalActionsController,
    SecretsController,
    SubscriptionDeadLettersController,
    DeliveriesController,
    OperationsController,
    SubscriptionCommandsHandlers,
    SubscriptionsHandlers,
    tenantDeletionHandlers(clearSubscriptions, ClearTenant),
  ],
  providers: [
    ...useCases,
    OpaqueIds,
    cipherProvider,
    ClearedSubscriptions,
    Confirmations,
    DeletedQueues,
    DeletedTopics,
    DeliveryKinds,
    FilesDefinitions,
    GroupStarts,
    LogPositions,
    SubscriptionSettings,
    SubscriptionStore,
    SubscriptionTopics,
    SubscriptionViews,
    SubscriptionWriter,
    WebhookDefinitions,
    WebhookEncryption,
    tableSource(
      subscriptionsState,
      SubscriptionEntity,
      (row) => subscriptionStateOf(row as Subscription),
      pauseAfterFailover,
      { onRestore: pauseRestored },
    ),
  ],
})
export class SubscriptionsModule {}
