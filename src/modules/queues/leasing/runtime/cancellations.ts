import type { KeptRecord, PendingRecord } from '#engine/core/checkpoint.js';
import { topicIdOf } from '#engine/core/delivery.js';
import type { GroupedEvent } from '#engine/core/order-key.js';
import type { DelayedEvents } from '#engine/runtime/delayed-events.js';
import { RecordMissing } from '#engine/runtime/record-loader.js';
import type { SubscriberServices } from '#engine/runtime/subscriber.js';
import { batched } from '#lib/async/group-commit.js';
import type { Cancellation, CancelResult } from '#model/deliveries/lease-shapes.js';
import { faultOf } from '../core/failures.js';
import { ofQueue, type QueueDelivery } from '../core/queue-delivery.js';
import type { DeferredDuplicates } from './deferred-duplicates.js';
import { leasedJobs } from './describe-ends.js';
import type { LaneLeases } from './lane-leases.js';
import type { OwnedQueue } from './queue-lanes.js';
import type { ReadDemand } from './read-demand.js';

/**
 * A lane remembers each job that was cancelled before it was read, and every checkpoint goes through
 * these. A purge stops at this number, so that it cannot slow the process.
 */
const MOST_AHEAD = 50_000;

/** A rejection comes with the job's record, which the dead letter stores. */
interface Ending extends Cancellation {
  readonly record?: KeptRecord | undefined;
}

/** A job that may exist only as a `deferred` row. */
interface RowCancellation extends Cancellation {
  end(row: PendingRecord | undefined): void;
}

/**
 * Cancels a queue's jobs, wherever they wait: in memory, unread in the log, or in a `deferred` row.
 * It rejects them in the same way, once they are read.
 */
export class Cancellations {
  private readonly withRow = batched(async (jobs: readonly RowCancellation[]) => {
    await this.delayed.withRows(jobs, (job, row) => job.end(row));
    return [];
  });

  constructor(
    private readonly queue: OwnedQueue,
    private readonly delayed: DelayedEvents,
    private readonly reading: ReadDemand,
    private readonly duplicates: DeferredDuplicates,
    private readonly services: SubscriberServices,
  ) {}

  /** Cancels a job, and waits until that is saved. @throws an error of the store or the log */
  apply(job: Cancellation): Promise<CancelResult> {
    return this.queue.lanes.keepAwake(() => this.cancel(job));
  }

  /**
   * Cancels jobs of one partition one after the other, and waits until that is saved. It stops at
   * the first that fails, whose result the others then get too. So if the caller names the newest
   * first, neither a worker nor a crash finds a job whose predecessor is gone.
   * @throws an error of the store or the log
   */
  applyInOrder(jobs: readonly Cancellation[]): Promise<CancelResult[]> {
    return this.queue.lanes.keepAwake(() => this.cancelInOrder(jobs));
  }

  private async cancelInOrder(jobs: readonly Cancellation[]): Promise<CancelResult[]> {
    const first = jobs[0]!;
    this.queue.lanes.resume(first.partition);
    const leases = this.queue.lanes.wake(first.partition);
    if (leases === undefined) return jobs.map(() => 'elsewhere');
    const { lane } = leases;
    const prepared = await Promise.all(
      jobs.map(async (job) => {
        const event = await this.groupsOf(leases, job);
        await loadJobs(leases, job);
        return { ...job, event, end: await this.rowEnd(leases, job), seen: lane.find(job) };
      }),
    );
    const results: CancelResult[] = [];
    let failure: CancelResult | undefined;
    // Jobs in memory wait for their turn here too, or they would end before later ones with rows.
    await this.delayed.withRows(prepared, (job, row) => {
      if (failure) return;
      if (this.owns(leases, job))
        for (const copy of setAsideCopiesOf(leases, job)) cancelRead(leases, copy, job);
      let result = job.end(row);
      if (result === 'absent' && row === undefined && lane.find(job) === undefined) {
        result = cancelUnread(leases, job, job.event);
        // It may have left memory while its row was looked up. The caller lists it again.
        if (result === 'absent' && job.seen?.leased === 'never') result = 'not-saved';
      }
      if (result === 'cancelled' || result === 'absent') results.push(result);
      else failure = result;
    });
    leases.owned.deliveryEnded();
    this.queue.pump();
    if (!(await this.services.save([leases.owned.owner.name]))) return jobs.map(() => 'not-saved');
    if (!this.owns(leases, first)) return jobs.map(() => 'elsewhere');
    return jobs.map((_, at) => results[at] ?? failure ?? 'not-saved');
  }

