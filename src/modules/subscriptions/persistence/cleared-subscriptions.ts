import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import { DataSource, type EntityManager } from 'typeorm';

import type { Subscription } from '../domain/subscription.js';
import { ClearedEntity } from './cleared-subscription.entity.js';

type Cleared = Pick<Subscription, 'uid' | 'kind'>;

/** The deleted subscriptions of a tenant whose dead letters and positions may still exist. */
@Injectable()
export class ClearedSubscriptions {
  constructor(@InjectDataSource('subscriptions') private readonly dataSource: DataSource) {}

  async add(manager: EntityManager, tenantUid: string, { uid, kind }: Cleared): Promise<void> {
    await manager.insert(ClearedEntity, { tenantUid, uid, kind });
  }

  async first(tenantUid: string): Promise<Cleared | undefined> {
    return (await this.dataSource.manager.findOneBy(ClearedEntity, { tenantUid })) ?? undefined;
  }

  async remove(tenantUid: string, { uid }: Cleared): Promise<void> {
    await this.dataSource.manager.delete(ClearedEntity, { tenantUid, uid });
  }
}
