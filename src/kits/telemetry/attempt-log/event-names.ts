import { shortened } from '#lib/text/shortened.js';
import type { EventSummary } from '#model/deliveries/delivery-shapes.js';
import type { CloudEvent } from '#model/events/cloud-event.js';

/** What the attempt log says about an event. */
export type EventNames = Pick<EventSummary, 'type' | 'eventId' | 'messageId'>;

/** A publisher chooses types and ids, and their length has no limit. UTF-16 code units. */
export const MAX_NAME_LENGTH = 256;

/** A type or an id as the attempt log keeps it. A longer one is cut, and ends with `…`. */
export const keptName = (name: string): string => shortened(name, MAX_NAME_LENGTH);

/** The names of an event, within MAX_NAME_LENGTH. */
export const namesOf = (event: Pick<CloudEvent, 'type' | 'id'>, messageId: string): EventNames => ({
  type: keptName(event.type),
  eventId: keptName(event.id),
  messageId,
});

/** The characters of an event's names. */
export const lengthOfNames = (names: EventNames | undefined): number =>
  names === undefined ? 0 : names.type.length + names.eventId.length + names.messageId.length;
