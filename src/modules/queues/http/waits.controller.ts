import { Body, Controller, Logger, Param, Post, Res } from '@nestjs/common';
import { ApiTags } from '@nestjs/swagger';
import type { FastifyReply } from 'fastify';

import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import { ShowsPayloads } from '#kits/auth/narrow-scopes/open-to.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequireScope } from '#kits/auth/require-scope.decorator.js';
import { ClientGone } from '#lib/http/client-gone.decorator.js';
import { JSON_BODY } from '#lib/http/json-body.js';
import { problemOf } from '#lib/http/problem.js';
import type * as s from '#lib/json/schema.js';
import { Explain, PathExamples } from '#lib/openapi/explain.decorator.js';
import { Responds } from '#lib/openapi/responds.decorator.js';
import { hasEnded, shownState } from '#model/deliveries/public-state.js';
import * as sample from '#model/samples.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { AwaitJobs, type WaitAnswer } from '../use-cases/await-jobs.js';
import { jobEndsSchema, JobWaitsBody } from './jobs.dto.js';

type JobEnd = s.Infer<typeof jobEndsSchema>['data'][number];

const logger = new Logger('Http');

/** Also an unexpected error fails only its own wait, because a client repeats a failed request whole. */
function viewOf(queue: SubscriptionState, answer: WaitAnswer): JobEnd {
  const { id } = answer;
  if ('error' in answer) {
    const { status, body: problem } = problemOf(answer.error);
    if (status === 500) logger.error(answer.error);
    return { id, finished: false, problem };
  }
  const { result, resultKept = false, resultError, error } = answer.status;
  const shown = shownState(answer.status, queue.status);
  const failure = error ? { code: error.code, message: error.message } : null;
  const job = { ...shown, result, resultKept, resultError, error: failure };
  return { id, finished: hasEnded(shown), job };
}

/** The route that waits for the results of a queue's jobs. */
@ApiTags('queues')
@PathExamples({ id: 'payments' })
@Controller('queues/:id/waits')
export class WaitsController {
  constructor(private readonly awaitJobs: AwaitJobs) {}

  @Post()
  @ShowsPayloads()
  @RequireScope('consume')
  @Explain({
    summary: 'Wait for many jobs',
    description:
      'Responds as soon as some of these jobs have ended, and lists those with their results. A wait that fails has its own `problem`. A unique job that was merged stands for the one that has replaced it. The request changes nothing.',
    request: {
      waits: [{ id: sample.uid, jobId: sample.messageId, partition: 0, offset: 41 }],
      waitSeconds: 20,
    },
    response: {
      data: [
        {
          id: sample.uid,
          finished: true,
          job: { state: 'completed', reason: null, result: 'paid', resultKept: true, error: null },
        },
      ],
    },
  })
  @Responds({ status: 200, schema: jobEndsSchema })
  async wait(
    @CurrentPrincipal() principal: Principal,
    @ClientGone() gone: AbortSignal,
    @Param('id') id: string,
    @Body() body: JobWaitsBody,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    const { queue, answers } = await this.awaitJobs.execute(principal, id, body, gone);
    const data = answers.map((answer) => viewOf(queue, answer));
    void reply.type(JSON_BODY).send(JSON.stringify({ data }));
  }
}
