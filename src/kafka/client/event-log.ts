/**
 * The port to Kafka for events and for messages between modules. ADR 1 describes the driver behind
 * it.
 *
 * Offsets are numbers, exact up to 2^53. Times are Unix milliseconds. No method resets an offset by
 * itself. Readers need no consumer group: a group only assigns partitions and stores offsets.
 */

import type {
  LogRecord,
  RecordHeader,
  TopicOffsets,
  TopicPartition,
} from '#model/log/log-record.js';
import type { AttributeSources } from '#model/topics/attribute-sources.js';
import type { HeaderMode } from '#model/topics/topic-state.js';
import type { LogError } from './log.errors.js';

/** A record to publish. */
export interface OutgoingRecord {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers: readonly RecordHeader[];
  /** Kafka's default partitioner hashes these bytes (murmur2); usually the key. */
  readonly partitionBy: Buffer;
  /** Overrides `partitionBy`. */
  readonly partition?: number;
}

/** The position of a record that all in-sync replicas have stored. */
export interface StoredAt {
  readonly partition: number;
  readonly offset: number;
}

/** Options of a call of `publish`. */
export interface PublishOptions {
  /**
   * Lets the records take up to 15 s longer while a quota throttles Millrace, as long as this returns
   * true. A sender that has gone may repeat them elsewhere, so they are then withdrawn. Without it,
   * they fail with LogThrottled. Never set it if a lease or another process relies on the usual time.
   */
  readonly senderWaits?: (() => boolean) | undefined;
}

/** Publishes records in batches. Records that arrive during a request go into the next one. */
export interface LogPublisher {
  /**
   * Stores records of one topic, within 7 s.
   * @returns the position or the error of each record, in the order of `records`
   * @throws LogOverloaded if too many bytes wait already; then nothing was sent
   */
  publish(
    topic: string,
    records: readonly OutgoingRecord[],
    options?: PublishOptions,
  ): Promise<readonly (StoredAt | LogError)[]>;
}

/** Consecutive records of a partition. Their offsets may have gaps. */
export interface LogSlice {
  /** Leader epoch of the last batch in this range, even if its records are hidden; -1: no batch. */
  readonly leaderEpoch: number;
  readonly records: readonly LogRecord[];
  /** Where to continue. It may be far past the last record, because offsets have gaps. */
  readonly nextOffset: number;
  /** The end of the readable log at the time of the read. */
  readonly endOffset: number;
  /** The first offset that the log still has. */
  readonly startOffset: number;
  /** Epoch of the leader whose log reaches `nextOffset`; undefined: unknown. */
  readonly currentEpoch?: number | undefined;
}

/**
 * Reads one partition from an offset. The size of a slice is limited. To apply back-pressure, do
 * not call `next`: the reader fetches only a little ahead.
 */
export interface PartitionReader {
  readonly topic: string;
  readonly partition: number;
  /**
   * Returns the next slice. At the end of the log it waits for new records. After `maxWaitMs`,
   * or if the leader changes, it returns an empty slice. If `signal` aborts, it rejects with the signal's reason.
   * @throws LogOffsetOutOfRange if the log has lost the offset, or ends before it
   * @throws LogTopicGone if the topic was deleted or recreated
   * @throws LogUnreadable if no replica can return the records at this offset; to continue, open a
   *   reader at the error's `nextOffset`
   * @throws LogUnavailable if Kafka does not respond; the next call continues at the same offset
   */
  next(options?: { signal?: AbortSignal; maxWaitMs?: number }): Promise<LogSlice>;
  close(): Promise<void>;
}

/** How far a reader wants to read, and about how many bytes that is. */
export interface KnownRange {
  /** The offset after its last record. */
  readonly until: number;
  readonly bytes: number;
}

/** What to read. */
export interface PartitionReadOptions {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** Kafka's id of the topic that the offset belongs to. Default: the present topic's id. */
  readonly topicId?: string;
  /** Limit of a slice. A larger record makes a slice of its own. */
  readonly maxBytes?: number;
  /** Limit of a slice. */
  readonly maxRecords?: number;
  /** If set, a fetch asks for just that much, and nothing is fetched ahead. */
  readonly range?: KnownRange;
  /**
   * Also throws LogUnreadable if a compacted log returns nothing up to its end. Compaction may have
   * removed these records, or they are damaged. For readers that must not miss a record.
   */
  readonly strict?: boolean;
}

/**
 * A position in a partition. `latest` is the end of the readable log. `highWatermark` can be
 * higher: it includes records that an open transaction still hides.
 */
export type OffsetAt = 'earliest' | 'latest' | 'highWatermark' | { readonly timestamp: number };

/** A topic in Kafka. */
export interface TopicDescription {
  readonly name: string;
  /** Kafka's id of the topic. A recreated topic has a new one. */
  readonly id: string;
  readonly partitions: readonly PartitionDescription[];
}

