import type { Topic } from './topics.js';

const subject = ({ length }: readonly Topic[]): string =>
  `${length} of Millrace's topics ${length === 1 ? 'has' : 'have'}`;

/**
 * Warns of Millrace's topics that depend on one broker although there are several. The texts name
 * no topic, because `/readyz` needs no key.
 * @param brokers their number, including those that are down
 */
export function replicationWarnings(brokers: number, topics: readonly Topic[]): string[] {
  if (brokers < 2) return [];
  const used = topics.filter(({ owner }) => owner === 'catalog' || owner === 'millrace');
  const single = used.filter(({ replicationFactor }) => replicationFactor === 1);
  const lenient = used.filter((one) => one.replicationFactor > 1 && one.minInSyncReplicas === 1);
  const warnings = [];
  if (single.length > 0)
    warnings.push(
      `${subject(single)} replication factor 1 on a cluster of ${brokers} brokers. A lost broker takes events with it. Add replicas.`,
    );
  if (lenient.length > 0)
    warnings.push(
      `${subject(lenient)} min.insync.replicas 1. Kafka can acknowledge an event that only one broker has. Set it to 2, with 3 replicas.`,
    );
  return warnings;
}
