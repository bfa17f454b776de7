import { Inject, Injectable } from '@nestjs/common';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { readRange } from '#kafka/client/read-range.js';
import type {
  CountRangeRequest,
  RangeCount,
  RangePlan,
  ResendRangeRequest,
} from '#kafka/contracts/delivery-requests.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { RecordDecoder } from '#kits/schema-registry/record-decoder.js';
import {
  SubscriptionMatcher,
  wasSubscribedAt,
} from '#kits/subscriptions/domain/subscription-matcher.js';
import { requestedOperation } from '#kits/subscriptions/persistence/operations.js';
import { SubscriptionDirectory } from '#kits/subscriptions/subscription-directory.js';
import type { PeriodicTask } from '#lib/async/periodic-task.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import type { OperationState } from '#model/deliveries/delivery-shapes.js';
import { isShownTo } from '#model/events/codec/event-view.js';
import type { LogRecord } from '#model/log/log-record.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { inTopic } from '#model/subscriptions/subscription-topics.js';
import { storedOrderKey } from '../core/order-key.js';
import { DELIVERY_POLICIES } from '../delivery-module.options.js';
import { DeliveryProcess } from '../delivery-process.js';
import type { ChosenRecord } from '../persistence/manual-retry.store.js';
import { RangeResendStore, type ResendPart } from '../persistence/range-resend.store.js';
import { asDelivered } from '../runtime/decoding.js';
import type { DeliveryPolicies } from '../runtime/ports.js';
import { ReadEvent } from '../runtime/read-event.js';

/** One part looks at no more than this of the log. */
const SCANNED = { offsets: 10_000, bytes: 4 * 1024 * 1024 };
const COUNT_WITHIN_MS = 5_000;
/** The largest total that an operation can store. */
const MOST_EVENTS = 2 ** 31 - 1;
/** By the result of a step. A part blocks checkpoints, so even the shortest pause lets them run. */
const PAUSES_MS = { applied: 50, waiting: 250, none: 15_000 };

const offsetsIn = ({ ranges }: RangePlan): number =>
  ranges.reduce((sum, { from, to }) => sum + to - from, 0);

/** Sends a subscription the events of a range again, a part at a time, beside its live events. */
@Injectable()
export class ResendRange {
  private readonly steps: PeriodicTask;

  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    private readonly directory: SubscriptionDirectory,
    private readonly store: RangeResendStore,
    private readonly delivery: DeliveryProcess,
    private readonly unitOfWork: UnitOfWork,
    private readonly decoder: RecordDecoder,
    @Inject(DELIVERY_POLICIES) private readonly policies: DeliveryPolicies,
    tasks: TaskRunner,
  ) {
    let pauseMs = PAUSES_MS.none;
    this.steps = tasks.add({
      name: `Resending ranges to ${directory.kind}s`,
      run: async () => {
        const resend = await store.claim();
        // Set before the step, so that a resend that cannot be read does not slow the others down.
        pauseMs = PAUSES_MS[typeof resend === 'string' ? resend : 'applied'];
        if (typeof resend === 'string') return;
        const subscription = await directory.require(resend.subscriptionUid);
        const part = await this.nextPart(subscription, resend.plan, resend.partEvents);
        await store.advance(resend, part);
        delivery.wake();
      },
      pauseMs: () => (this.steps.isFailing ? Math.max(pauseMs, PAUSES_MS.waiting) : pauseMs),
    });
  }

  /**
   * Counts the events that `start` would resend. Of a large range, it reads a share, and estimates.
   * @throws SubscriptionNotFound, LogUnavailable, RegistryUnavailable, DatabaseUnavailable
   */
  async count({ subscriptionUid, plan }: CountRangeRequest): Promise<RangeCount> {
    const subscription = await this.directory.require(subscriptionUid);
    const until = performance.now() + COUNT_WITHIN_MS;
    let [rest, found] = [plan, 0];
    while (rest.ranges.length > 0 && performance.now() < until) {
      const part = await this.nextPart(subscription, rest, Infinity);
      [rest, found] = [part.rest, found + part.records.length];
    }
    const isExact = rest.ranges.length === 0;
    const share = isExact ? 1 : 1 - offsetsIn(rest) / offsetsIn(plan);
    const total = Math.min(MOST_EVENTS, Math.round(found / share));
    return { total, isExact, hasGaps: rest.hasGaps };
  }

  /** Repeating an operation id starts nothing. @throws SubscriptionNotFound, DatabaseUnavailable */
  async start(request: ResendRangeRequest): Promise<OperationState> {
    await this.directory.require(request.subscriptionUid);
    const operation = requestedOperation('resend', request, this.unitOfWork);
    const state = await this.store.start(operation, request.plan);
    this.steps.wakeSoon();
    return this.delivery.carryOut(request.subscriptionUid, state);
  }

  /** Reads on in the plan's first range, which then goes last, so that partitions take turns. */
  private async nextPart(
    subscription: SubscriptionState,
    plan: RangePlan,
    mostEvents: number,
  ): Promise<ResendPart> {
    const { topic, topicId } = plan;
    const view = inTopic(subscription, topic);
    if (view === undefined) return { records: [], rest: { ...plan, ranges: [], hasGaps: true } };
    const [range, ...others] = plan.ranges;
    const to = Math.min(range!.to, range!.from + SCANNED.offsets);
    const scanned = { ...range!, topic, topicId, to };
    const ended = await this.store.endedEarly({ ...scanned, subscriptionUid: view.uid });
    const choose = this.chooserFor(view, plan);
    const records: ChosenRecord[] = [];
    let [from, bytes, hasGaps] = [scanned.from, 0, plan.hasGaps];
    reading: for await (const slice of readRange(this.log, scanned)) {
      hasGaps ||= slice.gap !== undefined;
      for (const record of slice.records) {
        from = record.offset;
        if (records.length === mostEvents || bytes >= SCANNED.bytes) break reading;
        const chosen = ended.has(record.offset) ? undefined : await choose(record);
        if (chosen !== undefined) records.push(chosen);
        bytes += record.bytes;
      }
      from = slice.nextOffset;
    }
    const ranges = from < range!.to ? [...others, { ...range!, from }] : others;
    const isOrdered = this.policies.policyOf(view).ordered;
    return { records, rest: { ...plan, ranges, hasGaps, isOrdered } };
  }

  /** Selects the events that the subscription matches, except jobs whose delay has not ended. */
  private chooserFor(view: SubscriptionState, plan: RangePlan) {
    const { topic, topicId, subscribedOnly, fromMs = -Infinity, toMs = Infinity } = plan;
    const matcher = new SubscriptionMatcher(view);
    const policy = this.policies.policyOf(view);
    return async (record: LogRecord): Promise<ChosenRecord | undefined> => {
      if (record.timestamp < fromMs || record.timestamp >= toMs) return undefined;
      const read = ReadEvent.of(record);
      const { tenant } = read.event;
      if (!isShownTo(view.tenant, read.event)) return undefined;
      if (subscribedOnly && !wasSubscribedAt(view, topicId, record)) return undefined;
      const delay = policy.delayMsOf?.(read.event, () => record.timestamp);
      if (typeof delay === 'number' && delay > 0 && record.timestamp + delay > Date.now())
        return undefined;
      const { summary, event } = await asDelivered(this.decoder, view, read);
      const { partition, offset, leaderEpoch } = record;
      if (!matcher.matches(topicId, { partition, offset, leaderEpoch, event })) return undefined;
      const orderKey = storedOrderKey(read.orderKeyUnder(policy));
      return { topic, topicId, partition, offset, orderKey, tenant, record: read, summary };
    };
  }
}
