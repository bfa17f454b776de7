import { Column, Entity, PrimaryColumn } from 'typeorm';

import type { Activity } from '../domain/source-activity.js';
import type { ProviderName } from '../domain/providers.js';
import type { ProviderOptions } from '../domain/source-settings.js';
import type { Budget } from '../domain/source.js';

/** A row of `sources`. */
@Entity({ name: 'sources' })
export class SourceEntity {
  @PrimaryColumn('uuid') uid!: string;
  @Column('text', { unique: true }) id!: string;
  @Column('text', { nullable: true }) name!: string | null;
  @Column('text') topic!: string;
  @Column('text', { nullable: true }) tenant!: string | null;
  @Column('text') provider!: ProviderName;
  @Column('jsonb') options!: ProviderOptions;
  @Column('jsonb') budget!: Budget;
  @Column('text', { array: true }) encryptedSecrets!: readonly string[];
  @Column('jsonb') activity!: Activity;
  @Column('int') version!: number;
  @Column('timestamptz') createdAt!: Date;
}
