import { problem } from '#kits/publishing/event-routes.dto.js';
import { explanation } from '#lib/openapi/explain.decorator.js';
import type { OpenApiOperation } from '#lib/openapi/openapi-registry.js';

const common = {
  tags: ['sources'],
  security: [],
  parameters: [
    { name: 'id', in: 'path', required: true, schema: { type: 'string' }, example: 'stripe' },
  ],
  responses: {
    200: {
      description: 'Stored now or earlier, or a handshake. The body is empty for most providers.',
      content: { 'text/xml': { schema: { type: 'string' } } },
    },
    204: { description: 'The same for Discord, or a handshake of Standard Webhooks.' },
    401: problem('The signature or token is missing, wrong or too old.'),
    404: problem('No source has this id.'),
    405: problem('The provider does not use this method.'),
    408: problem("The body did not arrive within the source's `timeoutSeconds`."),
    413: problem("The body exceeds the source's `maxBodyBytes`, or the topic's limit."),
    415: problem('The body is compressed.'),
    429: problem("The source's budget is used up. See Retry-After."),
    503: problem('The event may not be stored. Send it again.'),
  },
};

/** OpenAPI of the routes that providers call, which are not a Nest controller. */
export const inboundOperations = {
  post: {
    ...common,
    operationId: 'receiveWebhook',
    ...explanation({
      summary: "Receive a provider's webhook",
      description:
        "The provider's signature replaces the API key. Responds when the event is in the source's topic. A repeat within four days gets the same response, and is dropped.",
      request: { id: 'evt_1', type: 'invoice.paid' },
      response: '<Response/>',
    }),
    requestBody: { required: false, content: { 'application/json': { schema: {} } } },
  },
  get: {
    ...common,
    operationId: 'receiveWebhookByGet',
    ...explanation({
      summary: "Receive a provider's webhook in a query",
      description:
        "For Twilio, which can call with GET, and for Meta's handshake. Every source answers HEAD with 200.",
      response: '<Response/>',
    }),
  },
} as Record<'post' | 'get', OpenApiOperation>;
