import { Controller, Get, Headers, Param, ParseIntPipe, Query, Res } from '@nestjs/common';
import { ApiResponse, ApiTags } from '@nestjs/swagger';
import type { FastifyReply } from 'fastify';

import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import { holderOf } from '#kits/auth/holder.js';
import { requireRightToFilter } from '#kits/auth/narrow-scopes/open-attributes.js';
import {
  OpenTo,
  pageOf,
  ShowsPayloads,
  viewOf,
} from '#kits/auth/narrow-scopes/open-to.decorator.js';
import { requireAnyScope } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequireScope } from '#kits/auth/require-scope.decorator.js';
import { ClientGone } from '#lib/http/client-gone.decorator.js';
import { parseFilterText } from '#lib/http/filter-text.js';
import { JSON_BODY } from '#lib/http/json-body.js';
import { RequestInvalid } from '#lib/http/request-errors.js';
import { Explain, PathExamples } from '#lib/openapi/explain.decorator.js';
import { Quotas } from '#lib/quota/quotas.js';
import { BrowseEvents } from '../use-cases/browse-events.js';
import { InspectEvents } from '../use-cases/inspect-events.js';
import { OpenTopicReader } from '../use-cases/open-topic-reader.js';
import { eventBody, listBody } from './event-bodies.js';
import { negotiate } from './stream-format.js';
import { StreamResponder } from './stream-responder.js';
import { BrowseQueryParameters, EventQuery, oneEvent, pageOfEvents } from './streams.dto.js';

import * as sample from '#model/samples.js';

const stored = { ...sample.envelope, storedAt: sample.at };

/** Lets a client read topics without a subscription. */
@ApiTags('topics')
@PathExamples({ topic: 'orders', partition: 0, offset: 41 })
@Controller('topics/:topic/events')
export class BrowseController {
  constructor(
    private readonly browseEvents: BrowseEvents,
    private readonly inspect: InspectEvents,
    private readonly openReader: OpenTopicReader,
    private readonly responder: StreamResponder,
    private readonly quotas: Quotas,
  ) {}

  @Get()
  @RequireScope('consume')
  @OpenTo('inspect', pageOf('event'))
  @ShowsPayloads()
  @Explain({
    summary: "Read a topic's events",
    description:
      'Reads from `from` up to `to`, without a subscription. `Accept` selects a page of JSON, or SSE or NDJSON, which follow the topic if `to` is missing.',
    response: {
      ...sample.page(stored),
      scanned: [{ partition: 0, toOffset: 42, examined: 1, remaining: 0 }],
    },
    variants: sample.streamed(stored),
  })
  @ApiResponse(pageOfEvents)
  async browse(
    @CurrentPrincipal() principal: Principal,
    @ClientGone() gone: AbortSignal,
    @Param('topic') topic: string,
    @Query() query: BrowseQueryParameters,
    @Headers('accept') accept: string | undefined,
    @Headers('last-event-id') lastEventId: string | undefined,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    const filter = parseFilterText(query.filter);
    requireRightToFilter(principal, filter, 'consume');
    const kind = negotiate(accept);
    if (kind === 'sse' || kind === 'ndjson') {
      // No mask applies to a stream.
      requireAnyScope(principal, 'browse', 'consume');
      if (query.order === 'newest')
        throw new RequestInvalid('A stream cannot have the order `newest`. Ask for JSON.');
      const cursor = lastEventId || query.cursor;
      const reader = await this.openReader.execute(principal, topic, { ...query, filter, cursor });
      return this.responder.respond(reply, kind, reader, topic);
    }
    const page = await this.quotas.scan(holderOf(principal), gone, () =>
      this.browseEvents.execute(principal, topic, { ...query, filter }),
    );
    const { found, gaps, nextCursor, scanned, offlinePartitions } = page;
    const body = listBody('data', found, { nextCursor, scanned, offlinePartitions }, gaps);
    await reply.type(JSON_BODY).send(body);
  }

  @Get(':partition/:offset')
  @RequireScope('consume')
  @OpenTo('inspect', viewOf('event'))
  @ShowsPayloads()
  @Explain({
    summary: 'Read one event',
    description: 'Returns the event at a position, such as the one that a publish response names.',
    response: stored,
  })
  @ApiResponse(oneEvent)
  async one(
    @CurrentPrincipal() principal: Principal,
    @ClientGone() gone: AbortSignal,
    @Param('topic') topic: string,
    @Param('partition', naturalNumber()) partition: number,
    @Param('offset', naturalNumber()) offset: number,
    @Query() query: EventQuery,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    const found = await this.quotas.scan(holderOf(principal), gone, () =>
      this.inspect.get(principal, topic, partition, offset, query),
    );
    await reply.type(JSON_BODY).send(eventBody(found));
  }
}

function naturalNumber(): ParseIntPipe {
  const invalid = () => new RequestInvalid('Partition and offset must be whole numbers.');
  return new ParseIntPipe({ exceptionFactory: invalid });
}
