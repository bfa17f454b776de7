import * as s from '#lib/json/schema.js';
import type { SubjectSummary } from '../domain/event-schema.js';

/** An event type as a customer sees it in a list. */
export const eventTypeSummarySchema = s.named('PortalEventTypeSummaryView', {
  type: s.string(),
  description: s.string(),
  deprecated: s.boolean(),
  hasExample: s.boolean(),
});
type EventTypeSummaryView = s.Infer<typeof eventTypeSummarySchema>;

/** All that a customer can choose from. */
export const eventTypesSchema = s.named('PortalEventTypesView', {
  data: s.array(eventTypeSummarySchema),
});
export type EventTypesView = s.Infer<typeof eventTypesSchema>;

/** An event type with its newest schema. */
export const eventTypeSchema = s.named('PortalEventTypeView', {
  ...eventTypeSummarySchema.properties,
  schema: s.oneOf([s.nullable(s.anyObject()), s.boolean()], 'Null: it has none.'),
  examples: s.array({}, 'Payloads.'),
});
export type EventTypeView = s.Infer<typeof eventTypeSchema>;

/** Shows an event type in a list. */
export const eventTypeSummaryView = (subject: SubjectSummary): EventTypeSummaryView =>
  s.pick(eventTypeSummarySchema, { ...subject, hasExample: subject.exampleCount > 0 });
