import { withMillrace } from '@millrace/client/kafka';
import type { KafkaMessage } from 'kafkajs';

import { messageId } from '#model/events/message-id.js';
import { checkDelivery, type Arrived } from '../crash/checker/check-delivery.js';
import { call } from '../crash/support/rest.js';
import { foreignKafka } from '../support/kafka-groups.js';
import type { Deployment } from './deployment.js';
import type { Receiver } from './flows.js';

const BALANCER = 'http://balancer';
const REPLICAS = 2;
/** The permissions of Millrace's user allow names that begin so. */
const GROUP = 'replaced-chaos';

/**
 * Starts a kafkajs service with `withMillrace` and its defaults. It reaches the brokers directly, so
 * it can go on while only Millrace is cut off.
 */
export async function startMovedService(
  deployment: Deployment,
  topic: string,
  kind: 'eachMessage' | 'eachBatch',
): Promise<Receiver> {
  await call(deployment, 'PUT', `/v1/topics/${topic}`, { partitions: 4 });
  const arrived: Arrived[] = [];
  const replicas = Array.from({ length: REPLICAS }, () =>
    withMillrace(foreignKafka(deployment.nodes.addresses), {
      url: BALANCER,
      apiKey: deployment.adminKey,
      fetch: (url, init) => fetch(url.replace(BALANCER, deployment.url), init),
      logger: console,
    }),
  );
  const handle = (partition: number, { value, offset }: KafkaMessage): void => {
    const { key, sequence } = JSON.parse(String(value));
    const id = messageId(topic, { id: `${key}-${sequence}`, source: '/load' });
    arrived.push({ messageId: id, key, sequence, partition, offset: Number(offset) });
  };
  const start = async (kafka: (typeof replicas)[number]) => {
    const consumer = kafka.consumer({ groupId: `${GROUP}-${kind}` });
    await consumer.connect();
    await consumer.subscribe({ topics: [topic], fromBeginning: true });
    await consumer.run(
      kind === 'eachMessage'
        ? { eachMessage: async ({ partition, message }) => handle(partition, message) }
        : {
            eachBatch: async ({ batch }) =>
              batch.messages.forEach((each) => handle(batch.partition, each)),
          },
    );
  };
  await Promise.all(replicas.map(start));
  return {
    kind,
    received: () => arrived,
    check: (all) => [
      ...checkDelivery(all, arrived).faults,
      // A service that has lost Millrace would pass the other check too.
      ...replicas
        .map(({ millrace }) => millrace.status())
        .filter(({ ok }) => !ok)
        .map((status) => `has not recovered: ${JSON.stringify(status)}`),
    ],
  };
}
