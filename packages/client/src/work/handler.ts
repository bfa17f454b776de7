import { MillraceError, requireThat } from '../errors.js';
import type { AnyEvents, NewEventOf } from '../events/event-map.js';
import type { Message, Published } from '../events/events.js';
import type { PublishOptions } from '../publish/publisher.js';

/** A job as its handler gets it. */
export interface QueueMessage<Data = unknown> extends Message<Data> {
  /** Its message id. */
  readonly id: string;
  readonly type: string;
  /** A binary payload is in `event.data_base64` instead. */
  readonly data: Data;
  /** Its attempts so far, including this one. */
  readonly attempts: number;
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
  /** It came with the job before it of its key, for the option `followers`. */
  readonly follows?: true;
  /** With the queue's `payload: 'record'`: the Kafka record. Its bytes are base64. */
  readonly record?: {
    /** Unix milliseconds. */
    readonly timestamp: number;
    readonly key: string | null;
    readonly value: string | null;
    readonly headers: readonly (readonly [name: string, value: string | null])[];
  };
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
  /**
   * Aborts when the worker begins to stop. A handler that then throws its reason, or an error that
   * an abort has caused, gives the job back and uses no attempt.
   */
  readonly stopping: AbortSignal;
  /**
   * Reports up to 1 KiB of JSON. Call it at any rate: the worker sends only the newest value. If you
   * await it, it is sent at once, and gives true when it is stored. It never rejects: false means
   * that the value was refused, or that the lease has ended.
   */
  readonly progress: (value: unknown) => Promise<boolean>;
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
  /** Takes no further job, and settles like the worker when the running ones have ended. */
  close(options?: {
    /**
     * After this time, the handlers' signals abort. A handler that then throws gives its job back with
     * its progress, and uses no attempt. One that still runs 2 s later is left behind, and its job
     * goes back when its lease ends. The worker then waits for no poll either. Default: no limit.
     */
    readonly graceSeconds?: number;
  }): Promise<void>;
}

/** The code of `RejectMessage`. The class differs between `import` and `require`. */
export const REJECTED = 'CLIENT.MESSAGE_REJECTED';

/** A handler throws this to make its message a dead letter at once. */
export class RejectMessage extends MillraceError {
  /** @param options `cause`: the dead letter keeps this error's message and stack */
  constructor(reason: string, options?: { readonly cause?: unknown }) {
    super(REJECTED, reason || 'The handler gave no reason.', options);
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
   * @param delaySeconds is rounded up to whole seconds; a negative one means now
   * @throws MillraceError CLIENT.ARGUMENT_INVALID
   */
  constructor(delaySeconds: number, reason?: string) {
    const seconds = Math.max(0, Math.ceil(delaySeconds));
    super(RETRY_REQUESTED, reason || `The handler asked for another try in ${seconds} s.`);
    requireThat(
      Number.isFinite(delaySeconds),
      `Pass RetryMessage or SnoozeMessage a number of seconds, not ${delaySeconds}.`,
    );
    this.delaySeconds = seconds;
  }
}

/** The code of `SnoozeMessage`. */
export const SNOOZED = 'CLIENT.MESSAGE_SNOOZED';

/**
 * A handler throws this to get its message again later, without using an attempt. It is no failure.
 * A message whose event would expire first becomes a dead letter.
 */
export class SnoozeMessage extends RetryMessage {
  override readonly code = SNOOZED;
}
