import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import { DataSource, type EntityManager } from 'typeorm';

import type { AuditEntry } from '#kafka/contracts/audit.contracts.js';
import { topicsState, type TopicState } from '#kafka/contracts/catalog.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { TransportRegistry } from '#kafka/transport/transport-registry.js';
import { recording } from '#shared/telemetry/audit/record-action.js';
import { TenantFence } from '#shared/auth/tenant-fence/tenant-fence.js';
import { JobCancelled, JobNotFound } from '../../domain/jobs/job.errors.js';
import type { Job, JobProgress, JobStatus } from '../../domain/jobs/job.js';
import type { PartitionRange } from '../../domain/jobs/slice.js';
import { forgetMarkers } from '../marker.store.js';
import { endJob, JOB_COLUMNS, lockJob, settleJob } from './job-rows.js';

/** The limits of a key; null: none. */
export interface Viewer {
  readonly tenant: string | null;
  readonly topics: readonly string[] | null;
}

/** A key for a topic does not reach the jobs of an earlier topic with that name. */
const VISIBLE = `($1::text IS NULL OR tenant = $1)
  AND ($2::jsonb IS NULL OR ($2 ? topic AND ($2 ->> topic = topic_uid::text) IS NOT FALSE))`;

const PROGRESS_COLUMNS = `${JOB_COLUMNS},
  extract(epoch FROM now() - worked_since)::float8 AS "workedSeconds",
  (SELECT json_build_object(
     'total', count(*),
     'pending', count(*) FILTER (WHERE status = 'pending' OR lease_expires_at <= now()),
     'leased', count(*) FILTER (WHERE lease_expires_at > now()),
     'done', count(*) FILTER (WHERE status = 'done'),
     'failed', count(*) FILTER (WHERE status = 'failed'))
   FROM job_slices WHERE job_uid = uid) AS slices,
  (SELECT json_build_object(
     'total', coalesce(sum(to_offset - from_offset), 0),
     'done', coalesce(sum(next_offset - from_offset), 0),
     'failed', coalesce(sum(to_offset - next_offset) FILTER (WHERE status = 'failed'), 0))
   FROM job_slices WHERE job_uid = uid) AS offsets,
  (SELECT json_build_object('count', count(*), 'offsets', coalesce(sum(gap.to - gap.from), 0))
   FROM job_slices, jsonb_to_recordset(gaps) AS gap ("from" bigint, "to" bigint)
   WHERE job_uid = uid AND gaps <> '[]') AS gaps,
  (SELECT coalesce(sum((file ->> 'undecodable')::bigint), 0)::float8
   FROM job_files WHERE job_uid = uid) AS undecodable`;

async function deleteJobs(manager: EntityManager, condition: string, value: unknown) {
  const [deleted] = await manager.query<[Job[]]>(
    `DELETE FROM jobs WHERE ${condition} RETURNING ${JOB_COLUMNS}`,
    [value],
  );
  for (const { uid } of deleted) await forgetMarkers(manager, uid);
  return deleted;
}

/** Stores jobs. A change and its entry of the audit log share a transaction. */
@Injectable()
export class JobStore {
  private readonly topics: StateIndex<TopicState>;

  constructor(
    @InjectDataSource('batches') private readonly dataSource: DataSource,
    private readonly transports: TransportRegistry,
    private readonly fence: TenantFence,
    @InjectStateTable(topicsState) topics: StateTable<TopicState>,
  ) {
    this.topics = topics.indexBy(({ name }) => name);
  }

  /** Stores a job with all its slices. @returns false if the id is taken @throws TenantDeleted */
  insert(
    job: Pick<Job, 'uid' | 'id' | 'topicId' | 'definition'> & { readonly topicUid: string },
    slices: readonly PartitionRange[],
    audit: AuditEntry,
  ): Promise<boolean> {
    const { uid, id, topicId, definition } = job;
    const { topic, tenant, files } = definition;
    return this.dataSource.transaction(async (manager) => {
      await this.fence.pass(manager, [tenant]);
      const inserted = await manager.query<unknown[]>(
        `INSERT INTO jobs (uid, id, topic, topic_id, tenant, is_export, definition, topic_uid)
         VALUES ($1, $2, $3, $4, $5, $6, $7, $8) ON CONFLICT (id) DO NOTHING RETURNING uid`,
        [uid, id, topic, topicId, tenant, files !== null, JSON.stringify(definition), job.topicUid],
      );
      if (inserted.length === 0) return false;
      await manager.query(
        `INSERT INTO job_slices
           (job_uid, number, partition, from_offset, to_offset, leader_epoch, next_offset)
         SELECT $1, slice.*, slice.from FROM json_to_recordset($2)
           AS slice (number int, partition int, "from" bigint, "to" bigint, "leaderEpoch" int)`,
        [uid, JSON.stringify(slices.map((slice, index) => ({ ...slice, number: index + 1 })))],
      );
      await settleJob(manager, job);
      await this.record(manager, audit);
      return true;
    });
  }

