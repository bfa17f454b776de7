import * as s from '#common/json/schema.js';
import { defineEvent } from './contract.js';
import * as sample from './samples.js';

/** It is complete by itself, because `activity` has no table of schedules or sources. */
const reportedIncident = s.object({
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

/**
 * A module publishes it with the change, and `activity` makes a notification of it
 * (docs/design/activity.md).
 */
export const incidentReported = defineEvent({
  name: 'activity.incident.reported.v1',
  owner: 'activity',
  description:
    "Scheduled events have failed, failures have expired, a source has begun or ceased to refuse requests, or a topic's headers look copied.",
  authenticated: true,
  schema: reportedIncident,
  example: {
    type: 'schedule.failed',
    at: sample.at,
    uid: sample.uid,
    id: 'nightly-report',
    topic: 'orders',
    tenant: null,
    reason: 'CATALOG.TOPIC_NOT_FOUND',
  },
});
