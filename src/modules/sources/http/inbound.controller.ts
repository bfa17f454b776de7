import { Injectable, Logger, type OnModuleInit } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';

import { attribute } from '#kits/auth/slow-clients.js';
import { READS_OWN_BODY } from '#lib/http/body-parsers.js';
import { sendProblem, visibleError } from '#lib/http/problem.js';
import { OpenApiRegistry } from '#lib/openapi/openapi-registry.js';
import { OpenSources } from '../receiving/open-sources.js';
import { ReceiveRequest } from '../use-cases/receive-request.js';
import { inboundOperations } from './inbound.dto.js';

interface InboundRoute {
  readonly Params: { readonly id: string };
}

/**
 * `/in/{id}`, which needs no API key. It answers in Fastify's first hook: a later one would read the
 * body outside the source's budget, and would refuse a malformed `Content-Type` unseen.
 */
@Injectable()
export class InboundHttpRoute implements OnModuleInit {
  private readonly logger = new Logger('Sources');

  constructor(
    private readonly host: HttpAdapterHost,
    private readonly sources: OpenSources,
    private readonly receiveRequest: ReceiveRequest,
    private readonly openApi: OpenApiRegistry,
  ) {}

  onModuleInit(): void {
    const server = this.host.httpAdapter.getInstance<FastifyInstance>();
    const receive = (request: FastifyRequest<InboundRoute>, reply: FastifyReply): void =>
      void this.receive(request, reply);
    const options = { config: READS_OWN_BODY, exposeHeadRoute: false, onRequest: receive };
    // People add a slash when they paste a URL, and providers follow no redirect.
    for (const url of ['/in/:id', '/in/:id/'])
      server.route<InboundRoute>({
        method: ['POST', 'GET', 'HEAD'],
        url,
        ...options,
        handler: receive,
      });
    this.openApi.add('/in/{id}', 'post', inboundOperations.post);
    this.openApi.add('/in/{id}', 'get', inboundOperations.get);
  }

  private async receive(request: FastifyRequest<InboundRoute>, reply: FastifyReply): Promise<void> {
    const { method, url, headers, raw: stream } = request;
    const mark = url.indexOf('?');
    const query = mark === -1 ? '' : url.slice(mark + 1);
    try {
      const source = await this.sources.find(request.params.id);
      attribute(stream, source.unverified);
      const response = await this.receiveRequest.execute(source, {
        method,
        query,
        headers,
        stream,
      });
      reply.code(response.status).headers(response.headers);
      reply.send(response.body === '' ? undefined : response.body);
    } catch (error) {
      if (visibleError(error).kind === 'internal') this.logger.error(error);
      // Otherwise Node would read the rest of the body, however long it is.
      if (!stream.complete) reply.header('connection', 'close');
      sendProblem(reply, error);
    }
  }
}
