import { reportedIncident } from '#model/publishing/incident.js';
import * as sample from '#model/samples.js';
import { defineEvent } from './contract.js';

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
