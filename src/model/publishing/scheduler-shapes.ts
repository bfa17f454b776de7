/** Schemas that the scheduler's routes and commands share. */
import * as s from '#lib/json/schema.js';
import * as sample from '../samples.js';

/** Ten years, with their leap days. */
export const MAX_DELAY_SECONDS = 3_653 * 86_400;

/** `publishing`: it may be in the topic already, so nobody can cancel or move it. */
export const scheduledEventStatuses = ['waiting', 'publishing', 'published', 'failed'] as const;

/** The two ways to name a time. A request has one of them. */
export const timeFields = {
  publishAt: s.optional(
    s.time(
      'At most ten years ahead. A time in the past means now, but a change refuses one that is over five minutes old.',
    ),
  ),
  delaySeconds: s.optional(
    s.number({ minimum: 0, maximum: MAX_DELAY_SECONDS, description: 'From now.' }),
  ),
};

/** The option that lets a request use an id again. */
export const replaceField = {
  replace: s.optional(
    s.boolean(
      'Take the place of the event with the same id, also if that has been published. Only an idempotency key makes a repeat harmless.',
    ),
  ),
};

/** A scheduled event in a response. */
export const scheduledEventSchema = s.named('ScheduledEventView', {
  id: s.string("The event's CloudEvents id, as the request had it."),
  source: s.string(),
  type: s.string(),
  key: s.nullable(s.string(), "The event's `partitionkey`."),
  tenant: s.nullable(s.string()),
  topic: s.string(),
  eventId: s.optional(
    s.string('If the request had an `id`: the id in the topic, which is new for each firing.'),
  ),
  messageId: s.string('Every delivery of the event will have this id.'),
  status: s.choice(scheduledEventStatuses, 'From `publishing` on, it is too late for a change.'),
  error: s.nullable(s.object({ code: s.string(), message: s.string() }), 'Why it has failed.'),
  publishAt: s.time(),
  createdAt: s.time(),
  keyId: s.string('The API key that has scheduled it.'),
  duplicate: s.optional(s.confirmed('Only from POST: an earlier request has scheduled it.')),
  warning: s.optional(
    s.string('With `duplicate`: the event no longer waits, so this request causes no publication.'),
  ),
  replaced: s.optional(
    s.choice(
      scheduledEventStatuses,
      'Only from POST: the status of the event that it has replaced. One that was `publishing` may still arrive.',
    ),
  ),
  event: s.optional(
    s.anyObject(
      'Only from GET by id, with the scope `consume` or `browse`, until it is published: CloudEvents 1.0, JSON format.',
    ),
  ),
});

/** The example of all routes and commands. */
export const scheduledEventExample: s.Infer<typeof scheduledEventSchema> = {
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

/** Which runs are published after a downtime. */
export const missedPolicies = ['skip', 'latest', 'all'] as const;
export type MissedPolicy = (typeof missedPolicies)[number];

/** `latest` neither drops a daily report for a restart nor floods a topic after a weekend. */
export const SCHEDULE_DEFAULTS = { timezone: 'UTC', missed: 'latest' } as const;

const definition = {
  cron: s.string(
    'Minute, hour, day of month, month and day of week. Seconds may stand first. Empty with `everySeconds`.',
  ),
  everySeconds: s.optional(
    s.nullable(
      s.integer({ minimum: 1, maximum: 31_536_000 }),
      'Instead of `cron`: a run at each multiple of so many seconds since 1970.',
    ),
  ),
  topic: s.string(),
  event: s.anyObject(
    'A CloudEvent in JSON format, without `id` and `time`: each run has its own. Default `type`: the topic. Default `source`: /schedules/{id}. It may have the options of a job, such as `maxAttempts` and `uniqueKey`.',
  ),
};

const settings = {
  timezone: s.string({ maxLength: 64, description: 'An IANA name, such as Europe/Berlin.' }),
  missed: s.choice(
    missedPolicies,
    'Which runs Millrace publishes after a downtime: none, the latest one, or all.',
  ),
};

/** The fields of a schedule's definition. */
export const scheduleFields = {
  ...definition,
  cron: s.optional(definition.cron),
  ...s.settings(settings, SCHEDULE_DEFAULTS),
};

const lastRun = s.object({
  id: s.string("The event's id. It also names the run among the topic's scheduled events."),
  at: s.time('When the run was due.'),
  status: s.choice(['waiting', 'published', 'failed', 'cancelled']),
  error: s.nullable(s.object({ code: s.string(), message: s.string() }), 'Why it has failed.'),
});

const skipped = s.object({
  from: s.time('The first skipped run.'),
  until: s.time('Later runs were not skipped.'),
  reason: s.choice(
    ['missed', 'changed'],
    '`missed`: Millrace could not publish in time. `changed`: the schedule was changed or paused while it was catching up.',
  ),
});

/** A schedule in a response. */
export const scheduleSchema = s.named('ScheduleView', {
  id: s.string(),
  uid: s.string(),
  tenant: s.nullable(s.string(), 'The tenant of the schedule and of its events.'),
  ...definition,
  ...settings,
  status: s.choice(['active', 'paused']),
  nextRuns: s.array(s.time(), 'The next five runs. Empty while the schedule is paused.'),
  lastRun: s.nullable(lastRun),
  lastSkipped: s.nullable(skipped, 'The latest period whose runs were not published.'),
  createdAt: s.time(),
  updatedAt: s.time(),
});

/** The example of a PUT. */
export const scheduleBodyExample = {
  cron: '0 9 * * MON-FRI',
  timezone: 'Europe/Berlin',
  topic: 'orders',
  event: { type: 'report.due', data: { report: 'sales' } },
};

/** The response to that example. */
export const scheduleExample: s.Infer<typeof scheduleSchema> = {
  id: 'daily-report',
  uid: sample.uid,
  tenant: null,
  ...scheduleBodyExample,
  missed: 'latest',
  status: 'active',
  nextRuns: ['03', '04', '05', '06', '09'].map((day) => `2026-03-${day}T08:00:00.000Z`),
  lastRun: null,
  lastSkipped: null,
  createdAt: sample.at,
  updatedAt: sample.at,
};
