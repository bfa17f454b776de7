import { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import { ZERO_UUID } from '@millrace/kafka-protocol/grammar/types.js';
import { metadataApi } from '@millrace/kafka-protocol/messages/metadata.js';
import type { Broker } from '../broker.js';
import { validateTopicName } from '../topics/topic-name.js';
import type { Topic } from '../topics/topic.js';
import { api } from './api.js';
import { firstOccurrence } from './duplicates.js';
import { errorCodeOf } from './error-code-of.js';

/** Metadata: creates an unknown topic if both the client and the broker allow it. */
export const metadata = api({
  ...metadataApi,
  versions: '0-12',
  async handle({ topics, allowAutoTopicCreation }, { broker, advertised, version }) {
    const isFirst = firstOccurrence();
    const wantsAll = topics === null || (version === 0 && topics.length === 0);
    const described: DescribedTopic[] = wantsAll
      ? broker.topics.all().map((topic) => describe(broker, topic))
      : [];
    // One at a time, so that topics that others create meanwhile do not wait for all of these.
    for (const { name, topicId } of wantsAll ? [] : topics) {
      if (!isFirst(name ?? `id ${topicId}`)) continue;
      described.push(
        name === null
          ? describeById(broker, topicId)
          : await describeByName(broker, name, allowAutoTopicCreation),
      );
    }
    const { nodeId, clusterId } = broker.node;
    return {
      brokers: [{ nodeId, ...advertised }],
      clusterId,
      controllerId: nodeId,
      topics: described,
    };
  },
});

type DescribedTopic = ReturnType<typeof describe> | ReturnType<typeof missing>;

function describe({ node: { nodeId } }: Broker, topic: Topic) {
  return {
    errorCode: ErrorCode.NONE,
    name: topic.name,
    topicId: topic.id,
    partitions: topic.partitions.map((log, partitionIndex) => ({
      errorCode: ErrorCode.NONE,
      partitionIndex,
      leaderId: nodeId,
      leaderEpoch: log.leaderEpoch,
      replicaNodes: [nodeId],
      isrNodes: [nodeId],
    })),
  };
}

function missing(name: string | null, topicId: string, errorCode: number) {
  return { errorCode, name, topicId, partitions: [] };
}

function describeById(broker: Broker, topicId: string) {
  const topic = broker.topics.getById(topicId);
  return topic ? describe(broker, topic) : missing(null, topicId, ErrorCode.UNKNOWN_TOPIC_ID);
}

async function describeByName(broker: Broker, name: string, mayCreate: boolean) {
  const known = broker.topics.get(name);
  if (known) return describe(broker, known);
  try {
    validateTopicName(name);
    if (!mayCreate || !broker.settings.autoCreateTopics) {
      return missing(name, ZERO_UUID, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }
    return describe(
      broker,
      await broker.topics.getOrCreate(name, broker.settings.defaultPartitions),
    );
  } catch (error) {
    return missing(name, ZERO_UUID, errorCodeOf(error));
  }
}
