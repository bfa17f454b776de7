import { Body, Controller, Get, Header, HttpCode, Param, Post, Query } from '@nestjs/common';
import { ApiBody, ApiResponse, ApiSecurity, ApiTags } from '@nestjs/swagger';

import { ClientGone } from '#common/http/client-gone.decorator.js';
import { Explain, PathExamples } from '#common/openapi/explain.decorator.js';
import * as sample from '#kafka/contracts/samples.js';
import { CurrentPrincipal } from '#shared/auth/current-principal.decorator.js';
import type { Principal } from '#shared/auth/principal.js';
import {
  DEFAULT_TOKEN_SECONDS,
  ReadTokenBody,
  readTokenSchema,
  type ReadTokenView,
} from '#shared/auth/read-token.dto.js';
import { RequireScope, TakesReadToken } from '#shared/auth/require-scope.decorator.js';
import { messageStateSchema, type MessageState } from '../domain/message-state.js';
import { CancelMessage } from '../use-cases/cancel-message.js';
import { FindMessage } from '../use-cases/find-message.js';
import { FollowMessage } from '../use-cases/follow-message.js';
import { IssueMessageToken } from '../use-cases/issue-message-token.js';
import { cancelledSchema, type Cancelled, FollowQuery, MessageQuery } from './messages.dto.js';

/** The routes for one message, by the id that its publisher gave the event. */
@ApiTags('queues')
@PathExamples({ id: 'payments', eventId: sample.event.id })
@Controller('queues/:id/messages/:eventId')
export class MessagesController {
  constructor(
    private readonly find: FindMessage,
    private readonly follow: FollowMessage,
    private readonly issueToken: IssueMessageToken,
    private readonly cancelMessage: CancelMessage,
  ) {}

  @Get()
  @RequireScope('consume')
  @TakesReadToken()
  @ApiSecurity('token')
  @Header('cache-control', 'no-store')
  @Explain({
    summary: "Show a message's state",
    description:
      'Finds the newest event with this id, and can wait for a change. A token sees neither the last error nor the position.',
    response: {
      state: 'leased',
      finished: false,
      partition: 0,
      offset: 41,
      version: '5d41402abc4b2a76',
    },
  })
  @ApiResponse({ status: 200, schema: messageStateSchema })
  state(
    @CurrentPrincipal() principal: Principal,
    @ClientGone() gone: AbortSignal,
    @Param('id') id: string,
    @Param('eventId') eventId: string,
    @Query() query: FollowQuery,
  ): Promise<MessageState> {
    return this.follow.execute(principal, id, { ...query, eventId }, gone);
  }

  @Post('cancel')
  @HttpCode(200)
  @RequireScope('consume')
  @Explain({
    summary: 'Cancel a message',
    description:
      'No worker gets the message from now on. A worker that has it learns of that when it extends its lease. For a finished message, the response is 409.',
    response: { state: 'cancelled' },
  })
  @ApiResponse({ status: 200, schema: cancelledSchema })
  async cancel(
    @CurrentPrincipal() principal: Principal,
    @ClientGone() gone: AbortSignal,
    @Param('id') id: string,
    @Param('eventId') eventId: string,
    @Query() query: MessageQuery,
  ): Promise<Cancelled> {
    return { state: await this.cancelMessage.execute(principal, id, { ...query, eventId }, gone) };
  }

  @Post('tokens')
  @RequireScope('consume')
  @Header('cache-control', 'no-store')
  @Explain({
    summary: 'Create a token for one message',
    description:
      "The token lets a browser read this message's state, progress and result with `?access_token=` until it expires.",
    request: { expiresInSeconds: 30 },
    response: { token: 'mrt_…', expiresAt: sample.later },
  })
  @ApiBody({ type: ReadTokenBody, required: false })
  @ApiResponse({ status: 201, schema: readTokenSchema })
  async token(
    @CurrentPrincipal() principal: Principal,
    @ClientGone() gone: AbortSignal,
    @Param('id') id: string,
    @Param('eventId') eventId: string,
    @Query() query: MessageQuery,
    @Body() { expiresInSeconds = DEFAULT_TOKEN_SECONDS }: ReadTokenBody,
  ): Promise<ReadTokenView> {
    const found = await this.find.execute(principal, id, { ...query, eventId }, gone);
    return this.issueToken.execute(principal, found, expiresInSeconds);
  }
}
