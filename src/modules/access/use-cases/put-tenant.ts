import { Inject, Injectable } from '@nestjs/common';

import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { requireUnlimited } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { auditEntry, tenantSubject } from '#kits/telemetry/audit/audit-entry.js';
import { detailsOfChange } from '#kits/telemetry/audit/changed-settings.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import { requireIfMatch } from '#lib/entities/etag.js';
import { newUid } from '#lib/entities/ids.js';
import { MemoryGuard } from '#lib/health/memory-guard.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { requireNotDeleted } from '../domain/tenant-deletion.js';
import {
  changedFields,
  newTenant,
  requireMetadata,
  requireTenantId,
  type Tenant,
  type TenantDefinition,
} from '../domain/tenant.js';
import { TenantStore } from '../persistence/tenant.store.js';

/** A request to write a tenant. */
export interface TenantWrite {
  readonly id: string;
  readonly definition: TenantDefinition;
  readonly ifMatch: string | undefined;
  /** Whether to check the tenant without storing it. */
  readonly dryRun: boolean;
}

/** A tenant after a write, and whether the write registered it. */
export interface PutResult {
  readonly tenant: Tenant;
  readonly created: boolean;
}

/** Registers a tenant, or replaces its definition. Idempotent. */
@Injectable()
export class PutTenant {
  constructor(
    @InjectUnitOfWork('access') private readonly unitOfWork: UnitOfWork,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly store: TenantStore,
    private readonly memory: MemoryGuard,
  ) {}

  /**
   * The limits hold on all topics, so a key with any limit cannot set them.
   * @throws KeyLimited, FieldInvalid, TenantDeleted, MemoryFull, PreconditionFailed
   */
  execute(principal: Principal, request: TenantWrite): Promise<PutResult> {
    requireUnlimited(principal);
    requireTenantId(request.id);
    requireMetadata(request.definition.metadata);
    const write = (tx: UnitOfWorkTransaction) => this.write(tx, principal, request);
    return request.dryRun ? this.unitOfWork.rehearse(write) : this.unitOfWork.run(write);
  }

  /** The tenant with this id, which is locked. One that is only named gets a uid. @throws TenantDeleted */
  async findOrRegister(
    tx: UnitOfWorkTransaction,
    principal: Principal,
    id: string,
  ): Promise<Tenant> {
    const present = await this.store.lockId(tx.manager, id);
    requireNotDeleted(present);
    return present ?? this.register(tx, principal, id);
  }

  private async register(
    tx: UnitOfWorkTransaction,
    principal: Principal,
    id: string,
    definition?: TenantDefinition,
  ): Promise<Tenant> {
    const tenant = { ...newTenant(newUid(), id, this.clock.now()), ...definition };
    this.memory.admit(tenant);
    await this.store.save(tx, tenant);
    recordAction(tx, auditEntry(principal, 'tenant.created', tenantSubject(tenant)));
    return tenant;
  }

  private async write(
    tx: UnitOfWorkTransaction,
    principal: Principal,
    { id, definition, ifMatch }: TenantWrite,
  ): Promise<PutResult> {
    const present = await this.store.lockId(tx.manager, id);
    requireNotDeleted(present);
    requireIfMatch(ifMatch, present);
    if (present === undefined)
      return { tenant: await this.register(tx, principal, id, definition), created: true };
    const fields = changedFields(present, definition);
    if (fields.length === 0) return { tenant: present, created: false };
    const tenant = { ...present, ...definition, version: present.version + 1 };
    await this.store.save(tx, tenant);
    const details = detailsOfChange(fields, 'limits', present.limits, tenant.limits);
    recordAction(tx, auditEntry(principal, 'tenant.changed', tenantSubject(tenant), details));
    return { tenant, created: false };
  }
}
