import type { Page } from '#lib/collections/paging.js';
import { holds } from '#model/deliveries/public-state.js';
import type { EventDelivery } from './event-delivery.js';

/** Stands in for a result or an error's text that the key may not read. */
export const NEEDS_CONSUME = 'The key needs the scope consume to read what the worker reported.';

/** Whether neither the filter nor the tenant of a subscription excludes the event. */
export const isWanted = ({ match }: Pick<EventDelivery, 'match'>): boolean =>
  match.result !== 'filtered' && match.result !== 'other-tenant';

function outcomeOnly(delivery: EventDelivery, showsValues: boolean): EventDelivery {
  const { state, finished, next, deliveredAt, progress, result, resultError } = delivery;
  const { consumerGroup: _, ...subscription } = delivery.subscription;
  const match = { ...delivery.match, filter: null };
  const outcome = { subscription, match, state, finished, next, deliveredAt };
  // The errors of other kinds name endpoints and destinations.
  const error = subscription.kind === 'queue' ? delivery.error : undefined;
  return {
    ...outcome,
    supersededByOffset: delivery.supersededByOffset,
    isOnlyWatched: delivery.isOnlyWatched,
    // A hold concerns the subscription, not the publisher's event.
    reason: holds.some((each) => each === delivery.reason) ? undefined : delivery.reason,
    progress,
    result,
    resultKept: delivery.resultKept,
    resultError,
    error: error && !showsValues ? { code: error.code, message: NEEDS_CONSUME } : error,
    attempts: [],
    hasEarlierAttempts: false,
  };
}

/**
 * A page of an event's deliveries for its publisher: the outcomes, without filters and attempts.
 * @param areNamed whether the caller has named the subscriptions. Otherwise it learns only of those
 *   that want the event, which come first.
 * @param showsValues whether it may read payloads, which a worker's error can quote
 */
export function publisherView(
  { data, nextCursor }: Page<EventDelivery>,
  areNamed: boolean,
  showsValues: boolean,
): Page<EventDelivery> {
  const shown = areNamed ? data : data.filter(isWanted);
  return {
    data: shown.map((delivery) => outcomeOnly(delivery, showsValues)),
    nextCursor: shown.length < data.length ? null : nextCursor,
  };
}
