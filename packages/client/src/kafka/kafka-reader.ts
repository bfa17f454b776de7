import { MillraceError } from '../errors.js';
import { Alarm } from '../work/alarm.js';
import { causedByAbort, settlementAfter } from '../work/failure.js';
import type { QueueMessage } from '../work/handler.js';
import { MOST_IN_A_ROW } from '../work/isolation.js';
import type { Lease } from '../work/lease.js';
import type { CallFailure } from '../work/runner.js';
import type { Settlement } from '../work/settler.js';
import type { QueuedTopic } from './queued-topic.js';
import type { FetchedRecords, Line } from './fetched-records.js';
import type { Caller } from './local-call.js';
import { LocalFailures } from './local-failures.js';
import type { LocalLease } from './local-job.js';
import type { MemberLogger } from './options.js';
import type { Partition } from './partition.js';
import type { KafkaMessage, Session } from './session.js';

/** While so many records wait for another try, no new one starts. A mark can name about as many. */
const MOST_FAILED = 300;
const DETACH_EVERY_MS = 200;

/** What a reader needs of the rest of its member. */
export interface ReaderHost {
  readonly session: Session;
  readonly logger: MemberLogger;
  /** Called when the partition's rules may have taken a step. */
  update(): void;
  logFailure(error: unknown, job: Pick<QueueMessage, 'partition' | 'offset' | 'attempts'>): void;
}

/**
 * Fetches and runs one partition's records while its rules say so, and lets failed ones wait.
 * A switch to the queue never waits for its handlers: the queue's jobs take their results over.
 */
export abstract class KafkaReader<
  Call extends { readonly lease: LocalLease } = { readonly lease: LocalLease },
