import { initProducerIdV3 } from '@platformatic/kafka/apis';

import { errorName, ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import { byTopic } from '@millrace/kafka-protocol/messages/by-topic.js';
import { produceApi } from '@millrace/kafka-protocol/messages/produce.js';
import type { Cluster } from '../cluster/cluster.js';
import { LogUnavailable } from '../log.errors.js';
import type { ProducePart, ProduceResponse, ProduceTransport } from './ports.js';

const ID_TIMEOUT_MS = 2_000;
const ACKS_ALL = -1;

/** Sends batches over the cluster's produce connections. */
export class KafkaProduceTransport implements ProduceTransport {
  constructor(private readonly cluster: Cluster) {}

  async send(
    leader: number,
    parts: readonly ProducePart[],
    timeoutMs: number,
  ): Promise<ProduceResponse> {
    const began = performance.now();
    const version = await this.cluster.version(leader, 'Produce', timeoutMs);
    const leftMs = Math.max(1, timeoutMs - Math.floor(performance.now() - began));
    const connection = this.cluster.connection(leader, 'produce');
    const request = {
      transactionalId: null,
      acks: ACKS_ALL,
      timeoutMs: Math.ceil(leftMs),
      topicData: Array.from(byTopic(parts), ([name, batches]) => ({
        name,
        partitionData: batches.map(({ partition, batch }) => ({
          index: partition,
          records: batch,
        })),
      })),
    };
    // The driver's own call encodes the records itself. Here, each attempt sends the same bytes.
    const api = [produceApi, version] as const;
    const { responses, throttleTimeMs } = await connection.send(api, request, leftMs);
    const results = responses.flatMap(({ name, partitionResponses }) =>
      partitionResponses.map(({ index, errorCode, errorMessage, baseOffset }) => ({
        topic: name,
        partition: index,
        errorCode,
        errorMessage,
        baseOffset,
      })),
    );
    return { results, throttleMs: throttleTimeMs };
  }

  async newProducerId(): Promise<number> {
    const { errorCode, producerId } = await this.cluster.ask(
      initProducerIdV3.api,
      [null, 0, -1n, -1],
      ID_TIMEOUT_MS,
    );
    if (errorCode !== ErrorCode.NONE) {
      throw new LogUnavailable(`Kafka returned no producer id: ${errorName(errorCode)}.`);
    }
    return Number(producerId);
  }
}
