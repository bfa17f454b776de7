import { Controller } from '@nestjs/common';
import { Ctx, Payload } from '@nestjs/microservices';

import { topicDeleted } from '#kafka/contracts/catalog.contracts.js';
import type { ReplyOf, RequestOf } from '#kafka/contracts/contract.js';
import {
  reencryptSubscriptions,
  type Reencryption,
  type ReencryptionRequest,
} from '#kafka/contracts/encryption.contracts.js';
import {
  batchHealthReported,
  queueHealthReported,
  streamHealthReported,
  webhookHealthReported,
} from '#kafka/contracts/health.contracts.js';
import { countSubscriptions, resumeRestored } from '#kafka/contracts/subscriptions.contracts.js';
import { tallySubscriptions } from '#kafka/contracts/tenants.contracts.js';
import {
  webhookEndpointDisabled,
  type EndpointDisabled,
} from '#kafka/contracts/webhook-endpoints.contracts.js';
import { HandlesEvent, HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { MessageContext } from '#kafka/transport/server/message-context.js';
import type { HealthReport } from '#model/subscriptions/health.js';
import { SubscriptionStore } from '../persistence/subscription.store.js';
import { ChangeStatus } from '../use-cases/change-status.js';
import { DropTopic } from '../use-cases/drop-topic.js';
import { ReencryptSubscriptions } from '../use-cases/reencrypt-subscriptions.js';

/** The events and requests that other modules send to this one. */
@Controller()
export class SubscriptionsHandlers {
  constructor(
    private readonly changeStatus: ChangeStatus,
    private readonly dropTopic: DropTopic,
    private readonly reencryptUseCase: ReencryptSubscriptions,
    private readonly store: SubscriptionStore,
  ) {}

  @HandlesEvent(topicDeleted, 'subscriptions')
  async onTopicDeleted(
    @Payload() topic: { readonly uid: string },
    @Ctx() context: MessageContext,
  ): Promise<void> {
    await this.dropTopic.begin(context.transaction, topic.uid);
  }

  @HandlesEvent(webhookEndpointDisabled, 'subscriptions')
  async onEndpointDisabled(
    @Payload() endpoint: EndpointDisabled,
    @Ctx() context: MessageContext,
  ): Promise<void> {
    await this.changeStatus.disable(context.transaction, endpoint);
  }

  @HandlesEvent(
    [streamHealthReported, queueHealthReported, webhookHealthReported, batchHealthReported],
    'subscriptions',
  )
  onHealth(@Payload() report: HealthReport, @Ctx() context: MessageContext): Promise<void> {
    return this.store.setHealth(context.manager, report);
  }

  @HandlesRequest(reencryptSubscriptions)
  reencrypt(@Payload() request: ReencryptionRequest): Promise<Reencryption> {
    return this.reencryptUseCase.execute(request);
  }

  @HandlesRequest(resumeRestored)
  async resume(
    @Payload() { actor }: RequestOf<typeof resumeRestored>,
  ): Promise<ReplyOf<typeof resumeRestored>> {
    return { resumed: await this.changeStatus.resumeRestored(actor) };
  }

  @HandlesRequest(tallySubscriptions)
  async tally(
    @Payload() { ids }: RequestOf<typeof tallySubscriptions>,
  ): Promise<ReplyOf<typeof tallySubscriptions>> {
    return { tenants: await this.store.tally(ids) };
  }

  @HandlesRequest(countSubscriptions)
  async count(
    @Payload() request: { readonly topicUid: string },
  ): Promise<ReplyOf<typeof countSubscriptions>> {
    const count = await this.store.countByTopic(request.topicUid);
    const wasRemoved =
      count === 0 && (await this.store.uidsByTopic(request.topicUid, 1)).length > 0;
    return wasRemoved ? { count, wasRemoved } : { count };
  }
}
