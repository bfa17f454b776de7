import { errorClass } from '#lib/errors/millrace-error.js';
import type { EventInTopic } from '#model/deliveries/delivery-shapes.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import { isShownTo } from '#model/events/codec/event-view.js';
import { isMessageId, messageId } from '#model/events/message-id.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { Attempt } from './attempt.js';

/**
 * The subscription has no delivery with this id. The event does not match, belongs to another
 * tenant, or is no longer kept.
 * @remedy Give the message id, or your own id with its `source` and `tenant`.
 */
export class DeliveryNotFound extends errorClass('DELIVERIES.NOT_FOUND', 'not-found') {
  constructor(id: string, deliveryId: string | null) {
    super(
      `The subscription ${id} has no such delivery. Give its message id, or its event's id with the source and the tenant.`,
      { id, deliveryId },
    );
  }
}

/**
 * Millrace could not search all of the subscription's topics for this id in time.
 * @remedy Repeat the request, with fewer ids if it has several. The search gets quicker once the
 * [block filters](docs/operations/attempt-log.md) are built.
 */
export class DeliverySearchUnfinished extends errorClass(
  'DELIVERIES.SEARCH_UNFINISHED',
  'unavailable',
) {
  constructor() {
    super('The search for this id is not finished. Repeat the request.');
  }
}

/** Names a delivery. A position saves the search, and chooses among duplicates. */
export interface DeliveryName extends Partial<EventInTopic> {
  /** A message id if it has that form, otherwise the publisher's own id. */
  readonly id: string;
  readonly source?: string | undefined;
  readonly tenant?: string | undefined;
}

/** The message id that a name stands for in one of a subscription's topics. */
export function messageIdIn(
  { topic, tenant: owner }: SubscriptionState,
  name: DeliveryName,
): string {
  const { id, source = `/topics/${topic}`, tenant = owner ?? undefined } = name;
  return isMessageId(id) ? id : messageId(topic, { id, source, tenant });
}

/** Whether a name means this event. A scheduled one also has its publisher's id (ADR 296). */
export function isNamed(view: SubscriptionState, name: DeliveryName, event: CloudEvent): boolean {
  const isScheduled =
    !isMessageId(name.id) &&
    event.id.startsWith(name.id) &&
    event.extensions['scheduledid'] === name.id;
  return (
    messageId(view.topic, event) ===
    messageIdIn(view, isScheduled ? { ...name, id: event.id } : name)
  );
}

/** After a truncation, the attempts of a lost event have the same offset. This drops them. */
export const attemptsAmong = <Each extends Attempt>(all: readonly Each[], id: string): Each[] =>
  all.filter((each) => (each.messageId ?? id) === id);

/**
 * Whether the event that Kafka has at an attempt's offset is the attempted one. After a truncation,
 * another event has that offset, and it may be another tenant's.
 * @param attempted the message id in the attempt log, if that has one
 */
export const isEventOf = (
  { topic, tenant }: Pick<SubscriptionState, 'topic' | 'tenant'>,
  attempted: string | null | undefined,
  event: CloudEvent,
): boolean => isShownTo(tenant, event) && (!attempted || attempted === messageId(topic, event));
