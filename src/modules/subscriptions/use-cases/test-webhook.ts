import { Inject, Injectable } from '@nestjs/common';

import { newUid } from '#common/entities/ids.js';
import { CLOCK, type Clock } from '#common/time/clock.js';
import type { TestDelivery } from '#kafka/contracts/delivery-shapes.js';
import type { JsonCloudEvent } from '#kafka/contracts/ingest.contracts.js';
import { testTimeoutMs } from '#kafka/contracts/webhooks.contracts.js';
import type { Principal } from '#shared/auth/principal.js';
import { completeTestEvent } from '../domain/webhook/test-event.js';
import { DeliveryKinds } from '../kinds/delivery-kinds.js';
import { GetSubscription } from './get-subscription.js';

/** Sends one event to the endpoint now, and returns the result. */
@Injectable()
export class TestWebhook {
  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly getSubscription: GetSubscription,
    private readonly kinds: DeliveryKinds,
  ) {}

  /**
   * @param event undefined: an event of type `millrace.test`
   * @throws SubscriptionNotFound, UnsupportedByKind, EventError, TestEventTooLarge,
   * RequestTimedOut, RemoteError
   */
  async execute(
    principal: Principal,
    id: string,
    event: JsonCloudEvent | undefined,
  ): Promise<TestDelivery> {
    const subscription = await this.getSubscription.execute(principal, id);
    const { uid, kind, topic } = subscription;
    const defaults = { topic, id: newUid(), at: this.clock.now() };
    const complete = event === undefined ? null : completeTestEvent(event, defaults);
    const request = { subscriptionUid: uid, event: complete };
    const seconds = subscription.kind === 'webhook' ? subscription.settings.timeoutSeconds : 0;
    return this.kinds.ask(kind, 'test', request, { timeoutMs: testTimeoutMs(seconds) });
  }
}
