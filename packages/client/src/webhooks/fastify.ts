import type { FastifyInstance } from 'fastify';

import { MAX_BYTES, receiver, type WebhookHandler, type WebhookOptions } from './receiver.js';
import type { Secrets } from './verify.js';

/**
 * A plugin for `app.register(plugin, { prefix: path })`. Other routes keep their parsers.
 * @throws MillraceError CLIENT.ARGUMENT_INVALID
 */
export function fastifyWebhook<Data = unknown>(
  secrets: Secrets,
  handler: WebhookHandler<Data>,
  options: WebhookOptions = {},
): (fastify: unknown) => Promise<void> {
  const receive = receiver(secrets, handler, options);
  return async (fastify) => {
    // The public type names no Fastify, so that users of Express need none.
    const scope = fastify as FastifyInstance;
    scope.removeAllContentTypeParsers();
    scope.addContentTypeParser('*', { parseAs: 'buffer' }, (_, body, done) => done(null, body));
    const route = { bodyLimit: options.maxBytes ?? MAX_BYTES };
    scope.post<{ Body?: Buffer }>('/', route, async (request, reply) => {
      const [status, body] = await receive(request.headers, request.body ?? Buffer.alloc(0));
      return reply.code(status).send(body);
    });
  };
}
