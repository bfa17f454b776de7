import { Body, Controller, Delete, Get, Headers, Param, Patch, Query, Res } from '@nestjs/common';
import { ApiOkResponse, ApiTags } from '@nestjs/swagger';
import type { FastifyReply } from 'fastify';

import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import {
  OpenTo,
  pageOf,
  ShowsPayloads,
  viewOf,
} from '#kits/auth/narrow-scopes/open-to.decorator.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequireScope } from '#kits/auth/require-scope.decorator.js';
import { mapPage, type Page } from '#lib/collections/paging.js';
import { JSON_BODY } from '#lib/http/json-body.js';
import { setVersion } from '#lib/http/set-version.js';
import { JsonWriter } from '#lib/json/json-writer.js';
import * as s from '#lib/json/schema.js';
import { Explain, PathExamples } from '#lib/openapi/explain.decorator.js';
import { Responds } from '#lib/openapi/responds.decorator.js';
import { writeEvent } from '#model/events/codec/write-event.js';
import { scheduledEventExample, scheduledEventSchema } from '#model/publishing/scheduler-shapes.js';
import * as sample from '#model/samples.js';
import type { ScheduledEventName } from '../domain/scheduled-event.js';
import { ChangeScheduledEvent } from '../use-cases/change-scheduled-event.js';
import { FindScheduledEvents } from '../use-cases/find-scheduled-events.js';
import {
  RescheduleBody,
  ScheduledEventQuery,
  ScheduledEventsQuery,
  scheduledEventView,
  type ScheduledEventView,
} from './scheduled-event.dto.js';
import { viewText } from './view-text.js';

const nameOf = (
  topic: string,
  id: string,
  { tenant, source }: ScheduledEventQuery,
): ScheduledEventName => ({ topic, id, tenant: tenant ?? null, source });

/** The events that wait for their time, or have failed at it. */
@ApiTags('scheduler')
@PathExamples({ topic: 'orders', id: sample.event.id })
@Controller('topics/:topic/scheduled-events')
export class ScheduledEventsController {
  constructor(
    private readonly find: FindScheduledEvents,
    private readonly change: ChangeScheduledEvent,
  ) {}

  @Get()
  @RequireScope('manage')
  @OpenTo('inspect', pageOf('listedScheduledEvent'))
  @Explain({
    summary: "List a topic's scheduled events",
    description:
      'Lists the events that are not published yet: the failed ones first, then by time.',
    response: sample.page(scheduledEventExample),
  })
  @ApiOkResponse({ schema: s.page(scheduledEventSchema) })
  async list(
    @CurrentPrincipal() principal: Principal,
    @Param('topic') topic: string,
    @Query() query: ScheduledEventsQuery,
  ): Promise<Page<ScheduledEventView>> {
    const filter = { topic, tenant: query.tenant ?? null, status: query.status };
    return mapPage(await this.find.list(principal, filter, query), scheduledEventView);
  }

  @Get(':id')
  @RequireScope('publish', 'manage')
  @OpenTo('inspect', viewOf('scheduledEvent'))
  @ShowsPayloads()
  @Explain({
    summary: 'Read a scheduled event',
    description:
      "Finds it by the event's id. A published event is remembered for 24 hours after its time.",
    response: { ...scheduledEventExample, event: sample.event },
  })
  @ApiOkResponse({ schema: scheduledEventSchema })
  async get(
    @CurrentPrincipal() principal: Principal,
    @Param('topic') topic: string,
    @Param('id') id: string,
    @Query() query: ScheduledEventQuery,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<ScheduledEventView | string> {
    const { scheduled, content } = await this.find.get(principal, nameOf(topic, id, query));
    setVersion(reply, scheduled);
    const view = scheduledEventView(scheduled);
    if (content === undefined) return view;
    const out = new JsonWriter();
    writeEvent(out, content);
    reply.type(JSON_BODY);
    return viewText(view, out.take());
  }

  @Patch(':id')
  @RequireScope('publish', 'manage')
  @OpenTo('operate', viewOf('scheduledEvent'))
  @Explain({
    summary: 'Give a scheduled event another time',
    description:
      'Send either `publishAt` or `delaySeconds`. A failed event is tried again at that time. Responds with 409 if it is too late.',
    request: { publishAt: sample.nextWeek },
    response: scheduledEventExample,
  })
  @ApiOkResponse({ schema: scheduledEventSchema })
  async reschedule(
    @CurrentPrincipal() principal: Principal,
    @Param('topic') topic: string,
    @Param('id') id: string,
    @Query() query: ScheduledEventQuery,
    @Body() body: RescheduleBody,
    @Headers('if-match') ifMatch: string | undefined,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<ScheduledEventView> {
    const name = nameOf(topic, id, query);
    const moved = await this.change.move({ principal, name, ifMatch }, body);
    setVersion(reply, moved);
    return scheduledEventView(moved);
  }

  @Delete(':id')
  @RequireScope('publish', 'manage')
  @OpenTo('operate', viewOf('nothing'))
  @Explain({
    summary: 'Cancel a scheduled event',
    description:
      'Deletes an event that waits or has failed. After a 204 it will not be published. Responds with 409 if it is too late.',
  })
  @Responds({ status: 204 })
  cancel(
    @CurrentPrincipal() principal: Principal,
    @Param('topic') topic: string,
    @Param('id') id: string,
    @Query() query: ScheduledEventQuery,
    @Headers('if-match') ifMatch: string | undefined,
  ): Promise<void> {
    return this.change.cancel({ principal, name: nameOf(topic, id, query), ifMatch });
  }
}
