import { hostname } from 'node:os';

import { Isolation } from '../work/isolation.js';
import { Runner } from '../work/runner.js';
import type { BatchRules, QueuedTopic } from './queued-topic.js';
import { FetchBudget } from './fetch-budget.js';
import { Member, type TopicStatus } from './member.js';
import { checkHandlerOptions, type MemberLogger, type WithMillraceOptions } from './options.js';
import { looksRandom, queueIdOf } from './queue-id.js';
import { nameOf, type TopicPartition } from './session.js';
import { TopicQueue, type QueueLink } from './topic-queue.js';

const DEFAULT_START_CHECK_SECONDS = 5;
/** See `PartitionRules.fenceMs`. It must end well before the group can give a partition away. */
const FENCE_MS = 5_000;
const FENCE_SHARE = 0.8;
/** Handlers may take this much less than the rebalance's timeout, so that the last commit still counts. */
const TO_REJOIN_MS = 10_000;
const IS_RESERVED = 'the topic belongs to Kafka or Millrace';

/** The seconds for which a rebalance waits for running handlers. */
export const rebalanceGraceOf = (timeoutMs: number): number =>
  Math.max(timeoutMs - TO_REJOIN_MS, timeoutMs / 2) / 1000;

/** What the consumers of one client share. */
export interface Shared extends QueueLink {
  readonly options: WithMillraceOptions;
  readonly logger: MemberLogger;
  /** The consumers that run. */
  readonly running: Set<QueuedConsumer>;
  /** Whether the client has made a transactional producer. */
  usesTransactions(): boolean;
}

/** What the consumer has subscribed to, with its patterns resolved. */
export interface Subscription {
  readonly topics: ReadonlyMap<string, { readonly fromBeginning?: boolean }>;
  readonly sessionTimeoutMs: number;
  readonly clusterId: string | undefined;
}

/** How the service consumes, in the words of kafkajs. */
export interface RunSettings {
  readonly groupId: string;
  readonly readUncommitted?: boolean | undefined;
  readonly eachMessage?: unknown;
  /** Set if it has `eachBatch` instead. */
  readonly batches?: BatchRules | undefined;
  readonly autoCommit?: boolean | undefined;
  /** Whether the client can switch a partition between Kafka and its queue at little cost. */
  readonly switchesQuickly?: boolean;
  readonly partitionsConsumedConcurrently?: number | undefined;
}

/** Records that get no retries or dead letters. */
export interface WithoutQueue {
  readonly groupId: string;
  /** Null for all topics of the consumer. */
  readonly topic: string | null;
  readonly reason: string;
}

/** An offset as both clients take it. */
export interface PartitionOffset extends TopicPartition {
  readonly offset: string;
}

/**
 * Wraps a consumer of either client. It decides which topics get a queue, and passes the service's
 * own commits and seeks to the `Member`. A consumer that needs more than a queue can give, stays on
 * Kafka or returns to it.
 */
export abstract class QueuedConsumer {
  /** By topic. */
  readonly withoutQueue = new Map<string | null, WithoutQueue>();
  /** Set from `run` until the consumer stops. */
  protected member: Member | undefined;
  /** Set from the decision to return to Kafka on. */
  protected returning: Promise<void> | undefined;
  /** The service's last seek in each partition, while the consumer returns to Kafka. */
  readonly #lastSeeks = new Map<string, PartitionOffset>();
  /** Gives a topic its queue, unless the service leaves it on Kafka. */
  #addTopic: ((topic: string, fromBeginning: boolean) => void) | undefined;

  constructor(protected readonly shared: Shared) {}

  status(): TopicStatus[] {
    return this.member?.status() ?? [];
  }

  async drain(): Promise<void> {
    await this.member?.drain(this.graceSeconds);
  }

  protected abstract get groupId(): string;

  /** Seeks in the real consumer. @throws the client's error for an invalid position */
  protected abstract seekInKafka(position: PartitionOffset): void;

  protected get graceSeconds(): number {
    return this.shared.options.graceSeconds ?? Infinity;
  }

  /** Why no queue can serve this consumer. */
  protected obstacleOf({
    groupId,
    readUncommitted,
    eachMessage,
    batches,
    autoCommit,
  }: RunSettings) {
    if (!eachMessage && !batches) return 'it has no handler';
    if (readUncommitted) return 'a queue does not read uncommitted records';
    if (autoCommit === false && this.shared.usesTransactions())
      return 'it may commit its offsets in transactions';
    if (!this.shared.options.stableGroupId && looksRandom(groupId, hostname()))
      return 'its id looks random, so each start would leave its queues behind. If it is not, set stableGroupId: true';
    return undefined;
  }

  protected logStay(reason: string): void {
    this.shared.logger.warn(`The group ${this.groupId} stays on Kafka, because ${reason}.`);
    this.#noteStay(null, reason);
  }

