import type { FateState, Outcome } from '../fate/outcome.js';

/** The statuses by which a customer can select deliveries. */
export const selectableStatuses = ['delivered', 'waiting', 'retrying', 'given-up'] as const;
export type SelectableStatus = (typeof selectableStatuses)[number];

/** The reasons why an event waits. */
export const waitReasons = ['activation', 'recovery', 'earlier-event', 'turn'] as const;

/** The status of an event, in a customer's words. */
export interface CustomerStatus {
  readonly status: SelectableStatus | 'skipped' | 'unknown';
  readonly waitsFor: (typeof waitReasons)[number] | null;
  readonly nextAttemptAt: string | null;
}

const STATUSES: Partial<Record<FateState, CustomerStatus['status']>> = {
  delivered: 'delivered',
  pending: 'waiting',
  due: 'waiting',
  delayed: 'waiting',
  parked: 'waiting',
  retrying: 'retrying',
  'dead-letter': 'given-up',
  'dead-letter-removed': 'skipped',
  'not-matched': 'skipped',
  skipped: 'skipped',
  superseded: 'skipped',
  cancelled: 'skipped',
  gap: 'skipped',
};

const REASONS: Partial<Record<NonNullable<Outcome['next']>['step'], CustomerStatus['waitsFor']>> = {
  resume: 'activation',
  enable: 'activation',
  probe: 'recovery',
  'earlier-event': 'earlier-event',
  attempt: 'turn',
};

/**
 * Translates the outcome of an event in a webhook.
 * @param dueAt the time of its retry, which also applies behind an open breaker
 */
export const customerStatus = ({ state, next }: Outcome, dueAt?: string): CustomerStatus => ({
  status: STATUSES[state] ?? 'unknown',
  waitsFor: (next && REASONS[next.step]) ?? null,
  nextAttemptAt: (next?.step === 'probe' ? dueAt : next?.at) ?? null,
});
