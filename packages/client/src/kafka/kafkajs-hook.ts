/**
 * The one private hook into kafkajs: a wrapper around `Runner.prototype.start`. kafkajs has no public
 * place to wait before it rejoins its group, and only its runner has the handler as tracers have
 * wrapped it. The hook changes only the runners of `withMillrace`.
 * docs/reference/kafka-consumers.md lists what it relies on.
 */
import type {
  Batch,
  ConsumerRunConfig,
  EachBatchHandler,
  EachMessageHandler,
  EachMessagePayload,
} from 'kafkajs';

import { argumentInvalid, messageOf, requireThat } from '../errors.js';
import type { Member } from './member.js';
import { rebalanceGraceOf, type Subscription } from './queued-consumer.js';
import {
  nameOf,
  type GroupCommit,
  type KafkaMessage,
  type Session,
  type TopicPartition,
} from './session.js';
import { batchOf, LogEnds } from './batch-payload.js';
import { KafkaJsBatches, type BatchCommits } from './kafkajs-batches.js';

interface Partitions<Partition = number> {
  readonly topic: string;
  readonly partitions: readonly Partition[];
}
type Offsets = Partitions<{ partition: number; offset: string; metadata?: string | null }>;
type Asked = Partitions<{ partition: number }>;

type FetchedBatch = Batch & { readonly fetchedOffset: string; isEmptyDueToFiltering(): boolean };

/** The parts of kafkajs's `ConsumerGroup` that this file uses. */
interface Group {
  readonly groupId: string;
  readonly topicsSubscribed: readonly string[];
  readonly topicConfigurations: Readonly<Record<string, { readonly fromBeginning?: boolean }>>;
  readonly sessionTimeout: number;
  readonly rebalanceTimeout: number;
  maxWaitTime: number;
  readonly cluster: {
    readonly brokerPool: { readonly metadata?: { readonly clusterId?: string | null } | null };
    refreshMetadata(): Promise<void>;
    findTopicPartitionMetadata(topic: string): readonly unknown[];
    fetchTopicsOffset(topics: (Asked & { fromBeginning: boolean })[]): Promise<Offsets[]>;
  };
  /** Each session has its own. */
  readonly offsetManager: {
    commitOffsets(offsets: { topics: Offsets[] }): Promise<void>;
    seek(position: TopicPartition & { offset: string }): Promise<void>;
    getCoordinator(): Promise<{
      offsetFetch(request: { groupId: string; topics: Asked[] }): Promise<{ responses: Offsets[] }>;
    }>;
  };
  readonly preferredReadReplicasPerTopicPartition: Record<string, Record<number, unknown>>;
  recoverFromOffsetOutOfRange(error: TopicPartition): Promise<void>;
  joinAndSync(): Promise<void>;
  leave(): Promise<void>;
  heartbeat(options: { interval: number }): Promise<void>;
  getActiveTopicPartitions(): Record<string, Set<number>>;
  assigned(): Partitions[];
  seek(position: TopicPartition & { offset: string }): void;
  hasSeekOffset(partition: TopicPartition): boolean;
  resolveOffset(position: TopicPartition & { offset: string }): void;
  isPaused(topic: string, partition: number): boolean;
  pause(partitions: Partitions[]): void;
  resume(partitions: Partitions[]): void;
}

/** The same for its `Runner`. kafkajs makes a new one for each `run`, and after each crash. */
interface KafkaJsRunner {
  readonly consumerGroup: Group;
  readonly instrumentationEmitter: { emit(name: string, payload: object): void };
  eachBatchAutoResolve: { readonly [HOOK]?: Hook } | boolean;
  eachMessage: EachMessageHandler;
  eachBatch: EachBatchHandler;
  handleBatch(batch: FetchedBatch): Promise<void>;
  heartbeat(): Promise<void>;
  start(): Promise<void>;
  stop(): Promise<void>;
}

/** All that this file needs of a runner, by path. */
const OF_RUNNER = [
  ...'eachMessage eachBatch handleBatch heartbeat stop instrumentationEmitter.emit'.split(' '),
  ...`joinAndSync leave heartbeat getActiveTopicPartitions assigned seek hasSeekOffset resolveOffset
    isPaused pause resume recoverFromOffsetOutOfRange preferredReadReplicasPerTopicPartition
    topicsSubscribed topicConfigurations sessionTimeout rebalanceTimeout maxWaitTime cluster.brokerPool
    cluster.refreshMetadata cluster.findTopicPartitionMetadata cluster.fetchTopicsOffset`
    .split(/\s+/)
    .map((path) => `consumerGroup.${path}`),
];
const OF_OFFSET_MANAGER = ['commitOffsets', 'seek', 'getCoordinator'];
const OF_BATCH = ['lastOffset', 'isEmpty', 'isEmptyDueToFiltering'];
const HOOK = Symbol.for('millrace.kafkajs');
/** While nothing is fetched, kafkajs sleeps for `maxWaitTimeInMs`. That would delay the fallback. */
const MAX_WAIT_MS = 1_000;
/** A fetch waits only this long while a partition that it leaves out may soon want records. */
const SHORT_WAIT_MS = 25;
/** For so long after the last sign of that. */
const SOON_MS = 1_500;

