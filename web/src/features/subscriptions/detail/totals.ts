import type { SubscriptionStats } from './use-subscription';

/** The number of dead letters; 0 for a kind that has none. */
export function deadLettersOf(stats: SubscriptionStats): number {
  if ('pending' in stats) return stats.pending.deadLetters;
  return 'deadLetters' in stats ? stats.deadLetters : 0;
}
