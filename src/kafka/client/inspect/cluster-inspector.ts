import { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import type { Decoded } from '@millrace/kafka-protocol/grammar/field.js';
import { ZERO_UUID } from '@millrace/kafka-protocol/grammar/types.js';
import { describeLogDirsApi } from '@millrace/kafka-protocol/messages/describe-log-dirs.js';
import {
  describeQuorumApi,
  METADATA_TOPIC,
} from '@millrace/kafka-protocol/messages/describe-quorum.js';
import { metadataApi } from '@millrace/kafka-protocol/messages/metadata.js';
import { unlessAborted, within } from '#lib/async/wait.js';
import {
  ifKnown,
  partitionName,
  type ChosenGroups,
  type Disk,
  type DiskInfo,
  type GroupsInfo,
  type Layout,
  type ListedGroup,
  type QuorumInfo,
} from '#model/log/cluster-info.js';
import { Cluster, type Purpose } from '../cluster/cluster.js';
import { LogUnavailable } from '../log.errors.js';
import type { ClusterOptions } from '../network/connection-options.js';
import { BrokerLine, RESPONSE_TIMEOUT_MS } from './broker-line.js';
import { describeGroups, listGroups, OFFSETS_TOPIC, readGroups } from './read-groups.js';
import { readLayout, type Metadata } from './read-layout.js';
import { readPermissions, type Permission, type PermissionCheck } from './read-permissions.js';
import { anyOf, runningOf, Survey } from './survey.js';

const QUORUM = { part: 'quorum', api: describeQuorumApi, versions: '0-1' } as const;
const REQUEST = { topics: [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }] };

/** Asks a broker, which passes the question to the quorum's leader and waits if there is none. */
export async function readQuorum(
  survey: Survey,
  { brokers, metadataStore }: Layout,
): Promise<QuorumInfo> {
  if (metadataStore === 'zookeeper') return { quorum: null, ...survey.observed };
  const answer = await survey.ask(anyOf(brokers), QUORUM, REQUEST);
  const log = answer && survey.accepts('quorum', answer) && answer.topics[0]?.partitions[0];
  if (!log || !survey.accepts('quorum', log)) return { quorum: null, ...survey.observed };
  const replicas = [...log.currentVoters, ...log.observers].map((replica) => ({
    id: replica.replicaId,
    isVoter: log.currentVoters.includes(replica),
    endOffset: ifKnown(replica.logEndOffset),
    caughtUpAt: ifKnown(replica.lastCaughtUpTimestamp),
  }));
  const { leaderId: leader, leaderEpoch: epoch, highWatermark } = log;
  return { quorum: { leader, epoch, highWatermark, replicas }, ...survey.observed };
}

type Directory = Decoded<typeof describeLogDirsApi.response>['results'][number];

/** Lower versions of the request do not report a missing permission. */
const DISKS = { part: 'disks', api: describeLogDirsApi, versions: '3-4' } as const;

const replicasOf = ({ topics }: Directory) =>
  topics.flatMap(({ name: topic, partitions }) =>
    partitions.map(({ partitionIndex: partition, partitionSize: bytes }) => ({
      name: partitionName({ topic, partition }),
      bytes,
    })),
  );

const diskOf = (directory: Directory): Disk => ({
  path: directory.logDir,
  isOnline: directory.errorCode === ErrorCode.NONE,
  usedBytes: replicasOf(directory).reduce((sum, { bytes }) => sum + bytes, 0),
  totalBytes: ifKnown(directory.totalBytes),
  freeBytes: ifKnown(directory.usableBytes),
});

/** Asks all running brokers at once for their data directories. */
async function readDisks(survey: Survey, { brokers }: Layout): Promise<DiskInfo> {
  const byBroker = new Map<number, Disk[]>();
  const partitionBytes = new Map<string, number>();
  const read = async (broker: number): Promise<void> => {
    const answer = await survey.ask(broker, DISKS, { topics: null });
    if (answer === undefined || !survey.accepts('disks', answer)) return;
    byBroker.set(broker, answer.results.map(diskOf));
    for (const { name, bytes } of answer.results.flatMap(replicasOf))
      partitionBytes.set(name, Math.max(bytes, partitionBytes.get(name) ?? 0));
  };
  await Promise.all(runningOf(brokers).map(read));
  return { byBroker, partitionBytes, ...survey.observed };
}

