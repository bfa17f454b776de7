import { logError, messageOf, MillraceError } from '../errors.js';
import { withCause } from '../events/cause.js';
import { known } from '../options.js';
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
  /** Puts the text of the handler's error into the response, for the timeline. Default: false. */
  readonly exposeErrors?: boolean;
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
  const { allowBinary } = known(
    options,
    'allowBinary',
    'maxBytes',
    'correlation',
    'exposeErrors',
    'onError',
  );
  requireSecrets(secrets);
  return async (headers, body) => {
    let messages: WebhookMessage<Data>[];
    try {
      messages = verifyWebhook<Data>(secrets, await body, headers, { allowBinary });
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
  { onError = logError, correlation = true, exposeErrors }: WebhookOptions,
): Promise<Reply> {
  const batchItemFailures = [];
  let problem: object | undefined;
  for (const [itemIdentifier, message] of messages.entries()) {
    try {
      await (correlation ? withCause(message, () => handler(message)) : handler(message));
    } catch (error) {
      batchItemFailures.push({ itemIdentifier });
      if (exposeErrors) problem ??= { detail: messageOf(error).slice(0, 500) };
      onError(error, message);
    }
  }
  if (batchItemFailures.length === 0) return [204];
  return batchItemFailures.length === messages.length
    ? [500, problem]
    : [200, { batchItemFailures }];
}
