import { EventEmitter, once } from 'node:events';
import { setImmediate as turn } from 'node:timers/promises';

import type { EventLog, PartitionReader } from '#kafka/client/event-log.js';
import { LogOffsetOutOfRange } from '#kafka/client/log.errors.js';
import { recordAt } from '#kafka/client/testing/log-record.js';
import { LogCounter } from '#kits/subscriptions/counting/log-counter.js';
import { UndeliveredCount, type SpansByPartition } from '#kits/subscriptions/domain/undelivered.js';
import { Quota } from '#lib/quota/quota.js';
import type { Undelivered } from '#model/deliveries/delivery-shapes.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import { toRecord } from '#model/events/codec/to-record.js';
import type { Priority } from '#model/events/priority.js';
import type { LogRecord } from '#model/log/log-record.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { FailureShares } from '../../core/failure-shares.js';
import { PARTITION } from '../../core/testing/store-model.js';
import { DeliveryEngine, type DeliveryLimits } from '../delivery-engine.js';
import type { Subscriber, SubscriberServices } from '../subscriber.js';
import { MemoryBucket } from './memory-bucket.js';
import { MemoryStore, UID } from './memory-store.js';
import { DECODED, SimulatedRegistry } from './simulated-registry.js';
import '../../core/testing/check-transitions.js';
import { checkDeferredKeys, checkLane } from '../../core/testing/check-lane.js';

export const TOPIC_ID = 'i';
const SLICE_RECORDS = 3;
const ignore = (): void => undefined;
const offsetsAt = (offset: number) => ({ topicId: TOPIC_ID, offsets: new Map([[0, offset]]) });

/**
 * @throws if a lane's tables differ from its deliveries, or if checkpoints skip a lane that has
 * something to store or must hold the floor
 */
function checkLanes(engine: DeliveryEngine): void {
  for (const { allLanes } of engine['owners'].values())
    for (const owned of allLanes) if (!owned['closed']) checkLane(owned.lane);
  for (const { allLanes, lanes } of engine['owners'].values())
    for (const { lane } of allLanes.filter((each) => !lanes.active.has(each)))
      if (lane.checkpoints.hasChanges || lane.position.liveBound !== undefined)
        throw new Error('An idle lane has changed. Call `progressed` or `laneChanged` after that.');
}

/** An event to publish. */
export interface SimulatedEvent {
  /** Default: its offset. */
  readonly id?: string | undefined;
  /** Whether `key` is a unique key. */
  readonly isUnique?: boolean;
  /** Whether a unique job has `onDuplicate: 'join'`. */
  readonly joins?: boolean;
  readonly priority?: Priority | undefined;
  readonly extensions?: CloudEvent['extensions'];
  readonly key: string | undefined;
  readonly tenant?: string | undefined;
  readonly type: string;
  readonly delayMs: number;
  readonly bytes: number;
  /** The id of its schema; default: it needs none. */
  readonly schema?: number | undefined;
}

/** A process that runs the real engine. */
export interface SimulatedProcess<Kind> {
  readonly engine: DeliveryEngine;
  readonly subscriber: Kind;
  readonly save: () => Promise<boolean>;
}

/**
 * Processes that take turns to own one lane. Log, store, group and clock are in memory. A process
 * saves only when a test or a request asks for it.
 */
export abstract class EngineSimulation<Kind extends Subscriber> {
  now = 1_000_000;
  readonly store = new MemoryStore();
  readonly records: LogRecord[] = [];
  readonly registry = new SimulatedRegistry();
  readonly lookAhead = new Quota(Infinity);
  /** The events before this offset have expired. */
  startOffset = 0;
  /** The offsets that compaction has erased. */
  readonly erased = new Set<number>();
  /** The newest process knows it at its start, and after `announce`. */
  state = {
    uid: UID,
    topic: PARTITION.topic,
    kafkaTopicId: TOPIC_ID,
    tenant: null,
    start: {},
    status: 'active',
    since: new Date(0).toISOString(),
    filters: [{ number: 1, from: {}, filter: null }],
  } as unknown as SubscriptionState;
  /** With more than 1, the other partitions are never acquired. */
  partitionCount = 1;
  readonly buckets = new MemoryBucket(() => this.now);
  announce = ignore;
  owner!: SimulatedProcess<Kind>;
  private readonly appends = new EventEmitter();
  private starting: Promise<void> | undefined;
  private seeks = 0;
  private setBackMs = 0;
  private shares: FailureShares = new Map();
  private spans: SpansByPartition = {};
  sliceRecords = SLICE_RECORDS;
  /** How many slices were read from the log. */
  reads = 0;
  /** How far each of the next reads moves the clock. */
  readMs: number[] = [];
  /** Readers get their records only after this. */
  fetching: Promise<void> | undefined;
  /** While it is set, readers get this error instead of records. */
  readError: Error | undefined;
  /** What the processes have logged as warnings. */
  readonly warnings: string[] = [];

