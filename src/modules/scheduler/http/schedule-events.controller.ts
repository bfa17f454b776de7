import { Injectable, type OnModuleInit } from '@nestjs/common';
import type { FastifyReply } from 'fastify';

import type { Principal } from '#kits/auth/principal.js';
import {
  eventsExamples,
  eventsInput,
  failedItemSchema,
  problem,
} from '#kits/publishing/event-routes.dto.js';
import { EventRoutes, type EventsRequest } from '#kits/publishing/event-routes.js';
import { eventsOf, inRequestOrder, responseItemsOf } from '#kits/publishing/requested-events.js';
import * as s from '#lib/json/schema.js';
import { explanation } from '#lib/openapi/explain.decorator.js';
import type { OpenApiOperation } from '#lib/openapi/openapi-registry.js';
import { plainEvent } from '#model/events/cloud-event.js';
import {
  replaceField,
  scheduledEventExample,
  scheduledEventSchema,
  timeFields,
} from '#model/publishing/scheduler-shapes.js';
import { ScheduleEvents } from '../use-cases/schedule-events.js';
import { scheduledEventView } from './scheduled-event.dto.js';

const timeParameters = Object.entries({ ...timeFields, ...replaceField }).map(
  ([name, { description, ...schema }]) => ({
    name,
    in: 'query',
    required: false,
    description,
    schema,
    example: name === 'delaySeconds' ? 604_800 : undefined,
  }),
);

const operation = {
  tags: ['scheduler'],
  operationId: 'scheduleEvents',
  security: [{ key: [] }],
  ...explanation({
    summary: 'Publish one event or a batch later',
    description:
      'Takes what publishing takes, and either `publishAt` or `delaySeconds`. An event in JSON format may have either as a member, which replaces the query. Checks rights, size and schema now, and responds when Postgres has every event. At its time, each is published once. A repeat with the same id, content and time adds nothing, unless it has `replace`, which may also be a member.',
    ...eventsExamples,
    response: scheduledEventExample,
  }),
  ...eventsInput,
  parameters: [...eventsInput.parameters, ...timeParameters],
  responses: {
    202: {
      description: 'Scheduled. For a batch, a list in the order of the request.',
      content: {
        'application/json': {
          schema: s.oneOf([
            scheduledEventSchema,
            s.object({ events: s.array(s.oneOf([scheduledEventSchema, failedItemSchema])) }),
          ]),
        },
      },
    },
    400: problem('The event, the time or the request is invalid.'),
    401: problem('The key is missing or invalid.'),
    403: problem('The key may not publish to this topic, or the event has another tenant.'),
    404: problem('The topic does not exist.'),
    409: problem('Another scheduled event has the id, or the tenant has too many or is deleted.'),
    413: problem('An event, the batch or the body is too large.'),
    415: problem('The content type is not supported.'),
    422: problem('An idempotency key was used with other content or another time.'),
    503: problem('Postgres or Kafka is not available. Send the same request again.'),
  },
} as OpenApiOperation;

/** `POST /v1/topics/{topic}/scheduled-events`. */
@Injectable()
export class ScheduleEventsRoute implements OnModuleInit {
  constructor(
    private readonly routes: EventRoutes,
    private readonly scheduleEvents: ScheduleEvents,
  ) {}

  onModuleInit(): void {
    this.routes.add('scheduled-events', operation, this.schedule.bind(this));
  }

  private async schedule(
    request: EventsRequest,
    reply: FastifyReply,
    principal: Principal,
  ): Promise<FastifyReply> {
    const { publishAt, delaySeconds, replace, ...query } = request.query;
    const requested = eventsOf(request, { isScheduled: true });
    const { events, batch, isPlain, idempotency, keys, times, partial } = requested;
    // Without a time, an event gets that of its publication, not that of this request.
    const lacksTime = isPlain && query['time'] === undefined;
    const outcomes = await this.scheduleEvents.execute({
      topic: request.params.topic,
      events: lacksTime
        ? events.map((event) => ({ ...plainEvent(event), time: undefined }))
        : events,
      batch,
      principal,
      time: { publishAt, delaySeconds, replace },
      generatedIds:
        isPlain && query['id'] === undefined
          ? new Set(events.map(({ id }) => id))
          : requested.generatedIds,
      times,
      idempotency,
      keys,
      partial,
    });
    const views = inRequestOrder(requested, outcomes).map((each) =>
      each instanceof Error ? each : scheduledEventView(each),
    );
    return reply.code(202).send(batch ? { events: responseItemsOf(views, request.id) } : views[0]);
  }
}
