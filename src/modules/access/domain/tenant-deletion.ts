import { TenantDeleted } from '#model/events/tenant.errors.js';
import type { ModuleName } from '#model/module-names.js';
import type { Tenant } from './tenant.js';

/** It waits for all others, because they add counts and entries of the audit log until they end. */
export const LAST_MODULE: ModuleName = 'activity';

/** How far one module is with the deletion of a tenant. */
export interface DeletionPart {
  readonly module: ModuleName;
  readonly deleted: number;
  /** Why the last try has failed. */
  readonly error: string | null;
  readonly createdAt: Date;
  readonly finishedAt: Date | null;
}

/** The deletion of a tenant. */
export interface TenantDeletion {
  readonly tenant: { readonly uid: string; readonly id: string };
  /** Not empty. */
  readonly parts: readonly DeletionPart[];
}

/** The end of the last part; null: a part is unfinished. */
export function finishOf(parts: readonly DeletionPart[]): Date | null {
  const ends = parts.flatMap(({ finishedAt }) => finishedAt?.getTime() ?? []);
  return ends.length < parts.length ? null : new Date(Math.max(...ends));
}

/** @param tenant undefined: it is not registered @throws TenantDeleted */
export function requireNotDeleted(tenant: Tenant | undefined): void {
  if (tenant !== undefined && tenant.status !== 'active') throw TenantDeleted.of(tenant.id);
}
