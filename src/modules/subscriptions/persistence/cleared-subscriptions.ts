import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import { DataSource, type EntityManager } from 'typeorm';

import type { Subscription } from '../domain/subscription.js';

type Cleared = Pick<Subscription, 'uid' | 'kind'>;

/** The deleted subscriptions of a tenant whose dead letters and positions may still exist. */
@Injectable()
export class ClearedSubscriptions {
  constructor(@InjectDataSource('subscriptions') private readonly dataSource: DataSource) {}

  async add(manager: EntityManager, tenantUid: string, { uid, kind }: Cleared): Promise<void> {
    await manager.query(`INSERT INTO cleared_subscriptions VALUES ($1, $2, $3)`, [
      tenantUid,
      uid,
      kind,
    ]);
  }

  async first(tenantUid: string): Promise<Cleared | undefined> {
    const [first] = await this.dataSource.query<Cleared[]>(
      `SELECT uid, kind FROM cleared_subscriptions WHERE tenant_uid = $1 LIMIT 1`,
      [tenantUid],
    );
    return first;
  }

  async remove(tenantUid: string, { uid }: Cleared): Promise<void> {
    await this.dataSource.query(
      `DELETE FROM cleared_subscriptions WHERE tenant_uid = $1 AND uid = $2`,
      [tenantUid, uid],
    );
  }
}
