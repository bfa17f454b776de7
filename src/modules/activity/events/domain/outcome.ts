import {
  isUnfinished,
  pendingRecordStates,
  successStates,
  type DeliveryStatus,
} from '#model/deliveries/delivery-status.js';
import type { EngineState } from '#model/deliveries/public-state.js';
import type {
  SubscriptionKind,
  SubscriptionState,
} from '#model/subscriptions/subscription-state.js';
import type { MatchResult } from './match.js';

/** What has become of an event in a subscription. Users see it through `publicState`. */
type DeliveryStateName = EngineState['state'];

/** What must happen next. `resume` and `retry` are up to a user. */
export const nextSteps = [
  'attempt',
  'lease',
  'read',
  'file',
  'lease-end',
  'response',
  'earlier-event',
  'probe',
  'resume',
  'retry',
] as const;
type NextStep = (typeof nextSteps)[number];

/** An event's present state in a subscription, and its next step. */
export interface Outcome extends Omit<
  DeliveryStatus,
  'state' | 'until' | 'truncatedAt' | 'seen' | 'attempts'
> {
  readonly state: DeliveryStateName;
  /** Null: nothing more happens, or that is not known. */
  readonly next: { readonly step: NextStep; readonly at: string | null } | null;
}

/** All that is known about an event and a subscription. */
export interface Evidence {
  readonly subscription: Pick<SubscriptionState, 'kind' | 'status'>;
  readonly match: MatchResult;
  /** Undefined: the module that delivers has not replied. */
  readonly deliveryStatus: DeliveryStatus | undefined;
  /** Whether the attempt log has a success of this event. */
  readonly succeeded: boolean;
}

const hasPendingRecord = ({ state }: DeliveryStatus): boolean =>
  pendingRecordStates.some((each) => each === state);

function stateOf({ match, deliveryStatus, succeeded }: Evidence): DeliveryStateName {
  // A resend ignores the filter, so pending records and successes count without a match.
  if (deliveryStatus !== undefined && hasPendingRecord(deliveryStatus)) return deliveryStatus.state;
  if (match === 'filtered' || match === 'other-tenant')
    return succeeded ? 'delivered' : 'not-matched';
  if (deliveryStatus === undefined) return 'unavailable';
  const { state } = deliveryStatus;
  if (state === 'pending' || state === 'superseded' || state === 'cancelled') return state;
  const isSuccess = successStates.some((each) => each === state);
  if (succeeded) return isSuccess ? state : 'delivered';
  if (match === 'before-start' && state === 'skipped') return 'not-matched';
  // A position or a file also covers the offsets of events that did not match.
  if (match === 'unknown' && (isSuccess || state === 'skipped')) return 'passed';
  return state;
}

const usualSteps: Readonly<Record<SubscriptionKind, NextStep>> = {
  webhook: 'attempt',
  queue: 'lease',
  stream: 'read',
  batch: 'file',
};

const waitingStates: ReadonlySet<DeliveryStateName> = new Set(['pending', ...pendingRecordStates]);

function nextOf(
  { subscription: { kind, status }, match }: Evidence,
  { state, until, heldBy }: DeliveryStatus,
): Outcome['next'] {
  if (!waitingStates.has(state) || status === 'broken') return null;
  if (state === 'pending' && match === 'unknown') return null;
  if (state === 'dead-letter') return { step: 'retry', at: null };
  // A lease or a request goes on while the subscription is paused.
  if (state === 'leased')
    return { step: kind === 'queue' ? 'lease-end' : 'response', at: until ?? null };
  if (status !== 'active') return { step: 'resume', at: null };
  if (state === 'parked') return { step: 'earlier-event', at: null };
  if (heldBy === 'breaker') return { step: 'probe', at: null };
  return { step: usualSteps[kind], at: until ?? null };
}

/** Whether nothing more happens to the event unless a user asks for it. */
export const isFinished = (state: DeliveryStateName): boolean =>
  state !== 'unavailable' && !isUnfinished(state);

/** Combines the evidence. */
export function outcomeOf(evidence: Evidence): Outcome {
  const { deliveryStatus } = evidence;
  const state = stateOf(evidence);
  if (deliveryStatus === undefined || state !== deliveryStatus.state)
    return { state, next: null, deadLetterId: deliveryStatus?.deadLetterId };
  const { until: _until, truncatedAt: _truncatedAt, ...facts } = deliveryStatus;
  return { ...facts, next: nextOf(evidence, deliveryStatus) };
}