> {
  protected readonly calls: Call[] = [];
  protected readonly caller: Caller;
  protected readonly failures = new LocalFailures();
  /** The lines whose first record has failed. */
  readonly #resting = new Map<Line, { readonly until: number; readonly isQuick: boolean }>();
  readonly #alarm = new Alarm(() => this.update());
  /** The partition's `records`, as `update` has last seen them. */
  protected records: FetchedRecords | undefined;
  protected isFetching = false;
  /** The bytes at which the fetching has stopped. */
  #fullAt = Infinity;
  protected awaitsSlot = false;
  #inARow = 0;
  #replays = 0;
  #detachedAt = 0;

  constructor(
    protected readonly partition: Partition,
    protected readonly topic: QueuedTopic,
    protected readonly host: ReaderHost,
  ) {
    const { queue } = topic;
    this.caller = {
      name: { topic: queue.settings.topic, partition: partition.number },
      queue,
      session: host.session,
      naming: () => partition.naming,
      onProgress: () => this.#noteTrouble(),
    };
  }

  /** See `Membership.takeOver`. */
  abstract takeOver(job: QueueMessage, lease: Lease): Promise<Settlement | undefined> | undefined;

  /** Whether a call may start beside those that run. */
  protected abstract get mayStartMore(): boolean;

  /** Called in a free slot. @param records undefined if none may start now */
  protected abstract start(records: FetchedRecords | undefined, now: number): void;

  /** Follows the partition's rules. Call it whenever they may have taken a step, and each second. */
  update(): void {
    const { partition, topic } = this;
    const now = performance.now();
    if (partition.replays !== this.#replays) this.failures.clear();
    this.#replays = partition.replays;
    this.#use(partition.isClosed ? undefined : partition.records);
    if (partition.sourceAt(now) === 'queue' && this.calls.length === 0) {
      this.failures.prune(partition.offset, topic.queue.isFailing);
      if (this.failures.size > 0) partition.noteTrouble();
    }
    const records = this.records;
    if (records === undefined) return;
    this.#detachOld(records, now);
    for (const [line, { until, isQuick }] of this.#resting)
      if (until > now) this.#alarm.setBy(until);
      else if (isQuick || (partition.lacksQueue && !this.#isHeld(line))) {
        this.#resting.delete(line);
        records.again(line);
      }
    this.#setFetching(records.bytes < topic.budget.fullAt(records) / (this.isFetching ? 1 : 2));
    this.askForSlot();
  }

  /**
   * Takes fetched records, and returns at once, so that no handler holds up the next fetch.
   * @param from where the fetch has begun, if the client tells
   */
  add(messages: readonly KafkaMessage[], until: number, from = -Infinity): void {
    const [records, { budget }] = [this.records, this.topic];
    if (records === undefined || !this.isFetching) return;
    this.#detachOld(records, performance.now());
    const isWhole =
      from <= records.fetchedUntil && records.add(messages, until, budget.limitOf(records));
    // The client is past what was not taken, so it must seek.
    if (!isWhole) this.#setFetching(false);
    this.#setFetching(records.bytes < budget.fullAt(records));
    if (this.partition.awaitsRecords) this.host.update();
    this.askForSlot();
  }

  /** Tells the running handlers of a stop. @param isOverdue whether its grace period has ended */
  announceStop(isOverdue: boolean): void {
    const reason = new MillraceError('CLIENT.WORKER_STOPPED', 'The worker is stopping.');
    for (const { lease } of this.calls.slice()) {
      lease.stopping.abort(reason);
      if (isOverdue) lease.abort(reason);
    }
  }

  #use(records: FetchedRecords | undefined): void {
    if (records === this.records) return;
    const { holders } = this.topic.budget;
    this.#setFetching(false);
    if (this.records) holders.delete(this.records);
    if (records) holders.add(records);
    this.records = records;
    this.#resting.clear();
    this.#alarm.clear();
    this.#inARow = 0;
  }

  #detachOld(records: FetchedRecords, now: number): void {
    if (now - this.#detachedAt < DETACH_EVERY_MS) return;
    this.#detachedAt = now;
    records.detachOld();
  }

  #setFetching(isWanted: boolean): void {
    if (isWanted === this.isFetching) return;
    this.isFetching = isWanted;
    this.#fullAt = isWanted ? -Infinity : this.records!.bytes;
    const { session, name } = this.caller;
    if (isWanted) session.fetchFrom(name, this.records!.fetchedUntil);
    else session.stopFetching(name);
  }

  /** Before the queue's start, nobody would ever take a verdict. */
  #isHeld({ offset }: Line): boolean {
    return this.failures.isFinal(offset) && this.partition.laterStart === undefined;
  }

  protected get mayAdmit(): boolean {
    const isOutage = this.#inARow >= MOST_IN_A_ROW && !this.partition.lacksQueue;
    return !isOutage && this.#resting.size < MOST_FAILED;
  }

  protected askForSlot(): void {
    if (this.awaitsSlot || !this.mayStartMore || !this.records?.hasNext(this.mayAdmit)) return;
    this.awaitsSlot = true;
    this.topic.runner.whenFree(this.#useSlot);
  }

  readonly #useSlot = (): void => {
    const [records, { partition }, { session, name }] = [this.records, this, this.caller];
    const now = performance.now();
    this.awaitsSlot = false;
    const mayStart = records === partition.records && partition.sourceAt(now) === 'kafka';
    this.start(
      mayStart && !session.isPaused(name.topic, name.partition) ? records : undefined,
      now,
    );
  };

  /** Keeps a line out of the running, if its record waits for the queue to hear its verdict. */
  protected holds(line: Line): boolean {
    if (!this.#isHeld(line)) return false;
    this.#resting.set(line, { until: 0, isQuick: false });
    this.partition.noteTrouble();
    return true;
  }

  /** @param startedAt that of its call */
  protected noteSuccess(offset: number, startedAt: number): void {
    this.#inARow = 0;
    this.partition.counts.succeeded(startedAt, this.failures.succeeded(offset));
  }

  /** Call it at the end of a call. */
  protected goOn(records: FetchedRecords, failure: CallFailure | undefined): void {
    const { partition } = this;
    if (!partition.readsKafka) return this.host.update();
    if (failure || records.bytes < this.#fullAt / 2) this.update();
    if (partition.awaitsHeartbeat) this.host.update();
    this.askForSlot();
  }

  /** @returns undefined if no record is at fault */
  protected settlementOf(failure: CallFailure, lease: LocalLease): Settlement | undefined {
    const { session, name } = this.caller;
    const { error, isTimeout } = failure;
    const settlement = settlementAfter(failure);
    // To pause and throw is how kafkajs waits for a dependency.
    const isWaiting = !isTimeout && session.isPaused(name.topic, name.partition);
    const goesBack = isWaiting || causedByAbort(error, lease.stopping.signal);
    return settlement.verb !== 'reject' && goesBack ? undefined : settlement;
  }

  protected log(
    { error }: CallFailure,
    { verb }: Settlement,
    lease: LocalLease,
    { offset }: Line,
  ): void {
    if (verb === 'release' || (lease.revokedBy && causedByAbort(error, lease.signal))) return;
    const attempts = this.failures.attemptOf(offset);
    this.host.logFailure(error, { partition: this.partition.number, offset, attempts });
  }

  /** Lets a line wait after its first record has failed. */
  protected rest(
    records: FetchedRecords,
    line: Line,
    settlement: Settlement,
    mayBeQuick: boolean,
  ): void {
    if (settlement.verb === 'nack') this.#inARow += 1;
    const { waitMs, isQuick } = this.failures.add(line.offset, settlement, {
      rules: this.topic.queue.rules,
      mayBeQuick: mayBeQuick && this.mayAdmit,
      lacksQueue: this.partition.lacksQueue,
    });
    if (records === this.records)
      this.#resting.set(line, { until: performance.now() + waitMs, isQuick });
    if (!isQuick || !this.mayAdmit) this.partition.noteTrouble();
  }

  #noteTrouble(): void {
    this.partition.noteTrouble();
    if (this.partition.awaitsHeartbeat) this.host.update();
  }
}
