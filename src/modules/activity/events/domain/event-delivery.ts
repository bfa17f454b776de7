import { briefError } from '#kits/subscriptions/domain/delivery-status.js';
import type { DeliveryStatus } from '#model/deliveries/delivery-status.js';
import { hasEnded, shownState, type ShownState } from '#model/deliveries/public-state.js';
import {
  consumerGroupOf,
  type SubscriptionState,
} from '#model/subscriptions/subscription-state.js';
import type { Attempt } from '../../attempts/domain/attempt.js';
import type { Match } from './match.js';
import { outcomeOf, type Outcome } from './outcome.js';

/** An event's deliveries show this many attempts per subscription: the newest ones. */
export const SHOWN_ATTEMPTS = 20;

/** A subscription, and whether it wants the event. */
export interface MatchedSubscription {
  readonly subscription: SubscriptionState;
  readonly match: Match;
}

/** What became of an event in one subscription. */
export interface EventDelivery extends Outcome {
  readonly subscription: Pick<SubscriptionState, 'id' | 'kind' | 'tenant' | 'status'> & {
    readonly consumerGroup?: string | undefined;
  };
  readonly match: Match;
  readonly finished: boolean;
  readonly deliveredAt: string | null;
  readonly attempts: readonly Attempt[];
  readonly hasEarlierAttempts: boolean;
}

/** Whether a delivery is possible. Webhooks and queues can get a filtered event by a resend. */
export const mayGetEvent = ({
  subscription: { kind },
  match: { result },
}: MatchedSubscription): boolean =>
  result === 'filtered' ? kind === 'webhook' || kind === 'queue' : result !== 'other-tenant';

/**
 * Combines what is known about an event and a subscription.
 * @param deliveryStatus undefined: its module was not asked, or has not replied
 * @param logged the attempts at the event's position, oldest first
 */
export function eventDeliveryOf(
  { subscription, match }: MatchedSubscription,
  deliveryStatus: DeliveryStatus | undefined,
  logged: readonly Attempt[],
): EventDelivery {
  const { id, kind, tenant, status } = subscription;
  // A file that was written again lacks the events that were lost meanwhile.
  const isDoubtful = kind === 'batch' && deliveryStatus?.state === 'expired';
  const attempts = isDoubtful
    ? []
    : logged.filter(({ at }) => at > (deliveryStatus?.truncatedAt ?? ''));
  const deliveredAt = attempts.findLast((each) => each.status === 'completed')?.at ?? null;
  const succeeded = deliveredAt !== null;
  const outcome = outcomeOf({ subscription, match: match.result, deliveryStatus, succeeded });
  // A dead letter takes its error along when it is moved or deleted.
  const lastError =
    outcome.reason === 'removed' && attempts.findLast((each) => each.status === 'dead')?.error;
  return {
    subscription: { id, kind, tenant, status, consumerGroup: consumerGroupOf(subscription) },
    match,
    ...outcome,
    ...(lastError && { error: briefError(lastError) }),
    finished: hasEnded(outcome),
    deliveredAt,
    attempts: attempts.slice(-SHOWN_ATTEMPTS),
    hasEarlierAttempts: attempts.length > SHOWN_ATTEMPTS,
  };
}

/** The state and the reason that users see. */
export const shownStateOf = (delivery: EventDelivery): ShownState =>
  shownState(delivery, delivery.subscription.status);
