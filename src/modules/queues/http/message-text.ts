import type { LeasedEvent } from '../../../delivery/engine/leases.js';
import type { DeliverableEvent } from '../../../delivery/engine/ports.js';
import { envelopeOf } from '../../../events/event-envelope.js';
import { headersNamed } from '../../../events/record-headers.js';
import type { SubscriptionState } from '../../../kafka/contracts/subscriptions.contracts.js';
import { encodeReceipt } from '../domain/receipt.js';

/** An event's place in its topic. */
interface Place {
  readonly partition: number;
  readonly offset: number;
}

/** A leased message as JSON text. The payload keeps its exact bytes. */
export function messageText(
  queue: SubscriptionState,
  { name, event, endsAt }: LeasedEvent,
): string {
  const receipt = encodeReceipt(queue.uid, name);
  const until = new Date(endsAt).toISOString();
  const lease = `"receipt":"${receipt}","deliveryCount":${name.deliveryCount},"leaseExpiresAt":"${until}",`;
  return eventText(queue, event, name, lease);
}

/** A message as JSON text. @param members further members, with a comma at the end */
export function eventText(
  { topic, recordHeaders = [] }: SubscriptionState,
  deliverable: DeliverableEvent,
  { partition, offset }: Place,
  members = '',
): string {
  const headers = headersNamed(deliverable, recordHeaders);
  return envelopeOf(deliverable.event, { topic, partition, offset, headers }, members);
}
