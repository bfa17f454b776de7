import { requireThat } from '../errors.js';
import { known, requireCount } from '../options.js';
import type { QueueMessage } from './handler.js';
import { MAX_MESSAGES } from './settler.js';

/** Options of `work`. */
export interface WorkOptions {
  /** The number of messages in work at one time. Default: 1. */
  readonly concurrency?: number;
  /**
   * The most messages that a worker with quick handlers holds beyond `concurrency`, before their
   * start or until their acks are saved. A kill can repeat these too. Default: 100. 0 turns it off.
   */
  readonly prefetch?: number;
  /**
   * For one ordered queue: whether a worker with quick handlers takes several jobs of a key at once,
   * and runs them in order. Otherwise each waits until the ack of the last is saved. A kill can then
   * repeat them from the first, as a Kafka consumer does. Default: false.
   */
  readonly followers?: boolean;
  /** How long a dead worker's messages wait. Default: the queue's setting. */
  readonly leaseSeconds?: number;
  /**
   * How long a handler may take before its delivery fails. Default: 900, or the lease if that is
   * longer. Infinity: no limit.
   */
  readonly timeoutSeconds?: number;
  /**
   * How long a message whose type has no handler waits for another worker. Then it becomes a dead
   * letter. Default: 3600.
   */
  readonly unhandledSeconds?: number;
  /** Attempts and dead letters show it to the operator. Default: `host:pid`. */
  readonly workerName?: string;
  /**
   * With several queues: each one's share of the jobs that the worker starts, among those that have
   * jobs. Without it, an earlier queue always goes first.
   */
  readonly weights?: readonly number[];
  /** Stops the worker after its running handlers. */
  readonly signal?: AbortSignal;
  /** Gets the errors of handlers, leases and results; throw to stop. Default: the client's `logger`. */
  readonly onError?: (error: unknown, message: QueueMessage) => void;
  /** Called when the queue has stalled, or its reason changes; throw to stop. Default: a warning. */
  readonly onStall?: (stall: QueueStall, queue: string) => void;
}

/** Why a queue hands out nothing although messages wait. */
export interface QueueStall {
  /** A stable name, such as `too-many-leased`. */
  readonly reason: string;
  /** What has stopped, and how to end it. */
  readonly message: string;
}

/** @throws MillraceError CLIENT.ARGUMENT_INVALID */
export function checked(options: WorkOptions): WorkOptions {
  const { prefetch = 0, timeoutSeconds = Infinity } = known(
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
  );
  requireCount('prefetch', prefetch, MAX_MESSAGES);
  // Millrace accepts 0, but every worker would then run the same message.
  requireThat(options.leaseSeconds !== 0, 'Set leaseSeconds to 1 or more.');
  requireThat(timeoutSeconds > 0, 'Set timeoutSeconds above 0.');
  return options;
}
