import type { OutgoingHttpHeaders } from 'node:http';
import { applyDecorators, Body, Controller, Get, Param, Post, Query, Res } from '@nestjs/common';
import { ApiResponse, ApiTags } from '@nestjs/swagger';
import type { FastifyReply } from 'fastify';

import {
  queueStatsExample,
  queueStatsSchema,
  receiveExample,
} from '#kafka/contracts/queues.contracts.js';
import { CurrentPrincipal } from '#kits/auth/current-principal.decorator.js';
import { OpenTo, ShowsPayloads, viewOf } from '#kits/auth/narrow-scopes/open-to.decorator.js';
import { seesTopicFigures } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequireScope } from '#kits/auth/require-scope.decorator.js';
import { statsView } from '#kits/subscriptions/http/stats.dto.js';
import { InspectSubscriptions } from '#kits/subscriptions/use-cases/inspect-subscriptions.js';
import { visibleStats } from '#kits/subscriptions/visible-stats.js';
import { acceptedTypes } from '#lib/http/accepted-types.js';
import { KeepDigits } from '#lib/http/body-parsers.js';
import { JSON_BODY } from '#lib/http/json-body.js';
import { PROBLEM_JSON, problemOf } from '#lib/http/problem.js';
import { Explain, PathExamples, type Explanation } from '#lib/openapi/explain.decorator.js';
import { Responds } from '#lib/openapi/responds.decorator.js';
import { heartbeatSchema, type Heartbeat } from '#model/deliveries/member-shapes.js';
import type { SettleRequest } from '#model/deliveries/queue-shapes.js';
import type { CountableStats } from '#model/deliveries/state-counts.js';
import { BINARY_JOBS, binaryParts, MAX_RESPONSE_BYTES } from '../domain/receive-response.js';
import { QueueAccess } from '../leasing/owners/queue-access.js';
import { AnswerHeartbeat } from '../use-cases/answer-heartbeat.js';
import { ReceiveJobs, type Received } from '../use-cases/receive-jobs.js';
import { SettleJobs, settleReply, type Settled } from '../use-cases/settle-jobs.js';
import {
  AckBody,
  ExtendBody,
  HeartbeatBody,
  NackBody,
  PeekQuery,
  ReceiptsBody,
  ReceiveBody,
  receivedJobs,
  RejectBody,
  seenJobs,
  settleResults,
} from './queues.dto.js';

import * as sample from '#model/samples.js';

const receipts = [sample.receipt];

/** A route that settles receipts, and responds with a result for each. */
const SettlesReceipts = (explanation: Explanation): MethodDecorator =>
  applyDecorators(
    Explain({ ...explanation, response: { results: [{ index: 0, ok: true }] } }),
    Responds(settleResults),
  );

/** The REST routes for workers. */
@ApiTags('queues')
@PathExamples({ id: 'payments' })
@Controller('queues/:id')
export class QueuesController {
  constructor(
    private readonly access: QueueAccess,
    private readonly inspect: InspectSubscriptions,
    private readonly receiveJobs: ReceiveJobs,
    private readonly settleJobs: SettleJobs,
    private readonly heartbeats: AnswerHeartbeat,
  ) {}

  @Post('receive')
  @KeepDigits()
  @ShowsPayloads()
  @RequireScope('consume')
  @Explain({
    summary: 'Receive messages',
    description:
      'Leases up to `max` messages, and waits up to `waitSeconds` for the first. A message returns to the queue if its lease ends without a result. `ack` and `nack` settle earlier messages in the same request.',
    request: receiveExample.request,
    response: receiveExample.reply,
    variants: { [BINARY_JOBS]: '<length of the JSON><JSON><payloads>' },
  })
  @Responds(receivedJobs)
  async receive(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Body() body: ReceiveBody,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    const gone = new AbortController();
    let received: Received | undefined;
    if (reply.raw.destroyed) gone.abort();
    reply.raw.once('close', () => {
      if (reply.raw.writableFinished) return;
      gone.abort();
      void received?.undo();
    });
    const isBinary = acceptedTypes(reply.request.headers.accept).includes(BINARY_JOBS);
    const worker = { gone: gone.signal, maxBytes: MAX_RESPONSE_BYTES, isBinary };
    received = await this.receiveJobs.execute(principal, id, body, worker);
    if (received.payloads.length === 0) void reply.type(JSON_BODY).send(received.json);
    else sendBinary(reply, binaryParts(received));
  }

  @Post('ack')
  @RequireScope('consume')
  @KeepDigits()
  @SettlesReceipts({
    summary: 'Acknowledge messages',
    description: 'Finishes messages permanently. Check `results`: each receipt has its own.',
    request: { receipts },
  })
  ack(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Body() body: AckBody,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    return this.settle(reply, principal, id, { ...body, verb: 'ack' });
  }

  @Post('nack')
  @KeepDigits()
  @RequireScope('consume')
  @SettlesReceipts({
    summary: 'Return failed messages',
    description:
      "The messages return after `delaySeconds` or the queue's back-off. The delivery counts towards `retry.maxAttempts`.",
    request: { receipts, delaySeconds: 60, reason: 'The bank does not respond.' },
  })
  nack(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Body() body: NackBody,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    return this.settle(reply, principal, id, { ...body, verb: 'nack' });
  }

