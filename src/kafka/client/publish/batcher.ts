import murmurhash from 'murmurhash';

import { recordSize } from '@millrace/kafka-protocol/records/encode-batch.js';
import { retrying } from '../cluster/retrying.js';
import type { LogPublisher, OutgoingRecord, PublishOptions, StoredAt } from '../event-log.js';
import {
  LogNotStored,
  LogOverloaded,
  LogRequestInvalid,
  LogTopicGone,
  LogUnavailable,
  type LogError,
} from '../log.errors.js';
import { BatchDispatcher, reasonOf, TRIES_BEFORE_GONE } from './batch-dispatcher.js';
import { PartitionQueue } from './partition-queue.js';
import type { ProduceTransport, PublishLimits, PublishTopic, PublishTopics } from './ports.js';
import { PublishCall } from './publish-call.js';

const SEED = 0x9747b28c;

/**
 * Murmur2 as in Kafka's Java client (`Utils.murmur2`): a signed 32-bit number. See
 * docs/design/foundations.md#waiting-and-repeating.
 */
export const murmur2 = (data: Buffer): number => murmurhash.v2(data, SEED) | 0;

/** The choice of Kafka's default partitioner for these key bytes. */
export const partitionFor = (data: Buffer, partitions: number): number =>
  (murmur2(data) & 0x7fffffff) % partitions;

/** For a process with a few hundred megabytes. */
export const defaultPublishLimits: PublishLimits = {
  maxBufferedBytes: 64 * 1024 * 1024,
  maxRequestBytes: 8 * 1024 * 1024,
  attemptTimeoutMs: 4_000,
  deliveryTimeoutMs: 7_000,
  // Both together stay below the 30 s after which our client repeats a request.
  quotaWaitMs: 15_000,
};

interface WaitingCall {
  readonly call: PublishCall;
  readonly records: readonly OutgoingRecord[];
  readonly sizes: readonly number[];
}

/** The process's publisher. Records that arrive during a request go into the next one. */
export class Batcher implements LogPublisher {
  private readonly queues = new Map<string, PartitionQueue[]>();
  /** Calls that wait until their topic is loaded, in order. */
  private readonly unknown = new Map<string, WaitingCall[]>();
  private readonly dispatcher: BatchDispatcher;
  private producerId: number | undefined;
  /**
   * Above the epochs of all forgotten queues. If a topic only seemed deleted, Kafka would otherwise
   * drop its next batch as a repeat.
   */
  private firstEpoch = 0;
  /** Size of the records that Kafka has not acknowledged yet. */
  bufferedBytes = 0;
  private closed = false;
  private onEmpty: (() => void) | undefined;

  constructor(
    private readonly topics: PublishTopics,
    private readonly transport: ProduceTransport,
    private readonly limits: PublishLimits = defaultPublishLimits,
  ) {
    this.dispatcher = new BatchDispatcher(topics, transport, limits);
  }

  async publish(
    topic: string,
    records: readonly OutgoingRecord[],
    options?: PublishOptions,
  ): Promise<readonly (StoredAt | LogError)[]> {
    if (this.closed) throw new LogUnavailable('The log is closed.');
    if (records.length === 0) return [];
    const sizes = records.map(recordSize);
    this.reserve(sizes);
    return new Promise((resolve) => {
      const deadline = performance.now() + this.limits.deliveryTimeoutMs;
      const latest = deadline + (options?.senderWaits ? this.limits.quotaWaitMs : 0);
      const call = new PublishCall(records.length, deadline, latest, resolve, options?.senderWaits);
      this.accept(topic, { call, records, sizes });
    });
  }

  /** Rejects new records, and waits for the results of the others. */
  async close(): Promise<void> {
    this.closed = true;
    if (this.bufferedBytes === 0) return;
    await new Promise<void>((resolve) => {
      this.onEmpty = resolve;
    });
  }

