/** Says when Kafka is about to delete an event that waits behind an open breaker. Pure. */
import type { AttemptFault } from '#model/deliveries/delivery-shapes.js';
import type { TopicState } from '#model/topics/topic-state.js';

/** How much a topic keeps; negative or undefined: there is no such limit. */
export type Retention = Pick<TopicState, 'retentionSeconds' | 'retentionBytes'>;

/** The error of such an event's dead letter. An index relies on the code being first. */
export const NOT_SENT: AttemptFault = {
  code: 'WEBHOOKS.NOT_SENT',
  message: 'The receiver was down until the topic was about to delete this event.',
};

/** A dead letter needs a person, so an event waits for as long as is safe. */
const LAST_SHARE = 0.1;
const LEAST_NOTICE_MS = 120_000;
const FULL_SHARE = 0.75;

/**
 * Milliseconds until an event must be saved; 0 or less: now.
 * @param laterBytes an estimate of what the partition has from this event on
 */
export function msUntilExpiring(
  { retentionSeconds = -1, retentionBytes = -1 }: Retention,
  ageMs: number,
  laterBytes: number,
): number {
  if (retentionBytes >= 0 && laterBytes >= retentionBytes * FULL_SHARE) return 0;
  if (retentionSeconds < 0) return Infinity;
  const keptMs = retentionSeconds * 1_000;
  const noticeMs = Math.min(keptMs / 2, Math.max(keptMs * LAST_SHARE, LEAST_NOTICE_MS));
  return keptMs - noticeMs - ageMs;
}
