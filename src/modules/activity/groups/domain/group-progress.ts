/**
 * Follows a consumer group through one topic from sample to sample, and decides how it is doing.
 * The model is Burrow's: judge a group by how its commits move, not by a limit on its lag. Unlike
 * Burrow, Millrace sees only the latest commit, so it measures how long events wait for the next
 * one (ADR 333). Times are Unix milliseconds. Pure.
 */
import {
  lifeOf,
  type WaitingRange,
  type Retention,
} from '#kits/subscriptions/domain/wait-watch.js';
import { decodeMark } from '#model/deliveries/mark.generated.js';
import {
  habitsOf,
  keepsRestarting,
  streakAfter,
  type Habits,
  type Streak,
} from './group-habits.js';
import type { TopicReading } from './topic-reading.js';

/** The states that need attention, mildest first. */
export const groupTroubles = ['falling-behind', 'no-members', 'stuck', 'expiring'] as const;
export type GroupTrouble = (typeof groupTroubles)[number];

/** All states, mildest first. */
export const groupStates = ['inactive', 'unknown', 'healthy', ...groupTroubles] as const;
export type GroupState = (typeof groupStates)[number];

/** Whether a state needs attention. */
export const isTrouble = (state: GroupState): state is GroupTrouble =>
  groupTroubles.some((trouble) => trouble === state);

/** Where a group is in one partition. `range` has the offsets that wait for it. */
export interface PartitionProgress extends WaitingRange {
  /** Null: it has no commit. `range` then begins where the group has probably started. */
  readonly commit: number | null;
  readonly lag: number;
  /** How many offsets after `range` an open transaction hides. They count in `lag`. */
  readonly hidden?: number;
  /** Set if the group has members in the topic, but none of them has this partition. */
  readonly isUnassigned?: true;
  /** Set if its commit lies beyond the partition's end. */
  readonly isBeyondEnd?: true;
  /** Set if a member takes its records from a queue, whose own health then speaks for it. */
  readonly isQueued?: true;
  /** The recent commits that were lower than the one before. */
  readonly rewinds?: Streak;
  /** Since when events wait without a new commit; null: none waits. */
  readonly waitsSince: number | null;
  /** Whether they have waited for too long. */
  readonly isStopped: boolean;
  /** Without a commit: set while all of the partition's events count as waiting. */
  readonly waitsFromStart?: true;
  /** Without a commit: whether it may be at an event before `range`. */
  readonly mayBeEarlier?: boolean;
  /** Since when no process has got its commit or its bounds from Kafka. */
  readonly unreadSince?: number;
  /** Measures how far it is behind: the partition's end at one time, and how long the one before took to commit. */
  readonly goal?: { readonly end: number; readonly at: number; readonly lastTookMs: number };
}

/** The sums over all partitions at one time. A point holds until the next one. */
interface Point {
  readonly at: number;
  readonly lag: number;
  readonly end: number;
}

/** What Millrace remembers about a group in one topic. It is stored as JSON. */
export interface TopicProgress extends Habits {
  readonly topic: string;
  readonly topicId: string;
  readonly state: GroupState;
  readonly since: number;
  /** Those with a partition of the topic; null: unknown. */
  readonly members: number | null;
  /** Since when it has no such member. */
  readonly emptySince: number | null;
  /** Whether Millrace has seen a member or a new commit, and the group has not unsubscribed since. */
  readonly wasActive: boolean;
  readonly partitions: readonly PartitionProgress[];
  /** Set while `partitions` lacks one whose commit or bounds Kafka has never returned. */
  readonly lacksPartitions?: true;
  readonly history: readonly Point[];
  /** Its last two long waits for a commit, unless it has worked steadily since. */
  readonly longWaits: readonly { readonly ms: number; readonly endedAt: number }[];
  /** The largest lag of its present trouble. */
  readonly peakLag?: number;
  /** Set while the state is `expiring`. */
  readonly losesAt: number | null;
}

/** What an assessment needs beside the progress. */
export interface Circumstances {
  readonly now: number;
  /** How long events may wait for a commit. */
  readonly stuckMs: number;
  /** Since when this process has sampled without a break. After an outage, consumers get their time again. */
  readonly watchedSince: number;
  readonly retention: Retention | undefined;
}

/** The history has about this many points. */
const POINTS = 20;
/** A longer time without news from Kafka is an outage, or a laptop's sleep. */
export const BREAK_MS = 60_000;

