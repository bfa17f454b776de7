import { Column, Entity, PrimaryColumn } from 'typeorm';

import { asNumber } from '#lib/database/entities.js';
import type { Refusal } from '../domain/source-activity.js';

/** A row of `refusals`. */
@Entity({ name: 'refusals' })
export class RefusalEntity implements Refusal {
  @PrimaryColumn('uuid') sourceUid!: string;
  @PrimaryColumn('bigint', { transformer: asNumber }) id!: number;
  @Column('timestamptz') at!: Date;
  @Column('text') reason!: Refusal['reason'];
  @Column('text') detail!: string;
  @Column('text', { nullable: true }) eventId!: string | null;
  @Column('text', { nullable: true }) eventType!: string | null;
}
