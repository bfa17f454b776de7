import { Inject, Injectable, Logger, Optional, type OnModuleDestroy } from '@nestjs/common';
import { Counter } from 'prom-client';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { LogUnavailable } from '#kafka/client/log.errors.js';
import { OffsetReader } from '#kafka/client/offset-reader.js';
import type { RequestClient } from '#kafka/transport/client/request-client.js';
import { InjectRequestClient } from '#kafka/transport/tokens.js';
import { OwnerDirectory } from '#kits/queue-owners/owner-directory.js';
import { OwnerUnavailable } from '#kits/queue-owners/owner.js';
import type { QueueRoutes } from '#kits/queue-owners/queue-routes.js';
import type { RemoteOwner } from '#kits/queue-owners/remote-owner.js';
import { DecodingReports } from '#kits/subscriptions/health/decoding-reports.js';
import { SubscriptionDirectory } from '#kits/subscriptions/subscription-directory.js';
import { EventTracer } from '#kits/telemetry/tracing/event-tracer.js';
import { newUid } from '#lib/entities/ids.js';
import { MetricsRegistry } from '#lib/metrics/metrics-registry.js';
import type {
  Demand,
  LeasedOffsets,
  Settlement,
  SettleResult,
  QueueCounts,
} from '#model/deliveries/lease-shapes.js';
import type { KafkaWork } from '#model/deliveries/member-shapes.js';
import { leasedJobs, noJobs, type LeasedJobs } from '../../domain/leased-jobs.js';
import { Receipts } from '../../domain/receipt.js';
import { UNREAD_FOR_MS, UnreadRecords } from '../../domain/unread-records.js';
import { leasesOf, readRuns, type ForwardedJobs } from '../runtime/forwarded-jobs.js';
import { PullDelivery } from '../runtime/pull-delivery.js';
import type { PullSubscriber } from '../runtime/pull-subscriber.js';
import { FreshDefinitions } from './fresh-definitions.js';
import { LocalOwner } from './local-owner.js';
import { QueueSpans } from './queue-spans.js';

const VERBS = ['receive', 'ack', 'nack', 'release', 'extend', 'reject'];
/** Reading forwarded jobs from the topic may take this long, and at most a quarter of their lease. */
const READ_WITHIN_MS = 2_000;

/** Settles leases at their owner. @returns a result for each offset @throws OwnerUnavailable */
export const settleAt = (
  owner: LocalOwner | RemoteOwner,
  leases: readonly LeasedOffsets[],
  settlement: Settlement,
): Promise<readonly SettleResult[]> =>
  'send' in owner
    ? owner.send({ name: 'settle', leases, settlement })
    : owner.settle(leases, settlement);

/**
 * Reaches the processes that own a queue's partitions: this one directly, and others over Kafka.
 */
@Injectable()
export class QueueOwners implements OnModuleDestroy {
  /** Names this process in calls from others. */
  readonly processId = newUid();
  private readonly logger = new Logger(QueueOwners.name);
  private readonly directory: OwnerDirectory<LocalOwner>;
  private readonly definitions: FreshDefinitions;
  private readonly locals = new WeakMap<PullSubscriber, LocalOwner>();
  private readonly unread = new UnreadRecords();
  private readonly reader: OffsetReader;
  private readonly counter: Counter<'verb'>;
  private readonly spans: QueueSpans | undefined;