/**
 * Records the latest commits and members. The caller then samples `waitingIn`, and calls `assess`.
 * @param stuckMs see `Circumstances`
 */
export function follow(
  stored: TopicProgress | undefined,
  reading: TopicReading,
  stuckMs: number,
): TopicProgress {
  const { group, topic, ends, now } = reading;
  const before = stored?.topicId === ends.topicId ? stored : undefined;
  const assignments = (group.members ?? [])
    .map(({ assigned }) => (assigned ?? []).filter((each) => each.topic === topic))
    .filter(({ length }) => length > 0);
  // During a rebalance, Kafka shows members without their partitions.
  const rebalances = group.state !== 'Stable' && Boolean(before?.members);
  // Kafka's list shows an empty group even if Millrace cannot read its kind of members.
  const uncounted = group.state === 'Empty' ? 0 : null;
  const members = group.members ? (rebalances ? group.members : assignments).length : uncounted;
  const hasUnsubscribed =
    group.state === 'Stable' &&
    Boolean(group.members?.length) &&
    group.members!.every(({ subscribed }) => subscribed.length > 0 && !subscribed.includes(topic));
  const habits = habitsOf(before, reading, stuckMs);
  const commits = (group.commits ?? []).filter((each) => each.topic === topic);
  // A temporary group without commits only looks at a topic, so nothing waits for its commit.
  const owesCommits = assignments.length > 0 && (commits.length > 0 || !habits.isTemporary);
  const isSettled = group.state === 'Stable' && group.members?.every(({ assigned }) => assigned);
  const known = new Map(before?.partitions.map((each) => [each.partition, each]));
  const assigned = new Set(assignments.flat().map(partitionOf));
  const numbers = new Set([
    ...known.keys(),
    ...commits.map(partitionOf),
    ...(owesCommits ? (isSettled ? ends.offsets.keys() : assigned) : []),
  ]);
  const partitions = [...numbers]
    .sort((one, other) => one - other)
    .flatMap((partition) => {
      const last = known.get(partition);
      const isUnassigned = isSettled
        ? assigned.size > 0 && !assigned.has(partition)
        : last?.isUnassigned === true;
      const seen = { partition, isUnassigned, restarts: keepsRestarting(habits), members, stuckMs };
      return followPartition(last, seen, reading) ?? [];
    });
  const followed = new Set([...known.keys(), ...partitions.map(partitionOf)]);
  const isActive =
    (before?.wasActive === true && !hasUnsubscribed) ||
    assignments.length > 0 ||
    moved(before, partitions).length > 0;
  return {
    ...(before ?? { state: 'healthy', since: now, history: [], longWaits: [], losesAt: null }),
    ...habits,
    topic,
    topicId: ends.topicId,
    members,
    emptySince: members === 0 ? (before?.emptySince ?? now) : null,
    wasActive: isActive && !(habits.isTemporary && members === 0),
    partitions,
    lacksPartitions: followed.size < numbers.size || undefined,
  };
}

const partitionOf = ({ partition }: { readonly partition: number }): number => partition;

/** What `follow` has found out about a partition from the whole group. */
interface PartitionFacts extends Pick<TopicProgress, 'members'> {
  readonly partition: number;
  readonly isUnassigned: boolean;
  readonly restarts: boolean;
  readonly stuckMs: number;
}

/**
 * Both sides must agree that a queue serves a partition. A mark stays after the line is reverted,
 * and anybody can name a group in a queue.
 */
const isServed = (mark: string | undefined, partition: number, { queues }: TopicReading): boolean =>
  queues.some(
    ({ uid, readFromKafka }) => uid.slice(-8) === mark && !readFromKafka.includes(partition),
  );

