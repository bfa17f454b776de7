import type { MissedPolicy } from '#model/publishing/scheduler-shapes.js';
import { isTimezoneName } from './cron.js';
import { timesOf, type RunRule, type RunTimes } from './run-times.js';

/** A run that is later than this is missed. A restart or a takeover takes less. */
const MISSED_AFTER_MS = 60_000;

/** A schedule starts at most this many runs at once, and no others while one of them waits. */
export const RUNS_AT_ONCE = 100;

/** Of a schedule's failed runs, only the newest are kept. */
export const FAILED_RUNS_KEPT = 100;

/** A tenant's keys cannot create more. */
export const SCHEDULES_PER_TENANT = 100;

/** Each tenant has its own ids. */
export interface ScheduleName {
  readonly id: string;
  readonly tenant: string | null;
}

/** What a PUT sets. */
export interface ScheduleDefinition extends RunRule {
  readonly topic: string;
  readonly missed: MissedPolicy;
  /** The text of a JSON object: see `eventOfRun`. */
  readonly event: Buffer;
}

/** The runs from `from` up to `until` were not published. Times in RFC 3339. */
export interface SkippedRuns {
  readonly from: string;
  readonly until: string;
  /** `changed`: a key has changed, paused or deleted the schedule while it was catching up. */
  readonly reason: 'missed' | 'changed';
}

/** Publishes an event at the times of a cron expression, or at an interval. */
export interface Schedule extends ScheduleName, ScheduleDefinition {
  readonly uid: string;
  readonly topicUid: string;
  /** Rises with each change by a key, not with a run. */
  readonly version: number;
  /** The key that has last set the definition. */
  readonly keyId: string;
  /** The first run that has not started; null: the schedule is paused. */
  readonly nextRunAt: Date | null;
  /** What `nextRunAt` was before the clock was last set back. */
  readonly rewoundFrom?: Date | null;
  readonly lastRunAt: Date | null;
  readonly lastSkipped: SkippedRuns | null;
  readonly createdAt: Date;
  readonly updatedAt: Date;
}

/** A schedule's new state, and what must be stored in one transaction with it. */
export interface Step {
  readonly schedule: Schedule;
  /** The times of the runs that start, in order. */
  readonly runs: readonly Date[];
  readonly skipped?: SkippedRuns;
}

function skipping(step: Step, from: Date, until: Date, reason: SkippedRuns['reason']): Step {
  const skipped = { from: from.toISOString(), until: until.toISOString(), reason };
  return { ...step, skipped, schedule: { ...step.schedule, lastSkipped: skipped } };
}

const isMissed = (run: Date, now: Date): boolean => now.getTime() - run.getTime() > MISSED_AFTER_MS;

/** The run with which a schedule continues. The time for this does not grow with the downtime. */
function continuation(times: RunTimes, missed: MissedPolicy, due: Date, now: Date): Date {
  if (missed === 'all' || !isMissed(due, now)) return due;
  const found = times.upTo(now);
  const latest = found !== undefined && found > due ? found : due;
  return missed === 'skip' && isMissed(latest, now) ? times.after(now) : latest;
}

/**
 * If the clock jumps forward to where it was, setting it back was the mistake. The runs in between
 * have had their turn, and there may be years of them.
 */
function firstOpenRun(times: RunTimes, { rewoundFrom }: Schedule, due: Date, now: Date): Date {
  if (!rewoundFrom || due >= rewoundFrom || !isMissed(due, now)) return due;
  return times.after(now) < rewoundFrom ? due : times.after(new Date(+rewoundFrom - 1));
}

/** Starts the runs that are due at `now`, and skips those that `missed` does not want. */
export function advance(schedule: Schedule, now: Date): Step {
  const due = schedule.nextRunAt;
  if (due === null || due > now) return { schedule, runs: [] };
  const times = timesOf(schedule);
  const first = continuation(times, schedule.missed, firstOpenRun(times, schedule, due, now), now);
  const runs: Date[] = [];
  let nextRunAt = first;
  for (; nextRunAt <= now && runs.length < RUNS_AT_ONCE; nextRunAt = times.after(nextRunAt))
    runs.push(nextRunAt);
  const lastRunAt = runs.at(-1) ?? schedule.lastRunAt;
  const step = { schedule: { ...schedule, nextRunAt, lastRunAt }, runs };
  return first > due ? skipping(step, due, runs[0] ?? now, 'missed') : step;
}

/** Like `advance`, but it pauses the schedule, and skips the runs that are still due then. */
export function halt(schedule: Schedule, now: Date): Step {
  const step = isTimezoneName(schedule.timezone) ? advance(schedule, now) : { schedule, runs: [] };
  const left = step.schedule.nextRunAt;
  const halted = { ...step, schedule: { ...step.schedule, nextRunAt: null } };
  return left !== null && left <= now ? skipping(halted, left, now, 'changed') : halted;
}

/** A schedule that runs from now on. It waits out a clock that was set back by up to a minute. */
export function started(schedule: Schedule, now: Date): Schedule {
  const { lastRunAt } = schedule;
  const isJustAhead = lastRunAt !== null && lastRunAt > now && +lastRunAt - +now <= MISSED_AFTER_MS;
  return { ...schedule, nextRunAt: timesOf(schedule).after(isJustAhead ? lastRunAt : now) };
}

/**
 * A schedule after the clock was set back. A run that has started early keeps its id until after
 * its time, so it is not published again.
 */
export function rewound(schedule: Schedule, now: Date): Schedule {
  const { nextRunAt, timezone } = schedule;
  if (nextRunAt === null || !isTimezoneName(timezone)) return schedule;
  const restarted = started(schedule, now);
  return restarted.nextRunAt! < nextRunAt ? { ...restarted, rewoundFrom: nextRunAt } : schedule;
}

const TIME_FIELDS = ['cron', 'everySeconds', 'timezone'] as const;

/** The names of the fields that differ. */
export const changedFields = (one: ScheduleDefinition, other: ScheduleDefinition): string[] => [
  ...([...TIME_FIELDS, 'topic', 'missed'] as const).filter((name) => one[name] !== other[name]),
  ...(one.event.equals(other.event) ? [] : ['event']),
];

/**
 * Changes a definition. Runs up to `now` follow the old one, and later runs the new one.
 * @returns the step of the old definition, and the schedule after the change
 */
export function redefine(
  schedule: Schedule,
  definition: ScheduleDefinition,
  now: Date,
): { readonly step: Step; readonly changed: Schedule } {
  const keepsTimes =
    schedule.nextRunAt === null || TIME_FIELDS.every((name) => schedule[name] === definition[name]);
  const step = keepsTimes ? advance(schedule, now) : halt(schedule, now);
  const changed = { ...step.schedule, ...definition };
  return { step, changed: keepsTimes ? changed : started(changed, now) };
}

/** The next runs; none while the schedule is paused, or if this process does not know its zone. */
export function upcomingRuns(schedule: Schedule, count: number): Date[] {
  if (schedule.nextRunAt === null || !isTimezoneName(schedule.timezone)) return [];
  const times = timesOf(schedule);
  const runs = [schedule.nextRunAt];
  while (runs.length < count) runs.push(times.after(runs.at(-1)!));
  return runs;
}
