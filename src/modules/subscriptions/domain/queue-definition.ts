import { isDeepStrictEqual } from 'node:util';

import { delayProblem } from '#common/events/delay.js';
import * as s from '#common/json/schema.js';
import { queueFields, queueLimits, type QueueSettings } from '#kafka/contracts/queue-settings.js';
import type { SubscriptionInput } from '#kafka/contracts/subscription-shapes.js';
import { flowSettingsOf, type KindAndSettings } from '#kafka/contracts/subscriptions.contracts.js';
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
 * `present`, so the default backoff suits every topic, and other settings can always change.
 * @param retentionSeconds -1: for ever; undefined: unknown
 * @throws QueueDelayInvalid
 */
export function requireWithinRetention(
  wanted: KindAndSettings,
  retentionSeconds: number | undefined,
  present?: KindAndSettings,
): void {
  const check = (name: string, seconds: number): void => {
    const problem = delayProblem(seconds, retentionSeconds);
    if (problem !== undefined) throw new QueueDelayInvalid(`${name} ${problem}`);
  };
  const { debounce } = flowSettingsOf(wanted);
  // The newest event of a key never waits for longer than this, whatever `maxSeconds` says.
  if (debounce && debounce.seconds !== (present && flowSettingsOf(present).debounce?.seconds))
    check('`debounce.seconds`', debounce.seconds);
  if (wanted.kind !== 'queue') return;
  const { delaySeconds, backoffSeconds } = wanted.settings;
  const before = present?.kind === 'queue' ? present.settings : queueDefaults;
  if (delaySeconds !== before.delaySeconds) check('`delaySeconds`', delaySeconds);
  const isKnown = [before, queueDefaults].some((each) =>
    isDeepStrictEqual(backoffSeconds, each.backoffSeconds),
  );
  if (!isKnown) check('A pause of `backoffSeconds`', Math.max(0, ...backoffSeconds));
}
