import type { PendingBudget } from '#shared/delivery/core/pending-budget.js';
import type { QueueFacts } from '../core/queue-hold.js';
import type { LaneLeases } from './lane-leases.js';

type LaneFacts = Omit<QueueFacts, 'maxOutstanding' | 'leased' | 'isRateLimited'>;

/** Facts about a queue's lanes that help to explain why it hands out nothing. */
export function laneFactsOf(
  lanes: readonly LaneLeases[],
  budget: PendingBudget,
  now: number,
): LaneFacts {
  const unread = lanes.filter(({ owned: { lane, owner } }) =>
    lane.position.isBefore(owner.liveOffset),
  );
  const isBusy = ({ lane }: LaneLeases): boolean => lane.wantsMore || lane.isInterrupted;
  const cannotRead = unread.length > 0 && !unread.some(isBusy);
  let scheduled = 0;
  for (const { lane } of lanes) scheduled += lane.scheduled;
  return {
    scheduled,
    hasWaiting: unread.length > 0 || lanes.some(({ lane }) => lane.base.order.hasReady(now)),
    cannotRead,
    waitsForRegistry: lanes.some(({ owned }) => owned.decoding.isWaiting),
    // Messages that are not due matter only if they keep the queue from reading others.
    hasBlocked: lanes.some(({ lane }) => lane.hasBlocked(cannotRead ? Infinity : now)),
    fullRows: budget.exhausted ? rowsOf(lanes, budget.held, now) : undefined,
  };
}

/** Dead letters are the rows that count although no lane has their deliveries. */
function rowsOf(lanes: readonly LaneLeases[], held: number, now: number): LaneFacts['fullRows'] {
  let others = 0;
  for (const { lane } of lanes) {
    for (const [{ rowState }] of lane.messageStates(now)) if (rowState !== 'none') others += 1;
  }
  return { deadLetters: held - others, others };
}
