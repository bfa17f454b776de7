import { FieldInvalid } from '#lib/http/request-errors.js';
import { CronTimes, repeatsWithinMinute, requireRecurrence, type Recurrence } from './cron.js';

/** A cron expression or an interval. With an interval, `cron` is empty. */
export interface RunRule extends Recurrence {
  readonly everySeconds: number | null;
}

/** The times at which a schedule runs. */
export type RunTimes = Pick<CronTimes, 'after' | 'upTo'>;

/** An interval counts from 1970, so no deployment, pause or restart can shift its runs. */
export function timesOf(rule: RunRule): RunTimes {
  if (rule.everySeconds === null) return new CronTimes(rule);
  const ms = rule.everySeconds * 1_000;
  const upTo = (time: Date): Date => new Date(+time - (+time % ms));
  return { upTo, after: (time) => new Date(+upTo(time) + ms) };
}

/**
 * Checks the times of a request.
 * @param isOfTenant whether a tenant's key has sent it
 * @throws FieldInvalid
 */
export function requireRunRule(rule: RunRule, now: Date, isOfTenant = false): void {
  const { cron, everySeconds, timezone } = rule;
  const field = everySeconds === null ? 'cron' : 'everySeconds';
  if ((cron === '') === (everySeconds === null))
    throw new FieldInvalid(field, 'Set either `cron` or `everySeconds`.');
  if (everySeconds === null) requireRecurrence(rule, now);
  else if (timezone !== 'UTC')
    throw new FieldInvalid('timezone', 'An interval follows no time zone. Use `cron` for that.');
  if (isOfTenant && (everySeconds === null ? repeatsWithinMinute(cron) : everySeconds < 60))
    throw new FieldInvalid(field, "A tenant's key can schedule at most one run a minute.");
}
