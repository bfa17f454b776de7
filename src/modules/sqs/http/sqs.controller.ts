import { Inject, Injectable, type OnModuleInit } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { IncomingMessage } from 'node:http';

import { holderOf } from '#kits/auth/holder.js';
import { attribute } from '#kits/auth/slow-clients.js';
import { READS_OWN_BODY } from '#lib/http/body-parsers.js';
import type { BodyFault } from '#lib/http/read-body.js';
import { SQS_ROUTES } from '#lib/http/route-table.js';
import type { Quota } from '#lib/quota/quota.js';
import { Quotas, ShareUsedUp } from '#lib/quota/quotas.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { MAX_MESSAGE_BYTES } from '../domain/queue-attributes.js';
import type { Action } from '../domain/requests.js';
import { readSignature } from '../domain/signature.js';
import { invalid, SqsError } from '../domain/sqs.errors.js';
import { AccessKeys } from '../front/access-keys.js';
import { SqsMetrics } from '../front/sqs-metrics.js';
import { MAX_BODY_BYTES, SMALL_BODY_BYTES, UnverifiedBodies } from '../front/unverified-bodies.js';
import { Actions } from './actions.js';
import { actionIn, sqsErrorOf } from './aws-json.js';

const BODY_ERRORS: Readonly<Record<BodyFault, () => Error>> = {
  'too-large': () => invalid(`Message must be shorter than ${MAX_MESSAGE_BYTES} bytes.`),
  'too-slow': () => new SqsError('RequestTimeoutException', 'The body did not arrive in time.'),
  aborted: () => new SqsError('RequestTimeoutException', 'The body is incomplete.'),
  'not-admitted': () => new ShareUsedUp('body_bytes'),
};

/**
 * Serves SQS at `/` and at each queue's URL; only the body selects the queue. It answers in Fastify's
 * first hook, because the signature covers the exact bytes of the body, and errors need SQS's form.
 */
@Injectable()
export class SqsHttpRoute implements OnModuleInit {
  private readonly memory: Quota;
  private readonly bodies: UnverifiedBodies;

  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly host: HttpAdapterHost,
    private readonly keys: AccessKeys,
    private readonly actions: Actions,
    private readonly metrics: SqsMetrics,
    quotas: Quotas,
  ) {
    this.memory = quotas.of('body_bytes');
    this.bodies = new UnverifiedBodies(this.memory, clock);
  }

  onModuleInit(): void {
    const handler = (request: FastifyRequest, reply: FastifyReply): void =>
      void this.respond(request, reply);
    const server = this.host.httpAdapter.getInstance<FastifyInstance>();
    for (const url of SQS_ROUTES)
      server.route({ method: 'POST', url, config: READS_OWN_BODY, onRequest: handler, handler });
  }

  private async respond({ id, raw, headers }: FastifyRequest, reply: FastifyReply): Promise<void> {
    const action = actionIn(headers['x-amz-target']?.toString());
    let outcome = 'ok';
    let body: object;
    try {
      body = await this.execute(action, raw);
    } catch (thrown) {
      const { type, code, status, message } = sqsErrorOf(thrown);
      outcome = type;
      body = { __type: `com.amazonaws.sqs#${type}`, message };
      reply
        .code(status)
        .header('x-amzn-query-error', `${code};${status < 500 ? 'Sender' : 'Receiver'}`);
    }
    this.metrics.requests.inc({ action: action ?? 'other', outcome });
    // Node reads and drops the rest of a body, so that its sender gets the error. That needs an end.
    if (!raw.complete && !(Number(headers['content-length']) <= MAX_BODY_BYTES))
      reply.header('connection', 'close');
    reply.header('x-amzn-requestid', id).header('content-type', 'application/x-amz-json-1.0');
    reply.send(Buffer.from(JSON.stringify(body)));
  }

  private async execute(action: Action | undefined, request: IncomingMessage): Promise<object> {
    const { headers, socket } = request;
    if (headers['x-amz-target'] === undefined)
      throw new SqsError(
        'UnsupportedOperation',
        "X-Amz-Target is missing. Millrace speaks SQS's JSON protocol, which SDKs use since November 2023.",
      );
    const path = request.url!.split('?', 1)[0]!;
    const signature = readSignature(path, request.headersDistinct, this.clock.now().getTime());
    const key = await this.keys.find(signature);
    const body = await this.bodies.read(request, key.holder);
    if (typeof body === 'string') throw BODY_ERRORS[body]();
    const principal = this.keys.verify(key, signature, body);
    const holder = holderOf(principal);
    attribute(request, holder);
    if (action === undefined)
      throw new SqsError(
        'UnsupportedOperation',
        `Millrace does not support ${String(headers['x-amz-target'])}.`,
      );
    const release = body.length > SMALL_BODY_BYTES ? this.memory.take(holder, body.length) : null;
    if (release === undefined) throw new ShareUsedUp('body_bytes');
    const scheme = String(headers['x-forwarded-proto']).startsWith('https') ? 'https' : 'http';
    const caller = {
      principal,
      region: signature.region,
      origin: `${scheme}://${headers.host}`,
      isGone: () => !socket.writable,
    };
    try {
      return await this.actions.execute(action, caller, body);
    } finally {
      release?.();
    }
  }
}
