import {
  Body,
  Controller,
  Get,
  Param,
  Post,
  Query,
  Res,
  type PipeTransform,
  type Type,
} from '@nestjs/common';
import { ApiBody, ApiOkResponse, ApiTags } from '@nestjs/swagger';
import type { FastifyReply } from 'fastify';

import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import { holderOf } from '#kits/auth/holder.js';
import { ShowsPayloads } from '#kits/auth/narrow-scopes/open-to.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequireScope } from '#kits/auth/require-scope.decorator.js';
import { KeepDigits } from '#lib/http/body-parsers.js';
import { ClientGone } from '#lib/http/client-gone.decorator.js';
import { JSON_BODY } from '#lib/http/json-body.js';
import { RequestInvalid } from '#lib/http/request-errors.js';
import { requireShallow, validationPipe } from '#lib/http/validation-pipe.js';
import { isJsonObject } from '#lib/json/json-object.js';
import { Explain, PathExamples } from '#lib/openapi/explain.decorator.js';
import { Responds } from '#lib/openapi/responds.decorator.js';
import { Quotas } from '#lib/quota/quotas.js';
import { leaseText } from '../domain/jobs/slice.js';
import { WorkOnSlice } from '../use-cases/jobs/work-on-slice.js';
import {
  claimSchema,
  CompleteSliceBody,
  eventPageSchema,
  FailSliceBody,
  gapView,
  LeaseBody,
  SliceEventsQuery,
  sliceExample,
  SliceProgressBody,
  sliceSchema,
  sliceView,
  type ClaimView,
  type SliceView,
} from './slice.dto.js';

import * as sample from '#model/samples.js';

const validation = validationPipe();

/**
 * Checks a body, but leaves its `result` untouched: the global pipe drops keys such as `constructor`
 * at any depth. Declare the parameter as `Readonly<Body>`, so that the global pipe skips it.
 */
const keepResult = (metatype: Type): PipeTransform => ({
  async transform(body: unknown): Promise<unknown> {
    requireShallow(body);
    const { result, ...rest }: Record<string, unknown> = isJsonObject(body) ? body : {};
    return { ...(await validation.transform(rest, { type: 'body', metatype })), result };
  },
});

const lease = 'MDE5…';
const result = { revenue: 1198 };
const error = 'An order has no currency.';

/** The REST routes for the workers of a job. */
@ApiTags('batch-jobs')
@PathExamples({ id: 'revenue' })
@Controller('batch-jobs/:id')
export class JobWorkersController {
  constructor(
    private readonly work: WorkOnSlice,
    private readonly quotas: Quotas,
  ) {}

  @Post('claim')
  @ShowsPayloads()
  @RequireScope('consume')
  @Explain({
    summary: 'Claim a slice',
    description: 'Leases a slice to the caller. If none is free, `lease` and `slice` are null.',
    response: { status: 'running', lease, slice: sliceExample },
  })
  @Responds({
    status: 200,
    schema: claimSchema,
    description: 'A slice with a new lease, if one is free.',
  })
  async claim(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
  ): Promise<ClaimView> {
    const { status, slice } = await this.work.claim(principal, id);
    if (slice === undefined) return { status, lease: null, slice: null };
    return { status, lease: leaseText(slice), slice: sliceView(slice) };
  }

  @Get('events')
  @ShowsPayloads()
  @RequireScope('consume')
  @Explain({
    summary: 'Read a leased slice',
    description: 'Returns a page of its events, by default from the saved progress.',
    response: { events: [sample.envelope], gaps: [], nextOffset: 42, done: true },
  })
  @ApiOkResponse({ schema: eventPageSchema, description: 'A page of the leased slice.' })
  async events(
    @CurrentPrincipal() principal: Principal,
    @ClientGone() gone: AbortSignal,
    @Param('id') id: string,
    @Query() query: SliceEventsQuery,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    const { envelopes, gaps, nextOffset, done } = await this.quotas.scan(
      holderOf(principal),
      gone,
      () => this.work.read(principal, id, query),
    );
    const rest = `"gaps":${JSON.stringify(gaps.map(gapView))},"nextOffset":${nextOffset},"done":${done}`;
    await reply
      .type(JSON_BODY)
      .send(Buffer.concat([Buffer.from('{"events":['), envelopes, Buffer.from(`],${rest}}`)]));
  }

  @Post('progress')
  @KeepDigits()
  @RequireScope('consume')
  @Explain({
    summary: "Save a slice's progress",
    description: 'Saves `nextOffset` together with `result`, and extends the lease.',
    request: { lease, nextOffset: 20, result },
    response: { ...sliceExample, nextOffset: 20, result },
  })
  @Responds({
    status: 200,
    schema: sliceSchema,
    description: 'The progress is saved, and the lease extended.',
  })
  @ApiBody({ type: SliceProgressBody })
  async progress(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Body(keepResult(SliceProgressBody)) body: Readonly<SliceProgressBody>,
  ): Promise<SliceView> {
    // Without its offset, a delayed request would replace a newer result.
    if (body.result !== undefined && body.nextOffset == null)
      throw new RequestInvalid('result needs the nextOffset that it belongs to');
    return sliceView(await this.work.saveProgress(principal, id, body));
  }

  @Post('complete')
  @KeepDigits()
  @RequireScope('consume')
  @Explain({
    summary: 'Complete a slice',
    description: 'Ends the slice. Without `result`, the saved one stays. A repeat changes nothing.',
    request: { lease, result },
    response: { ...sliceExample, status: 'done', nextOffset: 42, leaseExpiresAt: null, result },
  })
  @Responds({
    status: 200,
    schema: sliceSchema,
    description: 'The slice is done. A repeat changes nothing.',
  })
  @ApiBody({ type: CompleteSliceBody })
  async complete(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Body(keepResult(CompleteSliceBody)) body: Readonly<CompleteSliceBody>,
  ): Promise<SliceView> {
    return sliceView(await this.work.complete(principal, id, body));
  }

  @Post('release')
  @RequireScope('consume')
  @Explain({
    summary: 'Release a slice',
    description:
      'Frees the slice for another worker, at its saved progress. The lease does not count as an attempt.',
    request: { lease },
    response: { ...sliceExample, status: 'pending', leaseExpiresAt: null },
  })
  @Responds({ status: 200, schema: sliceSchema, description: 'The slice is free.' })
  async release(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Body() body: LeaseBody,
  ): Promise<SliceView> {
    return sliceView(await this.work.release(principal, id, body.lease));
  }

  @Post('fail')
  @RequireScope('consume')
  @Explain({
    summary: 'Fail a slice',
    description: 'Ends the slice with an error. No worker gets it until the job is retried.',
    request: { lease, error },
    response: { ...sliceExample, status: 'failed', leaseExpiresAt: null, error },
  })
  @Responds({
    status: 200,
    schema: sliceSchema,
    description: 'The slice has failed, until a retry.',
  })
  async fail(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Body() body: FailSliceBody,
  ): Promise<SliceView> {
    return sliceView(await this.work.fail(principal, id, body));
  }
}
