import type { BatchLimits, QueueSettings, WorkOptions } from '@millrace/client';

import { Marks } from '../marks.js';

type Selecting = 'topic' | 'start' | 'filter' | 'transform' | 'tenant' | 'allTenants' | 'update';

/** With `topic`, a worker creates its queue if that is missing, also without `registerQueue`. */
export interface QueueDefinition extends Pick<QueueSettings, Selecting> {
  readonly queue?: Omit<QueueSettings, Selecting>;
}

/** One of a worker's queues. */
export interface WorkQueue extends QueueDefinition {
  readonly id: string;
  /** Its share of the jobs that the worker starts, among the queues that have jobs. */
  readonly weight?: number;
}

type WorkQueues = string | readonly (string | WorkQueue)[];

/** The options of the client's `work`. Nest's logger is the default of `onError` and `onStall`. */
export interface QueueWorkerOptions
  extends Omit<WorkOptions, 'signal' | 'weights'>, QueueDefinition {
  /** The event types that the method handles. Default: all. */
  readonly type?: string | readonly string[];
  /** Makes the method a handler of batches, as for the client's `workBatches`. */
  readonly batch?: BatchLimits;
}

/** The arguments of one `@QueueWorker`. */
export interface WorkerMark {
  readonly queues: WorkQueues;
  readonly options: QueueWorkerOptions;
}

export const workerMarks = new Marks<WorkerMark>();

/**
 * Makes a method of a provider the worker of a queue. The method gets a `QueueMessage` and
 * `{ signal, stopping, queue, progress }`. Returning acknowledges the message, and throwing returns it to the
 * queue. A queue with `resultSeconds` keeps the return value.
 * With `type`, several methods share one worker and its options. A request-scoped provider gets a
 * scope for each delivery, in which `REQUEST` is the message.
 * The worker starts after all modules, and finishes its messages before any module closes.
 * @param queues a queue's id, or a list of queues that share `concurrency`, the most urgent first
 * @param options with `topic`, the start creates the queue and the topic if they are missing
 */
export const QueueWorker = (
  queues: WorkQueues,
  options: QueueWorkerOptions = {},
): MethodDecorator => workerMarks.decorator('QueueWorker', { queues, options });

export const errorMarks = new Marks<string>();

/**
 * Calls a provider's method with `(error, message)` when a worker's handler throws, before the message
 * goes back. Unlike the option `onError`, it can use injected services. Its own errors are logged.
 * @param queue the id of any of the worker's queues
 */
export const OnWorkerError = (queue: string): MethodDecorator =>
  errorMarks.decorator('OnWorkerError', queue);
