import type { MillraceClient } from '../../support/client.js';
import { attemptsStory } from './attempts.js';
import { badInputStory } from './bad-input.js';
import { batchJobsStory } from './batch-jobs.js';
import { commandLineStory } from './command-line.js';
import { clientOutboxStory } from './client-outbox.js';
import { clientWebhooksStory } from './client-webhooks.js';
import { clientWorkersStory } from './client-workers.js';
import { clientStory } from './client.js';
import { clusterStory } from './cluster.js';
import { commandsStory } from './commands.js';
import { everyKindStory } from './every-kind.js';
import { fateStory } from './fate.js';
import { filesStory } from './files.js';
import { keysStory } from './keys.js';
import { overviewStory } from './overview.js';
import { publishingStory } from './publishing.js';
import { queueSettingsStory } from './queues-settings.js';
import { queuesStory } from './queues.js';
import { sessionsStory } from './sessions.js';
import { streamsStory } from './streams.js';
import { topicsStory } from './topics.js';
import { webhookAddressesStory } from './webhooks-addresses.js';
import { webhookAskedForStory } from './webhooks-asked-for.js';
import { webhookBatchesStory } from './webhooks-batches.js';
import { webhookBreakerStory } from './webhooks-breaker.js';
import { webhookDeadLettersStory } from './webhooks-dead-letters.js';
import { webhookGoneStory } from './webhooks-gone.js';
import { webhookIsolationStory } from './webhooks-isolation.js';
import { webhookOrderingStory } from './webhooks-ordering.js';
import { webhookPausingStory } from './webhooks-pausing.js';
import { webhookPayloadsStory } from './webhooks-payloads.js';
import { webhookProgressStory } from './webhooks-progress.js';
import { webhookRetriesStory } from './webhooks-retries.js';
import { webhookSecretsStory } from './webhooks-secrets.js';
import { webhookTopicsStory } from './webhooks-topics.js';
import { webhookWaitingStory } from './webhooks-waiting.js';

/** A story that uses REST and Kafka, however many processes serve it. */
export type Story = (millrace: () => MillraceClient) => void;

/**
 * Stories about what modules send each other over Kafka: states, events and requests. With a process
 * per module, each process has its own copy of the states, and gets each change at its own time.
 */
export const storiesBetweenModules: readonly Story[] = [
  // All modules' commands and events.
  commandsStory,
  // The modules that deliver report to `activity`.
  attemptsStory,
  // Each process checks keys by the states that `access` publishes.
  keysStory,
  sessionsStory,
  // `catalog` asks `subscriptions` before it deletes a topic, and `ingest` follows `catalog`.
  topicsStory,
  // `streams`, `queues`, `webhooks` and `batches` follow `subscriptions`.
  everyKindStory,
  streamsStory,
  webhookPausingStory,
  webhookProgressStory,
  webhookSecretsStory,
  // `activity` asks the modules that deliver.
  fateStory,
  // `activity` asks all kinds for their lag, and handles their events.
  overviewStory,
  // `webhooks` makes `subscriptions` disable a webhook.
  webhookGoneStory,
];

/** All stories except those about limits and read-your-writes. */
export const stories: readonly Story[] = [
  ...storiesBetweenModules,
  badInputStory,
  batchJobsStory,
  commandLineStory,
  clientOutboxStory,
  clientWebhooksStory,
  clientWorkersStory,
  clientStory,
  clusterStory,
  filesStory,
  publishingStory,
  queuesStory,
  queueSettingsStory,
  webhookAddressesStory,
  webhookAskedForStory,
  webhookBatchesStory,
  webhookBreakerStory,
  webhookDeadLettersStory,
  webhookIsolationStory,
  webhookOrderingStory,
  webhookPayloadsStory,
  webhookRetriesStory,
  webhookTopicsStory,
  webhookWaitingStory,
];
