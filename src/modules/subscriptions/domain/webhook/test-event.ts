import { parseJsonEvent } from '#model/events/codec/json-format.js';
import { requireUnreserved } from '#model/events/reserved-sources.js';
import type { JsonCloudEvent } from '#model/publishing/published-event.js';
import { TestEventTooLarge } from '../subscription.errors.js';

/** The default limit of a topic's events, which leaves room for the rest of the message. */
export const MAX_TEST_EVENT_BYTES = 1_000_000;

/** Default attributes of a test event. */
export interface TestEventDefaults {
  readonly topic: string;
  readonly id: string;
  readonly at: Date;
}

/**
 * Completes the CloudEvent of a test delivery. `specversion`, `id`, `source`, `type` and `time` get
 * the same defaults as for an event that is published as plain JSON.
 * @throws EventError for an invalid CloudEvent, or one with a reserved name
 * @throws TestEventTooLarge
 */
export function completeTestEvent(
  event: JsonCloudEvent,
  { topic, id, at }: TestEventDefaults,
): JsonCloudEvent {
  const source = `/topics/${topic}`;
  const time = at.toISOString();
  const complete = { specversion: '1.0', id, source, type: topic, time, ...event };
  const bytes = Buffer.byteLength(JSON.stringify(complete));
  if (bytes > MAX_TEST_EVENT_BYTES) throw new TestEventTooLarge(bytes, MAX_TEST_EVENT_BYTES);
  requireUnreserved(parseJsonEvent(complete), '/millrace/test');
  return complete;
}
