import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import { DataSource, MoreThan, type EntityManager } from 'typeorm';

import type { AuditEntry } from '#kafka/contracts/audit.contracts.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { TransportRegistry } from '#kafka/transport/transport-registry.js';
import { TenantFence } from '#kits/auth/tenant-fence/tenant-fence.js';
import { recording } from '#kits/telemetry/audit/record-action.js';
import { queryEntities, rowOf } from '#lib/database/entities.js';
import type { TopicState } from '#model/topics/topic-state.js';
import type { PartitionRange } from '#model/log/position.js';
import { JobCancelled, JobNotFound } from '../../domain/jobs/job.errors.js';
import type { Job, JobProgress, JobStatus } from '../../domain/jobs/job.js';
import { forgetMarkers } from '../marker.store.js';
import { endJob, lockJob, settleJob } from './job-rows.js';
import { JobEntity, JobProgressEntity, SliceEntity } from './job.entity.js';

/** The limits of a key; null: none. */
export interface Viewer {
  readonly tenant: string | null;
  readonly topics: readonly string[] | null;
}

/** A key for a topic does not reach the jobs of an earlier topic with that name. */
const OF_TOPICS = `CAST(:uids AS jsonb) ? topic
  AND (CAST(:uids AS jsonb) ->> topic = topic_uid::text) IS NOT FALSE`;

async function deleteJobs(manager: EntityManager, condition: string, value: unknown) {
  const sql = `DELETE FROM jobs WHERE ${condition} RETURNING *`;
  const deleted = await queryEntities(manager, JobEntity, sql, [value]);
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
    const { topic, tenant, files } = job.definition;
    const row = rowOf<JobEntity>({ ...job, topic, tenant, isExport: files !== null });
    return this.dataSource.transaction(async (manager) => {
      await this.fence.pass(manager, [tenant]);
      const insert = manager.createQueryBuilder().insert().into(JobEntity).values(row);
      if ((await insert.orIgnore().returning('uid').execute()).raw.length === 0) return false;
      await manager.query(
        `INSERT INTO job_slices
           (job_uid, number, partition, from_offset, to_offset, leader_epoch, next_offset)
         SELECT $1, slice.*, slice.from FROM json_to_recordset($2)
           AS slice (number int, partition int, "from" bigint, "to" bigint, "leaderEpoch" int)`,
        [job.uid, JSON.stringify(slices.map((slice, index) => ({ ...slice, number: index + 1 })))],
      );
      await settleJob(manager, job);
      await this.record(manager, audit);
      return true;
    });
  }

  /** The job with this id, if the viewer may see it. */
  async find(viewer: Viewer, id: string): Promise<Job | undefined> {
    return (await this.visibleTo(viewer, JobEntity).andWhere({ id }).getOne()) ?? undefined;
  }

  /** @throws JobNotFound also if the viewer may not see it */
  async require(viewer: Viewer, id: string): Promise<Job> {
    const job = await this.find(viewer, id);
    if (job === undefined) throw new JobNotFound(id);
    return job;
  }

  /** The present state of a job. @throws JobNotFound */
  async progress({ uid, id }: Pick<Job, 'uid' | 'id'>): Promise<JobProgress> {
    const progress = await this.dataSource.manager.findOneBy(JobProgressEntity, { uid });
    if (progress === null) throw new JobNotFound(id);
    return progress;
  }

  /** The jobs that the viewer may see, sorted by id. */
  list(viewer: Viewer, after: string, limit: number, status?: JobStatus): Promise<JobProgress[]> {
    const query = this.visibleTo(viewer, JobProgressEntity).andWhere({ id: MoreThan(after) });
    if (status) query.andWhere({ status });
    return query.orderBy('job.id').limit(limit).getMany();
  }

  /** The ids of some running jobs of a topic. */
  async runningOn(topicUid: string): Promise<string[]> {
    const rows = await this.dataSource.query<{ id: string }[]>(
      `SELECT id FROM jobs WHERE topic_uid = $1 AND status = 'running' ORDER BY id LIMIT 10`,
      [topicUid],
    );
    return rows.map(({ id }) => id);
  }

  /** Frees the failed slices. The time since the job failed does not count as work. @throws JobCancelled */
  retry(uid: string, audit: AuditEntry): Promise<void> {
    return this.dataSource.transaction(async (manager) => {
      const job = await lockJob(manager, uid);
      if (job?.status === 'cancelled') throw new JobCancelled(job.id);
      const fresh = { status: 'pending', attempts: 0, error: null } as const;
      const slices = await manager.update(SliceEntity, { jobUid: uid, status: 'failed' }, fresh);
      await manager.query(
        `UPDATE jobs
         SET status = 'running', worked_since = worked_since + (now() - ended_at), ended_at = NULL
         WHERE uid = $1 AND status = 'failed'`,
        [uid],
      );
      if (slices.affected || job?.status === 'failed') await this.record(manager, audit);
    });
  }

  /** Ends a job and its leases, unless it is done or cancelled already. */
  end(uid: string, status: 'done' | 'cancelled', audit?: AuditEntry): Promise<void> {
    return this.dataSource.transaction(async (manager) => {
      const hasEnded = await endJob(manager, uid, status);
      const free = { status: 'pending', leaseExpiresAt: null } as const;
      await manager.update(SliceEntity, { jobUid: uid, status: 'leased' }, free);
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

  /** Add conditions with `andWhere`: `where` would replace the viewer's limits. */
  private visibleTo<Row extends JobEntity>({ tenant, topics }: Viewer, entity: new () => Row) {
    const query = this.dataSource.createQueryBuilder(entity, 'job');
    if (tenant !== null) query.andWhere({ tenant });
    if (topics === null) return query;
    const uids = topics.map((name) => [name, this.topics.get(name)?.uid ?? null]);
    return query.andWhere(OF_TOPICS, { uids: JSON.stringify(Object.fromEntries(uids)) });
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