function followPartition(
  before: PartitionProgress | undefined,
  { partition, isUnassigned, restarts, members, stuckMs }: PartitionFacts,
  reading: TopicReading,
): PartitionProgress | undefined {
  const { group, topic, starts, ends, now } = reading;
  const found = group.commits?.find((one) => one.topic === topic && one.partition === partition);
  const [start, end] = [starts.offsets.get(partition), ends.offsets.get(partition)];
  const isWithheld = group.commits === null || (found?.offset === null && !found.isReset);
  if (isWithheld || start === undefined || end === undefined)
    return before && unreadPartition(before, now);
  // A reset after a loss is no progress.
  const commit = (found?.isReset ? before?.commit : found?.offset) ?? null;
  const same = before?.commit === commit ? before : undefined;
  // Kafka expires the offsets of a topic that a group has left.
  if (commit === null && before !== undefined && same === undefined) return undefined;
  // Without a commit, a member may have begun at the end, so only later events are sure to wait.
  // That is no excuse if nobody reads the partition, or if its reader keeps failing.
  const waitsFromStart = commit === null && (isUnassigned || restarts);
  const guess = before?.waitsFromStart ? undefined : same;
  const from = waitsFromStart ? start : Math.max(commit ?? guess?.range.from ?? end, start);
  const written = reading.hiddenUntil?.get(partition) ?? end;
  const lag = found?.lag ?? Math.max(0, written - from);
  // If retention deletes the waiting events, the lag is gone, but the group has not recovered.
  const hasLost = commit !== null && commit < start && Boolean(same?.waitsSince);
  const isBeyondEnd = from > written;
  const waits = lag > 0 || hasLost || isBeyondEnd;
  // Another commit beyond the end is no progress either.
  const waiting = isBeyondEnd && before?.isBeyondEnd ? before : same;
  // What Kafka has long withheld from Millrace, it may have withheld from the consumer too.
  const waitsAnew = !waiting?.isStopped && now - (before?.unreadSince ?? now) > BREAK_MS;
  const mark = decodeMark(found?.offset ?? NaN, found?.metadata ?? null)?.queue;
  // A member's commit goes back on purpose when a retry reaches a service that commits by hand.
  const isRewound = mark === undefined && commit !== null && commit < (before?.commit ?? 0);
  return {
    partition,
    commit,
    range: { topicId: ends.topicId, from, to: end },
    lag,
    hidden: written - end || undefined,
    isUnassigned: isUnassigned || undefined,
    isBeyondEnd: isBeyondEnd || undefined,
    isQueued: (members !== 0 && isServed(mark, partition, reading)) || undefined,
    rewinds: streakAfter(before?.rewinds, isRewound, now, 2 * stuckMs),
    positionSince: same?.positionSince ?? now,
    waitsSince: waits ? ((waitsAnew ? null : waiting?.waitsSince) ?? now) : null,
    isStopped: waits && (waiting?.isStopped ?? false),
    sample: lag > 0 && from < (before?.sample?.to ?? 0) ? before?.sample : undefined,
    waitsFromStart: waitsFromStart || undefined,
    mayBeEarlier:
      commit === null && !waitsFromStart ? (guess?.mayBeEarlier ?? start < end) : undefined,
    goal: lag > 0 ? goalAfter(waitsAnew ? undefined : before?.goal, from, written, now) : undefined,
  };
}

function goalAfter(goal: PartitionProgress['goal'], from: number, end: number, now: number) {
  if (goal !== undefined && from < goal.end) return goal;
  return { end, at: now, lastTookMs: now - (goal?.at ?? now) };
}

const unreadPartition = (partition: PartitionProgress, now: number): PartitionProgress => ({
  ...partition,
  unreadSince: partition.unreadSince ?? now,
});

/** Notes that Kafka has said nothing about the group or the topic in this sample. */
export const unread = (progress: TopicProgress, now: number): TopicProgress => ({
  ...progress,
  partitions: progress.partitions.map((each) => unreadPartition(each, now)),
});

/** The partitions of `before` that have a new commit. */
function moved(before: TopicProgress | undefined, partitions: readonly PartitionProgress[]) {
  const commits = new Map(partitions.map(({ partition, commit }) => [partition, commit]));
  return (before?.partitions ?? []).filter(
    ({ partition, commit }) => (commits.get(partition) ?? commit) !== commit,
  );
}

/**
 * The partitions whose first waiting event is worth a read. A busy group always has some lag, but
 * it costs no read as long as it commits all that the sample before has seen.
 */
export function waitingIn(
  { partitions }: TopicProgress,
  before: TopicProgress | undefined,
): readonly PartitionProgress[] {
  const ends = new Map(before?.partitions.map(({ partition, range }) => [partition, range.to]));
  return partitions.filter(
    ({ partition, range, lag }) =>
      lag > 0 && range.from < Math.min(range.to, ends.get(partition) ?? Infinity),
  );
}

/** Whether the waiting offsets hold no event, for example only a transaction's marker. */
const hasNoEvent = ({ sample, range }: PartitionProgress): boolean =>
  sample?.at === null && sample.to === range.to;

