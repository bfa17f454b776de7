import { Injectable } from '@nestjs/common';

import type { Principal } from '#kits/auth/principal.js';
import { RegistryUnavailable } from '#kits/schema-registry/registry.errors.js';
import { JobIsExport } from '../../domain/jobs/job.errors.js';
import type { Job } from '../../domain/jobs/job.js';
import {
  advanced,
  completed,
  excused,
  failed,
  parseLease,
  released,
  requireWithin,
  withGaps,
  type Slice,
} from '../../domain/jobs/slice.js';
import { ExportStore } from '../../persistence/jobs/export.store.js';
import { JobStore } from '../../persistence/jobs/job.store.js';
import { SliceStore, type Claim } from '../../persistence/jobs/slice.store.js';
import { JobLog, readPage, type EventPage } from '../../pipeline/reading/job-log.js';

type WithLease<Fields> = Readonly<{ lease: string } & Fields>;

/**
 * The steps of a worker. Each throws JobNotFound and JobIsExport. Those with a lease also throw
 * FieldInvalid, LeaseLost and JobCancelled.
 */
@Injectable()
export class WorkOnSlice {
  constructor(
    private readonly jobs: JobStore,
    private readonly slices: SliceStore,
    private readonly exports: ExportStore,
    private readonly log: JobLog,
  ) {}

  /** Leases a free slice. */
  async claim(principal: Principal, id: string): Promise<Claim> {
    return this.slices.claim(await this.requireJob(principal, id));
  }

  /**
   * Reads a page, by default from the saved progress. It stores gaps before the worker can pass them.
   * @throws OffsetOutsideSlice, LogUnavailable, RegistryUnavailable
   */
  async read(
    principal: Principal,
    id: string,
    query: WithLease<{ from?: number; limit: number }>,
  ): Promise<EventPage & { readonly done: boolean }> {
    const job = await this.requireJob(principal, id);
    const slice = await this.slices.held(job, parseLease(query.lease));
    const from = requireWithin(slice, query.from ?? slice.nextOffset);
    const page = await readPage(this.log.read(job, { ...slice, from }), from, query.limit).catch(
      async (error: unknown) => {
        if (error instanceof RegistryUnavailable) await this.noteOutage(job, slice, error);
        throw error;
      },
    );
    if (page.gaps.length > 0 || job.error !== null)
      await this.slices.change(job, slice, (held) => withGaps(held, page.gaps), {
        also: (manager) => this.exports.noteProgress(manager, job),
      });
    return { ...page, done: page.nextOffset === slice.to };
  }

  /** Saves offset and result together, and extends the lease. @throws OffsetOutsideSlice, ResultTooLarge */
  async saveProgress(
    principal: Principal,
    id: string,
    { lease, nextOffset, result }: WithLease<{ nextOffset?: number | null; result?: unknown }>,
  ): Promise<Slice> {
    const job = await this.requireJob(principal, id);
    const rule = (slice: Slice): Slice => advanced(slice, nextOffset ?? undefined, result);
    return this.slices.change(job, parseLease(lease), rule);
  }

  /** Completes a slice. A repeat keeps the first result. @throws ResultTooLarge */
  async complete(
    principal: Principal,
    id: string,
    { lease, result }: WithLease<{ result?: unknown }>,
  ): Promise<Slice> {
    const job = await this.requireJob(principal, id);
    const rule = (slice: Slice): Slice => completed(slice, result);
    return this.slices.change(job, parseLease(lease), rule, { repeats: 'done' });
  }

  /** Frees a slice, for a worker that stops. */
  async release(principal: Principal, id: string, lease: string): Promise<Slice> {
    const job = await this.requireJob(principal, id);
    return this.slices.change(job, parseLease(lease), released, { repeats: 'pending' });
  }

  /** Fails a slice. A repeat keeps the first error. */
  async fail(
    principal: Principal,
    id: string,
    { lease, error }: WithLease<{ error?: string | null }>,
  ): Promise<Slice> {
    const job = await this.requireJob(principal, id);
    const rule = (slice: Slice): Slice => failed(slice, error ?? 'The worker gave no reason.');
    return this.slices.change(job, parseLease(lease), rule, { repeats: 'failed' });
  }

  /** The job shows the outage, and the lease goes on. Otherwise a long one would fail the slice. */
  private async noteOutage(job: Job, slice: Slice, { code, message }: RegistryUnavailable) {
    await this.slices.change(job, slice, excused);
    await this.exports.postpone(job, { code, message });
  }

  private async requireJob(principal: Principal, id: string): Promise<Job> {
    const job = await this.jobs.require(principal, id);
    if (job.definition.files !== null) throw new JobIsExport(id);
    return job;
  }
}
