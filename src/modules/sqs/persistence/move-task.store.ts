import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import { DataSource, type EntityManager } from 'typeorm';

import { hasEnded } from '#lib/database/deadlines.js';
import { queryEntities } from '#lib/database/entities.js';
import { mayHaveRows } from '#lib/database/row-probe.js';
import { KEPT_TASKS, type MoveStep, type MoveTask } from '../domain/move-task.js';
import { MoveTaskEntity } from './move-task.entity.js';

/** The move tasks. A running one has the time at which any process may take its next step. */
@Injectable()
export class MoveTaskStore {
  constructor(@InjectDataSource('sqs') private readonly database: DataSource) {}

  /** Adds a running task, and drops those that no list shows. @returns false if its queue has one */
  async start(
    task: Omit<MoveTask, 'status' | 'failureReason' | 'moved' | 'startedAt'>,
  ): Promise<boolean> {
    const { uid, keyUid, sourceUid, destinationArn, maxPerSecond, toMove, maxMoved } = task;
    const rows = await this.database.query<unknown[]>(
      `WITH dropped AS (
         DELETE FROM move_tasks WHERE uid IN (
           SELECT uid FROM move_tasks WHERE source_uid = $3 ORDER BY started_at DESC OFFSET $8)
       )
       INSERT INTO move_tasks
         (uid, key_uid, source_uid, destination_arn, max_per_second, to_move, max_moved)
       VALUES ($1, $2, $3, $4, $5, $6, $7) ON CONFLICT DO NOTHING RETURNING uid`,
      [uid, keyUid, sourceUid, destinationArn, maxPerSecond, toMove, maxMoved, KEPT_TASKS],
    );
    return rows.length > 0;
  }

  async find(uid: string): Promise<MoveTask | undefined> {
    return (await this.database.manager.findOneBy(MoveTaskEntity, { uid })) ?? undefined;
  }

  /** Newest first. */
  list(sourceUid: string, limit: number): Promise<readonly MoveTask[]> {
    const order = { startedAt: 'DESC' } as const;
    return this.database.manager.find(MoveTaskEntity, { where: { sourceUid }, order, take: limit });
  }

  /** Takes the tasks that have been due longest. Other processes leave them alone for `seconds`. */
  takeDue(limit: number, seconds: number): Promise<readonly MoveTask[]> {
    return queryEntities(
      this.database.manager,
      MoveTaskEntity,
      `UPDATE move_tasks SET due_at = now() + make_interval(secs => $2) WHERE uid = ANY(ARRAY(
         SELECT uid FROM move_tasks WHERE status = 'RUNNING' AND ${hasEnded('due_at', '$2::float8')}
         ORDER BY due_at LIMIT $1 FOR UPDATE SKIP LOCKED))
       RETURNING *`,
      [limit, seconds],
    );
  }

  /** Milliseconds until a task is due; Infinity: none runs. @param seconds as in `takeDue` */
  async untilDue(seconds: number): Promise<number> {
    if (!(await mayHaveRows(this.database, `move_tasks WHERE status = 'RUNNING'`))) return Infinity;
    const [row] = await this.database.query<{ ms: number | null }[]>(
      `SELECT extract(epoch FROM min(CASE WHEN ${hasEnded('due_at', '$1::float8')} THEN now()
         ELSE due_at END) - now())::float8 * 1000 AS ms
       FROM move_tasks WHERE status = 'RUNNING'`,
      [seconds],
    );
    return row?.ms ?? Infinity;
  }

  /** Counts a step. A task that has ended meanwhile keeps its status. */
  async record(
    uid: string,
    { moved, status, failureReason, pauseMs = 0 }: MoveStep,
  ): Promise<void> {
    await this.database.query(
      `UPDATE move_tasks SET moved = moved + $2, due_at = now() + make_interval(secs => $5),
         status = CASE status WHEN 'RUNNING' THEN $3 ELSE status END,
         failure_reason = CASE status WHEN 'RUNNING' THEN $4 ELSE failure_reason END
       WHERE uid = $1`,
      [uid, moved, status, failureReason?.replaceAll('\0', ' ') ?? null, pauseMs / 1_000],
    );
  }

  async removeAll(manager: EntityManager, sourceUid: string): Promise<void> {
    await manager.delete(MoveTaskEntity, { sourceUid });
  }
}
