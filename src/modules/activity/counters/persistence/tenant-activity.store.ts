import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import { DataSource, type EntityManager } from 'typeorm';

import type { TenantActivity } from '#kafka/contracts/tenants.contracts.js';
import { TenantDirectory } from '#kits/auth/tenant-directory.js';
import { columnsOf } from '#lib/database/columns-of.js';
import type { ActivityReport } from '#model/deliveries/attempt-report.js';
import { ReportListeners } from '../../attempts/persistence/report-listeners.js';

const NOTE = `
  INSERT INTO tenant_activity AS t
  SELECT uid, to_timestamp(max(published) / 1000), to_timestamp(max(delivered) / 1000)
  FROM unnest($1::uuid[], $2::float8[], $3::float8[]) AS signs (uid, published, delivered)
  GROUP BY uid
  ON CONFLICT (uid) DO UPDATE SET published_at = greatest(t.published_at, excluded.published_at),
    delivered_at = greatest(t.delivered_at, excluded.delivered_at)`;

const FIND = `
  SELECT published_at AS published, delivered_at AS delivered
  FROM unnest($1::uuid[]) WITH ORDINALITY AS asked (uid, place)
  LEFT JOIN tenant_activity USING (uid) ORDER BY place`;

/** When each registered tenant was last active. Publishers choose the other names, without limit. */
@Injectable()
export class TenantActivityStore {
  constructor(
    @InjectDataSource('activity') private readonly dataSource: DataSource,
    private readonly tenants: TenantDirectory,
    listeners: ReportListeners,
  ) {
    listeners.add((manager, reports) => this.saveLastActivity(manager, reports));
  }

  /** The activity of each tenant, in the order of the uids. */
  async find(uids: readonly string[]): Promise<readonly TenantActivity[]> {
    type Row = Record<'published' | 'delivered', Date | null>;
    const rows = await this.dataSource.query<Row[]>(FIND, [uids]);
    return rows.map(({ published, delivered }) => ({
      lastPublishedAt: published?.toISOString() ?? null,
      lastDeliveredAt: delivered?.toISOString() ?? null,
    }));
  }

  /** Stores when each active tenant last published an event, and when it last received one. */
  private async saveLastActivity(
    manager: EntityManager,
    reports: readonly ActivityReport[],
  ): Promise<void> {
    const signs: { uid: string; published: number | null; delivered: number | null }[] = [];
    const add = (tenant: string | null, published: number | null, delivered: number | null) => {
      const known = this.tenants.get(tenant);
      if (known?.status === 'active') signs.push({ uid: known.uid, published, delivered });
    };
    for (const { at, published = [], subscriptions = [] } of reports) {
      for (const { tenant } of published) add(tenant, at, null);
      for (const { tenant, delivered } of subscriptions) if (delivered > 0) add(tenant, null, at);
    }
    if (signs.length > 0)
      await manager.query(NOTE, columnsOf(signs, 'uid', 'published', 'delivered'));
  }
}
