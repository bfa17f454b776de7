import {
  Body,
  Controller,
  Delete,
  Get,
  Headers,
  Param,
  Post,
  Put,
  Query,
  RawBody,
  Res,
} from '@nestjs/common';
import { ApiOkResponse, ApiResponse, ApiTags } from '@nestjs/swagger';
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
import { KeepRawBody } from '#lib/http/body-parsers.js';
import { EntityIdPipe } from '#lib/http/entity-id.js';
import { JSON_BODY } from '#lib/http/json-body.js';
import { setVersion, type Write } from '#lib/http/set-version.js';
import { Explain, PathExamples } from '#lib/openapi/explain.decorator.js';
import { Responds } from '#lib/openapi/responds.decorator.js';
import {
  scheduleBodyExample,
  scheduleExample as example,
  scheduleSchema,
} from '#model/publishing/scheduler-shapes.js';
import { ManageSchedules, type ShownSchedule } from '../use-cases/manage-schedules.js';
import { PutSchedule } from '../use-cases/put-schedule.js';
import {
  definitionOf,
  PutScheduleQuery,
  ScheduleBody,
  ScheduleListQuery,
  ScheduleQuery,
  scheduleText,
} from './schedule.dto.js';

import * as s from '#lib/json/schema.js';
import * as sample from '#model/samples.js';

const show = (reply: FastifyReply, schedule: ShownSchedule, write?: Write): string => {
  setVersion(reply.type(JSON_BODY), schedule, write);
  return scheduleText(schedule);
};

/** The REST routes of schedules. */
@ApiTags('schedules')
@PathExamples({ id: 'daily-report' })
@Controller('schedules')
export class SchedulesController {
  constructor(
    private readonly putSchedule: PutSchedule,
    private readonly schedules: ManageSchedules,
  ) {}

  @Get()
  @RequireScope('manage')
  @OpenTo('inspect', pageOf('schedule'))
  @ShowsPayloads()
  @Explain({
    summary: 'List schedules',
    description: 'Returns the schedules that the key may see, sorted by id.',
    response: sample.page(example),
  })
  @ApiOkResponse({ schema: s.page(scheduleSchema) })
  async list(
    @CurrentPrincipal() principal: Principal,
    @Query() query: ScheduleListQuery,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<string> {
    const { data, nextCursor } = await this.schedules.list(principal, query);
    reply.type(JSON_BODY);
    return `{"data":[${data.map(scheduleText).join(',')}],"nextCursor":${JSON.stringify(nextCursor)}}`;
  }

  @Get(':id')
  @RequireScope('manage')
  @OpenTo('inspect', viewOf('schedule'))
  @ShowsPayloads()
  @Explain({
    summary: 'Read a schedule',
    description: 'Returns its definition, its next five runs and its last one.',
    response: example,
  })
  @ApiOkResponse({ schema: scheduleSchema })
  async read(
    @CurrentPrincipal() principal: Principal,
    @Param('id', EntityIdPipe) id: string,
    @Query() { tenant }: ScheduleQuery,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<string> {
    return show(reply, await this.schedules.get(principal, { id, tenant }));
  }

  @Put(':id')
  @KeepRawBody()
  @RequireScope('manage')
  @Explain({
    summary: 'Create or change a schedule',
    description:
      'Publishes an event at every time that the cron expression names, or every `everySeconds`. The key also needs the scope `publish`. Omitted fields get their defaults. An unchanged definition changes nothing, and a paused schedule stays paused.',
    request: scheduleBodyExample,
    response: example,
  })
  @ApiResponse({ status: 201, schema: scheduleSchema, description: 'The schedule was created.' })
  @ApiOkResponse({ schema: scheduleSchema })
  async put(
    @CurrentPrincipal() principal: Principal,
    @Param('id', EntityIdPipe) id: string,
    @Body() body: ScheduleBody,
    @RawBody() text: Buffer,
    @Query() { tenant, dryRun }: PutScheduleQuery,
    @Headers('if-match') ifMatch: string | undefined,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<string> {
    const input = definitionOf(body, text);
    const { schedule, created } = await this.putSchedule.execute(principal, { id, tenant }, input, {
      ifMatch,
      dryRun,
    });
    return show(reply, schedule, { created, dryRun });
  }

  @Post(':id/pause')
  @RequireScope('manage')
  @OpenTo('operate', viewOf('schedule'))
  @ShowsPayloads()
  @Explain({
    summary: 'Pause a schedule',
    description: 'The schedule has no runs until it is resumed.',
    response: { ...example, status: 'paused', nextRuns: [] },
  })
  @Responds({ status: 200, schema: scheduleSchema })
  async pause(
    @CurrentPrincipal() principal: Principal,
    @Param('id', EntityIdPipe) id: string,
    @Query() { tenant }: ScheduleQuery,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<string> {
    return show(reply, await this.schedules.setPaused(principal, { id, tenant }, true));
  }

  @Post(':id/resume')
  @RequireScope('manage')
  @OpenTo('operate', viewOf('schedule'))
  @ShowsPayloads()
  @Explain({
    summary: 'Resume a paused schedule',
    description: 'It continues with its next run. The runs of the pause are not made up for.',
    response: example,
  })
  @Responds({ status: 200, schema: scheduleSchema })
  async resume(
    @CurrentPrincipal() principal: Principal,
    @Param('id', EntityIdPipe) id: string,
    @Query() { tenant }: ScheduleQuery,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<string> {
    return show(reply, await this.schedules.setPaused(principal, { id, tenant }, false));
  }

  @Delete(':id')
  @RequireScope('manage')
  @Explain({
    summary: 'Delete a schedule',
    description: 'A run that is already due is still published.',
  })
  @Responds({ status: 204 })
  delete(
    @CurrentPrincipal() principal: Principal,
    @Param('id', EntityIdPipe) id: string,
    @Query() { tenant }: ScheduleQuery,
    @Headers('if-match') ifMatch: string | undefined,
  ): Promise<void> {
    return this.schedules.delete(principal, { id, tenant }, ifMatch);
  }
}
