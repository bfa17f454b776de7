import { Column, Entity, PrimaryColumn } from 'typeorm';

import { asNumber } from '#lib/database/entities.js';
import type { EndpointHealth } from '#model/deliveries/delivery-shapes.js';

/** A row of `subscriptions`: the state that the partitions of a subscription share. */
@Entity({ name: 'subscriptions' })
export class SubscriptionEntity {
  @PrimaryColumn('uuid') subscriptionUid!: string;
  @Column('bigint', { transformer: asNumber }) files!: number;
  @Column('bigint', { transformer: asNumber }) events!: number;
  @Column('bigint', { name: 'bytes', transformer: asNumber }) sizeBytes!: number;
  /** Unix milliseconds. With 0, no hour is complete. */
  @Column('bigint', { transformer: asNumber }) completeBefore!: number;
  @Column('boolean', { nullable: true }) conditionalWrites!: boolean | null;
  @Column('json', { nullable: true }) health!: EndpointHealth | null;
}

/** A row of `files`. */
@Entity({ name: 'files' })
export class FileEntity {
  @PrimaryColumn('uuid') subscriptionUid!: string;
  @PrimaryColumn('bigint', { transformer: asNumber }) id!: number;
  @Column('text') url!: string;
  @Column('int') partition!: number;
  @Column('bigint', { transformer: asNumber }) fromOffset!: number;
  @Column('bigint', { transformer: asNumber }) toOffset!: number;
  @Column('bigint', { transformer: asNumber }) events!: number;
  @Column('bigint', { name: 'bytes', transformer: asNumber }) sizeBytes!: number;
  @Column('timestamptz') writtenAt!: Date;
}