/** Whether nothing waits but the events behind an open transaction. */
export const isHeldBack = ({ hidden, lag }: PartitionProgress): boolean => lag === hidden;

/** Whether its commit has gone back again and again. One reset of the offsets is only a replay. */
export const keepsRewinding = ({ rewinds }: PartitionProgress): boolean =>
  (rewinds?.count ?? 0) >= 3;

/** A group that commits in batches shows its rhythm by two long waits in a row. */
function longWaitsOf(
  { longWaits, partitions }: TopicProgress,
  before: TopicProgress | undefined,
  { now, stuckMs }: Circumstances,
): TopicProgress['longWaits'] {
  const committed = moved(before, partitions);
  if (committed.length === 0) return longWaits;
  const since = Math.min(...committed.map(({ waitsSince }) => waitsSince ?? now));
  const last = longWaits.at(-1);
  if (now - since >= stuckMs / 2) {
    // The partitions of one outage may resume one after the other.
    const isSameWait = last !== undefined && since < last.endedAt;
    return isSameWait ? longWaits : [...longWaits.slice(-1), { ms: now - since, endedAt: now }];
  }
  const worksSteadily = last !== undefined && now - last.endedAt > Math.max(stuckMs, last.ms / 4);
  return worksSteadily ? [] : longWaits;
}

/** How long events may wait for a commit. Two waits of very different lengths are outages, and no rhythm. */
function patienceMsOf(longWaits: TopicProgress['longWaits'], stuckMs: number): number {
  const [shorter, longer] = longWaits.map(({ ms }) => ms).sort((one, other) => one - other);
  return longer !== undefined && longer <= 2 * shorter! ? Math.max(stuckMs, 2 * longer) : stuckMs;
}

/** The present sums of a group's partitions. */
export const pointOf = ({ partitions }: Pick<TopicProgress, 'partitions'>, at: number): Point => ({
  at,
  lag: partitions.reduce((sum, { lag }) => sum + lag, 0),
  end: partitions.reduce((sum, { range, hidden = 0 }) => sum + range.to + hidden, 0),
});

/** Adds a point, unless nothing has changed. One point from before the window stays as its baseline. */
function historyWith(history: readonly Point[], point: Point, windowMs: number): readonly Point[] {
  const last = history.at(-1);
  const isSame = last?.lag === point.lag && last.end === point.end;
  if (last !== undefined && (isSame || point.at - last.at < windowMs / POINTS)) return history;
  const baseline = history.findLastIndex(({ at }) => at <= point.at - windowMs);
  return [...history.slice(Math.max(0, baseline)), point];
}

/** Whether a group has yet to commit events that were there at an earlier point. */
export const lagsBehind = (present: Point, earlier: Point): boolean =>
  present.end - present.lag < earlier.end;

/**
 * Whether a service has yet to make its first commit, in a topic that has events. Kafka does not tell
 * whether it has begun after them, or hangs at one.
 */
export const owesFirstCommit = (progress: TopicProgress): boolean =>
  progress.wasActive &&
  !progress.isTemporary &&
  progress.memberIds !== undefined &&
  progress.partitions.some(({ mayBeEarlier, lag }) => mayBeEarlier || lag > 0);

