import { Inject, Injectable } from '@nestjs/common';

import type { ClearRequest } from '#kafka/contracts/tenant-deletion.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import type { Principal } from '#kits/auth/principal.js';
import { auditEntry, subjectOf } from '#kits/telemetry/audit/audit-entry.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import { byInteger, byText, mapPage, readPage, type Page } from '#lib/collections/paging.js';
import {
  folderOwnerOf,
  type Job,
  type JobProgress,
  type JobStatus,
} from '../../domain/jobs/job.js';
import type { ExportFile, Slice, SliceStatus } from '../../domain/jobs/slice.js';
import { DESTINATIONS, type Destinations } from '../../domain/ports.js';
import { ExportStore } from '../../persistence/jobs/export.store.js';
import { JobStore } from '../../persistence/jobs/job.store.js';
import { SliceStore } from '../../persistence/jobs/slice.store.js';
import { ExportRunner } from '../../pipeline/exporting/export-runner.js';

/** Selects a page of a list. */
export interface ListQuery<Status = never> {
  readonly limit: number;
  readonly cursor?: string;
  readonly status?: Status;
}

const jobSubject = ({ uid, id, definition }: Job) => subjectOf('job', { ...definition, uid, id });

/**
 * Reads and changes the jobs that a key may see. A method that takes an id throws JobNotFound, and
 * one that returns a page throws CursorInvalid.
 */
@Injectable()
export class ManageJobs {
  constructor(
    private readonly jobs: JobStore,
    private readonly slices: SliceStore,
    private readonly exports: ExportStore,
    @Inject(DESTINATIONS) private readonly destinations: Destinations,
    private readonly runner: ExportRunner,
  ) {}

  /** A job with its progress. */
  async get(principal: Principal, id: string): Promise<JobProgress> {
    return this.jobs.progress(await this.jobs.require(principal, id));
  }

  /** A page of jobs, sorted by id. */
  async list(principal: Principal, query: ListQuery<JobStatus>): Promise<Page<JobProgress>> {
    return readPage(query, byText('id'), (count, after = '') =>
      this.jobs.list(principal, after, count, query.status),
    );
  }

  /** A page of a job's slices. */
  async slicesOf(
    principal: Principal,
    id: string,
    query: ListQuery<SliceStatus>,
  ): Promise<Page<Slice>> {
    const job = await this.jobs.require(principal, id);
    return readPage(query, byInteger('number'), (count, after = 0) =>
      this.slices.list(job, after, count, query.status),
    );
  }

  /** A page of an export's files. Other jobs have none. */
  async filesOf(
    principal: Principal,
    id: string,
    query: ListQuery,
  ): Promise<Page<ExportFile & { readonly url: string }>> {
    const job = await this.jobs.require(principal, id);
    const page = await readPage(query, byInteger('id'), (count, after = 0) =>
      this.exports.files(job, after, count),
    );
    return mapPage(page, ({ file }) => ({ ...file, url: this.urlOf(job, file.name)! }));
  }

  /** The URL of an export's folder, or of a file in it; null: the job is no export. */
  urlOf(job: Job, name = ''): string | null {
    const { files } = job.definition;
    return files && this.destinations.open(folderOwnerOf(job), files).urlOf(name);
  }

  /** Runs the failed slices again, from their saved progress. @throws JobCancelled */
  async retry(principal: Principal, id: string): Promise<JobProgress> {
    const job = await this.jobs.require(principal, id);
    await this.jobs.retry(job.uid, auditEntry(principal, 'job.retried', jobSubject(job)));
    this.runner.wake();
    return this.jobs.progress(job);
  }

  /** Ends a job permanently. A job that is done stays done. */
  async cancel(principal: Principal, id: string): Promise<JobProgress> {
    const job = await this.jobs.require(principal, id);
    await this.jobs.end(
      job.uid,
      'cancelled',
      auditEntry(principal, 'job.cancelled', jobSubject(job)),
    );
    return this.jobs.progress(job);
  }

  /** Deletes a job in any status. The files of an export stay. */
  async delete(principal: Principal, id: string): Promise<void> {
    const job = await this.jobs.require(principal, id);
    await this.jobs.delete(job.uid, auditEntry(principal, 'job.deleted', jobSubject(job)));
  }

  /** Deletes some jobs of a deleted tenant. @returns how many */
  async deleteOfTenant(tx: UnitOfWorkTransaction, { id, actor }: ClearRequest): Promise<number> {
    const jobs = await this.jobs.deleteOfTenant(tx.manager, id);
    for (const job of jobs) recordAction(tx, auditEntry(actor, 'job.deleted', jobSubject(job)));
    return jobs.length;
  }
}
