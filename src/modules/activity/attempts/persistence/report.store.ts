import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import type { DataSource, EntityManager } from 'typeorm';

import { columnsOf } from '#lib/database/columns-of.js';
import { errorCode } from '#lib/errors/error-code.js';
import type { ActivityReport } from '#model/deliveries/attempt-report.js';
import { insertAttempts } from './attempt-rows.js';
import { ReportListeners } from './report-listeners.js';

/** The next report to store. */
export interface ReportPosition {
  /** Kafka's id of the topic of reports; empty before the first read. */
  readonly topicId: string;
  readonly offset: number;
  readonly leaderEpoch: number;
}

/** A move in the topic of reports. */
export interface ReportStep {
  readonly from: ReportPosition;
  readonly to: ReportPosition;
  readonly reports: readonly ActivityReport[];
  /** Whether reports between the two positions are lost. */
  readonly loses: boolean;
}

/** Whether the same reports would always fail: SQLSTATE classes of data, constraints and limits. */
export const isCausedByReports = (error: unknown): boolean =>
  error instanceof RangeError || /^(?:21|22|23|54)[0-9A-Z]{3}$/.test(errorCode(error) ?? '');

/** Drops the reports that were stored before, and remembers the others. */
async function withoutRepeats(
  manager: EntityManager,
  reports: readonly ActivityReport[],
): Promise<readonly ActivityReport[]> {
  if (reports.length === 0) return [];
  // The SELECT sees the rows from before the statement.
  const known = await manager.query<{ uid: string; sequence: number }[]>(
    `WITH raised AS (
       INSERT INTO reporters AS r (uid, sequence, next_by)
       SELECT DISTINCT ON (uid) uid, sequence, to_timestamp(next_by / 1000)
       FROM unnest($1::uuid[], $2::bigint[], $3::float8[]) AS given (uid, sequence, next_by)
       ORDER BY uid, sequence DESC
       ON CONFLICT (uid) DO UPDATE
       SET sequence = excluded.sequence, next_by = excluded.next_by, seen_at = now()
       WHERE excluded.sequence > r.sequence)
     SELECT uid, sequence::float8 FROM reporters WHERE uid = ANY($1)`,
    columnsOf(reports, 'reporter', 'sequence', 'nextBy'),
  );
  const newest = new Map(known.map(({ uid, sequence }) => [uid, sequence]));
  return reports.filter(({ reporter, sequence }) => {
    const isNew = sequence > (newest.get(reporter) ?? -1);
    if (isNew) newest.set(reporter, sequence);
    return isNew;
  });
}

/** Stores each report exactly once, however many processes read them. */
@Injectable()
export class ReportStore {
  constructor(
    @InjectDataSource('activity') private readonly dataSource: DataSource,
    private readonly listeners: ReportListeners,
  ) {}

  async position(manager = this.dataSource.manager): Promise<ReportPosition> {
    const [position] = await manager.query<[ReportPosition]>(
      `SELECT topic_id AS "topicId", next_offset::float8 AS "offset", leader_epoch AS "leaderEpoch"
       FROM attempt_log`,
    );
    return position;
  }

  /**
   * Stores the reports and the position together. It does nothing if the stored position is not
   * the step's start: another process was faster.
   * @returns the stored position afterwards
   */
  advance({ from, to, reports, loses }: ReportStep): Promise<ReportPosition> {
    const droppedAt = new Date(Math.max(0, ...reports.map((report) => report.droppedAt ?? 0)));
    return this.dataSource.transaction(async (manager) => {
      const [, moved] = await manager.query<[unknown, number]>(
        `UPDATE attempt_log SET topic_id = $3, next_offset = $4, leader_epoch = $5,
           complete_since = greatest(complete_since, $6, CASE WHEN $7 THEN now() END)
         WHERE topic_id = $1 AND next_offset = $2`,
        [from.topicId, from.offset, to.topicId, to.offset, to.leaderEpoch, droppedAt, loses],
      );
      if (moved === 0) return this.position(manager);
      const fresh = await withoutRepeats(manager, reports);
      const groups = fresh.flatMap(({ attempts = [] }) => attempts);
      await insertAttempts(manager, groups);
      if (fresh.length > 0) await this.listeners.notify(manager, fresh);
      return to;
    });
  }
}
