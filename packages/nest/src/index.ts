/** `@millrace/nest`: Millrace over REST. Nothing here may import Kafka's libraries. */
export type { Transaction } from '@millrace/client/outbox';
export { MillraceInbox, MillraceInboxModule, type InboxModuleOptions } from './inbox.js';
export { MillraceModule } from './millrace.module.js';
export { NightlyJob } from './nightly/nightly-job.decorator.js';
export type { MillraceModuleOptions, WebhookSettings } from './options.js';
export { MillraceOutbox, type OutboxOptions } from './outbox/outbox.js';
export { MillraceOutboxModule } from './outbox/outbox.module.js';
export { getQueueToken, InjectQueue } from './queues.js';
export { VerifyWebhook, WebhookGuard, WebhookMessages } from './webhooks/webhook.guard.js';
export { JobData } from './workers/enhancers.js';
export {
  OnWorkerError,
  QueueWorker,
  type QueueWorkerOptions,
} from './workers/queue-worker.decorator.js';
export { QueueWorkers, type WorkerFailure } from './workers/queue-workers.js';
