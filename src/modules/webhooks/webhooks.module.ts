import { Logger, Module } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';
import { DeliveryModule } from '#engine/delivery.module.js';
import { webhookDeadLettersAdded } from '#kafka/contracts/backlog.contracts.js';
import { webhookHealthReported } from '#kafka/contracts/health.contracts.js';
import { webhookRequests } from '#kafka/contracts/webhooks.contracts.js';
import { storeOf } from '#kits/subscriptions/persistence/kind.store.js';
import { webhooksConfig } from '#lib/config/webhooks.config.js';
import { cipherProvider } from '#lib/config/cipher.provider.js';
import { EgressProxy } from '#lib/net/egress-proxy.js';
import { idleWebhookConnectionsOf, processLimits } from '#lib/quota/capacities.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { WebhooksHandlers } from './kafka/webhooks.handlers.js';
import { DeletedTopicStore } from './persistence/deleted-topic.store.js';
import { EndpointStore } from './persistence/endpoint.store.js';
import { SlotStore } from './persistence/slot.store.js';
import { SlowRequestStore } from './persistence/slow-request.store.js';
import { UnsentLetterStore } from './persistence/unsent-letter.store.js';
import { EndpointMonitor } from './sending/endpoint-monitor.js';
import { IdleConnections } from './sending/idle-connections.js';
import { PushDelivery } from './sending/runtime/push-delivery.js';
import { WebhookSenders } from './sending/webhook-senders.js';
import { WebhookTargets } from './sending/webhook-targets.js';
import { DebugWebhook } from './use-cases/debug-webhook.js';
import { EndDeletedTopics } from './use-cases/end-deleted-topics.js';
import { ExpireUnsentLetters } from './use-cases/expire-unsent-letters.js';
import { FindUndelivered } from './use-cases/find-undelivered.js';
import { GetWebhookStats } from './use-cases/get-webhook-stats.js';

/** Subscriptions of kind `webhook`: each event is signed and sent until the endpoint accepts it. */
@Module({
  imports: [
    DeliveryModule.forKind({
      module: 'webhooks',
      kind: 'webhook',
      requests: webhookRequests,
      healthReported: webhookHealthReported,
      deadLettersAdded: webhookDeadLettersAdded,
      stats: GetWebhookStats,
      mode: PushDelivery,
      policies: WebhookTargets,
      controllers: [WebhooksHandlers],
      providers: [
        {
          provide: EgressProxy,
          inject: [webhooksConfig.KEY, CLOCK],
          useFactory: ({ proxy }: ConfigType<typeof webhooksConfig>, clock: Clock) =>
            proxy ? new EgressProxy(proxy, new Logger('Delivery webhooks'), clock) : null,
        },
        {
          provide: IdleConnections,
          useFactory: () => new IdleConnections(idleWebhookConnectionsOf(processLimits())),
        },
        {
          provide: WebhookSenders,
          inject: [webhooksConfig.KEY, CLOCK, IdleConnections, EgressProxy],
          useFactory: (
            settings: ConfigType<typeof webhooksConfig>,
            clock: Clock,
            idle: IdleConnections,
            proxy: EgressProxy | null,
          ) => WebhookSenders.open(settings, clock, idle, proxy ?? undefined),
        },
        cipherProvider,
        storeOf(EndpointStore, 'webhooks'),
        storeOf(DeletedTopicStore, 'webhooks'),
        storeOf(SlotStore, 'webhooks'),
        storeOf(SlowRequestStore, 'webhooks'),
        storeOf(UnsentLetterStore, 'webhooks'),
        EndDeletedTopics,
        ExpireUnsentLetters,
        FindUndelivered,
        PushDelivery,
        DebugWebhook,
        EndpointMonitor,
        WebhookTargets,
      ],
    }),
  ],
})
export class WebhooksModule {}
