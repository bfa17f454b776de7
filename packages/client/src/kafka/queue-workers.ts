import { MillraceError } from '../errors.js';
import { outsideContext } from '../runtime.js';
import { Slots } from '../slots.js';
import type { QueueMessage, RunningWorker } from '../work/handler.js';
import type { BatchCall, MemberBatches, MemberCall } from '../work/membership.js';
import {
  BREAKER_OPEN,
  stallText,
  type PartitionEpochs,
  type WorkOptions,
} from '../work/options.js';
import type { Task } from '../work/runner.js';
import { MAX_MESSAGES, type Settlement } from '../work/settler.js';
import { Worker } from '../work/worker.js';
import type { QueuedTopic } from './queued-topic.js';
import type { KafkaReader, ReaderHost } from './kafka-reader.js';
import { MemberBatch } from './member-batch.js';
import type { Partition } from './partition.js';
import { bytesOf, heartbeatFor, messageOf } from './payload.js';
import { explain } from './topic-queue.js';

/** What the workers need of their topic. */
interface Host extends ReaderHost {
  readonly partitions: ReadonlyMap<number, Partition>;
  readonly readers: ReadonlyMap<number, KafkaReader>;
}

/**
 * Takes the jobs of a topic's partitions that come from the queue. A worker's open poll names its
 * partitions, so a new worker replaces it whenever those change.
 */
export class QueueWorkers {
  /** False after a worker has failed, until the next successful heartbeat. */
  mayStart = true;
  #current: Worker<unknown> | undefined;
  /** The partitions of the current worker, as text. */
  #partitions = '{}';
  /** The workers that have not ended yet, also the replaced ones. */
  readonly #running = new Map<Worker<unknown>, RunningWorker>();
  readonly #turns = new Map<number, Slots>();

  constructor(
    private readonly topic: QueuedTopic,
    private readonly host: Host,
  ) {}

