import { Injectable } from '@nestjs/common';

import type { ClearRequest } from '#kafka/contracts/tenant-deletion.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import { auditEntry, subjectOf } from '#shared/telemetry/audit/audit-entry.js';
import { recordAction } from '#shared/telemetry/audit/record-action.js';
import type { Principal } from '#shared/auth/principal.js';
import type { Job, JobProgress } from '../../domain/jobs/job.js';
import { JobStore } from '../../persistence/jobs/job.store.js';
import { ExportRunner } from '../../pipeline/exporting/export-runner.js';

const jobSubject = ({ uid, id, definition }: Job) => subjectOf('job', { ...definition, uid, id });

/** Changes a job as a whole. A method that takes an id throws JobNotFound. */
@Injectable()
export class ControlJob {
  constructor(
    private readonly jobs: JobStore,
    private readonly runner: ExportRunner,
  ) {}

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
