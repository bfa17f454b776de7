import type { Concern } from './queries';

/** Why a subscription lags, in plain words. */
export const lagTexts: Record<NonNullable<Concern['lagReason']>, string> = {
  paused: 'It is paused.',
  disabled: 'It is disabled.',
  failing: 'Its deliveries fail.',
  'no-reader': 'No reader is connected.',
  'awaiting-workers': 'Workers have not taken or finished its messages.',
  collecting: 'It collects events for its next files.',
  'catching-up': 'It is catching up with earlier events.',
  retrying: 'Events wait for their retry.',
  busy: 'Its consumer has not confirmed the events yet.',
};

/** Why a subscription is listed as failing. */
export function failureText({ status, failure, kind }: Concern): string {
  if (status === 'broken') return 'Its topic was deleted.';
  if (status === 'disabled') return 'It is disabled, because its endpoint answered 410.';
  if (failure) return failure.message;
  return kind === 'queue' ? 'Workers failed, or their leases ran out.' : 'Some attempts failed.';
}
