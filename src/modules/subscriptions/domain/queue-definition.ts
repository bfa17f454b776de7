import { isDeepStrictEqual } from 'node:util';

import { delayProblem } from '#common/events/delay.js';
import * as s from '#common/json/schema.js';
import { queueFields, queueLimits, type QueueSettings } from '#kafka/contracts/queue-settings.js';
import type { SubscriptionInput } from '#kafka/contracts/subscription-shapes.js';
import { designFlow } from './flow-definition.js';
import { requirePauses } from './pauses.js';
import { QueueBackoffInvalid, QueueDelayInvalid } from './subscription.errors.js';

/** The default settings. */
export const queueDefaults: QueueSettings = designQueue(null);

/**
 * Completes a definition with the defaults. `maxDeliveries: null` stays, and means no limit.
 * @throws QueueBackoffInvalid, FlowControlInvalid
 */
export function designQueue(input: SubscriptionInput['queue']): QueueSettings {
  const settings = s.withDefaults(queueFields, input);
  const { backoffEntries, delaySeconds } = queueLimits;
  requirePauses(settings.backoffSeconds, backoffEntries.maximum, delaySeconds, QueueBackoffInvalid);
  return { ...settings, ...designFlow(input ?? {}) };
}

/**
 * Refuses waits during which the topic would drop the event. It checks only those that differ from
 * `before`, so the default backoff suits every topic, and other settings can always change.
 * @param retentionSeconds -1: for ever; undefined: unknown
 * @throws QueueDelayInvalid
 */
export function requireWithinRetention(
  { delaySeconds, backoffSeconds }: QueueSettings,
  retentionSeconds: number | undefined,
  before: QueueSettings = queueDefaults,
): void {
  const check = (name: string, seconds: number): void => {
    const problem = delayProblem(seconds, retentionSeconds);
    if (problem !== undefined) throw new QueueDelayInvalid(`${name} ${problem}`);
  };
  if (delaySeconds !== before.delaySeconds) check('`delaySeconds`', delaySeconds);
  const isKnown = [before, queueDefaults].some((each) =>
    isDeepStrictEqual(backoffSeconds, each.backoffSeconds),
  );
  if (!isKnown) check('A pause of `backoffSeconds`', Math.max(0, ...backoffSeconds));
}
