import { RequestInvalid } from '#lib/http/request-errors.js';
import { isJsonObject } from '#lib/json/json-object.js';
import * as s from '#lib/json/schema.js';
import { webhookLimits, webhookRetrySchema } from '#model/subscriptions/webhook-settings.js';

/** A wrong schedule gets a valid number, so that the error is about its pauses. */
const attemptsOf = (schedule: unknown): number =>
  Array.isArray(schedule)
    ? Math.min(schedule.length + 1, webhookLimits.maxAttempts.maximum)
    : s.defaultsOf(webhookRetrySchema.properties).maxAttempts;

const RENAMED: readonly [former: string, present: string, convert?: typeof attemptsOf][] = [
  ['queue.maxDeliveries', 'queue.retry.maxAttempts'],
  ['queue.backoffSeconds', 'queue.retry.backoffSeconds'],
  ['queue.maxOutstanding', 'queue.concurrency'],
  ['webhook.maxInFlight', 'webhook.concurrency'],
  ['webhook.retry.scheduleSeconds', 'webhook.retry.backoffSeconds'],
  ['webhook.retry.scheduleSeconds', 'webhook.retry.maxAttempts', attemptsOf],
];

/** The value at a path, or `blocked` if a value on the way, such as `retry: null`, is no object. */
function valueAt(value: unknown, [name, ...rest]: readonly string[], blocked?: true): unknown {
  if (name === undefined || value === undefined) return value;
  return isJsonObject(value) ? valueAt(value[name], rest, blocked) : blocked;
}

/** A copy with another value at a path; undefined removes the field. */
function withValue(target: unknown, [name, ...rest]: readonly string[], value: unknown): unknown {
  if (name === undefined) return value;
  const { [name]: present, ...others } = isJsonObject(target) ? target : {};
  const changed = withValue(present, rest, value);
  return changed === undefined ? others : { ...others, [name]: changed };
}

/**
 * Gives the settings of an unchecked definition or patch their present names. Workers, commands
 * and definition files of 0.2.0 still send the former ones.
 * @throws RequestInvalid if it has both names of a setting
 */
export function translateFormerSettings(body: unknown): unknown {
  const renamed = RENAMED.reduce((translated, [former, present, convert]) => {
    const [from, to] = [former.split('.'), present.split('.')];
    const value = valueAt(body, from);
    if (value === undefined) return translated;
    if (valueAt(body, to, true) !== undefined) {
      const message = `${present} replaces ${former}. Remove ${former}.`;
      throw new RequestInvalid(message, [{ path: former, message }]);
    }
    return withValue(withValue(translated, from, undefined), to, convert?.(value) ?? value);
  }, body);
  // `maxDeliveries` counts lost leases too. The SQS front relies on that for `maxReceiveCount`.
  const lost = ['queue', 'retry', 'maxLostLeases'];
  const countsBoth = valueAt(body, ['queue', 'maxDeliveries']) !== undefined;
  return countsBoth ? withValue(renamed, lost, valueAt(body, lost) ?? null) : renamed;
}
