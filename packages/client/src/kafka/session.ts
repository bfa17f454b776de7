/**
 * What a member needs of a Kafka client. `kafkajs-hook.ts` and `confluent-session.ts` provide it.
 * Either library may be missing, so this file uses the types of neither.
 */

/** A partition of a topic. */
export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

/** A committed offset. It is negative if the group has none. */
export interface GroupCommit extends TopicPartition {
  readonly offset: number;
  readonly metadata: string | null;
}

type HeaderValue = Buffer | string | null | undefined;

/** A record as both clients give it to a handler, as far as a member reads it. */
export interface KafkaMessage {
  readonly offset: string;
  readonly timestamp: string;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers?: Readonly<Record<string, HeaderValue | HeaderValue[]>> | undefined;
  /** Confluent's client has the first, and kafkajs the second. */
  readonly leaderEpoch?: number | undefined;
  readonly batchContext?: { readonly partitionLeaderEpoch: number };
}

/** The argument of `eachMessage`, as far as a member reads it. */
export interface MessagePayload extends TopicPartition {
  readonly message: KafkaMessage;
  readonly heartbeat: () => Promise<void>;
}

/** The part of the argument of `eachBatch` that a member provides. */
export interface BatchControl {
  readonly heartbeat: MessagePayload['heartbeat'];
  /** Says that the batch's records up to this offset are done. That counts when the call ends. */
  resolveOffset(offset: string): void;
  /** Lets it count now, as a commit does. */
  keepResolved(): void;
  /** Makes `isStale` true. */
  makeStale(): void;
  isRunning(): boolean;
  isStale(): boolean;
}

/** A consumer's time in its group. With kafkajs, each rebalance ends it. */
export interface Session {
  /** The assigned partitions, by topic. Each change makes a new map. */
  readonly assigned: ReadonlyMap<string, readonly number[]>;
  readonly clusterId: string | undefined;
  /** Makes one attempt, always in the name of this session. */
  commit(commits: readonly GroupCommit[]): Promise<void>;
  commitsOf(topics: readonly string[]): Promise<GroupCommit[]>;
  /** An offset for each assigned partition of a topic. `end` lies before any open transaction. */
  offsetsOf(
    topic: string,
    at: 'start' | 'end' | 'highWatermark',
  ): Promise<ReadonlyMap<number, number>>;
  /** A topic with a queue is fetched only between this call and `stopFetching`. */
  fetchFrom(partition: TopicPartition, offset: number): void;
  stopFetching(partition: TopicPartition): void;
  /** Says that `fetchFrom` may follow in a moment. A fetch that waits for records would delay it. */
  expectFetching?(): void;
  /** Whether the service itself has paused the partition. */
  isPaused(topic: string, partition: number): boolean;
  /** Calls the service's handler with a record of a topic that has a queue. */
  handle(
    partition: TopicPartition,
    message: KafkaMessage,
    heartbeat: MessagePayload['heartbeat'],
    source: 'kafka' | 'queue',
  ): unknown;
  /** The same for a service with `eachBatch`. The offsets rise. */
  handleBatch(
    partition: TopicPartition,
    messages: KafkaMessage[],
    control: BatchControl,
    source: 'kafka' | 'queue',
  ): Promise<unknown>;
}

/** A partition's name, as a key for maps. */
export const nameOf = ({ topic, partition }: TopicPartition): string => `${topic}/${partition}`;
