import { Controller } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';
import type { AboutSubscription } from '#kafka/contracts/delivery-requests.js';
import type { TestDelivery } from '#kafka/contracts/delivery-shapes.js';
import type { JsonCloudEvent } from '#kafka/contracts/ingest.contracts.js';
import {
  rebuildRequest,
  testWebhook,
  type AttemptedEvent,
  type RebuiltRequest,
} from '#kafka/contracts/webhooks.contracts.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { RebuildRequest } from '../use-cases/rebuild-request.js';
import { SendTest } from '../use-cases/send-test.js';

/** Requests that only the module `webhooks` handles. */
@Controller()
export class WebhooksHandlers {
  constructor(
    private readonly sendTest: SendTest,
    private readonly rebuilding: RebuildRequest,
  ) {}

  @HandlesRequest(rebuildRequest)
  rebuild(@Payload() attempted: AttemptedEvent): Promise<RebuiltRequest> {
    return this.rebuilding.execute(attempted);
  }

  @HandlesRequest(testWebhook)
  async test(
    @Payload()
    { subscriptionUid, event }: AboutSubscription & { readonly event: JsonCloudEvent | null },
  ): Promise<TestDelivery> {
    return this.sendTest.execute(subscriptionUid, event);
  }
}