  workOn(epochs: PartitionEpochs): void {
    const partitions = JSON.stringify(epochs);
    if (partitions === this.#partitions) return;
    // Either way it lets its handlers end, and releases the jobs that have not started. In an
    // outage they should hurry, because Kafka is read only after them.
    if (this.topic.queue.failure) this.announceStop();
    this.#current?.retire();
    [this.#current, this.#partitions] = [undefined, '{}'];
    if (partitions === '{}' || !this.mayStart) return;
    this.#partitions = partitions;
    this.#start(epochs);
  }

  /** Stops the workers, and tells their handlers. The next `workOn` may start another one. */
  announceStop(): void {
    [this.#current, this.#partitions] = [undefined, '{}'];
    for (const running of this.#running.values()) void running.close();
  }

  /** Resolves when the replaced workers have saved their results. */
  replacedEnded(): Promise<unknown> {
    const replaced = [...this.#running].filter(([worker]) => worker !== this.#current);
    return Promise.allSettled(replaced.map(([, running]) => running));
  }

  /** Aborts the handlers that still run, and limits the time to save results. Never rejects. */
  close(): Promise<unknown> {
    return Promise.allSettled(
      Array.from(this.#running.values(), (running) => running.close({ graceSeconds: 0 })),
    );
  }

  #start(partitions: PartitionEpochs): void {
    const { queue, runner, batches } = this.topic;
    const { logger, readers, logFailure } = this.host;
    const options: WorkOptions = {
      ...queue.options,
      followers: true,
      onError: (error, job) => {
        // A move ends the leases whose results a replaced worker is still trying to save.
        const isOfLease = error instanceof MillraceError && /^QUEUES|LEASE_LOST/.test(error.code);
        if (!isOfLease || this.#current === worker) logFailure(error, job);
      },
      onStall: (stall) => {
        // The member logs an open circuit breaker as a change of its state.
        if (stall.reason !== BREAKER_OPEN) logger.warn(stallText(queue.id, stall));
      },
    };
    const worker: Worker<unknown> = new Worker(queue.link.connection, options, queue.link.client, {
      partitions,
      inOrder: (queue.options.concurrency === 1 || batches !== undefined) && queue.hasToldRules,
      runner,
      batches: batches && {
        maxSize: batches.maxSize,
        isolation: batches.isolation,
        turnsOf: (number) =>
          this.#turns.get(number) ?? this.#turns.set(number, new Slots(1)).get(number)!,
        skips: ({ partition, offset, record }) =>
          this.host.partitions.get(partition)?.skips(offset, bytesOf(record!.key)) ?? false,
        begin: (...given) => this.#beginBatch(worker, ...given),
      },
      takeOver: (job, lease) => readers.get(job.partition)?.takeOver(job, lease),
      begin: (job, task) => this.#begin(job, task, worker),
    });
    const size = batches && { maxSize: MAX_MESSAGES };
    const running = outsideContext(() => worker.start(queue.id, undefined, size));
    this.#current = worker;
    this.#running.set(worker, running);
    const onFailure = (error: unknown): void => {
      if (this.#current !== worker) return;
      logger.error(`The worker of the queue "${queue.id}" has stopped: ${explain(error)}`);
      [this.#current, this.#partitions, this.mayStart] = [undefined, '{}', false];
    };
    void running.catch(onFailure).then(() => this.#running.delete(worker));
  }

  #begin(job: QueueMessage, task: Task, worker: Worker<unknown>): MemberCall | Settlement {
    const { session, partitions, update } = this.host;
    const { settings, options } = this.topic.queue;
    const name = { topic: settings.topic, partition: job.partition };
    const partition = partitions.get(job.partition);
    const isPaused = (): boolean => session.isPaused(name.topic, name.partition);
    const takesJobs = (): boolean => partition?.sourceAt(performance.now()) === 'queue';
    if (isPaused() || !takesJobs()) update();
    if (this.#current !== worker) return { verb: 'release' };
    const message = messageOf(job);
    // A service that logs its job must not print the bytes.
    Object.assign(job, { record: undefined });
    const run = partition!.begin(job.offset, message.key);
    if (run === undefined) return { verb: 'ack' };
    return {
      handler: async (_, work) => {
        const heartbeat = heartbeatFor({ source: 'queue', job, work }, task, options);
        await session.handle(name, message, heartbeat, 'queue');
      },
      end: (settlement) => {
        partition!.end(run, settlement.verb === 'ack');
        // To pause and throw is how kafkajs waits for a dependency. The record is not at fault.
        const isWaiting = settlement.verb !== 'ack' && settlement.verb !== 'reject' && isPaused();
        if (isWaiting || !takesJobs()) update();
        return isWaiting && performance.now() < task.deadline ? { verb: 'release' } : settlement;
      },
    };
  }

  #beginBatch(
    worker: Worker<unknown>,
    ...[jobs, task, context, settle]: Parameters<MemberBatches['begin']>
  ): BatchCall | undefined {
    const { session, partitions, update } = this.host;
    const { queue, batches } = this.topic;
    const name = { topic: queue.settings.topic, partition: jobs[0]!.partition };
    const partition = partitions.get(name.partition);
    const takesJobs = (): boolean =>
      partition?.sourceAt(performance.now()) === 'queue' &&
      !session.isPaused(name.topic, name.partition);
    if (!takesJobs()) update();
    if (this.#current !== worker) return undefined;
    const acknowledge = (from: number, until: number): void => {
      for (let at = from; at < until; at += 1) settle(at, { verb: 'ack' });
    };
    const caller = { name, queue, session };
    const batch = new MemberBatch(caller, partition!, jobs.map(messageOf), 'queue', acknowledge);
    return {
      call: () => batch.call(task, () => context.signal, batches!.autoResolves),
      end: (failure) => {
        const isWaiting = batch.isPaused && !failure?.isTimeout;
        if (failure && !isWaiting) partition!.noteTrouble();
        batch.end(failure);
        if (isWaiting)
          for (let at = batch.done; at < jobs.length; at += 1) settle(at, { verb: 'release' });
        if (!takesJobs()) update();
      },
    };
  }
}
