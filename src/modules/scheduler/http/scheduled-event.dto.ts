import { bodyOf, OptionalField, OptionalText } from '#lib/http/fields.js';
import { PageQuery } from '#lib/http/page-query.js';
import * as s from '#lib/json/schema.js';
import { scheduledEventSchema, timeFields } from '#model/publishing/scheduler-shapes.js';
import { deliveredIdOf } from '../domain/scheduled-event.js';
import type { Accepted } from '../use-cases/store-scheduled-events.js';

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
export type ScheduledEventView = s.Infer<typeof scheduledEventSchema>;

const warningOf = ({ duplicate, status, id }: Accepted): string | undefined =>
  duplicate && status !== 'waiting'
    ? `Nothing was scheduled, because the event "${id}" already has the status ${status}. To schedule it anew, set \`replace\`.`
    : undefined;

/** Shows a scheduled event. It names each field, because a batch has a thousand of them. */
export const scheduledEventView = (event: Accepted): ScheduledEventView => ({
  id: event.id,
  source: event.source,
  type: event.type,
  key: event.key,
  tenant: event.tenant,
  topic: event.topic,
  eventId: event.eventId ?? undefined,
  messageId: deliveredIdOf(event),
  status: event.status,
  error: event.error,
  publishAt: event.publishAt.toISOString(),
  createdAt: event.createdAt.toISOString(),
  keyId: event.keyId,
  duplicate: event.duplicate,
  warning: warningOf(event),
  replaced: event.replaced,
});
