import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import { DataSource, type EntityManager } from 'typeorm';

import { columnsOf } from '#common/database/columns-of.js';
import { KEPT_PER_REASON, type Activity, type Refusal } from '../domain/source-activity.js';

/** The new activity of a source, and its new refusals, oldest first. */
export interface ActivityChange {
  readonly uid: string;
  readonly activity: Activity;
  readonly refusals: readonly Refusal[];
}

/** A refusal with its place in the list. */
export type ListedRefusal = Refusal & { readonly id: number };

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
  refusalsOf(uid: string, beforeId: number, limit: number): Promise<readonly ListedRefusal[]> {
    return this.dataSource.query(
      `SELECT id::float8, at, reason, detail, event_id AS "eventId", event_type AS "eventType"
       FROM refusals WHERE source_uid = $1 AND ($2::bigint = 0 OR id < $2) ORDER BY id DESC LIMIT $3`,
      [uid, beforeId, limit],
    );
  }

  async countFailing(): Promise<number> {
    const [{ count }] = await this.dataSource.query<[{ count: number }]>(
      `SELECT count(*)::int FROM sources WHERE activity->>'state' = 'failing'`,
    );
    return count;
  }
}
