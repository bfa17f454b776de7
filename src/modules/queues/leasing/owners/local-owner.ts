import { setImmediate as nextTurn, setTimeout as pause } from 'node:timers/promises';
import type { Counter } from 'prom-client';

import type { LoggedEvent } from '#engine/runtime/ports.js';
import { OwnerUnavailable, Turns, WATCH_MS, type Owner } from '#kits/queue-owners/owner.js';
import { shapeFor, type ShapeListener } from '#kits/subscriptions/domain/shape-for.js';
import type {
  AwaitedJob,
  Cancellation,
  CancelResult,
  QueueCounts,
  Demand,
  Hold,
  JobPosition,
  LeasedJob,
  LeasedOffsets,
  ListQuestion,
  OwnersResult,
  OwnerStatus,
  PartitionEpochs,
  Settlement,
  SettleResult,
} from '#model/deliveries/lease-shapes.js';
import type { KafkaWork } from '#model/deliveries/member-shapes.js';
import { TransformFailed } from '#model/events/transform/transform.errors.js';
import { transformFailureOf } from '#model/events/transform/transform.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import {
  formatOf,
  jobsOfRun,
  leasedJobs,
  recordBytesFor,
  writtenJob,
  type LeasedJobs,
} from '../../domain/leased-jobs.js';
import { requireMembership } from '../../domain/consumer-group.js';
import { ResultsNotSaved } from '../../domain/queues.errors.js';
import type { Receipts } from '../../domain/receipt.js';
import { MAX_RESPONSE_BYTES } from '../../domain/receive-response.js';
import type { LaneListing } from '../core/lane-listing.js';
import type { LeasedRun } from '../runtime/lane-leases.js';
import type { PullSubscriber } from '../runtime/pull-subscriber.js';
import { forwardRuns, type ForwardedJobs } from '../runtime/forwarded-jobs.js';
import type { FreshDefinitions } from './fresh-definitions.js';
import type { QueueSpans } from './queue-spans.js';

/**
 * After local workers have taken all ready jobs, the owner hides new ones from other processes for
 * this long, because these workers will soon be back.
 */
const KEEP_MS = 100;
/** After a response, polls wait this long for local lanes to read, before they ask other owners. */
const REFILL_MS = 250;

/**
 * This process as the owner of some or all partitions of a queue. It turns the engine's events into
 * the jobs that workers get.
 */
export class LocalOwner implements Owner {
  readonly turns = new Turns();
  private keepsUntil = 0;
  private refillsUntil = 0;

  constructor(
    private readonly subscriber: PullSubscriber,
    readonly processId: string,
    private readonly receipts: Receipts,
    private readonly counter: Counter<'verb'>,
    private readonly listener: ShapeListener,
    private readonly spans?: QueueSpans,
    private readonly definitions?: FreshDefinitions,
  ) {}

  get queue(): SubscriptionState {
    return this.subscriber.state;
  }

  get partitions(): readonly number[] {
    return this.subscriber.assigned;
  }

  get partitionCount(): number {
    return Math.max(this.subscriber.partitionCount, (this.partitions.at(-1) ?? 0) + 1);
  }

  /**
   * Whether a poll should ask this owner for jobs now. That is so if a job is ready, or if
   * checkpoints fail, so that the worker gets the error. Shortly after a response to a local
   * worker, it is enough that the lanes are still reading more jobs.
   */
  get isReady(): boolean {
    const { subscriber } = this;
    if (!subscriber.saves || subscriber.isReady) return true;
    return performance.now() < this.refillsUntil && subscriber.isReading();
  }

  get readyIn(): PartitionEpochs | undefined {
    return this.subscriber.readyIn;
  }

  get hold(): Hold | null {
    return this.subscriber.hold();
  }

  /**
   * The status that goes with replies to other processes, which use it to choose the owner that
   * they ask for jobs.
   * @param withHold whether to add why no job is available
   */
  status(withHold: boolean): OwnerStatus {
    const { processId, partitions, partitionCount, readyIn } = this;
    const isReady = performance.now() >= this.keepsUntil && this.isReady;
    const hold = withHold ? this.hold : null;
    const turns = this.turns.recent;
    return { processId, partitions, partitionCount, isReady, readyIn, hold, turns };
  }

