import { Controller } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';
import type { AboutSubscription } from '#kafka/contracts/delivery-requests.js';
import {
  findUndelivered,
  rebuildRequest,
  testWebhook,
  type AttemptedEvent,
} from '#kafka/contracts/webhooks.contracts.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import type { TestDelivery } from '#model/deliveries/delivery-shapes.js';
import type { RebuiltRequest } from '#model/deliveries/rebuilt-request.js';
import type { JsonCloudEvent } from '#model/publishing/published-event.js';
import { DebugWebhook } from '../use-cases/debug-webhook.js';
import { FindUndelivered } from '../use-cases/find-undelivered.js';

/** Requests that only the module `webhooks` handles. */
@Controller()
export class WebhooksHandlers {
  constructor(
    private readonly debugWebhook: DebugWebhook,
    private readonly undelivered: FindUndelivered,
  ) {}

  @HandlesRequest(findUndelivered)
  async find(@Payload('topicUid') topicUid: string): Promise<{ ids: string[] }> {
    return { ids: await this.undelivered.execute(topicUid) };
  }

  @HandlesRequest(rebuildRequest)
  rebuild(@Payload() attempted: AttemptedEvent): Promise<RebuiltRequest> {
    return this.debugWebhook.rebuildRequest(attempted);
  }

  @HandlesRequest(testWebhook)
  async test(
    @Payload()
    {
      subscriptionUid,
      event,
      topic,
    }: AboutSubscription & { readonly event: JsonCloudEvent | null; readonly topic?: string },
  ): Promise<TestDelivery> {
    return this.debugWebhook.sendTest(subscriptionUid, event, topic);
  }
}
