import type { CloudEvent } from '#model/events/cloud-event.js';
import { storedExtensionsOf } from '#model/events/codec/event-view.js';
import { CORRELATION_ID } from '#model/events/correlation.js';
import { keyBase64Of } from '#model/events/event-key.js';
import { isMessageId, messageId } from '#model/events/message-id.js';

/** An event's key as text, or else in base64. */
export const keyTermOf = (event: CloudEvent): string | undefined =>
  event.partitionkey ?? keyBase64Of(event);

/** Stored filters lack a term that you add here, so such a change needs a new table. */
function namesOf(event: CloudEvent): (string | undefined)[] {
  const { scheduledid, [CORRELATION_ID]: correlationId } = storedExtensionsOf(event);
  return [event.id, keyTermOf(event), scheduledid?.toString(), correlationId?.toString()];
}

/** The texts by which an exact lookup finds an event. */
export const termsOf = (topic: string, event: CloudEvent): string[] =>
  [...namesOf(event), messageId(topic, event)].filter((term) => term !== undefined);

/** Whether a text is one of an event's terms. */
export const hasTerm = (topic: string, event: CloudEvent, text: string): boolean =>
  namesOf(event).includes(text) || (isMessageId(text) && messageId(topic, event) === text);
