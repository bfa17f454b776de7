import { knownAttributes, type CloudEvent } from '#common/events/cloud-event.js';
import { EventBuilder } from '#common/events/event-builder.js';
import { EventData } from '#common/events/event-data.js';
import type { AttachedEvent } from '#kafka/contracts/ingest.contracts.js';

/** An event without its payload, which travels in the request's attachment. */
export function attachedEventOf(event: CloudEvent): AttachedEvent {
  const attributes: Record<string, unknown> = { ...event.extensions };
  for (const name of knownAttributes) {
    const value = event[name];
    if (value !== undefined) attributes[name] = value;
  }
  return { attributes, dataBytes: event.data?.length };
}

/** The attachment for these events. */
export const attachmentOf = (events: readonly CloudEvent[]): readonly Buffer[] =>
  events.flatMap(({ data }) => (data === undefined ? [] : [data.bytes]));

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

/** Joins an event and its payload. @throws EventError if an attribute is missing or invalid */
export function eventOf({ attributes }: AttachedEvent, payload: Buffer | undefined): CloudEvent {
  const event = new EventBuilder();
  for (const name of Object.keys(attributes)) event.set(name, attributes[name]);
  return event.build(payload && EventData.received(payload, event.get('datacontenttype')));
}
