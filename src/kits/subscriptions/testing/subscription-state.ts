import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';

/** The position that specs ask about. */
export const position = { topic: 'orders', topicId: 'T', partition: 0, offset: 10 };

/** An active stream of that topic without a filter, unless `change` says otherwise. */
export const subscriptionState = (change: Partial<SubscriptionState> = {}): SubscriptionState =>
  ({
    uid: 'uid',
    id: 'id',
    topic: position.topic,
    topicUid: 'topic-uid',
    kafkaTopicId: position.topicId,
    tenant: null,
    start: {},
    filters: [{ number: 1, from: {}, filter: null }],
    kind: 'stream',
    settings: null,
    recordHeaders: [],
    status: 'active',
    reason: null,
    since: '2026-01-01T00:00:00.000Z',
    createdAt: '2026-01-01T00:00:00.000Z',
    ...change,
  }) as SubscriptionState;
