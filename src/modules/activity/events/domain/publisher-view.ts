import type { Page } from '#lib/collections/paging.js';
import type { SubscriptionFate } from './subscription-fate.js';

/** Stands in for a result or an error's text that the key may not read. */
export const NEEDS_CONSUME = 'The key needs the scope consume to read what the worker reported.';

/** Whether neither the filter nor the tenant of a subscription excludes the event. */
export const isWanted = ({ match }: Pick<SubscriptionFate, 'match'>): boolean =>
  match.result !== 'filtered' && match.result !== 'other-tenant';

function outcomeOnly(fate: SubscriptionFate, showsValues: boolean): SubscriptionFate {
  const { subscription, state, finished, next, deliveredAt, progress, result, resultError } = fate;
  const match = { ...fate.match, filter: null };
  const outcome = { subscription, match, state, finished, next, deliveredAt };
  // The errors of other kinds name endpoints and destinations.
  const error = subscription.kind === 'queue' ? fate.error : undefined;
  return {
    ...outcome,
    supersededByOffset: fate.supersededByOffset,
    isOnlyWatched: fate.isOnlyWatched,
    gapReason: fate.gapReason,
    cancelling: fate.cancelling,
    progress,
    result,
    resultKept: fate.resultKept,
    resultError,
    error: error && !showsValues ? { code: error.code, message: NEEDS_CONSUME } : error,
    attempts: [],
    hasEarlierAttempts: false,
  };
}

/**
 * A page of a fate for the event's publisher: the outcomes, without filters and attempts.
 * @param areNamed whether the caller has named the subscriptions. Otherwise it learns only of those
 *   that want the event, which come first.
 * @param showsValues whether it may read payloads, which a worker's error can quote
 */
export function publisherView(
  { data, nextCursor }: Page<SubscriptionFate>,
  areNamed: boolean,
  showsValues: boolean,
): Page<SubscriptionFate> {
  const shown = areNamed ? data : data.filter(isWanted);
  return {
    data: shown.map((fate) => outcomeOnly(fate, showsValues)),
    nextCursor: shown.length < data.length ? null : nextCursor,
  };
}
