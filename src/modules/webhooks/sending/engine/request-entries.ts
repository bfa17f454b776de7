import type { Delivery } from '#shared/delivery/core/delivery.js';
import {
  AttemptEntry,
  countDelivered,
  type AttemptEnd,
} from '#shared/delivery/engine/attempt-entry.js';
import type { DeliveryCounts } from '#shared/subscriptions/domain/delivery-counts.js';
import type { AttemptOutcome } from './ports.js';

/** The entries of the attempt log for the events of a request. */
export function entriesOfRequest(
  end: AttemptEnd,
  members: readonly Delivery[],
  outcome: AttemptOutcome,
): readonly AttemptEntry[] {
  if (outcome.outcome !== 'delivered')
    return members.map((member) => new AttemptEntry(end, member, outcome.error));
  const { rejected, status } = outcome;
  return members.map((member, index) => {
    const error = rejected?.indexes.has(index) ? rejected.error : undefined;
    return new AttemptEntry(end, member, error, status);
  });
}

/** Counts a request and its delivered events for metrics. */
export function countRequest(
  counts: DeliveryCounts,
  { owned, at }: Pick<AttemptEnd, 'owned' | 'at'>,
  members: readonly Delivery[],
  outcome: AttemptOutcome,
): void {
  if (outcome.outcome !== 'delivered' || outcome.rejected?.all) {
    counts.failedAttempts += 1;
    return;
  }
  counts.succeededAttempts += 1;
  for (let index = 0; index < members.length; index += 1) {
    if (outcome.rejected?.indexes.has(index)) continue;
    countDelivered(counts, members[index]!, at);
    owned.decoding.handedOut(members[index]!.record);
  }
}
