import type { Tone } from '../../components';
import { formatCount, plural } from '../../lib/format';
import type { Fate, SubscriptionFate } from './queries';

type Words<Key extends string | undefined, Value = string> = Record<NonNullable<Key>, Value>;

/** Each state's chip, and what it means if the chip does not say it all. */
export const STATES: Words<
  SubscriptionFate['state'],
  [label: string, tone: Tone, meaning?: string]
> = {
  delivered: ['Delivered', 'good'],
  committed: ['Committed', 'good', 'A reader has committed a cursor after the event.'],
  written: ['In a file', 'good'],
  pending: ['Pending', 'info'],
  due: ['Due', 'info', 'The event is on its way, or next in line.'],
  delayed: ['Delayed', 'info'],
  leased: ['Leased', 'info', 'A worker has the message.'],
  retrying: ['Retrying', 'warn'],
  parked: ['Parked', 'warn'],
  'dead-letter': ['Dead letter', 'bad'],
  gap: ['Gap', 'bad', 'The event expired or became unreadable before the subscription read it.'],
  skipped: ['Skipped', 'warn', 'A seek or purge moved the subscription past the event.'],
  superseded: ['Superseded', 'neutral', 'A later event of its key took its place.'],
  cancelled: ['Cancelled', 'neutral', 'A user cancelled the message.'],
  'dead-letter-removed': [
    'Dead letter removed',
    'bad',
    'Its dead letter was deleted, or moved to a dead-letter topic.',
  ],
  passed: [
    'Passed',
    'neutral',
    'The subscription is past the event, and the outcome is no longer known.',
  ],
  'not-matched': ['Not matched', 'neutral'],
  unavailable: [
    'Unknown',
    'warn',
    'The module that delivers this kind did not reply, so the present state is unknown.',
  ],
};

/** What comes next. */
export const STEPS: Words<NonNullable<SubscriptionFate['next']>['step']> = {
  attempt: 'Next attempt',
  lease: 'Goes to a worker that asks',
  read: 'Waits for a reader to commit it',
  file: 'The next file closes',
  'lease-end': 'The lease ends',
  'earlier-event': 'Waits for an earlier event of its key',
  probe: 'Waits for a probe to succeed',
  resume: 'Waits until you resume the subscription',
  enable: 'Waits until you enable the subscription',
  redrive: 'Waits until you redrive it',
};

/** The name and the colour of an attempt's result. */
export const ATTEMPTS: Words<
  SubscriptionFate['attempts'][number]['status'],
  [label: string, tone: Tone]
> = {
  delivered: ['Delivered', 'good'],
  failed: ['Failed', 'bad'],
  'dead-lettered': ['Last attempt failed', 'bad'],
  released: ['Released', 'neutral'],
};

const HOLDS: Words<SubscriptionFate['heldBy']> = {
  breaker: 'The endpoint keeps failing, so its breaker is open.',
  backlog: 'The subscription is behind.',
  'no-reader': 'No reader is connected.',
  destination: 'Millrace cannot write to the destination.',
  'perTenant.concurrency': 'Its tenant is at its limit of concurrent deliveries.',
  'perTenant.maxPerSecond': 'Its tenant is at its rate limit.',
  'perKey.concurrency': 'Its key is at its limit of concurrent deliveries.',
  'perKey.maxPerSecond': 'Its key is at its rate limit.',
};

/** The present state in sentences; empty if the chip says it all. */
export const meaningOf = (row: SubscriptionFate): string =>
  [
    STATES[row.state][2],
    row.state === 'delivered' && !row.deliveredAt && 'The attempt log does not list this success.',
    row.heldBy && HOLDS[row.heldBy],
  ]
    .filter(Boolean)
    .join(' ');

/** Whether a subscription wants the event, or may have wanted it. */
export const isMatch = ({ match: { result } }: SubscriptionFate): boolean =>
  result === 'matched' || result === 'unknown';

/** How many subscriptions the event matched. */
export function summaryOf({ messageId, totals: { subscriptions, matched } }: Fate): string {
  if (messageId === null)
    return 'The topic has no readable event at this offset, so its matches are unknown.';
  if (subscriptions === 0) return 'Matched nothing: your key sees no subscription of this topic.';
  const all = plural(subscriptions, 'subscription');
  return matched === 0
    ? `Matched nothing: 0 of ${all}.`
    : `Matched ${formatCount(matched)} of ${all}.`;
}