  /**
   * Like `receive`, for a worker connected to this process while other processes own some of the
   * queue's partitions. Local jobs need no call over Kafka, so two deadlines favour them. Until
   * `refillsUntil`, polls wait for the local lanes to read more, instead of asking other owners. If
   * no job is left, new ones are hidden from other processes until `keepsUntil`, because this
   * worker will soon be back.
   */
  async receiveHere(demand: Demand, signal?: AbortSignal): Promise<LeasedJobs> {
    const jobs = await this.receive(demand, signal);
    // Only one member asks for a partition, so there is nobody to keep its jobs from.
    if (jobs.count === 0 || demand.partitions) return jobs;
    this.refillsUntil = performance.now() + REFILL_MS;
    if (!this.isReady) this.keepsUntil = performance.now() + KEEP_MS;
    return jobs;
  }

  /** Leases jobs. May return none before `demand.waitMs` is over. @throws ResultsNotSaved */
  async receive(demand: Demand, signal?: AbortSignal): Promise<LeasedJobs> {
    const leased = await this.leaseFor(demand, signal);
    const jobs = leasedJobs(formatOf(this.queue), leased, this.receipts, demand);
    await this.handOut(leased, jobs);
    return { ...jobs, isAwaited: this.subscriber.results.isAwaited };
  }

  /** Like `receive`, for a worker of another instance. @throws ResultsNotSaved */
  async forward(demand: Demand): Promise<ForwardedJobs> {
    const leased = await this.leaseFor(demand);
    const format = formatOf(this.queue);
    const jobs = forwardRuns(format, leased, demand);
    await this.handOut(leased, jobs);
    return { format, runs: jobs.runs, isAwaited: this.subscriber.results.isAwaited };
  }

  /**
   * Like `receive`, for another module such as the SQS API. It returns the jobs as objects instead
   * of JSON, and an expired lease counts as a failed attempt, because that is how SQS clients
   * report one.
   * @throws ResultsNotSaved, GroupMismatch
   */
  async lease(demand: Demand): Promise<readonly LeasedJob[]> {
    requireMembership(this.queue, false);
    const runs = await this.leaseRuns({ ...demand, failsByExpiry: true });
    const jobs = runs.flatMap((run) => jobsOfRun(this.queue.uid, run, this.receipts));
    this.counter.inc({ verb: 'receive' }, jobs.length);
    this.spans?.received(this.queue, runs, jobs.length);
    return jobs;
  }

  async watch(partitions?: PartitionEpochs, waitMs = WATCH_MS): Promise<boolean> {
    // A member learns from its heartbeat that checkpoints fail.
    return (!partitions && !this.subscriber.saves) || this.subscriber.whenReady(waitMs, partitions);
  }

  /** See `PullSubscriber.serves`. If it does, it also takes what members have done on Kafka. */
  serves(partitions: readonly number[], work: readonly KafkaWork[] = []): boolean {
    if (!partitions.every((partition) => this.subscriber.serves(partition))) return false;
    for (const each of work) this.subscriber.followMember(each);
    return true;
  }

  /**
   * Waits until a job is ready for a worker of another process, without leasing it. Jobs are not
   * announced while they are kept for local workers (see `receiveHere`). Returns false if none
   * became available within about `WATCH_MS`.
   */
  async offer(): Promise<boolean> {
    const until = performance.now() + WATCH_MS;
    const partitions = String(this.partitions);
    while (await this.watch(undefined, until - performance.now())) {
      if (this.refillsUntil > 0) await nextTurn();
      const keptMs = this.keepsUntil - performance.now();
      if (keptMs <= 0) return true;
      await pause(keptMs);
      if (performance.now() > until || partitions !== String(this.partitions)) break;
    }
    return false;
  }

  /** @returns a result for each offset, in the same order */
  async settle(
    leases: readonly LeasedOffsets[],
    settlement: Settlement,
  ): Promise<readonly SettleResult[]> {
    const settling = this.subscriber.settle(leases, settlement);
    this.spans?.settling(this.subscriber.state, leases, settlement, settling);
    const results = await settling;
    this.counter.inc(
      { verb: settlement.verb },
      results.filter((result) => result === 'done').length,
    );
    return results;
  }

  cancel(job: Cancellation): Promise<CancelResult> {
    return this.subscriber.cancellations.apply(job);
  }

  /** Cancels jobs of one partition. @param inOrder see `Cancellations.applyInOrder` */
  cancelAll(jobs: readonly Cancellation[], inOrder: boolean): Promise<CancelResult[]> {
    if (inOrder) return this.subscriber.cancellations.applyInOrder(jobs);
    return Promise.all(jobs.map((job) => this.cancel(job)));
  }

  /** See `RecentResults.wait`. */
  results(jobs: readonly AwaitedJob[], waitMs: number): Promise<readonly OwnersResult[]> {
    return this.subscriber.results.wait(jobs, waitMs);
  }

