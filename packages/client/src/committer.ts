import type { Connection } from './connection.js';
import { messageOf, MillraceError } from './errors.js';
import { STREAM } from './paths.js';
import { stringify } from './runtime.js';
import { sleep, within } from './signals.js';

const COMMIT_EVERY_MS = 500;
const LAST_COMMIT_MS = 5_000;

/** Commits the newest handled cursor of a stream in the background. */
export const committerOf = (connection: Connection, id: string) => {
  const leaving = new AbortController();
  const limit = new AbortController();
  let handled: string | undefined;
  let committed: string | undefined;
  let assignments = 0;
  let running: Promise<void> | undefined;
  let finished: Promise<void> | undefined;

  const commitLast = async (): Promise<void> => {
    leaving.abort();
    if (running) await within(LAST_COMMIT_MS, limit, running);
    if (committer.failure)
      connection.logger.warn(
        `The last commit of "${id}" failed, so events may come again: ${messageOf(committer.failure)}`,
      );
  };

  const run = async (): Promise<void> => {
    let failures = 0;
    do {
      await sleep(COMMIT_EVERY_MS, leaving.signal);
      try {
        await commit();
        failures = 0;
      } catch (error) {
        await connection.backOff(error, ++failures, limit.signal);
      }
    } while (handled !== committed);
    running = undefined;
  };

  const commit = async (): Promise<void> => {
    const cursor = handled;
    const assignmentsBefore = assignments;
    if (cursor === committed) return;
    try {
      await connection.attempt({
        method: 'POST',
        path: `${STREAM}/commit`,
        params: { id },
        body: stringify({ cursor }),
        signal: limit.signal,
      });
    } catch (error) {
      if (!(error instanceof MillraceError && error.code === 'STREAMS.LEASE_LOST')) throw error;
      committer.outdated = assignmentsBefore === assignments;
    }
    committed = cursor;
  };

  const committer = {
    /** Whether partitions of the present assignment have gone to another reader, or were moved. */
    outdated: false,
    /** The error that stopped the commits. */
    failure: undefined as unknown,

    /** Notes that the reader got partitions. Rejections of earlier cursors say nothing about them. */
    assigned(): void {
      assignments += 1;
      committer.outdated = false;
    },

    /** Notes that everything up to the cursor is handled. */
    advance(cursor: string): void {
      if (finished) return;
      handled = cursor;
      running ??= run().catch((error) => void (committer.failure = error));
    },

    /** Commits at once. It only warns if that fails, since an error would hide the loop's own. */
    finish: (): Promise<void> => (finished ??= commitLast()),
  };
  return committer;
};
