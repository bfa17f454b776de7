/** What users see of a consumer group. It claims no more than a commit proves. Pure. */
import { openMessageOf } from '#kits/subscriptions/domain/health.js';
import type { Sorting } from '#lib/collections/sorted-page.js';
import * as s from '#lib/json/schema.js';
import type { EventPosition } from '#model/deliveries/delivery-status.js';
import { healthStates, type Health } from '#model/subscriptions/health.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { severity } from '../../counters/domain/attention.js';
import { messageOf } from './group-messages.js';
import {
  groupStates,
  isTrouble,
  lagsBehind,
  pointOf,
  type PartitionProgress,
  type TopicProgress,
} from './group-progress.js';
import { severityOf, type WatchedGroup } from './watched-group.js';

/** Whose a group is. */
export const groupOwners = ['other', 'millrace'] as const;

const MAX_STOPPED = 20;
const TREND_MS = 60_000;
/** So many points in a row, each with more lag than the last, are hardly chance. */
const RISING_POINTS = 4;

/** A queue that names a consumer group. It has no report while its module is away. */
export interface GroupQueue {
  readonly subscription: SubscriptionState;
  readonly group: string;
  readonly report?: {
    readonly health: Health;
    readonly deadLetters: number;
    readonly readFromKafka: readonly number[];
  };
}

const queueFields = {
  id: s.string(),
  state: s.nullable(s.choice(healthStates), 'Null: its module does not respond.'),
  message: s.nullable(s.string()),
};

/** A group has these figures for each of its topics, and for all of them together. */
const figures = {
  state: s.choice(groupStates),
  message: s.nullable(s.string('What the state means for this group.')),
  since: s.nullable(s.time('When the state began, as far as Millrace has seen.')),
  members: s.nullable(s.integer('Null: unknown.')),
  lag: s.nullable(s.integer('Offsets after its commits. Null: unknown.')),
  isLagComplete: s.boolean('False if Kafka has withheld a commit or the end of a partition.'),
  lagSeconds: s.nullable(s.integer('The age of the oldest event that waits for it.')),
  lagTrend: s.choice(['growing', 'steady', 'shrinking']),
  losesAt: s.nullable(s.time('With `expiring`: when retention may delete a waiting event.')),
  stoppedAt: s.array(s.object({ partition: s.integer(), offset: s.integer() }), {
    maxItems: MAX_STOPPED,
    description:
      'The first waiting event of each partition of `topic` whose commit has stopped, longest wait first. The culprit can be a later event of the same batch.',
  }),
  queue: s.nullable(
    s.object(queueFields),
    'The queue that gives it retries; of several, the worst. Null: it has none.',
  ),
  deadLetters: s.nullable(
    s.integer('Those of its queues. Null: it has none, or they are unknown.'),
  ),
};

/** A consumer group in one topic. */
export const groupTopicSchema = s.named('ConsumerGroupTopicView', {
  topic: s.string(),
  ...figures,
  queues: s.array(s.object(queueFields), 'All that name it in this topic. Usually that is one.'),
  perSecond: s.nullable(s.number('The events that it reads in a second. Null: unknown.')),
  partitions: s.object(
    { fromQueue: s.array(s.integer()), fromKafka: s.array(s.integer()) },
    'Where its members get the records of each watched partition.',
  ),
});
export type GroupTopicView = s.Infer<typeof groupTopicSchema>;

/** A consumer group in all topics that a key sees. */
export const groupSchema = s.named('ConsumerGroupView', {
  id: s.string(),
  owner: s.choice(groupOwners),
  muted: s.boolean(),
  topicCount: s.integer(),
  topic: s.nullable(s.string('The topic in the worst state, to which `message` refers.')),
  ...figures,
});
export type GroupView = s.Infer<typeof groupSchema>;

type Ranked = Pick<GroupView, 'state' | 'lag'> & Partial<Pick<GroupView, 'muted'>>;

/** Ranks groups by their own alarms. The state outweighs any lag. */
export const weightOf = ({ muted, state, lag }: Ranked): number =>
  (muted ? 0 : severityOf(state)) * 2 ** 44 + (lag ?? 0);

/** A queue's health that is unknown comes right after a healthy one. */
const severityOfQueue = ({ queue }: Pick<GroupView, 'queue'>): number =>
  queue === null ? -1 : queue.state === null ? 0.5 : severity[queue.state];

/** Ranks by everything that a page points out: an alarm, then the queue's health, then dead letters. */
export function urgencyOf(view: Ranked & Pick<GroupView, 'queue' | 'deadLetters'>): number {
  const own = view.muted ? 0 : 1 + severityOf(view.state);
  const alarm = !view.muted && isTrouble(view.state) ? own : 0;
  return alarm * 1e4 + Math.max(0, severityOfQueue(view)) * 200 + (view.deadLetters ? 20 : 0) + own;
}

