/** A registered tenant as every module knows it. */
import * as s from '#lib/json/schema.js';
import { healthStates, type HealthState } from '../subscriptions/health.js';

/** A tenant that is `deleting` or `deleted` keeps its id until the operator releases it. */
export const tenantStatuses = ['active', 'deleting', 'deleted'] as const;
export type TenantStatus = (typeof tenantStatuses)[number];

/** The limits of a tenant. Null: no limit. */
export const tenantLimitsSchema = s.object({
  endpoints: s.nullable(
    s.integer({ minimum: 0, maximum: 1_000_000 }),
    'The most webhook subscriptions that the tenant can have. null: no limit.',
  ),
  eventsPerSecond: s.nullable(
    s.integer({ minimum: 1, maximum: 1_000_000 }),
    "How many of the tenant's events all processes together accept. null: no limit.",
  ),
});
export type TenantLimits = s.Infer<typeof tenantLimitsSchema>;

/** The state of a tenant, which every process knows. Its name and metadata stay with `access`. */
export const tenantStateSchema = s.object({
  uid: s.string(),
  id: s.string('The value of `tenant` in its events, keys and subscriptions.'),
  status: s.choice(tenantStatuses),
  limits: tenantLimitsSchema,
});
export type TenantState = s.Infer<typeof tenantStateSchema>;

const count = s.integer({ minimum: 0 });

/** The subscriptions of a tenant, counted. */
export const subscriptionTallySchema = s.object({
  endpoints: s.annotated(count, 'Its webhook subscriptions.'),
  subscriptions: s.object(
    Object.fromEntries(healthStates.map((state) => [state, count])) as Record<
      HealthState,
      typeof count
    >,
    'Its subscriptions of all kinds, by their health.',
  ),
});
export type SubscriptionTally = s.Infer<typeof subscriptionTallySchema>;
