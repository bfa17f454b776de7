import { clockMs } from '../runtime.js';

/** Deadlines that lie closer together than this share a call. */
const MIN_PAUSE_MS = 10;
/** A timer for more than 24 days would fire at once. */
const MAX_PAUSE_MS = 2 ** 30;

/**
 * One timer for many deadlines. Times are those of `performance.now()`.
 * @param ring handles what is due, and calls `setBy` for each deadline that remains
 */
export const alarmFor = (ring: () => void) => {
  let timer: ReturnType<typeof setTimeout> | undefined;
  let ringsAt = Infinity;

  const clear = (): void => {
    clearTimeout(timer);
    ringsAt = Infinity;
  };

  /** Makes it ring at this time, unless it rings earlier. */
  const setBy = (at: number): void => {
    if (at >= ringsAt) return;
    clear();
    ringsAt = at;
    const pauseMs = Math.min(MAX_PAUSE_MS, Math.max(MIN_PAUSE_MS, at - clockMs()));
    timer = setTimeout(() => {
      clear();
      ring();
    }, pauseMs);
  };

  return { setBy, clear };
};
