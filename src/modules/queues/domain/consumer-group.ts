/** The rules for a queue with a `consumerGroup` (docs/design/group-members.md). Pure. */
import type { Heartbeat } from '#model/deliveries/member-shapes.js';
import { DEFAULT_CONCURRENCY } from '#model/subscriptions/queue-settings.js';
import {
  consumerGroupOf,
  type SubscriptionState,
} from '#model/subscriptions/subscription-state.js';
import { GroupMismatch } from './queues.errors.js';

/**
 * Why the members must wait for Millrace instead of reading Kafka, where nothing would obey these
 * settings. Null: they may read Kafka.
 */
function reasonToWait({ kind, settings, status, filters }: SubscriptionState): string | null {
  if (kind !== 'queue') return null;
  const limits = {
    'is paused': status !== 'active',
    'has a filter': filters.at(-1)?.filter,
    'has maxPerSecond': settings.maxPerSecond,
    'has perKey': settings.perKey,
    'has perTenant': settings.perTenant,
    'has a concurrency of its own': settings.concurrency !== DEFAULT_CONCURRENCY,
    'has delaySeconds': settings.delaySeconds,
    'has debounce': settings.debounce,
    'has enforceSchemas': settings.enforceSchemas,
  };
  return Object.entries(limits).find(([, isSet]) => isSet)?.[0] ?? null;
}

/** What a queue's settings mean for its members. */
export function termsOf(
  queue: SubscriptionState & { readonly kind: 'queue' },
): Pick<Heartbeat, 'reasonToWait' | 'mayReadKafka' | 'rules'> {
  const { ordering, retry, outcomeTopic, resultSeconds, priorities } = queue.settings;
  const reason = reasonToWait(queue);
  const firstBackoffSeconds = retry.backoffSeconds[0] ?? 0;
  return {
    reasonToWait: reason,
    // Kafka would not serve these either, but they are not worth stopping for in an outage.
    mayReadKafka: !(reason || outcomeTopic || resultSeconds || priorities),
    rules: { ordering, maxAttempts: retry.maxAttempts, firstBackoffSeconds },
  };
}

/**
 * Only its consumer group decides who runs a partition, so such a queue serves nobody else.
 * @throws GroupMismatch
 */
export function requireMembership(queue: SubscriptionState, isMember: boolean): void {
  const group = consumerGroupOf(queue);
  if (group === undefined && isMember)
    throw new GroupMismatch(`The queue "${queue.id}" has no consumerGroup.`);
  if (group !== undefined && !isMember)
    throw new GroupMismatch(
      `Only the members of the consumer group "${group}" get the jobs of "${queue.id}". Use withMillrace or MillraceServer, or create another queue.`,
    );
}
