import { groupBy } from '#common/collections/group-by.js';
import { decodePageCursor, pageOf, type Page } from '#common/collections/paging.js';
import { CursorInvalid } from '#common/http/request-errors.js';
import type { SubscriptionState } from '#kafka/contracts/subscriptions.contracts.js';
import { matchResultOf, matchResults, type MatchResult, type LocatedEvent } from './match.js';

/** Selects the subscriptions of a fate's page. */
export interface MatchQuery {
  readonly limit: number;
  readonly cursor?: string;
  readonly match?: MatchResult;
  /** Ids of subscriptions, separated by commas. */
  readonly subscription?: string;
  /** With the event's message id, a key that may publish counts as the event's publisher. */
  readonly messageId?: string;
}

/** A page of subscriptions, and the numbers of all of them, whatever the query selects. */
export interface MatchPage extends Page<SubscriptionState> {
  readonly totals: Readonly<
    Record<
      'subscriptions' | 'matched' | 'unknown' | 'beforeStart' | 'filtered' | 'otherTenant',
      number
    >
  >;
}

function positionOf(cursor: string | undefined): readonly [rank: number, id: string] {
  if (cursor === undefined) return [0, ''];
  const [rank, id] = decodePageCursor(cursor, 2);
  if (typeof rank !== 'number' || typeof id !== 'string') throw new CursorInvalid();
  return [rank, id];
}

/** Matches all subscriptions, and lists them by result and id. @throws CursorInvalid */
export function matchPage(
  subscriptions: readonly SubscriptionState[],
  located: LocatedEvent,
  query: MatchQuery,
): MatchPage {
  const [afterRank, afterId] = positionOf(query.cursor);
  const groups = groupBy(subscriptions, (each) => matchResultOf(each, located));
  const ids = query.subscription?.split(',');
  const listed = matchResults.flatMap((result, rank) => {
    if (rank < afterRank || result !== (query.match ?? result)) return [];
    return (groups.get(result) ?? [])
      .filter(({ id }) => (ids?.includes(id) ?? true) && (rank > afterRank || id > afterId))
      .sort((one, other) => (one.id < other.id ? -1 : 1))
      .slice(0, query.limit + 1);
  });
  const count = (result: MatchResult): number => groups.get(result)?.length ?? 0;
  return {
    totals: {
      subscriptions: subscriptions.length,
      matched: count('matched'),
      unknown: count('unknown'),
      beforeStart: count('before-start'),
      filtered: count('filtered'),
      otherTenant: count('other-tenant'),
    },
    ...pageOf(listed, query.limit, (last) => [
      matchResults.indexOf(matchResultOf(last, located)),
      last.id,
    ]),
  };
}