  constructor(private readonly limits: DeliveryLimits) {}

  protected abstract createSubscriber(state: SubscriptionState, services: SubscriberServices): Kind;

  publish({
    id = String(this.records.length),
    key,
    tenant,
    type,
    delayMs,
    bytes,
    schema = 0,
    isUnique,
    joins,
    priority,
    extensions,
  }: SimulatedEvent): void {
    const offset = this.records.length;
    const attributes = { id, source: '/', type, partitionkey: key, tenant };
    const record = toRecord({
      specversion: '1.0',
      ...attributes,
      extensions: {
        ...extensions,
        delay: delayMs,
        schema,
        ...(isUnique && { uniquekey: key! }),
        ...(joins && { onduplicate: 'join' }),
        ...(priority && { priority }),
      },
    });
    this.records.push(recordAt(offset, { ...record, ...PARTITION, timestamp: this.now, bytes }));
    this.appends.emit('append');
  }

  /** Whether an event is decoded if and only if the subscription asks for that now. */
  hasPresentForm({ subject }: CloudEvent): boolean {
    return (subject === DECODED) === (this.registry.isUsed && !this.state.raw);
  }

  /** Starts a process that acquires the partition. The former owner does not learn of it. */
  async takeOver(): Promise<void> {
    this.owner = this.startProcess();
    await this.starting;
    this.owner.engine.onAssigned([PARTITION]);
    while (this.owner.engine.unserved.length > 0) await turn();
  }

  /** @returns the failover, in which the store forgets all that it stores from now on */
  replicate(): () => Promise<void> {
    const forget = this.store.model.replicate();
    return async () => {
      const { engine } = this.owner;
      this.store.outcome = 'stored';
      forget();
      this.store.fence();
      engine.startOver();
      while (engine.unserved.length > 0) await turn();
    };
  }

  /** Leaves no room for the failures of one tenant, or of `all`. Without a name, all have room. */
  fillShare(tenant?: string): void {
    const level = tenant === 'all' ? 'full' : 'tenants-full';
    const tenants = new Set(tenant && tenant !== 'all' ? [tenant] : []);
    this.shares = new Map(tenant ? [[UID, { level, tenants }]] : []);
    this.owner.engine.useFailureShares(this.shares);
  }

  /** Ends a process without saving anything. */
  kill({ engine }: SimulatedProcess<Kind> = this.owner): Promise<void> {
    engine.onLost([PARTITION]);
    return engine.stop();
  }

  /** Sets the time of day back. The monotonic clock goes on. */
  async setClockBack(ms: number, owner: 'runs' | 'is down' | 'has not noticed'): Promise<void> {
    this.owner.engine.followClock();
    if (owner === 'is down') await this.kill();
    this.now -= ms;
    this.setBackMs += ms;
    if (owner === 'is down') await this.takeOver();
    if (owner === 'runs') this.owner.engine.followClock();
  }

  /** Lets the lane and the subscriber sleep if they may, however briefly they have been idle. */
  sleep(): void {
    const { engine } = this.owner;
    checkLanes(engine);
    for (const { lanes } of engine['owners'].values()) lanes.sleep(Infinity);
    for (let round = 0; round < 2; round += 1) engine['known'].sleep();
  }

  /** Like the check before each checkpoint, and also against the store. No write may be under way. */
  check(): void {
    checkLanes(this.owner.engine);
    for (const { allLanes } of this.owner.engine['owners'].values())
      for (const { lane, subscriber } of allLanes)
        if (!subscriber.delayed.isRecalling) checkDeferredKeys(lane, this.store.model);
  }