/** A partition with the ids of its brokers. */
export interface PartitionDescription {
  readonly partition: number;
  /** -1: none. */
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
  /** The in-sync replicas. */
  readonly isr: readonly number[];
}

/** A topic to create. Missing settings follow the broker's defaults. */
export interface CreateTopicOptions {
  readonly name: string;
  readonly partitions?: number;
  readonly replicationFactor?: number;
  readonly configs?: Readonly<Record<string, string>>;
}

/** What a new topic would have, with the broker's defaults. */
export interface ValidatedTopic {
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly configs: Readonly<Record<string, string>>;
}

/** With `validateOnly`, Kafka checks a change and does not make it. */
export interface ChangeOptions {
  readonly validateOnly?: boolean;
}

/** The end of a leader epoch. */
export interface EpochEnd {
  readonly leaderEpoch: number;
  /** The offset after the epoch's last record. For the current epoch, the end of the log. */
  readonly endOffset: number;
}

/**
 * Manages topics and looks up offsets.
 * Every method throws LogUnavailable if Kafka does not respond, LogRequestInvalid if it rejects the
 * request, and LogTopicGone if a topic that it needs does not exist.
 */
export interface LogAdmin {
  /** @throws LogTopicExists */
  createTopic(options: CreateTopicOptions): Promise<TopicDescription>;
  /** Lets Kafka check a new topic without creating it. @throws the errors of `createTopic` */
  validateTopic(options: CreateTopicOptions): Promise<ValidatedTopic>;
  deleteTopic(name: string): Promise<void>;
  /** Always asks Kafka. Returns undefined if the topic does not exist. */
  describeTopic(name: string): Promise<TopicDescription | undefined>;
  /** Asks Kafka once, without the retries of `describeTopic`. */
  hasTopic(name: string): Promise<boolean>;
  listTopics(): Promise<readonly string[]>;
  /** @param total the new number of partitions */
  addPartitions(name: string, total: number, options?: ChangeOptions): Promise<void>;
  /** The effective configs of a topic, including the broker's defaults. */
  topicConfigs(name: string): Promise<Readonly<Record<string, string>>>;
  /** Only the configs that are set on the topic itself. */
  ownTopicConfigs(name: string): Promise<Readonly<Record<string, string>>>;
  /** The results of `topicConfigs` and `ownTopicConfigs`, with one request. */
  fetchTopicConfigs(
    name: string,
  ): Promise<Record<'configs' | 'own', Readonly<Record<string, string>>>>;
  setTopicConfigs(
    name: string,
    configs: Readonly<Record<string, string>>,
    options?: ChangeOptions,
  ): Promise<void>;
  /**
   * The offset in each partition. A time after the last record returns the end.
   * @param needed the partitions that must have a leader; default: all. The result lacks other
   *   partitions that have none.
   */
  offsets(
    topic: string,
    at: OffsetAt,
    needed?: readonly number[],
  ): Promise<ReadonlyMap<number, number>>;
  /**
   * Like `offsets`, for some partitions and without retries. The result lacks partitions whose
   * offset is unavailable, for example because they have no leader. A time after the last record
   * returns -1.
   */
  knownOffsets(
    topic: string,
    at: Exclude<OffsetAt, 'highWatermark'>,
    partitions: readonly number[],
  ): Promise<ReadonlyMap<number, number>>;
  /**
   * Like `knownOffsets`, for all partitions of many topics, with one request per broker. The result
   * lacks topics that do not exist or that Kafka refuses to describe.
   */
  offsetsOfTopics(
    topics: readonly string[],
    at: Extract<OffsetAt, string>,
  ): Promise<ReadonlyMap<string, TopicOffsets>>;
  /**
   * Finds the highest epoch in the partition's log that is not above `leaderEpoch`, and its end
   * (OffsetForLeaderEpoch). Returns undefined if Kafka knows none. An epoch that no replica in sync
   * has reached shows that the cluster was restored from a copy. Then this returns the epoch before
   * the leader's.
   */
  epochEnd(topic: string, partition: number, leaderEpoch: number): Promise<EpochEnd | undefined>;
  /** The offset that a consumer group has committed; undefined: none. */
  committedOffset(groupId: string, partition: TopicPartition): Promise<number | undefined>;
}

/** An offset to commit. */
export interface OffsetToCommit extends TopicPartition {
  /** The next offset to read. */
  readonly offset: number;
  /** Leader epoch of the last record that was read. */
  readonly leaderEpoch?: number;
}

/**
 * Receives the changes of a member's partitions, one call at a time. The lists are never empty. If
 * a call fails, the process logs a warning and continues.
 */