/** The one rule of a group's state. @param progress the result of `follow`, with its samples */
export function assess(
  progress: TopicProgress,
  stored: TopicProgress | undefined,
  circumstances: Circumstances,
): TopicProgress {
  const { now, stuckMs, watchedSince } = circumstances;
  const before = stored?.topicId === progress.topicId ? stored : undefined;
  const longWaits = longWaitsOf(progress, before, circumstances);
  const patienceMs = patienceMsOf(longWaits, stuckMs);
  const { wasActive } = progress;
  const partitions = progress.partitions.map((seen): PartitionProgress => {
    const atRest = { waitsSince: null, isStopped: false, goal: undefined };
    const hasHandledLast = progress.commitsOwnOffsets && seen.commit === seen.range.to - 1;
    const isAtEnd = hasNoEvent(seen) || hasHandledLast;
    const each = isAtEnd ? { ...seen, lag: seen.hidden ?? 0 } : seen;
    // The wait of a group that comes to life, or leaves its queue, begins only then.
    if ((isAtEnd && each.lag === 0) || !wasActive || each.isQueued) return { ...each, ...atRest };
    if (each.unreadSince !== undefined) return each;
    const waitedMs = now - Math.max(each.waitsSince ?? now, watchedSince);
    return { ...each, isStopped: each.isStopped || waitedMs >= patienceMs };
  });
  // The lag from a standstill says nothing about the speed after it.
  const hasResumed = moved(before, partitions).some(({ isStopped }) => isStopped);
  const point = pointOf({ partitions }, now);
  const last = progress.history.at(-1);
  // Somebody has moved its offsets back, to replay events.
  const isRewound = last !== undefined && point.end - point.lag < last.end - last.lag;
  const hasLeftQueue = before !== undefined && hasQueue(before) && !hasQueue(progress);
  const beginsAnew = hasResumed || isRewound || hasLeftQueue || wasActive !== before?.wasActive;
  const windowMs = 2 * patienceMs;
  const history = historyWith(beginsAnew ? [] : progress.history, point, windowMs);
  const next = { ...progress, longWaits, partitions, history };
  // Without its members, only a new commit shows that a group reads the topic.
  const idle = {
    state: progress.members === null ? 'unknown' : 'inactive',
    losesAt: null,
  } as const;
  const { state, losesAt } = wasActive ? verdictOf(next, windowMs, circumstances) : idle;
  const peakLag = isTrouble(state) ? Math.max(progress.peakLag ?? 0, point.lag) : undefined;
  const since = state === progress.state ? progress.since : now;
  return { ...next, state, losesAt, peakLag, since };
}

const hasQueue = ({ partitions }: TopicProgress): boolean =>
  partitions.some(({ isQueued }) => isQueued);

function verdictOf(
  progress: TopicProgress,
  windowMs: number,
  circumstances: Circumstances,
): Pick<TopicProgress, 'state' | 'losesAt'> {
  const { now, stuckMs, watchedSince } = circumstances;
  const stopped = progress.partitions.filter((each) => each.isStopped || keepsRewinding(each));
  const isStopped = stopped.length > 0;
  const present = pointOf(progress, now);
  const baseline = progress.history.findLast(({ at }) => at <= now - windowMs);
  const wasInTrouble = isTrouble(progress.state);
  const mayJudge = baseline !== undefined && (wasInTrouble || now - watchedSince >= windowMs);
  // One slow partition among many hardly shows in the sums.
  const hasLatePartition = progress.partitions.some(
    ({ goal }) => goal !== undefined && Math.max(now - goal.at, goal.lastTookMs) >= windowMs,
  );
  // A retry holds a commit while the queue goes on, so then the sums say nothing.
  const isLate =
    mayJudge && (hasLatePartition || (!hasQueue(progress) && lagsBehind(present, baseline)));
  // An alarm ends only once the lag has clearly fallen, so that it does not flap.
  const catchesUp =
    !isLate || present.lag < Math.min(baseline.lag, 0.9 * (progress.peakLag ?? Infinity));
  const losesAt = isStopped || !catchesUp ? nearLossOf(progress, circumstances) : null;
  if (losesAt !== null) return { state: 'expiring', losesAt };
  // A consumer that crashes and restarts is often without members for a moment.
  const lacksMembers =
    isDeserted(progress, now, stuckMs) || stopped.every(({ isUnassigned }) => isUnassigned);
  if (isStopped) return { state: lacksMembers ? 'no-members' : 'stuck', losesAt };
  const fallsBehind = !catchesUp && (wasInTrouble || present.lag > baseline.lag);
  if (fallsBehind) return { state: 'falling-behind', losesAt };
  return { state: owesFirstCommit(progress) ? 'unknown' : 'healthy', losesAt };
}

/** Whether a group has had no member in a topic for longer than a restart takes. */
export const isDeserted = ({ emptySince }: TopicProgress, now: number, stuckMs: number): boolean =>
  now - (emptySince ?? now) >= stuckMs / 2;

/** When retention deletes a waiting event that has used half of its time, as for subscriptions. */
function nearLossOf(progress: TopicProgress, { retention, now }: Circumstances): number | null {
  const times = progress.partitions.flatMap((each) => {
    const hasLost = each.isStopped && each.commit !== null && each.commit < each.range.from;
    if (hasLost) return [Math.min(progress.losesAt ?? now, now)];
    const life = each.isQueued || each.lag === 0 ? undefined : lifeOf(each, retention, now);
    return life !== undefined && now >= (life.at + life.losesAt) / 2 ? [life.losesAt] : [];
  });
  return times.length === 0 ? null : Math.round(Math.min(...times));
}