  constructor(
    @InjectRequestClient('queues') client: RequestClient,
    private readonly delivery: PullDelivery,
    private readonly receipts: Receipts,
    @Inject(EVENT_LOG) private readonly log: EventLog,
    private readonly subscriptions: SubscriptionDirectory,
    registry: MetricsRegistry,
    private readonly reports: DecodingReports,
    @Optional() tracer?: EventTracer,
  ) {
    this.directory = new OwnerDirectory(
      client,
      (uid) => subscriptions.find(uid) !== undefined,
      this,
    );
    this.definitions = new FreshDefinitions(() => subscriptions.caughtUp());
    this.spans = tracer && new QueueSpans(tracer);
    subscriptions.onChange((uid, state) => {
      if (state !== undefined) return;
      this.directory.forget(uid);
      this.unread.forget(uid);
    });
    this.reader = new OffsetReader(log);
    this.counter = new Counter({
      name: 'millrace_queue_messages_total',
      help: 'Messages that workers received or settled.',
      labelNames: ['verb'],
      registers: [registry],
    });
    for (const verb of VERBS) this.counter.inc({ verb }, 0);
  }

  get isEnding(): boolean {
    return this.directory.isEnding;
  }

  onModuleDestroy(): void {
    this.directory.end();
  }

  /**
   * Returns the object that serves this process's partitions of a queue, or undefined if it owns
   * none.
   */
  local(queueUid: string): LocalOwner | undefined {
    const subscriber = this.delivery.find(queueUid);
    if (subscriber === undefined) return undefined;
    let owner = this.locals.get(subscriber);
    if (owner === undefined) {
      const { processId, receipts, counter, reports, spans, definitions } = this;
      owner = new LocalOwner(subscriber, processId, receipts, counter, reports, spans, definitions);
      this.locals.set(subscriber, owner);
    }
    return owner;
  }

  /**
   * Like `local`, but returns undefined unless this process owns all of the queue's partitions. A
   * request can then be served here, without asking other processes.
   */
  sole(queueUid: string): LocalOwner | undefined {
    const owner = this.local(queueUid);
    return owner && owner.partitions.length >= owner.partitionCount ? owner : undefined;
  }

  /**
   * Returns the object that finds the processes that own a queue's partitions, and directs each
   * request to the right ones.
   */
  of(queueUid: string): QueueRoutes<LocalOwner> {
    return this.directory.of(queueUid);
  }

  /**
   * Whether a queue's topic surely has no such partition, as after it was created again with fewer.
   * While Kafka does not answer, it may still have it.
   */
  async lacks(queueUid: string, partition: number): Promise<boolean> {
    const topic = this.subscriptions.find(queueUid)?.topic;
    if (topic === undefined || partition < (this.log.partitionCount(topic) ?? 0)) return false;
    try {
      // The cached count may be from before the topic got more partitions.
      const described = await this.log.admin.describeTopic(topic);
      return described !== undefined && partition >= described.partitions.length;
    } catch (error) {
      if (error instanceof LogUnavailable) return false;
      throw error;
    }
  }

  /** The counts of each owner of a queue. @throws OwnerUnavailable */
  counts(uid: string): Promise<QueueCounts[]> {
    return this.of(uid).withAll((owner) =>
      'send' in owner ? owner.send({ name: 'counts' }) : owner.counts(),
    );
  }

  /**
   * Leases jobs from one owner. May return none before `demand.waitMs` is over.
   * @param checkAccess throws if the worker has lost its rights while it waited for an owner
   * @throws OwnerUnavailable, ResultsNotSaved
   */
  async receive(
    queueUid: string,
    demand: Demand,
    signal: AbortSignal,
    checkAccess: () => void,
  ): Promise<LeasedJobs> {
    const sole = this.sole(queueUid);
    if (sole !== undefined) {
      const jobs = await sole.receive(demand, signal);
      if (jobs.count > 0 || !demand.isShortPoll || this.sole(queueUid)) return jobs;
    }
    const atOnce = { ...demand, waitMs: 0 };
    const lease = async (owner: LocalOwner | RemoteOwner, hasChoice: () => boolean) => {
      checkAccess();
      const jobs = await ('send' in owner
        ? this.fetch(queueUid, owner, atOnce, hasChoice)
        : owner.receiveHere(atOnce, signal));
      // This owner's next job may need a free slot. If another owner served the worker instead, it
      // would never ask with one.
      return jobs.count > 0 || demand.maxEvents === 0 ? jobs : undefined;
    };
    const taking = this.of(queueUid).polling(demand.partitions, (polls) =>
      polls.take(demand, lease, signal),
    );
    return (await taking) ?? noJobs();
  }