  /** The JSON of the first jobs that wait for a worker. @throws OwnerUnavailable */
  peek(limit: number): Promise<string[]> {
    return this.unlessMoved(async () => {
      const jobs: string[] = [];
      let bytes = 0;
      for await (const event of this.subscriber.peek()) {
        // This stands inside the loop, so that a client's start still waits for the lanes to read.
        if (limit === 0) break;
        const job = `{${writtenJob(formatOf(this.queue), this.shaped(event), event.partition).json}}`;
        bytes += Buffer.byteLength(job);
        if (bytes > MAX_RESPONSE_BYTES && jobs.length > 0) break;
        if (jobs.push(job) === limit) break;
      }
      return jobs;
    });
  }

  /** @throws OwnerUnavailable */
  async counts(): Promise<QueueCounts> {
    const counts = await this.unlessMoved(() => this.subscriber.counts());
    // The counts are wrong if the lanes differ from the assigned partitions, as during a handover.
    if (String(Object.keys(counts.unreadFrom)) !== String(this.partitions))
      throw new OwnerUnavailable();
    return counts;
  }

  /** @throws OwnerUnavailable also while a partition has no lane yet, because it would look empty */
  async list(question: ListQuestion): Promise<LaneListing[]> {
    const lanes = await this.unlessMoved(() => this.subscriber.list(question));
    if (lanes.length !== this.partitions.length) throw new OwnerUnavailable();
    return lanes;
  }

  /** See `PullSubscriber.locate`. @throws OwnerUnavailable if a job's partition has moved */
  async locate(jobs: readonly JobPosition[]) {
    const { partitions } = this;
    if (jobs.some(({ partition }) => !partitions.includes(partition))) throw new OwnerUnavailable();
    return this.subscriber.locate(jobs);
  }

  /**
   * Applies the queue's transform. If that fails, the job becomes a dead letter and is not handed
   * out, because the worker's ack would lose the event.
   */
  private async shapedRuns(runs: readonly LeasedRun[]): Promise<readonly LeasedRun[]> {
    const rejections: Promise<unknown>[] = [];
    const shapedRuns = runs.map((run) => {
      const events: LoggedEvent[] = [];
      const firstDeliveredAt: number[] = [];
      run.events.forEach((whole, at) => {
        const shaped = this.shaped(whole, this.listener);
        const failure = shaped === whole ? undefined : transformFailureOf(shaped.event);
        if (failure === undefined) {
          events.push(shaped);
          firstDeliveredAt.push(run.firstDeliveredAt[at]!);
          return;
        }
        const { code: ownCode, message: reason } = new TransformFailed(failure);
        const leased = { lease: run.name, offsets: [whole.offset], marks: [] };
        rejections.push(this.subscriber.settle([leased], { verb: 'reject', reason, ownCode }));
      });
      return { ...run, events, firstDeliveredAt };
    });
    await Promise.all(rejections);
    return shapedRuns.filter(({ events }) => events.length > 0);
  }

  private shaped(logged: LoggedEvent, listener?: ShapeListener): LoggedEvent {
    const event = shapeFor(this.queue, logged.event, listener);
    if (event === logged.event) return logged;
    const { messageId, timestamp, headers, offset } = logged;
    return { event, messageId, timestamp, headers, offset };
  }

  /** Throws `OwnerUnavailable` if partitions move during `read`, because they would look empty. */
  private async unlessMoved<Contents>(read: () => Promise<Contents>): Promise<Contents> {
    const partitions = String(this.partitions);
    const contents = await read();
    if (partitions !== String(this.partitions)) throw new OwnerUnavailable();
    return contents;
  }

  private leaseFor(demand: Demand, signal?: AbortSignal): Promise<readonly LeasedRun[]> {
    const maxBytes = recordBytesFor(formatOf(this.queue), demand);
    return this.leaseRuns({ ...demand, maxBytes }, signal);
  }

  /** Counts the first `count` jobs as received, and releases the others, which did not fit. */
  private async handOut(
    leased: readonly LeasedRun[],
    { count, surplus }: { count: number; surplus: readonly LeasedOffsets[] },
  ): Promise<void> {
    if (surplus.length > 0) await this.subscriber.settle(surplus, { verb: 'release' });
    this.counter.inc({ verb: 'receive' }, count);
    this.spans?.received(this.queue, leased, count);
  }

  private async leaseRuns(demand: Demand, signal?: AbortSignal) {
    const confirming = this.definitions?.wait();
    if (confirming !== undefined) await confirming;
    if (!this.subscriber.saves) throw new ResultsNotSaved();
    return this.shapedRuns(await this.subscriber.receive(demand, signal));
  }
}