/** The orders of the list of groups. */
export const groupList = {
  columns: { id: ({ id }) => id, state: urgencyOf, lag: ({ lag }) => lag },
  identity: ({ id }) => [id, 0],
} satisfies Sorting<GroupView, string>;

/** A commit can point at a transaction's marker, which is no event. */
const firstWaiting = ({ range, sample }: PartitionProgress): number =>
  (sample?.from === range.from ? sample.offset : undefined) ?? range.from;

/** No event is to blame if nobody reads the partition, or if the group has read all that it can. */
const isStoppedAtKnownEvent = (each: PartitionProgress): boolean =>
  each.isStopped && !each.mayBeEarlier && !each.isUnassigned && each.lag > (each.hidden ?? 0);

/** From the first waiting events. Without a read, from the oldest point that it has not reached. */
function lagSecondsOf(progress: TopicProgress, now: number): number {
  const present = pointOf(progress, now);
  const times = progress.partitions.flatMap(({ lag, sample }) => (lag > 0 && sample?.at) || []);
  const unreached = progress.history.find((point) => lagsBehind(present, point));
  const oldestAt = times.length > 0 ? Math.min(...times) : (unreached?.at ?? now);
  return present.lag === 0 ? 0 : Math.max(0, Math.floor((now - oldestAt) / 1_000));
}

/**
 * Compares the lag with the last different one that is at least a minute old, so that a quiet topic
 * has a trend too. A busy group's lag goes up and down with each commit. While it keeps up, only a
 * steady rise counts.
 */
function trendOf(progress: TopicProgress, now: number): GroupView['lagTrend'] {
  const { history } = progress;
  const present = pointOf(progress, now);
  // A point holds until the next one, so one from long ago still says what was true until lately.
  const earlier =
    history.findLast(
      ({ at, lag }, index) =>
        at <= now - TREND_MS &&
        lag !== present.lag &&
        (history[index + 1]?.at ?? now) > now - 5 * TREND_MS,
    ) ?? history.find(({ at }) => at > now - TREND_MS);
  if (earlier !== undefined && earlier.lag !== present.lag && lagsBehind(present, earlier))
    return present.lag > earlier.lag ? 'growing' : 'shrinking';
  const lags = history
    .filter(({ at }) => at > now - 5 * TREND_MS)
    .slice(-RISING_POINTS)
    .map(({ lag }) => lag);
  const rises = lags.length === RISING_POINTS && lags.every((lag, at) => lag > (lags[at - 1] ?? 0));
  return rises && present.lag >= lags.at(-1)! ? 'growing' : 'steady';
}

/**
 * The part of a topic's new events that the group has committed, over its history, from 0 to 1.
 * Its rate is that part of the topic's, so that the two never contradict each other.
 */
function shareOf(progress: TopicProgress, now: number): number {
  const present = pointOf(progress, now);
  const first = progress.history[0] ?? present;
  const committed = Math.max(0, present.end - present.lag - (first.end - first.lag));
  const arrived = present.end - first.end;
  if (arrived <= 0) return Number(committed > 0 || present.lag === 0);
  return Math.min(1, committed / arrived);
}

/** A topic in which Millrace does not watch a group. */
export const unwatchedTopic = (topic: string, message: string): GroupTopicView => ({
  topic,
  state: 'unknown',
  message,
  since: null,
  members: null,
  lag: null,
  isLagComplete: true,
  lagSeconds: null,
  lagTrend: 'steady',
  losesAt: null,
  stoppedAt: [],
  queue: null,
  queues: [],
  deadLetters: null,
  perSecond: null,
  partitions: { fromQueue: [], fromKafka: [] },
});

/**
 * A group in a watched topic, without its queue.
 * @param now Unix milliseconds
 * @param published the topic's events per second
 */
export function topicViewOf(
  progress: TopicProgress,
  now: number,
  published?: number,
): GroupTopicView {
  const { topic, state, since, members, partitions, lacksPartitions, losesAt } = progress;
  const hasLag = partitions.some(({ commit, lag }) => commit !== null || lag > 0);
  const numbersOf = (isQueued: true | undefined) =>
    partitions.filter((each) => each.isQueued === isQueued).map(({ partition }) => partition);
  return {
    topic,
    state,
    message: messageOf(progress),
    since: new Date(since).toISOString(),
    members,
    lag: hasLag ? pointOf(progress, now).lag : null,
    isLagComplete:
      !lacksPartitions && partitions.every(({ unreadSince }) => unreadSince === undefined),
    lagSeconds: hasLag ? lagSecondsOf(progress, now) : null,
    lagTrend: trendOf(progress, now),
    losesAt: losesAt === null ? null : new Date(losesAt).toISOString(),
    stoppedAt: partitions
      .filter(isStoppedAtKnownEvent)
      .sort((one, other) => one.waitsSince! - other.waitsSince!)
      .slice(0, MAX_STOPPED)
      .map((each) => ({ partition: each.partition, offset: firstWaiting(each) })),
    queue: null,
    queues: [],
    deadLetters: null,
    perSecond: hasLag && published !== undefined ? published * shareOf(progress, now) : null,
    partitions: { fromQueue: numbersOf(true), fromKafka: numbersOf(undefined) },
  };
}

