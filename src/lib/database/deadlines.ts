/**
 * SQL conditions for stored times. A clock that was ahead leaves times in the future, and a plain
 * comparison would wait for them after the clock is corrected.
 */

/** A smaller step of the clock is simply waited out. */
const TOLERANCE_SECONDS = 5;

/**
 * Whether a time was written before the clock was set back.
 * @param longestSeconds how far ahead a writer sets it at most: a number, or SQL
 */
export const isAhead = (column: string, longestSeconds: number | string = 0): string =>
  `${column} > (SELECT clock_timestamp()) + (${longestSeconds} + ${TOLERANCE_SECONDS}) * interval '1 s'`;

/** Whether a lease or a pause has ended, or `isAhead`. */
export const hasEnded = (column: string, longestSeconds: number | string): string =>
  `(${column} <= now() OR ${isAhead(column, longestSeconds)})`;

/** Whether a time lies within the last `seconds`. */
export const isRecent = (column: string, seconds: number): string =>
  `(${column} > now() - interval '${seconds} s' AND NOT ${isAhead(column)})`;
