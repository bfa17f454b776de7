import { AfterLoad, Column, Entity, PrimaryColumn } from 'typeorm';

import * as s from '#lib/json/schema.js';
import type { DeliveryHealth } from '#model/subscriptions/health.js';
import {
  optionFields,
  type SubscriptionOptions,
} from '#model/subscriptions/subscription-options.js';
import {
  addMissingSettings,
  type FilterRevision,
  type FinishedOffsets,
  type KindAndSettings,
  type LeaderEpochs,
  type PartitionOffsets,
  type SubscribedTopic,
  type SubscriptionKind,
  type SubscriptionStatus,
} from '#model/subscriptions/subscription-state.js';
import type { Subscription } from '../domain/subscription.js';

const optional = { to: (value: unknown) => value, from: (value: unknown) => value ?? undefined };

/** A row of `subscriptions`. */
@Entity({ name: 'subscriptions' })
export class SubscriptionEntity {
  @PrimaryColumn('uuid') uid!: string;
  @Column('text', { unique: true }) id!: string;
  @Column('text', { nullable: true }) name!: string | null;
  @Column('text') topic!: string;
  @Column('uuid') topicUid!: string;
  @Column('text') kafkaTopicId!: string;
  @Column('jsonb', { nullable: true, transformer: optional }) topics?: readonly SubscribedTopic[];
  @Column('boolean', { nullable: true, transformer: optional }) followsPortal?: boolean;
  @Column('text', { array: true, nullable: true, transformer: optional })
  deletedTopics?: readonly string[];
  @Column('text') kind!: SubscriptionKind;
  @Column('text', { nullable: true }) tenant!: string | null;
  @Column('jsonb') options!: SubscriptionOptions;
  @Column('jsonb') requestedStart!: Subscription['requestedStart'];
  @Column('jsonb') start!: PartitionOffsets;
  @Column('jsonb', { default: {} }) startEpochs?: LeaderEpochs;
  @Column('jsonb', { nullable: true, transformer: optional }) finished?: FinishedOffsets;
  @Column('text', { array: true, nullable: true, transformer: optional })
  formerSettings?: readonly string[];
  @Column('jsonb') filters!: readonly FilterRevision[];
  @Column('text', { array: true }) recordHeaders!: readonly string[];
  @Column('jsonb', { nullable: true }) settings!: KindAndSettings['settings'];
  @Column('text') status!: SubscriptionStatus;
  @Column('text', { nullable: true }) reason!: string | null;
  @Column('timestamptz') since!: Date;
  @Column('timestamptz') createdAt!: Date;
  @Column('jsonb', { nullable: true }) health!: DeliveryHealth | null;
  @Column('timestamptz', { nullable: true, select: false }) healthAt?: Date | null;
  @Column('int') version!: number;

  /** A row lacks the options and settings that were added after its last change. */
  @AfterLoad()
  complete?(): void {
    this.options &&= s.withDefaults(optionFields, this.options);
    addMissingSettings(this as Partial<KindAndSettings>);
  }
}
