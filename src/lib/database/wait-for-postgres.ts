import { setTimeout as pause } from 'node:timers/promises';
import { StartRefused } from '#lib/config/start-refused.js';
import { messageOf } from '#lib/errors/message-of.js';
import { DatabaseReadOnly, meansDatabaseUnavailable } from './database.errors.js';
import { describeDatabase } from './session.js';

/** Options of `waitForPostgres`. */
export interface WaitOptions {
  /** Default: a minute. */
  readonly timeoutMs?: number;
  /** Pause between two attempts; default: 250 ms. */
  readonly retryEveryMs?: number;
  /** Called with a message after the first failed attempt, then about every 5 s. */
  readonly onWaiting: (message: string) => void;
  readonly signal?: AbortSignal;
}

const TIMEOUT_MS = 60_000;
const RETRY_EVERY_MS = 250;
const REPORT_EVERY_MS = 5_000;

/** The words of a server that did respond, such as "too many connections", in brackets. */
function serversReason(error: unknown): string {
  if (error instanceof DatabaseReadOnly) return ' (it is read-only)';
  return error instanceof Error && 'severity' in error ? ` (${messageOf(error)})` : '';
}

/**
 * Repeats a step of the start for as long as it finds Postgres unavailable.
 * @throws StartRefused after the timeout; every other error of `attempt` at once
 */
export async function waitForPostgres<T>(
  databaseUrl: string,
  attempt: () => Promise<T>,
  { timeoutMs = TIMEOUT_MS, retryEveryMs = RETRY_EVERY_MS, onWaiting, signal }: WaitOptions,
): Promise<T> {
  const deadline = performance.now() + timeoutMs;
  for (let reportAt = 0; ;) {
    signal?.throwIfAborted();
    try {
      return await attempt();
    } catch (cause) {
      if (cause instanceof StartRefused || !meansDatabaseUnavailable(cause)) throw cause;
      const where = describeDatabase(databaseUrl);
      const now = performance.now();
      if (now >= reportAt) {
        onWaiting(`Waiting for Postgres at ${where}${serversReason(cause)}`);
        reportAt = now + REPORT_EVERY_MS;
      }
      if (now >= deadline)
        throw new StartRefused(
          `Postgres at ${where} did not respond within ${timeoutMs / 1_000} s${serversReason(cause)}. Check DATABASE_URL.`,
          { cause },
        );
    }
    await pause(retryEveryMs, undefined, { signal });
  }
}
