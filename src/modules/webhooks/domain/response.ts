import { asPlainText } from '#lib/errors/hide-secrets.js';
import { TextDecoder } from 'node:util';

import type { AttemptFault, RejectedEvents } from '#model/deliveries/delivery-shapes.js';
import { parseRetryAfter } from './retry-after.js';
import type { AttemptCode } from './webhooks.errors.js';

/** The result of one attempt. */
export type AttemptResult =
  /** The receiver answered 2xx. */
  | {
      readonly outcome: 'delivered';
      readonly status: number;
      readonly durationMs: number;
      readonly rejected?: RejectedEvents;
    }
  /** It will be retried. */
  | {
      readonly outcome: 'failed';
      readonly error: AttemptFault;
      /** The pause that the receiver asked for, without a limit. */
      readonly retryAfterMs?: number;
      /** The receiver asks for fewer requests: 429, 502, 504, or 503 with Retry-After. */
      readonly slowDown: boolean;
      /** The request timed out without any answer, on a connection that may have been dead before. */
      readonly isConnectionSuspect?: boolean;
      readonly durationMs: number;
    }
  /** The receiver answered 410: it wants no events any more. */
  | { readonly outcome: 'gone'; readonly error: AttemptFault; readonly durationMs: number }
  /** The event must not or cannot be sent, so a retry is pointless. */
  | { readonly outcome: 'refused'; readonly error: AttemptFault; readonly durationMs: number };

/** Bytes of a failed response that are kept for display. */
export const responseShownBytes = 1_024;

/** A header's value as safe text, limited in length. */
const showHeader = (value: string): string => asPlainText(value.slice(0, responseShownBytes));

/** Whether the header `content-encoding` names a compression. */
export const isCompressed = (encoding: string | undefined): encoding is string =>
  encoding !== undefined && !/^(?:identity)?$/i.test(encoding.trim());

/** A decoder for the charset in a content type; UTF-8 if it names no known one. */
function decoderFor(contentType = ''): TextDecoder {
  const charset = /;\s*charset="?([\w.:-]+)/i.exec(contentType)?.[1];
  try {
    return new TextDecoder(charset);
  } catch {
    return new TextDecoder();
  }
}

/**
 * The start of a response's body as text; undefined: it is empty. If it is compressed, although the
 * request did not allow that, the text names the compression instead.
 */
export function showBody(
  begin: Buffer,
  contentType: string | undefined,
  contentEncoding: string | undefined,
): string | undefined {
  if (begin.length === 0) return undefined;
  if (isCompressed(contentEncoding))
    return `(The response is compressed with ${showHeader(contentEncoding)}.)`;
  // Omits a character that is cut at the end.
  return asPlainText(decoderFor(contentType).decode(begin, { stream: true })) || undefined;
}

/** A receiver's response. */
export interface WebhookResponse {
  /** 200 to 599. Interim responses (1xx) do not count. */
  readonly status: number;
  /** By lower-case name. Repeated headers are a list. */
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  /** The start of its body. */
  readonly begin: Buffer;
  /** Whether the body is larger than Millrace reads. */
  readonly tooLarge?: boolean;
}

const slowDownStatuses: ReadonlySet<number> = new Set([429, 502, 504]);

/** The first value of a header. @param name in lower case */
export const headerOf = ({ headers }: WebhookResponse, name: string): string | undefined => {
  const value = headers[name];
  return typeof value === 'string' ? value : value?.[0];
};

const describe = (response: WebhookResponse): string => {
  const { status } = response;
  if (status === 410) return 'The receiver answered 410: it is gone for good.';
  if (status < 300 || status > 399) return `The receiver answered ${status}.`;
  const location = headerOf(response, 'location');
  const target = location === undefined ? '' : ` (to ${showHeader(location)})`;
  return `The receiver answered ${status}. Millrace does not follow redirects${target}.`;
};

const faultOf = (response: WebhookResponse, code: AttemptCode): AttemptFault => ({
  code,
  message: describe(response),
  status: response.status,
  answer: showBody(
    response.begin,
    headerOf(response, 'content-type'),
    headerOf(response, 'content-encoding'),
  ),
});

/**
 * Classifies a response as Standard Webhooks requires: only 2xx is a success, and 410 ends the
 * subscription. A redirect is a failure, because its target was not checked. A 503 with Retry-After
 * counts like a 429 (RFC 9110, section 10.2.3).
 */
export function classifyResponse(
  response: WebhookResponse,
  durationMs: number,
  now: Date,
): AttemptResult {
  const { status } = response;
  if (status >= 200 && status <= 299) return { outcome: 'delivered', status, durationMs };
  if (status === 410)
    return { outcome: 'gone', error: faultOf(response, 'WEBHOOKS.GONE'), durationMs };
  const retryAfterMs = parseRetryAfter(headerOf(response, 'retry-after'), now);
  return {
    outcome: 'failed',
    error: faultOf(response, 'WEBHOOKS.STATUS'),
    retryAfterMs,
    slowDown: slowDownStatuses.has(status) || (status === 503 && retryAfterMs !== undefined),
    durationMs,
  };
}
