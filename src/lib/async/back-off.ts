import { sleep } from './wait.js';

/** The first and the longest pause of an exponential back-off. */
export interface BackOff {
  readonly firstMs: number;
  readonly longestMs: number;
}

const DEFAULT_BACK_OFF: BackOff = { firstMs: 100, longestMs: 5_000 };

/** The pause after `failures` (from 1) in a row. It doubles each time, by default from 0.1 to 5 s. */
export const backOffMs = (failures: number, { firstMs, longestMs } = DEFAULT_BACK_OFF): number =>
  Math.min(longestMs, firstMs * 2 ** Math.min(failures - 1, 32));

/**
 * Repeats `attempt` with the default back-off until it succeeds or `signal` aborts.
 * @param onFailure gets each error and its number, from 1. If it throws, the retries end.
 */
export async function retryUntilAborted(
  signal: AbortSignal,
  attempt: () => Promise<void>,
  onFailure: (error: unknown, failures: number) => void = () => undefined,
): Promise<void> {
  for (let failures = 1; !signal.aborted; failures += 1) {
    try {
      return await attempt();
    } catch (error) {
      onFailure(error, failures);
      await sleep(backOffMs(failures), signal);
    }
  }
}
