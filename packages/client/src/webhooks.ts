/** `@millrace/client/webhooks`: receives Millrace's webhooks in Node. */
export { expressWebhook } from './webhooks/express.js';
export { fastifyWebhook } from './webhooks/fastify.js';
export type { WebhookEvent, WebhookMessage } from './webhooks/messages.js';
export { keepBodies, rawBody } from './webhooks/raw-body.js';
export { MAX_BYTES, type WebhookHandler, type WebhookOptions } from './webhooks/receiver.js';
export {
  requireSecrets,
  verifyWebhook,
  type Secrets,
  type VerifyOptions,
} from './webhooks/verify.js';
