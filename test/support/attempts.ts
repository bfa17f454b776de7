import type { Page } from '#lib/collections/paging.js';
import type { Attempt } from '#modules/activity/attempts/domain/attempt.js';
import type { MillraceClient } from './client.js';
import { eventually } from './eventually.js';

/** All pages of a subscription's attempts, oldest attempt first. */
export async function attemptsOf(
  client: { must(method: 'GET', path: string): Promise<unknown> },
  id: string,
  query = 'limit=500',
): Promise<readonly Attempt[]> {
  const attempts: Attempt[] = [];
  for (let cursor = ''; ;) {
    const path = `/v1/subscriptions/${id}/attempts?${query}${cursor}`;
    const { data, nextCursor } = (await client.must('GET', path)) as Page<Attempt>;
    attempts.push(...data);
    if (nextCursor === null) return attempts.toReversed();
    cursor = `&cursor=${nextCursor}`;
  }
}

/** Waits until a subscription has at least so many attempts. */
export const waitForAttempts = (
  client: MillraceClient,
  id: string,
  count: number,
  query?: string,
) =>
  eventually(
    () => attemptsOf(client, id, query),
    ({ length }) => length >= count,
  );
