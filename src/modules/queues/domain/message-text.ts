import { envelopeOf } from '#common/events/event-envelope.js';
import { headersNamed } from '#common/events/record-headers.js';
import type { Hold } from '#kafka/contracts/lease-shapes.js';
import type {
  SubscriptionState,
  SubscriptionStatus,
} from '#kafka/contracts/subscriptions.contracts.js';
import type { LeasedRun } from '#shared/delivery/engine/lane-leases.js';
import type { DeliverableEvent, LoggedEvent } from '#shared/delivery/engine/ports.js';

/** Bytes of the messages in one response, which leaves space for the rest of 4 MiB. */
export const MAX_RESPONSE_BYTES = 4 * 1024 * 1024 - 2_048;

/** A leased message as JSON text. The payload keeps its exact bytes. */
export function messageText(
  queue: SubscriptionState,
  { name, endsAt, leaseMs, deliveryCount, alone }: LeasedRun,
  event: LoggedEvent,
  receipt: string,
): string {
  const until = new Date(endsAt).toISOString();
  const lease = `"receipt":"${receipt}","deliveryCount":${deliveryCount},"leaseExpiresAt":"${until}","leaseSeconds":${leaseMs / 1_000},`;
  return eventText(
    queue,
    event,
    { partition: name.partition, offset: event.offset },
    alone ? `${lease}"alone":true,` : lease,
  );
}

/** A message as JSON text. @param members further members, with a comma at the end */
export function eventText(
  { topic, recordHeaders }: SubscriptionState,
  deliverable: DeliverableEvent,
  { partition, offset }: { readonly partition: number; readonly offset: number },
  members = '',
): string {
  const headers = headersNamed(deliverable, recordHeaders);
  const { event, messageId } = deliverable;
  return envelopeOf(event, { topic, partition, offset, headers, messageId }, members);
}

/** A list of messages as JSON text. An empty one says why, if the queue holds messages back. */
export function listText(
  messages: readonly string[],
  status: SubscriptionStatus = 'active',
  hold: Hold | null = null,
): string {
  if (messages.length > 0) return `{"messages":[${messages.join(',')}]}`;
  if (status !== 'active') return JSON.stringify({ messages, status });
  const stalled = hold?.stalledSince == null ? undefined : 'stalled';
  return JSON.stringify({
    messages,
    status: stalled,
    reason: hold?.reason,
    message: hold?.message,
  });
}
