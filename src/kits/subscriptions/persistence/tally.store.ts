import type { DataSource } from 'typeorm';

import { columnsOf } from '#lib/database/columns-of.js';
import type { SpansByPartition } from '../domain/undelivered.js';
import { OF_KNOWN_SUBSCRIPTION, withSubscriptionsKept } from './deleted-subscriptions.js';

/** Names the tallies of a subscription in a topic. */
export interface TallyName {
  readonly uid: string;
  readonly topic: string;
  /** Stands for everything that decides which events count. Spans of another basis are void. */
  readonly basis: string;
}

/** The counted parts of a topic. */
export interface StoredTallies extends TallyName {
  /** The subscription's gaps `truncated`. After a further one, the offsets name other events. */
  readonly truncations: number;
  readonly spans: SpansByPartition;
}

/** Keeps what any process has counted in the log. Each version of a row is true, so the last wins. */
export class TallyStore {
  constructor(private readonly dataSource: DataSource) {}

  /** The valid spans for each name, in the same order. */
  async find(names: readonly TallyName[]): Promise<readonly StoredTallies[]> {
    if (names.length === 0) return [];
    return this.dataSource.query(
      `SELECT subscription_uid AS uid, topic, basis, truncations, coalesce(spans, '{}') AS spans
       FROM unnest($1::uuid[], $2::text[], $3::text[]) WITH ORDINALITY
         AS asked (subscription_uid, topic, basis, place)
       CROSS JOIN LATERAL (SELECT count(*)::int AS truncations FROM gaps g
         WHERE g.subscription_uid = asked.subscription_uid AND reason = 'truncated') AS cuts
       LEFT JOIN tallies USING (subscription_uid, topic, basis, truncations) ORDER BY place`,
      columnsOf(names, 'uid', 'topic', 'basis'),
    );
  }

  /** Replaces the spans, except those of deleted subscriptions. */
  async save(rows: readonly StoredTallies[]): Promise<void> {
    if (rows.length === 0) return;
    await withSubscriptionsKept(this.dataSource, async (manager) => {
      await manager.query(
        `INSERT INTO tallies (subscription_uid, topic, basis, truncations, spans)
       SELECT * FROM unnest($1::uuid[], $2::text[], $3::text[], $4::int[], $5::json[])
         AS w (subscription_uid, topic, basis, truncations, spans)
       WHERE ${OF_KNOWN_SUBSCRIPTION} ORDER BY 1, 2
       ON CONFLICT (subscription_uid, topic) DO UPDATE
       SET basis = excluded.basis, truncations = excluded.truncations, spans = excluded.spans`,
        [
          ...columnsOf(rows, 'uid', 'topic', 'basis', 'truncations'),
          rows.map(({ spans }) => JSON.stringify(spans)),
        ],
      );
    });
  }
}
