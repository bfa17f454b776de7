import { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import { describeLogDirsApi } from '@millrace/kafka-protocol/messages/describe-log-dirs.js';
import { diskSpaceOf } from '../storage/disk-space.js';
import { api } from './api.js';

/** DescribeLogDirs: the data directory and the size of each partition in it. */
export const describeLogDirs = api({
  ...describeLogDirsApi,
  versions: '1-4',
  async handle({ topics }, { broker }) {
    const wanted = topics && partitionsOf(topics);
    const { totalBytes, usableBytes } = await diskSpaceOf(broker.settings.dataDir);
    const described = broker.topics.all().filter(({ name }) => wanted === null || wanted.has(name));
    return {
      errorCode: ErrorCode.NONE,
      results: [
        {
          errorCode: ErrorCode.NONE,
          logDir: broker.settings.dataDir,
          totalBytes,
          usableBytes,
          topics: described.map((topic) => ({
            name: topic.name,
            partitions: topic.partitions
              .map((log, partitionIndex) => ({
                partitionIndex,
                partitionSize: log.sizeBytes,
                offsetLag: 0,
                isFutureKey: false,
              }))
              .filter(({ partitionIndex }) => wanted?.get(topic.name)?.has(partitionIndex) ?? true),
          })),
        },
      ],
    };
  },
});

/** The requested partitions of each topic, even if the request names a topic several times. */
function partitionsOf(
  topics: ReadonlyArray<{ readonly topic: string; readonly partitions: readonly number[] }>,
): ReadonlyMap<string, ReadonlySet<number>> {
  const wanted = new Map<string, Set<number>>();
  for (const { topic, partitions } of topics) {
    const known = wanted.getOrInsert(topic, new Set());
    for (const partition of partitions) known.add(partition);
  }
  return wanted;
}
