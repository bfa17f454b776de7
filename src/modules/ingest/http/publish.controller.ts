import { Injectable, type OnModuleInit } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';

import { newUid } from '#common/entities/ids.js';
import { parseHttpEvents } from '#common/events/codec/http-binding.js';
import { useRawBodies } from '#common/http/body-parsers.js';
import { sendProblem } from '#common/http/problem.js';
import { OpenApiRegistry } from '#common/openapi/openapi-registry.js';
import { principalOfCall, rememberPrincipal } from '#shared/auth/current-principal.decorator.js';
import { KeyUses } from '#shared/auth/key-uses.js';
import { KeyVerifier } from '#shared/auth/key-verifier.js';
import { requirePublishing, requireScope } from '#shared/auth/permissions.js';
import type { Principal } from '#shared/auth/principal.js';
import { RequestVerifier } from '#shared/auth/request-verifier.js';
import { BodyEmpty } from '../domain/ingest.errors.js';
import { writeResponse } from '../domain/write-response.js';
import { PublishEvents } from '../use-cases/publish-events.js';
import { publishOperation } from './publish.dto.js';

/** Maximum size of a publish request's body. */
export const MAX_BODY_BYTES = 16 * 1024 * 1024;

const NO_BODY = Buffer.alloc(0);

interface PublishRoute {
  readonly Params: { readonly topic: string };
  readonly Querystring: Readonly<Record<string, unknown>>;
}

type PublishRequest = FastifyRequest<PublishRoute>;

/**
 * `POST /v1/topics/{topic}/events`. Registered directly on Fastify, because Nest's guards, pipes
 * and interceptors would take longer than the publishing itself.
 */
@Injectable()
export class PublishHttpRoute implements OnModuleInit {
  constructor(
    private readonly host: HttpAdapterHost,
    private readonly keys: KeyVerifier,
    private readonly requests: RequestVerifier,
    private readonly uses: KeyUses,
    private readonly publishEvents: PublishEvents,
    private readonly openApi: OpenApiRegistry,
  ) {}

  onModuleInit(): void {
    const server = this.host.httpAdapter.getInstance<FastifyInstance>();
    server.register(async (part) => {
      useRawBodies(part);
      part.setErrorHandler((error, _request, reply) => sendProblem(reply, error));
      part.post<PublishRoute>(
        '/v1/topics/:topic/events',
        {
          bodyLimit: MAX_BODY_BYTES,
          onRequest: (request, _reply, done) => this.admit(request, done),
        },
        (request, reply) => this.publish(request, reply),
      );
    });
    this.openApi.add('/v1/topics/{topic}/events', 'post', publishOperation);
  }

  /** Checks the key before the body is read. Avoids a promise if the key is already known. */
  private admit(request: PublishRequest, done: (error?: Error) => void): void {
    const { authorization } = request.headers;
    const principal = this.keys.verifyNow(authorization);
    if (principal === undefined) void this.admitLater(request, done);
    else done(this.authorise(request, principal));
  }

  private async admitLater(request: PublishRequest, done: (error?: Error) => void): Promise<void> {
    const error = await this.requests.verify(request).then(
      (principal) => this.authorise(request, principal),
      (failure: Error) => failure,
    );
    done(error);
  }

  /** Stores the principal of a request, or returns the reason why it may not publish to the topic. */
  private authorise(request: PublishRequest, principal: Principal): Error | undefined {
    this.uses.note(principal.keyUid);
    try {
      requireScope(principal, 'publish');
      requirePublishing(principal, request.params.topic);
      rememberPrincipal(request, principal);
      return undefined;
    } catch (error) {
      return error as Error;
    }
  }

  private async publish(request: PublishRequest, reply: FastifyReply): Promise<FastifyReply> {
    const principal = principalOfCall(request);
    if (principal === undefined) throw new Error('A publish request has no principal.');
    const { headers, query, params } = request;
    const { topic } = params;
    const body = Buffer.isBuffer(request.body) ? request.body : NO_BODY;
    if (body.length === 0 && headers['ce-specversion'] === undefined) {
      throw new BodyEmpty('The request has no body. Send an event or a batch.');
    }
    const contentType = headers['content-type'];
    const { events, batch } = parseHttpEvents({
      contentType,
      headers,
      query,
      body,
      topic,
      newId: newUid,
    });
    const stored = await this.publishEvents.execute({ topic, events, batch, principal });
    const json = writeResponse(stored, batch);
    // Node joins text to the response's head, but writes bytes as a second chunk.
    return reply
      .code(202)
      .header('content-type', 'application/json; charset=utf-8')
      .send(batch ? json : json.toString());
  }
}