  /** Frees the queues of topics that Kafka no longer describes, once they are empty. */
  forgetDeletedTopics(): void {
    for (const [topic, sparse] of this.queues) {
      const queues = Object.values(sparse);
      if (this.topics.cached(topic) !== undefined || queues.some(({ held }) => held)) continue;
      for (const { sequence } of queues)
        this.firstEpoch = Math.max(this.firstEpoch, (sequence.stamp().producerEpoch ?? 0) + 1);
      this.queues.delete(topic);
    }
  }

  private reserve(sizes: readonly number[]): void {
    const total = sizes.reduce((sum, size) => sum + size, 0);
    if (this.bufferedBytes + total > this.limits.maxBufferedBytes) {
      throw new LogOverloaded('Too many events wait for Kafka. Try again later.', {
        bufferedBytes: this.bufferedBytes,
        maxBufferedBytes: this.limits.maxBufferedBytes,
      });
    }
    this.bufferedBytes += total;
  }

  private readonly free = (bytes: number): void => {
    this.bufferedBytes -= bytes;
    if (this.bufferedBytes === 0) this.onEmpty?.();
  };

  private accept(topic: string, waiting: WaitingCall): void {
    const asking = this.unknown.get(topic);
    const known = asking === undefined ? this.topics.cached(topic) : undefined;
    if (known !== undefined && this.producerId !== undefined) {
      this.enqueue(topic, known, waiting);
    } else if (asking === undefined) {
      this.unknown.set(topic, [waiting]);
      void this.loadTopic(topic);
    } else asking.push(waiting);
  }

  /** Call it only with a producer id. */
  private enqueue(topic: string, known: PublishTopic, { call, records, sizes }: WaitingCall): void {
    const count = known.leaders.length;
    records.forEach((record, index) => {
      const partition = record.partition ?? partitionFor(record.partitionBy, count);
      if (partition < 0 || partition >= count) {
        this.free(sizes[index] ?? 0);
        call.settle(index, new LogRequestInvalid(`Topic ${topic} has no partition ${partition}.`));
        return;
      }
      const queue = this.queue(topic, partition, known.id);
      queue.push({ record, size: sizes[index] ?? 0, call, index });
      this.dispatcher.send(queue);
    });
  }

  private queue(topic: string, partition: number, id: string): PartitionQueue {
    let queues = this.queues.get(topic);
    if (queues === undefined) this.queues.set(topic, (queues = []));
    let queue = queues[partition];
    if (queue === undefined) {
      queue = new PartitionQueue(topic, partition, id, this.free);
      queue.sequence.adopt(this.producerId!, this.firstEpoch);
      queues[partition] = queue;
    }
    return queue;
  }

  /** Loads a new topic, then enqueues the calls that wait for it. */
  private async loadTopic(topic: string): Promise<void> {
    let missing = 0;
    const load = async (): Promise<PublishTopic> => {
      const known = await this.topics.load(topic);
      this.producerId ??= await this.transport.newProducerId();
      if (known !== undefined) return known;
      missing += 1;
      const Failure = missing < TRIES_BEFORE_GONE ? LogUnavailable : LogTopicGone;
      throw new Failure(`Topic ${topic} does not exist.`);
    };
    try {
      const known = await retrying(load, this.limits.deliveryTimeoutMs);
      for (const call of this.takeWaiting(topic)) this.enqueue(topic, known, call);
    } catch (cause) {
      const isGone = cause instanceof LogTopicGone;
      const error = isGone ? cause : new LogNotStored(reasonOf(cause), { cause });
      this.failWaiting(topic, error);
    }
  }

  private takeWaiting(topic: string): readonly WaitingCall[] {
    const waiting = this.unknown.get(topic) ?? [];
    this.unknown.delete(topic);
    return waiting;
  }

  private failWaiting(topic: string, error: LogError): void {
    for (const { call, records, sizes } of this.takeWaiting(topic)) {
      records.forEach((_, index) => {
        this.free(sizes[index] ?? 0);
        call.settle(index, error);
      });
    }
  }
}
