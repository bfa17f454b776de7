/** A smaller step of the clock, or difference between two owners' clocks, is waited out. */
const TOLERANCE_MS = 5_000;

/** Whether a moment that has passed lies in the future, because the clock has gone back. Pure. */
export const isAhead = (at: number | null | undefined, now: number): boolean =>
  (at ?? 0) > now + TOLERANCE_MS;
