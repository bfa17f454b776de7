/** Schemas that routes and commands about events share. These are no contracts. */
import * as s from '#common/json/schema.js';
import { keyFields, positionFields } from './delivery-shapes.js';

/** An event with its position, as streams, queues and jobs return it. */
export const envelopeFields = {
  messageId: s.string('The same for every delivery of the event.'),
  topic: s.string(),
  ...positionFields,
  ...keyFields,
  event: s.anyObject('CloudEvents 1.0, JSON format.'),
};

/** A filter in a request or a response. */
export const filterSchema = s.nullable(
  s.anyObject('A CloudEvents filter expression. Default: all events.'),
);

/** The start of a subscription. No form allows other fields, so only one matches. */
export const startSchema = s.oneOf([
  s.choice(['earliest', 'latest']),
  s.closed({ time: s.time() }),
  s.closed({ offsets: s.record(s.integer()) }),
]);
