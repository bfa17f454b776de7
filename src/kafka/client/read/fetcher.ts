import { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import type { Decoded } from '@millrace/kafka-protocol/grammar/field.js';
import { fetchApi } from '@millrace/kafka-protocol/messages/fetch.js';
import { BATCH_PREFIX_BYTES } from '@millrace/kafka-protocol/records/batch-header.js';
import type { Cluster, Purpose } from '../cluster/cluster.js';
import type { TopicDirectory } from '../cluster/topic-directory.js';
import type { TopicDescription } from '../event-log.js';
import { keyOf } from '../group/partition-set.js';
import { LogTopicGone, LogUnavailable } from '../log.errors.js';
import type { BrokerConnection } from '../network/broker-connection.js';
import { ThrottledSize } from '../network/throttles.js';
import { causeOf } from '../protocol/error-causes.js';
import type { FetchSession } from '../protocol/fetch-session.js';
import {
  fetchRequest,
  fetchResults,
  wireIdOf,
  type FetchPart,
  type FetchRequest,
  type FetchResult,
} from '../protocol/fetch.js';
import type { PartitionAddress } from '../protocol/partition-address.js';

/** The leader of a partition. */
export interface Leader {
  readonly broker: number;
  readonly leaderEpoch: number;
  /** The in-sync replicas, including the leader. */
  readonly inSync: readonly number[];
}

const FETCH_BY_NAME = 12;
/** From this version on, a recreated topic cannot be mistaken for the old one. */
const FETCH_BY_ID = 13;
const VERSION_TIMEOUT_MS = 3_000;
/** In addition to the time that the broker may wait for records. */
const RESPONSE_TIMEOUT_MS = 5_000;
/** The longer polls of a quiet log must not delay the detection of a silent broker. */
const LONGEST_TIMEOUT_MS = 5_500;
/** Kafka measures a rate over 11 s by default, so it serves any fetch within the quota by then. */
const THROTTLED_WITHIN_MS = 30_000;

/** The broker has removed the session, or has another view of it. */
const SESSION_LOST: ReadonlySet<number> = new Set([
  ErrorCode.FETCH_SESSION_ID_NOT_FOUND,
  ErrorCode.INVALID_FETCH_SESSION_EPOCH,
  ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR,
]);

/** How long a poll waits for records, and how many bytes it returns. */
export type PollLimits = Pick<FetchRequest, 'maxWaitMs' | 'maxBytes'>;

type FetchResponse = Decoded<typeof fetchApi.response>;

/**
 * Repeats a fetch while the broker answers for no partition, because the quota is used up. That says
 * nothing about the log. The connection waits between the attempts.
 * @throws LogUnavailable
 */
async function untilServed(fetch: () => Promise<FetchResponse>): Promise<FetchResponse> {
  const until = performance.now() + THROTTLED_WITHIN_MS;
  do {
    const answer = await fetch();
    if (answer.throttleTimeMs === 0 || answer.responses.length > 0) return answer;
  } while (performance.now() < until);
  throw new LogUnavailable(
    `Kafka has throttled a read for ${THROTTLED_WITHIN_MS / 1_000} s. Millrace has used up its quota, or a batch is larger than ten seconds of it. Raise consumer_byte_rate.`,
  );
}

/** Kafka returns the first batch whole, even if it is larger. */
export const ONE_BATCH = 1;
const FEW_BATCHES = 20;

/** Chooses the size of the fetches from one broker, so that they use all of its quota. */
class FetchSize {
  private readonly size = new ThrottledSize();
  private batchBytes = 0;

  /**
   * Infinity without a throttle. Kafka cuts off a response's last batch, and counts that useless
   * piece against the quota. So where only a few batches would fit, it asks for exactly one.
   */
  get limit(): number {
    const { limit } = this.size;
    return limit < FEW_BATCHES * this.batchBytes ? ONE_BATCH : limit;
  }

  note({ responses, throttleTimeMs }: FetchResponse): void {
    let bytes = 0;
    for (const { partitions } of responses)
      for (const { records } of partitions) {
        const batches = records?.[0];
        if (batches === undefined || batches.length < BATCH_PREFIX_BYTES) continue;
        bytes += batches.length;
        // The prefix ends with the batch's length.
        this.batchBytes = batches.readInt32BE(BATCH_PREFIX_BYTES - 4);
      }
    this.size.note(bytes, throttleTimeMs);
  }
}

const assertAnswered = (errorCode: number): void => {
  if (errorCode === ErrorCode.NONE) return;
  throw new LogUnavailable(`Kafka rejected a fetch request. ${causeOf(errorCode)}`);
};

/** Sends fetch requests, and finds the leaders of partitions. */
export class Fetcher {
  /** By broker, because each has a quota of its own. */
  private readonly sizes = new Map<number, FetchSize>();

  constructor(
    private readonly cluster: Cluster,
    private readonly directory: TopicDirectory,
  ) {}

  /** The topic's id; undefined if it does not exist. @throws LogUnavailable */
  async topicId(topic: string): Promise<string | undefined> {
    return (this.directory.peek(topic) ?? (await this.directory.refresh(topic)))?.id;
  }

  /** Asks Kafka for the present leader. @throws LogTopicGone, LogUnavailable */
  async relocate(address: PartitionAddress): Promise<Leader> {
    return this.leaderIn(await this.directory.refresh(address.topic), address);
  }

  /** Returns the cached leader, unless a request to it has failed. @throws LogTopicGone, LogUnavailable */
  async locate(address: PartitionAddress): Promise<Leader> {
    const known = this.directory.trusted(address.topic);
    return known === undefined ? this.relocate(address) : this.leaderIn(known, address);
  }

  /** Returns a new connection, which the caller must close. @throws LogUnavailable */
  open(broker: number): BrokerConnection {
    return this.cluster.open(broker);
  }

  /** Whether the broker names topics by their ids in fetch requests. @throws LogUnavailable */
  async fetchesById(broker: number): Promise<boolean> {
    const version = this.cluster.version(broker, 'Fetch', VERSION_TIMEOUT_MS);
    return (await this.answerOf(broker, version)) >= FETCH_BY_ID;
  }

  /** Whether a quota makes responses smaller than their requests allow. */
  isThrottled(broker: number): boolean {
    return (this.sizes.get(broker)?.limit ?? Infinity) < Infinity;
  }

  /**
   * Sends one request, and repeats it while a quota makes Kafka withhold the records.
   * @param by the purpose of a shared connection, or the caller's own connection
   * @returns a function that finds the result of each part
   * @throws LogUnavailable
   */
  async fetch(
    broker: number,
    by: Purpose | BrokerConnection,
    request: FetchRequest,
  ): Promise<(part: FetchPart) => FetchResult | undefined> {
    const byId = await this.fetchesById(broker);
    const answer = await untilServed(() => this.send(broker, by, request, byId));
    assertAnswered(answer.errorCode);
    const results = this.resultsOf(answer, byId);
    const byPartition = new Map(results.map((result) => [keyOf(result), result]));
    return ({ topic, topicId, partition }) =>
      byPartition.get(keyOf({ topic: byId ? wireIdOf(topicId) : topic, partition }));
  }

  /**
   * Polls the partitions of a session, and updates what the broker remembers of it.
   * @returns the results of partitions with changes, or of all partitions if the session `isFull`;
   *   undefined: the broker has lost the session, and the next poll starts another one
   * @throws LogUnavailable; the session cannot be used any more
   */
  async poll(
    broker: number,
    by: Purpose,
    session: FetchSession<FetchPart>,
    { maxWaitMs, maxBytes }: PollLimits,
  ): Promise<readonly FetchResult[] | undefined> {
    const answer = await untilServed(async () => {
      const update = session.takeUpdate();
      const request = { maxWaitMs, maxBytes, parts: update.parts, session: update };
      const response = await this.send(broker, by, request, session.byId);
      if (response.errorCode === ErrorCode.NONE) session.answered(response.sessionId);
      return response;
    });
    if (SESSION_LOST.has(answer.errorCode)) {
      session.restart();
      return undefined;
    }
    assertAnswered(answer.errorCode);
    return this.resultsOf(answer, session.byId);
  }

  /**
   * Fetches from one partition, by default without waiting. Kafka returns the first batch
   * whole, even if it exceeds `maxBytes`.
   * @param options.by see `fetch`
   * @throws LogUnavailable
   */
  async fetchOne(
    address: PartitionAddress,
    { broker, leaderEpoch }: Pick<Leader, 'broker' | 'leaderEpoch'>,
    options: {
      offset: number;
      maxBytes: number;
      by: Purpose | BrokerConnection;
      maxWaitMs?: number;
    },
  ): Promise<FetchResult> {
    const { offset, maxBytes, by, maxWaitMs = 0 } = options;
    const part = { ...address, leaderEpoch, offset, maxBytes };
    const result = (await this.fetch(broker, by, { parts: [part], maxWaitMs, maxBytes }))(part);
    if (result !== undefined) return result;
    throw new LogUnavailable(`Kafka returned nothing for ${address.topic}/${address.partition}.`);
  }

  private async send(
    broker: number,
    by: Purpose | BrokerConnection,
    request: FetchRequest,
    byId: boolean,
  ): Promise<FetchResponse> {
    const connection = typeof by === 'string' ? this.cluster.connection(broker, by) : by;
    const size = this.sizes.getOrInsertComputed(broker, () => new FetchSize());
    const maxBytes = Math.min(request.maxBytes, size.limit);
    const answer = await this.answerOf(
      broker,
      connection.send(
        [fetchApi, byId ? FETCH_BY_ID : FETCH_BY_NAME],
        fetchRequest(this.toKafka({ ...request, maxBytes }), this.cluster.isolation),
        Math.min(request.maxWaitMs + RESPONSE_TIMEOUT_MS, LONGEST_TIMEOUT_MS),
      ),
    );
    size.note(answer);
    return answer;
  }

  /** Every request passes here, so no reader keeps asking a broker that has been replaced. */
  private async answerOf<Answer>(broker: number, request: Promise<Answer>): Promise<Answer> {
    try {
      return await request;
    } catch (error) {
      this.directory.doubt(broker);
      throw error;
    }
  }

  private toKafka(request: FetchRequest): FetchRequest {
    const { history } = this.cluster;
    if (history.isEmpty) return request;
    const translate = (part: FetchPart): FetchPart => ({
      ...part,
      topicId: history.idToKafka(part.topicId),
      leaderEpoch: history.epochs(part.topicId, part.partition).toKafka(part.leaderEpoch),
    });
    const { parts, session } = request;
    return {
      ...request,
      parts: parts.map(translate),
      session: session && { ...session, forgotten: session.forgotten.map(translate) },
    };
  }

  private resultsOf(answer: FetchResponse, byId: boolean): readonly FetchResult[] {
    const { history, isolation } = this.cluster;
    const results = fetchResults(answer, isolation);
    if (history.isEmpty) return results;
    for (const { topic, partition, records } of results) {
      const topicId = byId ? topic : this.directory.peek(topic)?.id;
      if (topicId !== undefined) history.epochs(topicId, partition).shiftBatches(records);
    }
    return byId
      ? results.map((one) => ({ ...one, topic: history.idFromKafka(one.topic) }))
      : results;
  }

  private leaderIn(topic: TopicDescription | undefined, address: PartitionAddress): Leader {
    if (topic === undefined || topic.id !== address.topicId) {
      throw new LogTopicGone(`Topic ${address.topic} was deleted or recreated.`);
    }
    const partition = topic.partitions[address.partition];
    if (partition === undefined || partition.leader < 0) {
      throw new LogUnavailable(`${address.topic}/${address.partition} has no leader now.`);
    }
    const { leader, leaderEpoch, isr } = partition;
    return { broker: leader, leaderEpoch, inSync: isr };
  }
}
