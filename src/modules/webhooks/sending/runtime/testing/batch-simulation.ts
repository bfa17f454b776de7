import { setImmediate as turn } from 'node:timers/promises';

import type { LaneLimits } from '#engine/core/lane/lane-options.js';
import { defaultDeliveryLimits } from '#engine/runtime/delivery-engine.js';
import type { DeliverableEvent } from '#engine/runtime/ports.js';
import type { SubscriberServices } from '#engine/runtime/subscriber.js';
import {
  EngineSimulation,
  type SimulatedEvent,
} from '#engine/runtime/testing/engine-simulation.js';
import { DeliveryCounts } from '#kits/subscriptions/domain/delivery-counts.js';
import { Quota } from '#lib/quota/quota.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { BatchLimits } from '../../core/batch-rules.js';
import { Admission } from '../admission.js';
import { BatchingSubscriber } from '../batching-subscriber.js';
import { Handshakes } from '../handshakes.js';
import type { AttemptOutcome, DeliveryTarget, PushPolicy, TargetOrigin } from '../ports.js';
import { sendConditions } from '../send-conditions.js';
import { ShareQueues } from '../share-queues.js';
import { MemorySlots } from './memory-slots.js';

/** A status, the rejected offsets of a 200, or a promise of a status. */
export type Reply = number | readonly number[] | Promise<number>;

const causeOf: DeliveryTarget['causeOf'] = ({ status }) =>
  status === 413 ? 'size' : status === 503 ? 'receiver' : 'events';
const QUIET_ROUNDS = 4;
/**
 * The checkpoints that may fail at one moment without a new request. The engine pauses after a
 * failed one, but the clock stands still here, and each checkpoint may make a lane read again.
 */
const FAILED_CHECKPOINTS = 8;
const ignore = (): void => undefined;

/** One batched subscription and its receiver. Each event has a size of 100 bytes. */
export class BatchSimulation extends EngineSimulation<BatchingSubscriber> {
  batch: BatchLimits | undefined = { maxEvents: 8, maxBytes: 10_000, maxWaitMs: 10_000 };
  policy: PushPolicy = {
    ordered: false,
    inFlight: { from: 4, to: 4 },
    maxPerSecond: null,
    schedule: { backoffsMs: [5_000, 60_000, 60_000], jitter: 0 },
    attemptTimeoutMs: 15_000,
  };
  reply: (offsets: readonly number[]) => Reply = () => 200;
  /** Disables the subscription after a 410. */
  disable = async (): Promise<void> => undefined;
  /** The delay that each failure asks for. */
  retryAfterMs = 0;
  /** The offsets of each request. */
  readonly requests: (readonly number[])[] = [];
  /** The offsets that were sent as bytes in place of JSON, or the other way round. */
  readonly inWrongForm: number[] = [];
  /** Whether new targets have an access token. */
  hasToken = false;
  /** The server of new targets. Undefined: they open no connections. */
  origin: TargetOrigin | undefined;
  handshakes = new Handshakes({ monotonicMs: () => 0 });
  /** The conditions of new subscribers. */
  conditions = sendConditions;
  private passes = 0;
  private readonly taken: number[] = [];

  constructor(maxPending = 1_000, limits: Partial<LaneLimits> = {}) {
    const lane = { ...defaultDeliveryLimits.lane, catchUpWaiting: 4, ...limits };
    super({ ...defaultDeliveryLimits, lane, maxPending });
  }

  /** Ascending, with repeats. */
  get accepted(): readonly number[] {
    return this.taken.toSorted((one, other) => one - other);
  }

  /** Offset, state and attempts of the stored pending records. */
  get rows(): readonly (readonly [number, string, number])[] {
    return [...this.store.model.rows.values()]
      .filter(({ state }) => state !== 'done')
      .sort((one, other) => one.offset - other.offset)
      .map(({ offset, state, attempts }) => [offset, state, attempts]);
  }

