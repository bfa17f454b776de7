/**
 * A clock that goes back by less than this, or two owners' clocks that differ by less, need no
 * correction. Waits just last that much longer.
 */
const TOLERANCE_MS = 5_000;

/**
 * Whether a timestamp from the past seems to lie in the future, because the clock has gone back.
 * Pure.
 */
export const isAhead = (at: number | null | undefined, now: number): boolean =>
  (at ?? 0) > now + TOLERANCE_MS;
