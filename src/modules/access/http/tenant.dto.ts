import { tenantActivitySchema } from '#kafka/contracts/tenants.contracts.js';
import type { Principal } from '#kits/auth/principal.js';
import { EntityName } from '#lib/http/entity-id.js';
import { OptionalField, OptionalObject, OptionalText, settingsBodyOf } from '#lib/http/fields.js';
import { PageQuery } from '#lib/http/page-query.js';
import * as s from '#lib/json/schema.js';
import {
  subscriptionTallySchema,
  tenantLimitsSchema,
  tenantStatuses,
  type TenantStatus,
} from '#model/access/tenant-state.js';
import * as sample from '#model/samples.js';
import { healthStates } from '#model/subscriptions/health.js';
import {
  metadataLimits,
  worstState,
  type Tenant,
  type TenantDefinition,
} from '../domain/tenant.js';
import type { FoundTenant } from '../use-cases/find-tenants.js';

class TenantLimitsBody extends settingsBodyOf(tenantLimitsSchema.properties) {}

/** Body of PUT /v1/tenants/{id}. An omitted field becomes empty. */
export class TenantBody {
  @EntityName('A name for people.')
  readonly name?: string | null;

  @OptionalField(
    s.nullable(
      s.record(s.string()),
      `Your own notes: at most ${metadataLimits.entries} texts, with ${metadataLimits.bytes} bytes as JSON.`,
    ),
  )
  readonly metadata?: Readonly<Record<string, string>> | null;

  @OptionalObject(TenantLimitsBody, 'A limit that is missing or null does not apply.')
  readonly limits?: TenantLimitsBody | null;
}

/** The definition in a body. */
export const definitionOf = ({ name, metadata, limits }: TenantBody): TenantDefinition => ({
  name: name ?? null,
  metadata: { ...metadata },
  limits: {
    endpoints: limits?.endpoints ?? null,
    eventsPerSecond: limits?.eventsPerSecond ?? null,
  },
});

/** Query of GET /v1/tenants. */
export class TenantListQuery extends PageQuery {
  @OptionalText(256, 'The beginning of the id or the name, in any case.')
  readonly prefix?: string;

  @OptionalField(s.choice(tenantStatuses))
  readonly status?: TenantStatus;

  @OptionalField(s.choice(['id', 'health'], 'Default: id. `health` puts the worst first.'))
  readonly sort?: 'id' | 'health';
}

/** A tenant as `access` stores it. */
export const tenantSchema = s.named('TenantView', {
  uid: s.string({ format: 'uuid' }),
  id: s.string({ example: 'acme' }),
  status: s.choice(tenantStatuses),
  name: s.nullable(s.string()),
  metadata: s.nullable(
    s.record(s.string()),
    "The operator's notes. null for the tenant's own key.",
  ),
  limits: tenantLimitsSchema,
  createdAt: s.time(),
});
export type TenantView = s.Infer<typeof tenantSchema>;

/** A tenant, with what other modules know about it. */
export const tenantDetailsSchema = s.named('TenantDetailsView', {
  ...tenantSchema.properties,
  health: s.nullable(
    s.object({
      state: s.choice(healthStates, 'That of its worst subscription; `healthy` if it has none.'),
      ...subscriptionTallySchema.properties,
    }),
    'null: unknown.',
  ),
  deadLetters: s.nullable(s.integer(), 'Of all its subscriptions. null: unknown.'),
  activity: s.nullable(tenantActivitySchema, 'Since it was registered. null: unknown.'),
  unavailable: s.array(
    s.choice(['subscriptions', 'activity']),
    'The modules that did not reply, so that `health` or `activity` is unknown.',
  ),
});
export type TenantDetailsView = s.Infer<typeof tenantDetailsSchema>;

/** Shows a tenant. Its own key does not see what the operator has noted about it. */
export const tenantView = (tenant: Tenant, reader: Pick<Principal, 'tenant'>): TenantView =>
  s.pick(tenantSchema, {
    ...tenant,
    metadata: reader.tenant === null ? tenant.metadata : null,
    createdAt: tenant.createdAt.toISOString(),
  });

/** Shows a tenant with its health and its last activity. */
export const tenantDetailsView = (
  { tenant, tally, activity, deadLetters }: FoundTenant,
  reader: Pick<Principal, 'tenant'>,
): TenantDetailsView => ({
  ...tenantView(tenant, reader),
  health: tally === undefined ? null : { state: worstState(tally), ...tally },
  deadLetters,
  activity: activity ?? null,
  unavailable: [
    ...(tally === undefined ? (['subscriptions'] as const) : []),
    ...(activity === undefined ? (['activity'] as const) : []),
  ],
});

export const bodyExample = {
  name: 'Acme Inc.',
  metadata: { plan: 'team' },
  limits: { endpoints: 5, eventsPerSecond: 100 },
};

export const tenantExample: TenantView = {
  uid: sample.uid,
  id: 'acme',
  status: 'active',
  ...bodyExample,
  createdAt: sample.at,
};

export const detailsExample: TenantDetailsView = {
  ...tenantExample,
  health: {
    state: 'failing',
    endpoints: 2,
    subscriptions: { healthy: 1, behind: 0, failing: 1, stalled: 0, paused: 0, disabled: 0 },
  },
  deadLetters: 0,
  activity: { lastPublishedAt: sample.later, lastDeliveredAt: sample.later },
  unavailable: [],
};
