import {
  eventsExamples,
  eventsInput,
  failedItemSchema,
  problem,
} from '#kits/publishing/event-routes.dto.js';
import * as s from '#lib/json/schema.js';
import { explanation } from '#lib/openapi/explain.decorator.js';
import type { OpenApiOperation } from '#lib/openapi/openapi-registry.js';
import { publishedEventSchema } from '#model/publishing/published-event.js';
import * as sample from '#model/samples.js';

/** OpenAPI of the publish route, which is not a Nest controller. */
export const publishOperation = {
  tags: ['ingest'],
  operationId: 'publishEvents',
  security: [{ key: [] }],
  ...explanation({
    summary: 'Publish one event or a batch',
    description:
      'Responds when Kafka has acknowledged every event. Send CloudEvents 1.0 in structured, binary or batch mode, or plain JSON, which becomes the data of an event. For plain JSON, the parameter `ext.<name>` sets an extension. If one event of a batch is invalid, none is stored, unless you set `partial`. After a 503, events may have been stored: send them again with the same ids. If such a repeat in JSON format has the member `firstAttemptAgeSeconds`, Millrace looks for its first attempt. If other calls may use the same `id`, also send a `callId` with each attempt.',
    ...eventsExamples,
    response: { id: sample.event.id, ...sample.position },
  }),
  ...eventsInput,
  responses: {
    202: {
      description: 'Stored. For a batch, a list in the order of the request.',
      content: {
        'application/json': {
          schema: s.oneOf([
            publishedEventSchema,
            s.object({ events: s.array(s.oneOf([publishedEventSchema, failedItemSchema])) }),
          ]),
        },
      },
    },
    400: problem('The event or the request is invalid.'),
    401: problem('The key is missing or invalid.'),
    403: problem('The key may not publish to this topic, or the event has another tenant.'),
    404: problem('The topic does not exist.'),
    409: problem("An event's tenant is deleted."),
    413: problem('An event, the batch or the body is too large.'),
    415: problem('The content type is not supported.'),
    422: problem('An idempotency key was used with other content.'),
    429: problem(
      'Too many events are waiting for Kafka, or the tenant is over its rate or has too many deduplicated events. See Retry-After.',
    ),
    503: problem(
      'Kafka did not acknowledge the events, but may have stored them. Or deduplication is not available. See Retry-After.',
    ),
  },
} as OpenApiOperation;
