import type { TopicPartition } from '#model/log/log-record.js';

/** Identifies a partition. Topic names contain no slash. */
export const keyOf = ({ topic, partition }: TopicPartition): string => `${topic}/${partition}`;

/** Partitions by their key. */
export type PartitionSet = ReadonlyMap<string, TopicPartition>;

export const partitionSet = (
  partitions: Iterable<TopicPartition> = [],
): Map<string, TopicPartition> =>
  new Map(
    [...partitions].map(({ topic, partition }) => {
      const one = { topic, partition };
      return [keyOf(one), one];
    }),
  );

/** The partitions of `set` that are not in `other`. */
export const without = (set: PartitionSet, other: PartitionSet): readonly TopicPartition[] =>
  [...set].filter(([key]) => !other.has(key)).map(([, partition]) => partition);
