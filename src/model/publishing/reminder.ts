/** A scheduled event as a timeline shows it. */
import * as s from '#lib/json/schema.js';
import * as shapes from './scheduler-shapes.js';

const text = s.nullable(s.string());
/** An event that waits for its time. */
export const reminder = s.object({
  messageId: s.string(),
  topic: s.string(),
  tenant: text,
  eventId: s.string('It, `source` and `type` are cut if they are long.'),
  source: s.string(),
  type: s.string(),
  correlationId: s.optional(s.string('Only for the waiting event that `id` names.')),
  causationId: text,
  publishedBy: text,
  status: s.choice(shapes.scheduledEventStatuses),
  scheduledAt: s.time(),
  publishAt: s.time(),
  error: text,
});

/** A scheduled event of a chain. A published one no longer names its cause. */
export type Reminder = s.Infer<typeof reminder>;