  #noteStay(topic: string | null, reason: string): void {
    this.withoutQueue.set(topic, { groupId: this.groupId, topic, reason });
    this.shared.running.add(this);
  }

  /** Creates the member and its queues. @throws MillraceError if Millrace refuses the key or the settings */
  protected async start(subscription: Subscription, run: RunSettings): Promise<Member> {
    const { logger, options, running } = this.shared;
    const { concurrency = run.partitionsConsumedConcurrently ?? 1 } = options;
    const autoCommit = run.autoCommit !== false;
    const fenceMs = Math.min(FENCE_MS, subscription.sessionTimeoutMs * FENCE_SHARE);
    // A service that commits by hand may buffer, so a success is not yet a finished record.
    const readsFirst = autoCommit && run.switchesQuickly === true;
    const common = { runner: new Runner(concurrency), budget: new FetchBudget() };
    const topics = new Map<string, QueuedTopic>();
    this.#addTopic = (topic, fromBeginning) => {
      const rules = { fromBeginning, autoCommit, readsFirst, fenceMs };
      const batches = run.batches && { ...run.batches, isolation: new Isolation() };
      const queued =
        topics.get(topic) ?? this.#queuedTopicOf(topic, concurrency, { ...common, rules, batches });
      if (queued) topics.set(topic, queued);
    };
    for (const [topic, { fromBeginning = false }] of subscription.topics)
      this.#addTopic(topic, fromBeginning);
    const member = (this.member = new Member({
      groupId: run.groupId,
      topics,
      autoCommit,
      logger,
      onForeignCommit: () => void this.returnToKafka('its offsets are committed in transactions'),
    }));
    running.add(this);
    const { startCheckSeconds = DEFAULT_START_CHECK_SECONDS } = options;
    await Promise.all(
      Array.from(topics, async ([topic, { queue }]) => {
        if (await queue.prepare(startCheckSeconds, subscription.clusterId)) return;
        topics.delete(topic);
        this.#noteStay(topic, IS_RESERVED);
      }),
    );
    const others = [...subscription.topics.keys()].filter((topic) => !topics.has(topic));
    if (others.length > 0) logger.log(`These stay on Kafka: ${others.join(', ')}.`);
    member.logChanges();
    return member;
  }

  /** Takes a topic that has appeared after the start. Its first heartbeat creates the queue. */
  protected addTopic(topic: string, fromBeginning: boolean): void {
    if (!this.returning) this.#addTopic?.(topic, fromBeginning);
  }

  #queuedTopicOf(
    topic: string,
    concurrency: number,
    { runner, budget, rules, batches }: Omit<QueuedTopic, 'queue'>,
  ): QueuedTopic | undefined {
    const { groupId } = this;
    const { forTopic, queue, timeoutSeconds, prefetch, update, adoptTopics } = this.shared.options;
    // A pattern may match the topics of Kafka or Millrace themselves, which cannot be adopted.
    const isReserved = /^(__|millrace\.)/.test(topic);
    const given = !isReserved && (forTopic?.(topic) ?? {});
    if (given === false)
      return void this.#noteStay(topic, isReserved ? IS_RESERVED : 'forTopic has returned false');
    checkHandlerOptions(given, topic);
    const { queue: ownQueue, ...own } = given;
    const settings = {
      ordering: 'key-or-partition',
      ...queue,
      ...ownQueue,
      ...(queue?.retry && ownQueue?.retry && { retry: { ...queue.retry, ...ownQueue.retry } }),
      topic,
      start: { group: groupId, otherwise: rules.fromBeginning ? 'earliest' : 'latest' },
      consumerGroup: groupId,
      payload: 'record',
      // The service decodes its records, so a schema that Millrace lacks must not stop them.
      raw: true,
      resultSeconds: null,
      adoptTopic: adoptTopics,
      update,
    } as const;
    const work = { concurrency, timeoutSeconds, prefetch, ...own };
    return {
      queue: new TopicQueue(this.shared, queueIdOf(groupId, topic), settings, work),
      // A topic with its own timeout must not wait behind the slow handlers of another.
      runner: own.concurrency || own.timeoutSeconds ? new Runner(work.concurrency) : runner,
      budget,
      rules,
      batches,
    };
  }

  /**
   * Takes the service's commits. The member's next commit carries those of topics with a queue, as
   * far as they are finished.
   * @returns the others, which are for the real consumer
   */
  protected takeCommits<Offset extends PartitionOffset>(offsets: readonly Offset[]): Offset[] {
    const { member } = this;
    return offsets.filter(({ topic, partition, offset }) => {
      // The client has the error for an invalid one.
      if (!member?.has(topic) || !(Number(offset) >= 0 && Number(partition) >= 0)) return true;
      member.partitionOf({ topic, partition: Number(partition) })?.serviceCommitted(Number(offset));
      return false;
    });
  }

  /** A service that seeks keeps its own positions, and a retry out of order would undermine them. */
  protected seek(position: PartitionOffset): void {
    const { member } = this;
    if (!member?.has(position.topic)) return this.seekInKafka(position);
    const name = nameOf(position);
    const partition = member.partitionOf(position);
    const isTaken = partition?.serviceSought(Number(position.offset));
    if (partition && !isTaken)
      this.shared.logger.warn(
        `A seek leaves ${name} at offset ${partition.offset}, the lowest unfinished one, for ${position.offset}.`,
      );
    // It checks the position now. The second call outlasts the member's own seek.
    if (!isTaken) this.seekInKafka(position);
    this.#lastSeeks.set(name, position);
    const seekAgain = (): void => {
      const isLast = this.#lastSeeks.get(name) === position;
      if (isLast && !isTaken && this.member === member) this.seekInKafka(position);
    };
    void this.returnToKafka('it seeks').then(seekAgain);
  }

  protected returnToKafka(reason: string): Promise<void> {
    if (!this.returning) this.logStay(reason);
    return (this.returning ??= this.member!.returnToKafka(this.graceSeconds));
  }
}
