import { MillraceError } from '../errors.js';
import { onAbort, sleep } from '../signals.js';
import { Alarm } from '../work/alarm.js';
import { verdictOf } from '../work/failure.js';
import {
  REJECTED,
  type QueueMessage,
  type RunningWorker,
  type WorkContext,
} from '../work/handler.js';
import { BREAKER_OPEN, stallText } from '../work/options.js';
import { DEFAULT_TIMEOUT_SECONDS, timedOut } from '../work/held-jobs.js';
import type { MemberLogger } from './options.js';
import { Partition, type Assigned, type PartitionRules } from './partition.js';
import { heartbeatFor, messageOf } from './payload.js';
import { Pulse } from './pulse.js';
import type { MessagePayload, Session } from './session.js';
import type { Slots } from './slots.js';
import { explain, type TopicQueue } from './topic-queue.js';

/** A record that fails on Kafka is tried again after a backoff that doubles up to this. */
const MAX_BACKOFF_MS = 30_000;
/** A member that gives its partitions up waits this long for its last acks, and for its last heartbeat. */
const LAST_REQUEST_MS = 3_000;

/** A topic with a queue, as it is the same in all sessions of a consumer. */
export interface QueuedTopic {
  readonly queue: TopicQueue;
  readonly slots: Slots;
  readonly rules: Omit<PartitionRules, 'mustWait' | 'onPassed'>;
}

/** What a topic needs of the rest of its member. */
interface Surroundings {
  readonly session: Session;
  readonly logger: MemberLogger;
  commitSoon(): void;
  /** Called after each heartbeat. */
  onNews(): void;
}

/** How a partition is read from Kafka. Each new start of its fetching gets a new object. */
interface Reading {
  readonly isFetching: boolean;
  readonly failures: number;
  readonly retryAt: number;
}

/** A running handler, with the end of its timeout in monotonic milliseconds. */
interface Timed {
  readonly deadline: number;
  readonly fail: (error: unknown) => void;
  /** Only for a record from the queue. */
  readonly work: WorkContext | undefined;
}

/**
 * A member's partitions of one topic, for one session. It does what their rules
 * (`Partition`) decide: it sends their heartbeats, runs a worker for those that come from the queue,
 * and lets Kafka fetch the others.
 */
export class AssignedTopic {
  readonly partitions = new Map<number, Partition>();
  readonly #name: string;
  readonly #readings = new Map<Partition, Reading>();
  readonly #heartbeats: Pulse;
  /** The worker that takes jobs, with its partitions as text. It is replaced when they change. */
  #current: { readonly partitions: string; readonly worker: RunningWorker } | undefined;
  /** The workers that have not ended yet, also the replaced ones. */
  readonly #workers = new Set<RunningWorker>();
  /** The running handlers, oldest first. See `Partition` for why this is no set. */
  readonly #timed: Timed[] = [];
  /** A timer for each record would slow a quick consumer. */
  readonly #alarm = new Alarm(() => this.#failOverdue());
  #mayStartWorker = true;
  /** Those who wait for the handlers of some partitions to end. */
  readonly #onUpdate = new Set<() => void>();
  #draining: Promise<void> | undefined;

  constructor(
    private readonly topic: QueuedTopic,
    private readonly member: Surroundings,
  ) {
    this.#name = topic.queue.settings.topic;
    this.#heartbeats = new Pulse(() => this.#heartbeat());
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
    const partition = new Partition(assigned, { ...rules, mustWait, onPassed });
    if (queue.failure) partition.failed(queue.failure.how);
    this.partitions.set(assigned.partition, partition);
    this.#heartbeats.soon();
  }

