/** The meaning of a receiver's response to a batch. */
import { isJsonObject, jsonOf } from '#lib/json/json-object.js';
import type { AttemptFault } from '#model/deliveries/delivery-shapes.js';
import {
  headerOf,
  isCompressed,
  responseShownBytes,
  showBody,
  type AttemptResult,
  type WebhookResponse,
} from './response.js';

/** The indexes of the rejected events, or the reason why they are unknown. */
type Rejections = ReadonlySet<number> | string;

function indexOf(entry: unknown): number {
  const given = isJsonObject(entry) ? entry['itemIdentifier'] : undefined;
  const isIndex = ['number', 'string'].includes(typeof given) && /^\d+$/.test(String(given));
  return isIndex ? Number(given) : Infinity;
}

function rejectionsIn(text: string, events: number): Rejections {
  const json = text.trimStart().startsWith('{') ? jsonOf(text) : {};
  if (!isJsonObject(json)) return 'is not valid JSON';
  const list = json['batchItemFailures'];
  // Ignoring a misplaced list would lose the events that it names.
  if (list === undefined && /batch[-_]?item[-_]?failure/i.test(text)) {
    return 'must have batchItemFailures, spelled like this, at the top of a JSON object';
  }
  if (list == null) return new Set();
  if (!Array.isArray(list)) return 'has batchItemFailures that are not a list';
  const indexes = list.map(indexOf);
  return indexes.every((index) => index < events)
    ? new Set(indexes)
    : `has an itemIdentifier that is not an index from 0 to ${events - 1}`;
}

function rejectionsOf(response: WebhookResponse, events: number): Rejections {
  if (response.tooLarge === true) return 'has more than 64 KiB';
  if (response.begin.length === 0) return new Set();
  if (isCompressed(headerOf(response, 'content-encoding'))) return 'is compressed';
  return rejectionsIn(new TextDecoder().decode(response.begin), events);
}

/**
 * Classifies a 2xx response, whose `begin` is its whole body. It accepts all events but those in its
 * `batchItemFailures`. If that list cannot be read, the whole batch has failed.
 * @param events how many the batch has
 */
export function classifyBatchResponse(
  response: WebhookResponse,
  events: number,
  durationMs: number,
): AttemptResult {
  const { status } = response;
  const indexes = rejectionsOf(response, events);
  if (typeof indexes === 'string') {
    const message = `The response to the batch ${indexes}.`;
    const begin = response.begin.subarray(0, responseShownBytes);
    const shown = showBody(begin, undefined, headerOf(response, 'content-encoding'));
    const error = { code: 'WEBHOOKS.BATCH_ANSWER_INVALID', message, status, answer: shown };
    return { outcome: 'failed', error, slowDown: false, durationMs };
  }
  if (indexes.size === 0) return { outcome: 'delivered', status, durationMs };
  const message = 'The receiver listed the event in batchItemFailures.';
  const error = { code: 'WEBHOOKS.BATCH_ITEM_FAILED', message, status };
  const rejected = { indexes, error, all: indexes.size === events };
  return { outcome: 'delivered', status, durationMs, rejected };
}

/** The result for the only event of a batch. */
export function resultOfOnly(result: AttemptResult): AttemptResult {
  if (result.outcome !== 'delivered' || result.rejected === undefined) return result;
  const { rejected, durationMs } = result;
  return { outcome: 'failed', error: rejected.error, slowDown: false, durationMs };
}

/** These say nothing about the body: credentials, method, media type, load. */
const receiverStatuses: ReadonlySet<number> = new Set([401, 405, 407, 415, 429, 503]);

/** Begins the message of a connection that broke while the receiver had the request. */
export const connectionLostText =
  'The receiver closed the connection before its response was complete';

/** The possible cause of a failure: the batch's size, one of its events, or only the receiver. */
export function causeOf({ code, status, message }: AttemptFault): 'size' | 'events' | 'receiver' {
  if (status === 413) return 'size';
  if (status !== undefined) {
    const isRedirect = status >= 300 && status <= 399;
    return isRedirect || receiverStatuses.has(status) ? 'receiver' : 'events';
  }
  const tookTooLong = code === 'WEBHOOKS.TIMEOUT_HEADERS' || code === 'WEBHOOKS.TIMEOUT_BODY';
  return tookTooLong || message.startsWith(connectionLostText) ? 'events' : 'receiver';
}
