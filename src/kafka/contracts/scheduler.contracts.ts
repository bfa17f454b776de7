import * as s from '#lib/json/schema.js';
import { reminder } from '#model/publishing/reminder.js';
import * as shapes from '#model/publishing/scheduler-shapes.js';
import * as sample from '#model/samples.js';
import { defineChange, defineCommand, defineRequest, type ReplyOf } from './contract.js';
import { eventErrors } from './ingest.contracts.js';
import { dryRun, emptyReply, ifMatch, urlText } from './request-schemas.js';

const topic = urlText("The topic's name.");
const tenant = (maxLength: number) =>
  s.optional(urlText("Each tenant has its own ids. Default: the key's tenant.", maxLength));
const unchecked = s.optional({});

/** POST /v1/topics/{topic}/scheduled-events as a command. It always contains a batch. */
export const scheduleEvents = defineCommand({
  name: 'scheduler.events.schedule.v1',
  owner: 'scheduler',
  description:
    'Publishes events at `publishAt`, or after `delaySeconds`. Replies when Postgres has them.',
  schema: s.closed({
    topic,
    events: s.array(s.anyObject('CloudEvents 1.0, JSON format.'), { minItems: 1 }),
    ...shapes.timeFields,
    ...shapes.replaceField,
  }),
  checkedSchema: s.closed({
    topic,
    events: {},
    publishAt: unchecked,
    delaySeconds: unchecked,
    replace: unchecked,
  }),
  unparsed: 'events',
  // A burst can take minutes, and its sender would not notice that the rest has expired.
  emitTimeoutMs: 3_600_000,
  replySchema: s.object({ events: s.array(shapes.scheduledEventSchema) }),
  twin: ['POST /v1/topics/{topic}/scheduled-events'],
  scopes: ['publish'],
  errors: [
    ...eventErrors,
    'AUTH.TENANT_FORBIDDEN',
    'EVENTS.BATCH_EMPTY',
    'INGEST.BATCH_TOO_LARGE',
    'LOG.DISK_FULL',
    'SCHEDULER.ID_TAKEN',
    'SCHEDULER.REPLACE_INVALID',
    'SCHEDULER.TENANT_FULL',
    'SCHEDULER.TIME_INVALID',
  ],
  repeat: 'It adds nothing, even after a cancellation. It repeats the reply, with `duplicate`.',
  example: {
    request: { topic: 'orders', events: [sample.event], publishAt: sample.nextWeek },
    reply: { events: [shapes.scheduledEventExample] },
  },
});

/**
 * DELETE /v1/topics/{topic}/scheduled-events/{id} as a command. See
 * docs/design/publishing.md#scheduling-over-kafka.
 */
export const cancelScheduledEvent = defineChange({
  name: 'scheduler.event.cancel.v1',
  owner: 'scheduler',
  description: 'Deletes a scheduled event, also if its command still waits in Kafka.',
  schema: s.closed({
    topic,
    id: urlText("The event's CloudEvents id."),
    tenant: tenant(1_024),
    source: s.optional(urlText('Needed only if several sources use the id.', 1_024)),
    ifMatch,
  }),
  replySchema: emptyReply,
  needsReply: true,
  // More than the quota `cancel_waits`, so those that wait for their event hold up no others.
  concurrency: 128,
  twin: ['DELETE /v1/topics/{topic}/scheduled-events/{id}'],
  scopes: ['publish', 'manage', 'operate'],
  errors: [
    'AUTH.TENANT_FORBIDDEN',
    'AUTH.TOPIC_FORBIDDEN',
    'REQUEST.PRECONDITION_FAILED',
    'REQUEST.SHARE_USED_UP',
    'SCHEDULER.EVENT_NOT_FOUND',
    'SCHEDULER.ID_AMBIGUOUS',
    'SCHEDULER.TOO_LATE',
  ],
  example: { request: { topic: 'orders', id: sample.event.id }, reply: {} },
});

const putFields = { id: urlText("The schedule's id."), tenant: tenant(255), ifMatch, dryRun };

/** PUT /v1/schedules/{id} as a command. */
export const putSchedule = defineChange({
  name: 'scheduler.schedule.put.v1',
  owner: 'scheduler',
  description: 'Creates or changes a schedule. The key also needs the scope `publish`.',
  schema: s.closed({ ...putFields, schedule: s.closed(shapes.scheduleFields) }),
  checkedSchema: s.closed({ ...putFields, schedule: {} }),
  unparsed: 'schedule',
  replySchema: shapes.scheduleSchema,
  twin: ['PUT /v1/schedules/{id}'],
  scopes: ['manage'],
  errors: [
    ...eventErrors,
    'AUTH.TENANT_FORBIDDEN',
    'REQUEST.PRECONDITION_FAILED',
    'SCHEDULES.NOT_FOUND',
    'SCHEDULES.TOO_MANY',
  ],
  example: {
    request: { id: shapes.scheduleExample.id, schedule: shapes.scheduleBodyExample },
    reply: shapes.scheduleExample,
  },
});

const locateRequest = s.closed({
  topicUid: s.string(),
  tenant: s.nullable(s.string(), 'Null: any tenant.'),
  messageIds: s.array(s.string()),
});
const location = s.object({
  at: s.optional(s.object({ partition: s.integer(), offset: s.integer() })),
  dueInMs: s.optional(s.number('The event still waits. Below 0: it is late.')),
  error: s.optional(
    s.object({ code: s.string(), kind: s.choice(['not-found', 'conflict']), message: s.string() }),
  ),
});
const locateReply = s.object({ events: s.array(location, 'In the order of the request.') });

/** Finds the scheduled events that callers wait for. */
export const locateScheduledEvents = defineRequest({
  name: 'scheduler.events.locate.v2',
  owner: 'scheduler',
  description: 'Says where scheduled events were published, or when they are due.',
  schema: locateRequest,
  replySchema: locateReply,
});
const place = s.object({ tenant: s.string(), seq: s.integer() });
const chainRequest = s.closed({
  id: s.string('A correlation id, or the message id of a scheduled event.'),
  tenant: s.nullable(s.string(), 'Null: any tenant. Empty: events without one.'),
  after: s.optional(place),
});
const chainReply = s.object({ events: s.array(reminder), next: s.optional(place) });

/** Finds the scheduled events of a timeline. */
export const listReminders = defineRequest({
  name: 'scheduler.reminders.list.v1',
  owner: 'scheduler',
  description: 'Lists the scheduled events with a correlation id, in pages.',
  schema: chainRequest,
  replySchema: chainReply,
  timeoutMs: 4_000,
});

/** The catalog asks before it deletes a topic, or lets it require a tenant. */
export const findScheduled = defineRequest({
  name: 'scheduler.topic.find.v1',
  owner: 'scheduler',
  description: 'Names the schedules of a topic, and counts its waiting events.',
  schema: s.closed({
    topic: s.string(),
    topicUid: s.string(),
    withoutTenant: s.boolean('Leaves out those of tenants.'),
  }),
  replySchema: s.object({
    schedules: s.array(s.string(), 'At most 1,000 ids.'),
    waiting: s.integer(),
  }),
});
export type Scheduled = ReplyOf<typeof findScheduled>;
