import { Column, Entity, PrimaryColumn } from 'typeorm';

import type { AuditAction, AuditEntry } from '#kafka/contracts/audit.contracts.js';
import { nullAsEmpty } from '#lib/database/entities.js';

/** A row of `audit_entries`. */
@Entity({ name: 'audit_entries' })
export class AuditEntity {
  @PrimaryColumn('timestamptz') at!: Date;
  @PrimaryColumn('uuid') id!: string;
  @Column('text') action!: AuditAction;
  @Column('text') keyUid!: string;
  @Column('text') keyId!: string;
  @Column('text', { nullable: true }) person!: string | null;
  @Column('text', { transformer: nullAsEmpty }) keyTenant!: string | null;
  @Column('text') subjectType!: string;
  @Column('text') subjectId!: string;
  @Column('text', { nullable: true }) topic!: string | null;
  @Column('text', { transformer: nullAsEmpty }) tenant!: string | null;
  @Column('json') entry!: AuditEntry;
}
