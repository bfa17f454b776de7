/** Trouble with scheduled events, a schedule, a source or a topic. */
import * as s from '#lib/json/schema.js';

/** It is complete by itself, because `activity` has no table of schedules or sources. */
export const reportedIncident = s.object({
  type: s.choice([
    'scheduled-event.failed',
    'schedule.failed',
    'schedule.skipped',
    'source.refusing',
    'source.recovered',
    'topic.headers-copied',
    'dead-letters.expired',
    'scheduled-events.expired',
  ]),
  at: s.time(),
  uid: s.string(
    'Of the schedule, source, subscription or topic. For scheduled events, of their topic.',
  ),
  id: s.string(
    'Of the schedule, source, subscription or topic. For scheduled events, of one that failed.',
  ),
  topic: s.string(),
  tenant: s.nullable(s.string()),
  reason: s.optional(s.string('A code such as `CATALOG.TOPIC_NOT_FOUND`, never free text.')),
  count: s.optional(s.integer('How many have expired.')),
  readByTenants: s.optional(s.boolean('Only for a topic.')),
});
export type ReportedIncident = s.Infer<typeof reportedIncident>;
