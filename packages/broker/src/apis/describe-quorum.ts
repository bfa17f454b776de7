import { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import {
  describeQuorumApi,
  METADATA_TOPIC,
} from '@millrace/kafka-protocol/messages/describe-quorum.js';
import { api } from './api.js';

/** DescribeQuorum: this broker is the whole quorum. Without a metadata log, offsets are 0. */
export const describeQuorum = api({
  ...describeQuorumApi,
  versions: '0-2',
  handle({ topics }, { broker, advertised }) {
    const { nodeId, leaderEpoch } = broker.node;
    const self = { replicaId: nodeId, logEndOffset: 0 };
    return {
      errorCode: ErrorCode.NONE,
      topics: topics.map(({ topicName, partitions }) => ({
        topicName,
        partitions: partitions.map(({ partitionIndex }) => ({
          partitionIndex,
          errorCode:
            topicName === METADATA_TOPIC && partitionIndex === 0
              ? ErrorCode.NONE
              : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
          leaderId: nodeId,
          leaderEpoch,
          highWatermark: 0,
          currentVoters: [self],
          observers: [],
        })),
      })),
      nodes: [{ nodeId, listeners: [{ name: 'PLAINTEXT', ...advertised }] }],
    };
  },
});
