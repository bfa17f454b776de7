import type { DataSource, EntityManager } from 'typeorm';

import {
  OF_KNOWN_SUBSCRIPTION,
  withSubscriptionsKept,
} from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import { lockKey, takeLock } from '#lib/database/advisory-lock.js';
import type { StoredStreak } from '../leasing/core/failure-streak.js';
import type { StreakStore } from '../leasing/runtime/share-breakers.js';

async function streaksOf(manager: EntityManager, uids: readonly string[]) {
  const rows = await manager.query<{ uid: string; streak: StoredStreak }[]>(
    `SELECT subscription_uid AS uid, streak FROM breakers WHERE subscription_uid = ANY ($1)`,
    [uids],
  );
  return new Map(rows.map(({ uid, streak }) => [uid, streak]));
}

/** Stores what all processes together know about the circuit breakers of queues. */
export class BreakerStore implements StreakStore {
  constructor(private readonly dataSource: DataSource) {}

  find(uids: readonly string[]): Promise<ReadonlyMap<string, StoredStreak>> {
    return streaksOf(this.dataSource.manager, uids);
  }

  async change(...[uids, next]: Parameters<StreakStore['change']>): Promise<void> {
    await withSubscriptionsKept(this.dataSource, async (manager) => {
      await takeLock(manager, lockKey.schema('millrace.breakers'));
      const stored = await streaksOf(manager, uids);
      const streaks = uids.map((uid) => next(uid, stored.get(uid)));
      await manager.query(
        `INSERT INTO breakers SELECT * FROM unnest($1::uuid[], $2::json[], $3::timestamptz[], $4::json[])
           AS w (subscription_uid, streak, failing_since, error)
         WHERE streak IS NOT NULL AND ${OF_KNOWN_SUBSCRIPTION}
         ON CONFLICT (subscription_uid) DO UPDATE
         SET streak = excluded.streak, failing_since = excluded.failing_since, error = excluded.error`,
        [
          uids,
          streaks.map((each) => (each ? JSON.stringify(each) : null)),
          streaks.map((each) => (each?.outage ? new Date(each.outage.since) : null)),
          streaks.map((each) => (each?.outage ? JSON.stringify(each.lastFailure!.error) : null)),
        ],
      );
    });
  }
}
