import { Controller, type Type } from '@nestjs/common';
import { Ctx, Payload } from '@nestjs/microservices';

import type { BacklogPage, BacklogRequest } from '#kafka/contracts/backlog.contracts.js';
import type {
  AboutSubscription,
  GapPage,
  KindRequests,
  PageRequest,
  SeekRequest,
  StatsRequest,
} from '#kafka/contracts/delivery-requests.js';
import type {
  DeliveryStatuses,
  DeliveryStatusRequest,
  StatusListRequest,
} from '#kafka/contracts/status-requests.js';
import type { StatusWaits } from '#kafka/contracts/status-waits.js';
import { subscriptionDeleted } from '#kafka/contracts/subscriptions.contracts.js';
import { HandlesEvent, HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { MessageContext } from '#kafka/transport/server/message-context.js';
import type { OperationState, SeekReply } from '#model/deliveries/delivery-shapes.js';
import type { ModuleName } from '#model/module-names.js';
import type { SubscriptionLifecycle } from '#model/subscriptions/subscription-state.js';
import { GapList } from '../persistence/gaps.js';
import { KindStore } from '../persistence/kind.store.js';
import { SubscriptionDirectory } from '../subscription-directory.js';
import { AnswerWaits } from '../use-cases/answer-waits.js';
import { InspectSubscriptions } from '../use-cases/inspect-subscriptions.js';
import { SeekSubscription } from '../use-cases/seek-subscription.js';

/** Creates the controller for the messages that every delivery kind handles. */
export function subscriptionHandlers(module: ModuleName, requests: KindRequests): Type {
  @Controller()
  class SubscriptionHandlers {
    constructor(
      private readonly directory: SubscriptionDirectory,
      private readonly store: KindStore,
      private readonly gapList: GapList,
      private readonly inspect: InspectSubscriptions,
      private readonly seekSubscription: SeekSubscription,
      private readonly answerWaits: AnswerWaits,
    ) {}

    @HandlesEvent(subscriptionDeleted, module)
    async onSubscriptionDeleted(
      @Payload() { uid, kind }: SubscriptionLifecycle,
      @Ctx() { manager }: MessageContext,
    ): Promise<void> {
      if (kind === this.directory.kind) await this.store.forget(uid, manager);
    }

    @HandlesRequest(requests.forget)
    async forget(@Payload() { subscriptionUid }: AboutSubscription): Promise<object> {
      await this.store.forget(subscriptionUid);
      return {};
    }

    @HandlesRequest(requests.stats)
    stats(@Payload() request: StatsRequest): Promise<object> {
      return this.inspect.stats(request);
    }

    @HandlesRequest(requests.deliveryStatuses)
    deliveryStatuses(@Payload() request: DeliveryStatusRequest): Promise<DeliveryStatuses> {
      return this.inspect.deliveryStatuses(request);
    }

    @HandlesRequest(requests.statusList)
    async statusList(@Payload() request: StatusListRequest): Promise<object> {
      return { statuses: await this.inspect.statusList(request) };
    }

    @HandlesRequest(requests.awaitStatuses)
    awaitStatuses(@Payload() waits: StatusWaits): object {
      this.answerWaits.execute(waits);
      return {};
    }

    @HandlesRequest(requests.backlogs)
    backlogs(@Payload() request: BacklogRequest): Promise<BacklogPage> {
      return this.inspect.backlogs(request);
    }

    @HandlesRequest(requests.unread)
    async unread(@Payload() { subscriptionUid }: AboutSubscription): Promise<object> {
      return { ranges: await this.inspect.unread(subscriptionUid) };
    }

    @HandlesRequest(requests.gaps)
    gaps(@Payload() request: PageRequest): Promise<GapPage> {
      const topics = this.directory.find(request.subscriptionUid)?.topics;
      return this.gapList.page(request, topics !== undefined);
    }

    @HandlesRequest(requests.seek)
    seek(@Payload() request: SeekRequest): Promise<SeekReply> {
      return this.seekSubscription.execute(request);
    }

    @HandlesRequest(requests.operation)
    operation(@Payload() request: { readonly operationId: string }): Promise<OperationState> {
      return this.inspect.operation(request.operationId);
    }
  }
  return SubscriptionHandlers;
}