export interface PartitionGroupListener {
  /** The group assigned these partitions in addition to the present ones. The next call waits for it. */
  onAssigned(partitions: readonly TopicPartition[]): void | Promise<void>;
  /**
   * The member must give up these partitions. Finish the work on them: their next owner waits for the
   * promise, up to the rebalance timeout. Until then this member owns them and may commit.
   */
  onRevoked(partitions: readonly TopicPartition[]): Promise<void>;
  /** The member lost its membership. Other members may already own these partitions. */
  onLost(partitions: readonly TopicPartition[]): void;
}

/**
 * A member of a consumer group. It uses Kafka's classic protocol with cooperative rebalancing
 * (KIP-429). It joins in the background, and rejoins after a loss until you call `leave`.
 */
export interface PartitionGroup {
  /** Replaces the topics whose partitions the group assigns. A change starts a rebalance. */
  subscribe(topics: readonly string[], together?: TopicLists): void;
  /**
   * When this member sent the last request that confirmed its membership, as `performance.now()`.
   * Heartbeats continue during a rebalance. Undefined if it is not a member.
   */
  readonly lastHeartbeatAt: number | undefined;
  readonly sessionTimeoutMs: number;
  /** Why the last attempt to join failed, or the membership was lost; undefined after a join. */
  readonly error?: LogError;
  /**
   * Commits offsets. Resolves when Kafka has accepted all of them.
   * @throws LogMembershipLost if this member does not own one of the partitions any more
   * @throws LogTopicGone if a topic was deleted; offsets of other topics are committed
   * @throws LogUnavailable
   */
  commit(offsets: readonly OffsetToCommit[]): Promise<void>;
  /** Gives up all partitions (see `onRevoked`) and leaves the group. Idempotent. */
  leave(): Promise<void>;
}

/**
 * The consumer groups of other applications. Every method throws LogGroupForbidden if Kafka denies
 * it, and LogUnavailable if Kafka does not respond.
 */
export interface ConsumerGroups {
  /** The committed offsets in those of these partitions that have one. */
  commits(
    groupId: string,
    topic: string,
    partitions: readonly number[],
  ): Promise<ReadonlyMap<number, number>>;
  /** Whether it is a share group (KIP-932), which has no committed offsets. */
  isShareGroup(groupId: string): Promise<boolean>;
}

/** Lists of topic names. */
export type TopicLists = readonly (readonly string[])[];

/** How to join a group. */
export interface JoinGroupOptions {
  readonly groupId: string;
  readonly listener: PartitionGroupListener;
  /** Default: none. Without topics this process does not join. */
  readonly topics?: readonly string[];
  /** One member gets all partitions of the topics in each list, if any member asks for it. */
  readonly together?: TopicLists;
  /** Kafka removes a member that sends no heartbeat for this time. Default: 6 s. */
  readonly sessionTimeoutMs?: number;
  /** How long a rebalance waits for its members. Default: 60 s. */
  readonly rebalanceTimeoutMs?: number;
}

/** Kafka's log. */
export interface EventLog {
  readonly publisher: LogPublisher;
  readonly admin: LogAdmin;
  readonly groups: ConsumerGroups;
  /** The id of the Kafka cluster. It is undefined until a broker has named it. */
  readonly clusterId?: string | undefined;
  /** Opens a reader. It fetches nothing before the first `next`. */
  read(options: PartitionReadOptions): PartitionReader;
  /**
   * Says what the records that are fetched from now on make of their CloudEvents headers. With
   * `ignore`, they lack them (ADR 293). With `check`, they have `checksKey`.
   * @param sources plain records get headers with the attributes that these name
   */
  setHeaderMode(topic: string, mode: HeaderMode, sources?: AttributeSources): void;
  /** The last sources that a topic got. */
  attributeSourcesOf(topic: string): AttributeSources | undefined;
  /** The last mode that a topic got; at first `check`. */
  headerModeOf(topic: string): HeaderMode;
  /**
   * How many partitions a topic has, from memory. A call refreshes a value that is older than 3 s.
   * Undefined: this process does not know the topic, or is just asking Kafka about it.
   */
  partitionCount(topic: string): number | undefined;
  /** Starts to join a consumer group and returns at once. It retries until you call `leave`. */
  joinGroup(options: JoinGroupOptions): PartitionGroup;
  /** The broker that last answered a question about topics; at first, the first configured one. */
  respondingBroker(): { readonly host: string; readonly port: number };
  /** Whether Kafka responds, and a warning for operators if there is one; for /readyz. */
  health(): Promise<{ readonly ok: boolean; readonly detail?: string }>;
  /** Leaves all groups, waits until the publisher is done, and closes readers and connections. */
  close(): Promise<void>;
}

/** Injection token of the EventLog for event topics. */
export const EVENT_LOG = Symbol('EventLog');

/**
 * Injection token of the EventLog for messages between modules. Its own connections keep messages
 * and events from delaying each other. It reads uncommitted records: otherwise anybody with write
 * access could block all later messages with an open transaction.
 */
export const MESSAGE_LOG = Symbol('MessageLog');
