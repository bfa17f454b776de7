import { Injectable, type OnModuleInit } from '@nestjs/common';
import type { FastifyReply } from 'fastify';

import type { Principal } from '#kits/auth/principal.js';
import { resultOf } from '#kits/publishing/domain/stored-events.js';
import { EventRoutes, type EventsRequest } from '#kits/publishing/event-routes.js';
import { IDEMPOTENCY_SECONDS, type Idempotency } from '#kits/publishing/idempotency-key.js';
import {
  eventsOf,
  inRequestOrder,
  responseItemsOf,
  type RequestedEvents,
} from '#kits/publishing/requested-events.js';
import { JSON_BODY } from '#lib/http/json-body.js';
import type { Deduplication } from '../domain/deduplication.js';
import { writeResponse } from '../domain/write-response.js';
import { PublishEachEvent, type PartialResult } from '../use-cases/publish-each-event.js';
import { PublishEvents } from '../use-cases/publish-events.js';
import { publishOperation } from './publish.dto.js';

/** Each event has a key of its own, so that a repeat completes a batch that was partly stored. */
const keyOf = ({ key, fingerprint }: Idempotency, index: number): Deduplication => ({
  key: `${index}:${key}`,
  windowSeconds: IDEMPOTENCY_SECONDS,
  fingerprint,
});

/** An event's own key names the same as the header on a request with only that event. */
function deduplicationOf({ events, idempotency, keys }: RequestedEvents) {
  if (idempotency !== undefined) return events.map((_, index) => keyOf(idempotency, index));
  return keys.length === 0 ? undefined : keys.map((key) => key && keyOf(key, 0));
}

function writePartialResponse(
  requested: RequestedEvents,
  result: PartialResult,
  requestId: string,
): Buffer | string {
  if (requested.refused.size + result.refused.size === 0) return writeResponse(result, true);
  const { topic, accepted, positions } = result;
  const stored = positions.map((position, at) => resultOf(topic, accepted[at]!, position));
  const items = inRequestOrder(requested, inRequestOrder(result, stored));
  return JSON.stringify({ events: responseItemsOf(items, requestId) });
}

/** `POST /v1/topics/{topic}/events`. */
@Injectable()
export class PublishHttpRoute implements OnModuleInit {
  constructor(
    private readonly routes: EventRoutes,
    private readonly publishEvents: PublishEvents,
    private readonly publishEach: PublishEachEvent,
  ) {}

  onModuleInit(): void {
    this.routes.add('events', publishOperation, this.publish.bind(this));
  }

  private async publish(
    request: EventsRequest,
    reply: FastifyReply,
    principal: Principal,
  ): Promise<FastifyReply> {
    const { topic } = request.params;
    const requested = eventsOf(request);
    const { events, batch, partial, calls } = requested;
    const publication = {
      topic,
      events,
      batch,
      principal,
      calls,
      deduplication: deduplicationOf(requested),
      senderWaits: () => !request.raw.socket.destroyed,
    };
    const json = partial
      ? writePartialResponse(requested, await this.publishEach.execute(publication), request.id)
      : writeResponse(await this.publishEvents.execute(publication), batch);
    // Node joins text to the response's head, but writes bytes as a second chunk.
    return reply
      .code(202)
      .header('content-type', JSON_BODY)
      .send(events.length > 1 ? json : json.toString());
  }
}
