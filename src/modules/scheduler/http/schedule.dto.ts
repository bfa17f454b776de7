import { bodyOf, OptionalText, QueryFlag } from '#lib/http/fields.js';
import { PageQuery } from '#lib/http/page-query.js';
import { membersOf } from '#lib/json/json-members.js';
import * as s from '#lib/json/schema.js';
import {
  SCHEDULE_DEFAULTS,
  scheduleFields,
  scheduleSchema,
} from '#model/publishing/scheduler-shapes.js';
import { runId } from '../domain/run-event.js';
import type { ScheduleDefinition } from '../domain/schedule.js';
import type { ShownSchedule } from '../use-cases/manage-schedules.js';
import { viewText } from './view-text.js';

const MAX_NAME = 255;

/** Body of PUT /v1/schedules/{id}. */
export class ScheduleBody extends bodyOf(scheduleFields) {}

/**
 * The definition that a valid body asks for.
 * @param text the same body, unparsed. The event comes from it, so long numbers keep their digits.
 */
export const definitionOf = (body: ScheduleBody, text: Buffer): ScheduleDefinition => ({
  cron: body.cron ?? '',
  everySeconds: body.everySeconds ?? null,
  timezone: body.timezone ?? SCHEDULE_DEFAULTS.timezone,
  topic: body.topic,
  missed: body.missed ?? SCHEDULE_DEFAULTS.missed,
  event: membersOf(text)!.find(({ name }) => name === 'event')!.bytes,
});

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

/** A schedule in a response. */
export type ScheduleView = s.Infer<typeof scheduleSchema>;

/** A `ScheduleView` as JSON. */
export function scheduleText(schedule: ShownSchedule): string {
  const { id, lastRunAt: at, runStatus: status, runError: error } = schedule;
  const view = s.pick(scheduleSchema, {
    ...schedule,
    event: {},
    status: schedule.nextRunAt === null ? 'paused' : 'active',
    nextRuns: schedule.nextRuns.map((run) => run.toISOString()),
    lastRun: at && { id: runId(id, at), at: at.toISOString(), status, error },
    createdAt: schedule.createdAt.toISOString(),
    updatedAt: schedule.updatedAt.toISOString(),
  });
  return viewText({ ...view, event: undefined }, schedule.event);
}
