import { X509Certificate } from 'node:crypto';

import type { SubscriptionState } from '#kafka/contracts/subscriptions.contracts.js';

/** A new certificate can need the receiver's authority, which takes longer than a new API key. */
const LONGEST_NOTICE_MS = 30 * 86_400_000;
/** A program renews a short-lived certificate after two thirds of its life, without a warning. */
const NOTICE_SHARE = 1 / 4;

/**
 * The end of a webhook's client certificate, if it is near or past. Pure.
 * @param now Unix milliseconds
 */
export function nearCertificateEnd(
  subscription: SubscriptionState,
  now: number,
): string | undefined {
  const stored = subscription.kind === 'webhook' && subscription.settings.clientCertificate;
  if (!stored) return undefined;
  const end = Date.parse(stored.expiresAt);
  if (end - now > LONGEST_NOTICE_MS) return undefined;
  const lifeMs = end - Date.parse(new X509Certificate(stored.certificate).validFrom);
  return end - now <= lifeMs * NOTICE_SHARE ? stored.expiresAt : undefined;
}
