import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import { DataSource } from 'typeorm';

import { columnsOf } from '#lib/database/columns-of.js';
import { expendable } from '#lib/database/failover/writes.js';
import { MINUTE_MS } from '#lib/time/units.js';
import type { SubscriptionKind } from '#model/subscriptions/subscription-state.js';
import type { Increments } from '../domain/counts.js';
import type { TopicEnds } from '../domain/topic-growth.js';
import { addCounts } from './add-counts.js';

/** The ends of topics at one time. */
export interface TopicSample {
  /** Rises by 1 with each stored sample. */
  readonly number: number;
  /** Unix milliseconds. */
  readonly at: number;
  readonly topics: readonly TopicEnds[];
}

/** Samples of topics and of backlog. If several processes take the same sample, the first one counts. */
@Injectable()
export class SampleStore {
  constructor(@InjectDataSource('activity') private readonly dataSource: DataSource) {}

  /**
   * The newest stored sample, with all topics. One without a change is not stored. But each sample of
   * backlog follows an attempt at one, so `triedAt` shows the last attempt, in Unix milliseconds.
   */
  async lastOfTopics(): Promise<TopicSample & { readonly triedAt: number }> {
    const [sample] = await this.dataSource.query<[TopicSample & { triedAt: number }]>(
      `SELECT number::float8, at::float8,
         (SELECT coalesce(max(minute), 0) FROM lag_samples) * $1::float8 AS "triedAt", (
         SELECT coalesce(json_agg(t), '[]')
         FROM (SELECT uid, topic_id AS "topicId", ends FROM topic_ends) AS t) AS topics
       FROM topic_sample`,
      [MINUTE_MS],
    );
    return sample;
  }

  /** Stores the topics that have changed, and their events. @param deleted uids to forget */
  async saveTopics(
    { number, at, topics }: TopicSample,
    deleted: readonly string[],
    events: Increments,
  ): Promise<void> {
    if (topics.length === 0 && deleted.length === 0) return;
    await this.dataSource.transaction(async (manager) => {
      const [, won] = await manager.query<[unknown, number]>(
        `UPDATE topic_sample SET number = $1, at = $2 WHERE number + 1 = $1`,
        [number, at],
      );
      if (won === 0) return;
      await manager.query(
        `WITH forgotten AS (DELETE FROM topic_ends WHERE uid = ANY ($4::uuid[]))
         INSERT INTO topic_ends SELECT * FROM unnest($1::uuid[], $2::text[], $3::json[])
         ON CONFLICT (uid) DO UPDATE SET topic_id = excluded.topic_id, ends = excluded.ends`,
        [
          ...columnsOf(topics, 'uid', 'topicId'),
          topics.map(({ ends }) => JSON.stringify(ends)),
          deleted,
        ],
      );
      await addCounts(manager, events);
    });
  }

  /** The minutes that have a sample of backlog, each with the kinds that it lacks. */
  async backlogMinutes(
    fromMinute: number,
  ): Promise<ReadonlyMap<number, readonly SubscriptionKind[]>> {
    const rows = await this.dataSource.query<{ minute: number; unavailable: SubscriptionKind[] }[]>(
      `SELECT minute, unavailable FROM lag_samples WHERE minute >= $1`,
      [fromMinute],
    );
    return new Map(rows.map(({ minute, unavailable }) => [minute, unavailable]));
  }

  /** Stores the backlog of a minute. */
  async saveBacklog(
    minute: number,
    unavailable: readonly SubscriptionKind[],
    backlog: Increments,
  ): Promise<void> {
    await this.dataSource.transaction(async (manager) => {
      const won = await manager.query<unknown[]>(
        expendable(
          `INSERT INTO lag_samples VALUES ($1, $2) ON CONFLICT DO NOTHING RETURNING minute`,
        ),
        [minute, unavailable],
      );
      if (won.length > 0) await addCounts(manager, backlog);
    });
  }
}
