import { requireThat } from '../errors.js';
import { known } from '../options.js';

/** Millrace's limit for `backoffSeconds`. */
const MOST_PAUSES = 32;

/** Options of `exponentialBackoff`. */
export interface BackoffOptions {
  /** The pause after the first failed attempt. Default: 1. */
  readonly firstSeconds?: number;
  /** Each pause is this many times the one before. Default: 2. */
  readonly factor?: number;
  /** The longest pause, which then repeats. Default: 3600. */
  readonly maxSeconds?: number;
}

/**
 * Returns a `backoffSeconds` for a queue or a job whose pauses grow, such as `[1, 2, 4, …, 3600]`.
 * Those above a second are rounded up to whole seconds, and there are at most 32.
 * @throws MillraceError CLIENT.ARGUMENT_INVALID
 */
export function exponentialBackoff(options: BackoffOptions = {}): number[] {
  const {
    firstSeconds = 1,
    factor = 2,
    maxSeconds = 3_600,
  } = known(options, 'firstSeconds', 'factor', 'maxSeconds');
  requireThat(
    firstSeconds > 0 && factor > 1 && maxSeconds >= firstSeconds && Number.isFinite(maxSeconds),
    'Set firstSeconds above 0, factor above 1, and maxSeconds to at least firstSeconds.',
  );
  const pauses: number[] = [];
  for (let seconds = firstSeconds; pauses.length < MOST_PAUSES; seconds *= factor) {
    const pause = Math.min(seconds, maxSeconds);
    pauses.push(pause < 1 ? Number(pause.toFixed(3)) : Math.ceil(pause));
    if (seconds >= maxSeconds) break;
  }
  return pauses;
}
