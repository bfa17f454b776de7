/** The parts of OpenAPI that all routes of `EventRoutes` have. */
import * as s from '#lib/json/schema.js';
import { problemSchema } from '#lib/openapi/problem-schema.js';
import * as sample from '#model/samples.js';

const query = (name: string, description: string) => ({
  name,
  in: 'query' as const,
  required: false,
  description: `Plain JSON only: ${description}`,
  schema: { type: 'string' as const },
});

/** A response with an error. */
export const problem = (description: string) => ({
  description,
  content: { 'application/problem+json': { schema: problemSchema } },
});

/** The item of a batch's response for an event that has failed alone. */
export const failedItemSchema = s.object(
  { error: problemSchema },
  'Only with `partial`. If the status is 429 or 503, send the event again after its `retryAfterSeconds`.',
);

const document = {
  schema: {
    type: 'object' as const,
    description:
      'A CloudEvent. Its member `idempotencyKey` means the same as `Idempotency-Key` on a request with only this event, and is not stored.',
  },
};

/** The parameters and the body. */
export const eventsInput = {
  parameters: [
    { name: 'topic', in: 'path', required: true, schema: { type: 'string' }, example: 'orders' },
    query('type', 'the event type. Default: the topic.'),
    query('key', 'events with the same key stay in order.'),
    query('id', 'must be unique per source. Default: a new UUID.'),
    query('source', 'the source. Default: /topics/{topic}.'),
    query('subject', 'the subject of the event.'),
    query('time', 'when the event happened, in RFC 3339. Default: the time of receipt.'),
    query('tenant', "the owner of the event. Default: the key's tenant, if it has one."),
    {
      name: 'partial',
      in: 'query' as const,
      required: false,
      description:
        'The events of a batch fail alone: the response has an `error` for each refused one. Not with `Idempotency-Key`.',
      schema: { type: 'boolean' as const },
    },
    {
      name: 'Idempotency-Key',
      in: 'header' as const,
      required: false,
      description:
        'For 24 hours, a request with the same key, topic and tenant stores nothing, and gets the first response with `duplicate`.',
      schema: { type: 'string' as const, pattern: '^[ -~]{1,255}$' },
    },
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
};

/** The examples of the body. */
export const eventsExamples = {
  request: sample.order,
  variants: {
    'application/cloudevents+json': sample.event,
    'application/cloudevents-batch+json': [sample.event],
    'application/octet-stream': 'Any bytes, with the attributes in ce- headers.',
  },
};
