import type { QueueMessage } from './handler.js';
import type { Lease } from './lease.js';
import type { Receiver } from './receiver.js';
import type { Pending } from './settler.js';

/** A message from its arrival until its result is saved. */
export interface Job<Data> {
  readonly message: QueueMessage<Data>;
  readonly receiver: Receiver<Data>;
  readonly lease: Lease;
  /** Undefined: its queue keeps no return values. */
  readonly maxResultBytes: number | undefined;
  /** When its handler began. From then on it takes a place, until it has a result. */
  startedAt: number | undefined;
  /** Whether its handler has started, and has not ended. */
  isRunning: boolean;
  /** Set if its handler has outlived its lease or its time. */
  endOverdue?: () => void;
  /** Set if its place is reserved while its result is saved. */
  freeSlot?: () => void;
  /** When the worker gives up its start, then its handler, and then its result. */
  giveUpAt: number;
  /** The follower that may start when this job has succeeded. */
  next?: Job<Data>;
  /** For a follower: starts it, in the place that has been kept for it. */
  begin?: () => void;
  /** Its result, once it has one. */
  result?: Pending;
}

/** Notes that the handler has returned or thrown. */
export function handlerEnded(job: Job<unknown>): void {
  job.isRunning = false;
  job.endOverdue?.();
}

/** A message as `receive` returns it. */
type Received = { -readonly [Name in keyof QueueMessage]: QueueMessage[Name] } & {
  deliveryCount?: number;
};

/** Gives a received message the fields that a job has everywhere else. */
export function complete(message: Received, leaseSeconds = 30): void {
  const { event } = message;
  message.id = message.messageId;
  message.type = event?.type;
  message.data = event?.data;
  message.attempts = message.deliveryCount!;
  // A test's stub may not name the length, and the lease's timer needs one.
  message.leaseSeconds ??= leaseSeconds;
}
