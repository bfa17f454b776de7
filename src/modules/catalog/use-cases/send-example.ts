import { Inject, Injectable } from '@nestjs/common';

import { testTimeoutMs, testWebhook } from '#kafka/contracts/webhooks.contracts.js';
import { RequestClient } from '#kafka/transport/client/request-client.js';
import { InjectRequestClient } from '#kafka/transport/tokens.js';
import type { Principal } from '#kits/auth/principal.js';
import { SubscriptionDirectory } from '#kits/subscriptions/subscription-directory.js';
import { newUid } from '#lib/entities/ids.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import type { TestDelivery } from '#model/deliveries/delivery-shapes.js';
import { inTopic, subscribedTopics } from '#model/subscriptions/subscription-topics.js';
import { ExampleNotFound, SchemaNotFound } from '../domain/catalog.errors.js';
import { SchemaStore } from '../persistence/schema.store.js';

/** Tests a webhook with the first example of an event type of its topics. */
@Injectable()
export class SendExample {
  constructor(
    private readonly webhooks: SubscriptionDirectory<'webhook'>,
    private readonly schemas: SchemaStore,
    @InjectRequestClient('catalog') private readonly requests: RequestClient,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {}

  /** @throws SubscriptionNotFound, SchemaNotFound, ExampleNotFound, RequestTimedOut, RemoteError */
  async execute(principal: Principal, id: string, type: string): Promise<TestDelivery> {
    const webhook = await this.webhooks.requireVisible(principal, id);
    const name = await this.schemas.topicWith(type, subscribedTopics(webhook).toSorted());
    if (name === undefined) throw new SchemaNotFound(webhook.topic, type);
    const { uid, topic, topicUid, tenant, settings } = inTopic(webhook, name)!;
    const subject = await this.schemas.find(topicUid, type);
    if (subject === undefined) throw new SchemaNotFound(topic, type);
    if (subject.examples.length === 0)
      throw new ExampleNotFound(`The type "${type}" has no example to send.`);
    const event = {
      specversion: '1.0',
      // As in the default test event.
      id: `test-${newUid()}`,
      source: '/millrace/test',
      type,
      time: this.clock.now().toISOString(),
      ...(tenant !== null && { tenant }),
      data: subject.examples[0],
    };
    const timeoutMs = testTimeoutMs(settings.timeoutSeconds);
    return this.requests.request(
      testWebhook,
      { subscriptionUid: uid, event, topic },
      { timeoutMs },
    );
  }
}