  /**
   * Checks that each of these partitions has an owner that reads it and can save checkpoints, and
   * tells that owner what the partition's member has done on Kafka.
   * @throws OwnerUnavailable
   */
  async requireServed(queueUid: string, reports: readonly KafkaWork[]): Promise<void> {
    let open = reports.length;
    await this.of(queueUid).divide(
      reports,
      ({ partition }) => partition,
      async (owner, part) => {
        const partitions = part.map(({ partition }) => partition);
        const work = part.flatMap(({ partition, handled, counts }) =>
          handled || counts ? { partition, handled, counts } : [],
        );
        const call = { name: 'serves', partitions, work } as const;
        if (!(await ('send' in owner ? owner.send(call) : owner.serves(partitions, work))))
          return part;
        open -= part.length;
        return [];
      },
    );
    if (open > 0) throw new OwnerUnavailable();
  }

  /** Releases jobs that reached no worker, without using up an attempt. Never rejects. */
  async release(queueUid: string, leases: readonly LeasedOffsets[]): Promise<void> {
    let open = leases.length;
    if (open === 0) return;
    try {
      const gone = await this.of(queueUid).divide(
        leases,
        ({ lease }) => lease.partition,
        async (owner, part) => {
          if ((await settleAt(owner, part, { verb: 'release' })).includes('elsewhere')) return part;
          open -= part.length;
          return [];
        },
      );
      if (open > gone.length) throw new OwnerUnavailable();
    } catch (error) {
      this.logger.warn(`Unsent messages return when their leases end: ${String(error)}`);
    }
  }

  /**
   * Leases jobs from another instance, and reads their records from the topic. If one is not there,
   * it releases all, and asks again for jobs with that payload. The owner then sends its own copy, or
   * notes the gap. The third request asks for all payloads.
   */
  private async fetch(
    queueUid: string,
    owner: RemoteOwner,
    demand: Demand,
    hasChoice: () => boolean,
  ): Promise<LeasedJobs> {
    const release = (jobs: ForwardedJobs) => this.release(queueUid, leasesOf(jobs));
    for (let misses = 0; ; misses += 1) {
      const unread = misses < 2 ? this.unread.of(queueUid, performance.now()) : 'all';
      const call = { name: 'forward', demand: { ...demand, unread } } as const;
      const forwarded = await owner.send<ForwardedJobs>(call, { hasChoice, release });
      const read = await this.read(forwarded);
      if ('runs' in read) {
        const { surplus, ...jobs } = leasedJobs(forwarded.format, read.runs, this.receipts, demand);
        await this.release(queueUid, surplus);
        return { ...jobs, isAwaited: forwarded.isAwaited };
      }
      this.unread.add(queueUid, read.unread, performance.now());
      await release(forwarded);
    }
  }

  private async read(jobs: ForwardedJobs) {
    const { uid, topic } = jobs.format;
    const limitMs = Math.min(READ_WITHIN_MS, ...jobs.runs.map(({ leaseMs }) => leaseMs / 4));
    const late = new AbortController();
    const timer = setTimeout(() => late.abort(new Error('Kafka was too slow.')), limitMs);
    try {
      return await readRuns(this.reader, jobs, late.signal);
    } catch (error) {
      if (this.unread.of(uid, performance.now()) !== 'all')
        this.logger.warn(
          `Jobs of ${topic} could not be read from the topic, so their owner sends their payloads through Kafka for ${UNREAD_FOR_MS / 1000} s: ${String(error)}`,
        );
      return { unread: 'all' } as const;
    } finally {
      clearTimeout(timer);
    }
  }
}