/** What a session tells the loop that fetches. */
interface Fetching {
  /** The partitions of topics with a queue that the member wants fetched. */
  readonly wanted: Set<string>;
  /** Until when fetches return quickly, in monotonic milliseconds. */
  soonUntil: number;
  /** Set if the assignment has a partition that no longer exists. */
  isOutdated?: true;
  ends?: LogEnds;
  batches?: KafkaJsBatches | undefined;
}

/** @throws MillraceError CLIENT.ARGUMENT_INVALID if one of the paths leads nowhere */
function requireParts(object: unknown, paths: readonly string[]): void {
  const missing = paths.find(
    (path) => path.split('.').reduce((at, name) => Object(at)[name], object) === undefined,
  );
  requireThat(!missing, `withMillrace needs kafkajs 2.2.4. This version lacks ${missing}.`);
}

/** What the hook needs for one call of `run`. */
export interface Hook {
  readonly graceSeconds: number;
  /** Called before each start of the consumer. Its error fails `run`. */
  memberFor(subscription: Subscription): Promise<Member>;
  /** Whether the service listens for the events around batches. */
  hasBatchListeners(): boolean;
  /** Set if it has `eachBatch`. */
  readonly batches: BatchCommits | undefined;
}

/**
 * Loads kafkajs's runner, and wraps it once. An import at the top would fail in a service on
 * Confluent's client.
 * @throws MillraceError CLIENT.ARGUMENT_INVALID
 */
export async function installHook(): Promise<void> {
  let prototype: KafkaJsRunner & { [HOOK]?: true };
  let inner: { default: { prototype: object } }[];
  try {
    [
      {
        default: { prototype },
      },
      ...inner
    ] = await Promise.all([
      // @ts-expect-error kafkajs has no types for its inner files.
      import('kafkajs/src/consumer/runner.js'),
      // @ts-expect-error The same.
      import('kafkajs/src/consumer/offsetManager/index.js'),
      // @ts-expect-error The same.
      import('kafkajs/src/consumer/batch.js'),
    ]);
  } catch (error) {
    throw argumentInvalid(`withMillrace cannot load kafkajs: ${messageOf(error)}`, error);
  }
  if (prototype[HOOK]) return;
  requireParts(prototype, ['start']);
  requireParts(inner[0]!.default.prototype, OF_OFFSET_MANAGER);
  requireParts(inner[1]!.default.prototype, OF_BATCH);
  const { start } = prototype;
  prototype[HOOK] = true;
  prototype.start = async function () {
    const own = typeof this.eachBatchAutoResolve === 'object' && this.eachBatchAutoResolve[HOOK];
    return own ? startWithMember(this, own, start) : start.call(this);
  };
}

/** Options for `run` that make the hook take over. An unused option carries it through tracers. */
export const hookedOptions = (options: ConsumerRunConfig, hook: Hook): ConsumerRunConfig => ({
  ...options,
  autoCommit: false,
  eachBatchAutoResolve: { [HOOK]: hook } as never,
});

