import { randomUUID } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';

import type { Delivery } from '#engine/core/delivery.js';
import { Lane } from '#engine/core/lane.js';
import { defaultLaneLimits } from '#engine/core/lane/lane-options.js';
import { PendingBudget } from '#engine/core/lane/pending-budget.js';
import { BulkPace } from '#engine/runtime/bulk-pace.js';
import type { LoggedEvent } from '#engine/runtime/ports.js';
import type { RecordLoader } from '#engine/runtime/record-loader.js';
import type { SubscriberLane } from '#engine/runtime/subscriber.js';
import { MemoryBucket } from '#engine/runtime/testing/memory-bucket.js';
import { MemoryStore } from '#engine/runtime/testing/memory-store.js';
import { SimulatedRegistry } from '#engine/runtime/testing/simulated-registry.js';
import { DeliveryCounts } from '#kits/subscriptions/domain/delivery-counts.js';
import { Quota } from '#lib/quota/quota.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { LimitRange } from '../../core/concurrency-limit.js';
import { Admission } from '../admission.js';
import { Handshakes } from '../handshakes.js';
import type { AttemptOutcome, PushPolicy, TargetOrigin } from '../ports.js';
import type { PushServices } from '../push-services.js';
import { PushSubscriber } from '../push-subscriber.js';
import { sendConditions } from '../send-conditions.js';
import { ShareQueues } from '../share-queues.js';
import { MemorySlots } from './memory-slots.js';
import '#engine/core/testing/check-transitions.js';

const record = { key: null, value: null, headers: [], timestamp: 0 };
const state = {
  uid: 'u',
  tenant: null,
  status: 'active',
  since: '',
  filters: [],
} as unknown as SubscriptionState;

/** A server that keeps every connection. */
export class SimulatedOrigin implements TargetOrigin {
  readonly id = randomUUID();
  /** The requests that it has not answered. */
  running = 0;
  private kept = 0;

  /** @param connectMs undefined: it has no TLS */
  constructor(private readonly connectMs?: number) {}

  get isSecure(): boolean {
    return this.connectMs !== undefined;
  }

  connections(): number {
    return this.kept;
  }

  handshakeMs(): number | undefined {
    return this.connectMs;
  }

  receive(): void {
    this.kept = Math.max(this.kept, (this.running += 1));
  }
}

/** A subscription, its lane, and a receiver that answers when the test says so. */
export class SubscriberSimulation {
  /** The partitions that the group has given to this process. */
  assigned = [0];
  nowMs = 0;
  /** How far each reading of the clock moves it. */
  driftMs = 0;
  /** Requests that the receiver has not answered yet, oldest first. */
  readonly open: ((outcome: AttemptOutcome) => void)[] = [];
  most = 0;
  /** Records that are being loaded. */
  readonly loading: (() => void)[] = [];
  /** When requests began. */
  readonly starts: number[] = [];
  /** How many partitions the topic has. The subscription has one of them here. */
  partitions: number | undefined = 1;
  private policy: PushPolicy;
  private url = 'first';
  private offset = 0;
  private sent = 0;
  private readonly admission: Admission;
  readonly lane: Lane;
  readonly bulk = new BulkPace({ monotonicMs: () => this.nowMs });
  readonly accepts: PushServices['accepts'] = { pause: undefined };
  readonly subscriber: PushSubscriber;
  lastSignal: AbortSignal | undefined;
  readonly attached: SubscriberLane;

