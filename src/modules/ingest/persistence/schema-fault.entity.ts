import { Column, Entity, PrimaryColumn } from 'typeorm';

import { asNumber, nullAsEmpty } from '#lib/database/entities.js';
import type { FaultGroup } from '../domain/fault-tally.js';

/** A row of `schema_faults`. */
@Entity({ name: 'schema_faults' })
export class SchemaFaultEntity {
  @PrimaryColumn('uuid', { select: false }) topicUid?: string;
  @PrimaryColumn('text') type!: string;
  @PrimaryColumn('text', { transformer: nullAsEmpty }) tenant!: string | null;
  @PrimaryColumn('text') reason!: FaultGroup['reason'];
  @Column('bigint', { transformer: asNumber }) count!: number;
  @Column('timestamptz') firstAt!: Date;
  @Column('timestamptz') lastAt!: Date;
  @Column('text') detail!: string;
  @Column('int') partition!: number;
  @Column('bigint', { name: 'last_offset', transformer: asNumber }) offset!: number;
}
