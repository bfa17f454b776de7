import { requireThat } from '../errors.js';
import { known, requireCount } from '../options.js';
import type { QueueMessage } from './handler.js';
import type { Middleware } from './middleware.js';
import { MAX_MESSAGES } from './settler.js';

/** Options of `work`. */
export interface WorkOptions {
  /** How many jobs the worker runs at the same time. Default: 1. */
  readonly concurrency?: number;
  /**
   * The most jobs that a worker with quick handlers leases beyond `concurrency`. This counts jobs
   * that wait to start, and finished jobs whose acks are not saved yet. If the process is killed,
   * these jobs can be delivered again too. Default: 500. 0 turns prefetching off.
   */
  readonly prefetch?: number;
  /**
   * For a worker of one ordered queue: whether it leases several jobs of a key at once while its
   * handlers are quick, and runs them in order. Otherwise each job waits until the ack of the
   * previous one is saved. With this option, a killed process can cause several jobs of a key to
   * run again, from the first unsaved one, as with a Kafka consumer. Default: false.
   */
  readonly followers?: boolean;
  /**
   * The length of each job's lease, which the worker extends while the handler runs. If the worker
   * dies, its jobs wait up to this long before they are delivered again. Default: the queue's
   * setting.
   */
  readonly leaseSeconds?: number;
  /**
   * How long a handler may run before its attempt fails. Default: 900, or the length of the lease
   * if that is longer. `Infinity` means no limit.
   */
  readonly timeoutSeconds?: number;
  /**
   * How long a job whose type has no handler in this worker waits for another worker. After that,
   * it becomes a dead letter. Default: 3600.
   */
  readonly unhandledSeconds?: number;
  /**
   * The name that operators see for this worker in attempts and dead letters. Default: `host:pid`.
   */
  readonly workerName?: string;
  /**
   * For a worker of several queues: one weight for each queue, in the same order. The queues that
   * have jobs share the worker's job starts in proportion to their weights. Without weights, a
   * queue that is listed earlier always goes first.
   */
  readonly weights?: readonly number[];
  /** Runs around each job's handler, for example for logs or metrics. The first is the outermost. */
  readonly middleware?: readonly Middleware[];
  /**
   * When this signal aborts, the worker takes no more jobs, and stops once its handlers have ended.
   */
  readonly signal?: AbortSignal;
  /**
   * Called with each error that a handler throws, and with errors in extending a lease or saving a
   * result. Throw from it to stop the worker. By default, errors go to the client's `logger`.
   */
  readonly onError?: (error: unknown, message: QueueMessage) => void;
  /**
   * Called when a queue has stalled, and again when the reason changes. Throw from it to stop the
   * worker. By default, the worker logs a warning.
   */
  readonly onStall?: (stall: QueueStall, queue: string) => void;
}

/** For a member of a queue's consumer group: its partitions, each with its epoch. */
export type PartitionEpochs = Readonly<Record<number, number>>;

/** Why a queue hands out no jobs although some are waiting. */
export interface QueueStall {
  /** A stable name, such as `too-many-leased`. */
  readonly reason: string;
  /** A text that says what has stopped, and how to fix it. */
  readonly message: string;
}

/** The reason of a queue whose circuit breaker is open. */
export const BREAKER_OPEN = 'too-many-failures';

/** A stall as a line of the log, with the word that the queue's health has for it. */
export const stallText = (queue: string, { reason, message }: QueueStall): string =>
  `The queue "${queue}" is ${reason === BREAKER_OPEN ? 'failing' : 'stalled'}. ${message}`;

/** @throws MillraceError CLIENT.ARGUMENT_INVALID */
export function checked(options: WorkOptions): WorkOptions {
  const {
    prefetch = 0,
    timeoutSeconds = Infinity,
    middleware = [],
  } = known(
    options,
    'concurrency',
    'leaseSeconds',
    'timeoutSeconds',
    'signal',
    'onError',
    'onStall',
    'workerName',
    'prefetch',
    'followers',
    'unhandledSeconds',
    'weights',
    'middleware',
  );
  requireCount('prefetch', prefetch, MAX_MESSAGES);
  // Millrace accepts 0, but every worker would then run the same job.
  requireThat(options.leaseSeconds !== 0, 'Set leaseSeconds to 1 or more.');
  requireThat(timeoutSeconds > 0, 'Set timeoutSeconds above 0.');
  requireThat(
    Array.isArray(middleware) && middleware.every((each) => typeof each === 'function'),
    'Set middleware to a list of functions.',
  );
  return options;
}
