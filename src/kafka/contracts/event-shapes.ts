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

/** The field `allTenants` of a subscription or a batch job in a request. */
export const allTenantsSchema = s.optional(
  s.nullable(
    s.boolean(
      'Confirms that it gets the events of all tenants. A topic with `requireTenant` needs this or `tenant`.',
    ),
  ),
);

/** The field `raw` of a subscription or a batch job in a request. */
export const rawSchema = s.optional(
  s.nullable(
    s.boolean(
      'Gets the bytes of each record, even if the topic has `decode`. The filter then sees those bytes too.',
    ),
  ),
);
