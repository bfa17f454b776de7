import { Inject, Injectable } from '@nestjs/common';

import { requireTopic } from '#kits/subscriptions/domain/require-topic.js';
import { SubscriptionNotFound } from '#kits/subscriptions/subscription.errors.js';
import { chosenPosition } from '#lib/http/chosen-position.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { attemptStatuses } from '#model/deliveries/attempt-report.js';
import type {
  EventInTopic,
  EventSummary,
  WaitingEvent,
} from '#model/deliveries/delivery-shapes.js';
import type { EventPosition } from '#model/deliveries/delivery-status.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import { keyFieldsOf } from '#model/events/event-key.js';
import { isMessageId, messageId } from '#model/events/message-id.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { inTopic, readTopics, topicViews } from '#model/subscriptions/subscription-topics.js';
import { matchResultOf } from '../../events/domain/match.js';
import { StoredEvents, type StoredEvent } from '../../events/reading/stored-events.js';
import { SearchEvents, type Hit } from '../../events/use-cases/search-events.js';
import { DeliveryModules } from '../../reading/delivery-modules.js';
import { VisibleSubscriptions } from '../../reading/visible-subscriptions.js';
import { attemptOf, LAST_KEY, newestAttempts } from '../domain/attempt-pack.js';
import {
  attemptsAmong,
  DeliveryNotFound,
  DeliverySearchUnfinished,
  isEventOf,
  isNamed,
  messageIdIn,
  type DeliveryName,
} from '../domain/delivery.js';
import { AttemptStore } from '../persistence/attempt.store.js';

/** A search that takes longer ends. It has asked for block filters, so a later one is quicker. */
const SEARCH_MS = 8_000;
/** The rows of one id that it compares. */
const MOST_COPIES = 100;

type Names = Partial<Omit<EventSummary, 'type' | 'eventId'>> & {
  readonly messageId: string;
  readonly type?: string | null;
  readonly eventId?: string | null;
  readonly tenant?: string | null;
};

/** An event that belongs to a subscription. */
export interface FoundDelivery {
  /** As it reads the event's topic. */
  readonly subscription: SubscriptionState;
  readonly names: Names;
  readonly stored: StoredEvent;
  /** Its pending record, if that has led to it. */
  readonly row?: WaitingEvent;
}

/** The names of an event that the log has. */
export function namesOf(topic: string, event: CloudEvent): Names {
  const { id: eventId, source, type, tenant } = event;
  return {
    messageId: messageId(topic, event),
    eventId,
    source,
    type,
    tenant,
    ...keyFieldsOf(event),
  };
}

/**
 * Finds the event of a delivery (docs/design/activity.md#a-webhooks-deliveries). A match, a pending
 * record or an attempt must prove that the subscription may have it. The caller checks the right to
 * the subscription.
 */
