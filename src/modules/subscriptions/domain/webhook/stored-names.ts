/** Converts `retry` and `concurrency` to the form in which a webhook is stored, and back. */
import { isDeepStrictEqual } from 'node:util';

import type { WebhookSettings } from '#model/subscriptions/webhook-settings.js';
import type { WebhookDefinition } from './webhook-definition.js';

type Shown = Pick<WebhookDefinition, 'retry' | 'concurrency'>;
type Stored = Pick<WebhookSettings, 'retry' | 'maxInFlight' | 'backoffSeconds'>;

/** The form of 0.2.0, which lists one pause for each retry. */
export function withSchedule<Of extends Shown>({ retry, concurrency, ...rest }: Of) {
  const { maxAttempts, backoffSeconds: pauses, jitter } = retry;
  const pauseAt = (index: number) => pauses[index] ?? pauses.at(-1) ?? 0;
  const scheduleSeconds = Array.from({ length: maxAttempts - 1 }, (_, index) => pauseAt(index));
  return { ...rest, maxInFlight: concurrency, retry: { scheduleSeconds, jitter } };
}

/** Also keeps the requested pauses, unless the schedule shows them. */
export function toStored<Of extends Shown>(shown: Of) {
  const stored = withSchedule(shown);
  const { backoffSeconds } = shown.retry;
  const isSame = isDeepStrictEqual(backoffSeconds, stored.retry.scheduleSeconds);
  return { ...stored, ...(!isSame && { backoffSeconds }) };
}

/** The reverse of `toStored`. */
export function fromStored<Of extends Stored>({ retry, maxInFlight, backoffSeconds, ...rest }: Of) {
  const { scheduleSeconds: schedule, jitter } = retry;
  return {
    ...rest,
    concurrency: maxInFlight,
    retry: { maxAttempts: schedule.length + 1, backoffSeconds: backoffSeconds ?? schedule, jitter },
  };
}
