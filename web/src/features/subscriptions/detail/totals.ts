import type { SubscriptionStats } from './use-subscription';

/** The number of dead letters; 0 for a kind that has none. */
export function deadLettersOf(stats: SubscriptionStats): number {
  return 'dead' in stats ? stats.dead : 0;
}
