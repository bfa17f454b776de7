import { hasAnyScope, isUnlimited } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import type { LimitStats } from '#model/deliveries/limit-stats.js';

/**
 * Removes the keys of events from stats, if the caller has only the scope `read`. A limited key
 * does not get `oneOwner`, which may name a subscription outside its limits.
 */
export function visibleStats<Stats extends object>(principal: Principal, stats: Stats): Stats {
  const { limitedGroups, oneOwner }: LimitStats = stats;
  if (oneOwner && !isUnlimited(principal)) stats = { ...stats, oneOwner: undefined };
  if (!limitedGroups || hasAnyScope(principal, 'manage', 'consume', 'inspect')) return stats;
  return { ...stats, limitedGroups: limitedGroups.map((group) => ({ ...group, key: null })) };
}
