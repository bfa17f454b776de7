/** Sums up which jobs a queue has finished, from what it has stored. Pure. */
import type { QueuePosition } from '#model/subscriptions/positions.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';

/** A position must fit into a state record. */
export const MOST_UNFINISHED = 5_000;

/** The stored state of one partition of a queue. */
export interface StoredLane {
  readonly partition: number;
  readonly topicId: string;
  /** Every earlier job is finished or has a row. */
  readonly passed: number;
  /** Whether `passed` is the partition's floor, which others may hold before the queue's start. */
  readonly followsFloor: boolean;
  /** From `passed` up to this offset, only the jobs in `unsettled` are unfinished without a row. */
  readonly settledUntil: number | null;
  readonly unsettled: readonly number[];
  readonly hasOverflow: boolean;
  /** The target of a seek that has yet to be carried out. */
  readonly sought: number | null;
  /** Rows of unfinished jobs, and those of finished ones from `passed` on. */
  readonly waiting: readonly number[];
  readonly ended: readonly number[];
}

/** @returns undefined if the unfinished jobs cannot be listed */
function finishedIn(lane: StoredLane, start: number) {
  if (lane.sought !== null) return { until: lane.sought, except: [] };
  const passed = Math.max(lane.passed, lane.followsFloor ? start : 0);
  const known = Math.max(passed, lane.settledUntil ?? 0);
  const until = Math.max(known, ...lane.ended.map((offset) => offset + 1));
  if (lane.hasOverflow || Math.max(until - known, lane.ended.length) > MOST_UNFINISHED)
    return undefined;
  const unread = Array.from({ length: until - known }, (_, at) => known + at);
  const open = new Set([...lane.unsettled.filter((offset) => offset >= passed), ...unread])
    .union(new Set(lane.waiting))
    .difference(new Set(lane.ended));
  const except = [...open].filter((offset) => offset < until).sort((one, other) => one - other);
  return { until, except };
}

/** @returns null if the unfinished jobs are too many to list */
export function positionOf(
  queue: Pick<SubscriptionState, 'kafkaTopicId' | 'start' | 'finished'>,
  lanes: readonly StoredLane[],
): QueuePosition | null {
  const kafkaTopicId = lanes[0]?.topicId ?? queue.kafkaTopicId;
  const isOriginal = kafkaTopicId === queue.kafkaTopicId;
  const [start, finished] = isOriginal ? [{ ...queue.start }, { ...queue.finished }] : [{}, {}];
  for (const lane of lanes) {
    const found = finishedIn(lane, start[lane.partition] ?? 0);
    if (found === undefined) return null;
    start[lane.partition] = found.except[0] ?? found.until;
    if (found.except.length > 0) finished[lane.partition] = found;
    else delete finished[lane.partition];
  }
  const unfinished = Object.values(finished).reduce((sum, { except }) => sum + except.length, 0);
  return unfinished > MOST_UNFINISHED ? null : { kafkaTopicId, start, finished };
}
