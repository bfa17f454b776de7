/** A subscription keeps only its latest filters. Pure. */
import { isDeepStrictEqual } from 'node:util';

import type { UnreadRange } from '#model/subscriptions/positions.js';
import { revisionAt } from '#kits/subscriptions/domain/subscription-matcher.js';
import { inTopic, topicViews } from '#model/subscriptions/subscription-topics.js';
import type { Selection } from './webhook/webhook-topics.js';

/** Whether a change makes a subscription forget where an earlier filter applies. */
export const dropsRevision = (before: Selection, after: Selection): boolean =>
  after.filters[0]!.number !== before.filters[0]!.number ||
  topicViews(before).some(({ topic, filters }) => {
    const kept = inTopic(after, topic)?.filters ?? filters;
    return filters.some(({ number }) => !kept.some((each) => each.number === number));
  });

/** Whether a change gives unread events another filter, although they came before it. */
export function refiltersUnread(
  before: Selection,
  after: Selection,
  { topic, partition, from, to }: UnreadRange,
): boolean {
  const [was, is] = [inTopic(before, topic)?.filters, inTopic(after, topic)?.filters.slice(0, -1)];
  if (was === undefined || is === undefined) return false;
  // Between two boundaries, neither list changes its filter.
  return [from, ...was.map((each) => each.from[partition] ?? 0)]
    .filter((offset) => offset >= from && offset < to)
    .some(
      (offset) =>
        !isDeepStrictEqual(
          revisionAt(was, partition, offset)?.filter,
          revisionAt(is, partition, offset)?.filter,
        ),
    );
}
