import type { DataSource } from 'typeorm';

import type { PendingCounts } from '#model/deliveries/delivery-shapes.js';
import type { DeliveryStats } from '#model/deliveries/delivery-stats.js';
import { IS_SENDING, stateIn, WAITS_IN_MEMORY } from '../core/stored-states.js';
import { countOf } from './pending-totals.js';

/** Counts the pending records of subscriptions. */
export class ProgressQueries {
  constructor(private readonly dataSource: DataSource) {}

  /** The numbers of a queue's running leases with rows, one for each partition, descending. */
  async leases(subscriptionUid: string, now: Date): Promise<readonly number[]> {
    const rows = await this.dataSource.query<{ count: number }[]>(
      `SELECT count(*)::int FROM pending_records
       WHERE subscription_uid = $1 AND ${WAITS_IN_MEMORY} AND lease IS NOT NULL AND due > $2
       GROUP BY partition ORDER BY 1 DESC`,
      [subscriptionUid, now],
    );
    return rows.map(({ count }) => count);
  }

  /**
   * By partition: the lowest offset that has a row and has not ended. And whether a seek waits.
   * Events that somebody has asked for again do not count, because they may be of any age.
   * `requested` is their number.
   */
  async lowestPending(subscriptionUid: string, topicId: string) {
    const [found] = await this.dataSource.query<
      [{ offsets: Readonly<Record<string, number>> | null; isSeeking: boolean; requested: number }]
    >(
      `SELECT json_object_agg(partition, lowest) AS offsets,
         EXISTS (SELECT FROM seeks WHERE subscription_uid = $1) AS "isSeeking",
         (SELECT count(*)::int FROM pending_records WHERE subscription_uid = $1
           AND state NOT IN ('done', 'dead') AND operation_id IS NOT NULL) AS requested
       FROM (SELECT partition, min("offset") AS lowest FROM pending_records
         WHERE subscription_uid = $1 AND topic_id = $2 AND state NOT IN ('done', 'dead')
           AND operation_id IS NULL
         GROUP BY partition) AS pending`,
      [subscriptionUid, topicId],
    );
    return found;
  }

  /** The rows of a webhook that are in three public states. The others are `waiting` or `dead`. */
  async states(subscriptionUid: string) {
    const [counts] = await this.dataSource.query<
      [Pick<DeliveryStats, 'running' | 'retrying' | 'delayed'>]
    >(
      `SELECT count(*) FILTER (WHERE shown = 'running')::int AS running,
         count(*) FILTER (WHERE shown = 'delayed')::int AS delayed,
         count(*) FILTER (WHERE shown = 'retrying')::int
           + (SELECT ${countOf('retry')} FROM pending_counts WHERE subscription_uid = $1) AS retrying
       FROM (SELECT CASE WHEN ${IS_SENDING} THEN 'running' WHEN state <> 'retry' THEN 'waiting'
           WHEN attempts > 0 OR waits_since IS NOT NULL THEN 'retrying'
           WHEN burst IS NOT NULL AND due > now() THEN 'delayed' END AS shown
         FROM pending_records e WHERE subscription_uid = $1 AND ${WAITS_IN_MEMORY}) AS loaded`,
      [subscriptionUid],
    );
    return counts;
  }

  /** The number of the subscription's rows by state. Redriven ones count as retrying. */
  async pending(subscriptionUid: string): Promise<PendingCounts> {
    const [counts] = await this.dataSource.query<[PendingCounts]>(
      `SELECT loaded.retrying + stored.retrying AS retrying, loaded.parked + stored.parked AS parked,
         "deadLetters"
       FROM (SELECT count(*) FILTER (WHERE ${stateIn('retrying')})::int AS retrying,
           count(*) FILTER (WHERE state = 'parked')::int AS parked
         FROM pending_records WHERE subscription_uid = $1 AND ${WAITS_IN_MEMORY}) AS loaded,
         (SELECT ${countOf('retry', 'redriven')} AS retrying, ${countOf('parked', 'delayed')} AS parked,
           ${countOf('dead')} AS "deadLetters"
         FROM pending_counts WHERE subscription_uid = $1) AS stored`,
      [subscriptionUid],
    );
    return counts;
  }
}
