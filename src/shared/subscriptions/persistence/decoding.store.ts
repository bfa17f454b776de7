import { randomUUID } from 'node:crypto';
import type { DataSource } from 'typeorm';

import { isRecent } from '#common/database/deadlines.js';
import type { Undecodable } from '#kafka/contracts/delivery-requests.js';
import { keepSubscriptions, OF_KNOWN_SUBSCRIPTION } from './deleted-subscriptions.js';

/** A wait that its process does not renew has ended. A restarted process takes over in this time. */
const GOES_ON = isRecent('seen_at', 30);

/** Stores what decoding does to subscriptions, so that every process can report it. */
export class DecodingStore {
  private readonly process = randomUUID();

  constructor(private readonly dataSource: DataSource) {}

  /**
   * Replaces the waits of this process, and adds to the counts.
   * @param waits since when each subscription waits for the registry, by uid
   * @param undecodable further events, by uid
   */
  async put(
    waits: ReadonlyMap<string, Date>,
    undecodable: ReadonlyMap<string, number>,
  ): Promise<void> {
    await this.dataSource.transaction(async (manager) => {
      await keepSubscriptions(manager);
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
        `INSERT INTO undecodable AS u (subscription_uid, events)
         SELECT * FROM unnest($1::uuid[], $2::bigint[]) AS w (subscription_uid, events)
         WHERE ${OF_KNOWN_SUBSCRIPTION} ORDER BY subscription_uid
         ON CONFLICT (subscription_uid) DO UPDATE
         SET events = u.events + excluded.events, last_at = excluded.last_at`,
        [[...undecodable.keys()], [...undecodable.values()]],
      );
    });
  }

  /** Since when subscriptions wait for the registry in any process. The others are missing. */
  async waits(uids: readonly string[]): Promise<ReadonlyMap<string, Date>> {
    if (uids.length === 0) return new Map();
    const rows = await this.dataSource.query<{ uid: string; since: Date }[]>(
      `SELECT subscription_uid AS uid, min(since) AS since FROM registry_waits
       WHERE subscription_uid = ANY ($1::uuid[]) AND ${GOES_ON} GROUP BY 1`,
      [uids],
    );
    return new Map(rows.map(({ uid, since }) => [uid, since]));
  }

  /** Undefined: the subscription got no undecodable record. */
  async undecodable(uid: string): Promise<Undecodable | undefined> {
    const [row] = await this.dataSource.query<{ events: number; at: Date }[]>(
      `SELECT events::float8, last_at AS at FROM undecodable WHERE subscription_uid = $1`,
      [uid],
    );
    return row && { events: row.events, lastAt: row.at.toISOString() };
  }
}
