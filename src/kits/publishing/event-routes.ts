import { Injectable } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';

import { principalOfCall, rememberPrincipal } from '#kits/auth/current-principal.decorator.js';
import { KeyUses } from '#kits/auth/key-uses.js';
import { KeyVerifier } from '#kits/auth/key-verifier.js';
import { OpenTopics } from '#kits/auth/open-topics.js';
import { mayPublishTo, requirePublishing, requireScope } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequestVerifier } from '#kits/auth/request-verifier.js';
import { useRawBodies } from '#lib/http/body-parsers.js';
import { sendProblem } from '#lib/http/problem.js';
import { OpenApiRegistry, type OpenApiOperation } from '#lib/openapi/openapi-registry.js';
import type { Query } from '#model/events/codec/http-binding.js';
import { AdoptionOffers } from './adoption/adoption-offers.js';

/** Maximum size of a body with events. */
export const MAX_BODY_BYTES = 16 * 1024 * 1024;

interface EventsRoute {
  readonly Params: { readonly topic: string };
  readonly Querystring: Query;
}

/** A request that brings events for a topic. */
export type EventsRequest = FastifyRequest<EventsRoute>;

/** Responds to a request whose key may publish to the topic. */
export type EventsHandler = (
  request: EventsRequest,
  reply: FastifyReply,
  principal: Principal,
) => Promise<FastifyReply>;

/**
 * Adds routes that take events. They are registered directly on Fastify, because Nest's guards,
 * pipes and interceptors would take longer than the publishing itself.
 */
@Injectable()
export class EventRoutes {
  constructor(
    private readonly host: HttpAdapterHost,
    private readonly keys: KeyVerifier,
    private readonly requests: RequestVerifier,
    private readonly uses: KeyUses,
    private readonly openTopics: OpenTopics,
    private readonly openApi: OpenApiRegistry,
    private readonly offers: AdoptionOffers,
  ) {}

  /** Adds `POST /v1/topics/{topic}/{name}`. Call it before the server listens. */
  add(name: string, operation: OpenApiOperation, handle: EventsHandler): void {
    const server = this.host.httpAdapter.getInstance<FastifyInstance>();
    server.register(async (part) => {
      useRawBodies(part);
      part.setErrorHandler(async (error, request, reply) =>
        sendProblem(reply, await this.offers.addTo(error, principalOfCall(request))),
      );
      part.post<EventsRoute>(
        `/v1/topics/:topic/${name}`,
        {
          bodyLimit: MAX_BODY_BYTES,
          onRequest: (request, _reply, done) => this.admit(request, done),
        },
        (request, reply) => {
          const principal = principalOfCall(request);
          if (principal === undefined) throw new Error('A publish request has no principal.');
          return handle(request, reply, principal);
        },
      );
    });
    this.openApi.add(`/v1/topics/{topic}/${name}`, 'post', operation);
  }

  /** Checks the key before the body is read. Avoids a promise if the key is already known. */
  private admit(request: EventsRequest, done: (error?: Error) => void): void {
    const { authorization } = request.headers;
    const principal = this.keys.verifyNow(authorization);
    if (principal === undefined || !mayPublishTo(principal, request.params.topic))
      void this.admitLater(request, done);
    else done(this.authorise(request, principal));
  }

  private async admitLater(request: EventsRequest, done: (error?: Error) => void): Promise<void> {
    const error = await this.requests
      .verify(request)
      .then((caller) => this.openTopics.grantFor(caller, request.params.topic))
      .then(
        (principal) => this.authorise(request, principal),
        (failure: Error) => failure,
      );
    done(error);
  }

  /** Stores the principal of a request, or returns the reason why it may not publish to the topic. */
  private authorise(request: EventsRequest, principal: Principal): Error | undefined {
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
}
