import { sleep } from '../signals.js';
import { BatchReader } from './batch-reader.js';
import type { KafkaReader, ReaderHost } from './kafka-reader.js';
import { MessageReader } from './message-reader.js';
import type { MemberLogger } from './options.js';
import { Partition, type Assigned } from './partition.js';
import { Pulse } from './pulse.js';
import { QueueWorkers } from './queue-workers.js';
import type { Session } from './session.js';
import { explain } from './topic-queue.js';
import type { QueuedTopic } from './queued-topic.js';

/** A member that gives its partitions up waits this long for its last acks, and for its last heartbeat. */
const LAST_REQUEST_MS = 3_000;

/** What a topic needs of the rest of its member. */
interface Surroundings {
  readonly session: Session;
  readonly logger: MemberLogger;
  commitSoon(): void;
  /** Called after each heartbeat. */
  onNews(): void;
}

/**
 * A member's partitions of one topic, for one session. It does what their rules
 * (`Partition`) decide: it sends their heartbeats, and has a worker for those that come from the
 * queue, and a reader for each that comes from Kafka.
 */
export class AssignedTopic {
  readonly partitions = new Map<number, Partition>();
  readonly readers = new Map<number, KafkaReader>();
  readonly #name: string;
  readonly #heartbeats: Pulse;
  readonly #host: ReaderHost;
  readonly #workers: QueueWorkers;
  /** Those who wait for the handlers of some partitions to end. */
  readonly #onUpdate = new Set<() => void>();
  #draining: Promise<void> | undefined;

