import type { DataSource, EntityManager } from 'typeorm';

import { mayFail, type FailureRate } from '#kits/subscriptions/domain/failure-rate.js';
import {
  OF_KNOWN_SUBSCRIPTION,
  withSubscriptionsKept,
} from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import { lockKey, takeLock } from '#lib/database/advisory-lock.js';

async function ratesOf(manager: EntityManager, uids: readonly string[]) {
  const rows = await manager.query<{ uid: string; rate: FailureRate }[]>(
    `SELECT subscription_uid AS uid, rate FROM failure_rates WHERE subscription_uid = ANY ($1)`,
    [uids],
  );
  return new Map(rows.map(({ uid, rate }) => [uid, rate]));
}

/** Stores the `FailureRate` of each subscription that has one. */
export class FailureRateStore {
  constructor(private readonly dataSource: DataSource) {}

  /** Reads the stored rates of these subscriptions, keyed by uid. */
  find(uids: readonly string[]): Promise<ReadonlyMap<string, FailureRate>> {
    return ratesOf(this.dataSource.manager, uids);
  }

  /**
   * Updates the rates of these subscriptions, under a lock that admits one process at a time.
   * @param next returns a subscription's new rate, or undefined to delete it
   */
  async change(
    uids: readonly string[],
    next: (uid: string, stored: FailureRate | undefined) => FailureRate | undefined,
  ): Promise<void> {
    await withSubscriptionsKept(this.dataSource, async (manager) => {
      await takeLock(manager, lockKey.schema('millrace.failure-rates'));
      const stored = await ratesOf(manager, uids);
      const rates = uids.map((uid) => next(uid, stored.get(uid)));
      await manager.query(
        `WITH ended AS (DELETE FROM failure_rates WHERE subscription_uid = ANY ($4))
         INSERT INTO failure_rates SELECT * FROM unnest($1::uuid[], $2::json[], $3::timestamptz[])
           AS w (subscription_uid, rate, alarming_at)
         WHERE rate IS NOT NULL AND ${OF_KNOWN_SUBSCRIPTION}
         ON CONFLICT (subscription_uid) DO UPDATE
         SET rate = excluded.rate, alarming_at = excluded.alarming_at`,
        [
          uids,
          rates.map((rate) => (rate ? JSON.stringify(rate) : null)),
          rates.map((rate) => (rate && mayFail(rate) ? new Date(rate.lastFailure!.at) : null)),
          uids.filter((_, at) => rates[at] === undefined),
        ],
      );
    });
  }
}
