import { Column, Entity, PrimaryColumn } from 'typeorm';

import type { Person, Scope } from '#model/access/key-state.js';

/** A row of `keys`. */
@Entity({ name: 'keys' })
export class KeyEntity {
  @PrimaryColumn('uuid') uid!: string;
  @Column('text', { unique: true }) id!: string;
  @Column('text', { unique: true }) hash!: string;
  @Column('text', { nullable: true }) encryptedSecretAccessKey!: string | null;
  @Column('text', { array: true }) scopes!: readonly Scope[];
  @Column('text', { array: true, nullable: true }) topics!: readonly string[] | null;
  @Column('text', { array: true, nullable: true }) subscriptions!: readonly string[] | null;
  @Column('text', { array: true, nullable: true }) publishTopics!: readonly string[] | null;
  @Column('text', { nullable: true }) tenant!: string | null;
  @Column('jsonb', { nullable: true }) person!: Person | null;
  @Column('text', { nullable: true }) createdBy!: string | null;
  @Column('int') version!: number;
  @Column('timestamptz') createdAt!: Date;
  @Column('timestamptz', { nullable: true }) expiresAt!: Date | null;
  @Column('timestamptz', { nullable: true }) lastUsedAt!: Date | null;
  @Column('boolean', { default: false }) expiryAnnounced!: boolean;
  @Column('boolean', { default: false }) isSuspended!: boolean;
}
