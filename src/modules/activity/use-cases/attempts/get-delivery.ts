import { Injectable } from '@nestjs/common';

import type { CloudEvent } from '#common/events/cloud-event.js';
import { messageId } from '#common/events/message-id.js';
import type { ChosenEvent, EventInTopic } from '#kafka/contracts/delivery-shapes.js';
import type { RebuiltRequest } from '#kafka/contracts/webhooks.contracts.js';
import { requireTopic } from '#shared/subscriptions/domain/require-topic.js';
import { shapeFor } from '#shared/subscriptions/domain/shape-for.js';
import { namesOf } from '#shared/telemetry/attempt-log/event-names.js';
import type { Principal } from '#shared/auth/principal.js';
import { SubscriptionNotFound } from '#shared/subscriptions/subscription.errors.js';
import { AttemptLog, type Attempt } from '../../domain/attempts/attempt.js';
import { DeliveryNotFound, isEventOf } from '../../domain/attempts/delivery.js';
import { DeliveryModules } from '../../reading/delivery-modules.js';
import { StoredEvents } from '../../reading/stored-events.js';
import { VisibleSubscriptions } from '../../reading/visible-subscriptions.js';

/** One event on its way to one webhook. DeliveryView describes the fields. */
export interface Delivery extends ChosenEvent, Pick<Attempt, 'type' | 'eventId' | 'messageId'> {
  readonly subscription: string;
  readonly expired: boolean;
  readonly request: RebuiltRequest | null;
  readonly attempts: readonly Attempt[];
  readonly event: CloudEvent | null;
}

/** Joins the attempts of an event, the event in its topic, and the request that carries it. */
@Injectable()
export class GetDelivery {
  constructor(
    private readonly subscriptions: VisibleSubscriptions,
    private readonly attempts: AttemptLog,
    private readonly events: StoredEvents,
    private readonly modules: DeliveryModules,
  ) {}

  /**
   * An attempt or `listedAs` must prove that the webhook may have the event.
   * @param listedAs the message id with which the portal has listed the event for this webhook
   * @throws SubscriptionForbidden, SubscriptionNotFound, DeliveryNotFound, LogUnavailable,
   *   RegistryUnavailable
   */
  async execute(
    principal: Principal,
    id: string,
    { topic: named, ...chosen }: EventInTopic,
    listedAs?: string | null,
  ): Promise<Delivery> {
    const subscription = requireTopic(await this.subscriptions.require(principal, id), named);
    const { uid, topic, kind } = subscription;
    if (kind !== 'webhook') throw new SubscriptionNotFound(id, 'webhook');
    const position = { topic, topicId: this.subscriptions.topicIdOf(subscription), ...chosen };
    const all = (await this.attempts.ofEvents([position], [uid]))(position, uid);
    const newest = listedAs
      ? (all.findLast((each) => each.messageId === listedAs) ?? {
          type: null,
          eventId: null,
          messageId: listedAs,
        })
      : all.at(-1);
    if (newest === undefined) throw new DeliveryNotFound(id);
    const stored = (await this.events.find(position, subscription))?.event;
    const event = stored && isEventOf(subscription, newest.messageId, stored) ? stored : null;
    const names = event ? namesOf(event, messageId(topic, event)) : newest;
    return {
      subscription: id,
      type: names.type,
      eventId: names.eventId,
      messageId: names.messageId,
      ...chosen,
      expired: event === null,
      request: event && (await this.modules.request(subscription, position, names.messageId!)),
      // After a truncation, the attempts of a lost event have the same offset.
      attempts: all.filter((each) => (each.messageId ?? names.messageId) === names.messageId),
      event: event && shapeFor(subscription, event),
    };
  }
}
