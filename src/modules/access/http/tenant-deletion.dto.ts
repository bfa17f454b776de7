import { bodyOf } from '#lib/http/fields.js';
import * as s from '#lib/json/schema.js';
import { finishOf, type TenantDeletion } from '../domain/tenant-deletion.js';

/** Body of POST /v1/tenants/{id}/release. */
export class ReleaseTenantBody extends bodyOf({
  force: s.optional(
    s.boolean({
      default: false,
      description:
        "Releases the id although topics may still have the tenant's events. The id's next owner can read them.",
    }),
  ),
}) {}

const status = s.choice(['running', 'done']);

/** The deletion of a tenant, as an operation. */
export const tenantDeletionSchema = s.named('TenantDeletionView', {
  tenant: s.string(),
  tenantUid: s.string(),
  status,
  createdAt: s.time(),
  finishedAt: s.nullable(s.time()),
  modules: s.array(
    s.object({
      module: s.string(),
      status,
      deleted: s.integer('Things that it has deleted so far. A crash can make this too low.'),
      error: s.nullable(s.string('Why its last try has failed. Millrace tries again.')),
    }),
  ),
});
export type TenantDeletionView = s.Infer<typeof tenantDeletionSchema>;

const statusOf = (finishedAt: Date | null) => (finishedAt === null ? 'running' : 'done');

/** Shows a deletion with the progress of each module. */
export const tenantDeletionView = ({ tenant, parts }: TenantDeletion): TenantDeletionView => ({
  tenant: tenant.id,
  tenantUid: tenant.uid,
  status: statusOf(finishOf(parts)),
  createdAt: parts[0]!.createdAt.toISOString(),
  finishedAt: finishOf(parts)?.toISOString() ?? null,
  modules: parts.map(({ module, finishedAt, deleted, error }) => ({
    module,
    status: statusOf(finishedAt),
    deleted,
    error,
  })),
});
