import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import { DataSource, LessThan, type EntityManager } from 'typeorm';

import { columnsOf } from '#lib/database/columns-of.js';
import { KEPT_PER_REASON, type Activity, type Refusal } from '../domain/source-activity.js';
import { RefusalEntity } from './refusal.entity.js';

/** The new activity of a source, and its new refusals, oldest first. */
export interface ActivityChange {
  readonly uid: string;
  readonly activity: Activity;
  readonly refusals: readonly Refusal[];
}

/** Stores what the sources have accepted and refused. */
@Injectable()
export class ActivityStore {
  constructor(@InjectDataSource('sources') private readonly dataSource: DataSource) {}

  /** Stores the changes of locked sources, and deletes the refusals that they displace. */
  async save(manager: EntityManager, changes: readonly ActivityChange[]): Promise<void> {
    await manager.query(
      `UPDATE sources SET activity = changed.activity
       FROM unnest($1::uuid[], $2::jsonb[]) AS changed (uid, activity) WHERE sources.uid = changed.uid`,
      columnsOf(changes, 'uid', 'activity'),
    );
    const rows = changes.flatMap(({ uid, refusals }) => refusals.map((each) => ({ uid, ...each })));
    if (rows.length === 0) return;
    await manager.query(
      `INSERT INTO refusals (source_uid, at, reason, detail, event_id, event_type)
       SELECT * FROM unnest($1::uuid[], $2::timestamptz[], $3::text[], $4::text[], $5::text[], $6::text[])`,
      columnsOf(rows, 'uid', 'at', 'reason', 'detail', 'eventId', 'eventType'),
    );
    await manager.query(
      `DELETE FROM refusals WHERE (source_uid, id) IN (
         SELECT source_uid, id FROM (
           SELECT source_uid, id, row_number() OVER (PARTITION BY source_uid, reason ORDER BY id DESC)
           FROM refusals WHERE source_uid = ANY($1)) ranked
         WHERE row_number > $2)`,
      [[...new Set(rows.map(({ uid }) => uid))], KEPT_PER_REASON],
    );
  }

  /** The refusals of a source, newest first. @param beforeId 0: from the newest */
  refusalsOf(uid: string, beforeId: number, take: number): Promise<readonly RefusalEntity[]> {
    const where = { sourceUid: uid, ...(beforeId !== 0 && { id: LessThan(beforeId) }) };
    return this.dataSource.manager.find(RefusalEntity, { where, order: { id: 'DESC' }, take });
  }

  async countFailing(): Promise<number> {
    const [{ count }] = await this.dataSource.query<[{ count: number }]>(
      `SELECT count(*)::int FROM sources WHERE activity->>'state' = 'failing'`,
    );
    return count;
  }
}
