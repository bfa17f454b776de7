import { Column, Entity, PrimaryColumn } from 'typeorm';

import type { QueueMetadata } from '#model/subscriptions/sqs-metadata.js';
import type { Attributes } from '../domain/queue-attributes.js';

/** A row of `queue_metadata`. */
@Entity({ name: 'queue_metadata' })
export class MetadataEntity {
  @PrimaryColumn('uuid') uid!: string;
  @Column('text', { unique: true }) id!: string;
  @Column('text') name!: string;
  @Column('text', { nullable: true }) subscriptionUid!: string | null;
  @Column('text', { nullable: true }) topicUid!: string | null;
  @Column('json') attributes!: Attributes;
  @Column('json') tags!: Attributes;
  @Column('int') purges!: number;
  @Column('timestamptz') modifiedAt!: Date;
  @Column('int') version!: number;
}

/** A row as every process knows it. */
export function metadataOf(row: MetadataEntity): QueueMetadata {
  const { uid, id, name, subscriptionUid, topicUid, attributes, tags, purges } = row;
  const modifiedAt = row.modifiedAt.toISOString();
  return { uid, id, name, subscriptionUid, topicUid, attributes, tags, purges, modifiedAt };
}
