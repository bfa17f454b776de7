import type { CloudEvent } from '#model/events/cloud-event.js';
import { withoutHidden } from '#model/events/transform/hidden-fields.js';
import { shapeEvent } from '#model/events/transform/transform.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';

/** Is told when a subscription uses its transform, and when an event could not be shaped. */
export interface ShapeListener {
  transformed(uid: string): void;
  unshaped(uid: string): void;
}

/**
 * An event as a subscription may see it. Every delivery kind calls this when it hands an event out.
 * @param listener set it for a delivery, but not for a preview
 * @param topic the event's; it decides which fields are hidden from a tenant
 * @returns the same object if nothing changes; see `transformFailureOf` for data that cannot be cut
 */
export function shapeFor(
  subscription: SubscriptionState,
  event: CloudEvent,
  listener?: ShapeListener,
  topic = subscription.topic,
): CloudEvent {
  const shaped = shapeEvent(subscription.transform, withoutHidden(subscription, event, topic));
  if (subscription.transform) listener?.transformed(subscription.uid);
  if (shaped !== event && shaped.data === undefined) listener?.unshaped(subscription.uid);
  return shaped;
}
