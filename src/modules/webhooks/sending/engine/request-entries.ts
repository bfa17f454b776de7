import type { Delivery } from '#shared/delivery/core/delivery.js';
import { AttemptEntry, type AttemptEnd } from '#shared/delivery/engine/attempt-entry.js';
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
