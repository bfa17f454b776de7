import type { DataSource } from 'typeorm';

import {
  deleteRows,
  withSubscriptionsKept,
} from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import { stepOperations } from '#kits/subscriptions/persistence/operations.js';
import { ROWS_PER_STATEMENT } from '#lib/collections/chunks-of.js';
import { LOWEST_UID } from '#lib/database/all-rows.js';
import { IS_LOADED } from '../core/stored-states.js';
import { removePending } from './delayed.store.js';
import { removeEarlyEnds } from './early-ends.js';
import { ALL_LANES, PASSED, WITH_POSITIONS } from './lane-positions.js';
import { laneTables } from './lane-tables.js';
import { filter, topicIdOf } from './plans.js';
import { failedStep } from './seeks.js';

const REMOVED_AT_ONCE = 5_000;

/** The numbers of rows that are left of a subscription that no longer exists. */
export interface OrphanedRows {
  readonly uid: string;
  readonly deadLetters: number;
  readonly otherPending: number;
  readonly lanes: number;
  readonly gaps: number;
  readonly operations: number;
}

/** Deletes rows of settled events, of unused partitions and of deleted subscriptions. */
export class RowSweep {
  constructor(private readonly dataSource: DataSource) {}

  /**
   * Deletes `done` rows, which only mark an event as settled, once that event will not be read
   * again. Each transaction deletes a limited number.
   */
  async sweepDone(): Promise<void> {
    let removed = REMOVED_AT_ONCE;
    while (removed === REMOVED_AT_ONCE) removed = await this.sweepSome();
  }

  /**
   * Deletes the floors of partitions that no subscription has used for a day, such as those of
   * deleted topics. The next owner of such a partition starts as if it were the first, so the owner
   * epoch starts over. That is safe, because no former owner still writes after a whole day.
   */
  async sweepFloors(): Promise<void> {
    await this.dataSource.query(
      `DELETE FROM partition_floors f
       WHERE f.updated_at < now() - interval '1 day'
         AND NOT EXISTS (SELECT 1 FROM covered_lanes c WHERE c.topic = f.topic)
         AND NOT EXISTS (
           SELECT 1 FROM lanes l WHERE l.topic = f.topic AND l.partition = f.partition)
         AND NOT EXISTS (
           SELECT 1 FROM pending_records e WHERE e.topic = f.topic AND e.partition = f.partition)`,
    );
  }

  /**
   * Fails seeks whose topic has since been recreated, because their offsets mean nothing any more.
   */
  async sweepSeeks(): Promise<void> {
    await withSubscriptionsKept(this.dataSource, async (manager) => {
      const [swept] = await manager.query<[{ ids: string[] }[], number]>(
        `DELETE FROM seeks s
         WHERE s.topic_id <> ${topicIdOf('s')} AND s.requested_at < now() - interval '10 minutes'
         RETURNING s.operation_ids AS ids`,
      );
      await stepOperations(manager, swept.flatMap(({ ids }) => ids).map(failedStep));
    });
  }

  /**
   * Deletes the stored lists of rows of operations that did not start within an hour, such as dry
   * runs of a manual retry that nobody confirmed. By then, it is too late to confirm them.
   */
  async sweepCounts(): Promise<void> {
    await this.dataSource.query(
      `DELETE FROM operation_parts WHERE state <> 'started' AND counted_at < now() - interval '1 hour'`,
    );
  }

  /**
   * Finds rows of subscriptions that do not exist, for example after a backup was restored. It
   * deletes nothing, because the caller may not know all subscriptions yet.
   * @param knownUids all subscriptions that exist
   */
  async findOrphans(knownUids: readonly string[]): Promise<readonly OrphanedRows[]> {
    const known = new Set(knownUids);
    const orphans: OrphanedRows[] = [];
    let page = await this.uidsAfter(LOWEST_UID);
    for (; page.length > 0; page = await this.uidsAfter(page.at(-1)!))
      for (const uid of page) if (!known.has(uid)) orphans.push(...(await this.countRows(uid)));
    return orphans;
  }

  /**
   * The next page of subscriptions that have rows. The query skips through the indexes from one
   * subscription to the next, instead of reading all their rows.
   */
  private async uidsAfter(uid: string): Promise<readonly string[]> {
    const next = ['lanes', 'covered_lanes', 'pending_records', 'gaps', 'operations'].map(
      (table) => `(SELECT subscription_uid FROM ${table} WHERE subscription_uid > found.uid
        ORDER BY subscription_uid LIMIT 1)`,
    );
    const rows = await this.dataSource.query<{ uid: string }[]>(
      `WITH RECURSIVE found (uid) AS (
         SELECT $1::uuid UNION ALL SELECT least(${next.join()}) FROM found WHERE uid IS NOT NULL)
       SELECT uid FROM found WHERE uid > $1 LIMIT $2`,
      [uid, ROWS_PER_STATEMENT],
    );
    return rows.map((row) => row.uid);
  }

  private countRows(uid: string): Promise<readonly OrphanedRows[]> {
    const count = (kind: string, name: string): string =>
      `(count(*) FILTER (WHERE kind = '${kind}'))::int AS "${name}"`;
    return this.dataSource.query<OrphanedRows[]>(
      `SELECT uid, ${count('dead', 'deadLetters')}, ${count('pending', 'otherPending')},
         ${count('lane', 'lanes')}, ${count('gap', 'gaps')}, ${count('operation', 'operations')}
       FROM (
         SELECT subscription_uid AS uid, 'lane' AS kind FROM ${ALL_LANES} l
         UNION ALL
         SELECT subscription_uid, CASE state WHEN 'dead' THEN 'dead' ELSE 'pending' END
         FROM pending_records
         UNION ALL SELECT subscription_uid, 'gap' FROM gaps
         UNION ALL SELECT subscription_uid, 'operation' FROM operations
       ) AS stored
       WHERE uid = $1 GROUP BY uid`,
      [uid],
    );
  }

  /** Deletes all rows of a subscription that no longer exists, as found by `findOrphans`. */
  async removeRows(uid: string): Promise<void> {
    while (await removePending(this.dataSource.manager, uid));
    while (await removeEarlyEnds(this.dataSource.manager, uid));
    await this.dataSource.transaction((manager) => deleteRows(manager, laneTables, uid));
  }

  private async sweepSome(): Promise<number> {
    const [, removed] = await this.dataSource.query<[unknown[], number]>(
      `DELETE FROM pending_records WHERE id IN (
         SELECT e.id FROM ${WITH_POSITIONS}
         WHERE ${IS_LOADED} AND ${filter(`state = 'done'`)} AND ${PASSED}
         LIMIT $1 FOR UPDATE OF e SKIP LOCKED)`,
      [REMOVED_AT_ONCE],
    );
    return removed;
  }
}
