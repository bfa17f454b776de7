import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import { newUid } from '#lib/entities/ids.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { TopicState } from '#model/topics/topic-state.js';
// Imported here in one piece: Jest's loader cannot import two modules' graphs concurrently.
import '#modules/activity/activity.module.js';
import '#modules/streams/streams.module.js';
import { uniqueName } from '../../support/client.js';
import type { ModuleApp } from '../../support/module-app.js';

/** Adds the state of a subscription, by default of a stream, like the module subscriptions. */
export function subscribe(
  app: ModuleApp,
  topic: TopicState,
  more: Partial<SubscriptionState> = {},
): SubscriptionState {
  const { name, uid: topicUid, kafkaTopicId, createdAt } = topic;
  const state = {
    uid: newUid(),
    id: uniqueName('sub'),
    kind: 'stream',
    settings: more.kind === 'queue' ? {} : null,
    topic: name,
    topicUid,
    kafkaTopicId,
    tenant: null,
    start: {},
    filters: [{ number: 1, from: {}, filter: null }],
    recordHeaders: [],
    status: 'active',
    reason: null,
    since: createdAt,
    createdAt,
    ...more,
  } as SubscriptionState;
  app.apply(subscriptionsState, state.uid, state);
  return state;
}
