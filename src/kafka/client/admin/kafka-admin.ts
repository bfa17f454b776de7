import type { API } from '@platformatic/kafka';
import {
  createPartitionsV1,
  createTopicsV7,
  deleteTopicsV6,
  incrementalAlterConfigsV1,
  offsetFetchV8,
} from '@platformatic/kafka/apis';

import { errorName, ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import { ConfigOperation, ResourceType } from '@millrace/kafka-protocol/messages/constants.js';
import { offsetForLeaderEpochApi } from '@millrace/kafka-protocol/messages/offset-for-leader-epoch.js';
import type { TopicOffsets, TopicPartition } from '#model/log/log-record.js';
import { describeLoss } from '../cluster/api-versions.js';
import type { Cluster } from '../cluster/cluster.js';
import { retrying } from '../cluster/retrying.js';
import { isBeingDeleted } from '../cluster/seen-topics.js';
import type { TopicDirectory } from '../cluster/topic-directory.js';
import type {
  ChangeOptions,
  CreateTopicOptions,
  EpochEnd,
  LogAdmin,
  OffsetAt,
  TopicDescription,
  ValidatedTopic,
} from '../event-log.js';
import { CoordinatorFinder } from '../group/coordinator-finder.js';
import { LogRequestInvalid, LogTopicGone, LogUnavailable } from '../log.errors.js';
import { NOT_A_REPLICA, OffsetLookup } from './offset-lookup.js';
import { fetchTopicConfigs, type TopicConfigs } from './topic-configs.js';
import { assertSuccess } from './topic-errors.js';

const REQUEST_TIMEOUT_MS = 5_000;
const NOT_USED_BY_THIS_VERSION = { memberEpoch: -1 };
const INCLUDE_PENDING = false;

/** Asks the group's coordinator once. See LogAdmin.committedOffset. */
export const committedOffset = async (
  cluster: Cluster,
  groupId: string,
  { topic, partition }: TopicPartition,
): Promise<number | undefined> => {
  const coordinator = await new CoordinatorFinder(cluster, groupId).locate();
  const topics = [{ name: topic, partitionIndexes: [partition] }];
  const asked = [{ groupId, topics, ...NOT_USED_BY_THIS_VERSION }];
  const { groups } = await cluster
    .connection(coordinator, 'group')
    .call(offsetFetchV8.api, [asked, INCLUDE_PENDING], REQUEST_TIMEOUT_MS);
  const found = groups[0]?.topics[0]?.partitions[0];
  const errorCode = groups[0]?.errorCode || (found?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR);
  if (found === undefined || errorCode !== ErrorCode.NONE) {
    throw new LogUnavailable(
      `Kafka returned no offset of group ${groupId}: ${errorName(errorCode)}.`,
    );
  }
  return found.committedOffset < 0n ? undefined : Number(found.committedOffset);
};

const NONE = -1;
/** The driver's own call reads the partition and the error code in the wrong order. */
const API = [offsetForLeaderEpochApi, 3] as const;

/** Asks the partition's leader once (OffsetForLeaderEpoch). See LogAdmin.epochEnd. */
export const epochEnd = async (
  cluster: Cluster,
  directory: TopicDirectory,
  { topic, partition }: TopicPartition,
  leaderEpoch: number,
): Promise<EpochEnd | undefined> => {
  const description = await directory.refresh(topic);
  const located = description?.partitions.find((one) => one.partition === partition);
  if (description === undefined || located === undefined)
    throw new LogTopicGone(`${topic}/${partition} does not exist.`);
  const epochs = cluster.history.epochs(description.id, partition);
  const send = async (broker: number, epoch: number, current = NONE) => {
    const [asked, currentLeaderEpoch] = [epochs.toKafka(epoch), epochs.toKafka(current)];
    const topics = [{ topic, partitions: [{ partition, leaderEpoch: asked, currentLeaderEpoch }] }];
    const answer = await cluster
      .connection(broker, 'ask')
      .send(API, { replicaId: NOT_A_REPLICA, topics }, REQUEST_TIMEOUT_MS);
    return answer.topics[0]?.partitions[0];
  };
  const ask = async (asked: number): Promise<EpochEnd | undefined> => {
    // Without a current epoch, any leader answers from its log.
    const found = await send(located.leader, asked);
    const errorCode = found?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
    if (found === undefined || errorCode !== ErrorCode.NONE) {
      throw new LogUnavailable(
        `Kafka returned no epoch of ${topic}/${partition}: ${errorName(errorCode)}.`,
      );
    }
    if (found.endOffset === NONE) return undefined;
    return epochs.endFromKafka(asked, found);
  };
  const ended = await ask(leaderEpoch);
  if (ended !== undefined || located.leaderEpoch <= 0 || leaderEpoch <= located.leaderEpoch)
    return ended;
  // A former leader that has not heard of its successor answers like a restored cluster.
  for (const follower of located.isr.filter((broker) => broker !== located.leader)) {
    const answer = await send(follower, leaderEpoch, leaderEpoch);
    if (answer?.errorCode !== ErrorCode.UNKNOWN_LEADER_EPOCH)
      throw new LogUnavailable(`The leader of ${topic}/${partition} is changing.`);
  }
  return ask(located.leaderEpoch - 1);
};

const RETRY_WITHIN_MS = 8_000;
/** Brokers learn of a change a moment after the controller. */
const SEEN_WITHIN_MS = 5_000;
const BROKER_DEFAULT = -1;

/** Manages topics with the driver's protocol calls. */
export class KafkaAdmin implements LogAdmin {
  private readonly lookup: OffsetLookup;
  constructor(
    private readonly cluster: Cluster,
    private readonly directory: TopicDirectory,
  ) {
    this.lookup = new OffsetLookup(cluster, directory);
  }

  async createTopic(options: CreateTopicOptions): Promise<TopicDescription> {
    await this.askToCreate(options, false);
    return this.seen(options.name, (topic) => topic?.partitions.every(({ leader }) => leader >= 0));
  }

  async validateTopic(options: CreateTopicOptions): Promise<ValidatedTopic> {
    const { numPartitions, replicationFactor, configs } = await this.askToCreate(options, true);
    const values = (configs ?? []).flatMap(({ name, value }) =>
      typeof value === 'string' ? [[name, value] as const] : [],
    );
    return { partitions: numPartitions, replicationFactor, configs: Object.fromEntries(values) };
  }

  async deleteTopic(name: string): Promise<void> {
    const answer = await this.change(
      deleteTopicsV6.api,
      [[{ name }], REQUEST_TIMEOUT_MS],
      ({ responses }) => responses,
    );
    assertSuccess(name, 'Delete', answer.responses);
    await this.gone(name);
  }

  async describeTopic(name: string): Promise<TopicDescription | undefined> {
    return retrying(() => this.directory.refresh(name), RETRY_WITHIN_MS);
  }

  async hasTopic(name: string): Promise<boolean> {
    return (await this.cluster.topics([name], REQUEST_TIMEOUT_MS)).has(name);
  }

  async listTopics(): Promise<readonly string[]> {
    const topics = await retrying(
      () => this.cluster.topics(null, REQUEST_TIMEOUT_MS),
      RETRY_WITHIN_MS,
    );
    return [...topics.keys()].sort();
  }

  async addPartitions(
    name: string,
    total: number,
    { validateOnly = false }: ChangeOptions = {},
  ): Promise<void> {
    // Null lets Kafka place the replicas. The driver supports it, but its type does not.
    const assignments = null as unknown as [];
    const request = { name, count: total, assignments };
    const answer = await this.change(
      createPartitionsV1.api,
      [[request], REQUEST_TIMEOUT_MS, validateOnly],
      ({ results }) => results,
    );
    assertSuccess(name, 'Alter', answer.results);
    if (!validateOnly) await this.seen(name, (topic) => (topic?.partitions.length ?? 0) >= total);
  }

  async topicConfigs(name: string): Promise<Readonly<Record<string, string>>> {
    return (await this.fetchTopicConfigs(name)).configs;
  }

  async ownTopicConfigs(name: string): Promise<Readonly<Record<string, string>>> {
    return (await this.fetchTopicConfigs(name)).own;
  }

  async setTopicConfigs(
    name: string,
    configs: Readonly<Record<string, string>>,
    { validateOnly = false }: ChangeOptions = {},
  ): Promise<void> {
    const request = {
      resourceType: ResourceType.TOPIC,
      resourceName: name,
      configs: Object.entries(configs).map(([key, value]) => ({
        name: key,
        configOperation: ConfigOperation.SET,
        value,
      })),
    } as incrementalAlterConfigsV1.IncrementalAlterConfigsRequestResource;
    const answer = await this.change(
      incrementalAlterConfigsV1.api,
      [[request], validateOnly],
      ({ responses }) => responses,
    );
    assertSuccess(name, 'AlterConfigs', answer.responses);
  }

  async offsets(
    topic: string,
    at: OffsetAt,
    needed?: readonly number[],
  ): Promise<ReadonlyMap<number, number>> {
    return retrying(() => this.lookup.offsets(topic, at, needed), RETRY_WITHIN_MS);
  }

  async knownOffsets(
    topic: string,
    at: Exclude<OffsetAt, 'highWatermark'>,
    partitions: readonly number[],
  ): Promise<ReadonlyMap<number, number>> {
    return this.lookup.known(topic, at, partitions);
  }

  async offsetsOfTopics(
    topics: readonly string[],
    at: Extract<OffsetAt, string>,
  ): Promise<ReadonlyMap<string, TopicOffsets>> {
    return this.lookup.ofTopics(topics, at);
  }

  async epochEnd(
    topic: string,
    partition: number,
    leaderEpoch: number,
  ): Promise<EpochEnd | undefined> {
    return retrying(
      () => epochEnd(this.cluster, this.directory, { topic, partition }, leaderEpoch),
      RETRY_WITHIN_MS,
    );
  }

  async committedOffset(groupId: string, partition: TopicPartition): Promise<number | undefined> {
    return retrying(() => committedOffset(this.cluster, groupId, partition), RETRY_WITHIN_MS);
  }

  private async askToCreate(
    { name, partitions, replicationFactor, configs = {} }: CreateTopicOptions,
    validateOnly: boolean,
  ): Promise<createTopicsV7.CreateTopicsResponseTopic> {
    const request = {
      name,
      numPartitions: partitions ?? BROKER_DEFAULT,
      replicationFactor: replicationFactor ?? BROKER_DEFAULT,
      assignments: [],
      configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
    };
    const send = () =>
      this.change(
        createTopicsV7.api,
        [[request], REQUEST_TIMEOUT_MS, validateOnly],
        ({ topics }) => topics,
      );
    let answer = await send();
    if (isBeingDeleted(answer.topics[0]?.errorMessage))
      await retrying(async () => {
        answer = await send();
        if (isBeingDeleted(answer.topics[0]?.errorMessage))
          throw new LogUnavailable(
            `Kafka is still deleting topic ${name}. That needs all brokers with its replicas.`,
          );
      }, SEEN_WITHIN_MS);
    // Another process may have created it a moment ago, and the caller will ask about it next.
    if (!validateOnly && answer.topics[0]?.errorCode === ErrorCode.TOPIC_ALREADY_EXISTS)
      await this.seen(name, (topic) => topic !== undefined);
    assertSuccess(name, 'Create', answer.topics);
    return answer.topics[0]!;
  }

  async fetchTopicConfigs(name: string): Promise<TopicConfigs> {
    return retrying(async () => {
      const answer = await fetchTopicConfigs(this.cluster, name, REQUEST_TIMEOUT_MS);
      if (answer.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION && (await this.hasTopic(name)))
        throw new LogUnavailable(`A Kafka broker has not loaded topic ${name} yet.`);
      assertSuccess(name, 'DescribeConfigs', [answer]);
      return answer;
    }, RETRY_WITHIN_MS);
  }

  private async change<Arguments extends unknown[], Answer>(
    api: API<Arguments, Answer>,
    args: Arguments,
    resultsOf: (answer: Answer) => readonly { readonly errorCode: number }[],
  ): Promise<Answer> {
    // Kafka would close the connection, and give no reason. A start has checked the creation.
    if (api.key !== createTopicsV7.api.key)
      for (const missing of await this.cluster.missingRequests(REQUEST_TIMEOUT_MS))
        if (missing.key === api.key) throw new LogRequestInvalid(describeLoss(missing));
    return this.cluster.change(api, args, REQUEST_TIMEOUT_MS, resultsOf);
  }

  private async seen(
    name: string,
    complete: (topic: TopicDescription | undefined) => boolean | undefined,
  ): Promise<TopicDescription> {
    return retrying(async () => {
      const topic = await this.directory.refresh(name);
      // Other processes ask other brokers.
      const isKnown =
        complete(topic) && (await this.cluster.holdsEverywhere(name, complete, REQUEST_TIMEOUT_MS));
      if (topic === undefined || !isKnown) {
        throw new LogUnavailable(`Kafka's brokers do not know the change of topic ${name} yet.`);
      }
      return topic;
    }, SEEN_WITHIN_MS);
  }

  private async gone(name: string): Promise<void> {
    await retrying(async () => {
      if ((await this.directory.refresh(name)) !== undefined) {
        throw new LogUnavailable(`Kafka's brokers still list the deleted topic ${name}.`);
      }
    }, SEEN_WITHIN_MS);
  }
}
