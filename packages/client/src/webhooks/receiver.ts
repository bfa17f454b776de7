import { withCause } from '../cause.js';
import { logError, MillraceError } from '../errors.js';
import type { WebhookMessage } from './messages.js';
import {
  requireSecrets,
  verifyWebhook,
  type RequestHeaders,
  type Secrets,
  type VerifyOptions,
} from './verify.js';

/** Handles one event. If it throws, Millrace sends the event again. */
export type WebhookHandler<Data = unknown> = (message: WebhookMessage<Data>) => unknown;

/** Options of `expressWebhook` and `fastifyWebhook`. */
export interface WebhookOptions extends VerifyOptions {
  /** The largest body. Default: 8 MiB. */
  readonly maxBytes?: number;
  /** False: the handler's events get no cause. Default: true. */
  readonly correlation?: boolean;
  /** Gets the handler's errors. Default: `console.error`. */
  readonly onError?: (error: unknown, message: WebhookMessage) => void;
}

/** The default of `maxBytes`: twice the largest batch. */
export const MAX_BYTES = 8 * 1024 * 1024;

type Reply = [status: number, body?: object];
type Receiver = (headers: RequestHeaders, body: Uint8Array | Promise<Uint8Array>) => Promise<Reply>;

/** Returns a function that verifies a request, handles its events and chooses the response. */
export function receiver<Data>(
  secrets: Secrets,
  handler: WebhookHandler<Data>,
  options: WebhookOptions,
): Receiver {
  requireSecrets(secrets);
  return async (headers, body) => {
    let messages: WebhookMessage<Data>[];
    try {
      messages = verifyWebhook<Data>(secrets, await body, headers, options);
    } catch (error) {
      if (!(error instanceof MillraceError && error.status)) throw error;
      return [error.status, { code: error.code, detail: error.message }];
    }
    return handleAll(messages, handler, options);
  };
}

/** The framework never gets a handler's error: one with `status: 410` would disable the webhook. */
async function handleAll<Data>(
  messages: WebhookMessage<Data>[],
  handler: WebhookHandler<Data>,
  { onError = logError, correlation = true }: WebhookOptions,
): Promise<Reply> {
  const batchItemFailures = [];
  for (const [itemIdentifier, message] of messages.entries()) {
    try {
      await (correlation ? withCause(message, () => handler(message)) : handler(message));
    } catch (error) {
      batchItemFailures.push({ itemIdentifier });
      onError(error, message);
    }
  }
  if (batchItemFailures.length === 0) return [204];
  return batchItemFailures.length === messages.length ? [500] : [200, { batchItemFailures }];
}
