import { MillraceError, requireThat } from '../errors.js';
import type { AnyEvents, NewEventOf } from '../event-map.js';
import type { Message, Published } from '../events.js';
import type { PublishOptions } from '../publisher.js';
import type { QueueDefinition } from './ensure-queue.js';

/** A leased message. */
export interface QueueMessage<Data = unknown> extends Message<Data> {
  /** 1 for the first delivery. */
  readonly deliveryCount: number;
  /** RFC 3339. The first delivery does not have it. */
  readonly firstDeliveredAt?: string;
  /** If this delivery fails, the message is a dead letter. */
  readonly lastDelivery?: true;
  /** The newest progress that an earlier delivery has saved. */
  readonly progress?: unknown;
  readonly receipt: string;
  readonly leaseSeconds: number;
  /** Its leases have expired, so it may crash workers. No other handler runs beside it. */
  readonly alone?: true;
}

/**
 * Handles one message. The signal aborts when it is cancelled, its lease is lost, or its time is up.
 * A queue with `resultSeconds` or `outcomeTopic` takes the return value: up to 64 KiB of JSON.
 */
export type WorkHandler<Data = unknown> = (
  message: QueueMessage<Data>,
  lease: WorkContext,
) => unknown;

/** The second argument of a handler. */
export interface WorkContext<Events = AnyEvents> {
  readonly signal: AbortSignal;
  /** The id of the message's queue. */
  readonly queue: string;
  /** Reports up to 1 KiB of JSON. Call it at any rate: the worker sends only the newest value. */
  readonly progress: (value: unknown) => void;
  /**
   * Like the client's `publish`, with this message as the cause and in its trace, wherever you call
   * it: also in a callback of a rate limiter or an emitter that several jobs share.
   */
  publish(
    this: void,
    topic: string,
    event: NewEventOf<Events>,
    options?: PublishOptions,
  ): Promise<Published>;
}

/** A running worker. The promise settles when it has stopped. */
export interface RunningWorker extends Promise<void> {
  /**
   * Changes `concurrency`. A lower one interrupts no handler.
   * @throws MillraceError CLIENT.ARGUMENT_INVALID
   */
  setConcurrency(concurrency: number): void;
}

/** Options of `work`. */
export interface WorkOptions extends Partial<QueueDefinition> {
  /** The number of messages in work at one time. Default: 1. */
  readonly concurrency?: number;
  /**
   * The most messages that a worker with quick handlers holds beyond `concurrency`, before their
   * start or until their acks are saved. A kill can repeat these too. Default: 100. 0 turns it off.
   */
  readonly prefetch?: number;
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

/** The code of `RejectMessage`. The class differs between `import` and `require`. */
export const REJECTED = 'CLIENT.MESSAGE_REJECTED';

/** A handler throws this to make its message a dead letter at once. */
export class RejectMessage extends MillraceError {
  constructor(reason: string) {
    super(REJECTED, reason || 'The handler gave no reason.');
  }
}

/** The code of `RetryMessage`. */
export const RETRY_REQUESTED = 'CLIENT.RETRY_REQUESTED';

/**
 * A handler throws this to get its message again after a pause of its own choice, instead of the
 * queue's backoff. The delivery counts towards `retry.maxAttempts`.
 */
export class RetryMessage extends MillraceError {
  readonly delaySeconds: number;

  /**
   * @param delaySeconds is rounded up to whole seconds
   * @throws MillraceError CLIENT.ARGUMENT_INVALID
   */
  constructor(delaySeconds: number, reason?: string) {
    super(
      RETRY_REQUESTED,
      reason || `The handler asked for a retry in ${Math.ceil(delaySeconds)} s.`,
    );
    requireThat(
      Number.isFinite(delaySeconds) && delaySeconds >= 0,
      `Pass RetryMessage a number of seconds, not ${delaySeconds}.`,
    );
    this.delaySeconds = Math.ceil(delaySeconds);
  }
}