  get awake(): { lanes: number; subscribers: number } {
    const { engine } = this.owner;
    const lanes = [...engine['owners'].values()].flatMap(({ allLanes }) => allLanes);
    return { lanes: lanes.length, subscribers: [...engine.allSubscribers].length };
  }

  async seek(offset: number): Promise<void> {
    this.store.model.wanted = { topicId: TOPIC_ID, offset, number: (this.seeks += 1) };
    while (await this.store.hasRequests()) {
      this.owner.engine.wake();
      await turn();
    }
  }

  /**
   * Counts from the store and the log, as any process may. It continues the last count.
   * @param units see `CountBudget`
   */
  async undelivered(units = Infinity): Promise<Undelivered> {
    const bounds = { starts: offsetsAt(this.startOffset), ends: offsetsAt(this.records.length) };
    const count = new UndeliveredCount(
      this.state,
      { uid: UID },
      bounds,
      this.store.pendingFacts,
      this.spans,
    );
    let left = units;
    const budget = { spend: (spent: number) => void (left -= spent), isUsedUp: () => left <= 0 };
    await new LogCounter(this.log, this.registry, budget).complete([count]);
    this.spans = count.spans;
    return count.result;
  }

  private startProcess(): SimulatedProcess<Kind> {
    this.registry.cached.clear();
    const engine = new DeliveryEngine({
      groupId: 'g',
      eventLog: this.log,
      store: this.store,
      delayedRows: this.store,
      buckets: this.buckets,
      subscriptions: {
        values: () => [this.state],
        onChange: (listener) => {
          this.announce = () => listener(UID, this.state);
          return ignore;
        },
      },
      kind: {
        isPulled: this.state.kind === 'queue',
        createSubscriber: (state, shared) => this.createSubscriber(state, shared),
      },
      decoder: this.registry,
      decodingListener: this.registry,
      clock: { now: () => new Date(this.now), monotonicMs: () => this.now + this.setBackMs },
      log: { log: ignore, warn: (text) => void this.warnings.push(text) },
      limits: { ...this.limits, lane: { ...this.limits.lane, askRegistryAgainMs: 1 } },
      lookAhead: this.lookAhead,
    });
    // Timed checkpoints follow the real clock, and would come at other steps in each run of a test.
    engine['checkpointers'].stop();
    engine.useFailureShares(this.shares);
    this.starting = engine.start();
    return {
      engine,
      get subscriber() {
        return engine.subscriber(UID) as Kind;
      },
      save: () => {
        checkLanes(engine);
        return engine['services'].save([PARTITION]);
      },
    };
  }

  private get log(): EventLog {
    return {
      admin: {
        describeTopic: async () => ({ id: TOPIC_ID }),
        knownOffsets: async (_: string, at: string) =>
          new Map([[0, at === 'latest' ? this.records.length : this.startOffset]]),
        epochEnd: async () => undefined,
      },
      partitionCount: () => this.partitionCount,
      read: ({ offset }: { offset: number }) => this.readerAt(offset),
      joinGroup: () => ({
        lastHeartbeatAt: Infinity,
        sessionTimeoutMs: 1,
        subscribe: ignore,
        commit: ignore,
        leave: ignore,
      }),
    } as unknown as EventLog;
  }

  private readerAt(offset: number): PartitionReader {
    let nextOffset = offset;
    const next: PartitionReader['next'] = async ({ signal, maxWaitMs } = {}) => {
      if (nextOffset === this.records.length && maxWaitMs !== 0)
        await once(this.appends, 'append', { signal });
      if (this.fetching !== undefined) await this.fetching;
      if (this.readError !== undefined) throw this.readError;
      const bounds = { startOffset: this.startOffset, endOffset: this.records.length };
      if (nextOffset < this.startOffset)
        throw new LogOffsetOutOfRange({ requested: nextOffset, ...bounds });
      const records = this.records.slice(nextOffset, nextOffset + this.sliceRecords);
      nextOffset += records.length;
      this.reads += 1;
      this.now += this.readMs.shift() ?? 0;
      return {
        records: records.filter((record) => !this.erased.has(record.offset)),
        nextOffset,
        leaderEpoch: 0,
        ...bounds,
      };
    };
    return { ...PARTITION, next, close: async () => undefined };
  }
}
