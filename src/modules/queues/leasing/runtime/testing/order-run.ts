import { setImmediate as turn } from 'node:timers/promises';

import { storedOrderKey } from '#engine/core/order-key.js';
import { isIn } from '#engine/core/stored-states.js';
import { promise } from '#engine/core/testing/ledger.js';
import { PARTITION } from '#engine/core/testing/store-model.js';
import { ReadEvent } from '#engine/runtime/read-event.js';
import { TOPIC_ID } from '#engine/runtime/testing/engine-simulation.js';
import { UID } from '#engine/runtime/testing/memory-store.js';
import type { Settlement } from '#model/deliveries/lease-shapes.js';
import type { Ordering } from '#model/subscriptions/flow-settings.js';
import { eventsOf, runsOf, type LeasedEvent } from './leased-event.js';
import { QueueSimulation } from './queue-simulation.js';

const LEASE_MS = 3_000;

/** The settings that a script can change. */
export interface OrderSettings {
  readonly ordering: Ordering;
  readonly hasLimit?: boolean;
}

/** How a queue begins. */
export interface OrderOptions extends OrderSettings {
  /** Whether it belongs to a consumer group, and so orders by the Kafka key unless it has a limit. */
  readonly hasGroup?: boolean;
  readonly maxPending?: number;
}

/** A job to publish. */
export interface OrderedJob {
  readonly key?: string | undefined;
  readonly tenant?: string | undefined;
  readonly delayMs?: number;
}

interface KnownJob extends OrderedJob {
  /** `ended`: Millrace has confirmed its ack or its rejection. */
  state: 'open' | 'ended' | 'compacted';
  /** Whether it must wait for the earlier jobs of its line: order has been on since it was published. */
  waits: boolean;
}

/**
 * Plays the real queue against one promise: a job starts only when the earlier jobs of its line have
 * ended. It knows nothing of how the queue keeps that. A broken promise throws.
 */
export class OrderRun {
  readonly simulation: QueueSimulation;
  /** The offsets in the order in which workers have got them. */
  readonly started: number[] = [];
  private readonly jobs: KnownJob[] = [];
  private readonly unsettled: LeasedEvent[] = [];
  private settings: OrderSettings;
  private resends = 0;

  constructor(private readonly options: OrderOptions) {
    this.settings = options;
    this.simulation = new QueueSimulation(this.policyOf(options), options.maxPending, 2);
  }

  async publish(jobs: readonly OrderedJob[]): Promise<void> {
    for (const { key, tenant, delayMs = 0 } of jobs) {
      this.jobs.push({ key, tenant, state: 'open', waits: this.settings.ordering !== 'none' });
      this.simulation.publish({ key, tenant, delayMs, type: 'a', bytes: 10 });
    }
    await this.saving(this.simulation.owner.subscriber.counts());
    // Only the API's check for rows keeps a change from passing a delayed job.
    if (jobs.some(({ delayMs }) => delayMs)) await this.wait(0);
  }

  async receive(maxEvents: number, followers: number): Promise<void> {
    const demand = { maxEvents, followers, maxBytes: 10_000, waitMs: 0, leaseMs: null };
    const given = eventsOf(await this.saving(this.simulation.owner.subscriber.receive(demand)));
    let together: number[] = [];
    for (const leased of given) {
      if (!leased.name.follows) together = [];
      this.checkStart(leased.offset, together);
      together.push(leased.offset);
      this.unsettled.push(leased);
      this.started.push(leased.offset);
    }
  }

  /** Settles any job that a worker has, also a follower ahead of the jobs before it. */
  async settle(index: number, settlement: Settlement): Promise<void> {
    const [leased] = this.unsettled.splice(index % Math.max(1, this.unsettled.length), 1);
    if (leased === undefined) return;
    const { subscriber } = this.simulation.owner;
    const [result] = await this.saving(subscriber.settle(runsOf([leased]), settlement));
    const job = this.jobs[leased.offset]!;
    const ends = settlement.verb === 'ack' || settlement.verb === 'reject';
    if (ends && result === 'done') job.state = 'ended';
  }

  async wait(ms: number): Promise<void> {
    this.simulation.now += ms;
    for (const _ of [1, 2]) {
      this.simulation.owner.subscriber.pump();
      await turn();
      await this.simulation.owner.save();
    }
  }

  async crash(): Promise<void> {
    await this.simulation.kill();
    await this.simulation.takeOver();
  }

  async handOver(): Promise<void> {
    await this.simulation.owner.engine.onRevoked([PARTITION]);
    await this.crash();
  }

  async sleep(): Promise<void> {
    await this.wait(11_000);
    this.simulation.sleep();
  }

  async setStatus(status: 'active' | 'paused'): Promise<void> {
    const { simulation } = this;
    if (simulation.state.status === status) return;
    const since = new Date(simulation.now).toISOString();
    simulation.state = { ...simulation.state, status, since };
    simulation.announce();
  }

