import type { API } from '@platformatic/kafka';
import { createTopicsV7, metadataV12 } from '@platformatic/kafka/apis';

import { errorName, ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import type { Decoded, Encodable, Fields } from '@millrace/kafka-protocol/grammar/field.js';
import { ZERO_UUID } from '@millrace/kafka-protocol/grammar/types.js';
import { Isolation } from '@millrace/kafka-protocol/messages/constants.js';
import { waitAtMost } from '#lib/async/wait.js';
import type { TopicDescription } from '../event-log.js';
import { LogForbidden, LogRequestInvalid, LogTooOld, LogUnavailable } from '../log.errors.js';
import {
  BrokerConnection,
  type ApiVersion,
  type BrokerAddress,
} from '../network/broker-connection.js';
import {
  credentialsOf,
  type ClusterOptions,
  type Credentials,
} from '../network/connection-options.js';
import type { Throttles } from '../network/throttles.js';
import {
  askVersions,
  commonVersion,
  missingRequests,
  requireSupported,
  type ApiVersions,
  type MissingRequest,
} from './api-versions.js';
import { LogHistory } from './log-history.js';
import { retrying } from './retrying.js';
import { SeenTopics } from './seen-topics.js';

const DEFAULT_PORT = 9092;
/** A silent broker delays a change of a topic by this time. */
const EACH_WITHIN_MS = 500;

/**
 * Parses `host`, `host:port` or `[ipv6]:port`. The default port is 9092.
 * @throws LogRequestInvalid
 */
const parseAddress = (text: string): BrokerAddress => {
  const match = /^(?:\[([^\]]+)\]|([^:]+))(?::(\d{1,5}))?$/.exec(text.trim());
  const host = match?.[1] ?? match?.[2];
  if (host === undefined) {
    throw new LogRequestInvalid(`${text} is not a broker address. Write host:port.`);
  }
  return { host, port: match?.[3] === undefined ? DEFAULT_PORT : Number(match[3]) };
};

const missing: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.INVALID_TOPIC_EXCEPTION,
]);

/** A partition without a leader has leader -1. */
const describable: ReadonlySet<number> = new Set([ErrorCode.NONE, ErrorCode.LEADER_NOT_AVAILABLE]);

const describe = (
  topic: metadataV12.MetadataResponseTopic,
  name: string,
  history: LogHistory,
): TopicDescription => ({
  name,
  id: history.idFromKafka(topic.topicId),
  partitions: topic.partitions
    .map((partition) => ({
      partition: partition.partitionIndex,
      leader: partition.leaderId,
      leaderEpoch: history
        .epochs(topic.topicId, partition.partitionIndex)
        .fromKafka(partition.leaderEpoch),
      replicas: partition.replicaNodes,
      isr: partition.isrNodes,
    }))
    .sort((a, b) => a.partition - b.partition),
});

/**
 * The existing topics of a metadata response, by name.
 * @throws LogUnavailable if Kafka returns an error about a topic
 */
const topicsOfMetadata = (
  answer: metadataV12.MetadataResponse,
  history: LogHistory,
): ReadonlyMap<string, TopicDescription> => {
  const topics = new Map<string, TopicDescription>();
  for (const topic of answer.topics) {
    const { name, errorCode } = topic;
    if (name === null || name === undefined || missing.has(errorCode)) continue;
    if (errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED) throw new LogForbidden('Read', name);
    if (!describable.has(errorCode)) {
      throw new LogUnavailable(`Kafka cannot describe topic ${name}: ${errorName(errorCode)}.`);
    }
    // A topic without partitions is still being created.
    if (topic.partitions.length > 0) topics.set(name, describe(topic, name, history));
  }
  if (
    topics.size > 0 &&
    answer.topics.every(({ topicId }) => topicId.replaceAll('-', '') === ZERO_UUID)
  )
    throw new LogTooOld(
      "Kafka's topics have no ids, so its inter.broker.protocol.version is 2.7 or older. Millrace needs Kafka 3.1 or newer. Raise that setting to the brokers' version.",
    );
  return topics;
};