/** Puts a member between a runner and its handler, and starts the runner. */
async function startWithMember(runner: KafkaJsRunner, hook: Hook, start: () => Promise<void>) {
  requireParts(runner, OF_RUNNER);
  const { consumerGroup: group, eachMessage: handle, eachBatch, handleBatch, stop } = runner;
  let isStopped = false;
  runner.stop = async () => void (isStopped = true);
  const member = await hook.memberFor({
    topics: new Map(group.topicsSubscribed.map((name) => [name, group.topicConfigurations[name]!])),
    sessionTimeoutMs: group.sessionTimeout,
    clusterId: clusterIdOf(group),
  });
  const { joinAndSync, leave, getActiveTopicPartitions, recoverFromOffsetOutOfRange } = group;
  const maxWaitMs = Math.min(group.maxWaitTime, MAX_WAIT_MS);
  let fetching: Fetching = { wanted: new Set(), soonUntil: 0 };
  let joining: Promise<void> | undefined;
  let hasJoined = false;

  async function revoke(graceSeconds: number): Promise<void> {
    // During a rebalance Kafka answers them with an error, but they still keep the session alive.
    const beat = () => void Promise.allSettled([group.heartbeat({ interval: 0 })]);
    const timer = setInterval(beat, 1_000);
    await member.revoke(graceSeconds);
    clearInterval(timer);
  }

  async function rejoin(): Promise<void> {
    await revoke(rebalanceGraceOf(group.rebalanceTimeout));
    if (fetching.batches) fetching.batches.hasEnded = true;
    const batches = hook.batches && new KafkaJsBatches(eachBatch, member, hook.batches);
    fetching = { wanted: new Set(), soonUntil: 0, batches };
    hasJoined = false;
    await joinAndSync.call(group);
    hasJoined = true;
    fetching.soonUntil = performance.now() + SOON_MS;
    if (!isStopped) member.assign(sessionOf(runner, handle, fetching, member, hook));
  }

  // Each broker's fetcher may ask for it.
  group.joinAndSync = () => (joining ??= rejoin().finally(() => (joining = undefined)));
  group.leave = () => revoke(hook.graceSeconds).then(() => leave.call(group));
  // kafkajs would jump to the log's end. A new session compares the commit with the log instead.
  group.recoverFromOffsetOutOfRange = async (error) => {
    if (!member.has(error.topic)) return recoverFromOffsetOutOfRange.call(group, error);
    const followers = group.preferredReadReplicasPerTopicPartition[error.topic];
    // A follower may only lag, so the next fetch asks the leader.
    if (followers?.[error.partition] === undefined) await group.joinAndSync();
    else delete followers[error.partition];
  };
  // This keeps the member's own pauses apart from those of the service.
  group.getActiveTopicPartitions = () => {
    // After a failed join, kafkajs would go on in its former session, which the member has ended.
    if ((!hasJoined || fetching.isOutdated) && !joining)
      throw Object.assign(new Error('The assignment is outdated.'), {
        type: 'REBALANCE_IN_PROGRESS',
      });
    const isSoon = performance.now() < fetching.soonUntil;
    group.maxWaitTime = isSoon ? Math.min(SHORT_WAIT_MS, maxWaitMs) : maxWaitMs;
    const active = getActiveTopicPartitions.call(group);
    for (const [topic, partitions] of Object.entries(active))
      for (const partition of member.has(topic) ? partitions : [])
        if (!fetching.wanted.has(nameOf({ topic, partition }))) partitions.delete(partition);
    return active;
  };
  runner.eachBatchAutoResolve = hook.batches?.autoResolves ?? true;
  if (hook.batches) runner.eachBatch = (payload) => fetching.batches!.callFromKafka(payload);
  else runner.eachMessage = (payload) => member.fromKafka(payload, handle as () => unknown);
  runner.handleBatch = async (batch) => {
    if (!member.has(batch.topic)) return handleBatch.call(runner, batch);
    const { topic, partition, messages, fetchedOffset } = batch;
    if ((!batch.isEmpty() || batch.isEmptyDueToFiltering()) && !group.hasSeekOffset(batch)) {
      const offset = batch.lastOffset();
      group.resolveOffset({ topic, partition, offset });
      fetching.ends?.noteFetched(batch);
      member.takeRecords(batch, messages, Number(offset) + 1, Number(fetchedOffset));
    }
    await runner.heartbeat();
  };
  runner.stop = async () => {
    isStopped = true;
    void member.close(hook.graceSeconds);
    await stop.call(runner);
    // kafkajs does not leave the group after every kind of crash.
    await revoke(hook.graceSeconds);
  };
  if (!isStopped) await start.call(runner);
  // kafkajs ignores a stop while it restarts after a crash. The group would keep a member that does nothing.
  if (isStopped) await stop.call(runner);
}

const clusterIdOf = ({ cluster }: Group): string | undefined =>
  cluster.brokerPool?.metadata?.clusterId ?? undefined;