  /** Drains some partitions while the others go on, and learns their last offsets to commit. */
  async revoke(numbers: readonly number[], graceSeconds: number): Promise<void> {
    const going = numbers.flatMap((number) => this.partitions.get(number) ?? []);
    if (going.length === 0) return;
    await this.#close(going, graceSeconds);
    const replaced = [...this.#workers].filter((worker) => worker !== this.#current?.worker);
    await this.#lastRequest(() => Promise.allSettled(replaced));
    await this.#lastRequest(() => this.#heartbeats.next());
  }

  /** Forgets a revoked partition, after its last commit. */
  remove(number: number): void {
    this.#readings.delete(this.partitions.get(number)!);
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
      this.#setFetching(partition, source === 'kafka', now);
      if (partition.awaitsCommit) commitSoon();
      if (partition.awaitsHeartbeat) this.#heartbeats.soon();
    }
    this.#workOn(epochs);
    // Its timer would keep a process alive that has stopped its consumer.
    if (this.#timed.length === 0) this.#alarm.clear();
    for (const check of this.#onUpdate) check();
  }

  /**
   * Handles a record that Kafka has fetched. It never rejects: kafkajs would restart the whole
   * consumer after a few errors, and end it after some kinds.
   */
  async fromKafka(payload: MessagePayload): Promise<void> {
    const partition = this.partitions.get(payload.partition);
    const reading = partition && this.#readings.get(partition);
    if (!reading?.isFetching) return;
    const { slots } = this.topic;
    const { offset, key } = payload.message;
    await slots.take();
    try {
      const isOpen = partition!.sourceAt(performance.now()) === 'kafka';
      if (!isOpen || this.#readings.get(partition!) !== reading) return this.update();
      await this.#run(partition!, Number(offset), key, () => this.member.session.handle(payload));
      // Only failures in a row lengthen the backoff.
      if (reading.failures > 0 && this.#readings.get(partition!) === reading)
        this.#readings.set(partition!, { ...reading, failures: 0 });
    } catch (error) {
      const backoffMs = Math.min(500 * 2 ** reading.failures, MAX_BACKOFF_MS);
      const retryAt = performance.now() + backoffMs;
      this.#readings.set(partition!, {
        isFetching: false,
        failures: reading.failures + 1,
        retryAt,
      });
      this.member.session.stopFetching(payload);
      this.member.logger.error(
        `Offset ${offset} of ${this.#name}/${payload.partition} has failed. It comes from Kafka, so it blocks its partition and is tried again: ${(error as Error | undefined)?.stack ?? explain(error)}`,
      );
    } finally {
      slots.give();
    }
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
    this.update();
    await atMost(graceSeconds * 1000, quiet);
    this.#onUpdate.delete(check);
  }

  async #drain(graceSeconds: number): Promise<void> {
    await this.#close([...this.partitions.values()], graceSeconds);
    // A grace of 0 aborts the handlers that still run, and limits the time to save results.
    const closing = Array.from(this.#workers, (worker) => worker.close({ graceSeconds: 0 }));
    await this.#lastRequest(() => Promise.allSettled(closing));
  }

  async #heartbeat(): Promise<void> {
    const { queue } = this.topic;
    const now = performance.now();
    // A rebalance may add and remove partitions before the response comes.
    const asked = new Map(this.partitions);
    const sent = new Map(Array.from(asked, ([number, each]) => [number, each.report(now)]));
    try {
      const heartbeat = await queue.heartbeat([...sent.values()], this.member.session.clusterId);
      for (const progress of heartbeat.partitions)
        asked.get(progress.partition)!.answered(heartbeat, progress, sent.get(progress.partition)!);
      this.#mayStartWorker = true;
    } catch {
      // The queue has noted the error, and `onNews` logs it.
      for (const partition of this.partitions.values()) partition.failed(queue.failure?.how);
    }
    this.update();
    this.member.onNews();
  }

  #setFetching(partition: Partition, isWanted: boolean, now: number): void {
    const { isFetching = false, failures = 0, retryAt = 0 } = this.#readings.get(partition) ?? {};
    if (isFetching === (isWanted && now >= retryAt)) return;
    this.#readings.set(partition, { isFetching: !isFetching, failures, retryAt });
    const name = { topic: this.#name, partition: partition.number };
    if (isFetching) this.member.session.stopFetching(name);
    else this.member.session.fetchFrom(name, partition.offset);
  }

  #workOn(epochs: Record<number, number>): void {
    const partitions = JSON.stringify(epochs);
    if (partitions === this.#current?.partitions) return;
    // It lets its handlers end, and releases the jobs that have not started.
    void this.#current?.worker.close();
    this.#current = undefined;
    if (partitions === '{}' || !this.#mayStartWorker) return;
    const { queue, slots } = this.topic;
    const { logger } = this.member;
    const worker = queue.work(epochs, slots, (job, work) => this.#fromQueue(job, work, worker), {
      onError: (error, { partition, offset, attempts }) => {
        // A move ends the leases whose results a replaced worker is still trying to save.
        const isOfLease = error instanceof MillraceError && /^QUEUES|LEASE_LOST/.test(error.code);
        if (isOfLease && this.#current?.worker !== worker) return;
        logger.error(
          `Attempt ${attempts} at offset ${offset} of ${this.#name}/${partition} has failed: ${(error as Error | undefined)?.stack ?? explain(error)}`,
        );
      },
      onStall: (stall) => {
        // The member logs an open circuit breaker as a change of its state.
        if (stall.reason !== BREAKER_OPEN) logger.warn(stallText(queue.id, stall));
      },
    });
    this.#current = { partitions, worker };
    this.#workers.add(worker);
    const onFailure = (error: unknown): void => {
      if (this.#current?.worker !== worker) return;
      logger.error(`The worker of the queue "${queue.id}" has stopped: ${explain(error)}`);
      // The next successful heartbeat starts another one.
      [this.#current, this.#mayStartWorker] = [undefined, false];
    };
    void worker.catch(onFailure).then(() => this.#workers.delete(worker));
  }

  async #fromQueue(job: QueueMessage, work: WorkContext, worker: RunningWorker): Promise<void> {
    const { session } = this.member;
    const partition = this.partitions.get(job.partition);
    try {
      const isPaused = session.isPaused(this.#name, job.partition);
      if (isPaused || partition?.sourceAt(performance.now()) !== 'queue') this.update();
      // The worker releases a job that ends with this error, and no attempt is used up.
      if (this.#current?.worker !== worker) throw work.stopping.reason;
      const message = messageOf(job);
      // A service that logs its job must not print the bytes.
      Object.assign(job, { record: undefined });
      const call = () => session.handleJob(job, message, heartbeatFor({ job, work }));
      await this.#run(partition!, job.offset, message.key, call, work);
    } catch (error) {
      // To pause and throw is how kafkajs waits for a dependency. The record is not at fault.
      const isVerdict = verdictOf(error)?.code === REJECTED;
      if (isVerdict || !session.isPaused(this.#name, job.partition)) throw error;
      this.update();
      throw work.stopping.aborted ? work.stopping.reason : error;
    }
  }

  /**
   * Calls the handler, unless the record is finished already. Nothing can end a handler that hangs,
   * but it must not keep its slot and its partition for ever. So this rejects after the timeout.
   */
  #run(
    partition: Partition,
    offset: number,
    key: Buffer | null,
    call: () => unknown,
    work?: WorkContext,
  ) {
    const run = partition.begin(offset, key);
    if (run === undefined) return undefined;
    return new Promise<void>((resolve, reject) => {
      const end = (hasSucceeded: boolean, error?: unknown): void => {
        const at = this.#timed.indexOf(timed);
        if (at < 0) return;
        this.#timed.splice(at, 1);
        partition.end(run, hasSucceeded);
        if (partition.sourceAt(performance.now()) !== run.source) this.update();
        if (hasSucceeded) resolve();
        else reject(error);
      };
      const fail = (error: unknown): void => end(false, error);
      const timed = { deadline: performance.now() + this.#timeoutSeconds * 1000, fail, work };
      this.#timed.push(timed);
      this.#alarm.setBy(timed.deadline);
      try {
        Promise.resolve(call()).then(() => end(true), fail);
      } catch (error) {
        fail(error);
      }
    });
  }

  get #timeoutSeconds(): number {
    return this.topic.queue.options.timeoutSeconds ?? DEFAULT_TIMEOUT_SECONDS;
  }

  #failOverdue(): void {
    for (const { deadline, fail, work } of this.#timed.slice()) {
      if (deadline > performance.now()) return this.#alarm.setBy(deadline);
      const timeOut = (): void => fail(timedOut(this.#timeoutSeconds));
      // The worker times a job too. If the job failed before that, its signal would never abort.
      if (work) onAbort(work.signal, timeOut);
      else timeOut();
    }
  }
}

/** Waits for work, but no longer than this. */
export async function atMost(ms: number, work: Promise<unknown>): Promise<void> {
  const done = new AbortController();
  await Promise.race([work, sleep(ms, done.signal)]).finally(() => done.abort());
}
