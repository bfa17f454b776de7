import { partitionName, type PartitionInfo, type TopicInfo } from '#model/log/cluster-info.js';
import { sumOfKnown } from './numbers.js';

/** The states of a partition, worst first. */
export const partitionStates = ['offline', 'below-minimum', 'under-replicated', 'healthy'] as const;
type PartitionState = (typeof partitionStates)[number];

/** Whose a topic is: in the catalog, internal to Millrace or to Kafka, or another program's. */
export const topicOwners = ['catalog', 'millrace', 'kafka', 'other'] as const;
type TopicOwner = (typeof topicOwners)[number];

/** A partition with its state and size. */
export interface Partition extends PartitionInfo {
  readonly state: PartitionState;
  readonly owner: TopicOwner;
  readonly followers: readonly number[];
  readonly sizeBytes: number | null;
}

/** A topic, in the state of its worst partition. */
export interface Topic {
  readonly name: string;
  readonly owner: TopicOwner;
  readonly state: PartitionState;
  readonly replicationFactor: number;
  readonly minInSyncReplicas: number | null;
  readonly sizeBytes: number | null;
  readonly partitions: readonly Partition[];
}

function stateOf(partition: PartitionInfo, minimum: number | null): PartitionState {
  const { leader, replicas, inSyncReplicas } = partition;
  if (leader === null) return 'offline';
  if (inSyncReplicas.length >= replicas.length) return 'healthy';
  return inSyncReplicas.length < (minimum ?? 1) ? 'below-minimum' : 'under-replicated';
}

/** Checks the health of a topic's partitions. @param bytes the known sizes, by `partitionName` */
export function topicOf(
  facts: TopicInfo,
  owner: TopicOwner,
  bytes?: ReadonlyMap<string, number>,
): Topic {
  const { name, minInSyncReplicas } = facts;
  const partitions = facts.partitions.map((partition) => ({
    ...partition,
    owner,
    state: stateOf(partition, minInSyncReplicas),
    followers: partition.replicas.filter((broker) => broker !== partition.leader),
    sizeBytes: bytes?.get(partitionName(partition)) ?? null,
  }));
  const states = new Set(partitions.map(({ state }) => state));
  return {
    name,
    owner,
    state: partitionStates.find((state) => states.has(state)) ?? 'healthy',
    // A partition has more replicas while it moves.
    replicationFactor: Math.min(...new Set(partitions.map(({ replicas }) => replicas.length))),
    minInSyncReplicas,
    sizeBytes: sumOfKnown(partitions.map(({ sizeBytes }) => sizeBytes)),
    partitions,
  };
}

/** The number of partitions in a state. */
export const countIn = (topics: readonly Topic[], state: PartitionState): number =>
  topics.flatMap(({ partitions }) => partitions.filter((one) => one.state === state)).length;
