import type { LimitStats } from '#kafka/contracts/limit-stats.js';
import { hasScope } from '#shared/auth/permissions.js';
import type { Principal } from '#shared/auth/principal.js';

/** Removes the keys of events from stats, if the caller has only the scope `read`. */
export function visibleStats<Stats extends object>(principal: Principal, stats: Stats): Stats {
  const { limitedGroups }: LimitStats = stats;
  if (!limitedGroups || hasScope(principal, 'manage') || hasScope(principal, 'consume'))
    return stats;
  return { ...stats, limitedGroups: limitedGroups.map((group) => ({ ...group, key: null })) };
}