  /** The job with this id, if the viewer may see it. */
  async find({ tenant, topics }: Viewer, id: string): Promise<Job | undefined> {
    const [job] = await this.dataSource.query<Job[]>(
      `SELECT ${JOB_COLUMNS} FROM jobs WHERE ${VISIBLE} AND id = $3`,
      [tenant, this.uidsOf(topics), id],
    );
    return job;
  }

  /** @throws JobNotFound also if the viewer may not see it */
  async require(viewer: Viewer, id: string): Promise<Job> {
    const job = await this.find(viewer, id);
    if (job === undefined) throw new JobNotFound(id);
    return job;
  }

  /** The present state of a job. @throws JobNotFound */
  async progress({ uid, id }: Pick<Job, 'uid' | 'id'>): Promise<JobProgress> {
    const [progress] = await this.dataSource.query<JobProgress[]>(
      `SELECT ${PROGRESS_COLUMNS} FROM jobs WHERE uid = $1`,
      [uid],
    );
    if (progress === undefined) throw new JobNotFound(id);
    return progress;
  }

  /** The jobs that the viewer may see, sorted by id. */
  list(
    { tenant, topics }: Viewer,
    after: string,
    limit: number,
    status?: JobStatus,
  ): Promise<JobProgress[]> {
    return this.dataSource.query(
      `SELECT ${PROGRESS_COLUMNS} FROM jobs
       WHERE ${VISIBLE} AND id > $3 AND ($5::text IS NULL OR status = $5) ORDER BY id LIMIT $4`,
      [tenant, this.uidsOf(topics), after, limit, status],
    );
  }

  /** Frees the failed slices. The time since the job failed does not count as work. @throws JobCancelled */
  retry(uid: string, audit: AuditEntry): Promise<void> {
    return this.dataSource.transaction(async (manager) => {
      const job = await lockJob(manager, uid);
      if (job?.status === 'cancelled') throw new JobCancelled(job.id);
      const [, slices] = await manager.query<[unknown, number]>(
        `UPDATE job_slices SET status = 'pending', attempts = 0, error = NULL
         WHERE job_uid = $1 AND status = 'failed'`,
        [uid],
      );
      await manager.query(
        `UPDATE jobs
         SET status = 'running', worked_since = worked_since + (now() - ended_at), ended_at = NULL
         WHERE uid = $1 AND status = 'failed'`,
        [uid],
      );
      if (slices > 0 || job?.status === 'failed') await this.record(manager, audit);
    });
  }

  /** Ends a job and its leases, unless it is done or cancelled already. */
  end(uid: string, status: 'done' | 'cancelled', audit?: AuditEntry): Promise<void> {
    return this.dataSource.transaction(async (manager) => {
      const hasEnded = await endJob(manager, uid, status);
      await manager.query(
        `UPDATE job_slices SET status = 'pending', lease_expires_at = NULL
         WHERE job_uid = $1 AND status = 'leased'`,
        [uid],
      );
      if (hasEnded && audit) await this.record(manager, audit);
    });
  }

  /** Deletes a job with its slices and its list of files. */
  async delete(uid: string, audit: AuditEntry): Promise<void> {
    await this.deleteWhere(`uid = $1`, uid, audit);
  }

  /** Deletes a few jobs that ended more than `days` ago. @returns how many */
  deleteOld(days: number): Promise<number> {
    return this.deleteWhere(
      `uid IN (SELECT uid FROM jobs WHERE ended_at < now() - make_interval(days => $1)
               LIMIT 10 FOR UPDATE SKIP LOCKED)`,
      days,
    );
  }

  /** Deletes a few jobs of a tenant, in the caller's transaction. */
  deleteOfTenant(manager: EntityManager, tenant: string): Promise<readonly Job[]> {
    return deleteJobs(
      manager,
      `uid IN (SELECT uid FROM jobs WHERE tenant = $1 LIMIT 10 FOR UPDATE)`,
      tenant,
    );
  }

  /** The present uid of each topic, by its name. */
  private uidsOf(names: Viewer['topics']): Record<string, string | null> | null {
    return (
      names && Object.fromEntries(names.map((name) => [name, this.topics.get(name)?.uid ?? null]))
    );
  }

  /** The kit imports the module of jobs, so that one cannot inject the kit's unit of work. */
  private record(manager: EntityManager, audit: AuditEntry): Promise<void> {
    return recording(this.transports.find('batches')!.unitOfWork, audit)(manager);
  }

  private deleteWhere(condition: string, value: unknown, audit?: AuditEntry): Promise<number> {
    return this.dataSource.transaction(async (manager) => {
      const deleted = await deleteJobs(manager, condition, value);
      if (deleted.length > 0 && audit) await this.record(manager, audit);
      return deleted.length;
    });
  }
}