  constructor(
    private readonly topic: QueuedTopic,
    private readonly member: Surroundings,
  ) {
    this.#name = topic.queue.settings.topic;
    this.#heartbeats = new Pulse(() => this.#heartbeat());
    const { session, logger } = member;
    this.#host = {
      session,
      logger,
      update: () => this.update(),
      logFailure: (error, { attempts, offset, partition }) =>
        logger.error(
          `Attempt ${attempts} at offset ${offset} of ${this.#name}/${partition} has failed: ${(error as Error | undefined)?.stack ?? explain(error)}`,
        ),
    };
    const { partitions, readers } = this;
    this.#workers = new QueueWorkers(topic, { ...this.#host, partitions, readers });
  }

  /** Takes on a partition. */
  add(assigned: Assigned): void {
    const { queue, rules } = this.topic;
    const { logger } = this.member;
    const onPassed = (from: number, until: number): void => {
      const passed = `In ${this.#name}/${assigned.partition}, the queue "${queue.id}" passes the offsets ${from} to ${until - 1}`;
      if (from < assigned.start)
        logger.warn(
          `${passed}. Those before ${assigned.start} have expired, and perhaps nobody has handled them.`,
        );
      // This happens in each deployment that follows a version without the line, so it is no warning.
      else
        logger.log(
          `${passed}, to follow the group's commit. A version without Millrace has handled them, or somebody has reset the offsets.`,
        );
    };
    const mustWait = queue.reasonToWait !== null;
    const ordering = () => queue.rules.ordering;
    const partition = new Partition(assigned, { ...rules, mustWait, ordering, onPassed });
    if (queue.failure) partition.failed(queue.failure.how);
    this.partitions.set(assigned.partition, partition);
    const Reader = this.topic.batches ? BatchReader : MessageReader;
    this.readers.set(assigned.partition, new Reader(partition, this.topic, this.#host));
    this.#heartbeats.soon();
  }

  /** Drains some partitions while the others go on, and learns their last offsets to commit. */
  async revoke(numbers: readonly number[], graceSeconds: number): Promise<void> {
    const going = numbers.flatMap((number) => this.partitions.get(number) ?? []);
    if (going.length === 0) return;
    await this.#close(going, graceSeconds);
    await this.#lastRequest(() => this.#workers.replacedEnded());
    await this.#lastRequest(() => this.#heartbeats.next());
  }

  /** Forgets a revoked partition, after its last commit. */
  remove(number: number): void {
    this.readers.delete(number);
    this.partitions.delete(number);
  }

  /** Starts and stops the worker and the fetching, so that they match the partitions' sources. */
  update(): void {
    const { session, commitSoon } = this.member;
    const now = performance.now();
    const epochs: Record<number, number> = {};
    for (const partition of this.partitions.values()) {
      const { number } = partition;
      const source = partition.sourceAt(now);
      if (source === 'queue' && !session.isPaused(this.#name, number))
        epochs[number] = partition.epoch;
      this.readers.get(number)!.update();
      if (partition.mayReadSoon) session.expectFetching?.();
      if (partition.awaitsCommit) commitSoon();
      if (partition.awaitsHeartbeat) this.#heartbeats.soon();
    }
    this.#workers.workOn(epochs);
    this.topic.runner.rest();
    for (const check of this.#onUpdate) check();
  }

  /**
   * Starts no more records, and resolves when the running ones have ended and their acks are saved.
   * @param graceSeconds after this time, the handlers' signals abort, and it stops waiting
   */
  drain(graceSeconds: number): Promise<void> {
    return (this.#draining ??= this.#drain(graceSeconds));
  }

  /** Drains, and learns the last offsets to commit. */
  async end(graceSeconds: number): Promise<void> {
    await this.drain(graceSeconds);
    const stopped = this.#heartbeats.stop();
    await this.#lastRequest(() => stopped.then(() => this.#heartbeat()));
  }

  /** Waits briefly for the last acks or the last heartbeat, unless Millrace is failing. */
  async #lastRequest(send: () => Promise<unknown>): Promise<void> {
    const { queue } = this.topic;
    let hasEnded = false;
    if (!queue.failure)
      await atMost(
        LAST_REQUEST_MS,
        send().then(() => (hasEnded = true)),
      );
    // An outage has its own line in the log.
    if ((!hasEnded || queue.failure) && !queue.failure?.how)
      this.member.logger.warn(
        `The queue "${queue.id}" has not confirmed the last results, so some records may run again.`,
      );
  }

  /** Starts no more records of these partitions, and waits for the running ones. */
  async #close(partitions: readonly Partition[], graceSeconds: number): Promise<void> {
    let check!: () => void;
    const quiet = new Promise<void>((resolve) => {
      check = () => void (partitions.some((each) => each.isRunning) || resolve());
    });
    this.#onUpdate.add(check);
    for (const partition of partitions) partition.close();
    const readers = partitions.map(({ number }) => this.readers.get(number)!);
    this.#workers.announceStop();
    for (const reader of readers) reader.announceStop(false);
    this.update();
    await atMost(graceSeconds * 1000, quiet);
    for (const reader of readers) reader.announceStop(true);
    this.#onUpdate.delete(check);
  }

  async #drain(graceSeconds: number): Promise<void> {
    await this.#close([...this.partitions.values()], graceSeconds);
    const closing = this.#workers.close();
    await this.#lastRequest(() => closing);
  }

  async #heartbeat(): Promise<void> {
    const { queue } = this.topic;
    const now = performance.now();
    // A rebalance may add and remove partitions before the response comes.
    const asked = new Map(this.partitions);
    const sent = new Map(Array.from(asked, ([number, each]) => [number, each.report(now)]));
    try {
      const heartbeat = await queue.heartbeat([...sent.values()], this.member.session.clusterId);
      const answeredAt = performance.now();
      for (const progress of heartbeat.partitions) {
        const { partition } = progress;
        asked.get(partition)!.answered(heartbeat, progress, sent.get(partition)!, answeredAt);
      }
      this.#workers.mayStart = true;
    } catch {
      // The queue has noted the error, and `onNews` logs it.
      for (const partition of this.partitions.values()) partition.failed(queue.failure?.how);
    }
    this.update();
    this.member.onNews();
  }
}

/** Waits for work, but no longer than this. */
export async function atMost(ms: number, work: Promise<unknown>): Promise<void> {
  const done = new AbortController();
  await Promise.race([work, sleep(ms, done.signal)]).finally(() => done.abort());
}
