import { isDeepStrictEqual } from 'node:util';

import { FieldInvalid } from '#lib/http/request-errors.js';
import * as s from '#lib/json/schema.js';
import {
  tenantStateSchema,
  type SubscriptionTally,
  type TenantLimits,
  type TenantState,
} from '#model/access/tenant-state.js';
import { healthStates, type HealthState } from '#model/subscriptions/health.js';

/** Matches the valid values of an event's attribute `tenant`. */
export const TENANT_ID = /^[^\p{Cc}\p{Cs}\p{Noncharacter_Code_Point}]{1,256}$/u;

/** A page of 500 tenants stays below a few megabytes. */
export const metadataLimits = { entries: 50, bytes: 4_096 } as const;

/** Postgres stores neither NUL nor half a character in JSON. */
const UNSTORABLE = /[\0\p{Cs}]/u;

/** The operator's description of a tenant. */
export interface TenantDefinition {
  readonly name: string | null;
  readonly metadata: Readonly<Record<string, string>>;
  readonly limits: TenantLimits;
}

/** A registered tenant. */
export interface Tenant extends TenantState, TenantDefinition {
  readonly createdAt: Date;
  readonly version: number;
}

/** The published state of a tenant. */
export const tenantStateOf = (tenant: Tenant): TenantState => s.pick(tenantStateSchema, tenant);

/** A tenant that nobody has described. */
export const newTenant = (uid: string, id: string, createdAt: Date): Tenant => ({
  uid,
  id,
  status: 'active',
  name: null,
  metadata: {},
  limits: { endpoints: null, eventsPerSecond: null },
  createdAt,
  version: 1,
});

/** @throws FieldInvalid */
export function requireTenantId(id: string): void {
  if (!TENANT_ID.test(id))
    throw new FieldInvalid(
      'id',
      "A tenant's id has 1 to 256 characters, and no control characters.",
    );
}

/** @throws FieldInvalid */
export function requireMetadata(metadata: Readonly<Record<string, unknown>>): void {
  const entries = Object.entries(metadata);
  if (entries.length > metadataLimits.entries)
    throw new FieldInvalid(
      'metadata',
      `metadata may have at most ${metadataLimits.entries} entries.`,
    );
  if (Buffer.byteLength(JSON.stringify(metadata)) > metadataLimits.bytes)
    throw new FieldInvalid(
      'metadata',
      `metadata may have at most ${metadataLimits.bytes} bytes as JSON.`,
    );
  for (const [name, value] of entries) {
    if (typeof value !== 'string')
      throw new FieldInvalid('metadata', `metadata.${name} must be a string.`);
    if (UNSTORABLE.test(name) || UNSTORABLE.test(value))
      throw new FieldInvalid(
        'metadata',
        'metadata must be valid Unicode, without the character NUL.',
      );
  }
}

/** The names of the fields in which two definitions differ. */
export const changedFields = (one: TenantDefinition, other: TenantDefinition): readonly string[] =>
  (['name', 'metadata', 'limits'] as const).filter(
    (field) => !isDeepStrictEqual(one[field], other[field]),
  );

/** The higher, the sooner somebody must act. A pause is somebody's wish. */
const URGENCY: Readonly<Record<HealthState, number>> = {
  healthy: 0,
  paused: 1,
  behind: 2,
  disabled: 3,
  failing: 4,
  stalled: 5,
};

/** The health of a tenant: that of its worst subscription, or `healthy` if it has none. */
export const worstState = ({ subscriptions }: SubscriptionTally): HealthState =>
  healthStates.reduce((worst, state) =>
    subscriptions[state] > 0 && URGENCY[state] > URGENCY[worst] ? state : worst,
  );
