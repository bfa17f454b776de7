/** Schemas that requests and commands share. */
import * as s from '#lib/json/schema.js';

/** The schema of a request about one subscription, with further fields. */
export const aboutSubscription = <More extends s.Fields>(more: More) =>
  s.closed({ subscriptionUid: s.string(), ...more });

/** A list whose items are not checked: a module of Millrace has written them, and there are many. */
export const anyList: s.Schema = s.array({});

/** A partition, an offset or a revision. */
export const naturalNumber = s.integer({ minimum: 0 });

/** A text that REST takes from the URL. It has no NUL, which Postgres would refuse. */
export const urlText = (description: string, maxLength?: number) =>
  s.string({ description, maxLength, pattern: '^[^\\u0000]*$' });

/** The paging of a command that lists. */
export const pageFields = {
  limit: s.optional(
    s.integer({
      minimum: 1,
      maximum: 500,
      default: 50,
      description: 'A page has fewer items if they do not fit a record. Follow `nextCursor`.',
    }),
  ),
  cursor: s.optional(urlText('`nextCursor` of the previous page.', 2_048)),
};

/** REST's header `If-Match` as a field. */
export const ifMatch = s.optional(s.string('An ETag from REST. It must be the current one.'));

/** The reply where REST has no body. Nest's client would read `null` as a text. */
export const emptyReply = s.object({});

/** The errors of a command that names a subscription. */
export const subscriptionErrors = ['AUTH.SUBSCRIPTION_FORBIDDEN', 'SUBSCRIPTIONS.NOT_FOUND'];

/** The twin of the query's `dryRun`. */
export const dryRun = s.optional(
  s.boolean('Checks the command and returns its result, but stores nothing.'),
);
