import { Injectable } from '@nestjs/common';
import type { EntityManager } from 'typeorm';
import { lockKey, takeLock } from '#common/database/advisory-lock.js';

/**
 * Remembers deleted topics. The creation of a subscription and the deletion of its topic take the
 * same lock, so the second one sees the first: no subscription stays active on a deleted topic.
 */
@Injectable()
export class DeletedTopics {
  /** Locks the topic until the transaction ends. @returns whether it was deleted */
  async lockAndAsk(manager: EntityManager, topicUid: string): Promise<boolean> {
    await takeLock(manager, lockKey.name(topicUid));
    const rows = await manager.query<unknown[]>(
      `SELECT 1 FROM deleted_topics WHERE topic_uid = $1`,
      [topicUid],
    );
    return rows.length > 0;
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
