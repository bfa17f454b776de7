import type { IncomingMessage, ServerResponse } from 'node:http';

import { keepBodies, rawBody } from './raw-body.js';
import { MAX_BYTES, receiver, type WebhookHandler, type WebhookOptions } from './receiver.js';
import type { Secrets } from './verify.js';

type Step = [request: IncomingMessage, response: ServerResponse, next: (error?: unknown) => void];

/** The errors of Express's parsers for bodies that are valid webhooks. */
const PARSER_ERRORS = ['entity.too.large', 'entity.parse.failed', 'charset.unsupported'];

/** Express recognises an error handler by its four parameters. */
function forgiveParser(error: unknown, request: Step[0], _: Step[1], next: Step[2]): void {
  const forgiven =
    request.method === 'POST' && PARSER_ERRORS.includes((error as { type: string }).type);
  next(forgiven ? undefined : error);
}

/**
 * Middleware for Express 4 and 5, before or behind body parsers. Mount it with `app.use(path, …)`:
 * a route never gets a body that `express.json()` has rejected, such as one over 100 kB.
 * @throws MillraceError CLIENT.ARGUMENT_INVALID
 */
export function expressWebhook<Data = unknown>(
  secrets: Secrets,
  handler: WebhookHandler<Data>,
  options: WebhookOptions = {},
): [(error: unknown, ...step: Step) => void, (...step: Step) => void] {
  const { maxBytes = MAX_BYTES } = options;
  const receive = receiver(secrets, handler, options);
  keepBodies(maxBytes);
  const webhook = async (...[request, response, next]: Step): Promise<void> => {
    if (request.method !== 'POST') return next();
    try {
      const [status, body] = await receive(request.headers, rawBody(request, maxBytes));
      response.writeHead(status, body && { 'content-type': 'application/json' });
      response.end(JSON.stringify(body));
    } catch (error) {
      next(error);
    }
  };
  return [forgiveParser, webhook];
}
