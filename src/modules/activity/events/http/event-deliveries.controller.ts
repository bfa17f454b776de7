import { Body, Controller, Get, Param, Post, Query } from '@nestjs/common';
import { ApiOkResponse, ApiTags } from '@nestjs/swagger';

import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import { holderOf } from '#kits/auth/holder.js';
import {
  OpenTo,
  pageOf,
  ShowsPayloads,
  viewOf,
} from '#kits/auth/narrow-scopes/open-to.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequireScope } from '#kits/auth/require-scope.decorator.js';
import { ClientGone } from '#lib/http/client-gone.decorator.js';
import { parseFilterText } from '#lib/http/filter-text.js';
import { problemOf } from '#lib/http/problem.js';
import { RequestInvalid } from '#lib/http/request-errors.js';
import type * as s from '#lib/json/schema.js';
import { Explain, PathExamples } from '#lib/openapi/explain.decorator.js';
import { Responds } from '#lib/openapi/responds.decorator.js';
import { Quotas } from '#lib/quota/quotas.js';
import { parseTimestamp } from '#lib/time/timestamp.js';
import { isMessageId } from '#model/events/message-id.js';
import * as sample from '#model/samples.js';
import { attemptExample, chosenEvent } from '../../attempts/http/attempt.dto.js';
import { AwaitEvents } from '../use-cases/await-events.js';
import { GetEventDeliveries } from '../use-cases/get-event-deliveries.js';
import { ListEvents, type EventList } from '../use-cases/list-events.js';
import {
  EventDeliveriesQuery,
  eventDeliveriesSchema,
  FindEventQuery,
  foundSchema,
  ListEventsQuery,
  outcomeView,
  waitAnswersSchema,
  WaitsBody,
} from './event-deliveries.dto.js';

const type = JSON.stringify(sample.event.type);
const clause = { field: 'type', test: 'exact', negated: false, expected: type, found: type };
const foundExample = {
  ...sample.page({
    ...sample.position,
    storedAt: sample.at,
    eventId: sample.event.id,
    source: sample.event.source,
    type: sample.event.type,
    key: null,
    tenant: null,
    excerpt: '{"order":1042}',
  }),
  searched: {
    from: sample.at,
    to: sample.later,
    backTo: sample.at,
    topics: 1,
    skippedTopics: [],
  },
};

/** Finds an event, and shows what became of it. */
@ApiTags('activity')
@PathExamples({ topic: 'orders', partition: 0, offset: 41, messageId: sample.messageId })
@Controller()
export class EventDeliveriesController {
  constructor(
    private readonly getDeliveries: GetEventDeliveries,
    private readonly awaitEvents: AwaitEvents,
    private readonly listEvents: ListEvents,
    private readonly quotas: Quotas,
  ) {}

  @Get('topics/:topic/events/:partition/:offset/deliveries')
  @RequireScope('manage', 'publish')
  @OpenTo('inspect', viewOf('deliveriesOfEvent'))
  @ShowsPayloads()
  @Explain({
    summary: "List an event's deliveries",
    description:
      "Lists the topic's subscriptions, matching ones first: why each matches or does not, its attempts, the event's present state, and what comes next. `groups` says how far the topic's consumer groups are.",
    response: {
      messageId: sample.messageId,
      key: sample.event.partitionkey,
      storedAt: sample.at,
      attemptsCompleteSince: sample.at,
      totals: {
        subscriptions: 1,
        matched: 1,
        unknown: 0,
        beforeStart: 0,
        filtered: 0,
        otherTenant: 0,
      },
      groups: [{ id: 'shipping-server', state: 'passed' }],
      ...sample.page({
        subscription: { id: 'mail', kind: 'webhook', tenant: null, status: 'active' },
        match: {
          result: 'matched',
          startOffset: 0,
          filter: { revision: 1, isCurrent: true, clauses: [clause], moreClauses: 0 },
        },
        state: 'retrying',
        reason: null,
        resultKept: false,
        finished: false,
        error: attemptExample.error,
        next: { step: 'attempt', at: sample.later },
        deliveredAt: null,
        attempts: [attemptExample],
        hasEarlierAttempts: false,
      }),
    },
  })
  @ApiOkResponse({ schema: eventDeliveriesSchema })
  async deliveries(
    @CurrentPrincipal() principal: Principal,
    @ClientGone() gone: AbortSignal,
    @Param('topic') topic: string,
    @Param('partition') partition: number,
    @Param('offset') offset: number,
    @Query() query: EventDeliveriesQuery,
  ): Promise<s.Infer<typeof eventDeliveriesSchema>> {
    const chosen = chosenEvent(partition, offset);
    const page = await this.quotas.scan(holderOf(principal), gone, () =>
      this.getDeliveries.execute(principal, topic, chosen, query),
    );
    return { ...page, data: page.data.map(outcomeView) };
  }

