import { Inject, Injectable } from '@nestjs/common';
import pLimit, { type LimitFunction } from 'p-limit';

import { chunksOf } from '#common/collections/chunks-of.js';
import { groupBy } from '#common/collections/group-by.js';
import { decodePageCursor, encodePageCursor, type Page } from '#common/collections/paging.js';
import { isMessageId, messageId } from '#common/events/message-id.js';
import { recordTime } from '#common/events/record-time.js';
import { RequestInvalid } from '#common/http/request-errors.js';
import { CLOCK, type Clock } from '#common/time/clock.js';
import type { EventInTopic, EventSummary } from '#kafka/contracts/delivery-shapes.js';
import { MAX_STATUSES } from '#kafka/contracts/delivery-status.js';
import { inTopic, topicViews } from '#kafka/contracts/subscription-topics.js';
import type { SubscriptionState } from '#kafka/contracts/subscriptions.contracts.js';
import type { Principal } from '#shared/auth/principal.js';
import { startOffsetOf } from '#shared/subscriptions/domain/delivery-status.js';
import { AttemptLog } from '../../domain/attempts/attempt.js';
import {
  customerStatus,
  type CustomerStatus,
  type SelectableStatus,
} from '../../domain/attempts/customer-status.js';
import { checkedStatus } from '../../domain/fate/checked-status.js';
import { explainMatch, matchResultOf } from '../../domain/fate/match.js';
import { subscriptionFate } from '../../domain/fate/subscription-fate.js';
import { DeliveryModules } from '../../reading/delivery-modules.js';
import { StoredEvents, type StoredEvent } from '../../reading/stored-events.js';
import { VisibleSubscriptions } from '../../reading/visible-subscriptions.js';
import { SearchEvents, type Hit, type SearchQuery } from '../fate/search-events.js';

/**
 * For all lists of a tenant together. Each event costs a query in the module `webhooks`, whose
 * checkpoints must not wait for those.
 */
const EVENTS_AT_ONCE = 4;
/** Later events of a list get the status `unknown`, so that timeouts do not add up. */
const ASK_WITHIN_MS = 10_000;
const UNKNOWN = customerStatus({ state: 'unavailable', next: null });
const MAX_EVENTS = 50;

/** Which deliveries to list. */
export interface DeliveryQuery extends Pick<
  SearchQuery,
  'type' | 'from' | 'to' | 'limit' | 'cursor'
> {
  readonly endpoint?: string;
  readonly status?: SelectableStatus;
  /** An event's whole id, key, message id or correlation id. */
  readonly q?: string;
}

type Names = Pick<EventSummary, 'type' | 'eventId' | 'messageId' | 'key'>;

/** One event on its way to one endpoint. `at` is null if its topic no longer has it. */
export interface ListedDelivery extends Names, CustomerStatus, EventInTopic {
  readonly endpoint: string;
  readonly at: string | null;
}

interface Result<Item> extends Page<Item> {
  /** Whether a part of the log, or a status that the query selects by, could not be read. */
  readonly isPartial: boolean;
}

/** An event, and the webhooks that want it, each as it reads the event's topic. */
interface Candidate {
  readonly names: Names;
  readonly stored: StoredEvent;
  readonly webhooks: readonly SubscriptionState[];
}

/** Lists a customer's events with their status, also those that have had no attempt. */
@Injectable()
export class ListDeliveries {
  private readonly askingTenants = new Map<string, LimitFunction>();