  constructor(
    inFlight: LimitRange,
    {
      attempts = new Quota(Infinity),
      extraAttempts = new Quota(Infinity),
      shareQueues = new ShareQueues(),
      admission = undefined as Admission | undefined,
      handshakes = undefined as Handshakes | undefined,
      origin = new SimulatedOrigin(),
      slots = new MemorySlots(),
      perTenant = null as PushPolicy['perTenant'],
      id = 'u',
      tenant = state.tenant,
      liveOffset = 0,
      buckets = new MemoryBucket(Date.now),
      concurrency = null as number | null,
      conditions = sendConditions,
    } = {},
  ) {
    this.admission = admission ?? new Admission(attempts);
    const schedule = { backoffsMs: [1_000], jitter: 0 };
    const attemptTimeoutMs = 15_000;
    this.policy = {
      ordered: false,
      inFlight,
      sharedConcurrency: concurrency,
      perTenant,
      maxPerSecond: null,
      schedule,
      attemptTimeoutMs,
    };
    const deliver = (_: unknown, signal: AbortSignal): Promise<AttemptOutcome> =>
      new Promise((resolve) => {
        origin.receive();
        this.open.push((outcome) => {
          origin.running -= 1;
          resolve(outcome);
        });
        this.lastSignal = signal;
        this.starts.push(this.nowMs);
        this.most = Math.max(this.most, this.open.length);
      });
    const ignore = (): void => undefined;
    const services: PushServices = {
      clock: { now: () => new Date(this.nowMs), monotonicMs: () => (this.nowMs += this.driftMs) },
      decoder: new SimulatedRegistry(),
      decodingListener: new SimulatedRegistry(),
      targets: {
        prepare: () => ({
          policy: this.policy,
          url: this.url,
          origin,
          deliver,
          causeOf: () => 'events',
        }),
        policyOf: () => this.policy,
      },
      listener: { attempted: ignore, gone: () => Promise.resolve() },
      countsOf: () => new DeliveryCounts(),
      records: { load: (_, delivery) => this.load(delivery) } as RecordLoader,
      log: { log: ignore, warn: ignore },
      partitionCount: () => this.partitions,
      assignedOf: () => this.assigned,
      ownedOf: () => new Map(),
      buckets,
      maxPending: 100,
      delayedRows: new MemoryStore(),
      readRetriesAgain: ignore,
      saves: () => true,
      save: () => Promise.resolve(true),
      attempts,
      extraAttempts,
      shareQueues,
      admission: this.admission,
      handshakes: handshakes ?? new Handshakes({ monotonicMs: () => this.nowMs }),
      slots,
      failureBytes: Infinity,
      retentionOf: () => ({}),
      bulk: this.bulk,
      accepts: this.accepts,
    };
    this.subscriber = new PushSubscriber({ ...state, id, tenant }, services, conditions);
    this.lane = new Lane({
      subscriptionUid: 'u',
      topicId: 't',
      ordered: () => false,
      schedule: () => schedule,
      budget: new PendingBudget(100).share(),
      limits: defaultLaneLimits,
      summarise: () => ({ messageId: 'm', eventId: 'e', source: 's', type: 't', key: null }),
      row: undefined,
      startOffset: 0,
      liveOffset: 0,
      filterRevision: 1,
    });
    this.attached = this.owned(liveOffset);
    this.subscriber.attach(this.attached);
  }

  /** As many events arrive that `waiting` have not been sent. */
  fill(waiting: number): void {
    while (this.offset - this.sent < waiting) {
      this.lane.offer({ offset: this.offset, recordKey: null, record }, this.nowMs);
      this.offset += 1;
    }
    this.subscriber.pump();
  }

  /** Retries are due whose records must be loaded first. */
  restore(count: number): void {
    for (let offset = 0; offset < count; offset += 1) {
      this.lane.restore(
        {
          subscriptionUid: 'u',
          topic: 't',
          partition: 0,
          topicId: 't',
          offset,
          state: 'active',
          attempts: 1,
          due: 0,
          backoff: null,
          orderKey: null,
          operationId: null,
        },
        this.nowMs,
      );
    }
    this.subscriber.pump();
  }

  /** The receiver answers its oldest requests after a time. */
  async answer(
    count: number,
    afterMs: number,
    outcome: AttemptOutcome = { outcome: 'delivered' },
  ): Promise<void> {
    this.nowMs += afterMs;
    for (const resolve of this.open.splice(0, count)) resolve(outcome);
    await nextTurn();
  }

  /** A user changes the rate limit. */
  limitTo(maxPerSecond: number | null): void {
    this.policy = { ...this.policy, maxPerSecond };
    this.subscriber.update({ ...state, settings: {} } as SubscriptionState);
  }

  /** A user saves the webhook with this URL. */
  moveTo(url: string): void {
    this.url = url;
    this.subscriber.update({ ...state, settings: {} } as SubscriptionState);
  }

  end(): void {
    this.subscriber.end();
    // Requests that never end would keep it looking for room during later tests.
    clearTimeout(this.admission['timer']);
  }

  private load(delivery: Delivery): Promise<void> {
    return new Promise((resolve) => {
      this.loading.push(() => {
        delivery.record = record;
        resolve();
      });
    });
  }

  /** Its lane. The subscriber of another simulation can attach it as a further partition. */
  owned(liveOffset = 0): SubscriberLane {
    const ignore = (): void => undefined;
    return {
      lane: this.lane,
      owner: {
        name: { topic: 't', partition: 0 },
        topicId: 't',
        ownerEpoch: 1,
        liveOffset,
        leaderEpochOf: () => -1,
      },
      tenant: null,
      state: this.subscriber.state,
      decoding: this.subscriber.topics.get(state.topic)!.decoding,
      mayDeliver: true,
      eventOf: () => ({}) as LoggedEvent,
      dropStaleRecord: () => undefined,
      attemptStarted: () => void (this.sent += 1),
      attemptEnded: ignore,
      deliveryEnded: ignore,
      progressed: ignore,
      goBehind: ignore,
      subscriptionChanged: ignore,
    };
  }
}
