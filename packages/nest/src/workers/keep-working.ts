import type { LoggerService } from '@nestjs/common';
import { setTimeout as sleep } from 'node:timers/promises';

import { explain, stackOf } from '../errors.js';

/** How long running handlers may take at a stop. Kubernetes kills a pod after 30 s by default. */
export const DEFAULT_GRACE_SECONDS = 20;
/** How long a start waits for Millrace. Its outage is no reason to keep the application down. */
export const DEFAULT_START_CHECK_SECONDS = 5;
const MAX_PAUSE_SECONDS = 30;

/**
 * Runs a worker until `signal` aborts, and never rejects. The client outwaits outages by itself, but
 * ends at a refusal. An operator may undo that, so this logs it and starts the worker again.
 * @param title names the worker in the log
 * @param work is told whether it has failed before
 */
export async function keepWorking(
  title: string,
  logger: LoggerService,
  signal: AbortSignal,
  work: (hasFailed: boolean) => Promise<void>,
): Promise<void> {
  for (let failures = 0; !signal.aborted; failures += 1) {
    try {
      await work(failures > 0);
    } catch (error) {
      if (signal.aborted && error === signal.reason) return;
      logger.error(`${title} is down: ${explain(error)}`, ...stackOf(error));
      const pauseMs = Math.min(2 ** failures, MAX_PAUSE_SECONDS) * 1000;
      // It rejects only at the stop, which ends the loop.
      await sleep(pauseMs, undefined, { signal }).catch(() => {});
    }
  }
}
