import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import { DataSource, type EntityManager } from 'typeorm';
import { lockKey, shareLocks, takeLock } from '#lib/database/advisory-lock.js';
import { TopicNotFound } from '#model/events/topic.errors.js';
import type { TopicName } from '../domain/webhook/webhook-topics.js';

/**
 * Remembers deleted topics. The creation of a subscription and the deletion of its topic take the
 * same lock, so the second one sees the first: no subscription stays active on a deleted topic.
 * Creations share that lock, so they do not wait for each other.
 */
@Injectable()
export class DeletedTopics {
  constructor(@InjectDataSource('subscriptions') private readonly dataSource: DataSource) {}

  /** Locks the topics until the transaction ends. @throws TopicNotFound if one was deleted */
  async lockExisting(manager: EntityManager, topics: readonly TopicName[]): Promise<void> {
    if (topics.length === 0) return;
    const uids = topics.map(({ topicUid }) => topicUid);
    await shareLocks(manager, uids);
    // The statement that has waited for a deletion cannot see its row, so this is a second one.
    const [row] = await manager.query<{ uid: string }[]>(
      `SELECT topic_uid AS uid FROM deleted_topics WHERE topic_uid = ANY($1)`,
      [uids],
    );
    const deleted = topics.find(({ topicUid }) => topicUid === row?.uid);
    if (deleted) throw new TopicNotFound(deleted.topic);
  }

  /** Remembers the topic until `finish`, and at least for a day: far longer than a creation takes. */
  async remember(manager: EntityManager, topicUid: string): Promise<void> {
    await takeLock(manager, lockKey.name(topicUid));
    await manager.query(
      `DELETE FROM deleted_topics WHERE is_finished AND deleted_at < now() - interval '1 day'`,
    );
    await manager.query(
      `INSERT INTO deleted_topics (topic_uid, is_finished) VALUES ($1, false) ON CONFLICT DO NOTHING`,
      [topicUid],
    );
  }

  /** The uids of the deleted topics that subscriptions may still have. */
  async unfinished(): Promise<readonly string[]> {
    const rows = await this.dataSource.query<{ uid: string }[]>(
      `SELECT topic_uid AS uid FROM deleted_topics WHERE NOT is_finished ORDER BY deleted_at`,
    );
    return rows.map(({ uid }) => uid);
  }

  /** Notes that each subscription of the topic has lost it, or is broken. */
  async finish(manager: EntityManager, uid: string): Promise<void> {
    await manager.query(`UPDATE deleted_topics SET is_finished = true WHERE topic_uid = $1`, [uid]);
  }
}
