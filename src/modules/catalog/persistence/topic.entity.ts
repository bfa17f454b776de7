import { Column, Entity, PrimaryColumn } from 'typeorm';

import { asNumber } from '#lib/database/entities.js';
import type {
  AttributePlace,
  CopiedHeaders,
  CustomerTransform,
  DecodeMode,
  HeaderMode,
  PortalBoundary,
} from '#model/topics/topic-state.js';
import type { Topic, TopicStatus } from '../domain/topic.js';

/** A row of `topics`. */
@Entity({ name: 'topics' })
export class TopicEntity implements Topic {
  @PrimaryColumn('uuid') uid!: string;
  @Column('text') name!: string;
  @Column('text') status!: TopicStatus;
  @Column('boolean') managed!: boolean;
  @Column('text', { nullable: true }) kafkaTopicId!: string | null;
  @Column('int') partitions!: number;
  @Column('int', { nullable: true }) replicationFactor!: number | null;
  @Column('bigint', { nullable: true, transformer: asNumber }) retentionSeconds!: number | null;
  @Column('bigint', { nullable: true, transformer: asNumber }) retentionBytes!: number | null;
  @Column('boolean') checkSchemas!: boolean;
  @Column('boolean') enforceSchemas!: boolean;
  @Column('boolean') requireSchemas!: boolean;
  @Column('boolean') requireTenant!: boolean;
  @Column('boolean') openToTenants!: boolean;
  @Column('boolean') portal!: boolean;
  @Column('jsonb', { nullable: true }) portalBoundary?: PortalBoundary | null;
  @Column('json', { nullable: true }) customerTransform!: CustomerTransform | null;
  @Column('text') decode!: DecodeMode;
  @Column('text') cloudEventsHeaders!: HeaderMode;
  @Column('json', { nullable: true }) copiedHeaders!: CopiedHeaders | null;
  @Column('json', { nullable: true }) tenantFrom!: AttributePlace | null;
  @Column('json', { nullable: true }) typeFrom!: AttributePlace | null;
  @Column('json', { nullable: true }) attributesSince?: Topic['attributesSince'];
  @Column('json', { nullable: true }) sampledAttributes?: Topic['sampledAttributes'];
  @Column('json', { nullable: true }) schemasSince?: Topic['schemasSince'];
  @Column('int') maxEventBytes!: number;
  @Column('int') deduplicationSeconds!: number;
  @Column('boolean') missing!: boolean;
  @Column('int') version!: number;
  @Column('int', { default: 0 }) hiddenChanges?: number;
  @Column('timestamptz') createdAt!: Date;
}