  private async cancel(job: Ending): Promise<CancelResult> {
    // Let the partition's reader get to the event now, because it notices a truncation only of
    // offsets that it has read. After an unnoticed one, a new event could get the cancelled offset.
    this.queue.lanes.resume(job.partition);
    const { uniqueOrderKey, rejection } = job;
    // Read and merge a unique job's duplicates first. Otherwise one of them would run instead of
    // it.
    if (uniqueOrderKey !== undefined || rejection) await this.reading.readAll();
    const leases = this.queue.lanes.wake(job.partition);
    if (leases && uniqueOrderKey !== undefined)
      if (!(await this.duplicates.mergeKey(leases, uniqueOrderKey))) return 'not-saved';
    const event = leases && (await this.groupsOf(leases, job));
    if (leases) await loadJobs(leases, job);
    if (leases && rejection) job = { ...job, record: await this.recordOf(leases, job) };
    if (leases === undefined || !this.owns(leases, job)) return 'elsewhere';
    const ofCopies = setAsideCopiesOf(leases, job).map((copy) => cancelRead(leases, copy, job));
    // A successor has another record, so the caller names it in a rejection of its own.
    const delivery =
      leases.lane.find(job) ?? (rejection ? undefined : leases.lane.unique.successorOf(job));
    const direct = delivery ? cancelRead(leases, delivery, job) : cancelUnread(leases, job, event);
    leases.owned.deliveryEnded();
    const result = direct === 'absent' ? await this.cancelRow(leases, job) : direct;
    this.queue.pump();
    if (!(await this.services.save([leases.owned.owner.name]))) return 'not-saved';
    // If the lane was closed meanwhile, the checkpoint may not have stored the cancellation.
    if (!this.owns(leases, job)) return 'elsewhere';
    const isEnded = result === 'cancelled' || result === 'absent';
    const ofLeased = ofCopies.find((each) => each === 'cancelling' || each === 'running');
    return isEnded ? (ofLeased ?? result) : result;
  }

  /** Reads a job's record from its row, or else from the log. Returns undefined if neither has it. */
  private async recordOf({ owned }: LaneLeases, job: Cancellation) {
    for (const source of ['fromRow', 'fromLog'] as const)
      try {
        return await this.services.records[source](owned, job);
      } catch (error) {
        if (!(error instanceof RecordMissing)) throw error;
      }
    return undefined;
  }

  /**
   * Reads an event's tenant and key from the log if they are needed: to find it in an overflow
   * range (jobs that a limit has left in the log), or for the queue's `outcomeTopic`.
   */
  private async groupsOf(
    { lane, owned, policy }: LaneLeases,
    job: Cancellation,
  ): Promise<GroupedEvent | undefined> {
    const delivery = lane.find(job);
    if (lane.overflow.isOn ? delivery?.lease : delivery || !policy().hasOutcomes) return undefined;
    try {
      return (await this.services.records.fromLog(owned, job)).grouped;
    } catch (error) {
      if (error instanceof RecordMissing) return undefined;
      throw error;
    }
  }

  private owns(leases: LaneLeases, { partition, topicId }: Cancellation): boolean {
    const { mayDeliver, owner } = leases.owned;
    return (
      this.queue.lanes.awake.get(partition) === leases && mayDeliver && owner.topicId === topicId
    );
  }

  private async cancelRow(leases: LaneLeases, message: Ending): Promise<CancelResult> {
    let result: CancelResult = 'not-saved';
    const end = await this.rowEnd(leases, message);
    await this.withRow('', { ...message, end: (row) => (result = end(row)) });
    return result;
  }