/** Adds a queue to a group's topic. @param delivered the queue's completed jobs per second */
export function withQueue(
  view: GroupTopicView,
  { subscription: { id }, report }: GroupQueue,
  delivered: number | undefined,
): GroupTopicView {
  const queue = {
    id,
    state: report?.health.state ?? null,
    message: report ? openMessageOf(report.health) : null,
  };
  // A retry holds the commit while later jobs complete, so the commits show too low a rate.
  const { fromQueue, fromKafka } = view.partitions;
  const isServed = fromQueue.length > 0 && fromKafka.length === 0;
  return {
    ...view,
    queue: severityOfQueue({ queue }) > severityOfQueue(view) ? queue : view.queue,
    queues: [...view.queues, queue],
    deadLetters: report ? (view.deadLetters ?? 0) + report.deadLetters : view.deadLetters,
    perSecond: isServed ? (delivered ?? view.perSecond) : view.perSecond,
  };
}

/** Sums up a group's topics. State, message and `stoppedAt` are those of the worst one. */
export function groupViewOf(
  group: Pick<GroupView, 'id' | 'owner' | 'muted'>,
  topics: readonly GroupTopicView[],
): GroupView {
  const known = (field: 'members' | 'lag' | 'lagSeconds' | 'deadLetters') =>
    topics.flatMap((each) => each[field] ?? []);
  const sum = (values: number[]) => (values.length === 0 ? null : values.reduce((a, b) => a + b));
  const most = (values: number[]) => (values.length === 0 ? null : Math.max(...values));
  const worstBy = (weigh: (each: GroupTopicView) => number) =>
    topics.toSorted((one, other) => weigh(other) - weigh(one))[0];
  // A topic in which it has had nothing to commit does not prove that the group is well.
  const worst = worstBy((each) =>
    each.state === 'healthy' && each.lag === null
      ? weightOf({ state: 'unknown', lag: -1 })
      : weightOf(each),
  );
  const { state, message, since, losesAt, stoppedAt } =
    worst ?? unwatchedTopic('', 'It reads no topic.');
  return {
    ...group,
    topicCount: topics.length,
    topic: worst?.topic ?? null,
    state,
    message,
    since,
    members: most(known('members')),
    lag: sum(known('lag')),
    isLagComplete: topics.every(({ isLagComplete }) => isLagComplete),
    lagSeconds: most(known('lagSeconds')),
    lagTrend: worstBy(({ lag }) => lag ?? -1)?.lagTrend ?? 'steady',
    losesAt,
    stoppedAt,
    queue: worstBy(severityOfQueue)?.queue ?? null,
    deadLetters: sum(known('deadLetters')),
  };
}

/** Where a consumer group is, compared with one event. */
export const groupLineSchema = s.object({
  id: s.string(),
  state: s.choice(
    ['stopped', 'not-reached', 'unknown', 'passed'],
    '`passed`: it has committed a later offset, which does not prove that it has handled the event. `stopped`: this is the first event after a commit that has stopped. `unknown`: it has no commit in the partition.',
  ),
  stoppedAtOffset: s.optional(
    s.integer('With `not-reached`: it is stopped at this earlier event.'),
  ),
});
export type GroupLine = s.Infer<typeof groupLineSchema>;

/** The order of an event's lines: trouble first. */
export const lineRank = ({ state, stoppedAtOffset }: GroupLine): number =>
  state === 'stopped' ? 0 : stoppedAtOffset !== undefined ? 1 : state === 'passed' ? 3 : 2;

/** @returns undefined if the event is none of the group's business */
export function lineOf(
  { id, isShared, topics }: WatchedGroup,
  { topic, topicId, partition, offset }: EventPosition,
): GroupLine | undefined {
  const progress = topics.find((each) => each.topic === topic && each.topicId === topicId);
  if (progress === undefined) return undefined;
  const standing = progress.partitions.find((each) => each.partition === partition);
  const commit = standing?.commit ?? null;
  if (commit !== null && offset < commit) return { id, state: 'passed' };
  const stoppedAt = standing && isStoppedAtKnownEvent(standing) ? firstWaiting(standing) : Infinity;
  if (offset === stoppedAt) return { id, state: 'stopped' };
  if (isShared || (commit === null && offset < stoppedAt)) return { id, state: 'unknown' };
  return { id, state: 'not-reached', ...(offset > stoppedAt && { stoppedAtOffset: stoppedAt }) };
}
