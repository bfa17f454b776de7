import { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import { array, bool, int16, int32, string } from '@millrace/kafka-protocol/grammar/types.js';
import type { Broker } from '../broker.js';
import { api } from './api.js';
import { errorFields } from './error-fields.js';

/**
 * AlterPartitionReassignments: the cluster has one broker, so no replica can move. Like Apache
 * Kafka, the broker accepts an assignment that changes nothing.
 */
export const alterPartitionReassignments = api({
  key: 45,
  name: 'AlterPartitionReassignments',
  versions: '0-1',
  flexibleFrom: 0,
  request: {
    timeoutMs: int32().or(60000),
    allowReplicationFactorChange: bool('1+').or(true),
    topics: array({
      name: string(),
      partitions: array({
        partitionIndex: int32(),
        replicas: array(int32()).nullable().or(null),
      }),
    }),
  },
  response: {
    throttleTimeMs: int32().or(0),
    allowReplicationFactorChange: bool('1+').or(true),
    ...errorFields,
    responses: array({
      name: string(),
      partitions: array({
        partitionIndex: int32(),
        errorCode: int16(),
        errorMessage: string().nullable(),
      }),
    }),
  },
  handle: ({ topics, allowReplicationFactorChange }, { broker }) => ({
    allowReplicationFactorChange,
    errorCode: ErrorCode.NONE,
    responses: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex, replicas }) => {
        const [errorCode, errorMessage] = broker.topics.logOf(name, partitionIndex)
          ? reassign(broker, replicas)
          : [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, 'The partition does not exist.'];
        return { partitionIndex, errorCode, errorMessage };
      }),
    })),
  }),
});

/** @param replicas null cancels the reassignment in progress */
function reassign(broker: Broker, replicas: readonly number[] | null): [ErrorCode, string | null] {
  if (replicas === null) {
    return [ErrorCode.NO_REASSIGNMENT_IN_PROGRESS, 'No reassignment is in progress.'];
  }
  return replicas.length === 1 && replicas[0] === broker.node.nodeId
    ? [ErrorCode.NONE, null]
    : [ErrorCode.INVALID_REPLICA_ASSIGNMENT, 'The cluster has only this broker.'];
}

/** ListPartitionReassignments: none is ever in progress. */
export const listPartitionReassignments = api({
  key: 46,
  name: 'ListPartitionReassignments',
  versions: '0',
  flexibleFrom: 0,
  request: {
    timeoutMs: int32().or(60000),
    topics: array({
      name: string(),
      partitionIndexes: array(int32()),
    })
      .nullable()
      .or(null),
  },
  response: {
    throttleTimeMs: int32().or(0),
    ...errorFields,
    topics: array({
      name: string(),
      partitions: array({
        partitionIndex: int32(),
        replicas: array(int32()),
        addingReplicas: array(int32()),
        removingReplicas: array(int32()),
      }),
    }),
  },
  handle: () => ({ errorCode: ErrorCode.NONE, topics: [] }),
});
