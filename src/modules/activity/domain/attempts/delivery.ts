import { errorClass } from '#common/errors/millrace-error.js';
import type { CloudEvent } from '#common/events/cloud-event.js';
import { messageId } from '#common/events/message-id.js';
import type { SubscriptionState } from '#kafka/contracts/subscriptions.contracts.js';

/** The attempt log has no attempt of this event for this subscription. */
export class DeliveryNotFound extends errorClass('DELIVERIES.NOT_FOUND', 'not-found') {
  constructor(id: string) {
    super(`The subscription ${id} has no attempt of the event at this position.`, { id });
  }
}

/**
 * Whether the event that Kafka has at an attempt's offset is the attempted one. After a truncation,
 * another event has that offset, and it may be another tenant's.
 * @param attempted the message id in the attempt log, if that has one
 */
export const isEventOf = (
  { topic, tenant }: Pick<SubscriptionState, 'topic' | 'tenant'>,
  attempted: string | null | undefined,
  event: CloudEvent,
): boolean =>
  (tenant === null || tenant === event.tenant) &&
  (!attempted || attempted === messageId(topic, event));
