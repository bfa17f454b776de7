import { Body, Controller, Get, Headers, Inject, Param, Post, Query, Res } from '@nestjs/common';
import { ApiBearerAuth, ApiResponse, ApiSecurity, ApiTags } from '@nestjs/swagger';
import type { FastifyReply } from 'fastify';

import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import { ShowsPayloads } from '#kits/auth/narrow-scopes/open-to.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequireScope, TakesReadToken } from '#kits/auth/require-scope.decorator.js';
import { JSON_BODY } from '#lib/http/json-body.js';
import { Explain, PathExamples } from '#lib/openapi/explain.decorator.js';
import { Responds } from '#lib/openapi/responds.decorator.js';
import * as sample from '#model/samples.js';
import { FormatUnknown } from '../domain/streams.errors.js';
import { STREAM_LIMITS, type StreamLimits } from '../reading/stream-limits.js';
import { CommitCursor } from '../use-cases/commit-cursor.js';
import { OpenReader } from '../use-cases/open-reader.js';
import { PollEvents } from '../use-cases/poll-events.js';
import { listBody } from './event-bodies.js';
import { negotiate } from './stream-format.js';
import { StreamResponder } from './stream-responder.js';
import { CommitBody, committed, ReadStreamQuery, streamOfEvents } from './streams.dto.js';

/** The REST routes for reading streams. */
@ApiTags('streams')
@ApiBearerAuth('key')
@PathExamples({ id: 'live-orders' })
@Controller('streams/:id')
export class StreamsController {
  constructor(
    private readonly openReader: OpenReader,
    private readonly pollEvents: PollEvents,
    private readonly commitCursor: CommitCursor,
    private readonly responder: StreamResponder,
    @Inject(STREAM_LIMITS) private readonly limits: StreamLimits,
  ) {}

  @Get('events')
  @ShowsPayloads()
  @RequireScope('consume')
  @TakesReadToken()
  @Explain({
    summary: 'Read a stream',
    description:
      '`Accept` selects SSE, NDJSON or a long poll. Readers with a key share the partitions; each reader with a token gets every event. Reading commits nothing.',
    response: { events: [sample.envelope], cursor: sample.cursor },
    variants: sample.streamed(sample.envelope),
  })
  @ApiSecurity('token')
  @ApiResponse(streamOfEvents)
  async read(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Query() query: ReadStreamQuery,
    @Headers('accept') accept: string | undefined,
    @Headers('last-event-id') lastEventId: string | undefined,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    const kind = negotiate(accept);
    if (kind === undefined) throw new FormatUnknown();
    if (kind === 'poll') return this.poll(principal, id, query, reply);
    const resume = lastEventId === '' ? undefined : lastEventId;
    const where = { resume, cursor: query.cursor, from: query.from };
    const reader = await this.openReader.execute(principal, id, where);
    await this.responder.respond(reply, kind, reader, id);
  }

  @Post('commit')
  @RequireScope('consume')
  @Explain({
    summary: 'Commit a cursor',
    description:
      "Saves a reader's position, so the next reader resumes after it. Returns 409 if the reader has lost its partitions.",
    request: { cursor: sample.cursor },
    response: { committed: true },
  })
  @Responds(committed)
  async commit(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Body() body: CommitBody,
  ): Promise<{ readonly committed: true }> {
    await this.commitCursor.execute(principal, id, body.cursor);
    return { committed: true };
  }

  private async poll(
    principal: Principal,
    id: string,
    query: ReadStreamQuery,
    reply: FastifyReply,
  ): Promise<void> {
    const gone = new AbortController();
    reply.raw.once('close', () => gone.abort());
    const { events, gaps, cursor } = await this.pollEvents.execute(principal, id, query, {
      maxEvents: query.limit,
      maxBytes: this.limits.chunkBytes,
      waitMs: query.waitSeconds * 1000,
      signal: gone.signal,
    });
    await reply.type(JSON_BODY).send(listBody('events', events, { cursor }, gaps));
  }
}
