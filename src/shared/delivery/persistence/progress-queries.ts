import type { DataSource } from 'typeorm';

import type { DeliveryProgress, PendingCounts } from '#kafka/contracts/delivery-shapes.js';

/** The stored progress of a partition, and of a subscription's lane in it. */
export interface StoredProgress {
  readonly partition: number;
  /** Kafka's id of the topic that the offsets belong to. */
  readonly topicId: string;
  readonly floor: number;
  /** Null: the subscription follows live. */
  readonly behind: DeliveryProgress['behind'];
}

/** The stored progress of subscriptions. */
export class ProgressQueries {
  constructor(private readonly dataSource: DataSource) {}

  /**
   * The partitions of the subscription's topic that have a floor and whose owner knows the
   * subscription. For a subscription that the owner does not know, the floor means nothing. A
   * requested seek counts as carried out.
   */
  async partitions(subscriptionUid: string, topic: string): Promise<readonly StoredProgress[]> {
    return this.dataSource.query<StoredProgress[]>(
      `SELECT f.partition, f.topic_id AS "topicId", f.floor::float8 AS floor,
         CASE WHEN s.number IS NOT NULL
           THEN json_build_object('fromOffset', s."offset", 'reason', 'seek')
           WHEN l.floods_from < coalesce(l.from_offset, f.floor)
           THEN json_build_object('fromOffset', l.floods_from, 'reason', coalesce(l.reason, 'full'))
           WHEN l.from_offset IS NOT NULL
           THEN json_build_object('fromOffset', l.from_offset, 'reason', l.reason) END AS behind
       FROM partition_floors f
         JOIN lanes l ON l.subscription_uid = $1 AND l.topic = f.topic AND l.partition = f.partition
         LEFT JOIN seeks s ON s.subscription_uid = $1 AND s.partition = f.partition
           AND s.topic_id = f.topic_id
       WHERE f.topic = $2 AND f.floor IS NOT NULL ORDER BY f.partition`,
      [subscriptionUid, topic],
    );
  }

  /** The numbers of a queue's running leases with rows, one for each partition, descending. */
  async leases(subscriptionUid: string, now: Date): Promise<readonly number[]> {
    const rows = await this.dataSource.query<{ count: number }[]>(
      `SELECT count(*)::int FROM pending_records
       WHERE subscription_uid = $1 AND state <> 'delayed' AND lease IS NOT NULL AND due > $2
       GROUP BY partition ORDER BY 1 DESC`,
      [subscriptionUid, now],
    );
    return rows.map(({ count }) => count);
  }

  /** The number of the subscription's rows by state. Redriven ones count as retrying. */
  async pending(subscriptionUid: string): Promise<PendingCounts> {
    const [counts] = await this.dataSource.query<[PendingCounts]>(
      `SELECT count(*) FILTER (WHERE state IN ('retry', 'redrive'))::int AS retrying,
         count(*) FILTER (WHERE state = 'parked')::int AS parked,
         count(*) FILTER (WHERE state = 'dead')::int AS "deadLetters"
       FROM pending_records WHERE subscription_uid = $1 AND state <> 'delayed'`,
      [subscriptionUid],
    );
    return counts;
  }
}