  constructor(
    private readonly subscriptions: VisibleSubscriptions,
    private readonly search: SearchEvents,
    private readonly events: StoredEvents,
    private readonly modules: DeliveryModules,
    private readonly attempts: AttemptLog,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {}

  /**
   * @param principal a portal token
   * @throws SubscriptionNotFound, RequestInvalid, CursorInvalid, LogUnavailable, RequestTimedOut
   */
  async execute(principal: Principal, asked: DeliveryQuery): Promise<Result<ListedDelivery>> {
    const query = { ...asked, limit: Math.min(asked.limit, MAX_EVENTS) };
    const { endpoint, status, q, type, from, to } = query;
    if ((from ?? 0) >= (to ?? this.clock.now().getTime()))
      throw new RequestInvalid('The period must begin in the past, and before its end.');
    const webhooks =
      endpoint === undefined
        ? this.subscriptions.webhooksOf(principal, principal.tenant!)
        : [await this.subscriptions.require(principal, endpoint)];
    const hasRows = status === 'given-up' || status === 'retrying';
    const { data, nextCursor, isPartial } = await (hasRows &&
    (q ?? type ?? from ?? to) === undefined
      ? this.fromRows(webhooks, query)
      : this.fromLog(principal, webhooks, query));
    const all = await this.withStatuses(principal.tenant!, data);
    if (status === undefined) return { data: all, nextCursor, isPartial };
    return {
      data: all.filter((each) => each.status === status),
      nextCursor,
      isPartial: isPartial || all.some((each) => each.status === 'unknown'),
    };
  }

  /** The present status of a listed event. @throws like `execute` */
  async statusOf(principal: Principal, id: string, chosen: EventInTopic): Promise<CustomerStatus> {
    const { stored, webhooks } = await this.locate(
      await this.subscriptions.require(principal, id),
      chosen,
    );
    return (await this.statuses(stored, webhooks))[0]!;
  }

  /** It never searches payloads, because an endpoint's transform may hide parts of them. */
  private async fromLog(
    { tenant }: Principal,
    webhooks: readonly SubscriptionState[],
    { q, ...query }: DeliveryQuery,
  ): Promise<Result<Candidate>> {
    const byTopic = groupBy(webhooks.flatMap(topicViews), ({ topic }) => topic);
    const candidateOf = (hit: Hit): Candidate | undefined => {
      const { topic } = hit.position;
      const stored = this.events.describe(hit, tenant);
      const wanting = byTopic
        .get(topic)!
        .filter((each) => matchResultOf(each, stored) === 'matched');
      if (wanting.length === 0) return undefined;
      const { id: eventId, type, partitionkey: key = null } = hit.event;
      const names = { eventId, type, key, messageId: messageId(topic, hit.event) };
      return { names, stored, webhooks: wanting };
    };
    const firstOffset: SearchQuery['firstOffset'] = (at) =>
      Math.min(...byTopic.get(at.topic)!.map((each) => startOffsetOf(each, at)));
    const { data, nextCursor, searched } = await this.search.execute(
      { tenant },
      [...byTopic.keys()],
      { ...query, ...(q && isMessageId(q) ? { messageId: q } : { exact: q }), firstOffset },
      candidateOf,
    );
    return { data, nextCursor, isPartial: searched.skippedTopics.length > 0 };
  }

  /** Failed events may be rare in the log, or gone from it. Their rows name them all. */
  private async fromRows(
    webhooks: readonly SubscriptionState[],
    { status, limit, cursor }: DeliveryQuery,
  ): Promise<Result<Candidate>> {
    const [first = '', resumed] = cursor ? decodePageCursor(cursor, 2).map(String) : [];
    const left = webhooks
      .filter(({ uid }) => uid >= first)
      .sort((a, b) => (a.uid < b.uid ? -1 : 1));
    const page = { data: [] as Candidate[], nextCursor: null, isPartial: false };
    for (const webhook of left) {
      const { uid } = webhook;
      if (page.data.length === limit) return { ...page, nextCursor: encodePageCursor([uid, '']) };
      const after = (uid === first && resumed) || null;
      const request = { subscriptionUid: uid, limit: limit - page.data.length, after };
      const { rows, next } = await this.modules.failedEvents(request, status === 'given-up');
      for (const names of rows) page.data.push({ names, ...(await this.locate(webhook, names)) });
      if (next !== null) return { ...page, nextCursor: encodePageCursor([uid, next]) };
    }
    return page;
  }

  private async locate(webhook: SubscriptionState, { topic, partition, offset }: EventInTopic) {
    const view = inTopic(webhook, topic ?? webhook.topic);
    // The topic was deleted. The empty id finds no other event in its place.
    const topicId = view ? this.subscriptions.topicIdOf(view) : '';
    const position = { topic: topic ?? webhook.topic, topicId, partition, offset };
    const stored = view && (await this.events.find(position, view));
    return {
      stored: stored ?? { position, event: null, record: undefined },
      webhooks: [view ?? webhook],
    };
  }

  private async withStatuses(tenant: string, candidates: readonly Candidate[]) {
    const limit = this.askingTenants.get(tenant) ?? pLimit(EVENTS_AT_ONCE);
    this.askingTenants.set(tenant, limit);
    const endsAt = this.clock.monotonicMs() + ASK_WITHIN_MS;
    const ask = (each: Candidate) => this.deliveriesOf(each, this.clock.monotonicMs() < endsAt);
    try {
      return (await Promise.all(candidates.map((each) => limit(ask, each)))).flat();
    } finally {
      if (this.askingTenants.get(tenant)?.activeCount === 0) this.askingTenants.delete(tenant);
    }
  }

  private async deliveriesOf(
    { names, stored, webhooks }: Candidate,
    hasTime: boolean,
  ): Promise<ListedDelivery[]> {
    const at = recordTime(stored.record?.timestamp ?? -1) ?? null;
    const statuses: CustomerStatus[] = [];
    if (hasTime)
      for (const part of chunksOf(webhooks, MAX_STATUSES))
        statuses.push(...(await this.statuses(stored, part)));
    const event = { ...names, ...stored.position, at };
    return webhooks.map(({ id, topics }, index) => ({
      ...event,
      ...(statuses[index] ?? UNKNOWN),
      endpoint: id,
      topic: topics && event.topic,
    }));
  }

  /** It applies the rules of an event's fate, so the portal and the console agree. */
  private async statuses(stored: StoredEvent, webhooks: readonly SubscriptionState[]) {
    const uids = webhooks.map(({ uid }) => uid);
    const [statuses, attemptsOf] = await Promise.all([
      this.modules.statuses(stored.position, webhooks),
      this.attempts.ofEvents([stored.position], uids),
    ]);
    return webhooks.map((subscription) => {
      const match = explainMatch(subscription, stored, false);
      const status = statuses[subscription.uid];
      const checked = status && checkedStatus(subscription, stored, match, status);
      const logged = attemptsOf(stored.position, subscription.uid);
      return customerStatus(
        subscriptionFate({ subscription, match }, checked, logged),
        checked?.until,
      );
    });
  }
}
