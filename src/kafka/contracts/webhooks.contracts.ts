import * as s from '#lib/json/schema.js';
import { testDeliverySchema, topicField } from '#model/deliveries/delivery-shapes.js';
import { deliveryStatsFields, type DeliveryStats } from '#model/deliveries/delivery-stats.js';
import { rebuiltRequestSchema } from '#model/deliveries/rebuilt-request.js';
import { defineRequest } from './contract.js';
import { deliveryRequests, kindRequests } from './delivery-requests.js';
import { aboutSubscription, naturalNumber } from './request-schemas.js';

/** The requests about webhook subscriptions. */
export const webhookRequests = {
  ...kindRequests<DeliveryStats>('webhooks', 'webhook', {
    description: 'Progress of a webhook subscription, and the number of its pending records.',
    fields: deliveryStatsFields,
  }),
  ...deliveryRequests('webhooks', 'webhook'),
};

/** Time for Kafka and the connection, in addition to the endpoint's timeout. */
const AROUND_TEST_MS = 10_000;

/** How long the sender of `testWebhook` waits for an endpoint that has this timeout. */
export const testTimeoutMs = (timeoutSeconds: number): number =>
  timeoutSeconds * 1_000 + AROUND_TEST_MS;

/** Sends one event to the endpoint at once, without storing it, and returns the result. */
export const testWebhook = defineRequest({
  name: 'webhooks.test.send.v1',
  owner: 'webhooks',
  description: 'Sends a test event to the endpoint of a webhook subscription.',
  schema: aboutSubscription({ event: s.nullable(s.anyObject()), topic: s.optional(s.string()) }),
  replySchema: testDeliverySchema,
  keepsDigits: true,
  // A customer's endpoint may hang. The quota `webhook_requests` limits tests, and is fair to tenants.
  concurrency: 1_000,
});

const attemptedEvent = aboutSubscription({
  topic: topicField,
  topicId: s.string("Kafka's id of the topic."),
  partition: naturalNumber,
  offset: naturalNumber,
  messageId: s.string('The event at the offset must have it.'),
});
export type AttemptedEvent = s.Infer<typeof attemptedEvent>;

/** Returns the request that a webhook would get now for an event of its topic. Sends nothing. */
export const rebuildRequest = defineRequest({
  name: 'webhooks.request.rebuild.v1',
  owner: 'webhooks',
  description: 'Rebuilds the request of a delivery, without secret values.',
  schema: attemptedEvent,
  replySchema: rebuiltRequestSchema,
});

/** Ask this before you delete a topic that webhooks have removed. */
export const findUndelivered = defineRequest({
  name: 'webhooks.undelivered.find.v1',
  owner: 'webhooks',
  description: 'Some webhooks whose events may still wait in a topic that they have removed.',
  schema: s.closed({ topicUid: s.string() }),
  replySchema: s.object({ ids: s.array(s.string()) }),
  // Every customer may have had the topic.
  timeoutMs: 30_000,
});
