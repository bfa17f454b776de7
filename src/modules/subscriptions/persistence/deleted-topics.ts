import { Injectable } from '@nestjs/common';
import type { EntityManager } from 'typeorm';
import { lockKey, takeLock } from '#common/database/advisory-lock.js';
import { TopicNotFound } from '#common/events/topic.errors.js';
import type { TopicName } from '../domain/webhook/webhook-topics.js';

/**
 * Remembers deleted topics. The creation of a subscription and the deletion of its topic take the
 * same lock, so the second one sees the first: no subscription stays active on a deleted topic.
 */
@Injectable()
export class DeletedTopics {
  /** Locks the topics until the transaction ends. @throws TopicNotFound if one was deleted */
  async lockExisting(manager: EntityManager, topics: readonly TopicName[]): Promise<void> {
    // The same order everywhere prevents deadlocks.
    for (const { topic, topicUid } of topics.toSorted((a, b) =>
      a.topicUid < b.topicUid ? -1 : 1,
    )) {
      await takeLock(manager, lockKey.name(topicUid));
      const rows = await manager.query<unknown[]>(
        `SELECT 1 FROM deleted_topics WHERE topic_uid = $1`,
        [topicUid],
      );
      if (rows.length > 0) throw new TopicNotFound(topic);
    }
  }

  /** Remembers the topic for a day, far longer than a creation takes. */
  async remember(manager: EntityManager, topicUid: string): Promise<void> {
    await takeLock(manager, lockKey.name(topicUid));
    await manager.query(`DELETE FROM deleted_topics WHERE deleted_at < now() - interval '1 day'`);
    await manager.query(
      `INSERT INTO deleted_topics (topic_uid) VALUES ($1) ON CONFLICT DO NOTHING`,
      [topicUid],
    );
  }
}