@Injectable()
export class FindDeliveries {
  constructor(
    private readonly subscriptions: VisibleSubscriptions,
    private readonly search: SearchEvents,
    private readonly events: StoredEvents,
    private readonly modules: DeliveryModules,
    private readonly attempts: AttemptStore,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {}

  /**
   * Of several events with one id, the newest counts, unless a position names one.
   * @throws DeliveryNotFound, DeliverySearchUnfinished, SubscriptionNotFound, RequestInvalid,
   *   TopicRequired, LogUnavailable, RegistryUnavailable, RequestTimedOut
   */
  async byId(subscription: SubscriptionState, name: DeliveryName): Promise<FoundDelivery> {
    const { id, kind } = subscription;
    if (kind !== 'webhook' && kind !== 'queue') throw new SubscriptionNotFound(id, 'webhook');
    const at = chosenPosition(name);
    if (at) return this.atPosition(subscription, name, at);
    const { newest, isComplete } = await this.inLog(subscription, name);
    const ids = [...new Set(topicViews(subscription).map((view) => messageIdIn(view, name)))];
    const found =
      newest ??
      (await this.inRows(subscription, ids)) ??
      (await this.inAttempts(subscription, ids));
    if (found) return found;
    throw isComplete ? new DeliveryNotFound(id, name.id) : new DeliverySearchUnfinished();
  }

  /**
   * The delivery that the portal has listed. Its sealed id is the proof.
   * @param listedAs null: the attempt that was listed had no message id
   * @throws DeliveryNotFound, TopicRequired, LogUnavailable, RegistryUnavailable
   */
  async listed(subscription: SubscriptionState, at: EventInTopic, listedAs: string | null) {
    if (listedAs === null) throw new DeliveryNotFound(subscription.id, null);
    const position = this.positionOf(subscription, at);
    const attempt = (await this.attemptsAt(subscription, position)).findLast(
      (each) => each.messageId === listedAs,
    );
    return this.read(subscription, position, { ...attempt, messageId: listedAs });
  }

  /** The delivery of a pending record. @throws LogUnavailable, RegistryUnavailable */
  async ofRow(subscription: SubscriptionState, row: WaitingEvent): Promise<FoundDelivery> {
    const { topic, topicId, partition, offset } = row;
    return { ...(await this.read(subscription, { topic, topicId, partition, offset }, row)), row };
  }

  /** A message id belongs to one topic, so a webhook with several needs no `topic`. */
  private async atPosition(subscription: SubscriptionState, name: DeliveryName, at: EventInTopic) {
    const views = name.topic ? [requireTopic(subscription, name.topic)] : topicViews(subscription);
    for (const view of views) {
      const position = this.positionOf(subscription, { ...at, topic: view.topic });
      const id = messageIdIn(view, name);
      const attempt = attemptsAmong(await this.attemptsAt(view, position), id).at(-1);
      const found = await this.read(view, position, { ...attempt, messageId: id });
      const isAttempted = attempt && (attempt.messageId ?? found.stored.event) !== null;
      if (isAttempted || matchResultOf(view, found.stored) === 'matched') return found;
    }
    const kept = await this.inRows(
      subscription,
      views.map((view) => messageIdIn(view, name)),
      at,
    );
    if (kept) return kept;
    throw new DeliveryNotFound(subscription.id, name.id);
  }

  private async inLog(subscription: SubscriptionState, name: DeliveryName) {
    const select = (hit: Hit): FoundDelivery | undefined => {
      const view = inTopic(subscription, hit.position.topic)!;
      if (!isNamed(view, name, hit.event)) return undefined;
      const stored = this.events.describe(hit, view.tenant);
      if (matchResultOf(view, stored) !== 'matched') return undefined;
      return { subscription: view, stored, names: namesOf(view.topic, hit.event) };
    };
    const term = isMessageId(name.id) ? { messageId: name.id } : { exact: name.id };
    const endsAt = this.clock.monotonicMs() + SEARCH_MS;
    for (let cursor: string | undefined, hasSkipped = false; ;) {
      const query = { ...term, limit: 1, cursor };
      const page = await this.search.execute(subscription, readTopics(subscription), query, select);
      hasSkipped ||= page.searched.skippedTopics.length > 0;
      cursor = page.nextCursor ?? undefined;
      if (page.data[0] || !cursor || this.clock.monotonicMs() > endsAt)
        return { newest: page.data[0], isComplete: !cursor && !hasSkipped };
    }
  }

  /** A failed delivery outlasts its event in the topic. */
  private async inRows(
    subscription: SubscriptionState,
    messageIds: readonly string[],
    at?: EventInTopic,
  ) {
    const page = { limit: MOST_COPIES, after: null, only: { messageIds } };
    const row = (await this.modules.rows(subscription, page)).waiting.findLast(
      ({ partition, offset }) => !at || (partition === at.partition && offset === at.offset),
    );
    return row && this.ofRow(subscription, row);
  }

  /** A seek or a resend also delivers events that do not match. */
  private async inAttempts(subscription: SubscriptionState, messageIds: readonly string[]) {
    for (const id of messageIds) {
      const selection = { before: LAST_KEY, since: 0, limit: 1, names: { messageId: id } };
      const { packs } = await this.attempts.packsBefore(
        [subscription.uid],
        attemptStatuses,
        selection,
      );
      const [found] = newestAttempts(packs, selection);
      if (found === undefined) continue;
      const { topicId, partition } = found.pack.facts;
      const topic = this.subscriptions.topicNameOf(subscription, topicId);
      const position = { topic, topicId, partition, offset: found.offset };
      return this.read(subscription, position, { ...attemptOf(found), messageId: id });
    }
    return undefined;
  }

  private positionOf(subscription: SubscriptionState, { topic, partition, offset }: EventInTopic) {
    const view = requireTopic(subscription, topic);
    return { topic: view.topic, topicId: this.subscriptions.topicIdOf(view), partition, offset };
  }

  private async attemptsAt({ uid }: SubscriptionState, position: EventPosition) {
    return (await this.attempts.ofEvents([position], [uid]))(position, uid);
  }

  /** The topic may be deleted, or have another event at the offset. Then only the names remain. */
  private async read(
    subscription: SubscriptionState,
    position: EventPosition,
    names: Names,
  ): Promise<FoundDelivery> {
    const view = inTopic(subscription, position.topic);
    const stored = view && (await this.events.find(position, view));
    if (view && stored?.event && isEventOf(view, names.messageId, stored.event))
      return { subscription: view, stored, names: namesOf(view.topic, stored.event) };
    return {
      subscription: view ?? subscription,
      stored: { position, event: null, record: undefined },
      names,
    };
  }
}