  add(count: number, more: Partial<SimulatedEvent> = {}): Promise<void> {
    for (let left = count; left > 0; left -= 1) {
      this.publish({ key: undefined, type: 't', delayMs: 0, bytes: 100, ...more });
    }
    return this.pass(0);
  }

  /** Moves the clock, and lets the engine work until it reads and sends no more. */
  async pass(ms: number, times = 1): Promise<void> {
    this.now += ms;
    // In two passes of three, the lane sleeps whenever it may, also while a checkpoint is written.
    const sleep = (this.passes += 1) % 3 === 0 ? ignore : () => this.sleep();
    this.store.whileWriting = sleep;
    let failed = 0;
    for (let quiet = 0; quiet < QUIET_ROUNDS; quiet += 1) {
      const sent = this.requests.length;
      const work = sent + this.reads;
      this.owner.subscriber.pump();
      if (failed < FAILED_CHECKPOINTS && !(await this.owner.save())) failed += 1;
      sleep();
      await turn();
      if (this.requests.length > sent) failed = 0;
      if (this.requests.length + this.reads > work) quiet = 0;
    }
    if (times > 1) await this.pass(ms, times - 1);
  }

  async crash(): Promise<void> {
    await this.kill();
    await this.takeOver();
    await this.pass(0);
  }

  /** Applies `batch`, `policy` and a status. */
  change(status = this.state.status): Promise<void> {
    const since =
      status === this.state.status ? this.state.since : new Date(this.now).toISOString();
    this.state = { ...this.state, status, since, settings: {} } as SubscriptionState;
    this.announce();
    return this.pass(0);
  }

  readonly slots = new MemorySlots();

  protected createSubscriber(state: SubscriptionState, shared: SubscriberServices) {
    const services = {
      ...shared,
      targets: {
        prepare: () => this.target,
        policyOf: () => this.policy,
      },
      listener: { attempted: ignore, gone: () => this.disable() },
      countsOf: () => new DeliveryCounts(),
      attempts: new Quota(Infinity),
      shareQueues: new ShareQueues(),
      admission: new Admission(new Quota(Infinity)),
      handshakes: this.handshakes,
      slots: this.slots,
      failureBytes: Infinity,
      retentionOf: () => ({}),
      accepts: { pause: undefined },
      extraAttempts: new Quota(0),
    };
    return new BatchingSubscriber(state, services, this.conditions);
  }

  private get target(): DeliveryTarget {
    return {
      policy: this.policy,
      hasToken: this.hasToken,
      origin: this.origin,
      causeOf,
      deliver: async (event) => {
        const result = await this.receive([event]);
        if (result.outcome !== 'delivered' || !result.rejected?.all) return result;
        return { outcome: 'failed', error: result.rejected.error, slowDown: false };
      },
      batches: this.batch && {
        limits: this.batch,
        sizeOf: () => 100,
        causeOf,
        deliver: (events) => this.receive(events),
      },
    };
  }

  private async receive(events: readonly DeliverableEvent[]): Promise<AttemptOutcome> {
    const offsets = events.map(({ event }) => Number(event.id));
    this.requests.push(offsets);
    this.inWrongForm.push(...offsets.filter((_, at) => !this.hasPresentForm(events[at]!.event)));
    const reply = await this.reply(offsets);
    const [status, listed] = typeof reply === 'number' ? [reply, []] : [200, reply];
    const error = { code: 'failed', message: '', status };
    if (status === 410) return { outcome: 'gone', error };
    const { retryAfterMs } = this;
    if (status !== 200) return { outcome: 'failed', error, slowDown: false, retryAfterMs };
    const indexes = new Set(listed.map((each) => offsets.indexOf(each)).filter((at) => at >= 0));
    this.taken.push(...offsets.filter((_, index) => !indexes.has(index)));
    return {
      outcome: 'delivered',
      rejected: { indexes, error, all: indexes.size === events.length },
    };
  }
}

/** The offsets from `from` on, before `end`. */
export const range = (from: number, end: number): readonly number[] =>
  Array.from({ length: end - from }, (_, index) => from + index);
