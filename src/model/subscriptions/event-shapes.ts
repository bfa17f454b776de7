/** Schemas that routes and commands about events share. */
import * as s from '#lib/json/schema.js';
import { keyFields, positionFields } from '../deliveries/delivery-shapes.js';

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

/** The id of a Kafka consumer group. */
export const groupIdField = s.string({ minLength: 1, maxLength: 255, pattern: '^[ -~]+$' });

/** No form allows other fields, so only one matches. */
const positionForms = [
  s.choice(['earliest', 'latest']),
  s.closed({ time: s.time() }),
  s.closed({ offsets: s.record(s.integer()) }),
];

/** A position in a request. */
export const startSchema = s.oneOf(positionForms);

/** The committed offsets of a Kafka consumer group, as the start of a subscription. */
export const groupStartSchema = s.closed({
  group: groupIdField,
  otherwise: s.optional(
    s.choice(
      ['earliest', 'latest'],
      'Where a partition without a commit starts. Without it, that is `earliest`, and a group without any commit is refused.',
    ),
  ),
});
export type GroupStart = s.Infer<typeof groupStartSchema>;

/** The start of an existing subscription. */
export const storedStartSchema = s.oneOf([...positionForms, groupStartSchema]);

/** The start of a subscription. */
export const subscriptionStartSchema = s.oneOf([
  ...positionForms,
  groupStartSchema,
  s.choice(
    ['resume'],
    'For a queue: with the unfinished jobs of a deleted queue of this id, or else at `earliest`.',
  ),
]);
