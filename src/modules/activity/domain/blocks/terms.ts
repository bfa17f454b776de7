import type { CloudEvent } from '#common/events/cloud-event.js';
import { storedExtensionsOf } from '#common/events/codec/event-view.js';
import { CORRELATION_ID } from '#common/events/correlation.js';
import { keyBase64Of } from '#common/events/event-key.js';
import { messageId } from '#common/events/message-id.js';

/** An event's key as text, or else in base64. */
export const keyTermOf = (event: CloudEvent): string | undefined =>
  event.partitionkey ?? keyBase64Of(event);

/**
 * The texts by which an exact lookup finds an event. Stored filters lack a term that you add here,
 * so such a change needs a new table.
 */
export function termsOf(topic: string, event: CloudEvent): string[] {
  const extensions = storedExtensionsOf(event);
  return [
    event.id,
    messageId(topic, event),
    keyTermOf(event),
    extensions['scheduledid']?.toString(),
    extensions[CORRELATION_ID]?.toString(),
  ].filter((term) => term !== undefined);
}
