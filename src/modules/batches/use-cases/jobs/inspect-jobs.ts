import { Inject, Injectable } from '@nestjs/common';

import { byInteger, byText, mapPage, readPage, type Page } from '#common/collections/paging.js';
import type { Principal } from '#shared/auth/principal.js';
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

/** Selects a page of a list. */
export interface ListQuery<Status = never> {
  readonly limit: number;
  readonly cursor?: string;
  readonly status?: Status;
}

/** Returns the jobs that a key may see. Methods throw JobNotFound and CursorInvalid. */
@Injectable()
export class InspectJobs {
  constructor(
    private readonly jobs: JobStore,
    private readonly slices: SliceStore,
    private readonly exports: ExportStore,
    @Inject(DESTINATIONS) private readonly destinations: Destinations,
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
}
