import type { EventLog } from '#kafka/client/event-log.js';
import type { Clock } from '#lib/time/clock.js';
import type { DeliveryLog } from './ports.js';

const ASK_AGAIN_MS = 10_000;

/**
 * Creates a function that returns the number of a topic's partitions, even if this process reads
 * none of them. It returns undefined until Kafka has answered. A topic that Kafka does not describe
 * has 0, so that it stops no other topic of a webhook.
 */
export function partitionCounts(eventLog: EventLog, clock: Clock, log: DeliveryLog) {
  const askedAt = new Map<string, number>();
  const answered = new Set<string>();
  return (topic: string): number | undefined => {
    const count = eventLog.partitionCount(topic);
    if (count !== undefined) return count;
    if (clock.monotonicMs() - (askedAt.get(topic) ?? -Infinity) >= ASK_AGAIN_MS) {
      askedAt.set(topic, clock.monotonicMs());
      void eventLog.admin
        .describeTopic(topic)
        .catch((error: unknown) => log.log(`Kafka does not describe ${topic}: ${String(error)}`))
        .then(() => answered.add(topic));
    }
    return answered.has(topic) ? 0 : undefined;
  };
}
