import type { DataSource, EntityManager } from 'typeorm';

import { columnsOf } from '#lib/database/columns-of.js';
import type { GapReason } from '#model/deliveries/delivery-shapes.js';
import type { Gap } from '#model/log/position.js';
import type { Assessment } from '../domain/assess-health.js';
import {
  keepSubscriptions,
  OF_KNOWN_SUBSCRIPTION,
  withSubscriptionsKept,
} from './deleted-subscriptions.js';
import { recordGaps } from './gaps.js';

/** The last assessment of a subscription. */
export interface StoredHealth {
  readonly uid: string;
  /** Rises by 1 with each change, from 1. */
  readonly version: number;
  readonly at: Date;
  readonly assessment: Assessment;
}

/** A new or grown gap that nobody has announced yet. */
export interface NewGap {
  readonly id: string;
  readonly uid: string;
  readonly topic: string;
  readonly reason: GapReason;
  readonly events: number;
}

/** A gap at a stored position. */
export interface UnreadGap {
  readonly subscriptionUid: string;
  readonly topic: string;
  readonly partition: number;
  readonly gap: Gap;
}

/** The health of a module's subscriptions, and the gaps that it has yet to show. */
export class HealthStore {
  constructor(private readonly dataSource: DataSource) {}

  /** Subscriptions about which there was never anything to report are missing. */
  async find(uids: readonly string[]): Promise<ReadonlyMap<string, StoredHealth>> {
    const rows = await this.dataSource.query<StoredHealth[]>(
      `SELECT subscription_uid AS uid, version, at, assessment FROM health
       WHERE subscription_uid = ANY ($1::uuid[])`,
      [uids],
    );
    return new Map(rows.map((row) => [row.uid, row]));
  }

  /** Call it after `find`: then `save` fails if another process has announced one of them. */
  newGaps(uids: readonly string[]): Promise<readonly NewGap[]> {
    return this.dataSource.query(
      `SELECT id, subscription_uid AS uid, topic, reason, events::float8 FROM new_gaps
       WHERE subscription_uid = ANY ($1::uuid[])`,
      [uids],
    );
  }

  /** Records those gaps that are not recorded yet. */
  async recordUnread(found: readonly UnreadGap[]): Promise<void> {
    if (found.length === 0) return;
    const flat = found.map(({ gap, ...owner }) => ({ ...owner, ...gap }));
    const missing = await this.dataSource.query<{ index: number }[]>(
      `SELECT number::int - 1 AS index
       FROM unnest($1::uuid[], $2::int[], $3::text[], $4::text[], $5::bigint[], $6::bigint[])
         WITH ORDINALITY AS w (uid, partition, topic_id, reason, from_offset, to_offset, number)
       WHERE NOT EXISTS (SELECT FROM gaps g
         WHERE g.subscription_uid = w.uid AND g.partition = w.partition AND g.topic_id = w.topic_id
           AND g.reason = w.reason AND g.from_offset <= w.from_offset AND g.to_offset >= w.to_offset)`,
      columnsOf(flat, 'subscriptionUid', 'partition', 'topicId', 'reason', 'from', 'to'),
    );
    if (missing.length === 0) return;
    await withSubscriptionsKept(this.dataSource, async (manager) => {
      const gaps = missing.map(({ index }) => ({ ...found[index]!, gaps: [found[index]!] }));
      await recordGaps(manager, gaps, true);
    });
  }

  /**
   * Stores each assessment that follows the stored version, and removes the gaps that it announces.
   * @returns the uids of these; another process has assessed the others first
   */
  async save(
    manager: EntityManager,
    changes: readonly (StoredHealth & { readonly gaps: readonly NewGap[] })[],
  ): Promise<ReadonlySet<string>> {
    await keepSubscriptions(manager);
    const rows = await manager.query<{ uid: string }[]>(
      `INSERT INTO health AS h
       SELECT * FROM unnest($1::uuid[], $2::int[], $3::timestamptz[], $4::json[])
         AS w (subscription_uid, version, at, assessment)
       WHERE ${OF_KNOWN_SUBSCRIPTION} ORDER BY subscription_uid
       ON CONFLICT (subscription_uid) DO UPDATE
       SET version = excluded.version, at = excluded.at, assessment = excluded.assessment
       WHERE h.version = excluded.version - 1
       RETURNING subscription_uid AS uid`,
      [
        ...columnsOf(changes, 'uid', 'version', 'at'),
        changes.map(({ assessment }) => JSON.stringify(assessment)),
      ],
    );
    const saved = new Set(rows.map(({ uid }) => uid));
    const announced = changes.flatMap(({ uid, gaps }) => (saved.has(uid) ? gaps : []));
    await manager.query(`DELETE FROM new_gaps WHERE id = ANY ($1::bigint[])`, [
      announced.map(({ id }) => id),
    ]);
    return saved;
  }
}
