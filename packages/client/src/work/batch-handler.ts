import { requireThat } from '../errors.js';
import { known } from '../options.js';
import type { QueueMessage, WorkContext } from './handler.js';
import type { WorkOptions } from './options.js';
import { MAX_MESSAGES } from './settler.js';

/** The second argument of a handler of batches. */
export interface BatchContext extends Pick<WorkContext, 'queue' | 'stopping'> {
  /** Aborts when the handler's time is up, or the leases are lost. */
  readonly signal: AbortSignal;
  /**
   * Fails one job of the batch, as if a handler of its own had thrown the error. In an ordered queue,
   * the later jobs of its key then come again too, so skip those.
   */
  fail(job: QueueMessage, error: unknown): void;
}

/**
 * Handles several jobs at once. When it returns, they are completed, except those that it has
 * failed. When it throws, they come again in halves, until the bad one is alone.
 */
export type BatchHandler<Job = QueueMessage> = (jobs: Job[], batch: BatchContext) => unknown;

/** How a worker gathers its batches. */
export interface BatchLimits {
  /** The most jobs in a batch, up to 1,000. Default: 500. */
  readonly maxSize?: number;
  /** How long a batch that is not full waits for more jobs. Default: 0. */
  readonly maxWaitSeconds?: number;
}

const OF_WORK = [
  'concurrency',
  'leaseSeconds',
  'timeoutSeconds',
  'workerName',
  'signal',
  'onError',
  'onStall',
] as const;

/** Options of `workBatches`. `concurrency` and `timeoutSeconds` count calls of the handler. */
export interface BatchOptions extends BatchLimits, Pick<WorkOptions, (typeof OF_WORK)[number]> {}

/** @throws MillraceError CLIENT.ARGUMENT_INVALID */
export function limitsOf(options: BatchOptions): Required<BatchLimits> {
  const all = known(options, 'maxSize', 'maxWaitSeconds', ...OF_WORK);
  const { maxSize = 500, maxWaitSeconds = 0 } = all;
  const isSize = Number.isInteger(maxSize) && maxSize >= 1 && maxSize <= MAX_MESSAGES;
  requireThat(isSize, `Set maxSize to a whole number from 1 to ${MAX_MESSAGES}.`);
  const isWait = Number.isFinite(maxWaitSeconds) && maxWaitSeconds >= 0;
  requireThat(isWait, 'Set maxWaitSeconds to 0 or more.');
  return { maxSize, maxWaitSeconds };
}
