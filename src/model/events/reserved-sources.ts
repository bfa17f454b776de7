/**
 * The sources and extensions that only Millrace may set. Subscribers trust them, and deduplication
 * would drop a real event after a forged one with its source and id.
 */
import type { CloudEvent } from './cloud-event.js';
import { DEAD_LETTER_DELIVERIES, DEAD_LETTER_SOURCE } from './dead-letter.js';
import { eventErrorClass } from './event.errors.js';
import { DECODE_ERROR } from './registry/decoding.errors.js';
import { TRANSFORM_ERROR } from './transform/transform.errors.js';

const RESERVED_SOURCE = /^\/(?:millrace|schedules|sources|sqs)\//;

/** Each says what Millrace has done with an event. */
export const RESERVED_EXTENSIONS = [
  DEAD_LETTER_SOURCE,
  DEAD_LETTER_DELIVERIES,
  DECODE_ERROR,
  TRANSFORM_ERROR,
  'sqsdeduplicationid',
];

/**
 * The event has a source or an extension that [only Millrace may set](docs/events/publish.md);
 * `attribute` names it.
 * @remedy Use a source of your own, and omit the extension.
 */
export class AttributeReserved extends eventErrorClass('EVENTS.ATTRIBUTE_RESERVED', 'invalid') {}

/** Whether only Millrace may give an event this source. */
export const isReservedSource = (source: string): boolean => RESERVED_SOURCE.test(source);

/**
 * Checks an event whose attributes a user has chosen.
 * @param ownSource a reserved source that belongs to the publisher, such as a schedule's
 * @throws AttributeReserved
 */
export function requireUnreserved(
  { source, extensions }: Pick<CloudEvent, 'source' | 'extensions'>,
  ownSource?: string,
): void {
  if (isReservedSource(source) && source !== ownSource)
    throw new AttributeReserved(
      `Only Millrace may set a source that begins with "${RESERVED_SOURCE.exec(source)![0]}". Choose another source.`,
      { attribute: 'source' },
    );
  for (const attribute of RESERVED_EXTENSIONS)
    if (extensions[attribute] !== undefined)
      throw new AttributeReserved(`Only Millrace may set "${attribute}". Omit it.`, { attribute });
}
