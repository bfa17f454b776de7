import { Controller, Get, Param, Query } from '@nestjs/common';
import { ApiOkResponse, ApiTags } from '@nestjs/swagger';

import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import { holderOf } from '#kits/auth/holder.js';
import { OpenTo, pageOf, ShowsPayloads } from '#kits/auth/narrow-scopes/open-to.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequireScope } from '#kits/auth/require-scope.decorator.js';
import { ClientGone } from '#lib/http/client-gone.decorator.js';
import type * as s from '#lib/json/schema.js';
import { Explain, PathExamples } from '#lib/openapi/explain.decorator.js';
import { Quotas } from '#lib/quota/quotas.js';
import * as sample from '#model/samples.js';
import { noTotals } from '../domain/event-state.js';
import { GetTimeline } from '../use-cases/get-timeline.js';
import { TimelineQuery, timelineSchema } from './timeline.dto.js';

/** Shows all that an event has caused. */
@ApiTags('activity')
@PathExamples({ correlationId: sample.messageId })
@Controller('timelines')
export class TimelinesController {
  constructor(
    private readonly timelines: GetTimeline,
    private readonly quotas: Quotas,
  ) {}

  @Get(':correlationId')
  @RequireScope('manage')
  @OpenTo('inspect', pageOf('timelineEvent'))
  @ShowsPayloads()
  @Explain({
    summary: 'Show a timeline',
    description:
      'Lists the events and reminders of a chain as a tree, with their deliveries. The message id of any of its events also names the chain. Each request does limited work: repeat it with `cursor` until `nextCursor` is null. The key needs the scope `inspect`, or both `manage` and `consume`.',
    response: {
      correlationId: sample.messageId,
      tenant: null,
      otherTenants: [],
      complete: false,
      ended: false,
      totals: { ...noTotals(), events: 6 },
      truncated: false,
      skippedTopics: [],
      unavailableModules: [],
      data: [],
      nextCursor: 'WzAsIiIsMF0',
    },
  })
  @ApiOkResponse({ schema: timelineSchema })
  get(
    @CurrentPrincipal() principal: Principal,
    @ClientGone() gone: AbortSignal,
    @Param('correlationId') id: string,
    @Query() query: TimelineQuery,
  ): Promise<s.Infer<typeof timelineSchema>> {
    return this.quotas.scan(holderOf(principal), gone, () =>
      this.timelines.execute(principal, id, query),
    );
  }
}
