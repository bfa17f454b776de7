import { Inject, Injectable } from '@nestjs/common';

import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import type { Principal } from '#kits/auth/principal.js';
import { auditEntry, tenantSubject } from '#kits/telemetry/audit/audit-entry.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import { requireIfMatch } from '#lib/entities/etag.js';
import { newUid } from '#lib/entities/ids.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { TenantNotDeleted } from '../domain/access.errors.js';
import { type TenantDeletion } from '../domain/tenant-deletion.js';
import { newTenant, requireTenantId, type Tenant } from '../domain/tenant.js';
import { KeyStore } from '../persistence/key.store.js';
import { TenantDeletionStore } from '../persistence/tenant-deletion.store.js';
import { TenantStore } from '../persistence/tenant.store.js';
import { clearRequests } from './clear-requests.js';

/**
 * Begins the deletion of a tenant: one transaction refuses its id, forgets its description and
 * revokes its keys. `ClearTenants` does the rest.
 */
@Injectable()
export class DeleteTenant {
  constructor(
    private readonly tenants: TenantStore,
    private readonly deletions: TenantDeletionStore,
    private readonly keys: KeyStore,
    @InjectUnitOfWork('access') private readonly unitOfWork: UnitOfWork,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {}

  /**
   * The tenant need not be registered. A repeat returns the same deletion.
   * @throws FieldInvalid, PreconditionFailed
   */
  execute(caller: Principal, id: string, ifMatch: string | undefined): Promise<TenantDeletion> {
    requireTenantId(id);
    return this.unitOfWork.run(async (tx) => {
      const present = await this.tenants.lockId(tx.manager, id);
      requireIfMatch(ifMatch, present);
      const hasBegun = present !== undefined && present.status !== 'active';
      const tenant = hasBegun ? present : await this.begin(tx, caller, id, present);
      return { tenant, parts: await this.deletions.partsOf(tenant.uid, tx.manager) };
    });
  }

  /** The deletion of the tenant that has this id now. @throws FieldInvalid, TenantNotDeleted */
  async find(id: string): Promise<TenantDeletion> {
    requireTenantId(id);
    const tenant = await this.tenants.find(id);
    const parts = tenant === undefined ? [] : await this.deletions.partsOf(tenant.uid);
    if (tenant === undefined || parts.length === 0) throw new TenantNotDeleted(id);
    return { tenant, parts };
  }

  private async begin(
    tx: UnitOfWorkTransaction,
    caller: Principal,
    id: string,
    present: Tenant | undefined,
  ): Promise<Tenant> {
    const now = this.clock.now();
    const { uid = newUid(), createdAt = now, version = 0 } = present ?? {};
    const tenant: Tenant = {
      ...newTenant(uid, id, createdAt),
      status: 'deleting',
      version: version + 1,
    };
    await this.tenants.save(tx, tenant);
    const entry = auditEntry(caller, 'tenant.deleted', tenantSubject(tenant));
    recordAction(tx, entry);
    const others = clearRequests.map(({ owner }) => owner);
    await this.deletions.add(tx.manager, { uid, actor: entry.actor }, ['access', ...others], now);
    const deleted = await this.keys.removeOfTenant(tx, caller, id);
    const own = { module: 'access', deleted, error: null, finishedAt: now } as const;
    await this.deletions.note(tx.manager, uid, own);
    return tenant;
  }
}
