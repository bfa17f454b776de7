import { inTopic, topicViews } from '#model/subscriptions/subscription-topics.js';
import { TopicRequired } from '../subscription.errors.js';

/**
 * The subscription in the topic that a request names. With only one topic, the name may be missing.
 * @throws TopicRequired
 */
export function requireTopic<State extends Parameters<typeof topicViews>[0]>(
  state: State,
  name: string | undefined,
): State {
  const views = topicViews(state);
  if (name === undefined && views.length > 1) throw new TopicRequired();
  const view = name === undefined ? views[0] : inTopic(state, name);
  if (view === undefined) throw new TopicRequired();
  return view;
}
