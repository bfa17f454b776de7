import { Body, Controller, Get, HttpCode, Param, Post, Query, Res } from '@nestjs/common';
import { ApiBearerAuth, ApiResponse, ApiTags } from '@nestjs/swagger';
import type { FastifyReply } from 'fastify';

import { CurrentPrincipal } from '../../../auth/current-principal.decorator.js';
import type { Principal } from '../../../auth/principal.js';
import { RequireScope } from '../../../auth/require-scope.decorator.js';
import type { MillraceError } from '../../../common/errors/millrace-error.js';
import { PROBLEM_JSON, problemOf } from '../../../common/http/problem.js';
import type { LeaseReport } from '../../../delivery/engine/leases.js';
import { encodeReceipt } from '../domain/receipt.js';
import { PeekMessages } from '../use-cases/peek-messages.js';
import { ReceiveMessages, type Received } from '../use-cases/receive-messages.js';
import { ReportResults } from '../use-cases/report-results.js';
import { eventText, messageText } from './message-text.js';
import {
  ExtendBody,
  NackBody,
  PeekQuery,
  ReceiptsBody,
  ReceiveBody,
  RejectBody,
} from './queues.bodies.js';
import { receivedMessages, reportedResults, seenMessages } from './queues.openapi.js';

const JSON_TYPE = 'application/json; charset=utf-8';

/** The REST routes for workers. */
@ApiTags('queues')
@ApiBearerAuth('key')
@Controller('queues/:id')
export class QueuesController {
  constructor(
    private readonly receiveMessages: ReceiveMessages,
    private readonly reportResults: ReportResults,
    private readonly peekMessages: PeekMessages,
  ) {}

  @Post('receive')
  @HttpCode(200)
  @RequireScope('consume')
  @ApiResponse(receivedMessages)
  async receive(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Body() body: ReceiveBody,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    const gone = new AbortController();
    let received: Received | undefined;
    reply.raw.once('close', () => {
      gone.abort();
      // The worker has not got them, so this was no delivery.
      if (received !== undefined && !reply.raw.writableFinished) {
        void this.release(principal, id, received);
      }
    });
    received = await this.receiveMessages.execute(principal, id, body, gone.signal);
    if (gone.signal.aborted) await this.release(principal, id, received);
    const { queue, messages } = received;
    const list = messages.map((message) => messageText(queue, message)).join(',');
    const status =
      messages.length > 0 || queue.status === 'active' ? '' : `,"status":"${queue.status}"`;
    await reply.type(JSON_TYPE).send(`{"messages":[${list}]${status}}`);
  }

  @Post('ack')
  @HttpCode(200)
  @RequireScope('consume')
  @ApiResponse(reportedResults)
  ack(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Body() { receipts }: ReceiptsBody,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    return this.report(reply, principal, id, receipts, { verb: 'ack' });
  }

  @Post('nack')
  @HttpCode(200)
  @RequireScope('consume')
  @ApiResponse(reportedResults)
  nack(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Body() { receipts, delaySeconds }: NackBody,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    const delayMs = delaySeconds === undefined ? null : delaySeconds * 1_000;
    return this.report(reply, principal, id, receipts, { verb: 'nack', delayMs });
  }

  @Post('release')
  @HttpCode(200)
  @RequireScope('consume')
  @ApiResponse(reportedResults)
  returnUntouched(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Body() { receipts }: ReceiptsBody,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    return this.report(reply, principal, id, receipts, { verb: 'release' });
  }

  @Post('extend')
  @HttpCode(200)
  @RequireScope('consume')
  @ApiResponse(reportedResults)
  extend(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Body() { receipts, leaseSeconds }: ExtendBody,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    const leaseMs = leaseSeconds === undefined ? null : leaseSeconds * 1_000;
    return this.report(reply, principal, id, receipts, { verb: 'extend', leaseMs });
  }

  @Post('reject')
  @HttpCode(200)
  @RequireScope('consume')
  @ApiResponse(reportedResults)
  reject(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Body() { receipts, reason = 'The worker rejected the message.' }: RejectBody,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    return this.report(reply, principal, id, receipts, { verb: 'reject', reason });
  }

  @Get('peek')
  @RequireScope('consume')
  @ApiResponse(seenMessages)
  async peek(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Query() { limit }: PeekQuery,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    const gone = new AbortController();
    reply.raw.once('close', () => gone.abort());
    const { queue, messages } = await this.peekMessages.execute(principal, id, limit, gone.signal);
    const list = messages.map((message) => eventText(queue, message.event, message)).join(',');
    await reply.type(JSON_TYPE).send(`{"messages":[${list}]}`);
  }

  private async release(
    principal: Principal,
    id: string,
    { queue, messages }: Received,
  ): Promise<void> {
    const receipts = messages.map(({ name }) => encodeReceipt(queue.uid, name));
    await this.reportResults.execute(principal, id, receipts, { verb: 'release' });
  }

  private async report(
    reply: FastifyReply,
    principal: Principal,
    id: string,
    receipts: readonly string[],
    report: LeaseReport,
  ): Promise<void> {
    const errors = await this.reportResults.execute(principal, id, receipts, report);
    await sendResults(reply, errors);
  }
}

/** If nothing counts, the response itself is a problem, so no worker can overlook that. */
function sendResults(
  reply: FastifyReply,
  errors: readonly (MillraceError | undefined)[],
): FastifyReply {
  const results = errors.map((error, index) =>
    error === undefined ? { index, ok: true } : { index, problem: problemOf(error).body },
  );
  const [first] = errors;
  if (first === undefined || errors.includes(undefined)) return reply.send({ results });
  const { status, headers, body } = problemOf(first, reply.request.id);
  return reply
    .code(status)
    .headers({ ...headers, 'content-type': PROBLEM_JSON })
    .send(JSON.stringify({ ...body, results }));
}
