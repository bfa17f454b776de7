import { systemClock, type Clock } from '#lib/time/clock.js';

const QUIET_MS = 60_000;

/** Returns a function that logs a warning, and then drops further ones for a minute. */
export function throttledWarning(
  log: { warn(message: string): void },
  clock: Pick<Clock, 'monotonicMs'> = systemClock,
): (message: string) => void {
  let quietUntil = -Infinity;
  return (message) => {
    if (clock.monotonicMs() < quietUntil) return;
    quietUntil = clock.monotonicMs() + QUIET_MS;
    log.warn(message);
  };
}