function sessionOf(
  { consumerGroup: group, instrumentationEmitter: events }: KafkaJsRunner,
  handle: EachMessageHandler,
  fetching: Fetching,
  member: Member,
  hook: Hook,
): Session {
  const { groupId, cluster, offsetManager } = group;
  const given = group.assigned().filter(({ partitions }) => partitions.length > 0);
  const assigned = new Map(given.map(({ topic, partitions }) => [topic, [...partitions]]));
  const askedOf = (topic: string): Asked => ({
    topic,
    partitions: assigned.get(topic)!.map((partition) => ({ partition })),
  });
  const ends = (fetching.ends = new LogEnds(offsetsOf));
  const uncommitted = Object.create(cluster, { isolationLevel: { value: 0 } }) as Group['cluster'];

  async function offsetsOf(topic: string, at: Parameters<Session['offsetsOf']>[1]) {
    const asked = { ...askedOf(topic), fromBeginning: at === 'start' };
    const source = at === 'highWatermark' ? uncommitted : cluster;
    const [found] = await source.fetchTopicsOffset([asked]).catch(async (error: unknown) => {
      // Without a fetch, nothing else tells kafkajs that a partition has another leader.
      await cluster.refreshMetadata();
      throw error;
    });
    const offsets = new Map(found?.partitions.map((each) => [each.partition, Number(each.offset)]));
    if (offsets.size < asked.partitions.length) throw new Error(`${topic} lacks a leader.`);
    return offsets;
  }

  // With `autoCommit`, kafkajs commits a seek, and takes a negative offset for a missing commit. The
  // member has turned that switch off, so it must do both.
  const { seek } = offsetManager;
  offsetManager.seek = async (position) => {
    const { topic, partition } = position;
    if (!member.autoCommitsOnKafka(topic) || !assigned.get(topic)?.includes(partition))
      return seek.call(offsetManager, position);
    const start = group.topicConfigurations[topic]?.fromBeginning ? 'start' : 'end';
    const wanted = Number(position.offset);
    const offset = wanted < 0 ? (await offsetsOf(topic, start)).get(partition)! : wanted;
    member.passTo(position, offset);
    await seek.call(offsetManager, { topic, partition, offset: String(offset) });
  };

  /** Lag monitors listen for the events around each batch. A record counts as a batch of one. */
  async function inBatchEvents(
    name: TopicPartition,
    messages: KafkaMessage[],
    source: 'kafka' | 'queue',
    call: (batch: Batch) => unknown,
  ): Promise<void> {
    const began = Date.now();
    const batch = batchOf(name, messages, await ends.of(name, source));
    const figures = {
      ...name,
      highWatermark: batch.highWatermark,
      offsetLag: batch.offsetLag(),
      offsetLagLow: batch.offsetLagLow(),
      batchSize: messages.length,
      firstOffset: batch.firstOffset(),
      lastOffset: batch.lastOffset(),
    };
    events.emit('consumer.start_batch_process', figures);
    await call(batch as Batch);
    events.emit('consumer.end_batch_process', { ...figures, duration: Date.now() - began });
  }

  const pauseOf =
    ({ topic, partition }: TopicPartition) =>
    () => {
      group.pause([{ topic, partitions: [partition] }]);
      return () => {
        group.resume([{ topic, partitions: [partition] }]);
        member.update();
      };
    };

  const expectFetching = (): void => void (fetching.soonUntil = performance.now() + SOON_MS);

  /** kafkajs notices only new partitions. It would never give up those of a topic that has shrunk. */
  async function checkPartitions(): Promise<void> {
    await cluster.refreshMetadata();
    for (const [topic, partitions] of assigned) {
      const { length } = cluster.findTopicPartitionMetadata(topic);
      if (length > 0 && partitions.some((each) => each >= length)) fetching.isOutdated = true;
    }
  }

  return {
    assigned,
    clusterId: clusterIdOf(group),
    offsetsOf,
    async commit(commits) {
      const topics = new Map<string, Offsets['partitions'][number][]>();
      for (const { topic, partition, offset, metadata } of commits) {
        if (!topics.has(topic)) topics.set(topic, []);
        topics.get(topic)!.push({ partition, offset: String(offset), metadata });
      }
      // `consumer.commitOffsets` would retry after a rebalance, for partitions that have gone.
      await offsetManager
        .commitOffsets({
          topics: Array.from(topics, ([topic, partitions]) => ({ topic, partitions })),
        })
        .catch(async (error: { type?: string }) => {
          if (error.type === 'UNKNOWN_TOPIC_OR_PARTITION') await checkPartitions();
          throw error;
        });
    },
    async commitsOf(topics) {
      const coordinator = await offsetManager.getCoordinator();
      const { responses } = await coordinator.offsetFetch({ groupId, topics: topics.map(askedOf) });
      return responses.flatMap(({ topic, partitions }) =>
        partitions.map(({ partition, offset, metadata = null }): GroupCommit => ({
          topic,
          partition,
          offset: Number(offset),
          metadata,
        })),
      );
    },
    fetchFrom({ topic, partition }, offset) {
      group.seek({ topic, partition, offset: String(offset) });
      fetching.wanted.add(nameOf({ topic, partition }));
    },
    stopFetching(partition) {
      fetching.wanted.delete(nameOf(partition));
      // Quick handlers make room again in a moment.
      expectFetching();
    },
    expectFetching,
    isPaused: (topic, partition) => group.isPaused(topic, partition),
    handle(name, message, heartbeat, source) {
      const { topic, partition } = name;
      const payload = {
        topic,
        partition,
        message,
        heartbeat,
        pause: pauseOf(name),
      } as EachMessagePayload;
      if (!hook.hasBatchListeners()) return handle(payload);
      return inBatchEvents(name, [message], source, () => handle(payload));
    },
    handleBatch: (name, messages, control, source) =>
      inBatchEvents(name, messages, source, (batch) =>
        fetching.batches!.call({ batch, pause: pauseOf(name) }, control),
      ),
  };
}
