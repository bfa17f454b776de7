/** The part of a queue's job list that is known only in the memory of a partition's owner. Pure. */
import type { StoredRun } from '#engine/core/checkpoint.js';
import { spans, type StoredOverflow } from '#engine/core/overflow/overflow-range.js';
import type { DebugInfo } from '#model/deliveries/delivery-shapes.js';
import type { DeliveryStatus } from '#model/deliveries/delivery-status.js';
import type { ListQuestion } from '#model/deliveries/lease-shapes.js';
import type { UnfinishedState } from '#model/deliveries/public-state.js';
import { recordTime } from '#model/events/record-time.js';
import type { LeasingLane } from './leasing-lane.js';
import type { LiveStatus } from './live-status.js';
import { ofQueue, type QueueDelivery } from './queue-delivery.js';

/** The most offsets in the `others` of all partitions together. They must fit into one reply. */
const MOST_OTHERS = 80_000;

/** A job whose state is known from memory or from its row in `pending_records`. */
export interface KnownJob {
  readonly topicId: string;
  readonly offset: number;
  readonly rowHasRecord: boolean;
  readonly debug?: DebugInfo | null;
  /** Set only for a job that is in memory. */
  readonly live?: LiveStatus;
  /** Set only for a dead letter, from its row. */
  readonly letter?: (Required<Pick<DeliveryStatus, 'deadLetterId' | 'error'>> & StoredRun) | null;
}

/** An owner's answer about one partition. */
export interface LaneListing {
  readonly partition: number;
  /** The first jobs in the wanted state, by ascending offset. */
  readonly known: readonly KnownJob[];
  /**
   * Offsets to leave out: their jobs are in other states, although a row or the log could make them
   * look as if they were in the wanted one.
   */
  readonly others: readonly number[];
  /**
   * For `completed`, the log is read backwards from this offset. For `waiting`, this is the first
   * offset that the lane has not read.
   */
  readonly edge: number;
  readonly overflow?: StoredOverflow;
}

/**
 * The status that users see for a job in memory, in a job list or when they look it up.
 * @param state according to `LeasingLane.stateOf`
 */
export function liveStatusOf(delivery: QueueDelivery, state: UnfinishedState): LiveStatus {
  const { due, lease } = delivery;
  const attempts = delivery.attempts + (state === 'running' ? 1 : 0);
  const startedAt = recordTime(delivery.startOf(attempts) ?? -1);
  const status = { state, isTracked: true, attempts, startedAt } as const;
  if (state === 'waiting')
    return { ...status, reason: delivery.state === 'blocked' ? 'ordering' : undefined };
  const reason = state === 'running' && lease?.cancelled ? 'cancelling' : undefined;
  return { ...status, reason, until: recordTime(due ?? -1) };
}

function knownOf(delivery: QueueDelivery, state: UnfinishedState): KnownJob {
  const { topicId, offset, rowHasRecord, lease, endedLease } = delivery;
  const debug = { worker: (lease ?? endedLease?.id)?.worker };
  return { topicId, offset, rowHasRecord, debug, live: liveStatusOf(delivery, state) };
}

/**
 * Lowers `edge` past the offsets directly below it that cannot be completed jobs: unfinished jobs,
 * and overflow ranges (jobs that a limit has left in the log) in which every offset still waits.
 * The list of completed jobs reads the log backwards from `edge`, and so need not read these.
 */
function passUnfinished(edge: number, descending: readonly number[], overflow?: StoredOverflow) {
  const full = overflow?.all.filter(
    (each) =>
      each.count >= each.until - each.from && !overflow.except.some((at) => spans(each, at)),
  );
  for (let at = 0; ;) {
    for (; at < descending.length && descending[at]! >= edge - 1; at += 1)
      edge = Math.min(edge, descending[at]!);
    const overflowRange = full?.find((each) => spans(each, edge - 1));
    if (overflowRange === undefined) return edge;
    edge = overflowRange.from;
  }
}

/** Lists a lane's jobs in one state. It assigns states in the same way as the queue's counts. */
export function listLane(
  { lane, unreadFrom }: { readonly lane: LeasingLane; readonly unreadFrom: number },
  partition: number,
  { state, after, count }: ListQuestion,
  now: number,
): LaneListing {
  const last = after[partition] ?? -1;
  const wanted: QueueDelivery[] = [];
  let others: number[] = [];
  for (const [delivery, own] of lane.states.all(now)) {
    const { offset, rowState } = delivery;
    if (state === 'completed') others.push(offset);
    else if (offset <= last) continue;
    else if (own === state) wanted.push(ofQueue(delivery));
    else if (rowState !== 'none' || offset >= unreadFrom) others.push(offset);
  }
  const overflow =
    state === 'waiting' || state === 'completed' ? lane.overflow.toStored() : undefined;
  let edge = unreadFrom;
  if (state === 'completed') {
    // A lane that switched to catch-up reading has dropped its waiting jobs from memory. Only its
    // position still knows that they are unfinished.
    const { until, except } = lane.position.settledOffsets();
    others = [...new Set([...others.filter((offset) => offset < until), ...except])];
    others.sort((one, other) => other - one);
    edge = passUnfinished(Math.min(last, until), others, overflow);
    others = others.filter((offset) => offset < edge);
  } else others = others.concat(lane.states.staleRows);
  wanted.sort((one, other) => one.offset - other.offset);
  const known = wanted.slice(0, count).map((each) => knownOf(each, lane.states.of(each, now)!));
  return {
    partition,
    known,
    others: others.slice(0, MOST_OTHERS / after.length),
    edge,
    overflow,
  };
}
