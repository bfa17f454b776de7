/** Counts and lists the jobs of a queue, without leasing them. */
import type { PartitionName } from '#engine/core/checkpoint.js';
import type { Delivery } from '#engine/core/delivery.js';
import type { PendingBudget } from '#engine/core/lane/pending-budget.js';
import { isUnique } from '#engine/core/order-key.js';
import type { DelayedCounts } from '#engine/runtime/ports.js';
import { ReadEvent } from '#engine/runtime/read-event.js';
import { RecordMissing, type RecordLoader } from '#engine/runtime/record-loader.js';
import type { SubscriberServices } from '#engine/runtime/subscriber.js';
import { limitWaitsOf } from '#engine/status/limit-waits.js';
import { waitAtMost } from '#lib/async/wait.js';
import type { JobPosition, ListQuestion, QueueCounts } from '#model/deliveries/lease-shapes.js';
import { countJobs, isBlocked, noJobCounts } from '../core/job-counts.js';
import { listLane, liveStatusOf, type LaneListing } from '../core/lane-listing.js';
import type { LiveStatus } from '../core/live-status.js';
import type { QueueFacts } from '../core/queue-hold.js';
import type { LaneLeases } from './lane-leases.js';
import type { OwnedQueue, QueueLanes } from './queue-lanes.js';

/**
 * Counts the unfinished jobs of a queue's lanes, one for each partition in this process.
 * @param isFull whether new jobs must wait, for `concurrency` or for the circuit breaker
 * @throws LogUnavailable, or an error of the store
 */
export async function countsOf(
  { lanes, budget, groups }: Omit<OwnedQueue, 'uid' | 'pump'>,
  records: RecordLoader,
  now: number,
  isFull: boolean,
  hasPriorities: boolean,
): Promise<QueueCounts> {
  const counts = noJobCounts();
  const unreadFrom: Record<number, number> = {};
  let allLimited = 0;
  const waitingWith = { high: 0, low: 0 };
  const stopped: number[] = [];
  const dueTimes: Promise<number>[] = [];
  for (const { owner, unreadFrom: offset } of lanes.sleepers) {
    unreadFrom[owner.name.partition] = offset;
    if (isFull || budget.exhausted) stopped.push(owner.name.partition);
  }
  for (const leases of lanes.awake.values()) {
    const { position, limits } = leases.lane;
    const { name } = leases.owned.owner;
    unreadFrom[name.partition] = leases.unreadFrom;
    // `hasNext` makes due jobs queue for `perTenant` and `perKey`, so that they count as limited.
    if (limits.isOn) leases.lane.hasNext(now);
    const { limited } = limitWaitsOf(leases.owned.lane);
    allLimited += limited;
    const room = { onlyScheduled: isFull, onlyStored: budget.exhausted, limits };
    const jobs = [...leases.lane.states.all(now)];
    const ofLane = countJobs(jobs, room);
    for (const state of Object.keys(counts) as (keyof typeof counts)[])
      counts[state] += ofLane[state];
    const { overflow } = leases.lane;
    const overflowing = overflow.count;
    for (const priority of hasPriorities ? (['high', 'low'] as const) : []) {
      const own = jobs.filter(([job, state]) => job.priority === priority && state === 'waiting');
      waitingWith[priority] += own.length + overflow.countOf(priority);
    }
    const limitedRanges = limited - limits.size;
    // Jobs in overflow ranges, which a limit has left in the log, all wait. They count as waiting
    // in order, unless they wait for that limit, or the limit has been removed.
    counts.waiting += overflowing;
    const free = limits.isOn ? 0 : overflowing - overflow.stopped;
    counts.waitingInOrder += overflowing - limitedRanges - free;
    if (!isFull) counts.available += free;
    const goesOn = position.followsLive || position.reason === 'member';
    const moves = ofLane.available + ofLane.running > 0 || goesOn;
    // Unread jobs that come after limited ones mostly wait for the same limits.
    if (
      isFull ||
      budget.exhausted ||
      limited + overflowing > overflow.stopped ||
      !(moves || leases.catchesUp)
    )
      stopped.push(name.partition);
    for (const delivery of ofLane.oldest) {
      const loading = eventOf(leases, delivery, records);
      // A unique job may have the due time of a job that it superseded. Its event does not show
      // that.
      if (isUnique(delivery.orderKey))
        dueTimes.push(Promise.resolve(Math.min(delivery.due || now, now)));
      dueTimes.push(loading.then((event) => (event ? leases.dueSince(event) : Infinity)));
    }
  }
  const oldestAt = Math.min(...(await Promise.all(dueTimes)));
  return {
    ...counts,
    ...(groups.isOn && { limited: allLimited }),
    ...(hasPriorities && waitingWith),
    unreadFrom,
    stopped,
    oldestAt: oldestAt === Infinity ? null : oldestAt,
  };
}

/**
 * Adds to a queue's counts the jobs that were evicted from memory, and exist only as `deferred` rows
 * in Postgres.
 */
export function withDelayedRows(
  counts: QueueCounts,
  { due, notDue, blocked, retrying, high = 0, low = 0 }: DelayedCounts,
): QueueCounts {
  return {
    ...counts,
    waiting: counts.waiting + due + blocked,
    ...(counts.high !== undefined && { high: counts.high + high, low: counts.low! + low }),
    limited: counts.limited && counts.limited + due,
    delayed: counts.delayed + notDue - retrying,
    retrying: counts.retrying + retrying,
    waitingInOrder: counts.waitingInOrder + blocked,
    // Due rows stay in Postgres while their tenant or key has many jobs that wait for a limit.
    available: counts.available + (counts.limited ? 0 : due),
  };
}