async function askMetadata(
  broker: BrokerConnection,
  names: readonly string[] | null,
  timeoutMs: number,
) {
  const answer = await broker.call(metadataV12.api, [names && [...names], false, false], timeoutMs);
  // With ZooKeeper, a broker answers before it has heard from the controller, and denies every topic.
  if (answer.brokers.length === 0) throw new LogUnavailable('A Kafka broker has no metadata yet.');
  return answer;
}

/**
 * The purpose of a connection. A broker answers the requests of one connection in order. So slow
 * requests must not share a connection with urgent ones: long polls (tail, join), large reads
 * (catch-up), commits and changes of topics, which wait for the disk, heartbeats (group), and
 * questions about the quorum and the disks are separate.
 */
export type Purpose =
  | 'ask'
  | 'change'
  | 'produce'
  | 'tail'
  | 'join'
  | 'catch-up'
  | 'group'
  | 'commit'
  | 'quorum'
  | 'disks';

/** The brokers of a cluster, and a connection to each per purpose. */
export class Cluster {
  private readonly credentials: Credentials;
  private readonly throttles: Throttles | undefined;
  private readonly seeds: readonly BrokerAddress[];
  private readonly reachedAt: (advertised: BrokerAddress) => BrokerAddress;
  private readonly brokers = new Map<number, BrokerAddress>();
  private readonly connections = new Map<string, BrokerConnection>();
  private readonly versions = new Map<BrokerConnection, Promise<ApiVersions>>();
  private readonly seen: SeenTopics;
  private running: readonly number[] = [];
  private preferred = 0;
  private activeChanges = 0;
  private closed = false;
  /** The cluster's id in the last metadata. */
  id: string | undefined;
  readonly isolation: Isolation;
  readonly history: LogHistory;

  constructor(options: ClusterOptions) {
    this.isolation =
      options.readsUncommitted === true ? Isolation.READ_UNCOMMITTED : Isolation.READ_COMMITTED;
    this.history = new LogHistory(options.restores, options.moved);
    this.seen = new SeenTopics(this, options.witness);
    this.credentials = credentialsOf(options);
    this.throttles = options.throttles;
    this.seeds = options.brokers.map(parseAddress);
    this.reachedAt = options.reachedAt ?? ((advertised) => advertised);
  }

  /** @throws LogUnavailable if the broker is unknown */
  connection(broker: number, purpose: Purpose): BrokerConnection {
    return this.connectionTo(this.addressOf(broker), purpose);
  }

  /** Returns a new connection, which the caller must close. @throws LogUnavailable */
  open(broker: number): BrokerConnection {
    return new BrokerConnection(this.addressOf(broker), this.credentials, this.throttles);
  }

  /** Stores the address that a broker advertises. */
  learn(broker: number, advertised: BrokerAddress): void {
    this.brokers.set(broker, this.reachedAt(advertised));
  }

  /**
   * Sends a request to the broker that answered last. If it fails, tries the others.
   * @throws LogUnavailable if all fail
   */
  async ask<Arguments extends unknown[], Answer>(
    api: API<Arguments, Answer>,
    args: Arguments,
    timeoutMs: number,
  ): Promise<Answer> {
    return this.anyOf((connection) => connection.call(api, args, timeoutMs));
  }

