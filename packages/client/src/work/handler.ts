import { MillraceError } from '../errors.js';
import type { Message } from '../events.js';

/** A leased message. */
export interface QueueMessage<Data = unknown> extends Message<Data> {
  /** 1 for the first delivery. */
  readonly deliveryCount: number;
  readonly receipt: string;
}

/** Handles one message. The signal aborts when its lease is lost. */
export type WorkHandler<Data = unknown> = (
  message: QueueMessage<Data>,
  lease: { readonly signal: AbortSignal },
) => unknown;

/** Options of `work`. */
export interface WorkOptions {
  /** The number of messages in work at one time. Default: 1. */
  readonly concurrency?: number;
  /** How long a dead worker's messages wait. It replaces the queue's setting. Default: 30. */
  readonly leaseSeconds?: number;
  /** Stops the worker after its running handlers. */
  readonly signal?: AbortSignal;
  /** Gets the errors of handlers, leases and results; throw to stop. Default: `console.error`. */
  readonly onError?: (error: unknown, message: QueueMessage) => void;
}

/** The code of `RejectMessage`. The class differs between `import` and `require`. */
export const REJECTED = 'CLIENT.MESSAGE_REJECTED';

/** A handler throws this to make its message a dead letter at once. */
export class RejectMessage extends MillraceError {
  constructor(reason: string) {
    super(REJECTED, reason || 'The handler gave no reason.');
  }
}
