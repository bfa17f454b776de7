/** The rules of a webhook with `topics` (ADR 245). Pure. */
import type { SubscriptionInput } from '#model/subscriptions/subscription-shapes.js';
import type { FilterExpression, SubscribedTopic } from '#model/subscriptions/subscription-state.js';
import { MAX_TOPICS } from '#model/subscriptions/subscription-topics.js';
import { TOPIC_NAME } from '#model/topics/topic-state.js';
import { TopicsInvalid } from '../subscription.errors.js';
import {
  appendRevision,
  breakOff,
  MAX_FILTER_REVISIONS,
  type Subscription,
} from '../subscription.js';

/** Identifies a topic of the catalog. */
export type TopicName = Pick<SubscribedTopic, 'topic' | 'topicUid'>;

/** The offsets of a topic from which a subscription, or a change of it, applies. */
export type TopicStart = Omit<SubscribedTopic, 'revisions'>;

/** The fields that say which events a subscription selects. */
export type Selection = TopicStart &
  Pick<Subscription, 'topics' | 'deletedTopics' | 'filters' | 'followsPortal'>;

type TopicRevision = Omit<SubscribedTopic['revisions'][number], 'number'>;

/** A webhook with hundreds of partitions keeps fewer revisions, so that its state fits one record. */
const MAX_STORED_OFFSETS = 10_000;

const isName = (name: unknown): boolean => typeof name === 'string' && TOPIC_NAME.test(name);

/** The topics that a definition asks for, with `topic` or with `topics`. @throws TopicsInvalid */
export function parseTopics({
  topic,
  topics,
  kind,
}: SubscriptionInput): readonly string[] | 'portal' {
  if ((topic === undefined) === (topics === undefined))
    throw new TopicsInvalid('Set either `topic` or `topics`.');
  if (topic !== undefined) return [topic];
  if (kind !== 'webhook') throw new TopicsInvalid('Only a webhook can have `topics`. Set `topic`.');
  if (topics === 'portal') return topics;
  if (
    !Array.isArray(topics) ||
    topics.length === 0 ||
    topics.length > MAX_TOPICS ||
    !topics.every(isName)
  )
    throw new TopicsInvalid(`\`topics\` must be "portal", or a list of 1 to ${MAX_TOPICS} names.`);
  return [...new Set<string>(topics)].sort();
}

/** Whether the webhook gets the topic's new events. */
export const isSubscribed = ({ revisions }: SubscribedTopic): boolean =>
  !revisions.at(-1)?.isRemoved;

/** Whether a list has a topic. A former topic of the same name is another one. */
export const hasTopic = (topics: readonly TopicName[], { topicUid }: TopicName): boolean =>
  topics.some((each) => each.topicUid === topicUid);

const startOf = ({
  topic,
  topicUid,
  kafkaTopicId,
  start,
  startEpochs = {},
}: TopicStart): TopicStart => ({ topic, topicUid, kafkaTopicId, start, startEpochs });

/** The topics of any subscription, also the removed ones. */
export const entriesOf = (selection: Selection): readonly SubscribedTopic[] =>
  selection.topics ?? [
    {
      ...startOf(selection),
      revisions: selection.filters.map(({ number, from, leaderEpochs }) => ({
        number,
        from,
        leaderEpochs,
      })),
    },
  ];

/** The topics that a subscription must add or remove to have the wanted ones. */
export function differingTopics(
  present: Selection,
  wanted: readonly TopicName[],
): readonly TopicName[] {
  const subscribed = entriesOf(present).filter(isSubscribed);
  return [
    ...wanted.filter((each) => !hasTopic(subscribed, each)),
    ...subscribed.filter((each) => !hasTopic(wanted, each)),
  ];
}

const withEntries = (topics: readonly SubscribedTopic[]) => ({
  ...startOf(topics.find(isSubscribed) ?? topics[0]!),
  topics,
});

/** Drops old changes of the filter. Removals and additions stay, or a closed period would open. */
const trim = (revisions: SubscribedTopic['revisions'], limit: number) =>
  revisions.filter(
    ({ isRemoved }, at) =>
      at === 0 || at > revisions.length - limit || isRemoved !== revisions[at - 1]!.isRemoved,
  );

/**
 * The first revisions of a topic that has the name of a deleted one. A lane may be left from that
 * one, and a stored lane ignores `start`. It obeys revisions, so these move it to the start.
 */
const afterDeletion = ({ start, startEpochs }: TopicStart, number: number) => [
  { number: number - 1, from: {}, isRemoved: true },
  { number, from: start, leaderEpochs: startEpochs },
];

/**
 * Sets the topics and the filter of a webhook, as one new revision in each topic.
 * @param present undefined: the webhook is new
 * @param starts where the change applies, in each present and each wanted topic
 */
export function selectTopics(
  present: Selection | undefined,
  wanted: readonly TopicName[],
  filter: FilterExpression | null,
  starts: readonly TopicStart[],
): Selection {
  const filters = appendRevision(present?.filters ?? [], { from: {}, filter });
  const startIn = ({ topicUid }: TopicName) => starts.find((each) => each.topicUid === topicUid)!;
  const partitions = starts.reduce((sum, { start }) => sum + Object.keys(start).length, 0);
  const limit = Math.min(MAX_FILTER_REVISIONS, 1 + Math.ceil(MAX_STORED_OFFSETS / partitions));
  const entries = present ? entriesOf(present) : [];
  const kept = entries
    // A new topic may have taken the name before the deletion of the former one is handled.
    .filter(
      (entry) => hasTopic(wanted, entry) || !wanted.some(({ topic }) => topic === entry.topic),
    )
    .map((entry) => {
      const { start: from, startEpochs: leaderEpochs } = startIn(entry);
      const added = {
        from,
        leaderEpochs,
        ...(!hasTopic(wanted, entry) && { isRemoved: true }),
      };
      const revisions = appendRevision<TopicRevision>(entry.revisions, added, Infinity);
      return { ...entry, revisions: trim(revisions, limit) };
    });
  const { number } = filters.at(-1)!;
  const usedNames = new Set([
    ...entries.map(({ topic }) => topic),
    ...(present?.deletedTopics ?? []),
  ]);
  const added = wanted
    .filter((each) => !hasTopic(kept, each))
    .map(startIn)
    .map((each) => ({
      ...each,
      revisions: usedNames.has(each.topic) ? afterDeletion(each, number) : [{ number, from: {} }],
    }));
  return { ...withEntries([...kept, ...added]), filters };
}

/** A subscription after one of its topics was deleted. It breaks, unless it can go on with others. */
export function withoutTopic(present: Subscription, topicUid: string, at: Date): Subscription {
  const others = entriesOf(present).filter((each) => each.topicUid !== topicUid);
  const deleted = entriesOf(present)
    .filter((each) => !others.includes(each))
    .map(({ topic }) => topic);
  const deletedTopics = [...new Set([...(present.deletedTopics ?? []), ...deleted])];
  return others.some((each) => present.followsPortal || isSubscribed(each))
    ? { ...present, ...withEntries(others), deletedTopics }
    : breakOff(present, 'topic-deleted', at);
}
