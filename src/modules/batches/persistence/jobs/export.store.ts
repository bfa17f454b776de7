import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import { DataSource, IsNull, MoreThan, Not, type EntityManager } from 'typeorm';

import { allRows } from '#lib/database/all-rows.js';
import { hasEnded } from '#lib/database/deadlines.js';
import { entityOf, rowOf } from '#lib/database/entities.js';
import { markSoleKey } from '#lib/database/key-mark.js';
import { mayHaveRows } from '#lib/database/row-probe.js';
import type { Job, JobDefinition, JobError } from '../../domain/jobs/job.js';
import type { ExportFile } from '../../domain/jobs/slice.js';
import { lockJob } from './job-rows.js';
import { JobEntity, JobFileEntity } from './job.entity.js';

/** Postgres's JSON operators reject a document with a NUL, which a filter may contain. */
const ENDPOINT = `substring(definition::text FROM '"s3":."endpoint":([^,]*)')`;

const LONGEST_PAUSE_SECONDS = 30;
const IS_DUE = hasEnded('due_at', LONGEST_PAUSE_SECONDS);

/** Stores the files of exports, and the errors of all jobs. */
@Injectable()
export class ExportStore {
  constructor(@InjectDataSource('batches') private readonly dataSource: DataSource) {}

  /** Some running exports, the due ones first. Tenants take turns, and so do the stores of each
   * tenant. Otherwise the order is random, so none starves. */
  async running(limit: number): Promise<(Job & { readonly isDue: boolean })[]> {
    if (!(await mayHaveRows(this.dataSource, `jobs WHERE is_export AND status = 'running'`)))
      return [];
    const rows = await this.dataSource.query<{ is_due: boolean }[]>(
      `SELECT * FROM (
         SELECT *, ${IS_DUE} AS is_due, row_number() OVER (
             PARTITION BY ${IS_DUE}, tenant, ${ENDPOINT} ORDER BY random()) AS turn
         FROM jobs WHERE is_export AND status = 'running') AS running
       ORDER BY is_due DESC,
         row_number() OVER (PARTITION BY is_due, tenant ORDER BY turn, random()), random()
       LIMIT $1`,
      [limit],
    );
    return rows.map((row) => ({ ...entityOf(this.dataSource, JobEntity, row), isDue: row.is_due }));
  }

  /** All exports, sorted by uid. */
  all(): AsyncIterable<Job> {
    return allRows(this.dataSource.manager, JobEntity, { where: { isExport: true } });
  }

  /** Replaces the definitions of those jobs that exist, each under its lock. */
  async redefine(
    uids: readonly string[],
    definitionOf: (job: Job) => JobDefinition,
  ): Promise<void> {
    await this.dataSource.transaction(async (manager) => {
      for (const uid of uids) {
        const job = await lockJob(manager, uid);
        if (job === undefined) continue;
        const change = rowOf<JobEntity>({ definition: definitionOf(job) });
        await manager.update(JobEntity, { uid }, change);
      }
    });
  }

  /** Notes that the module's rows need no other encryption key. */
  markSoleKey(fingerprint: string): Promise<void> {
    return markSoleKey(this.dataSource.manager, fingerprint);
  }

  /** Stores an error. An export waits as long as it has been failing, from 1 to 30 seconds. */
  async postpone({ uid }: Job, error: JobError): Promise<void> {
    await this.dataSource.query(
      `UPDATE jobs SET error = $2, error_since = coalesce(error_since, now()),
         due_at = now() + least(greatest(now() - error_since, '1 second'), '${LONGEST_PAUSE_SECONDS} s')
       WHERE uid = $1 AND status = 'running'`,
      [uid, JSON.stringify(error)],
    );
  }

  /** Clears the error of a job that has advanced, and lists its new file if there is one. */
  async noteProgress(manager: EntityManager, { uid }: Job, file?: ExportFile): Promise<void> {
    const failing = { uid, error: Not(IsNull()) };
    await manager.update(JobEntity, failing, { error: null, errorSince: null });
    if (file !== undefined) await manager.insert(JobFileEntity, { jobUid: uid, file });
  }

  /** An export's files in the order of their commits. */
  files({ uid }: Job, after: number, take: number): Promise<{ id: number; file: ExportFile }[]> {
    const where = { jobUid: uid, id: MoreThan(after) };
    return this.dataSource.manager.find(JobFileEntity, { where, order: { id: 'ASC' }, take });
  }
}
