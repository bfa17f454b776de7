import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import { DataSource, type EntityManager } from 'typeorm';

import { columnsOf } from '#lib/database/columns-of.js';
import type { ActivityReport } from '#model/deliveries/attempt-report.js';
import { ReportListeners } from '../../attempts/persistence/report-listeners.js';

async function note(manager: EntityManager, reports: readonly ActivityReport[]): Promise<void> {
  const deliveries = reports.flatMap(({ at, subscriptions = [] }) =>
    subscriptions
      .filter(({ delivered }) => delivered > 0)
      .map(({ subscriptionUid }) => ({ subscriptionUid, at })),
  );
  if (deliveries.length === 0) return;
  await manager.query(
    `INSERT INTO last_deliveries AS l
     SELECT uid, max(at) FROM unnest($1::uuid[], $2::bigint[]) AS reported (uid, at) GROUP BY uid
     ON CONFLICT (subscription_uid) DO UPDATE SET at = greatest(l.at, excluded.at)`,
    columnsOf(deliveries, 'subscriptionUid', 'at'),
  );
}

/** When each subscription last delivered an event. Times are Unix milliseconds. */
@Injectable()
export class LastDeliveryStore {
  constructor(
    @InjectDataSource('activity') private readonly dataSource: DataSource,
    listeners: ReportListeners,
  ) {
    listeners.add(note);
  }

  /** The times by uid. A subscription that never delivered has none. */
  async find(uids: readonly string[]): Promise<ReadonlyMap<string, number>> {
    const rows = await this.dataSource.query<{ uid: string; at: number }[]>(
      `SELECT subscription_uid AS uid, at::float8 FROM last_deliveries
       WHERE subscription_uid = ANY ($1::uuid[])`,
      [uids],
    );
    return new Map(rows.map(({ uid, at }) => [uid, at]));
  }

  /**
   * Forgets deleted subscriptions.
   * @param before later rows stay, because `existing` may lack a new subscription
   */
  async prune(existing: readonly string[], before: number): Promise<void> {
    await this.dataSource.query(
      `DELETE FROM last_deliveries WHERE at < $2
         AND NOT EXISTS (SELECT FROM unnest($1::uuid[]) AS uid WHERE uid = subscription_uid)`,
      [existing, before],
    );
  }
}
