import * as s from '#common/json/schema.js';
import { defineRequest } from './contract.js';
import {
  deliveryRequests,
  deliveryStatsFields,
  kindRequests,
  type DeliveryStats,
} from './delivery-requests.js';
import { testDeliverySchema, topicField } from './delivery-shapes.js';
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
  access: 'internal',
  description: 'Sends a test event to the endpoint of a webhook subscription.',
  schema: aboutSubscription({ event: s.nullable(s.anyObject()), topic: s.optional(s.string()) }),
  replySchema: testDeliverySchema,
  // A customer's endpoint may hang. The quota `webhook_requests` limits tests, and is fair to tenants.
  concurrency: 1_000,
});

/** The request that carries an event to a webhook. Millrace does not keep those that it has sent. */
export const rebuiltRequestSchema = s.named('RebuiltRequestView', {
  rebuilt: s.confirmed(
    "It is rebuilt from the webhook's present settings, so an earlier attempt may have sent another one.",
  ),
  method: s.choice(['POST']),
  url: s.string(),
  headers: s.array(
    s.object({ name: s.string(), value: s.string() }),
    'A value is `[hidden]` if it may be secret, or if it differs between attempts.',
  ),
  body: s.string('Of a webhook with batches: a batch with only this event.'),
  bodyEncoding: s.choice(['utf8', 'base64']),
  bodyBytes: s.integer('The size of the whole body.'),
  bodyTruncated: s.boolean('Whether `body` has only its first 64 KiB.'),
});
export type RebuiltRequest = s.Infer<typeof rebuiltRequestSchema>;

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
  access: 'internal',
  description: 'Rebuilds the request of a delivery, without secret values.',
  schema: attemptedEvent,
  replySchema: rebuiltRequestSchema,
});

/** Ask this before you delete a topic that webhooks have removed. */
export const findUndelivered = defineRequest({
  name: 'webhooks.undelivered.find.v1',
  owner: 'webhooks',
  access: 'internal',
  description: 'Some webhooks whose events may still wait in a topic that they have removed.',
  schema: s.closed({ topicUid: s.string() }),
  replySchema: s.object({ ids: s.array(s.string()) }),
  // Every customer may have had the topic.
  timeoutMs: 30_000,
});
