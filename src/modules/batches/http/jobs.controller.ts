import { Body, Controller, Delete, Get, Param, Post, Query, Res } from '@nestjs/common';
import { ApiOkResponse, ApiResponse, ApiTags } from '@nestjs/swagger';
import type { FastifyReply } from 'fastify';

import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import { KeyedId, SAFE_TO_REPEAT } from '#kits/auth/keyed-id.js';
import {
  OpenTo,
  pageOf,
  ShowsPayloads,
  viewOf,
} from '#kits/auth/narrow-scopes/open-to.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequireScope } from '#kits/auth/require-scope.decorator.js';
import { mapPage, type Page } from '#lib/collections/paging.js';
import { ExactNumbers } from '#lib/http/body-parsers.js';
import { PageQuery } from '#lib/http/page-query.js';
import { setLocation } from '#lib/http/set-location.js';
import { Explain, PathExamples } from '#lib/openapi/explain.decorator.js';
import { Responds } from '#lib/openapi/responds.decorator.js';
import type { JobProgress } from '../domain/jobs/job.js';
import { CreateJob } from '../use-cases/jobs/create-job.js';
import { ManageJobs } from '../use-cases/jobs/manage-jobs.js';
import {
  CreateJobBody,
  exportFileSchema,
  JobListQuery,
  jobSchema,
  jobView,
  SliceListQuery,
  type ExportFileView,
  type JobView,
} from './job.dto.js';
import { rangeExample, sliceExample, sliceSchema, sliceView, type SliceView } from './slice.dto.js';

import * as s from '#lib/json/schema.js';
import * as sample from '#model/samples.js';

const definition = { id: 'revenue', topic: 'orders', from: 'earliest', to: 'latest' };
const jobExample = {
  ...definition,
  uid: sample.uid,
  name: null,
  tenant: null,
  status: 'running',
  slices: { total: 1, pending: 1, leased: 0, done: 0, failed: 0 },
  offsets: { total: 42, done: 0, failed: 0 },
  gaps: { count: 0, offsets: 0 },
  remainingSeconds: null,
  files: null,
  folderUrl: null,
  error: null,
  createdAt: sample.at,
  endedAt: null,
};

/** The REST routes that manage jobs. */
@ApiTags('batch-jobs')
@PathExamples({ id: 'revenue' })
@Controller('batch-jobs')
export class JobsController {
  constructor(
    private readonly createJob: CreateJob,
    private readonly jobs: ManageJobs,
  ) {}

  @Post()
  @ExactNumbers()
  @RequireScope('manage')
  @Explain({
    summary: 'Create a batch job',
    description: `Fixes a range of a topic and cuts it into slices for workers. With \`files\`, Millrace exports the range itself. ${SAFE_TO_REPEAT}`,
    request: definition,
    response: jobExample,
  })
  @ApiResponse({ status: 201, schema: jobSchema, description: 'The offsets and slices are fixed.' })
  @ApiOkResponse({ schema: jobSchema, description: 'The same request has created the job before.' })
  async create(
    @CurrentPrincipal() principal: Principal,
    @Body() body: CreateJobBody,
    @KeyedId() keyedId: string | undefined,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<JobView> {
    const { job, created } = await this.createJob.execute(principal, body, keyedId);
    setLocation(reply.code(created ? 201 : 200), `batch-jobs/${job.id}`);
    return this.show(principal, job);
  }

  @Get()
  @RequireScope('manage')
  @OpenTo('inspect', pageOf('batchJob'))
  @Explain({
    summary: 'List batch jobs',
    description: 'Returns the jobs that the key may see, sorted by id.',
    response: sample.page(jobExample),
  })
  @ApiOkResponse({
    schema: s.page(jobSchema),
    description: 'The jobs that the key may see, by id.',
  })
  async list(
    @CurrentPrincipal() principal: Principal,
    @Query() query: JobListQuery,
  ): Promise<Page<JobView>> {
    return mapPage(await this.jobs.list(principal, query), (job) => this.show(principal, job));
  }

  @Get(':id')
  @RequireScope('manage')
  @OpenTo('inspect', viewOf('batchJob'))
  @Explain({
    summary: 'Read a batch job',
    description: 'Returns its definition and progress, with an estimate of the remaining time.',
    response: jobExample,
  })
  @ApiOkResponse({ schema: jobSchema, description: 'The job with its progress.' })
  async get(@CurrentPrincipal() principal: Principal, @Param('id') id: string): Promise<JobView> {
    return this.show(principal, await this.jobs.get(principal, id));
  }

  @Get(':id/slices')
  @RequireScope('manage')
  @OpenTo('inspect', pageOf('slice'))
  @ShowsPayloads()
  @Explain({
    summary: "List a job's slices",
    description: 'Returns the offsets, result, error and gaps of each slice.',
    response: sample.page(sliceExample),
  })
  @ApiOkResponse({
    schema: s.page(sliceSchema),
    description: 'Slices with results, errors and gaps.',
  })
  async slices(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Query() query: SliceListQuery,
  ): Promise<Page<SliceView>> {
    return mapPage(await this.jobs.slicesOf(principal, id, query), sliceView);
  }

  @Get(':id/files')
  @RequireScope('manage')
  @OpenTo('inspect', pageOf('file'))
  @Explain({
    summary: "List an export's files",
    description: 'Returns the written files with their ranges, oldest first.',
    response: sample.page({
      ...rangeExample,
      name: '….parquet',
      url: 's3://lake/….parquet',
      events: 42,
      sizeBytes: 4210,
    }),
  })
  @ApiOkResponse({
    schema: s.page(exportFileSchema),
    description: 'The files of an export, oldest first.',
  })
  async files(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Query() query: PageQuery,
  ): Promise<Page<ExportFileView>> {
    const page = await this.jobs.filesOf(principal, id, query);
    return mapPage(page, ({ from, to, bytes, ...file }) => ({
      ...file,
      fromOffset: from,
      toOffset: to,
      sizeBytes: bytes,
    }));
  }

  @Post(':id/retry')
  @RequireScope('manage')
  @OpenTo('operate', viewOf('batchJob'))
  @Explain({
    summary: 'Retry failed slices',
    description: 'Each failed slice resumes at its saved progress.',
    response: jobExample,
  })
  @Responds({
    status: 200,
    schema: jobSchema,
    description: 'Failed slices resume at their saved progress.',
  })
  async retry(@CurrentPrincipal() principal: Principal, @Param('id') id: string): Promise<JobView> {
    return this.show(principal, await this.jobs.retry(principal, id));
  }

  @Post(':id/cancel')
  @RequireScope('manage')
  @OpenTo('operate', viewOf('batchJob'))
  @Explain({
    summary: 'Cancel a batch job',
    description: 'Ends the job and its leases permanently, unless it is done.',
    response: { ...jobExample, status: 'cancelled', endedAt: sample.later },
  })
  @Responds({
    status: 200,
    schema: jobSchema,
    description: 'The job is cancelled, unless it was done.',
  })
  async cancel(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
  ): Promise<JobView> {
    return this.show(principal, await this.jobs.cancel(principal, id));
  }

  @Delete(':id')
  @RequireScope('manage')
  @Explain({
    summary: 'Delete a batch job',
    description: 'Deletes the job and its results. Exported files stay.',
  })
  @Responds({ status: 204, description: 'The job and its results are deleted. Files stay.' })
  delete(@CurrentPrincipal() principal: Principal, @Param('id') id: string): Promise<void> {
    return this.jobs.delete(principal, id);
  }

  private show(principal: Principal, job: JobProgress): JobView {
    return jobView(principal, job, this.jobs.urlOf(job));
  }
}
