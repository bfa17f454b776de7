import { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import { array, int32, int64, string } from '@millrace/kafka-protocol/grammar/types.js';
import { api } from './api.js';
import { firstOccurrence } from './duplicates.js';
import { errorFields } from './error-fields.js';

/** DescribeProducers: the idempotent producers that a partition remembers (KIP-664). */
export const describeProducers = api({
  key: 61,
  name: 'DescribeProducers',
  versions: '0-0',
  flexibleFrom: 0,
  request: {
    topics: array({
      name: string(),
      partitionIndexes: array(int32()),
    }),
  },
  response: {
    throttleTimeMs: int32().or(0),
    topics: array({
      name: string(),
      partitions: array({
        partitionIndex: int32(),
        ...errorFields,
        activeProducers: array({
          producerId: int64(),
          producerEpoch: int32(),
          lastSequence: int32().or(-1),
          lastTimestamp: int64().or(-1),
          coordinatorEpoch: int32(),
          currentTxnStartOffset: int64().or(-1),
        }),
      }),
    }),
  },
  handle({ topics }, { broker }) {
    const isFirst = firstOccurrence();
    return {
      topics: topics.map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes
          .filter((partitionIndex) => isFirst(`${name}/${partitionIndex}`))
          .map((partitionIndex) => {
            const log = broker.topics.logOf(name, partitionIndex);
            return {
              partitionIndex,
              errorCode: log ? ErrorCode.NONE : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
              activeProducers: (log?.producers() ?? []).map((producer) => ({
                ...producer,
                currentTxnStartOffset: producer.currentTransactionStartOffset,
              })),
            };
          }),
      })),
    };
  },
});
