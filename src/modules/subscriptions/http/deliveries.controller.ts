import { Body, Controller, Get, Param, Post, Query, Res } from '@nestjs/common';
import { ApiBody, ApiResponse, ApiTags } from '@nestjs/swagger';
import type { FastifyReply } from 'fastify';

import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import { holderOf } from '#kits/auth/holder.js';
import { OpenTo, pageOf, viewOf } from '#kits/auth/narrow-scopes/open-to.decorator.js';
import { withVisibleDebugInfo } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequireScope } from '#kits/auth/require-scope.decorator.js';
import { accepted, acceptedHeaders } from '#kits/subscriptions/http/operation.dto.js';
import { ExactNumbers, KeepDigits } from '#lib/http/body-parsers.js';
import { ClientGone } from '#lib/http/client-gone.decorator.js';
import { PageQuery } from '#lib/http/page-query.js';
import * as s from '#lib/json/schema.js';
import { Explain, PathExamples } from '#lib/openapi/explain.decorator.js';
import { Responds } from '#lib/openapi/responds.decorator.js';
import { Quotas } from '#lib/quota/quotas.js';
import {
  failureGroupSchema,
  operationSchema,
  testDeliverySchema,
  type OperationState,
  type TestDelivery,
} from '#model/deliveries/delivery-shapes.js';
import * as sample from '#model/samples.js';
import { AskDelivery } from '../use-cases/ask-delivery.js';
import { ResendDeliveries } from '../use-cases/resend-deliveries.js';
import { ResendRange } from '../use-cases/resend-range.js';
import { RetryFailures } from '../use-cases/retry-failures.js';
import {
  failedExample,
  ResendBody,
  resendPreviewSchema,
  type ResendPreviewView,
  ResendRangeBody,
  RetryChoiceBody,
  deadLetterCountSchema,
  type DeadLetterCountView,
  TestBody,
} from './delivery.dto.js';

const { attempts: _, ...example } = failedExample;

/** Failure groups, and deliveries on request. */
@ApiTags('subscriptions')
@PathExamples({ id: 'mail' })
@Controller('subscriptions/:id')
export class DeliveriesController {
  constructor(
    private readonly askDelivery: AskDelivery,
    private readonly retryFailures: RetryFailures,
    private readonly resendDeliveries: ResendDeliveries,
    private readonly ranges: ResendRange,
    private readonly quotas: Quotas,
  ) {}

  @Get('failure-groups')
  @RequireScope('manage')
  @OpenTo('inspect', pageOf('failureGroup'))
  @Explain({
    summary: 'List failure groups',
    description:
      'Groups retries and dead letters by event type and cause, the largest group first. A retry and a deletion accept the id of a group.',
    response: sample.page({
      id: '5f0c2a9be17d4c36',
      type: example.type,
      code: example.error.code,
      status: null,
      pattern: example.error.message,
      retrying: 120,
      deadLetters: 3,
      firstFailedAt: sample.at,
      lastFailedAt: sample.later,
      example: { ...example, topic: 'orders' },
    }),
  })
  @ApiResponse({ status: 200, schema: s.page(failureGroupSchema) })
  async failureGroups(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Query() query: PageQuery,
  ) {
    const page = { limit: query.limit, after: query.cursor ?? null };
    const reply = await this.askDelivery.execute(principal, id, 'failureGroups', page);
    return { ...reply, data: reply.data.map((group) => withVisibleDebugInfo(principal, group)) };
  }

  @Post('retry')
  @ExactNumbers()
  @RequireScope('manage')
  @OpenTo('operate', viewOf('operation'))
  @Explain({
    summary: 'Retry jobs or deliveries',
    description:
      'Tries those in `ids` now, whether they are dead, retrying or delayed. Without `ids`, it takes all in `state`, or those of a `group` or `filter`. Dead ones get all their attempts again. `dryRun` only counts dead ones, and returns a `confirmation` that retries these and no others.',
    request: { ids: [sample.messageId] },
    response: sample.operation('retry'),
    variants: { 200: { total: 1, ...sample.confirmable } },
  })
  @Responds({ status: 200, schema: deadLetterCountSchema, description: 'With `dryRun`.' })
  @ApiResponse({ status: 202, schema: operationSchema, headers: acceptedHeaders })
  async retry(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Body() body: RetryChoiceBody,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<OperationState | DeadLetterCountView> {
    const retry = await this.retryFailures.execute(principal, id, body);
    return 'id' in retry ? accepted(reply.code(202), retry) : retry;
  }

  @Post('resend')
  @RequireScope('manage')
  @OpenTo('operate', viewOf('operation'))
  @Explain({
    summary: 'Send events again',
    description:
      'Sends events of the topic again, whether they were delivered or not. They keep their message ids.',
    request: { ids: [sample.messageId] },
    response: sample.operation('resend'),
  })
  @Responds({ status: 202, schema: operationSchema, headers: acceptedHeaders })
  async resend(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Body() body: ResendBody,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<OperationState> {
    return accepted(reply, await this.resendDeliveries.execute(principal, id, body));
  }

  @Post('resend-range')
  @RequireScope('manage')
  @Explain({
    summary: 'Send a range again',
    description:
      'Sends a queue or a webhook the events that it matches in a range of time or offsets again, while its live work goes on. `dryRun` counts them, names the consumers downstream, and returns a `confirmation` that resends exactly that range.',
    request: { from: { time: sample.at }, to: 'latest' },
    response: sample.operation('resend'),
    variants: {
      200: {
        total: 1,
        isExact: true,
        hasGaps: false,
        partitions: [{ partition: 0, from: 41, to: 42 }],
        downstream: { consumers: [], omissions: [] },
        ...sample.confirmable,
      },
    },
  })
  @Responds({ status: 200, schema: resendPreviewSchema, description: 'With `dryRun`.' })
  @ApiResponse({ status: 202, schema: operationSchema, headers: acceptedHeaders })
  async resendRange(
    @CurrentPrincipal() principal: Principal,
    @ClientGone() gone: AbortSignal,
    @Param('id') id: string,
    @Body() body: ResendRangeBody,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<OperationState | ResendPreviewView> {
    const resend = await this.quotas.scan(holderOf(principal), gone, () =>
      this.ranges.execute(principal, id, body),
    );
    return 'id' in resend ? accepted(reply.code(202), resend) : resend;
  }

  @Post('test')
  @KeepDigits()
  @RequireScope('manage')
  @Explain({
    summary: 'Test a webhook',
    description:
      'Sends one event at once and returns the result. Millrace does not store or retry it.',
    request: { event: sample.event },
    response: {
      delivered: true,
      messageId: sample.messageId,
      status: 204,
      durationMs: 38,
      error: null,
    },
  })
  @ApiBody({ type: TestBody, required: false })
  @Responds({ status: 200, schema: testDeliverySchema })
  test(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Body() body: TestBody,
  ): Promise<TestDelivery> {
    return this.askDelivery.test(principal, id, body.event ?? undefined);
  }
}
