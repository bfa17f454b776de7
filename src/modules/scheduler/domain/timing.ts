import { parseTimestamp } from '#lib/time/timestamp.js';
import { MAX_DELAY_SECONDS } from '#model/publishing/scheduler-shapes.js';
import { TimeInvalid } from './scheduler.errors.js';

/** How far a new time may lie in the past. It covers retries, and clocks that differ. */
const MAX_PAST_MINUTES = 5;

/** When to publish. A delay counts from the moment at which Postgres stores the event. */
export type Timing = { readonly publishAt: Date } | { readonly delaySeconds: number };

/** The time as a request names it, in its query or its body. */
export interface RequestedTime {
  readonly publishAt?: unknown;
  readonly delaySeconds?: unknown;
  /** Whether the event takes the place of an earlier one with its id. */
  readonly replace?: unknown;
}

const SECONDS = /^\d+(\.\d+)?$/;
const BELOW_MILLISECONDS = /\.\d{3}\d*[1-9]/;

function timeOf(value: unknown, now: Date): Date {
  // In a query, the plus of an offset arrives as a space unless it was escaped.
  const text = typeof value === 'string' ? value.replace(/ (?=\d\d:\d\d$)/, '+') : '';
  const parsed = parseTimestamp(text);
  if (parsed === undefined)
    throw new TimeInvalid(
      '`publishAt` must be a time with its zone, such as 2030-01-31T09:00:00Z.',
    );
  if (parsed > now.getTime() + MAX_DELAY_SECONDS * 1_000)
    throw new TimeInvalid('`publishAt` may be at most ten years ahead.');
  // Rounded up, because an event is never early. Postgres does not know the year 0.
  return new Date(Math.max(0, BELOW_MILLISECONDS.test(text) ? parsed + 1 : parsed));
}

function delayOf(value: unknown): number {
  const seconds = typeof value === 'string' && SECONDS.test(value) ? Number(value) : value;
  if (typeof seconds === 'number' && seconds >= 0 && seconds <= MAX_DELAY_SECONDS) return seconds;
  throw new TimeInvalid(
    `\`delaySeconds\` must be a number of seconds from 0 to ${MAX_DELAY_SECONDS} (ten years).`,
  );
}

/**
 * Reads the time of a request. A time in the past is valid, because a retry may arrive late.
 * @throws TimeInvalid
 */
export function timingOf({ publishAt, delaySeconds }: RequestedTime, now: Date): Timing {
  if ((publishAt === undefined) === (delaySeconds === undefined))
    throw new TimeInvalid(
      'Send either `publishAt` or `delaySeconds`: in the query of a POST, or as a field of an event, a PATCH or a command.',
    );
  return publishAt === undefined
    ? { delaySeconds: delayOf(delaySeconds) }
    : { publishAt: timeOf(publishAt, now) };
}

/**
 * Reads the new time of an event. One that is long past is probably a typing error, and nobody
 * could take the publication back.
 * @throws TimeInvalid
 */
export function newTimingOf(time: RequestedTime, now: Date): Timing {
  const timing = timingOf(time, now);
  if ('publishAt' in timing && +now - +timing.publishAt > MAX_PAST_MINUTES * 60_000)
    throw new TimeInvalid(
      `\`publishAt\` is more than ${MAX_PAST_MINUTES} minutes in the past. To publish now, use a delay of 0 seconds.`,
    );
  return timing;
}