  /** @param owner `dies`: the next owner is the first to find the request */
  async resend(index: number, owner: 'runs' | 'dies' = 'runs'): Promise<void> {
    const { records, store, policy } = this.simulation;
    const offset = index % Math.max(1, records.length);
    if (records[offset] === undefined || this.jobs[offset]!.state === 'compacted') return;
    const record = ReadEvent.of(records[offset]);
    store.model.resend({
      subscriptionUid: UID,
      topicId: TOPIC_ID,
      offset,
      orderKey: storedOrderKey(record.orderKeyUnder(policy)),
      tenant: record.event.tenant,
      record,
      summary: record.summary,
      attempts: 0,
      due: null,
      backoff: null,
      error: null,
      operationId: `resend ${(this.resends += 1)}`,
    });
    if (owner === 'dies') await this.crash();
    while (await store.hasRequests()) {
      this.simulation.owner.engine.wake();
      await turn();
    }
  }

  /** Kafka removes each record whose key has a newer one. */
  async compact(): Promise<void> {
    for (const [offset, job] of this.jobs.entries()) {
      if (job.key === undefined || this.jobs.findLastIndex(({ key }) => key === job.key) === offset)
        continue;
      this.simulation.erased.add(offset);
      if (job.state === 'open') job.state = 'compacted';
    }
  }

  /**
   * Changes the settings, unless the API would refuse that.
   * @param owner `is down`: the next owner is the first to learn of it
   */
  async change(settings: OrderSettings, owner: 'runs' | 'is down' = 'runs'): Promise<void> {
    const { simulation } = this;
    const rows = [...simulation.store.model.rows.values()];
    const waits = rows.some(({ state }) => isIn('undelivered', state));
    const present = this.settings;
    if (waits && this.lineRuleOf(settings) !== this.lineRuleOf(present)) return;
    this.settings = settings;
    // Another line may have jobs that have overtaken each other rightly.
    const keepsOrder = present.ordering === settings.ordering && waits;
    for (const job of this.jobs) job.waits &&= keepsOrder;
    simulation.policy = this.policyOf(settings);
    simulation.state = { ...simulation.state };
    if (owner === 'runs') simulation.announce();
    else await this.crash();
  }

  /** Workers finish everything. No job may be missing, and compaction must have made no gap. */
  async drain(): Promise<void> {
    await this.setStatus('active');
    const open = () => this.jobs.flatMap(({ state }, offset) => (state === 'open' ? offset : []));
    for (let idle = 0; idle < 30 && open().length > 0; idle += 1) {
      this.simulation.owner.engine.wake();
      await this.wait(idle === 0 ? 0 : LEASE_MS);
      await this.receive(100, 0);
      for (; this.unsettled.length > 0; idle = -1) await this.settle(0, { verb: 'ack' });
    }
    promise(open().length === 0, `${open().join()} never came`);
    await this.wait(0);
    const { gaps } = this.simulation.store.model;
    promise(gaps.length === 0, `it has recorded ${gaps.length} gaps`);
  }

  /** @param together the jobs that the same worker runs before this one */
  private checkStart(offset: number, together: readonly number[]): void {
    const job = this.jobs[offset]!;
    const line = this.lineOf(job);
    // An ended job comes again only as a resend, which is outside the order.
    if (!job.waits || line === undefined || job.state === 'ended') return;
    for (const [at, other] of this.jobs.entries()) {
      if (at >= offset || together.includes(at) || this.lineOf(other) !== line) continue;
      promise(other.state !== 'open', `${offset} came before ${at}, of its line`);
    }
  }

  private lineOf({ key, tenant }: OrderedJob): string | undefined {
    const { ordering } = this.settings;
    const owner = this.simulation.policy.ordersByKafkaKey ? '' : (tenant ?? '');
    if (ordering === 'partition') return owner;
    if (key !== undefined) return `${owner}/${key}`;
    return ordering === 'key-or-partition' ? owner : undefined;
  }

  private lineRuleOf({ ordering, hasLimit }: OrderSettings): string {
    return `${ordering === 'none' ? 'key' : ordering} ${this.options.hasGroup && !hasLimit}`;
  }

  private policyOf({ ordering, hasLimit }: OrderSettings): QueueSimulation['policy'] {
    return {
      ordered: ordering !== 'none',
      ordering,
      ordersByKafkaKey: this.options.hasGroup === true && !hasLimit,
      perTenant: hasLimit ? { concurrency: 2, maxPerSecond: null } : null,
      allowsPrefetch: !hasLimit,
      schedule: { backoffsMs: [], jitter: 0 },
      maxAttempts: Infinity,
      maxLostLeases: 1_000,
      concurrency: 1_000,
      maxPerSecond: null,
      leaseMs: LEASE_MS,
    };
  }

  /** A request may wait for a checkpoint, and the simulation has no timer for those. */
  private saving<Result>(request: Promise<Result>): Promise<Result> {
    const { promise: broken, reject } = Promise.withResolvers<never>();
    // A save checks the lanes, and what it finds must fail the step, not escape from the timer.
    const timer = setInterval(() => void Promise.try(this.simulation.owner.save).catch(reject), 20);
    return Promise.race([request, broken]).finally(() => clearInterval(timer));
  }
}
