import type { QueueMessage } from './handler.js';
import type { Lease } from './lease.js';
import type { Receiver } from './receiver.js';
import type { Pending } from './settler.js';

/** The worker's state for one job, from its arrival until its result is saved. */
export interface Job<Data> {
  readonly message: QueueMessage<Data>;
  readonly receiver: Receiver<Data>;
  readonly lease: Lease;
  /** The size limit for the handler's return value, or undefined if the queue keeps none. */
  readonly maxResultBytes: number | undefined;
  /** When its handler began. From then on the job takes a slot, until it has a result. */
  startedAt: number | undefined;
  /** Whether its handler has started, and has not ended. */
  isRunning: boolean;
  /** Set if the handler has outlived its lease or its timeout. Call it when the handler ends. */
  endOverdue?: () => void;
  /** Set if the job's slot stays reserved while its result is saved. Call it to free the slot. */
  freeSlot?: () => void;
  /**
   * The deadline of the job's current phase: waiting to start, outlasting a stop's grace, or saving
   * its result. Infinity if that phase has no deadline.
   */
  giveUpAt: number;
  /** The job's follower: the next job of its key, which may start when this one has succeeded. */
  next?: Job<Data>;
  /** Only for a follower: starts it in the slot that the job before it has passed on. */
  begin?: () => void;
  /** Its result, once it has one. */
  result?: Pending;
}

/** Notes that the handler has returned or thrown. */
export function handlerEnded(job: Job<unknown>): void {
  job.isRunning = false;
  job.endOverdue?.();
}

/** A job as `receive` returns it. */
type Received = { -readonly [Name in keyof QueueMessage]: QueueMessage[Name] } & {
  deliveryCount?: number;
};

/**
 * Adds the fields that a job has everywhere else in the API, but not in the response to `receive`.
 */
export function complete(message: Received, leaseSeconds = 30): void {
  const { event } = message;
  message.id = message.messageId;
  message.type = event?.type;
  message.data = event?.data;
  message.attempts = message.deliveryCount!;
  // A stub in an application's test may leave out the lease's length, but `Lease` needs it.
  message.leaseSeconds ??= leaseSeconds;
}
