/** Turns the results and the progress in a worker's request into text of bounded size. Pure. */
import { RequestInvalid } from '#lib/http/request-errors.js';
import { isDeeperThan } from '#lib/json/depth.js';
import type { AckResult } from '#model/deliveries/lease-shapes.js';
import type { SettleRequest } from '#model/deliveries/queue-shapes.js';
import { queueLimits } from '#model/subscriptions/queue-settings.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';

/** A result's row and index entries take about this much space beside its text. */
export const RESULT_ROW_BYTES = 250;
const MAX_DEPTH = 32;

/** Whether a queue stores or publishes the results of acks. */
export const keepsResults = (queue: SubscriptionState): boolean =>
  queue.kind === 'queue' && (queue.settings.resultSeconds ?? queue.settings.outcomeTopic) != null;

/** The size of the largest result that a queue keeps, or undefined if it keeps none. */
export const maxResultBytesOf = (queue: SubscriptionState): number | undefined =>
  queue.kind === 'queue' && keepsResults(queue) ? queue.settings.maxResultBytes : undefined;

/** The space that a result takes. */
export const bytesOf = (result: AckResult | null): number =>
  result === null ? 0 : RESULT_ROW_BYTES + Buffer.byteLength(result.json ?? result.error ?? '');

function encode(name: string, value: unknown, maxBytes: number): AckResult {
  if (isDeeperThan(MAX_DEPTH, value))
    return { error: `The ${name} is nested more than ${MAX_DEPTH} levels deep.` };
  const json = JSON.stringify(value);
  const bytes = Buffer.byteLength(json);
  if (bytes <= maxBytes) return { json };
  return { error: `The ${name} has ${bytes} bytes of JSON, and the limit is ${maxBytes}.` };
}

/** A worker's progress as JSON. @throws RequestInvalid */
export function progressOf(value: unknown): string | undefined {
  if (value === undefined) return undefined;
  const { json, error } = encode('progress', value, queueLimits.progressBytes);
  if (error !== undefined) throw new RequestInvalid(error);
  return json;
}

/**
 * The result for each receipt; undefined: the request has none. An unusable one becomes an error
 * text, because a refused ack would repeat finished work.
 * @throws RequestInvalid
 */
export function resultsOf(
  { verb, receipts, result, results }: SettleRequest,
  maxBytes: number | undefined,
): readonly (AckResult | null)[] | undefined {
  if (result === undefined && results === undefined) return undefined;
  if (verb !== 'ack') throw new RequestInvalid('Only an `ack` can have a result.');
  const entries = results ?? [{ value: result }];
  if (entries.length !== receipts.length || (results && result !== undefined))
    throw new RequestInvalid(
      'Send `result` with one receipt, or `results` with an entry for each.',
    );
  return entries.map(({ value, error, ...others }) => {
    if (Object.keys(others).length > 0 || (error !== undefined && typeof error !== 'string'))
      throw new RequestInvalid('An entry of `results` has a `value`, a text `error`, or nothing.');
    if (value === undefined && error === undefined) return null;
    if (maxBytes === undefined)
      return { error: 'The queue keeps no results. Set its `resultSeconds`.' };
    if (error === undefined) return encode('result', value, maxBytes);
    // Postgres cannot store NUL in a text.
    return { error: error.slice(0, queueLimits.reasonLength).replaceAll('\0', '') };
  });
}
