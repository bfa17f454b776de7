import { Column, Entity, PrimaryColumn } from 'typeorm';

import type { ClearRequest } from '#kafka/contracts/tenant-deletion.contracts.js';
import type { DeletionPart } from '../domain/tenant-deletion.js';

/** A row of `tenant_deletions`. */
@Entity({ name: 'tenant_deletions' })
export class TenantDeletionEntity implements DeletionPart {
  @PrimaryColumn('uuid') tenantUid!: string;
  @PrimaryColumn('text') module!: DeletionPart['module'];
  @Column('int') deleted!: number;
  @Column('text', { nullable: true }) error!: string | null;
  @Column('timestamptz') createdAt!: Date;
  @Column('timestamptz', { nullable: true }) finishedAt!: Date | null;
  @Column('jsonb', { select: false }) actor?: ClearRequest['actor'];
  @Column('timestamptz', { select: false }) triedAt?: Date;
}
