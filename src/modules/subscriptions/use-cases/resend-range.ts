import { Injectable, Logger } from '@nestjs/common';

import { findDownstream, type Downstream } from '#kafka/contracts/activity.contracts.js';
import type { RangePlan } from '#kafka/contracts/delivery-requests.js';
import type { RequestClient } from '#kafka/transport/client/request-client.js';
import { InjectRequestClient } from '#kafka/transport/tokens.js';
import { isHeldToPeriods, seesGroups, seesTopicFigures } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { newOperationId } from '#kits/subscriptions/domain/operation.js';
import { requireTopic } from '#kits/subscriptions/domain/require-topic.js';
import { LogPositions } from '#kits/subscriptions/positions/log-positions.js';
import { parseStart, startTimestamp } from '#kits/subscriptions/positions/start-position.js';
import { operationEntry } from '#kits/telemetry/audit/audit-entry.js';
import { messageOf } from '#lib/errors/message-of.js';
import type { OperationState } from '#model/deliveries/delivery-shapes.js';
import { PositionInvalid } from '#model/events/topic.errors.js';
import type { Subscription } from '../domain/subscription.js';
import { Confirmations, requireAlone, type TwoSteps } from '../kinds/confirmations.js';
import { DeliveryKinds } from '../kinds/delivery-kinds.js';
import { ReadSubscriptions } from './read-subscriptions.js';

/** Producers set the timestamps, so records of a period may lie behind later ones. */
const LATE_MS = 3_600_000;

/** A range as unchecked JSON, or the confirmation of a dry run. */
export interface RangeChoice extends TwoSteps {
  readonly from?: unknown;
  readonly to?: unknown;
  /** Required for a webhook with several topics. */
  readonly topic?: string;
}

/** Sends a queue or a webhook the events of a range again, at once or after a dry run. */
@Injectable()
export class ResendRange {
  private readonly logger = new Logger(ResendRange.name);

  constructor(
    @InjectRequestClient('subscriptions') private readonly client: RequestClient,
    private readonly subscriptions: ReadSubscriptions,
    private readonly positions: LogPositions,
    private readonly kinds: DeliveryKinds,
    private readonly confirmations: Confirmations,
  ) {}

  /**
   * @throws SubscriptionNotFound, UnsupportedByKind, PositionInvalid, ConfirmationNotAlone,
   *   ConfirmationOutdated, TopicNotFound, TopicRequired, LogUnavailable, RequestTimedOut, RemoteError
   */
  async execute(principal: Principal, id: string, { confirmation, ...choice }: RangeChoice) {
    const subscription = await this.subscriptions.get(principal, id);
    const { uid: subscriptionUid, kind } = subscription;
    if (confirmation !== undefined) {
      requireAlone(choice);
      const { operationId, plan } = this.confirmations.open(
        'resend',
        subscriptionUid,
        confirmation,
      );
      return this.start(principal, subscription, operationId, plan);
    }
    const uncounted = await this.planOf(principal, subscription, choice);
    const [count, downstream] = await Promise.all([
      this.kinds.ask(kind, 'countRange', { subscriptionUid, plan: uncounted }),
      choice.dryRun === true ? this.downstreamOf(principal, subscriptionUid) : undefined,
    ]);
    const [operationId, plan] = [newOperationId(kind), { ...uncounted, total: count.total }];
    if (downstream === undefined) return this.start(principal, subscription, operationId, plan);
    const partitions = plan.ranges.map(({ partition, from, to }) => ({ partition, from, to }));
    return {
      ...count,
      ...(seesTopicFigures(principal) && { partitions }),
      downstream,
      ...this.confirmations.issue('resend', subscriptionUid, { operationId, plan }),
    };
  }

  private async planOf(
    principal: Principal,
    subscription: Subscription,
    choice: RangeChoice,
  ): Promise<RangePlan> {
    const view = requireTopic(subscription, choice.topic);
    const ends = [parseStart(choice.from, 'from'), parseStart(choice.to, 'to')] as const;
    const [named, alsoNamed = named] = ends.flatMap((end) =>
      typeof end === 'object' && 'offsets' in end ? [Object.keys(end.offsets)] : [],
    );
    if (String(named) !== String(alsoNamed))
      throw new PositionInvalid('`from` and `to` must name the same partitions.');
    const [fromMs, toMs] = ends.map((end) =>
      typeof end === 'object' && 'time' in end ? startTimestamp(end.time) : undefined,
    );
    const last = toMs === undefined ? ends[1] : { time: new Date(toMs + LATE_MS).toISOString() };
    const { topicId, ranges: all } = await this.positions.fixRange(view.topic, ends[0], last);
    const { offsets: oldest } = await this.positions.fixStart(view.topic, 'earliest');
    const ranges = all.filter(({ partition }) => named?.includes(String(partition)) ?? true);
    if (ranges.some(({ from, to }) => from > to) || (fromMs ?? 0) > (toMs ?? Infinity))
      throw new PositionInvalid('`from` must not be after `to`.');
    return {
      topic: view.topic,
      topicId,
      ranges: ranges.filter(({ from, to }) => from < to),
      fromMs,
      toMs,
      subscribedOnly: isHeldToPeriods(principal, view),
      total: 0,
      // The log no longer has the record before the period, so it may lack some of the period too.
      hasGaps:
        fromMs !== undefined &&
        ranges.some(({ partition, from }) => from > 0 && from === oldest[partition]),
    };
  }

  private start(
    principal: Principal,
    subscription: Subscription,
    operationId: string,
    plan: RangePlan,
  ): Promise<OperationState> {
    const { uid: subscriptionUid, kind } = subscription;
    const audit = operationEntry(principal, 'subscription.resent', subscription, operationId);
    return this.kinds.ask(kind, 'resendRange', { subscriptionUid, operationId, audit, plan });
  }

  /** The dry run works without the map, and then says so. */
  private async downstreamOf(principal: Principal, subscriptionUid: string): Promise<Downstream> {
    const none = (omission: string): Downstream => ({ consumers: [], omissions: [omission] });
    if (!seesGroups(principal)) return none('This key may not see the consumers downstream.');
    const { topics, subscriptionTopics } = principal;
    const request = { subscriptionUid, topics, subscriptionTopics };
    return this.client.request(findDownstream, request).catch((error: unknown) => {
      this.logger.warn(`A dry run lacks its consumers downstream: ${messageOf(error)}`);
      return none('The consumers downstream are unknown: the map is not available.');
    });
  }
}
