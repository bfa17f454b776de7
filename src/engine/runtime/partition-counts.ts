import type { EventLog } from '#kafka/client/event-log.js';
import type { Clock } from '#lib/time/clock.js';
import type { DeliveryLog } from './ports.js';

const ASK_AGAIN_MS = 10_000;

/**
 * Creates a function that returns the number of a topic's partitions, even if this process reads
 * none of them. That function returns undefined until Kafka has answered. It returns 0 for a topic
 * that Kafka does not describe, so that this topic does not hold up a webhook's other topics.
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