/**
 * What each lane knows in memory for a user's job list. A sleeping lane, which is idle and not in
 * memory, lists no jobs.
 */
export const listingsOf = (
  { awake, sleepers }: QueueLanes,
  question: ListQuestion,
  now: number,
): LaneListing[] => [
  ...Array.from(awake, ([partition, leases]) => listLane(leases, partition, question, now)),
  ...sleepers.map(({ owner, unreadFrom: edge }) => ({
    ...owner.name,
    edge,
    known: [],
    others: [],
  })),
];

const READ_NEW_JOBS_MS = 300;
const STORE_ROWS_MS = 500;

/**
 * Looks up the current status of each job in memory, which is newer than the one in Postgres. The
 * entry is null for a job that is not in memory.
 */
export async function locate(
  { awake }: QueueLanes,
  jobs: readonly JobPosition[],
  reading: { readToEnd(): Promise<void> },
  services: Pick<SubscriberServices, 'save'>,
): Promise<(LiveStatus | null)[]> {
  // The delay of a new job is unknown until its lane has read it.
  if (jobs.some(({ partition, offset }) => offset >= (awake.get(partition)?.unreadFrom ?? 0)))
    await waitAtMost(READ_NEW_JOBS_MS, reading.readToEnd());
  const unstored = new Set<PartitionName>();
  const statuses = jobs.map((job) => {
    const leases = awake.get(job.partition);
    const delivery = leases?.lane.find(job);
    const state = delivery && leases!.lane.states.of(delivery, leases!.moment.now);
    if (!state) return null;
    const status = liveStatusOf(delivery, state);
    const isPaused = status.state === 'delayed' || status.state === 'retrying';
    if (!isPaused || delivery.rowState === 'stored') return status;
    leases!.lane.storeWaiting(delivery);
    leases!.owned.progressed();
    unstored.add(leases!.owned.owner.name);
    return status;
  });
  // Whoever sees such a job may retry it next, and a retry finds a job only by its row.
  if (unstored.size > 0) await waitAtMost(STORE_ROWS_MS, services.save([...unstored]));
  return statuses;
}

/**
 * Yields the ready jobs' events for a peek, without leasing them: the first of each partition, then
 * the second, and so on.
 * @throws LogUnavailable, RegistryUnavailable, or an error of the store
 */
export async function* readyEventsOf(
  lanes: readonly LaneLeases[],
  records: RecordLoader,
  now: number,
): AsyncGenerator<ReadEvent> {
  const ready = lanes.flatMap((leases) =>
    [...leases.lane.states.all(now)]
      .flatMap(([delivery, state]) =>
        state === 'waiting' && !isBlocked(delivery) ? [delivery] : [],
      )
      .sort((one, other) => one.offset - other.offset)
      .map((delivery, rank) => ({ leases, delivery, rank })),
  );
  for (const { leases, delivery } of ready.sort((one, other) => one.rank - other.rank)) {
    // Kafka may have erased the event since the lane has read it.
    const event = await eventOf(leases, delivery, records, delivery.hasCachedRecord);
    if (event !== undefined) yield await leases.owned.decoding.of(event, delivery);
  }
}

/**
 * Returns a delivery's event without decoding it, because counts need no schema.
 * @returns undefined if the log no longer has the event. The job's next attempt records that gap.
 */
async function eventOf(
  { owned }: LaneLeases,
  delivery: Delivery,
  records: RecordLoader,
  readsAgain = false,
): Promise<ReadEvent | undefined> {
  const { topicId, offset } = delivery;
  try {
    const record =
      (readsAgain ? undefined : delivery.record) ?? (await records.read(owned, delivery));
    return ReadEvent.at(record, { ...owned.owner.name, topicId, offset });
  } catch (error) {
    if (error instanceof RecordMissing) return undefined;
    throw error;
  }
}

type LaneFacts = Omit<
  QueueFacts,
  'concurrency' | 'running' | 'isBreakerOpen' | 'isAtPart' | 'unmet' | 'storage'
>;

/** Facts about a queue's lanes that help to explain why it hands out nothing. */
export function laneFactsOf(
  { awake, sleepers }: QueueLanes,
  budget: PendingBudget,
  now: number,
): LaneFacts {
  // Where a consumer group reads Kafka itself, the jobs that are left in a lane hold up nobody.
  const lanes = [...awake.values()].filter(({ lane }) => lane.queue.isAsked());
  const sleepsBehind = sleepers.some(({ owner, unreadFrom }) => unreadFrom < owner.liveOffset);
  const unread = lanes.filter(({ owned: { lane, owner } }) =>
    lane.position.isBefore(owner.liveOffset),
  );
  const isBusy = ({ lane }: LaneLeases): boolean => lane.wantsMore || lane.isInterrupted;
  const cannotRead = unread.length > 0 && !unread.some(isBusy) && !sleepsBehind;
  // While no more pending records may be added, jobs in overflow ranges are not read. They are then
  // waiting without being ready.
  const hasWaiting = ({ lane }: LaneLeases): boolean =>
    lane.hasReady(now) || (budget.exhausted && !lane.overflow.isEmpty);
  for (const { lane } of lanes) lane.advance(now);
  return {
    hasWaiting: sleepsBehind || unread.length > 0 || lanes.some(hasWaiting),
    cannotRead,
    cannotDebounce: unread.some(({ lane }) => lane.cannotDebounce),
    hasLimited: lanes.some(({ lane }) => lane.limits.size > 0),
    waitsForRegistry: lanes.some(({ owned }) => owned.decoding.isWaiting),
    // Jobs that are not due matter only if they keep the queue from reading others.
    hasBlocked: lanes.some(({ lane }) => lane.states.hasBlocked(cannotRead ? Infinity : now)),
    hasFullRows: budget.exhausted,
  };
}