  @Post('release')
  @RequireScope('consume')
  @KeepDigits()
  @SettlesReceipts({
    summary: 'Return or snooze messages',
    description:
      'The delivery does not count. The messages return at once, or with `delaySeconds` or `unhandledSeconds` after a pause. They keep their `progress`.',
    request: { receipts },
  })
  release(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Body() body: ReceiptsBody,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    return this.settle(reply, principal, id, { ...body, verb: 'release' });
  }

  @Post('extend')
  @RequireScope('consume')
  @KeepDigits()
  @SettlesReceipts({
    summary: 'Extend leases',
    description: 'The leases last `leaseSeconds` from now on. The receipts stay valid.',
    request: { receipts, leaseSeconds: 120 },
  })
  extend(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Body() body: ExtendBody,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    return this.settle(reply, principal, id, { ...body, verb: 'extend' });
  }

  @Post('reject')
  @KeepDigits()
  @RequireScope('consume')
  @SettlesReceipts({
    summary: 'Reject messages',
    description: 'The messages become dead letters without further deliveries.',
    request: { receipts, reason: 'The card has expired.' },
  })
  reject(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Body() body: RejectBody,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    return this.settle(reply, principal, id, { ...body, verb: 'reject' });
  }

  @Post('heartbeat')
  @RequireScope('consume')
  @Explain({
    summary: "Report a consumer group member's partitions",
    description:
      'For a queue with `consumerGroup`. `withMillrace` calls it about once a second. It returns the offsets to commit, and moves the queue to where the group has got without it. It fails with 503 while one of the partitions is not served.',
    request: { partitions: [{ partition: 0, epoch: 0 }] },
    response: {
      uid: sample.uid,
      reasonToWait: null,
      mayReadKafka: true,
      rules: { ordering: 'key-or-partition', maxAttempts: 6, firstBackoffSeconds: 1 },
      ignoresHeaders: false,
      isFailing: false,
      partitions: [
        {
          partition: 0,
          epoch: 0,
          state: 'known',
          offset: 41,
          until: 57,
          unfinished: [[41, 8_350_247]],
          startOffset: 0,
          topicId: '7f3a9c52-1d4e-4b8a-9e61-2c5d8f0b7a13',
          isTroubled: true,
          leased: 0,
        },
      ],
      moved: [],
    },
  })
  @Responds({ status: 200, schema: heartbeatSchema })
  heartbeat(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Body() body: HeartbeatBody,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<Heartbeat> {
    return this.heartbeats.execute(principal, id, body, () => reply.raw.destroyed);
  }

  @Get('peek')
  @RequireScope('consume')
  @OpenTo('browse', viewOf('peek'))
  @ShowsPayloads()
  @Explain({
    summary: 'Peek at waiting messages',
    description:
      'Returns messages that wait for a worker, without leasing them. It also shows those settings of the queue that workers rely on, if they are set.',
    response: { messages: [sample.envelope] },
  })
  @ApiResponse(seenJobs)
  async peek(
    @CurrentPrincipal() principal: Principal,
    @Param('id') id: string,
    @Query() { limit }: PeekQuery,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    const text = await this.receiveJobs.peek(principal, id, limit);
    void reply.type(JSON_BODY).send(text);
  }

  @Get('stats')
  @RequireScope('consume', 'read')
  @OpenTo('inspect', viewOf('backlog'))
  @Explain({
    summary: "Count a queue's jobs",
    description: 'Returns the number of jobs in each state. Scale workers by `backlog`.',
    response: queueStatsExample,
  })
  @ApiResponse({ status: 200, schema: queueStatsSchema })
  async stats(@CurrentPrincipal() principal: Principal, @Param('id') id: string): Promise<object> {
    const { uid } = await this.access.require(principal, id);
    const stats = await this.inspect.stats({
      subscriptionUid: uid,
      ownEventsOnly: !seesTopicFigures(principal),
    });
    return statsView(visibleStats(principal, stats as CountableStats));
  }

  private async settle(
    reply: FastifyReply,
    principal: Principal,
    id: string,
    request: SettleRequest,
  ): Promise<void> {
    const settled = await this.settleJobs.execute(principal, id, request);
    void sendResults(reply, settled);
  }
}

/** Fastify would need the parts in one buffer. That copy is garbage of the size of the payloads. */
function sendBinary(reply: FastifyReply, parts: readonly Buffer[]): void {
  const length = parts.reduce((sum, part) => sum + part.length, 0);
  const { raw } = reply.headers({ 'content-type': BINARY_JOBS, 'content-length': length }).hijack();
  raw.writeHead(200, reply.getHeaders() as OutgoingHttpHeaders).cork();
  for (const part of parts) raw.write(part);
  raw.end();
}

/** If nothing counts, the response itself is a problem, so no worker can overlook that. */
function sendResults(reply: FastifyReply, settled: Settled): FastifyReply {
  const { results } = settleReply(settled);
  const { errors } = settled;
  const [first] = errors;
  if (first === undefined || errors.includes(undefined)) return reply.send({ results });
  const { status, headers, body } = problemOf(first, reply.request.id);
  return reply
    .code(status)
    .headers({ ...headers, 'content-type': PROBLEM_JSON })
    .send(JSON.stringify({ ...body, results }));
}
