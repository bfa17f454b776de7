import type { PullPolicy } from '../../../delivery/engine/ports.js';
import type { QueueSettings } from '../../../kafka/contracts/queue-settings.js';

/** How workers receive the messages of a queue with these settings. */
export function queuePolicy(settings: QueueSettings): PullPolicy {
  const { backoffSeconds, maxDeliveries } = settings;
  const pauseAfter = (delivery: number): number =>
    1_000 * (backoffSeconds[delivery] ?? backoffSeconds.at(-1) ?? 0);
  return {
    ordered: settings.ordering === 'key',
    maxPerSecond: settings.maxPerSecond,
    schedule: {
      pausesMs: Array.from({ length: maxDeliveries - 1 }, (_, delivery) => pauseAfter(delivery)),
      jitter: 0,
    },
    leaseMs: settings.leaseSeconds * 1_000,
    delayMs: settings.delaySeconds * 1_000,
    maxOutstanding: settings.maxOutstanding,
  };
}
