/**
 * What Millrace learns about a consumer over several samples. One sample cannot tell a look with a
 * console consumer from a service that has gone, or a harmless lag of 1 from a bad record. Pure.
 */
import type { TopicReading } from './topic-reading.js';

/** How often something has happened, without a long pause between. */
export interface Streak {
  readonly count: number;
  /** When it ends unless it happens again, in Unix milliseconds. */
  readonly endsAt: number;
}

/** A group's habits in one topic. Each is missing until Millrace has seen it. */
export interface Habits {
  /** Whether it is not meant to last. Undefined: Millrace has seen no member yet. */
  readonly isTemporary?: boolean;
  /** Whether it commits the offset of the record that it has handled, instead of the next one. */
  readonly commitsOwnOffsets?: true;
  /** Until then: the partitions with a commit that was one short of the end. */
  readonly oneShortIn?: readonly number[];
  /** Only while the group has no commit at all: its members, and how often all were replaced. */
  readonly memberIds?: readonly string[];
  readonly restarts?: Streak;
}

/** The part of the last sample that habits build on. */
interface Known extends Habits {
  readonly emptySince: number | null;
  readonly partitions: readonly { readonly partition: number; readonly commit: number | null }[];
}

/** Fewer can be a few deployments in a row. */
const CRASH_LOOP_RESTARTS = 5;
/** kafkajs restarts within about half a minute, and a sample may see that late. */
const MIN_RESTART_PAUSE_MS = 90_000;
/** Kubernetes waits up to five minutes between starts, and that must not end an alarm. */
const CRASH_LOOP_PAUSE_MS = 450_000;
/** So many partitions are hardly all stuck on their newest records. */
const ALL_ONE_SHORT = 3;
const MAX_MEMBER_IDS = 50;

/** The client ids of Kafka's own tools. Their groups have such names too, unless the user gives one. */
const TOOL = /^(console-(share-)?consumer|perf-consumer)(-|$)/;
/** A UUID, a time in milliseconds, or 16 hexadecimal digits: each start makes a new group. */
const RANDOM_ID = /[\da-f]{8}(-[\da-f]{4}){3}-|\d{13}|[\da-f]{16}/i;

/** Counts one more if it has happened, and ends after a pause of `pauseMs`. */
export function streakAfter(
  before: Streak | undefined,
  hasHappened: boolean,
  now: number,
  pauseMs: number,
): Streak | undefined {
  const running = before && now < before.endsAt ? before : undefined;
  return hasHappened ? { count: (running?.count ?? 0) + 1, endsAt: now + pauseMs } : running;
}

/** Whether a group without commits starts again and again. */
export const keepsRestarting = ({ restarts }: Habits): boolean =>
  (restarts?.count ?? 0) >= CRASH_LOOP_RESTARTS;

function isTemporary(before: Known | undefined, { group, queues }: TopicReading) {
  // A service must confirm that a random id is stable before it gets queues.
  if (queues.length > 0) return false;
  if (TOOL.test(group.id)) return true;
  const members = group.members ?? [];
  if (RANDOM_ID.test(group.id)) {
    // Nobody returns to an id that was made for one run.
    const hasReturned = members.length > 0 && Boolean(before?.emptySince);
    return (before?.isTemporary ?? true) && !hasReturned;
  }
  if (members.length === 0) return before?.isTemporary;
  // A look into a service's group with a tool does not make that group temporary.
  return (before?.isTemporary ?? true) && members.every(({ clientId }) => TOOL.test(clientId));
}

/** One commit that is one short of the end may just as well be a consumer that fails on the newest record. */
function ownOffsetsOf(
  before: Known | undefined,
  { group, topic, ends }: TopicReading,
): Pick<Habits, 'commitsOwnOffsets' | 'oneShortIn'> {
  const known = new Map(before?.partitions.map(({ partition, commit }) => [partition, commit]));
  const commits = (group.commits ?? [])
    .filter((each) => each.topic === topic && each.offset !== null)
    .map(({ partition, offset }) => ({
      partition,
      isNew: offset !== known.get(partition),
      distance: (ends.offsets.get(partition) ?? Infinity) - offset!,
    }));
  if (commits.some(({ isNew, distance }) => isNew && distance === 0))
    return { commitsOwnOffsets: undefined, oneShortIn: undefined };
  const earlier = before?.oneShortIn ?? [];
  const added = commits.flatMap((each) =>
    each.isNew && each.distance === 1 ? each.partition : [],
  );
  const isHabit =
    before?.commitsOwnOffsets ||
    added.some((partition) => earlier.includes(partition)) ||
    (commits.length >= ALL_ONE_SHORT && commits.every(({ distance }) => distance === 1));
  return isHabit
    ? { commitsOwnOffsets: true, oneShortIn: undefined }
    : { commitsOwnOffsets: undefined, oneShortIn: [...earlier, ...added] };
}

/** A consumer that crashes on its first record leaves no commit, but joins under ever new ids. */
function restartsOf(
  before: Known | undefined,
  { group, now }: TopicReading,
  stuckMs: number,
): Pick<Habits, 'memberIds' | 'restarts'> {
  if (group.commits?.length) return { memberIds: undefined, restarts: undefined };
  const [ids, former] = [(group.members ?? []).map(({ id }) => id), before?.memberIds];
  // A rolling deployment counts once, when the last former member has gone.
  const areAllNew = ids.length > 0 && !former?.some((id) => ids.includes(id));
  const least = before && keepsRestarting(before) ? CRASH_LOOP_PAUSE_MS : MIN_RESTART_PAUSE_MS;
  const pauseMs = Math.max(least, 1.5 * stuckMs);
  return {
    memberIds: areAllNew ? ids.slice(0, MAX_MEMBER_IDS) : former,
    restarts: streakAfter(before?.restarts, areAllNew && Boolean(former), now, pauseMs),
  };
}

/** The habits after one more sample. @param stuckMs how long events may wait for a commit */
export const habitsOf = (
  before: Known | undefined,
  reading: TopicReading,
  stuckMs: number,
): Habits => ({
  isTemporary: isTemporary(before, reading),
  ...ownOffsetsOf(before, reading),
  ...restartsOf(before, reading, stuckMs),
});
