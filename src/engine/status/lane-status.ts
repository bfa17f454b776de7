import {
  briefError,
  isBeforeStart,
  passedStatus,
  type StatusRow,
} from '#kits/subscriptions/domain/delivery-status.js';
import { rematchOffset } from '#kits/subscriptions/domain/subscription-matcher.js';
import { parseKeepingDigits } from '#lib/json/long-numbers.js';
import type { AttemptFault, BehindReason } from '#model/deliveries/delivery-shapes.js';
import type { DeliveryStatus, EventPosition } from '#model/deliveries/delivery-status.js';
import type { LimitSetting } from '#model/deliveries/limit-stats.js';
import { recordTime } from '#model/events/record-time.js';
import type { FlowSettings } from '#model/subscriptions/flow-settings.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { EarlyCause, LeaseId, StoredRun } from '../core/checkpoint.js';
import { isIn } from '../core/stored-states.js';
import type { DeliveryPolicy } from '../runtime/ports.js';
import { nextAttemptOf, type ScheduledRecord, type SchedulingPolicy } from './next-attempt.js';

/** A pending record of the event in question. */
export interface EventPendingRecord extends ScheduledRecord, Omit<StoredRun, 'attempts'> {
  readonly id: string;
  readonly error: AttemptFault | null;
  /** Whether the record is from before a seek that delivers the event again. */
  readonly isSetAside: boolean;
  readonly isLeased: boolean;
  readonly lease?: LeaseId | null;
  /** If a webhook's request is still in flight: when it began, in Unix milliseconds. */
  readonly sentAt?: number | null;
  readonly progress?: string | null;
  readonly waitsForOffset: number | null;
}

/** What the delivery tables contain about an event and a subscription. */
export interface LaneStatusRow extends StatusRow {
  /** The offset of a seek that the partition's owner has not carried out yet. */
  readonly requestedSeek: number | null;
  /**
   * The lane's overflow ranges in packed form, if they begin at or before the event. They hold the
   * events of a limited tenant or key that still wait in the log.
   */
  readonly overflow?: string | null;
  /**
   * The subscription's progress in the event's partition. Null if no owner has read the partition
   * for the subscription yet.
   */
  readonly lane: {
    /** The lane's own position during catch-up reading, otherwise the partition's floor. */
    readonly offset: number;
    readonly reason: BehindReason | null;
    readonly filterRevision: number;
    readonly leaderEpoch: number;
    /** Whether the event is among the settled ones beyond `offset`. */
    readonly hasSettled: boolean;
  } | null;
  readonly earlyEnd?: EarlyCause | null;
  /** Unix milliseconds. */
  readonly cancelledAt?: number | null;
  /**
   * The result of the event's newest ack or, if `failed` is set, its last error. It is missing once
   * it has expired.
   */
  readonly result?: Readonly<
    {
      json: string | null;
      error: string | null;
      failed: boolean;
      progress?: string | null;
    } & StoredRun
  > | null;
  /** The limit that the event was waiting for when the partition's owner last reported. */
  readonly awaitedLimit?: LimitSetting | null;
  /** Newest first. */
  readonly pending: readonly EventPendingRecord[];
}

/** Names the event, the subscription and the time for which `laneStatus` finds the status. */
export interface LaneQuestion {
  readonly subscription: SubscriptionState;
  readonly policy: SchedulingPolicy &
    FlowSettings &
    Partial<Pick<DeliveryPolicy, 'ordered' | 'allowsUniqueJobs'>>;
  readonly position: EventPosition;
  /** Whether the event waits in an overflow range. Default: no. */
  readonly isInOverflow?: boolean;
  /** Unix milliseconds. */
  readonly now: number;
}

/**
 * An event's delivery status in a webhook or a queue. A success leaves no row in Postgres, so it is
 * inferred: the lane's position is past the event, and nothing stored says that the event ended in
 * another way. Pure.
 */
export function laneStatus(question: LaneQuestion, row: LaneStatusRow): DeliveryStatus {
  const status = storedStatus(question, row);
  const waits = status.state === 'waiting' || status.state === 'retrying';
  if (!row.awaitedLimit || !waits || row.lane?.reason === 'breaker') return status;
  // An event that waits for a `perTenant` or `perKey` limit is already first in its key and due,
  // even if its pending record still names an earlier event or a due time.
  return { ...status, reason: row.awaitedLimit, waitsForOffset: undefined, until: undefined };
}

