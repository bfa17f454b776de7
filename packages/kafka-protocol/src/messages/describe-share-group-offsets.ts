import { array, int16, int32, int64, string, uuid } from '../grammar/types.js';

/** DescribeShareGroupOffsets: how far share groups are. Version 1 adds the lag (KIP-1226). */
export const describeShareGroupOffsetsApi = {
  key: 90,
  name: 'DescribeShareGroupOffsets',
  flexibleFrom: 0,
  request: {
    groups: array({
      groupId: string(),
      topics: array({ topicName: string(), partitions: array(int32()) }).nullable(),
    }),
  },
  response: {
    throttleTimeMs: int32(),
    groups: array({
      groupId: string(),
      topics: array({
        topicName: string(),
        topicId: uuid(),
        partitions: array({
          partitionIndex: int32(),
          startOffset: int64(),
          leaderEpoch: int32(),
          lag: int64('1+').or(-1),
          errorCode: int16(),
          errorMessage: string().nullable(),
        }),
      }),
      errorCode: int16(),
      errorMessage: string().nullable(),
    }),
  },
};