  @Post('topics/:topic/waits')
  @ShowsPayloads()
  @RequireScope('manage', 'publish', 'consume')
  @Explain({
    summary: 'Wait for many events',
    description:
      'Responds as soon as the subscriptions have finished some of these events, and lists those. A wait that fails has its own `problem`. The request changes nothing. With only the scope `consume`, name your queues in `subscriptions`, and give each `messageId`.',
    request: { waits: [{ id: sample.uid, partition: 0, offset: 41 }], waitSeconds: 20 },
    response: { data: [{ id: sample.uid, finished: true, outcomes: [] }] },
  })
  @Responds({ status: 200, schema: waitAnswersSchema })
  async waits(
    @CurrentPrincipal() principal: Principal,
    @ClientGone() gone: AbortSignal,
    @Param('topic') topic: string,
    @Body() { waits, subscriptions, waitSeconds }: WaitsBody,
  ) {
    for (const { partition, offset, messageId = '' } of waits)
      if (
        (partition === undefined) !== (offset === undefined) ||
        (offset === undefined && !isMessageId(messageId))
      )
        throw new RequestInvalid('Give `partition` and `offset`, or only a valid `messageId`.');
    const subscription = subscriptions?.join();
    const request = { principal, topic, waits, subscription, waitSeconds, gone };
    const answers = await this.awaitEvents.execute(request);
    return {
      data: answers.map(({ error, ...rest }) => ({
        ...rest,
        outcomes: rest.outcomes.map(outcomeView),
        problem: error && problemOf(error).body,
      })),
    };
  }

  @Get('events')
  @RequireScope('consume')
  @OpenTo('inspect', pageOf('foundEvent'))
  @ShowsPayloads()
  @Explain({
    summary: 'Search the events of all topics',
    description:
      'Lists stored events by text, tenant, type and time, newest first. Each request reads a limited part: repeat it with `cursor` until `nextCursor` is null.',
    response: foundExample,
  })
  @ApiOkResponse({ schema: foundSchema })
  async list(
    @CurrentPrincipal() principal: Principal,
    @ClientGone() gone: AbortSignal,
    @Query() query: ListEventsQuery,
  ): Promise<EventList> {
    const range = { from: timeOf(query, 'from'), to: timeOf(query, 'to') };
    const filter = parseFilterText(query.filter);
    return this.quotas.scan(holderOf(principal), gone, () =>
      this.listEvents.execute(principal, { ...query, ...range, text: query.q, filter }),
    );
  }

  @Get('events/:messageId')
  @RequireScope('consume')
  @OpenTo('inspect', pageOf('foundEvent'))
  @ShowsPayloads()
  @Explain({
    summary: 'Find an event by its message id',
    description:
      'Searches for all stored copies of an event, newest first. Each request reads a limited part: repeat it with `cursor` until `nextCursor` is null.',
    response: foundExample,
  })
  @ApiOkResponse({ schema: foundSchema })
  async find(
    @CurrentPrincipal() principal: Principal,
    @ClientGone() gone: AbortSignal,
    @Param('messageId') messageId: string,
    @Query() query: FindEventQuery,
  ): Promise<EventList> {
    if (!isMessageId(messageId))
      throw new RequestInvalid('A message id is msg_ and 26 characters from a-z and 2-7.');
    const range = { from: timeOf(query, 'from'), to: timeOf(query, 'to') };
    return this.quotas.scan(holderOf(principal), gone, () =>
      this.listEvents.execute(principal, { ...query, ...range, messageId }),
    );
  }
}

function timeOf(query: FindEventQuery, name: 'from' | 'to'): number | undefined {
  const text = query[name];
  if (text === undefined) return undefined;
  const time = parseTimestamp(text);
  if (time === undefined) throw new RequestInvalid(`\`${name}\` must be an RFC 3339 time.`);
  return time;
}
