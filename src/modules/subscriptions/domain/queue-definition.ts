import { isDeepStrictEqual } from 'node:util';

import { delayProblem } from '#common/events/delay.js';
import {
  queueLimits,
  type QueueSettings,
  type StoredQueueSettings,
} from '#kafka/contracts/queue-settings.js';
import { mergePatch } from './merge-patch.js';
import { QueueBackoffInvalid, QueueDelayInvalid } from './subscription.errors.js';

/**
 * A queue in a request, of which only the format is checked; null and undefined: the default.
 * Only `maxDeliveries: null` is a value: no limit.
 */
export type QueueInput = {
  readonly [Field in keyof QueueSettings]?: QueueSettings[Field] | null;
};

/** The default settings. A message outlasts an outage of about 19 minutes. */
export const queueDefaults: QueueSettings = {
  leaseSeconds: 30,
  maxDeliveries: 10,
  delaySeconds: 0,
  backoffSeconds: [1, 5, 15, 30, 60, 120, 300],
  ordering: 'none',
  maxOutstanding: 20_000,
  maxPerSecond: null,
  deadLetterTopic: null,
};

/** Completes a definition with the defaults. @throws QueueBackoffInvalid */
export function designQueue(input: QueueInput | null): QueueSettings {
  const given = input ?? {};
  const defaults = queueDefaults;
  return {
    leaseSeconds: given.leaseSeconds ?? defaults.leaseSeconds,
    maxDeliveries: given.maxDeliveries === undefined ? defaults.maxDeliveries : given.maxDeliveries,
    delaySeconds: given.delaySeconds ?? defaults.delaySeconds,
    backoffSeconds: requireBackoff(given.backoffSeconds ?? defaults.backoffSeconds),
    ordering: given.ordering ?? defaults.ordering,
    maxOutstanding: given.maxOutstanding ?? defaults.maxOutstanding,
    maxPerSecond: given.maxPerSecond ?? defaults.maxPerSecond,
    deadLetterTopic: given.deadLetterTopic ?? defaults.deadLetterTopic,
  };
}

/** Stored settings with all fields. */
export const showQueue = (stored: StoredQueueSettings): QueueSettings => ({
  ...stored,
  deadLetterTopic: stored.deadLetterTopic ?? null,
});

/** The new settings, or the present object if nothing changes. @throws QueueBackoffInvalid */
export function reviseQueue(
  present: StoredQueueSettings,
  input: QueueInput | null,
): StoredQueueSettings {
  const wanted = designQueue(input);
  return isDeepStrictEqual(wanted, showQueue(present)) ? present : wanted;
}

/**
 * Applies a JSON Merge Patch (RFC 7396) to a definition.
 * @param patch undefined keeps everything, null removes everything
 */
export function patchQueue(
  present: QueueSettings | null,
  patch: QueueInput | null | undefined,
): QueueInput | null {
  if (patch === undefined) return present;
  const merged = mergePatch(present, patch) as QueueInput | null;
  // This null removes the limit. Removing only the field would bring the default limit back.
  return patch?.maxDeliveries === null ? { ...merged, maxDeliveries: null } : merged;
}

/**
 * Refuses waits during which the topic would drop the event. It checks only those that differ from
 * `before`, so the default backoff suits every topic, and other settings can always change.
 * @param retentionSeconds -1: for ever; undefined: unknown
 * @throws QueueDelayInvalid
 */
export function requireWithinRetention(
  { delaySeconds, backoffSeconds }: StoredQueueSettings,
  retentionSeconds: number | undefined,
  before: StoredQueueSettings = queueDefaults,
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

function requireBackoff(pauses: readonly number[]): readonly number[] {
  const { backoffEntries, delaySeconds } = queueLimits;
  if (pauses.length > backoffEntries.maximum)
    throw new QueueBackoffInvalid(`may have at most ${backoffEntries.maximum} pauses`);
  const { minimum, maximum } = delaySeconds;
  const fits = (pause: number): boolean =>
    Number.isInteger(pause) && pause >= minimum && pause <= maximum;
  if (!pauses.every(fits))
    throw new QueueBackoffInvalid(`must consist of whole seconds from ${minimum} to ${maximum}`);
  return [...pauses];
}