/** Enough to get past two brokers that do not respond. */
const METADATA_TIMEOUT_MS = 8_000;
const METADATA = {
  allowAutoTopicCreation: false,
  includeClusterAuthorizedOperations: false,
  includeTopicAuthorizedOperations: false,
};

/**
 * Describes a cluster. It opens its own connections when it needs them, because a late response
 * closes a connection, and that must not affect publishing or delivery. It never retries.
 */
export class ClusterInspector {
  private readonly cluster: Cluster;
  private readonly line: BrokerLine;
  private readonly closed = new AbortController();

  constructor(options: ClusterOptions) {
    this.cluster = new Cluster(options);
    this.line = new BrokerLine(this.cluster);
  }

  /** Brokers and topics. @throws LogUnavailable if no broker responds */
  layout(): Promise<Layout> {
    return this.run('ask', async (survey) =>
      readLayout(survey, await this.metadata(null), (broker) => this.line.probe(broker)),
    );
  }

  /** The controllers. */
  quorum(layout: Layout): Promise<QuorumInfo> {
    return this.run('quorum', (survey) => readQuorum(survey, layout));
  }

  /** Data directories and the sizes of partitions. */
  disks(layout: Layout): Promise<DiskInfo> {
    return this.run('disks', (survey) => readDisks(survey, layout));
  }

  /** Groups with their members and offsets. */
  groups(layout: Layout): Promise<GroupsInfo> {
    return this.run('group', (survey) => readGroups(survey, layout));
  }

  /**
   * Lists all groups, and reads the members and commits of some. It needs no layout, so its cost
   * does not grow with the number of topics.
   * @throws LogUnavailable if no broker responds
   */
  someGroups(
    choose: (listed: readonly ListedGroup[]) => readonly ListedGroup[],
  ): Promise<ChosenGroups> {
    return this.run('ask', async (survey) => {
      const metadata = await this.metadata([OFFSETS_TOPIC]);
      const brokers = metadata.brokers.map(({ nodeId }) => nodeId);
      await Promise.all(brokers.map((broker) => this.line.probe(broker)));
      const isOffline = metadata.topics[0]?.partitions.some(({ leaderId }) => leaderId < 0);
      const listed = await listGroups(survey, brokers, isOffline ?? false);
      return { listed, groups: await describeGroups(survey, choose(listed)), ...survey.observed };
    });
  }

  /** Those of these permissions that Millrace's user lacks. @throws LogUnavailable */
  permissions(wanted: readonly Permission[]): Promise<PermissionCheck> {
    return this.run('ask', () => readPermissions(this.cluster, wanted));
  }

  /** Closes the connections. Active and later calls fail at once with LogUnavailable. */
  close(): void {
    this.closed.abort(new LogUnavailable('The process is shutting down.'));
    this.cluster.close();
  }

  private async run<T>(purpose: Purpose, read: (survey: Survey) => Promise<T>): Promise<T> {
    const { signal } = this.closed;
    signal.throwIfAborted();
    return unlessAborted(read(new Survey(this.line, purpose)), signal);
  }

  /** @param names of the topics to describe; null: all */
  private async metadata(names: readonly string[] | null): Promise<Metadata> {
    const topics = names && names.map((name) => ({ name, topicId: ZERO_UUID }));
    const metadata = await within(
      METADATA_TIMEOUT_MS,
      this.cluster.send([metadataApi, 12], { ...METADATA, topics }, RESPONSE_TIMEOUT_MS),
      () => new LogUnavailable('No Kafka broker responded in time.'),
    );
    if (metadata.brokers.length === 0)
      throw new LogUnavailable('A Kafka broker has no metadata yet.');
    for (const { nodeId, host, port } of metadata.brokers)
      this.cluster.learn(nodeId, { host, port });
    return metadata;
  }
}
