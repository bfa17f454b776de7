import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import { DataSource, type EntityManager } from 'typeorm';

import type { ClearRequest } from '#kafka/contracts/tenant-deletion.contracts.js';
import type { ModuleName } from '#model/module-names.js';
import { LAST_MODULE, type DeletionPart } from '../domain/tenant-deletion.js';
import { TenantDeletionEntity } from './tenant-deletion.entity.js';

/** An unfinished part, with the age of its module's oldest one. */
export interface DuePart extends Omit<ClearRequest, 'absent'> {
  readonly oldest: Date;
}

const NEXT = `
  SELECT t.uid, t.id, d.actor, min(d.created_at) OVER () AS oldest
  FROM tenant_deletions d JOIN tenants t ON t.uid = d.tenant_uid
  WHERE d.module = $1 AND d.finished_at IS NULL AND (d.module <> $2 OR NOT EXISTS (
    SELECT FROM tenant_deletions other
    WHERE other.tenant_uid = t.uid AND other.module <> $2 AND other.finished_at IS NULL))
  ORDER BY d.error IS NOT NULL, d.tried_at LIMIT 1`;

/** Stores the progress of tenants' deletions. Methods with a manager use its transaction. */
@Injectable()
export class TenantDeletionStore {
  constructor(@InjectDataSource('access') private readonly dataSource: DataSource) {}

  async add(
    manager: EntityManager,
    { uid, actor }: Pick<ClearRequest, 'uid' | 'actor'>,
    modules: readonly ModuleName[],
    at: Date,
  ): Promise<void> {
    const parts = modules.map((module) => ({ tenantUid: uid, module, actor, createdAt: at }));
    await manager.insert(TenantDeletionEntity, parts);
  }

  /** Sorted by module. Empty unless the tenant's deletion has begun. */
  partsOf(uid: string, manager = this.dataSource.manager): Promise<readonly DeletionPart[]> {
    const order = { module: 'ASC' } as const;
    return manager.find(TenantDeletionEntity, { where: { tenantUid: uid }, order });
  }

  /** The part that a module works on next. Tenants take turns, and those that fail come last. */
  async next(module: ModuleName): Promise<DuePart | undefined> {
    const [part] = await this.dataSource.query<DuePart[]>(NEXT, [module, LAST_MODULE]);
    return part;
  }

  /** Notes a try. A finished part stays finished, because two processes may try at once. */
  async note(
    manager: EntityManager,
    uid: string,
    { module, deleted, error, finishedAt }: Omit<DeletionPart, 'createdAt'>,
  ): Promise<void> {
    await manager.query(
      `UPDATE tenant_deletions SET deleted = deleted + $3, tried_at = now(),
         error = CASE WHEN finished_at IS NULL THEN $4 END, finished_at = coalesce(finished_at, $5)
       WHERE tenant_uid = $1 AND module = $2`,
      [uid, module, deleted, error, finishedAt],
    );
  }
}
