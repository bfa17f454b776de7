/**
 * The correlation extension of CloudEvents, which links an event to its cause
 * (docs/design/node-client.md#causes).
 */
import type { CloudEvent } from './cloud-event.js';

/** The extension that all events of a chain share. The first event needs none. */
export const CORRELATION_ID = 'correlationid';
/** The extension with the message id of the event whose handling has caused this one. */
export const CAUSATION_ID = 'causationid';
/** Millrace's addition: the id of the subscription that has delivered the cause. */
export const CAUSATION_SUBSCRIPTION = 'causationsubscription';

/** All extensions that place an event in a chain. */
export const CORRELATION_EXTENSIONS: readonly string[] = [
  CORRELATION_ID,
  CAUSATION_ID,
  CAUSATION_SUBSCRIPTION,
];

/**
 * The record headers that link a record to its cause without making it a CloudEvent, and their
 * extensions. Any `ce_` header would change how the record is read (docs/design/node-client.md#causes).
 */
export const CAUSE_HEADERS: ReadonlyMap<string, string> = new Map(
  CORRELATION_EXTENSIONS.map((name) => [`millrace-${name}`, name]),
);

/** A longer id names no chain. It would make every later event larger. */
const MAX_CORRELATION_ID_LENGTH = 256;

/** Whether an extension only says where an event was published. A repeat may differ in these. */
export const isContextExtension = (name: string): boolean =>
  name === 'traceparent' || name === 'tracestate' || CORRELATION_EXTENSIONS.includes(name);

type Extended = Pick<CloudEvent, 'extensions'>;

/** The chain of an event: the one that it names, or else the one that it begins. */
export function correlationIdOf({ extensions }: Extended, messageId: string): string {
  const id = String(extensions[CORRELATION_ID] ?? '');
  return id !== '' && id.length <= MAX_CORRELATION_ID_LENGTH ? id : messageId;
}

/** The extensions of an event that a subscription publishes because of this one. */
export const causedBy = (
  cause: Extended,
  messageId: string,
  subscriptionId: string,
): Readonly<Record<string, string>> => ({
  [CORRELATION_ID]: correlationIdOf(cause, messageId),
  [CAUSATION_ID]: messageId,
  [CAUSATION_SUBSCRIPTION]: subscriptionId,
});

/** The cause that an event names, and the subscription that has delivered it. Both may be forged. */
export function causeOf({ extensions }: Extended) {
  const named = (name: string): string | null => {
    const text = String(extensions[name] ?? '');
    return text !== '' && text.length <= 255 ? text : null;
  };
  return { causationId: named(CAUSATION_ID), publishedBy: named(CAUSATION_SUBSCRIPTION) };
}