  /**
   * Like `ask`, for a request that changes a topic. With KRaft, each broker forwards it. With
   * ZooKeeper, only the controller takes it, so this follows the controller after a refusal.
   * On a shared connection, a question behind a slow change would time out, and both would fail.
   * @param resultsOf finds the error codes in the answer
   * @throws LogUnavailable also if Kafka has no controller for `timeoutMs`
   */
  async change<Arguments extends unknown[], Answer>(
    api: API<Arguments, Answer>,
    args: Arguments,
    timeoutMs: number,
    resultsOf: (answer: Answer) => readonly { readonly errorCode: number }[],
  ): Promise<Answer> {
    const send = (connection: BrokerConnection) => connection.call(api, args, timeoutMs);
    const isTaken = (answer: Answer) =>
      resultsOf(answer).every(({ errorCode }) => errorCode !== ErrorCode.NOT_CONTROLLER);
    const sendToController = async () => {
      const { controllerId } = await this.metadata([], timeoutMs);
      const answer = controllerId >= 0 && (await send(this.connection(controllerId, 'change')));
      if (answer && isTaken(answer)) return answer;
      throw new LogUnavailable('Kafka has no active controller now: NOT_CONTROLLER.');
    };
    this.activeChanges += 1;
    try {
      const answer = await this.anyOf(send, 'change');
      return isTaken(answer) ? answer : await retrying(sendToController, timeoutMs);
    } finally {
      this.activeChanges -= 1;
      // Changes are rare, and a firewall may drop an idle connection without a word.
      if (this.activeChanges === 0) this.disconnect('change');
    }
  }

