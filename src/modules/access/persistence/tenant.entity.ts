import { Column, Entity, PrimaryColumn } from 'typeorm';

import type { TenantLimits, TenantStatus } from '#model/access/tenant-state.js';

/** A row of `tenants`. */
@Entity({ name: 'tenants' })
export class TenantEntity {
  @PrimaryColumn('uuid') uid!: string;
  @Column('text', { unique: true }) id!: string;
  @Column('text') status!: TenantStatus;
  @Column('text', { nullable: true }) name!: string | null;
  @Column('jsonb') metadata!: Readonly<Record<string, string>>;
  @Column('jsonb') limits!: TenantLimits;
  @Column('int') version!: number;
  @Column('timestamptz') createdAt!: Date;
}
