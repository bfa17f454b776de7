import type { DataSource, EntityManager } from 'typeorm';

import { keepSubscriptions } from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import { isRecent } from '#lib/database/deadlines.js';
import { mayHaveRows } from '#lib/database/row-probe.js';
import type { DeadLettersAdded } from '#model/deliveries/backlog.js';

const IS_OLD = `NOT ${isRecent('a.at', 60)}`;

const DUE = `SELECT DISTINCT subscription_uid
  FROM new_dead_letters LEFT JOIN dead_letter_announcements a USING (subscription_uid)
  WHERE a.at IS NULL OR ${IS_OLD} ORDER BY subscription_uid LIMIT 1000`;

/**
 * Extends a statement that writes pending records, so that it also counts its new dead letters in
 * `new_dead_letters`, from where a domain event later announces them. A row that was dead before
 * keeps its `dead_at`, so a repeated checkpoint counts nothing. The statement only appends, and
 * waits for no further lock.
 */
export const notingDeadLetters = (write: string): string => `
  WITH written AS (${write} RETURNING subscription_uid, dead_at)
  INSERT INTO new_dead_letters (subscription_uid, count, at)
  SELECT subscription_uid, count(*), max(dead_at) FROM written
  WHERE dead_at >= date_trunc('milliseconds', statement_timestamp()) GROUP BY subscription_uid`;

/** Dead letters that no domain event has announced yet. */
export class NewDeadLetters {
  constructor(private readonly dataSource: DataSource) {}

  /**
   * Whether any subscription has new dead letters that may be announced now. This cheap check saves
   * the frequent poll from opening a transaction for `take`.
   */
  async areDue(): Promise<boolean> {
    if (!(await mayHaveRows(this.dataSource, 'new_dead_letters'))) return false;
    return (await this.dataSource.query<unknown[]>(DUE)).length > 0;
  }

  /**
   * Removes and returns the numbers of new dead letters, for the subscriptions that had no
   * announcement in the last minute. The caller must publish the announcements in the same
   * transaction, or they are lost.
   */
  async take(manager: EntityManager): Promise<readonly DeadLettersAdded[]> {
    await keepSubscriptions(manager);
    const rows = await manager.query<{ subscriptionUid: string; count: number; at: Date }[]>(
      `WITH announced AS (
         INSERT INTO dead_letter_announcements AS a SELECT subscription_uid, now() FROM (${DUE}) due
         ON CONFLICT (subscription_uid) DO UPDATE SET at = excluded.at WHERE ${IS_OLD}
         RETURNING subscription_uid),
       taken AS (
         DELETE FROM new_dead_letters WHERE subscription_uid IN (TABLE announced) RETURNING *)
       SELECT subscription_uid AS "subscriptionUid", sum(count)::int AS count, max(at) AS at
       FROM taken GROUP BY subscription_uid`,
    );
    return rows.map((row) => ({ ...row, at: row.at.toISOString() }));
  }
}
