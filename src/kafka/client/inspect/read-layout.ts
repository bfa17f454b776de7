import { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import type { Decoded } from '@millrace/kafka-protocol/grammar/field.js';
import { ResourceType } from '@millrace/kafka-protocol/messages/constants.js';
import { describeClusterApi } from '@millrace/kafka-protocol/messages/describe-cluster.js';
import { describeConfigsApi } from '@millrace/kafka-protocol/messages/describe-configs.js';
import { describeQuorumApi } from '@millrace/kafka-protocol/messages/describe-quorum.js';
import type { metadataApi } from '@millrace/kafka-protocol/messages/metadata.js';
import { ifKnown, type BrokerInfo, type Layout, type TopicInfo } from '#model/log/cluster-info.js';
import type { BrokerAddress } from '../network/broker-connection.js';
import { anyOf, type Survey } from './survey.js';

/** The response that a layout begins with. */
export type Metadata = Decoded<typeof metadataApi.response>;

const REGISTERED = { part: 'brokers', api: describeClusterApi, versions: '0-2' } as const;
const CONFIGS = { part: 'configs', api: describeConfigsApi, versions: '1-4' } as const;
/** Only a broker of a cluster with ZooKeeper takes this request of its controller. */
const LEADER_AND_ISR = { key: 4, name: 'LeaderAndIsr' };
const MIN_IN_SYNC = 'min.insync.replicas';

const locationOf = ({ host, port, rack }: BrokerAddress & Pick<BrokerInfo, 'rack'>) => ({
  address: host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`,
  rack,
});

/** Completes the metadata with the brokers that are down or unreachable, and with configs. */
export async function readLayout(
  survey: Survey,
  metadata: Metadata,
  responds: (broker: number) => Promise<boolean>,
): Promise<Layout> {
  const running = await Promise.all(
    metadata.brokers.map(async (broker): Promise<BrokerInfo> => {
      const state = (await responds(broker.nodeId)) ? 'up' : 'unreachable';
      return { id: broker.nodeId, state, ...locationOf(broker) };
    }),
  );
  const metadataStore = storeOf(survey, running);
  const controller = metadataStore === 'zookeeper' ? ifKnown(metadata.controllerId) : null;
  const [fenced, topics] = await Promise.all([
    readFenced(survey, anyOf(running)),
    readTopics(survey, anyOf(running), metadata),
  ]);
  // A later entry knows more about the same broker.
  const byId = new Map([...holdersOf(topics), ...fenced, ...running].map((one) => [one.id, one]));
  const brokers = [...byId.values()].sort((a, b) => a.id - b.id);
  return { id: metadata.clusterId, metadataStore, controller, brokers, topics, ...survey.observed };
}

function storeOf(survey: Survey, brokers: readonly BrokerInfo[]): Layout['metadataStore'] {
  const up = brokers.filter(({ state }) => state === 'up');
  if (up.some(({ id }) => survey.supports(id, describeQuorumApi))) return 'kraft';
  return up.some(({ id }) => survey.supports(id, LEADER_AND_ISR)) ? 'zookeeper' : null;
}

/** Before Kafka 4.0, only its replicas reveal a broker that is down. */
function holdersOf(topics: readonly TopicInfo[]): BrokerInfo[] {
  const ids = topics.flatMap(({ partitions }) => partitions.flatMap(({ replicas }) => replicas));
  return [...new Set(ids)].map((id) => ({ id, state: 'down', address: null, rack: null }));
}

async function readFenced(survey: Survey, broker: number): Promise<BrokerInfo[]> {
  const request = { includeClusterAuthorizedOperations: false, includeFencedBrokers: true };
  const answer = await survey.ask(broker, REGISTERED, request);
  if (answer === undefined || !survey.accepts('brokers', answer)) return [];
  return answer.brokers
    .filter(({ isFenced }) => isFenced)
    .map((one) => ({ id: one.brokerId, state: 'down', ...locationOf(one) }));
}

async function readTopics(survey: Survey, broker: number, { topics }: Metadata) {
  // A topic without partitions is being created or deleted.
  const existing = topics.flatMap(({ name, isInternal, partitions }) =>
    name === null || partitions.length === 0 ? [] : [{ name, isInternal, partitions }],
  );
  const minimums = await readMinimums(survey, broker, existing);
  return existing.map(({ name, isInternal, partitions }): TopicInfo => ({
    name,
    isInternal,
    minInSyncReplicas: minimums.get(name) ?? null,
    partitions: partitions.map((partition) => ({
      topic: name,
      partition: partition.partitionIndex,
      leader: ifKnown(partition.leaderId),
      leaderEpoch: partition.leaderEpoch,
      replicas: partition.replicaNodes,
      inSyncReplicas: partition.isrNodes,
      offlineReplicas: partition.offlineReplicas,
    })),
  }));
}

async function readMinimums(survey: Survey, broker: number, topics: readonly { name: string }[]) {
  const resources = topics.map(({ name }) => ({
    resourceType: ResourceType.TOPIC,
    resourceName: name,
    configurationKeys: [MIN_IN_SYNC],
  }));
  const answer = await survey.ask(broker, CONFIGS, { resources });
  const minimums = new Map<string, number>();
  for (const result of answer?.results ?? []) {
    const isDeleted = result.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    if (isDeleted || !survey.accepts('configs', result)) continue;
    const value = result.configs.find(({ name }) => name === MIN_IN_SYNC)?.value;
    if (value) minimums.set(result.resourceName, Number(value));
  }
  return minimums;
}
