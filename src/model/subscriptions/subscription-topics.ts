/** Reads the state of a subscription topic by topic. */
import type { SubscribedTopic, SubscriptionState } from './subscription-state.js';

/** The most entries that `topics` may have. */
export const MAX_TOPICS = 32;

/** An event's deliveries show this text as what the filter expected. */
const REMOVED = { exact: { type: 'none, because the topic was removed' } };
/** The filter of a removed topic. It contradicts itself. */
export const NO_EVENT = { all: [REMOVED, { not: REMOVED }] };

type WithTopics = Pick<SubscriptionState, 'topic' | 'topics' | 'filters'>;

/** Callers compare views by identity, so a state has the same ones while anybody holds one of them. */
const knownViews = new WeakMap<WithTopics, WeakRef<readonly WithTopics[]>>();
const siblings = new WeakMap<WithTopics, readonly WithTopics[]>();

function viewOf<State extends WithTopics>(state: State, entry: SubscribedTopic): State {
  const { revisions, startEpochs, ...topic } = entry;
  const filters = revisions.map(({ isRemoved, ...revision }) => {
    const { filter } = state.filters.find(({ number }) => number >= revision.number)!;
    return { filter: isRemoved ? NO_EVENT : filter, ...revision };
  });
  return { ...state, ...topic, startEpochs, filters };
}

/**
 * The subscription once for each of its topics, with that topic's name, start and filters. It
 * includes removed topics, because their earlier events are still delivered.
 */
export function topicViews<State extends WithTopics>(state: State): readonly State[] {
  if (!state.topics) return [state];
  const known = siblings.get(state) ?? knownViews.get(state)?.deref();
  if (known !== undefined) return known as readonly State[];
  const views = state.topics.map((entry) => viewOf(state, entry));
  knownViews.set(state, new WeakRef(views));
  for (const view of views) siblings.set(view, views);
  return views;
}

/** The subscription in one topic; undefined: it does not read that topic. */
export const inTopic = <State extends WithTopics>(state: State, name: string): State | undefined =>
  topicViews(state).find(({ topic }) => topic === name);

/** The names of the topics of `topicViews`. */
export const readTopics = ({ topic, topics }: Omit<WithTopics, 'filters'>): readonly string[] =>
  topics?.map((each) => each.topic) ?? [topic];

/** The names of the topics whose new events the subscription gets. */
export const subscribedTopics = ({
  topic,
  topics,
}: Omit<WithTopics, 'filters'>): readonly string[] =>
  topics?.filter(({ revisions }) => !revisions.at(-1)?.isRemoved).map((each) => each.topic) ?? [
    topic,
  ];
