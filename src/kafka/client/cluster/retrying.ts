import { setTimeout as delay } from 'node:timers/promises';

import { backOffMs } from '#lib/async/back-off.js';
import { LogForbidden, LogPartitionOffline, LogTooOld, LogUnavailable } from '../log.errors.js';

const BACK_OFF = { firstMs: 25, longestMs: 500 };
/** Short enough that the reason reaches another module before its request times out. */
const LASTING_WITHIN_MS = 2_000;

/** The pause in ms after attempt 0, 1, …: doubles from 25 ms to half a second. */
export const pauseBeforeAttempt = (attempt: number): number => backOffMs(attempt + 1, BACK_OFF);

/** Retries after LogUnavailable for at most `withinMs`. Throws other errors at once. */
export const retrying = async <T>(attempt: () => Promise<T>, withinMs: number): Promise<T> => {
  const start = performance.now();
  for (let count = 0; ; count += 1) {
    try {
      return await attempt();
    } catch (error) {
      if (error instanceof LogTooOld) throw error;
      const pause = pauseBeforeAttempt(count);
      const isLasting = error instanceof LogPartitionOffline || error instanceof LogForbidden;
      const end = start + (isLasting ? Math.min(withinMs, LASTING_WITHIN_MS) : withinMs);
      if (!(error instanceof LogUnavailable) || performance.now() + pause > end) throw error;
      await delay(pause);
    }
  }
};
