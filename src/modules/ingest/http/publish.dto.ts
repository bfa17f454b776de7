import * as s from '#common/json/schema.js';
import { explanation } from '#common/openapi/explain.decorator.js';
import type { OpenApiOperation } from '#common/openapi/openapi-registry.js';
import { problemSchema } from '#common/openapi/problem-schema.js';
import { publishedEventSchema } from '#kafka/contracts/ingest.contracts.js';
import * as sample from '#kafka/contracts/samples.js';

const query = (name: string, description: string) => ({
  name,
  in: 'query' as const,
  required: false,
  description: `Plain JSON only: ${description}`,
  schema: { type: 'string' as const },
});

const problem = (description: string) => ({
  description,
  content: { 'application/problem+json': { schema: problemSchema } },
});

const document = { schema: { type: 'object' as const } };

/** OpenAPI of the publish route, which is not a Nest controller. */
export const publishOperation = {
  tags: ['ingest'],
  operationId: 'publishEvents',
  security: [{ key: [] }],
  ...explanation({
    summary: 'Publish one event or a batch',
    description:
      'Responds when Kafka has acknowledged every event. Send CloudEvents 1.0 in structured, binary or batch mode, or plain JSON, which becomes the data of an event. For plain JSON, the parameter `ext.<name>` sets an extension. If one event of a batch is invalid, none is stored. After a 503, events may have been stored: send them again with the same ids.',
    request: sample.order,
    response: { id: sample.event.id, ...sample.position },
    variants: {
      'application/cloudevents+json': sample.event,
      'application/cloudevents-batch+json': [sample.event],
      'application/octet-stream': 'Any bytes, with the attributes in ce- headers.',
    },
  }),
  parameters: [
    { name: 'topic', in: 'path', required: true, schema: { type: 'string' }, example: 'orders' },
    query('type', 'the event type. Default: the topic.'),
    query('key', 'events with the same key stay in order.'),
    query('id', 'must be unique per source. Default: a new UUID.'),
    query('source', 'the source. Default: /topics/{topic}.'),
    query('subject', 'the subject of the event.'),
    query('time', 'when the event happened, in RFC 3339. Default: the time of receipt.'),
    query('tenant', "the owner of the event. Default: the key's tenant, if it has one."),
  ],
  requestBody: {
    required: false,
    content: {
      'application/cloudevents+json': document,
      'application/cloudevents-batch+json': { schema: { type: 'array', items: document.schema } },
      'application/json': { schema: {} },
      'application/octet-stream': { schema: { type: 'string', format: 'binary' } },
    },
  },
  responses: {
    202: {
      description: 'Stored. For a batch, a list in the order of the request.',
      content: {
        'application/json': {
          schema: s.oneOf([
            publishedEventSchema,
            s.object({ events: s.array(publishedEventSchema) }),
          ]),
        },
      },
    },
    400: problem('The event or the request is invalid.'),
    401: problem('The key is missing or invalid.'),
    403: problem('The key may not publish to this topic, or the event has another tenant.'),
    404: problem('The topic does not exist.'),
    413: problem('An event, the batch or the body is too large.'),
    415: problem('The content type is not supported.'),
    429: problem('Too many events are waiting for Kafka. See Retry-After.'),
    503: problem(
      'Kafka did not acknowledge the events, but may have stored them. See Retry-After.',
    ),
  },
} as OpenApiOperation;
