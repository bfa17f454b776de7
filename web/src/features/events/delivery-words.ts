import type { Tone } from '../../components';
import { formatCount, plural } from '../../lib/format';
import type { EventDeliveries, EventDelivery } from './queries';

type Words<Key extends string | undefined, Value = string> = Record<NonNullable<Key>, Value>;

/** Each state's chip. */
export const STATES: Words<EventDelivery['state'], [label: string, tone: Tone]> = {
  waiting: ['Waiting', 'info'],
  delayed: ['Delayed', 'info'],
  running: ['Running', 'info'],
  retrying: ['Retrying', 'warn'],
  completed: ['Completed', 'good'],
  dead: ['Dead', 'bad'],
  cancelled: ['Cancelled', 'neutral'],
  skipped: ['Skipped', 'neutral'],
  expired: ['Expired', 'bad'],
  unknown: ['Unknown', 'warn'],
};

/** What comes next. */
export const STEPS: Words<NonNullable<EventDelivery['next']>['step']> = {
  attempt: 'Next attempt',
  lease: 'Available to workers',
  read: 'Waiting for a reader to commit it',
  file: 'The next file closes',
  'lease-end': 'Lease expires',
  response: 'Waiting for the response',
  'earlier-event': 'Waiting for an earlier event with the same key',
  probe: 'Waiting for a probe to succeed',
  resume: 'On hold until the subscription is resumed',
  retry: 'Needs a manual retry',
};

/** The name and the colour of an attempt's result. */
export const ATTEMPTS: Words<
  EventDelivery['attempts'][number]['status'],
  [label: string, tone: Tone]
> = {
  completed: ['Completed', 'good'],
  failed: ['Failed', 'bad'],
  dead: ['Last attempt failed', 'bad'],
  released: ['Released', 'neutral'],
};

/** Each reason as a sentence. */
const REASONS: Words<NonNullable<EventDelivery['reason']>> = {
  paused: 'The subscription is paused.',
  disabled: 'The subscription is disabled.',
  broken: 'The subscription is broken.',
  ordering: 'An earlier event of its key or partition has to finish first.',
  cancelling: 'It is cancelled, and ends when its worker stops.',
  removed: 'It was deleted, or moved to a dead-letter topic.',
  superseded: 'A later event with the same key replaced it.',
  'not-matched': 'The event does not match the subscription.',
  unreadable: 'The event became unreadable before the subscription read it.',
  'not-recorded': 'The subscription is past the event, and the outcome is no longer known.',
  unavailable:
    'The module that delivers this kind did not respond, so the current state is unknown.',
  breaker: 'The endpoint keeps failing, so its circuit breaker is open.',
  backlog: 'The subscription is behind.',
  'no-reader': 'No reader is connected.',
  destination: 'Millrace cannot write to the destination.',
  'perTenant.concurrency': 'Its tenant is at its concurrency limit.',
  'perTenant.maxPerSecond': 'Its tenant is at its rate limit.',
  'perKey.concurrency': 'Its key is at its concurrency limit.',
  'perKey.maxPerSecond': 'Its key is at its rate limit.',
};

const WITHOUT_REASON: Partial<Words<EventDelivery['state']>> = {
  skipped:
    'A seek, a purge or a commit of its consumer group moved the subscription past the event.',
  expired: 'The event expired before the subscription read it.',
};

/** The present state in a sentence; empty if the chip says it all. */
export const meaningOf = ({ state, reason }: Pick<EventDelivery, 'state' | 'reason'>): string =>
  reason ? REASONS[reason] : (WITHOUT_REASON[state] ?? '');

/** Whether a subscription wants the event, or may have wanted it. */
export const isMatch = ({ match: { result } }: Pick<EventDelivery, 'match'>): boolean =>
  result === 'matched' || result === 'unknown';

/** How many subscriptions the event matched, and how many consumer groups its topic has. */
export function summaryOf({
  messageId,
  groups,
  totals: { subscriptions, matched },
}: EventDeliveries): string {
  if (messageId === null)
    return 'The topic has no readable event at this offset, so its matches are unknown.';
  const all = plural(subscriptions, 'subscription');
  if (groups.length > 0) {
    const read = `The topic has ${plural(groups.length, 'consumer group')}.`;
    return subscriptions === 0 ? read : `Matched ${formatCount(matched)} of ${all}. ${read}`;
  }
  if (subscriptions === 0) return 'Matched nothing: your key sees no subscription of this topic.';
  return matched === 0
    ? `Matched nothing: 0 of ${all}.`
    : `Matched ${formatCount(matched)} of ${all}.`;
}