  /** Returns a function that cancels a job in memory or in its row. Call that within `withRows`. */
  private async rowEnd(leases: LaneLeases, message: Ending) {
    const job = leases.policy().hasOutcomes ? await leases.results.jobInRow(message) : undefined;
    return (row: PendingRecord | undefined): CancelResult => {
      if (!this.owns(leases, message)) return 'elsewhere';
      const { lane, owned } = leases;
      // A job that is spared must stay in its row. In memory, it could pass an earlier one of its key.
      if (message.rejection && !message.record) return 'absent';
      if (row && !hasRunSince(row, message)) lane.recall(row, this.services.clock.monotonicMs());
      const delivery = lane.find(message);
      if (delivery === undefined) return 'absent';
      if (job) leasedJobs.set(delivery, job);
      let result: CancelResult = 'absent';
      if (!delivery.isMoving) result = cancelRead(leases, delivery, message);
      else if (!hasRunSince(delivery, message)) result = endJob(leases, delivery, message);
      owned.deliveryEnded();
      return result;
    };
  }
}

/** Loads what the queue's `outcomeTopic` needs to know about a job in memory, and its copies. */
async function loadJobs(leases: LaneLeases, job: Cancellation): Promise<void> {
  if (!leases.policy().hasOutcomes) return;
  for (const each of [...setAsideCopiesOf(leases, job), job]) await leases.results.loadJob(each);
}

const hasEnded = ({ deadLettering }: LaneLeases, delivery: QueueDelivery): boolean =>
  delivery.state === 'acknowledged' ||
  delivery.state === 'dead-lettering' ||
  deadLettering.has(delivery);

/**
 * Finds other copies of the job that must be cancelled with it. A seek can deliver an event again
 * while its earlier dead letter remains, and a user may have retried that dead letter since.
 */
function setAsideCopiesOf(
  { lane }: LaneLeases,
  { topicId, offset }: Cancellation,
): QueueDelivery[] {
  if (lane.position.seek === 0) return [];
  return Array.from(lane.deliveries, ofQueue).filter(
    (each) => each.ofFormerTopic && each.offset === offset && topicIdOf(each) === topicId,
  );
}

/** Whether a worker has got the job since a purge has listed it. */
const hasRunSince = (
  { state, attempts }: QueueDelivery | PendingRecord,
  { seenAttempts }: Cancellation,
): boolean => seenAttempts !== undefined && (state === 'running' || attempts > seenAttempts);

function cancelRead(leases: LaneLeases, delivery: QueueDelivery, job: Ending): CancelResult {
  if (hasRunSince(delivery, job)) return 'absent';
  // A delivery that is moving between memory and a `deferred` row must end in `cancelRow`. Otherwise
  // a running search for due rows could revive it.
  if (delivery.isMoving || hasEnded(leases, delivery)) return 'absent';
  return endJob(leases, delivery, job);
}

function endJob({ lane }: LaneLeases, delivery: QueueDelivery, job: Ending): CancelResult {
  if (!job.rejection) return lane.jobs.cancel(delivery);
  if (delivery.state === 'running') return 'running';
  if (!job.record) return 'absent';
  lane.jobs.refuse(delivery, job.record, faultOf(job.rejection, delivery.error));
  return 'cancelled';
}

function cancelUnread(
  { lane, owned }: LaneLeases,
  job: Cancellation,
  event?: GroupedEvent,
): CancelResult {
  if (!lane.unread.waitsInLog(job, owned.owner.liveOffset, event)) return 'absent';
  if (job.rejection) return 'unread';
  // The lane's filter is outdated, so `MissedEvents` would bring the cancelled job back.
  if (lane.position.filterRevision < job.filterRevision) return 'absent';
  if (job.seenAttempts !== undefined && lane.unread.count >= MOST_AHEAD) return 'crowded';
  lane.unread.cancel(job, event);
  return 'cancelled';
}
