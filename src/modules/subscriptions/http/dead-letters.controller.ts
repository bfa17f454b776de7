import { Body, Controller, Delete, Get, HttpCode, Param, Post, Query, Res } from '@nestjs/common';
import { ApiResponse, ApiTags } from '@nestjs/swagger';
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
import { accepted, acceptedHeaders } from '#kits/subscriptions/http/operation.dto.js';
import type { Page } from '#lib/collections/paging.js';
import { chosenPosition } from '#lib/http/chosen-position.js';
import * as s from '#lib/json/schema.js';
import { Explain, PathExamples } from '#lib/openapi/explain.decorator.js';
import { Responds } from '#lib/openapi/responds.decorator.js';
import {
  deadLetterSchema,
  operationSchema,
  type DeadLetterSummary,
  type OperationState,
} from '#model/deliveries/delivery-shapes.js';
import * as sample from '#model/samples.js';
import { AskDelivery } from '../use-cases/ask-delivery.js';
import { ManageDeadLetters } from '../use-cases/manage-dead-letters.js';
import {
  deadLetterWithEventSchema,
  DeleteLettersBody,
  failedExample,
  LetterQuery,
  LettersQuery,
  deadLetterCountSchema,
  type DeadLetterWithEventView,
  type DeadLetterCountView,
} from './delivery.dto.js';

const letter = { id: sample.messageId, ...failedExample, deadAt: sample.later };

/** A subscription's dead letters. */
@ApiTags('subscriptions')
@PathExamples({ id: 'mail', messageId: sample.messageId })
@Controller('subscriptions/:id/dead-letters')
export class SubscriptionDeadLettersController {
  constructor(
    private readonly askDelivery: AskDelivery,
    private readonly deadLetters: ManageDeadLetters,
  ) {}

  @Get()
  @RequireScope('manage')
  @OpenTo('inspect', pageOf('deadLetter'))
  @Explain({
    summary: 'List dead letters',
    description: 'Returns the events that Millrace gave up, oldest first, without payloads.',
    response: sample.page(letter),
  })
  @ApiResponse({ status: 200, schema: s.page(deadLetterSchema) })
  async list(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Query() query: LettersQuery,
  ): Promise<Page<DeadLetterSummary>> {
    const page = { limit: query.limit, after: query.cursor ?? null, name: query.name };
    const { deadLetters, next } = await this.askDelivery.execute(
      principal,
      id,
      'deadLetters',
      page,
    );
    return { data: deadLetters, nextCursor: next };
  }

  @Get(':messageId')
  @RequireScope('manage')
  @OpenTo('inspect', viewOf('deadLetter'))
  @ShowsPayloads()
  @Explain({
    summary: 'Read a dead letter',
    description: 'Returns the event and its last error, even if the topic no longer has the event.',
    response: { ...letter, headers: [], event: sample.event },
  })
  @ApiResponse({ status: 200, schema: deadLetterWithEventSchema })
  async get(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Param('messageId') messageId: string,
    @Query() query: LetterQuery,
  ): Promise<DeadLetterWithEventView> {
    const { deadLetter, ...more } = await this.deadLetters.get(
      principal,
      id,
      messageId,
      chosenPosition(query),
    );
    return { ...deadLetter, ...more };
  }

  @Delete(':messageId')
  @HttpCode(204)
  @RequireScope('manage')
  @Explain({
    summary: 'Delete a dead letter',
    description:
      'Deletes it permanently. The topic does not change. If several have this id, it needs `partition` and `offset`.',
  })
  async delete(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Param('messageId') messageId: string,
    @Query() query: LetterQuery,
  ): Promise<void> {
    await this.deadLetters.delete(principal, id, messageId, chosenPosition(query));
  }

  @Post('delete')
  @RequireScope('manage')
  @Explain({
    summary: 'Delete many dead letters',
    description:
      'Deletes those in `ids` or `group`, or `all`, permanently. `dryRun` only counts them, and returns a `confirmation` that deletes the counted ones and no others.',
    request: { ids: [letter.id] },
    response: sample.operation('delete'),
    variants: { 200: { total: 1, ...sample.confirmable } },
  })
  @Responds({ status: 200, schema: deadLetterCountSchema, description: 'With `dryRun`.' })
  @ApiResponse({ status: 202, schema: operationSchema, headers: acceptedHeaders })
  async deleteMany(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Body() body: DeleteLettersBody,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<OperationState | DeadLetterCountView> {
    const deletion = await this.deadLetters.deleteMany(principal, id, body);
    return 'id' in deletion ? accepted(reply.code(202), deletion) : deletion;
  }
}
