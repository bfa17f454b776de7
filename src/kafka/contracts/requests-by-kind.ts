import type { SubscriptionKind } from '#model/subscriptions/subscription-state.js';
import { batchRequests } from './batches.contracts.js';
import type { KindRequests } from './delivery-requests.js';
import { queueRequests } from './queues.contracts.js';
import { streamRequests } from './streams.contracts.js';
import { webhookRequests } from './webhooks.contracts.js';

/** The requests that all delivery kinds answer, for callers that ask each kind. */
export const requestsByKind: Readonly<Record<SubscriptionKind, KindRequests>> = {
  stream: streamRequests,
  queue: queueRequests,
  webhook: webhookRequests,
  batch: batchRequests,
};
