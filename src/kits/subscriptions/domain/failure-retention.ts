/**
 * How long dead letters and failed scheduled events stay (docs/design/engine.md#failure-groups).
 * Pure.
 */
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';

/**
 * How long a subscription keeps a dead letter; Infinity: without limit.
 * @param limit that of the installation, if it has one
 */
export const deadLetterSecondsOf = (
  { deadLetterRetentionSeconds }: Pick<SubscriptionState, 'deadLetterRetentionSeconds'>,
  limit = Infinity,
): number => Math.min(deadLetterRetentionSeconds ?? Infinity, limit);

/**
 * The age of the oldest failure at which a deletion starts. The margin keeps steady failures from
 * flooding the audit log. `DeletionStore.overdue` has this in SQL.
 */
export const overdueSeconds = (seconds: number): number => seconds + Math.min(seconds / 10, 3_600);
