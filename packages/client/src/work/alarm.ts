import { clockMs } from '../runtime.js';
import { after } from '../signals.js';

/** Deadlines that lie closer together than this share a call. */
const MIN_PAUSE_MS = 10;

/**
 * One timer for many deadlines. Times are those of `performance.now()`.
 * @param ring handles what is due, and calls `setBy` for each deadline that remains
 */
export const alarmFor = (ring: () => void) => {
  let cancel: (() => void) | undefined;
  let ringsAt = Infinity;

  const clear = (): void => {
    cancel?.();
    ringsAt = Infinity;
  };

  /** Makes it ring at this time, unless it rings earlier. */
  const setBy = (at: number): void => {
    if (at >= ringsAt) return;
    clear();
    ringsAt = at;
    cancel = after(Math.max(MIN_PAUSE_MS, at - clockMs()), () => {
      clear();
      ring();
    });
  };

  return { setBy, clear };
};
