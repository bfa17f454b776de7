import { Cron, CronDate, CronPattern } from 'croner';

import { messageOf } from '#lib/errors/message-of.js';
import { FieldInvalid } from '#lib/http/request-errors.js';
import { DAY_MS, HOUR_MS } from '#lib/time/units.js';
import { dialectWarning } from './cron-dialects.js';

/** When a schedule runs. */
export interface Recurrence {
  readonly cron: string;
  /** An IANA name. */
  readonly timezone: string;
}

/** Five or six fields, or a name such as `@daily`. croner would also take a date, a year or `+`. */
const EXPRESSION = /^\s*(?:@[a-z]+|(?:[\w*?,/#-]+[ \t]+){4,5}[\w*?,/#-]+)\s*$/i;
/** Node takes these too, but EST has no daylight saving, and BST is in Bangladesh. */
const ZONE_ABBREVIATION = /^(?!UTC|GMT)[a-z]{3}$/i;
const MAX_LENGTH = 200;
const FIELDS_WITH_SECONDS = 6;

const LAST_HOUR = 23;

/** By default, croner would run "30 2,14 * * *" twice in the repeated hour. */
const RULE = { fixedTimeRule: 'no-wildcard' } as const;

/** The local time in a zone, as if it were UTC. */
function wallClock(time: number, timezone: string): number {
  const { year, month, day, hour, minute, second } = new CronDate(new Date(time), timezone);
  return Date.UTC(year, month, day, hour, minute, second);
}

/**
 * The times that a cron expression names in a time zone. When daylight saving begins or ends, a
 * fixed time runs once, and an interval keeps running (docs/design/publishing.md).
 */
export class CronTimes {
  private readonly cron: Cron;
  private readonly isFixedInLastHour: boolean;

  constructor(private readonly recurrence: Recurrence) {
    const { cron, timezone } = recurrence;
    this.cron = new Cron(cron, { timezone, ...RULE });
    const { isFixedTime, hour } = new CronPattern(cron, timezone, RULE);
    this.isFixedInLastHour = isFixedTime && hour[LAST_HOUR] === 1;
  }

  /** The first time after `time`. @throws FieldInvalid if there is none */
  after(time: Date): Date {
    const next = this.cron.nextRun(time);
    if (next === null) throw new FieldInvalid('cron', 'The cron expression matches no date.');
    return this.skippedToMidnight(time) ?? next;
  }

  /** The last time at or before `time`. */
  upTo(time: Date): Date | undefined {
    const [last] = this.cron.previousRuns(1, new Date(time.getTime() + 1));
    const skipped = last && this.skippedToMidnight(last);
    return skipped && skipped <= time ? skipped : last;
  }

  /** Greenland's clocks jump from 23:00 to 00:00, and croner moves no run into another day. */
  private skippedToMidnight(after: Date): Date | undefined {
    if (!this.isFixedInLastHour) return undefined;
    const { cron, timezone } = this.recurrence;
    const wanted = new Cron(cron, { utcOffset: 0 }).nextRun(new Date(wallClock(+after, timezone)));
    if (wanted?.getUTCHours() !== LAST_HOUR) return undefined;
    const lastHour = +wanted - (+wanted % HOUR_MS);
    const offset = wallClock(lastHour - DAY_MS, timezone) - (lastHour - DAY_MS);
    const jump = lastHour - offset;
    const isSkipped =
      wallClock(jump - 1, timezone) < lastHour && wallClock(jump, timezone) > +wanted;
    return isSkipped ? new Date(jump) : undefined;
  }
}

/** Whether this process knows a zone. A newer Node may have stored one that it does not. */
export function isTimezoneName(timeZone: string): boolean {
  // Node also takes an offset, which is not the name of a zone.
  if (!/^[a-z]/i.test(timeZone)) return false;
  try {
    new Intl.DateTimeFormat('en', { timeZone }).resolvedOptions();
    return true;
  } catch {
    return false;
  }
}

/**
 * Checks the expression of a request.
 * @throws FieldInvalid if the dialects of cron disagree about it
 */
export function requireUnambiguous(cron: string): void {
  const warning = dialectWarning(cron);
  if (warning !== null) throw new FieldInvalid('cron', warning);
}

/**
 * Checks the cron expression and the time zone of a request.
 * @throws FieldInvalid
 */
export function requireRecurrence(recurrence: Recurrence, now: Date): void {
  if (ZONE_ABBREVIATION.test(recurrence.timezone))
    throw new FieldInvalid(
      'timezone',
      `${recurrence.timezone} may mean another place than you expect, or lack daylight saving. Use UTC, or an IANA name with a city, such as America/New_York.`,
    );
  if (!isTimezoneName(recurrence.timezone)) {
    const message = 'The timezone must be an IANA name, such as Europe/Berlin.';
    throw new FieldInvalid('timezone', message);
  }
  if (recurrence.cron.length > MAX_LENGTH)
    throw new FieldInvalid('cron', `A cron expression has at most ${MAX_LENGTH} characters.`);
  if (!EXPRESSION.test(recurrence.cron)) {
    requireUnambiguous(recurrence.cron);
    throw new FieldInvalid(
      'cron',
      'A cron expression has five fields, such as "0 9 * * MON-FRI", or six with seconds first.',
    );
  }
  let times: CronTimes;
  try {
    times = new CronTimes(recurrence);
  } catch (cause) {
    requireUnambiguous(recurrence.cron);
    const reason = messageOf(cause).replace(/^CronPattern: /, '');
    throw new FieldInvalid('cron', `The cron expression is invalid: ${reason}`);
  }
  times.after(now);
}

/** Whether a valid expression may name several seconds of one minute. */
export function repeatsWithinMinute(cron: string): boolean {
  const fields = cron.trim().split(/\s+/);
  return fields.length === FIELDS_WITH_SECONDS && !/^\d+$/.test(fields[0]!);
}
