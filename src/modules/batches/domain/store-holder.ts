import { ownedBy, type Holder } from '#lib/quota/quota.js';
import type { FilesSettings } from '#model/subscriptions/batch-settings.js';

/** A tenant's files for one store. They wait together when it is silent, so they have one share. */
export const storeHolderOf = (tenant: string | null, { s3 }: FilesSettings): Holder =>
  ownedBy(tenant, s3 === null ? 'directories' : `store ${s3.endpoint ?? s3.region}`);

/** A subscription as a holder of the spool. */
export const spoolHolderOf = ({ tenant, id }: { tenant: string | null; id: string }): Holder =>
  ownedBy(tenant, `subscription ${id}`);
