import { bodyOf, OptionalField, OptionalText } from '#common/http/fields.js';
import { PageQuery } from '#common/http/page-query.js';
import * as s from '#common/json/schema.js';
import * as sample from '#kafka/contracts/samples.js';
import { scheduledEventStatuses, type ScheduledEvent } from '../domain/scheduled-event.js';
import { MAX_DELAY_SECONDS } from '../domain/timing.js';

/** The two ways to name a time. A request has one of them. */
export const timeFields = {
  publishAt: s.optional(s.time('At most ten years ahead. A time in the past means now.')),
  delaySeconds: s.optional(
    s.number({ minimum: 0, maximum: MAX_DELAY_SECONDS, description: 'From now.' }),
  ),
};

/** The body of PATCH. The domain checks the values. */
export class RescheduleBody extends bodyOf(timeFields, { publishAt: {}, delaySeconds: {} }) {}

/** Tells apart events with the same id. */
export class ScheduledEventQuery {
  @OptionalText(1024, "The event's tenant, if it has one. Default: the key's tenant.")
  readonly tenant?: string;

  @OptionalText(1024, "The event's source. Needed only if several sources use the id.")
  readonly source?: string;
}

/** The query of the list. */
export class ScheduledEventsQuery extends PageQuery {
  @OptionalText(1024, "Only this tenant's events.")
  readonly tenant?: string;

  @OptionalField(s.choice(['waiting', 'failed'], '`waiting` includes `publishing`.'))
  readonly status?: 'waiting' | 'failed';
}

/** A scheduled event in a response. */
export const scheduledEventSchema = s.named('ScheduledEventView', {
  id: s.string("The event's CloudEvents id."),
  source: s.string(),
  type: s.string(),
  key: s.nullable(s.string(), "The event's `partitionkey`."),
  tenant: s.nullable(s.string()),
  topic: s.string(),
  messageId: s.string('Every delivery of the event will have this id.'),
  status: s.choice(scheduledEventStatuses, 'From `publishing` on, it is too late for a change.'),
  error: s.nullable(s.object({ code: s.string(), message: s.string() }), 'Why it has failed.'),
  publishAt: s.time(),
  createdAt: s.time(),
  keyId: s.string('The API key that has scheduled it.'),
  duplicate: s.optional(s.confirmed('Only from POST: an earlier request has scheduled it.')),
  event: s.optional(
    s.anyObject(
      'Only from GET by id, with the scope `consume`, until it is published: CloudEvents 1.0, JSON format.',
    ),
  ),
});
export type ScheduledEventView = s.Infer<typeof scheduledEventSchema>;

/** Shows a scheduled event. */
export const scheduledEventView = (event: ScheduledEvent): ScheduledEventView =>
  s.pick(scheduledEventSchema, {
    ...event,
    publishAt: event.publishAt.toISOString(),
    createdAt: event.createdAt.toISOString(),
  });

/** The example of all routes. */
export const scheduledEventExample: ScheduledEventView = {
  id: sample.event.id,
  source: sample.event.source,
  type: sample.event.type,
  key: sample.event.partitionkey,
  tenant: null,
  topic: 'orders',
  messageId: sample.messageId,
  status: 'waiting',
  error: null,
  publishAt: sample.nextWeek,
  createdAt: sample.at,
  keyId: 'checkout',
};
