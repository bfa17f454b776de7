import { Column, Entity, PrimaryColumn } from 'typeorm';
import { parseKeepingDigits } from '#lib/json/long-numbers.js';

import type { CompatibilityMode } from '#model/topics/topic-state.js';
import type { SchemaDocument, SchemaSubject } from '../domain/event-schema.js';

/** A row of `schema_subjects`: a (topic, event type) with its newest schema. */
@Entity({ name: 'schema_subjects' })
export class SchemaSubjectEntity implements SchemaSubject {
  @PrimaryColumn('uuid') uid!: string;
  @Column('uuid') topicUid!: string;
  @Column('text') topic!: string;
  @Column('text') type!: string;
  @Column('text') compatibility!: CompatibilityMode;
  @Column('int') newest!: number;
  @Column('json', { nullable: true }) schema!: SchemaDocument | null;
  @Column('json', { nullable: true }) since?: SchemaSubject['since'];
  @Column('json', { nullable: true }) earlier?: SchemaSubject['earlier'];
  @Column('text') description!: string;
  @Column('text', {
    transformer: { to: (value) => value && JSON.stringify(value), from: parseKeepingDigits },
  })
  examples!: readonly unknown[];
  @Column('boolean') deprecated!: boolean;
  @Column('int') version!: number;
  @Column('timestamptz') createdAt!: Date;
}
