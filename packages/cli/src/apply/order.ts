/** The order of a plan's changes. Pure. */
import type { Change, Difference, State } from './change.js';

/** The change of a topic's `retentionSeconds`; undefined: it stays. */
export const retentionChangeOf = (change: Change): Difference | undefined =>
  change.kind === 'topic'
    ? change.differences?.find(({ field }) => field === 'retentionSeconds')
    : undefined;

/** The value that a change gives to an existing topic's `requireTenant`; undefined: it stays. */
export const newRequireTenantOf = (change: Change | undefined): unknown =>
  change?.differences?.find(({ field }) => field === 'requireTenant')?.to;

/** Whether a topic's change comes after the subscriptions, schedules and sources. */
export function isPostponed(change: Change): boolean {
  const { from, to } = retentionChangeOf(change) ?? { from: -1, to: -1 };
  const shortens = to !== -1 && (from === -1 || Number(to) < Number(from));
  return shortens || newRequireTenantOf(change) === true;
}

const becomesRaw = (change: Change): boolean =>
  !('awaits' in change && change.awaits) &&
  change.differences?.some(({ field, to }) => field === 'raw' && to === true) === true;

/**
 * An existing topic has its schemas before it enforces them. Subscriptions exist before a schedule
 * or a source publishes. A topic requires a tenant once all that use it are ready for that.
 * A subscription becomes raw before its topic decodes. Whatever loses data comes last.
 */
export function rankOf(change: Change, state: State): number {
  const { kind, action, name } = change;
  if (kind === 'tenant') return -1;
  if (kind === 'schedule' || kind === 'source') return action === 'delete' ? 5 : 4;
  if (action === 'delete') return kind === 'subscription' ? 6 : 8;
  if (kind === 'schema') return state.topics.has(name) ? 0 : 2;
  if (kind === 'subscription') return becomesRaw(change) ? 0 : 3;
  return isPostponed(change) ? 7 : 1;
}
