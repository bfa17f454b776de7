import type { SubscriptionStats } from './use-subscription';

type Lagging = { partitions?: readonly { partition: number; lag: number }[] };

/** The offsets that wait in all partitions. A tenant's key gets none. */
export const lagOf = ({ partitions = [] }: Lagging): number =>
  partitions.reduce((sum, { lag }) => sum + lag, 0);

/** The number of dead letters; 0 for a kind that has none. */
export function deadLettersOf(stats: SubscriptionStats): number {
  if ('pending' in stats) return stats.pending.deadLetters;
  return 'deadLetters' in stats ? stats.deadLetters : 0;
}
