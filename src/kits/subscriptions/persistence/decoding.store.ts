import { randomUUID } from 'node:crypto';
import type { DataSource } from 'typeorm';

import type { Undecodable } from '#kafka/contracts/delivery-requests.js';
import { columnsOf } from '#lib/database/columns-of.js';
import { isRecent } from '#lib/database/deadlines.js';
import type { BacklogFacts } from '../domain/backlog.js';
import { OF_KNOWN_SUBSCRIPTION, withSubscriptionsKept } from './deleted-subscriptions.js';

/** A wait that its process does not renew has ended. A restarted process takes over in this time. */
const GOES_ON = isRecent('seen_at', 30);

/** Records that could not be decoded: the delivered ones, and those that the filter has skipped. */
export type UndecodableCounts = Readonly<Record<'events' | 'skipped', number>>;

type DecodingFacts = Pick<BacklogFacts, 'uid' | 'registryWaitSince' | 'skippedAt' | 'unshapedAt'>;

/** Stores what decoding does to subscriptions, so that every process can report it. */
export class DecodingStore {
  private readonly process = randomUUID();

  constructor(private readonly dataSource: DataSource) {}

  /**
   * Replaces the waits of this process, and adds to the counts.
   * @param waits since when each subscription waits for the registry, by uid
   * @param undecodable further events, by uid
   * @param unshaped the uids of subscriptions that have just failed to shape an event
   */
  async put(
    waits: ReadonlyMap<string, Date>,
    undecodable: ReadonlyMap<string, UndecodableCounts>,
    unshaped: readonly string[],
  ): Promise<void> {
    const uids = [...new Set([...undecodable.keys(), ...unshaped])];
    const counts = uids.map((uid) => undecodable.get(uid) ?? { events: 0, skipped: 0 });
    await withSubscriptionsKept(this.dataSource, async (manager) => {
      await manager.query(
        `DELETE FROM registry_waits WHERE (subscription_uid, process) IN (
           SELECT subscription_uid, process FROM registry_waits
           WHERE process = $1 OR NOT ${GOES_ON} FOR UPDATE SKIP LOCKED)`,
        [this.process],
      );
      await manager.query(
        `INSERT INTO registry_waits (subscription_uid, since, process)
         SELECT *, $3::uuid FROM unnest($1::uuid[], $2::timestamptz[]) AS w (subscription_uid, since)
         WHERE ${OF_KNOWN_SUBSCRIPTION} ON CONFLICT DO NOTHING`,
        [[...waits.keys()], [...waits.values()], this.process],
      );
      await manager.query(
        `INSERT INTO undecodable AS u (subscription_uid, events, skipped, skipped_at, unshaped_at)
         SELECT *, CASE WHEN skipped > 0 THEN now() END,
           CASE WHEN subscription_uid = ANY ($4::uuid[]) THEN now() END
         FROM unnest($1::uuid[], $2::bigint[], $3::bigint[]) AS w (subscription_uid, events, skipped)
         WHERE ${OF_KNOWN_SUBSCRIPTION} ORDER BY subscription_uid
         ON CONFLICT (subscription_uid) DO UPDATE
         SET events = u.events + excluded.events, skipped = u.skipped + excluded.skipped,
           last_at = CASE WHEN excluded.events + excluded.skipped > 0
             THEN excluded.last_at ELSE u.last_at END,
           unshaped_at = coalesce(excluded.unshaped_at, u.unshaped_at),
           skipped_at = coalesce(excluded.skipped_at, u.skipped_at)`,
        [uids, ...columnsOf(counts, 'events', 'skipped'), unshaped],
      );
    });
  }

  /** Returns the facts for the health check, by uid. Subscriptions without a problem may be missing. */
  async facts(uids: readonly string[]): Promise<ReadonlyMap<string, DecodingFacts>> {
    if (uids.length === 0) return new Map();
    const rows = await this.dataSource.query<DecodingFacts[]>(
      `SELECT uid, min(since) AS "registryWaitSince", max(skipped_at) AS "skippedAt",
         max(unshaped_at) AS "unshapedAt"
       FROM (SELECT subscription_uid, since, NULL, NULL FROM registry_waits WHERE ${GOES_ON}
         UNION ALL SELECT subscription_uid, NULL, skipped_at, unshaped_at FROM undecodable
       ) AS problems (uid, since, skipped_at, unshaped_at)
       WHERE uid = ANY ($1::uuid[]) GROUP BY uid`,
      [uids],
    );
    return new Map(rows.map((row) => [row.uid, row]));
  }

  /** Undefined: the subscription has met no undecodable record. */
  async undecodable(uid: string): Promise<Undecodable | undefined> {
    const [row] = await this.dataSource.query<(UndecodableCounts & { lastAt: Date })[]>(
      `SELECT events::float8, skipped::float8, last_at AS "lastAt"
       FROM undecodable WHERE subscription_uid = $1 AND events + skipped > 0`,
      [uid],
    );
    return row && { ...row, lastAt: row.lastAt.toISOString() };
  }
}
