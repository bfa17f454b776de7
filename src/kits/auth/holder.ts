import { ownedBy, type Holder } from '#lib/quota/quota.js';
import type { Principal } from './principal.js';

/**
 * The caller as a holder of shared resources. The read tokens of a key have a share beside it, so
 * that browsers cannot use up the share of the service that issues them.
 */
export function holderOf({ tenant, keyId, grant }: Principal): Holder {
  if (grant === undefined) return ownedBy(tenant, `key ${keyId}`);
  const token = `token of ${grant.subscriptionUid} until ${grant.expiresAt.getTime()}`;
  return ownedBy(tenant, `tokens of key ${keyId}`, token);
}
