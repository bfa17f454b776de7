import { bodyOf, OptionalText, QueryFlag } from '#common/http/fields.js';
import { PageQuery } from '#common/http/page-query.js';
import * as s from '#common/json/schema.js';
import { dialectWarning } from '../domain/cron-dialects.js';
import { runId } from '../domain/run-event.js';
import { missedPolicies, SCHEDULE_DEFAULTS } from '../domain/schedule.js';
import type { ShownSchedule } from '../use-cases/manage-schedules.js';
import { viewText } from './view-text.js';

const MAX_NAME = 255;

const definition = {
  cron: s.string('Minute, hour, day of month, month and day of week. Seconds may stand first.'),
  topic: s.string(),
  event: s.anyObject(
    'A CloudEvent in JSON format, without `id` and `time`: each run has its own. Default `type`: the topic. Default `source`: /schedules/{id}.',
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
export const scheduleFields = { ...definition, ...s.settings(settings, SCHEDULE_DEFAULTS) };

/** Body of PUT /v1/schedules/{id}. */
export class ScheduleBody extends bodyOf(scheduleFields) {}

/** Query of the routes of one schedule. */
export class ScheduleQuery {
  @OptionalText(MAX_NAME, "Each tenant has its own ids. Default: the key's tenant, or none.")
  readonly tenant?: string;
}

/** Query of PUT /v1/schedules/{id}. */
export class PutScheduleQuery extends ScheduleQuery {
  @QueryFlag('Checks the request and returns its result with 200, but stores nothing.')
  readonly dryRun?: boolean;
}

/** Query of GET /v1/schedules. */
export class ScheduleListQuery extends PageQuery {
  @OptionalText(MAX_NAME, 'Only the schedules of this topic.')
  readonly topic?: string;

  @OptionalText(MAX_NAME, 'Only the schedules of this tenant.')
  readonly tenant?: string;
}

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
  warning: s.optional(s.string('Set if an earlier version has accepted an ambiguous `cron`.')),
  nextRuns: s.array(s.time(), 'The next five runs. Empty while the schedule is paused.'),
  lastRun: s.nullable(lastRun),
  lastSkipped: s.nullable(skipped, 'The latest period whose runs were not published.'),
  createdAt: s.time(),
  updatedAt: s.time(),
});
export type ScheduleView = s.Infer<typeof scheduleSchema>;

/** A `ScheduleView` as JSON. */
export function scheduleText(schedule: ShownSchedule): string {
  const { id, lastRunAt: at, runStatus: status, runError: error } = schedule;
  const view = s.pick(scheduleSchema, {
    ...schedule,
    event: {},
    status: schedule.nextRunAt === null ? 'paused' : 'active',
    warning: dialectWarning(schedule.cron) ?? undefined,
    nextRuns: schedule.nextRuns.map((run) => run.toISOString()),
    lastRun: at && { id: runId(id, at), at: at.toISOString(), status, error },
    createdAt: schedule.createdAt.toISOString(),
    updatedAt: schedule.updatedAt.toISOString(),
  });
  return viewText({ ...view, event: undefined }, schedule.event);
}
