import { Body, Controller, Get, Header, Param, Post, Query, Res } from '@nestjs/common';
import { ApiBody, ApiResponse, ApiSecurity, ApiTags } from '@nestjs/swagger';
import type { FastifyReply } from 'fastify';

import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import {
  OpenTo,
  pageOf,
  ShowsPayloads,
  viewOf,
} from '#kits/auth/narrow-scopes/open-to.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import {
  DEFAULT_TOKEN_SECONDS,
  ReadTokenBody,
  readTokenSchema,
  type ReadTokenView,
} from '#kits/auth/read-token.dto.js';
import { RequireScope, TakesReadToken } from '#kits/auth/require-scope.decorator.js';
import { ClientGone } from '#lib/http/client-gone.decorator.js';
import { JSON_BODY } from '#lib/http/json-body.js';
import { oneOf, page } from '#lib/json/schema.js';
import { Explain, PathExamples } from '#lib/openapi/explain.decorator.js';
import { Responds } from '#lib/openapi/responds.decorator.js';
import * as sample from '#model/samples.js';
import { jobProgressSchema, jobSchema, type JobView } from '../domain/job-view.js';
import { CancelJob } from '../use-cases/cancel-job.js';
import { FindJob } from '../use-cases/find-job.js';
import { FollowJob } from '../use-cases/follow-job.js';
import { IssueJobToken } from '../use-cases/issue-job-token.js';
import { ListJobs } from '../use-cases/list-jobs.js';
import { FollowQuery, JobQuery, ListQuery, RejectJobBody } from './jobs.dto.js';

const example: JobView = {
  id: sample.messageId,
  eventId: sample.event.id,
  source: '/topics/orders',
  tenant: null,
  type: sample.event.type,
  key: null,
  topic: 'orders',
  partition: 0,
  offset: 41,
  data: sample.event.data,
  state: 'running',
  reason: null,
  attempts: 1,
  maxAttempts: 10,
  createdAt: sample.at,
  startedAt: sample.later,
  finishedAt: null,
  nextAttemptAt: null,
  error: null,
  resultKept: false,
};

/** The use cases write the JSON, so that payloads keep their exact bytes. */
const send = (reply: FastifyReply, json: string): void => void reply.type(JSON_BODY).send(json);

/** The routes for a queue's jobs. */
@ApiTags('queues')
@PathExamples({ id: 'payments', jobId: sample.messageId })
@Controller('queues/:id/jobs')
export class QueueJobsController {
  constructor(
    private readonly find: FindJob,
    private readonly follow: FollowJob,
    private readonly issueToken: IssueJobToken,
    private readonly cancelJob: CancelJob,
    private readonly listJobs: ListJobs,
  ) {}

  @Get()
  @RequireScope('consume', 'manage')
  @OpenTo('inspect', pageOf('job'))
  @ShowsPayloads()
  @Explain({
    summary: "List a queue's jobs",
    description:
      'Returns jobs without leasing them. A page can be short or empty: only a `nextCursor` of null ends the list.',
    response: { data: [example], nextCursor: null },
  })
  @ApiResponse({ status: 200, schema: page(jobSchema) })
  async list(
    @CurrentPrincipal() principal: Principal,
    @ClientGone() gone: AbortSignal,
    @Param('id') id: string,
    @Query() query: ListQuery,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    const request = { ...query, state: query.state ?? 'all' } as const;
    send(reply, await this.listJobs.execute(principal, id, request, gone));
  }

  @Get(':jobId')
  @RequireScope('consume', 'manage')
  @OpenTo('inspect', viewOf('job'))
  @ShowsPayloads()
  @TakesReadToken()
  @ApiSecurity('token')
  @Header('cache-control', 'no-store')
  @Explain({
    summary: 'Show a job',
    description:
      'Finds the newest job with this message id, or with this id of its publisher. It can wait for a change. A token sees only the state, the progress and the result.',
    response: { ...example, version: '5d41402abc4b2a76' },
  })
  @ApiResponse({ status: 200, schema: oneOf([jobSchema, jobProgressSchema]) })
  async get(
    @CurrentPrincipal() principal: Principal,
    @ClientGone() gone: AbortSignal,
    @Param('id') id: string,
    @Param('jobId') jobId: string,
    @Query() query: FollowQuery,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    send(reply, await this.follow.execute(principal, id, { ...query, jobId }, gone));
  }

  @Post(':jobId/cancel')
  @RequireScope('consume')
  @OpenTo('operate', viewOf('job'))
  @ShowsPayloads()
  @Explain({
    summary: 'Cancel a job',
    description:
      'No worker gets the job from now on. A worker that has it learns of that when it extends its lease. For a finished job, the response is 409. A unique job that was merged stands for the one that has replaced it.',
    response: { ...example, reason: 'cancelling' },
  })
  @Responds({ status: 200, schema: jobSchema })
  async cancel(
    @CurrentPrincipal() principal: Principal,
    @ClientGone() gone: AbortSignal,
    @Param('id') id: string,
    @Param('jobId') jobId: string,
    @Query() query: JobQuery,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    send(reply, await this.cancelJob.execute(principal, id, { ...query, jobId }, gone));
  }

  @Post(':jobId/reject')
  @RequireScope('consume')
  @OpenTo('operate', viewOf('job'))
  @ShowsPayloads()
  @Explain({
    summary: 'Reject a job',
    description:
      'Makes a waiting job a dead letter, so that the next job of its key goes on. The response is 409 if the job has ended otherwise, is still unread, or stays running for three seconds.',
    request: { reason: 'The order has no customer.' },
    response: {
      ...example,
      state: 'dead',
      finishedAt: sample.later,
      error: { code: 'QUEUES.REJECTED', message: 'The order has no customer.' },
    },
  })
  @ApiBody({ type: RejectJobBody, required: false })
  @Responds({ status: 200, schema: jobSchema })
  async reject(
    @CurrentPrincipal() principal: Principal,
    @ClientGone() gone: AbortSignal,
    @Param('id') id: string,
    @Param('jobId') jobId: string,
    @Query() query: JobQuery,
    @Body() { reason }: RejectJobBody,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    send(reply, await this.cancelJob.reject(principal, id, { ...query, jobId }, reason, gone));
  }

  @Post(':jobId/tokens')
  @ShowsPayloads()
  @RequireScope('consume')
  @Header('cache-control', 'no-store')
  @Explain({
    summary: 'Create a token for one job',
    description:
      "The token lets a browser read this job's state, progress and result with `?access_token=` until it expires.",
    request: { expiresInSeconds: 30 },
    response: { token: 'mrt_…', expiresAt: sample.later },
  })
  @ApiBody({ type: ReadTokenBody, required: false })
  @ApiResponse({ status: 201, schema: readTokenSchema })
  async token(
    @CurrentPrincipal() principal: Principal,
    @ClientGone() gone: AbortSignal,
    @Param('id') id: string,
    @Param('jobId') jobId: string,
    @Query() query: JobQuery,
    @Body() { expiresInSeconds = DEFAULT_TOKEN_SECONDS }: ReadTokenBody,
  ): Promise<ReadTokenView> {
    const found = await this.find.execute(principal, id, { ...query, jobId }, gone);
    return this.issueToken.execute(principal, found, expiresInSeconds);
  }
}
