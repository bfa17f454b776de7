import { Column, Entity, PrimaryColumn } from 'typeorm';

import type { SchemaDocument, SchemaVersion } from '../domain/event-schema.js';

/** A row of `schema_versions`, which never changes. */
@Entity({ name: 'schema_versions' })
export class SchemaVersionEntity implements SchemaVersion {
  @PrimaryColumn('uuid') subjectUid!: string;
  @PrimaryColumn('int') number!: number;
  @Column('json') schema!: SchemaDocument;
  @Column('timestamptz') createdAt!: Date;
}
