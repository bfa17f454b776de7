/** The rule of a topic with `requireTenant` (docs/design/access.md#topics-and-tenants). Pure. */
import { errorClass } from '#lib/errors/millrace-error.js';
import type { TopicState } from '../topics/topic-state.js';
import { eventErrorClass } from './event.errors.js';

/**
 * The topic [requires a tenant](docs/webhooks/tenants.md), and the event, schedule, source,
 * subscription or batch job has none. A new webhook, batch subscription or export also gets this error on
 * any other topic with customers.
 * @remedy Name its tenant. A subscription or job that should get the events of all tenants needs
 * `"allTenants": true`.
 */
export class TenantRequired extends eventErrorClass('CATALOG.TENANT_REQUIRED', 'invalid') {}

/**
 * A subscription or batch job has `"allTenants": true` and a tenant. With a tenant's key, it always
 * has one.
 * @remedy Send only one of them.
 */
export class AllTenantsConflict extends errorClass('REQUEST.ALL_TENANTS_CONFLICT', 'invalid') {}

/** Whose events a subscription or batch job gets. */
export interface Audience {
  readonly tenant: string | null;
  readonly allTenants?: boolean | undefined;
}

/** An empty tenant counts as none: it usually comes from a variable that was not set. */
export const lacksTenant = ({ tenant, allTenants }: Audience): boolean => !tenant && !allTenants;

/**
 * Requires that a subscription or batch job says whose events it gets, if its topic asks for that.
 * @param topic undefined: it was deleted
 * @throws AllTenantsConflict, TenantRequired
 */
export function requireAudience(
  audience: Audience,
  topic: { readonly name: string; readonly requireTenant?: boolean } | undefined,
): void {
  if (audience.allTenants && audience.tenant !== null)
    throw new AllTenantsConflict('"allTenants" cannot be true together with a tenant.');
  if (topic?.requireTenant && lacksTenant(audience))
    throw new TenantRequired(
      `The topic "${topic.name}" requires a tenant. Set "tenant", or "allTenants": true to get the events of all tenants.`,
      { topic: topic.name },
    );
}

/** Whether a topic's settings say that it has events of customers. */
export const isForCustomers = (
  topic: Pick<TopicState, 'portal' | 'openToTenants' | 'customerTransform' | 'tenantFrom'>,
): boolean =>
  Boolean(topic.portal || topic.openToTenants || topic.customerTransform || topic.tenantFrom);

/**
 * Requires that a subscription or export which sends events away says whose, if a topic has customers. A
 * variable that was not set would otherwise send all their events to one of them.
 * @throws TenantRequired
 */
export function requireNamedAudience(audience: Audience, topic: string): void {
  if (lacksTenant(audience))
    throw new TenantRequired(
      `The topic "${topic}" has events of customers. Set "tenant", or "allTenants": true to send the events of all of them.`,
      { topic },
    );
}
