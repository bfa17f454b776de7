import { Column, Entity, PrimaryColumn } from 'typeorm';

import type { SubscriptionKind } from '#model/subscriptions/subscription-state.js';

/** A row of `cleared_subscriptions`. */
@Entity({ name: 'cleared_subscriptions' })
export class ClearedEntity {
  @PrimaryColumn('uuid') tenantUid!: string;
  @PrimaryColumn('uuid') uid!: string;
  @Column('text') kind!: SubscriptionKind;
}
