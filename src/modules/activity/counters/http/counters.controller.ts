import { Controller, Get, Param, Query } from '@nestjs/common';
import { ApiOkResponse, ApiTags } from '@nestjs/swagger';

import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import { OpenTo, viewOf } from '#kits/auth/narrow-scopes/open-to.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequireScope } from '#kits/auth/require-scope.decorator.js';
import { Explain, PathExamples } from '#lib/openapi/explain.decorator.js';
import { GetCounts, type Counts } from '../use-cases/get-counts.js';
import { GetOverview, type Overview } from '../use-cases/get-overview.js';
import { GetSeries, type Point } from '../use-cases/get-series.js';
import {
  countsSchema,
  overviewSchema,
  RangeQuery,
  SeriesQuery,
  seriesSchema,
} from './counters.dto.js';

const at = '2026-03-01T12:00:00.000Z';
const flow = { published: 120, delivered: 95, failed: 5, deadLettered: 0 };
const billing = {
  id: 'billing',
  name: null,
  kind: 'webhook',
  topic: 'orders',
  tenant: null,
  health: {
    state: 'failing',
    reason: 'endpoint',
    message: 'The receiver answered 503.',
    since: at,
    losesAt: '2026-03-08T12:00:00.000Z',
    lastGap: null,
  },
  failed: 5,
  deadLetters: 0,
  lag: 20,
  waiting: 5,
  undelivered: { events: 25, isExact: true },
};

/** What flows, fails and lags: now, and over the last hours. */
@ApiTags('activity')
@PathExamples({ id: 'payments' })
@Controller()
export class CountersController {
  constructor(
    private readonly getOverview: GetOverview,
    private readonly getSeries: GetSeries,
    private readonly getCounts: GetCounts,
  ) {}

  @Get('subscriptions/:id/counts')
  @RequireScope('manage', 'consume')
  @OpenTo('inspect', viewOf('counts'))
  @Explain({
    summary: 'Count jobs or deliveries by state',
    description: 'For a queue or a webhook. The scope `consume` is enough only for a queue.',
    response: {
      waiting: 12,
      delayed: 0,
      running: 4,
      retrying: 1,
      dead: 0,
      completed: 95,
      completedSince: at,
      approximate: ['completed'],
    },
  })
  @ApiOkResponse({ schema: countsSchema })
  counts(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Query() { rangeSeconds }: RangeQuery,
  ): Promise<Counts> {
    return this.getCounts.execute(principal, id, rangeSeconds);
  }

  @Get('activity/overview')
  @RequireScope('manage', 'read')
  @OpenTo('inspect', viewOf('overview'))
  @Explain({
    summary: 'Show what flows, fails and lags',
    description:
      'Adds up the last 15 minutes, and lists the subscriptions and consumer groups that need attention, with the reason. It covers only what the key may see.',
    response: {
      since: at,
      topics: 1,
      subscriptions: 1,
      groups: 0,
      notificationsTopic: null,
      ...flow,
      undelivered: billing.undelivered,
      lag: 20,
      deadLetters: 0,
      flows: { total: 1, data: [{ topic: 'orders', ...flow }] },
      health: { healthy: 0, behind: 0, failing: 1, stalled: 0, paused: 0, disabled: 0 },
      unhealthy: { total: 1, data: [billing] },
      unhealthyGroups: { total: 0, data: [] },
      withGaps: { total: 0, data: [] },
      withDeadLetters: { total: 0, data: [] },
      unavailable: [],
    },
  })
  @ApiOkResponse({ schema: overviewSchema })
  overview(@CurrentPrincipal() principal: Principal): Promise<Overview> {
    return this.getOverview.execute(principal);
  }

  @Get('activity/series')
  @RequireScope('manage', 'read')
  @OpenTo('inspect', viewOf('series'))
  @Explain({
    summary: 'Get rates, latency and backlog per minute',
    description:
      'Returns up to 12 hours of everything that the key may see, of one topic, or of one subscription. An unknown name has no events.',
    response: { data: [{ at, ...flow, p50Seconds: 0.012, p99Seconds: 0.18, backlog: 20 }] },
  })
  @ApiOkResponse({ schema: seriesSchema })
  async series(
    @CurrentPrincipal() principal: Principal,
    @Query() query: SeriesQuery,
  ): Promise<{ readonly data: readonly Point[] }> {
    return { data: await this.getSeries.execute(principal, query, query.rangeSeconds) };
  }
}
