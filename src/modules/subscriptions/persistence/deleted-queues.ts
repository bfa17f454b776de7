import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import { DataSource, type EntityManager } from 'typeorm';

import type { QueuePosition } from '#model/subscriptions/positions.js';
import type { Subscription } from '../domain/subscription.js';

type QueueName = Pick<Subscription, 'id' | 'topicUid' | 'tenant'>;

/** Where deleted queues have stopped, for as long as their topics exist. */
@Injectable()
export class DeletedQueues {
  constructor(@InjectDataSource('subscriptions') private readonly dataSource: DataSource) {}

  /** @param position null: it is not known */
  async remember(
    manager: EntityManager,
    { topicUid, id, tenant }: QueueName,
    position: QueuePosition | null,
  ): Promise<void> {
    await manager.query(
      `INSERT INTO deleted_queues VALUES ($1, $2, $3, $4)
       ON CONFLICT (topic_uid, id) DO UPDATE SET position = excluded.position, tenant = excluded.tenant`,
      [topicUid, id, position, tenant],
    );
  }

  /** @returns undefined if the topic had no such queue; null if its position is not known for this tenant */
  async find({ topicUid, id, tenant }: QueueName): Promise<QueuePosition | null | undefined> {
    const [row] = await this.dataSource.query<{ position: QueuePosition | null }[]>(
      `SELECT CASE WHEN tenant IS NOT DISTINCT FROM $3 THEN position END AS position
       FROM deleted_queues WHERE topic_uid = $1 AND id = $2`,
      [topicUid, id, tenant],
    );
    return row?.position;
  }

  async forgetTopic(manager: EntityManager, topicUid: string): Promise<void> {
    await manager.query('DELETE FROM deleted_queues WHERE topic_uid = $1', [topicUid]);
  }
}
