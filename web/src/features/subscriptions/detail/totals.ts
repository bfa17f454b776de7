import { formatCount } from '../../../lib/format';
import type { SubscriptionStats } from './use-subscription';

/** The number of dead letters; 0 for a kind that has none. */
export function deadLettersOf(stats: SubscriptionStats): number {
  return 'dead' in stats ? stats.dead : 0;
}

/** The states that the stats count. */
export const COUNTED = ['waiting', 'delayed', 'running', 'retrying', 'dead'] as const;

/** A state's count. `waiting` is an estimate while Millrace has not read all events. */
export function countText(
  stats: Extract<SubscriptionStats, { dead: number }>,
  state: (typeof COUNTED)[number],
): string {
  return `${state === 'waiting' && !stats.undelivered.isExact ? '≈ ' : ''}${formatCount(stats[state])}`;
}

/** A queue's stored total follows its states a moment late, so this adds the states up. */
export function undeliveredOf(stats: SubscriptionStats): SubscriptionStats['undelivered'] {
  if (!('backlog' in stats)) return stats.undelivered;
  const { waiting, delayed, running, retrying, undelivered } = stats;
  return { ...undelivered, events: waiting + delayed + running + retrying };
}
