import type { AttributeSources } from '#model/topics/attribute-sources.js';
import type { HeaderMode } from '#model/topics/topic-state.js';
import { KafkaAdmin } from './admin/kafka-admin.js';
import { OffsetLookup } from './admin/offset-lookup.js';
import { createsTopicsByItself } from './admin/topic-configs.js';
import { describeLoss } from './cluster/api-versions.js';
import { Cluster } from './cluster/cluster.js';
import { TopicDirectory } from './cluster/topic-directory.js';
import type {
  ConsumerGroups,
  EventLog,
  JoinGroupOptions,
  LogAdmin,
  PartitionGroup,
  PartitionReader,
  PartitionReadOptions,
  TopicDescription,
} from './event-log.js';
import { KafkaConsumerGroups } from './group/consumer-groups.js';
import { CoordinatorClient } from './group/coordinator-client.js';
import { GroupMember } from './group/group-member.js';
import { groupTimes } from './group/group-times.js';
import type { Rebalances } from './group/rebalances.js';
import { LogUnavailable } from './log.errors.js';
import type { BrokerAddress } from './network/broker-connection.js';
import type { ClusterOptions } from './network/connection-options.js';
import { Batcher, defaultPublishLimits } from './publish/batcher.js';
import { KafkaProduceTransport } from './publish/kafka-produce-transport.js';
import { KafkaPublishTopics } from './publish/kafka-publish-topics.js';
import type { PublishLimits } from './publish/ports.js';
import { Fetcher } from './read/fetcher.js';
import { ReaderPool } from './read/reader-pool.js';
import { UnreadableRanges } from './read/unreadable-ranges.js';

const HEALTH_TIMEOUT_MS = 2_000;
const DESCRIBE_TIMEOUT_MS = 5_000;
const FORGET_TOPICS_EVERY_MS = 60_000;

const unreadableWarning = (count: number): string =>
  `${count} ${count === 1 ? 'range' : 'ranges'} of events cannot be read. The process's log has the offsets.`;

/** Kafka's log, over the connections of @platformatic/kafka. See ADR 1. */
export class KafkaEventLog implements EventLog {
  readonly publisher: Batcher;
  readonly admin: LogAdmin;
  readonly groups: ConsumerGroups;
  /** Public for metrics. */
  readonly readers: ReaderPool;
  private readonly cluster: Cluster;
  private readonly directory: TopicDirectory;
  private readonly publishTopics: KafkaPublishTopics;
  private readonly forgetting = setInterval(
    () => this.forgetDeletedTopics(),
    FORGET_TOPICS_EVERY_MS,
  ).unref();
  private readonly members = new Set<GroupMember>();

  /** @param unreadable collects the unreadable offsets that readers find */
  constructor(
    options: ClusterOptions,
    limits: PublishLimits = defaultPublishLimits,
    readonly unreadable = new UnreadableRanges(() => undefined),
    private readonly rebalances?: Rebalances,
  ) {
    this.cluster = new Cluster(options);
    const directory = new TopicDirectory(this.cluster);
    this.directory = directory;
    const topics = new KafkaPublishTopics(this.cluster, directory);
    this.publishTopics = topics;
    this.publisher = new Batcher(topics, new KafkaProduceTransport(this.cluster), limits);
    this.admin = new KafkaAdmin(this.cluster, directory);
    this.groups = new KafkaConsumerGroups(this.cluster);
    this.readers = new ReaderPool(
      new Fetcher(this.cluster, directory),
      new OffsetLookup(this.cluster, directory),
      this.admin,
      this.unreadable,
    );
  }

  get clusterId(): string | undefined {
    return this.cluster.id;
  }

  read(options: PartitionReadOptions): PartitionReader {
    return this.readers.open(options);
  }

  setHeaderMode(topic: string, mode: HeaderMode, sources?: AttributeSources): void {
    this.readers.setHeaderMode(topic, mode, sources);
  }

  attributeSourcesOf(topic: string): AttributeSources | undefined {
    return this.readers.attributeSourcesOf(topic);
  }

  headerModeOf(topic: string): HeaderMode {
    return this.readers.headerModeOf(topic);
  }

  partitionCount(topic: string): number | undefined {
    return this.directory.cached(topic)?.partitions.length;
  }

  /** All topics that the user may see. Asks once. @throws LogUnavailable */
  async describeTopics(): Promise<readonly TopicDescription[]> {
    return [...(await this.cluster.topics(null, DESCRIBE_TIMEOUT_MS)).values()];
  }

  /** A sentence for each feature whose request Kafka lacks. @throws LogTooOld, LogUnavailable */
  async describeMissingRequests(): Promise<readonly string[]> {
    return (await this.cluster.missingRequests(DESCRIBE_TIMEOUT_MS)).map(describeLoss);
  }

  /** See `createsTopicsByItself`. Asks once. @throws LogUnavailable */
  async describeBrokers(): Promise<{ count: number; createTopics: boolean | undefined }> {
    const ids = await this.cluster.runningBrokers(DESCRIBE_TIMEOUT_MS);
    const createTopics = await createsTopicsByItself(this.cluster, ids[0]!, DESCRIBE_TIMEOUT_MS);
    return { count: ids.length, createTopics };
  }

  joinGroup(options: JoinGroupOptions): PartitionGroup {
    const times = groupTimes(options);
    const coordinator = new CoordinatorClient(this.cluster, options.groupId, times);
    const member = new GroupMember(options, times, coordinator, this.cluster, this.rebalances);
    this.members.add(member);
    void member.done.then(() => this.members.delete(member));
    return member;
  }

  respondingBroker(): BrokerAddress {
    return this.cluster.responding();
  }

  async health(): Promise<{ readonly ok: boolean; readonly detail?: string }> {
    try {
      await this.cluster.topics([], HEALTH_TIMEOUT_MS);
      const { count } = this.unreadable;
      return count === 0 ? { ok: true } : { ok: true, detail: unreadableWarning(count) };
    } catch (error) {
      if (error instanceof LogUnavailable) return { ok: false, detail: error.publicMessage };
      throw error;
    }
  }

  async close(): Promise<void> {
    clearInterval(this.forgetting);
    await Promise.all([...this.members].map((member) => member.leave()));
    await this.publisher.close();
    this.readers.close();
    this.cluster.close();
  }

  /** Nobody asks about a deleted topic again, so one round finds it, and the next one frees it. */
  private forgetDeletedTopics(): void {
    this.publisher.forgetDeletedTopics();
    this.publishTopics.forgetDeletedTopics();
    this.directory.renewAll();
  }
}
