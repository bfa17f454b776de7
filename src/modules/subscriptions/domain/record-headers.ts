import type { SubscriptionKind } from '#model/subscriptions/subscription-state.js';
import { RecordHeadersForbidden } from './subscription.errors.js';
import { requireHeaderName } from './webhook/webhook-headers.js';

/**
 * The names of the record headers that a subscription delivers, in lower case, without duplicates.
 * @throws WebhookHeadersInvalid for names that a webhook's request cannot have, or already has
 */
export function requireRecordHeaders(
  kind: SubscriptionKind,
  names: readonly string[],
): readonly string[] {
  const lower = names.map((name) =>
    kind === 'webhook' ? requireHeaderName(name) : name.toLowerCase(),
  );
  return [...new Set(lower)];
}

/**
 * Record headers belong to the producers. A tenant sees only those that the operator has chosen.
 * @param tenant of the caller's key
 * @throws RecordHeadersForbidden
 */
export function requireNoneAdded(
  tenant: string | null,
  present: readonly string[],
  wanted: readonly string[],
): void {
  const added = wanted.find((name) => !present.includes(name));
  if (tenant !== null && added !== undefined) throw new RecordHeadersForbidden(added);
}
