import { MoreThan, type DataSource } from 'typeorm';

import type { FilePage, WrittenFile } from '#kafka/contracts/batches.contracts.js';
import type { PageRequest } from '#kafka/contracts/delivery-requests.js';
import { byInteger, readPage } from '#lib/collections/paging.js';
import { FileEntity, type SubscriptionEntity } from './batch.entity.js';
import { findSubscription, lockSubscription, progressOf } from './subscription-rows.js';

/** A subscription's list keeps this many of its newest files. */
export const LISTED_FILES = 100_000;

/** The files that subscriptions have written, and their folders. */
export class FileStore {
  constructor(private readonly dataSource: DataSource) {}

  /** A page of a subscription's files, oldest first. @throws CursorInvalid */
  async page({ subscriptionUid, limit, after: cursor }: PageRequest): Promise<FilePage> {
    const page = await readPage({ limit, cursor }, byInteger('id'), (count, id = 0) =>
      this.dataSource.manager.find(FileEntity, {
        where: { subscriptionUid, id: MoreThan(id) },
        order: { id: 'ASC' },
        take: count,
      }),
    );
    return { files: page.data.map(fileOf), next: page.nextCursor };
  }

  /** Returns the totals of a subscription's files, and the state of its destination. */
  totals(uid: string): Promise<SubscriptionEntity | undefined> {
    return findSubscription(this.dataSource.manager, uid);
  }

  /**
   * Closes the hours that all partitions have left.
   * @param partitions how many the topic has
   * @returns the paths of the complete folders that have no marker yet, oldest first
   */
  completeFolders(uid: string, partitions: number): Promise<readonly string[]> {
    return this.dataSource.transaction(async (manager) => {
      await lockSubscription(manager, uid);
      const progress = await progressOf(manager, uid);
      const hours = Array.from({ length: partitions }, (_, each) => progress.get(each)?.hour ?? 0);
      // The caller's count may be old, and an added partition may have a row already.
      const added = [...progress.values()].filter(
        ({ position }) => position.topicId === progress.get(0)?.position.topicId,
      );
      const rows = await manager.query<{ path: string }[]>(
        `WITH closed AS (
           UPDATE subscriptions SET complete_before = $2
           WHERE subscription_uid = $1 AND complete_before < $2
         )
         SELECT path FROM unmarked_folders
         WHERE subscription_uid = $1 AND ends_at <= $2 ORDER BY ends_at`,
        [uid, Math.min(...hours, ...added.map(({ hour }) => hour))],
      );
      return rows.map(({ path }) => path);
    });
  }

  /** Notes that a folder has its marker. */
  async marked(uid: string, path: string): Promise<void> {
    await this.dataSource.query(
      `DELETE FROM unmarked_folders WHERE subscription_uid = $1 AND path = $2`,
      [uid, path],
    );
  }

  /** Removes old files from the lists. They stay at their destinations. */
  async sweep(): Promise<void> {
    await this.dataSource.query(
      `WITH long AS MATERIALIZED (
         SELECT subscription_uid, (SELECT id FROM files WHERE subscription_uid = s.subscription_uid
           ORDER BY id DESC OFFSET $1 LIMIT 1) AS last
         FROM subscriptions s WHERE s.files > $1)
       DELETE FROM files f USING long
       WHERE f.subscription_uid = long.subscription_uid AND f.id <= long.last`,
      [LISTED_FILES],
    );
  }
}

function fileOf(row: FileEntity): WrittenFile {
  const { id: _, subscriptionUid: _uid, writtenAt, ...file } = row;
  return { ...file, writtenAt: writtenAt.toISOString() };
}
