import { MINUTE_MS } from '#lib/time/units.js';

/** How long counters are kept. */
export const KEPT_MINUTES = 720;

/** The time that the overview adds up. */
export const OVERVIEW_MINUTES = 15;

/** The time that the figures in lists add up. */
export const LIST_MINUTES = 60;

/** The length of one step of a trend. */
export const TREND_STEP_MINUTES = 3;

/** The number of whole minutes from 1970 to a time in Unix milliseconds. */
export const minuteOf = (ms: number): number => Math.floor(ms / MINUTE_MS);

/** The start of a minute in RFC 3339. */
export const startOf = (minute: number): string => new Date(minute * MINUTE_MS).toISOString();

/**
 * Shares events evenly among the minutes of a time span, in whole numbers. After a long outage only
 * the last minutes get their share, which bounds the number of rows.
 */
export function* spread(
  events: number,
  fromMs: number,
  toMs: number,
): Iterable<readonly [minute: number, events: number]> {
  const from = Math.min(fromMs, toMs - 1);
  const before = (minute: number): number =>
    Math.round(events * Math.min(1, Math.max(0, (minute * MINUTE_MS - from) / (toMs - from))));
  const last = minuteOf(toMs);
  for (
    let minute = Math.max(minuteOf(from), last - OVERVIEW_MINUTES);
    minute <= last;
    minute += 1
  ) {
    const share = before(minute + 1) - before(minute);
    if (share > 0) yield [minute, share];
  }
}