function storedStatus(question: LaneQuestion, row: LaneStatusRow): DeliveryStatus {
  const waiting = row.pending.find(({ state }) => isIn('undelivered', state));
  const dead = row.pending.find(({ state }) => state === 'dead');
  const error = (waiting ?? dead)?.error;
  const facts = { deadLetterId: dead?.id, error: error ? briefError(error) : undefined };
  if (waiting !== undefined) {
    const reason = row.lane?.reason === 'breaker' ? 'breaker' : undefined;
    const progress = parsed(waiting.progress);
    return {
      ...facts,
      isTracked: true,
      reason,
      progress,
      ...runOfRow({
        attempts: waiting.attempts + (waiting.isLeased ? 1 : 0),
        startedAt: waiting.startedAt,
      }),
      ...waitingStatus(question, waiting),
    };
  }
  if (dead?.isSetAside === false)
    return {
      ...facts,
      state: 'dead',
      isTracked: true,
      progress: parsed(dead.progress),
      ...runOfRow(dead),
    };
  const status = { ...facts, ...offsetStatus(question, row) };
  if (status.reason === 'removed' && row.result?.failed)
    return { ...status, error: parsed(row.result.json) as DeliveryStatus['error'] };
  if (status.state !== 'completed' || !row.result || row.result.failed) return status;
  const { json, error: resultError } = row.result;
  const kept = resultError === null ? ({ resultKept: true } as const) : { resultError };
  const progress = parsed(row.result.progress);
  return { ...status, progress, result: parsed(json), ...kept, ...runOf(row.result) };
}

const runOf = ({ attempts, startedAt, finishedAt }: StoredRun) => ({
  attempts: attempts ?? undefined,
  startedAt: recordTime(startedAt ?? -1),
  finishedAt: recordTime(finishedAt ?? -1),
});

/**
 * The attempts and times that an event's status shows, from its pending record. That stores only
 * the start of the first attempt, so `startedAt` is left out unless there was exactly one.
 */
export const runOfRow = (row: StoredRun) =>
  runOf(row.attempts === 1 ? row : { ...row, startedAt: null });

const parsed = (json: string | null | undefined): unknown =>
  json ? parseKeepingDigits(json) : undefined;

function waitingStatus({ policy, now }: LaneQuestion, waiting: EventPendingRecord): DeliveryStatus {
  const { sentAt, attempts } = waiting;
  if (sentAt)
    return {
      state: 'running',
      reason: undefined,
      attempts: attempts + 1,
      startedAt: new Date(sentAt).toISOString(),
    };
  // A `queued` row does not always wait for its key. Ready events are also stored that way while
  // their lane has an overflow range, and so is a job that has superseded a unique job.
  const isUnordered = policy.allowsUniqueJobs && !policy.ordered;
  const isFree =
    waiting.waitsForOffset === null && (policy.perTenant ?? policy.perKey ?? isUnordered);
  if (waiting.state === 'queued' && !isFree)
    return {
      state: 'waiting',
      reason: 'ordering',
      waitsForOffset: waiting.waitsForOffset ?? undefined,
    };
  const until = nextAttemptOf(policy, waiting);
  if (until === null) return { state: 'waiting' };
  if (waiting.isLeased)
    return { state: 'running', reason: waiting.lease?.cancelled && 'cancelling', until };
  // Only queues set `keepsDueTimes`. After its backoff, a job waits for a worker like any other, so
  // it shows as `waiting` and not as `retrying`. Lists and counts of jobs follow the same rule.
  if (policy.keepsDueTimes && Date.parse(until) <= now) return { state: 'waiting' };
  const hasFailed = waiting.attempts > 0 || (policy.keepsDueTimes && waiting.error);
  if (hasFailed || waiting.backoff !== null) return { state: 'retrying', until };
  return Date.parse(until) > now ? { state: 'delayed', until } : { state: 'waiting' };
}

const holdsByReason: Partial<Record<BehindReason, DeliveryStatus['reason']>> = {
  breaker: 'breaker',
  full: 'backlog',
};

function offsetStatus(question: LaneQuestion, row: LaneStatusRow): DeliveryStatus {
  const { subscription, position } = question;
  const { lane, requestedSeek } = row;
  const reason = lane?.reason ? holdsByReason[lane.reason] : undefined;
  // Events from the offset of a requested seek on will be delivered again, so they wait even
  // before the seek is carried out. Earlier ones do not show as skipped yet, because a running
  // attempt may still succeed.
  if (position.offset >= (requestedSeek ?? Infinity)) return { state: 'waiting', reason };
  if (row.earlyEnd === 'cancelled')
    return { state: 'cancelled', finishedAt: recordTime(row.cancelledAt ?? -1) };
  if (row.earlyEnd != null)
    return { state: 'skipped', reason: 'superseded', supersededByOffset: row.earlyEnd };
  if (isBeforeStart(subscription, position, row)) return { state: 'skipped' };
  if (question.isInOverflow) return { state: 'waiting', reason: reason ?? 'backlog' };
  if (lane === null || !hasPassed(question, lane, row)) return { state: 'waiting', reason };
  const { filterRevision, leaderEpoch } = lane;
  const success = { state: 'completed', seen: { filterRevision, leaderEpoch } } as const;
  const status = passedStatus(row, success);
  // Only an ack stores a result without `failed`, so such a result proves a success.
  return status.state === 'unknown' && row.result?.failed === false ? success : status;
}

function hasPassed(
  { subscription, position: { topicId, partition, offset } }: LaneQuestion,
  lane: NonNullable<LaneStatusRow['lane']>,
  { pending }: LaneStatusRow,
): boolean {
  if (pending.some(({ state, isSetAside }) => state === 'done' && !isSetAside)) return true;
  const next = lane.hasSettled ? offset + 1 : lane.offset;
  return offset < rematchOffset(subscription, partition, { ...lane, topicId, offset: next });
}
