import { attributeFault } from '#model/events/attribute-rules.js';
import {
  knownAttributes,
  type CloudEvent,
  type ExtensionValue,
} from '#model/events/cloud-event.js';
import { EventBuilder } from '#model/events/event-builder.js';
import { EventData } from '#model/events/event-data.js';
import type { AttachedEvent } from '#model/publishing/published-event.js';

/** An event without its payload, which travels in the request's attachment. */
export function attachedEventOf(event: CloudEvent): AttachedEvent {
  // V8 adds members to the result of a spread much more slowly.
  const attributes: Record<string, unknown> = Object.assign({}, event.extensions);
  for (const name of knownAttributes) {
    const value = event[name];
    if (value !== undefined) attributes[name] = value;
  }
  return { attributes, dataBytes: event.data?.length };
}

/** The attachment for these events. */
export const attachmentOf = (events: readonly CloudEvent[]): readonly Buffer[] =>
  events.map(({ data }) => data?.bytes).filter((bytes) => bytes !== undefined);

/** The payload of each event, as a part of the attachment. */
export function payloadsIn(
  attachment: Buffer,
  events: readonly AttachedEvent[],
): readonly (Buffer | undefined)[] {
  let end = 0;
  const payloads = events.map(({ dataBytes }) =>
    dataBytes === undefined ? undefined : attachment.subarray(end, (end += dataBytes)),
  );
  if (end !== attachment.length) throw new Error('The attachment does not fit its events.');
  return payloads;
}

/** Joins an event and its payload. Its attributes must be checked. @throws AttributeMissing */
export function eventOf({ attributes }: AttachedEvent, payload: Buffer | undefined): CloudEvent {
  const event = new EventBuilder();
  for (const name in attributes) event.keep(name, attributes[name] as ExtensionValue);
  return event.build(payload && EventData.received(payload, event.get('datacontenttype')));
}

/**
 * Returns an `eventOf` that checks the attributes, and throws EventError. The events of a batch
 * mostly have the same source and type, so it skips the values of the last valid event.
 */
export function checkingEventOf(): typeof eventOf {
  let valid: AttachedEvent['attributes'] = {};
  return (event, payload) => {
    const { attributes } = event;
    for (const name in attributes) {
      const value = attributes[name];
      if (value !== undefined && value === valid[name]) continue;
      const fault = attributeFault(name, value);
      if (fault !== undefined) throw fault;
    }
    valid = attributes;
    return eventOf(event, payload);
  };
}
