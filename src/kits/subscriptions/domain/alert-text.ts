import type { Health, HealthAlert, HealthReport } from '#model/subscriptions/health.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { subscribedTopics } from '#model/subscriptions/subscription-topics.js';

const kindNames = {
  stream: 'Stream',
  queue: 'Queue',
  webhook: 'Webhook',
  batch: 'Batch subscription',
};

const losses = {
  expired: 'they expired unread',
  truncated: "Kafka's log was truncated",
  deleted: 'the topic was deleted',
  unreadable: 'they are unreadable',
  withheld: 'their headers look copied from other events',
};

/** The subject of a sentence about a subscription. These names cannot contain a chat's markup. */
export function titleOf(subscription: SubscriptionState): string {
  const topics = subscribedTopics(subscription);
  const reads = topics.length === 1 ? `topic ${topics[0]}` : `${topics.length} topics`;
  return `${kindNames[subscription.kind]} ${subscription.id} (${reads})`;
}

/** An error without the text of a receiver or a worker. */
export function errorName(error: HealthReport['error']): string | undefined {
  if (error?.status !== undefined) return `HTTP ${error.status}`;
  // This code stands for whatever a handler has thrown, so by itself it tells nobody anything.
  return error?.code === 'QUEUES.RETURNED' ? 'an error in its handler' : error?.code;
}

/** The rest of the sentence, for the log and for notifications. It quotes no receiver. */
export function alertText(
  alert: HealthAlert,
  { health, error }: { readonly health: Health } & Pick<HealthReport, 'error'>,
): string {
  switch (alert) {
    case 'failing':
      if (health.reason === 'undecodable') return 'is failing: records cannot be decoded.';
      if (health.reason === 'transform') return 'is failing: events cannot be shaped.';
      if (health.reason === 'hidden-field') return 'is failing: its filter tests a hidden field.';
      return `is failing: ${errorName(error)}.`;
    case 'stalled':
      return `is stalled. ${health.message}`;
    case 'recovered':
      return 'works again.';
    case 'expiring':
      return `may lose events from ${health.losesAt}, when their retention ends.`;
    case 'certificate-expiring':
      return `needs a new client certificate by ${health.certificateExpiresAt}.`;
    case 'storage-low':
      return `is running out of space. ${health.storageWarning}`;
    case 'gap': {
      const { events, reasons } = health.lastGap!;
      const count = events === 0 ? 'events' : `up to ${events} event${events === 1 ? '' : 's'}`;
      return `has lost ${count}: ${reasons.map((reason) => losses[reason]).join(', and ')}.`;
    }
  }
}