  /** The controller's answer to the creation of a topic. It only validates. @throws LogUnavailable */
  async tryToCreate(
    name: string,
    timeoutMs: number,
  ): Promise<createTopicsV7.CreateTopicsResponseTopic> {
    const topic = { name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
    const answer = await this.change(
      createTopicsV7.api,
      [[topic], timeoutMs, true],
      timeoutMs,
      ({ topics }) => topics,
    );
    return answer.topics[0]!;
  }

  /** The broker that `ask` tries first. @throws LogUnavailable if none is known */
  responding(): BrokerAddress {
    const addresses = this.addresses();
    const address = addresses[this.preferred % addresses.length];
    if (address === undefined) throw new LogUnavailable('No Kafka broker is known.');
    return address;
  }

  /** Like `ask`, with our own encoding. */
  async send<Req extends Fields, Res extends Fields>(
    api: ApiVersion<Req, Res>,
    request: Encodable<Req>,
    timeoutMs: number,
  ): Promise<Decoded<Res>> {
    return this.anyOf((connection) => connection.send(api, request, timeoutMs));
  }

  /**
   * Describes all topics (null), or those of `names` that exist. Also updates the brokers.
   * @throws LogTooOld, LogUnavailable
   */
  async topics(
    names: readonly string[] | null,
    timeoutMs: number,
  ): Promise<ReadonlyMap<string, TopicDescription>> {
    const topics = topicsOfMetadata(await this.metadata(names, timeoutMs), this.history);
    const witness = names?.length && topics.size === 0 && this.seen.witnessFor(names);
    if (witness) {
      // Both go in one request, because the broker may catch up between two.
      const again = await this.topics([...names, witness], timeoutMs);
      return new Map([...again].filter(([name]) => name !== witness));
    }
    for (const name of names ?? []) await this.seen.check(name, topics.get(name), timeoutMs);
    return topics;
  }

  /** The ids of the brokers that run now; at least one. @throws LogTooOld, LogUnavailable */
  async runningBrokers(timeoutMs: number): Promise<readonly number[]> {
    return (await this.metadata([], timeoutMs)).brokers.map(({ nodeId }) => nodeId);
  }

  /** Whether a topic meets a condition at each broker that responds soon. @throws LogUnavailable */
  async holdsEverywhere(
    name: string,
    holds: (topic: TopicDescription | undefined) => boolean | undefined,
    timeoutMs: number,
  ): Promise<boolean> {
    if (this.running.length < 2) return true;
    const answers = await Promise.allSettled(
      this.running.map((broker) =>
        waitAtMost(EACH_WITHIN_MS, askMetadata(this.connection(broker, 'ask'), [name], timeoutMs)),
      ),
    );
    return answers
      .flatMap((answer) => (answer.status === 'fulfilled' && answer.value) || [])
      .every((answer) => holds(topicsOfMetadata(answer, this.history).get(name)));
  }

  /** The newest version of a request that the broker and the client know. Asks each broker once. */
  async version(broker: number, name: 'Produce' | 'Fetch', timeoutMs: number): Promise<number> {
    return commonVersion(await this.versionsOf(this.connection(broker, 'ask'), timeoutMs), name)!;
  }

  /** The requests for single features that a broker lacks now. @throws LogTooOld, LogUnavailable */
  async missingRequests(timeoutMs: number): Promise<readonly MissingRequest[]> {
    return this.anyOf(async (broker) =>
      missingRequests(requireSupported(await askVersions(broker, timeoutMs), broker.address)),
    );
  }

  close(): void {
    this.closed = true;
    for (const connection of this.connections.values()) connection.close();
  }

  private async metadata(names: readonly string[] | null, timeoutMs: number) {
    const answer = await this.anyOf(async (broker) => {
      // An old broker would close the connection, and give no reason.
      await this.versionsOf(broker, timeoutMs);
      return askMetadata(broker, names, timeoutMs);
    });
    for (const { nodeId, host, port } of answer.brokers) this.learn(nodeId, { host, port });
    this.id = answer.clusterId ?? undefined;
    this.running = answer.brokers.map(({ nodeId }) => nodeId);
    return answer;
  }

  private versionsOf(broker: BrokerConnection, timeoutMs: number): Promise<ApiVersions> {
    return this.versions.getOrInsertComputed(broker, () => {
      const versions = askVersions(broker, timeoutMs).then((all) =>
        requireSupported(all, broker.address),
      );
      // After a failure, the next caller asks again.
      versions.catch(() => this.versions.delete(broker));
      return versions;
    });
  }

  private disconnect(purpose: Purpose): void {
    for (const [name, connection] of this.connections) {
      if (!name.startsWith(`${purpose} `)) continue;
      connection.close();
      this.connections.delete(name);
    }
  }

  private async anyOf<Answer>(
    use: (broker: BrokerConnection) => Promise<Answer>,
    purpose: Purpose = 'ask',
  ): Promise<Answer> {
    const addresses = this.addresses();
    // Another request may change the preference meanwhile, and this one would skip a broker.
    const first = this.preferred;
    let failure: unknown;
    for (let tried = 0; tried < addresses.length; tried += 1) {
      const index = (first + tried) % addresses.length;
      const address = addresses[index];
      if (address === undefined) continue;
      try {
        const answer = await use(this.connectionTo(address, purpose));
        this.preferred = index;
        return answer;
      } catch (error) {
        if (error instanceof LogTooOld) throw error;
        failure = error;
      }
    }
    throw failure ?? new LogUnavailable('No Kafka broker is known.');
  }

  private addressOf(broker: number): BrokerAddress {
    if (broker < 0) throw new LogUnavailable('Kafka names no leader. Check that all brokers run.');
    const address = this.brokers.get(broker);
    if (address === undefined) throw new LogUnavailable(`Kafka's broker ${broker} is unknown.`);
    return address;
  }

  /** Seeds and brokers without duplicates: most seeds are brokers too. */
  private addresses(): readonly BrokerAddress[] {
    const all = [...this.seeds, ...this.brokers.values()];
    return [...new Map(all.map((one) => [`${one.host}:${one.port}`, one])).values()];
  }

  private connectionTo(address: BrokerAddress, purpose: Purpose): BrokerConnection {
    return this.connections.getOrInsertComputed(
      `${purpose} ${address.host}:${address.port}`,
      () => {
        const connection = new BrokerConnection(address, this.credentials, this.throttles);
        // A request that fails because of `close` tries the next broker.
        if (this.closed) connection.close();
        return connection;
      },
    );
  }
}
