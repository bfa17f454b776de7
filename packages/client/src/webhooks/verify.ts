import { isUtf8 } from 'node:buffer';
import { createHmac, timingSafeEqual } from 'node:crypto';

import { Webhook } from 'standardwebhooks';

import { MillraceError, requireThat } from '../errors.js';
import { known } from '../options.js';
import { binaryEvent, jsonMessages, messageWith, type WebhookMessage } from './messages.js';

/** A webhook's secret, or several of which one must match. An unset variable is rejected. */
export type Secrets = string | readonly string[] | undefined;

/** Node's headers, or the `Headers` of fetch. */
export type RequestHeaders = Iterable<[string, string]> | Readonly<Record<string, unknown>>;

/** Options of `verifyWebhook`. */
export interface VerifyOptions {
  /** Accepts the payload `cloudevents-binary`, whose attributes are not signed. */
  readonly allowBinary?: boolean;
}

const TOLERANCE_SECONDS = 300;

/** The error for a request that gets this status. */
export const invalidWebhook = (status: number, message: string, cause?: unknown): MillraceError =>
  new MillraceError('CLIENT.WEBHOOK_INVALID', message, { status, cause });

/** Returns the secrets as a list. @throws MillraceError CLIENT.ARGUMENT_INVALID */
export function requireSecrets(secrets: Secrets): string[] {
  const list = [secrets ?? []].flat();
  const valid = list.length > 0 && list.every((one) => /^whsec_[a-zA-Z\d+/]{32,}=*$/.test(one));
  requireThat(valid, 'Pass the secret "whsec_…" from GET /v1/subscriptions/{id}/secret.');
  return list;
}

/** `standardwebhooks` takes only text. */
function sign(secret: string, id: string, seconds: number, body: string | Buffer): string {
  if (typeof body === 'string') return new Webhook(secret).sign(id, new Date(seconds * 1000), body);
  const hmac = createHmac('sha256', Buffer.from(secret.slice('whsec_'.length), 'base64'));
  return `v1,${hmac.update(`${id}.${seconds}.`).update(body).digest('base64')}`;
}

function authenticId(
  secrets: string[],
  headers: Map<string, string>,
  body: string | Buffer,
): string {
  const [id, time, signatures] = ['id', 'timestamp', 'signature'].map((name) =>
    headers.get(`webhook-${name}`),
  );
  if (!id || !time || !signatures) throw invalidWebhook(401, 'The request is not signed.');
  if (!(Math.abs(Date.now() / 1000 - +time) <= TOLERANCE_SECONDS))
    throw invalidWebhook(401, 'The timestamp is over five minutes off. Check the clocks.');
  const given = signatures.split(' ').map((one) => Buffer.from(one));
  for (const secret of secrets) {
    const wanted = Buffer.from(sign(secret, id, +time, body));
    if (given.some((one) => one.length === wanted.length && timingSafeEqual(one, wanted)))
      return id;
  }
  throw invalidWebhook(401, 'No signature matches. Check the secret.');
}

/**
 * Checks a request's signature and age, and returns its events: one, or those of a batch.
 * @throws MillraceError CLIENT.WEBHOOK_INVALID, CLIENT.ARGUMENT_INVALID
 */
export function verifyWebhook<Data = unknown>(
  secrets: Secrets,
  body: string | Uint8Array,
  headers: RequestHeaders,
  options: VerifyOptions = {},
): WebhookMessage<Data>[] {
  const { allowBinary } = known(options, 'allowBinary');
  requireThat(
    typeof body === 'string' || ArrayBuffer.isView(body),
    'Pass the unparsed body, as a Buffer or Uint8Array.',
  );
  const entries = Symbol.iterator in headers ? [...headers] : Object.entries(headers);
  const named = new Map(entries.map(([name, value]) => [name.toLowerCase(), `${value}`]));
  const bytes = Buffer.from(body);
  const text = isUtf8(bytes) ? bytes.toString() : undefined;
  const messageId = authenticId(requireSecrets(secrets), named, text ?? bytes);
  const isBinary = named.has('ce-specversion');
  if (isBinary && !allowBinary)
    throw invalidWebhook(415, 'Set allowBinary to accept the payload cloudevents-binary.');
  try {
    const messages = isBinary
      ? [messageWith(messageId, binaryEvent(named, bytes, text))]
      : jsonMessages(messageId, text ?? '', named.get('webhook-correlation-id'));
    return messages as WebhookMessage<Data>[];
  } catch (error) {
    throw invalidWebhook(400, 'The request contains no event.', error);
  }
}
