import { listOffsetsV6 } from '@platformatic/kafka/apis';

import { errorName, ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import { Isolation } from '@millrace/kafka-protocol/messages/constants.js';
import { expecting } from '#lib/errors/error-code.js';
import type { TopicOffsets, TopicPartition } from '#model/log/log-record.js';
import type { Cluster } from '../cluster/cluster.js';
import type { TopicDirectory } from '../cluster/topic-directory.js';
import type { OffsetAt, PartitionDescription, TopicDescription } from '../event-log.js';
import { LogPartitionOffline, LogTopicGone, LogUnavailable } from '../log.errors.js';

const LATEST = -1n;
const EARLIEST = -2n;
export const NOT_A_REPLICA = -1;
const NO_SUCH_TIME = -1;
const TIMEOUT_MS = 5_000;

const kafkaTime = (at: OffsetAt): bigint => {
  if (at === 'latest' || at === 'highWatermark') return LATEST;
  if (at === 'earliest') return EARLIEST;
  return BigInt(Math.max(0, Math.floor(at.timestamp)));
};

interface PartitionOffset extends TopicPartition {
  readonly errorCode: number;
  readonly offset: number;
}

const toMap = (offsets: readonly PartitionOffset[]): ReadonlyMap<number, number> =>
  new Map(offsets.map(({ partition, offset }) => [partition, offset]));

/** The offsets that the leaders returned. A leader that is down does not hide those of others. */
async function available(
  answers: readonly Promise<readonly PartitionOffset[]>[],
): Promise<readonly PartitionOffset[]> {
  const offsets = await Promise.all(answers.map((each) => each.catch(expecting(LogUnavailable))));
  return offsets
    .flatMap((each) => each ?? [])
    .filter(({ errorCode }) => errorCode === ErrorCode.NONE);
}

/** Asks the leaders of partitions for offsets (ListOffsets). Does not retry. */
export class OffsetLookup {
  constructor(
    private readonly cluster: Cluster,
    private readonly directory: TopicDirectory,
  ) {}

  /** See LogAdmin.offsets. @throws LogUnavailable also if a needed partition has no leader */
  async offsets(
    topic: string,
    at: OffsetAt,
    needed?: readonly number[],
  ): Promise<ReadonlyMap<number, number>> {
    const { partitions: all } = await this.describe(topic);
    const offline = all.find((one) => one.leader < 0 && (needed?.includes(one.partition) ?? true));
    if (offline !== undefined) throw new LogPartitionOffline(topic, offline.partition);
    const partitions = all.filter(({ leader }) => leader >= 0);
    const isolation = this.isolationOf(at);
    // The ends come first. A later end could be past a record that arrived after the search.
    const ends = typeof at === 'string' ? [] : await this.ask(topic, partitions, LATEST, isolation);
    const answered = await this.ask(topic, partitions, kafkaTime(at), isolation);
    const found = [...answered].filter(([, offset]) => offset !== NO_SUCH_TIME);
    return new Map([...ends, ...found].sort(([a], [b]) => a - b));
  }

  /** See LogAdmin.knownOffsets. */
  async known(
    topic: string,
    at: Exclude<OffsetAt, 'highWatermark'>,
    wanted: readonly number[],
  ): Promise<ReadonlyMap<number, number>> {
    const { partitions } = await this.describe(topic);
    const asked = partitions.filter(({ partition }) => wanted.includes(partition));
    const topics = [{ name: topic, partitions: asked }];
    return toMap(await available(this.askLeaders(topics, kafkaTime(at), this.cluster.isolation)));
  }

  /** See LogAdmin.offsetsOfTopics. */
  async ofTopics(
    names: readonly string[],
    at: Extract<OffsetAt, string>,
  ): Promise<ReadonlyMap<string, TopicOffsets>> {
    if (names.length === 0) return new Map();
    // One forbidden topic fails a request by names. The list of all topics leaves it out.
    const described = await this.cluster
      .topics(names, TIMEOUT_MS)
      .catch(() => this.cluster.topics(null, TIMEOUT_MS));
    const topics = names.flatMap((name) => described.get(name) ?? []);
    const offsets = await available(this.askLeaders(topics, kafkaTime(at), this.isolationOf(at)));
    const byTopic = Map.groupBy(offsets, ({ topic }) => topic);
    return new Map(
      topics.map(({ name, id }) => [
        name,
        { topicId: id, offsets: toMap(byTopic.get(name) ?? []) },
      ]),
    );
  }

  private isolationOf(at: OffsetAt): Isolation {
    return at === 'highWatermark' ? Isolation.READ_UNCOMMITTED : this.cluster.isolation;
  }

  private async describe(topic: string): Promise<TopicDescription> {
    const description = await this.directory.refresh(topic);
    if (description === undefined) throw new LogTopicGone(`Topic ${topic} does not exist.`);
    return description;
  }

  private async ask(
    topic: string,
    partitions: readonly PartitionDescription[],
    timestamp: bigint,
    isolation: Isolation,
  ): Promise<ReadonlyMap<number, number>> {
    const answers = this.askLeaders([{ name: topic, partitions }], timestamp, isolation);
    const offsets = (await Promise.all(answers)).flat();
    const failed = offsets.find(({ errorCode }) => errorCode !== ErrorCode.NONE);
    if (failed === undefined) return toMap(offsets);
    const { partition, errorCode } = failed;
    throw new LogUnavailable(
      `Kafka returned no offset of ${topic}/${partition}: ${errorName(errorCode)}.`,
    );
  }

  private askLeaders(
    wanted: readonly Pick<TopicDescription, 'name' | 'partitions'>[],
    timestamp: bigint,
    isolation: Isolation,
  ): readonly Promise<readonly PartitionOffset[]>[] {
    const all = wanted.flatMap(({ name, partitions }) =>
      partitions.map(({ partition, leader }) => ({ name, partition, leader })),
    );
    return [...Map.groupBy(all, ({ leader }) => leader)].map(async ([leader, led]) => {
      const topics = [...Map.groupBy(led, ({ name }) => name)].map(([name, asked]) => ({
        name,
        partitions: asked.map(({ partition }) => ({
          partitionIndex: partition,
          currentLeaderEpoch: -1,
          timestamp,
        })),
      }));
      const answer = await this.cluster
        .connection(leader, 'ask')
        .call(listOffsetsV6.api, [NOT_A_REPLICA, isolation, topics], TIMEOUT_MS);
      return answer.topics.flatMap((topic) =>
        topic.partitions.map(({ partitionIndex, errorCode, offset }) => ({
          topic: topic.name,
          partition: partitionIndex,
          errorCode,
          offset: Number(offset),
        })),
      );
    });
  }
}
