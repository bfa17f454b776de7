import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import { DataSource, IsNull, type EntityManager } from 'typeorm';

import { hasEnded } from '#lib/database/deadlines.js';
import { entityOf, queryEntities } from '#lib/database/entities.js';
import { EPOCH_STEP } from '#lib/database/failover/heartbeat.js';
import { JobNotFound } from '../../domain/jobs/job.errors.js';
import type { Job, JobStatus } from '../../domain/jobs/job.js';
import {
  claimed,
  requireHeld,
  type Lease,
  type Slice,
  type SliceStatus,
} from '../../domain/jobs/slice.js';
import { lockJob, settleJob } from './job-rows.js';
import { JobEntity, SliceEntity } from './job.entity.js';

/** The text replaces the parsed result, whose numbers `pg` has rounded. */
const COLUMNS = '*, result::text AS result';

/** The job's status after a claim, and the leased slice if one was free. */
export interface Claim {
  readonly status: JobStatus;
  readonly slice?: Slice;
}

/** Options of `SliceStore.change`. */
export interface ChangeOptions {
  /** If the same lease has given the slice this status already, the call changes nothing. */
  readonly repeats?: SliceStatus;
  /** Further writes in the same transaction. */
  readonly also?: (manager: EntityManager) => Promise<void>;
}

/**
 * SQL after a failover, when two workers could otherwise have the same lease. It ends all leases, and
 * counts none of them as an attempt.
 */
export const freeSlices = (epoch: number): string => `
  UPDATE job_slices SET epoch = greatest(epoch + ${EPOCH_STEP}, ${epoch}), lease_expires_at = NULL,
    attempts = CASE status WHEN 'leased' THEN greatest(attempts - 1, 0) ELSE attempts END,
    status = CASE status WHEN 'leased' THEN 'pending' ELSE status END
  WHERE status IN ('pending', 'leased', 'failed')`;

/** Stores slices and their leases, which run by the database's clock. */
@Injectable()
export class SliceStore {
  constructor(@InjectDataSource('batches') private readonly dataSource: DataSource) {}

  /** Leases the first slice that is pending or whose lease ran out. @throws JobNotFound */
  claim(known: Job): Promise<Claim> {
    return this.locked(known, async (manager, job) => {
      let { status } = job;
      while (status === 'running') {
        const free = await firstFree(manager, job);
        if (free === undefined) break;
        const slice = await save(manager, job, claimed(free, job.definition.maxAttempts));
        if (slice.status === 'leased') {
          await startClock(manager, job);
          return { status, slice };
        }
        status = await settleJob(manager, job);
      }
      return { status };
    });
  }

  /** The slice of a lease. @throws JobCancelled, LeaseLost */
  async held(job: Job, lease: Lease): Promise<Slice> {
    return requireHeld(job, await sliceOf(this.dataSource.manager, job, lease), lease);
  }

  /**
   * Changes the slice of a lease. If the slice stays leased, the lease's time starts again.
   * @throws JobNotFound, JobCancelled, LeaseLost, and the errors of `rule`
   */
  change(
    known: Job,
    lease: Lease,
    rule: (slice: Slice) => Slice,
    { repeats, also }: ChangeOptions = {},
  ): Promise<Slice> {
    return this.locked(known, async (manager, job) => {
      const stored = await sliceOf(manager, job, lease);
      if (stored?.epoch === lease.epoch && stored.status === repeats) return stored;
      const slice = await save(manager, job, rule(requireHeld(job, stored, lease)));
      await also?.(manager);
      if (slice.status !== 'leased') await settleJob(manager, job);
      return slice;
    });
  }

  /** A job's slices by number. A slice whose lease ran out is listed as pending. */
  async list(job: Job, after: number, limit: number, status?: SliceStatus): Promise<Slice[]> {
    const rows = await this.dataSource.query<{ shown: SliceStatus }[]>(
      `SELECT ${COLUMNS} FROM job_slices,
         LATERAL (SELECT CASE WHEN lease_expires_at <= now() THEN 'pending' ELSE status END) s (shown)
       WHERE job_uid = $1 AND number > $2::bigint AND ($4::text IS NULL OR shown = $4)
       ORDER BY number LIMIT $3`,
      [job.uid, after, limit, status],
    );
    return rows.map((row) => entityOf(this.dataSource, SliceEntity, { ...row, status: row.shown }));
  }

  private locked<T>(
    { uid, id }: Job,
    work: (manager: EntityManager, job: Job) => Promise<T>,
  ): Promise<T> {
    return this.dataSource.transaction(async (manager) => {
      const job = await lockJob(manager, uid);
      if (job === undefined) throw new JobNotFound(id);
      return work(manager, job);
    });
  }
}

async function sliceOf(manager: EntityManager, job: Job, lease: Lease): Promise<Slice | undefined> {
  if (lease.jobUid !== job.uid) return undefined;
  const sql = `SELECT ${COLUMNS} FROM job_slices WHERE job_uid = $1 AND number = $2`;
  return (await queryEntities(manager, SliceEntity, sql, [job.uid, lease.number]))[0];
}

async function firstFree(
  manager: EntityManager,
  { uid, definition }: Job,
): Promise<Slice | undefined> {
  const [slice] = await queryEntities(
    manager,
    SliceEntity,
    `SELECT ${COLUMNS} FROM job_slices
     WHERE job_uid = $1 AND status IN ('pending', 'leased')
       AND (status = 'pending' OR ${hasEnded('lease_expires_at', '$2::float8')})
     ORDER BY number LIMIT 1`,
    [uid, definition.leaseSeconds],
  );
  return slice;
}

async function startClock(manager: EntityManager, { uid }: Job): Promise<void> {
  await manager.update(JobEntity, { uid, workedSince: IsNull() }, { workedSince: () => 'now()' });
}

async function save(manager: EntityManager, job: Job, slice: Slice): Promise<Slice> {
  const { number, status, epoch, attempts, nextOffset, result, error, gaps, sealed } = slice;
  const seconds = status === 'leased' ? job.definition.leaseSeconds : null;
  const texts = [result, error, gaps, sealed].map((value) => JSON.stringify(value));
  const [saved] = await queryEntities(
    manager,
    SliceEntity,
    `UPDATE job_slices SET status = $3, epoch = $4, attempts = $5, next_offset = $6,
       lease_expires_at = clock_timestamp() + make_interval(secs => $7),
       result = $8, error = $9, gaps = $10, sealed = $11
     WHERE job_uid = $1 AND number = $2 RETURNING ${COLUMNS}`,
    [job.uid, number, status, epoch, attempts, nextOffset, seconds, ...texts],
  );
  return saved!;
}
