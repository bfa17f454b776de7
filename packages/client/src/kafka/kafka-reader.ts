import { MillraceError } from '../errors.js';
import { Alarm } from '../work/alarm.js';
import { causedByAbort, settlementFor } from '../work/failure.js';
import type { QueueMessage } from '../work/handler.js';
import type { Lease } from '../work/lease.js';
import type { Settlement } from '../work/settler.js';
import type { QueuedTopic } from './assigned-topic.js';
import { lineNameOf, type FetchedRecords, type Line } from './fetched-records.js';
import { LocalCall, type Caller } from './local-call.js';
import { LocalFailures } from './local-failures.js';
import type { Partition } from './partition.js';
import { bytesOf } from './payload.js';
import type { KafkaMessage, Session } from './session.js';

/** So many failures in a row look like an outage, which is for the queue's circuit breaker. */
const MOST_IN_A_ROW = 5;
/** While so many records wait for another try, no new one starts. A mark can name about as many. */
const MOST_FAILED = 300;
/** A handler that has run for this long is trouble if its key's records leave no room for others. */
const SLOW_MS = 1_000;
const DETACH_EVERY_MS = 200;
const OWN_RETRY_HEADERS = ['ce_maxattempts', 'ce_backoffseconds'];

const hasOwnRetryOptions = ({ headers = {} }: KafkaMessage): boolean =>
  OWN_RETRY_HEADERS.some((name) => name in headers);

/** What a reader needs of the rest of its member. */
export interface ReaderHost {
  readonly session: Session;
  /** Called when the partition's rules may have taken a step. */
  update(): void;
  logFailure(error: unknown, job: Pick<QueueMessage, 'partition' | 'offset' | 'attempts'>): void;
}

/**
 * Fetches and runs one partition's records while its rules say so, side by side for different keys.
 * A switch to the queue never waits for its handlers: the queue's jobs take their results over.
 */
export class KafkaReader {
  readonly #caller: Caller;
  readonly #calls: LocalCall[] = [];
  readonly #failures = new LocalFailures();
  /** The lines whose first record has failed. */
  readonly #resting = new Map<Line, { readonly until: number; readonly isQuick: boolean }>();
  readonly #alarm = new Alarm(() => this.update());
  /** The partition's `records`, as `update` has last seen them. */
  #records: FetchedRecords | undefined;
  #isFetching = false;
  /** The bytes at which the fetching has stopped. */
  #fullAt = Infinity;
  #awaitsSlot = false;
  #inARow = 0;
  #replays = 0;
  #detachedAt = 0;

  constructor(
    private readonly partition: Partition,
    private readonly topic: QueuedTopic,
    private readonly host: ReaderHost,
  ) {
    const { queue } = topic;
    this.#caller = {
      name: { topic: queue.settings.topic, partition: partition.number },
      queue,
      session: host.session,
      naming: () => partition.naming,
      onProgress: () => this.#noteTrouble(),
      onEnd: (call, failure) => this.#end(call, failure),
    };
  }

  /** Follows the partition's rules. Call it whenever they may have taken a step, and each second. */
  update(): void {
    const { partition, topic } = this;
    const now = performance.now();
    if (partition.replays !== this.#replays) this.#failures.clear();
    this.#replays = partition.replays;
    this.#use(partition.isClosed ? undefined : partition.records);
    if (partition.sourceAt(now) === 'queue' && this.#calls.length === 0) {
      this.#failures.prune(partition.offset, topic.queue.isFailing);
      if (this.#failures.size > 0) partition.noteTrouble();
    }
    const records = this.#records;
    if (records === undefined) return;
    this.#detachOld(records, now);
    for (const [line, { until, isQuick }] of this.#resting)
      if (until > now) this.#alarm.setBy(until);
      else if (isQuick || (partition.lacksQueue && !this.#isHeld(line))) {
        this.#resting.delete(line);
        records.again(line);
      }
    this.#setFetching(records.bytes < topic.budget.fullAt(records) / (this.#isFetching ? 1 : 2));
    const isCrowded = !this.#isFetching && !records.hasNext(true);
    if (isCrowded && this.#calls.some(({ startedAt }) => now - startedAt > SLOW_MS))
      partition.noteTrouble();
    this.#askForSlot();
  }

  /**
   * Takes fetched records, and returns at once, so that no handler holds up the next fetch.
   * @param from where the fetch has begun, if the client tells
   */
  add(messages: readonly KafkaMessage[], until: number, from = -Infinity): void {
    const [records, { budget }] = [this.#records, this.topic];
    if (records === undefined || !this.#isFetching) return;
    this.#detachOld(records, performance.now());
    const isWhole =
      from <= records.fetchedUntil && records.add(messages, until, budget.limitOf(records));
    // The client is past what was not taken, so it must seek.
    if (!isWhole) this.#setFetching(false);
    this.#setFetching(records.bytes < budget.fullAt(records));
    if (this.partition.awaitsRecords) this.host.update();
    this.#askForSlot();
  }

  /** See `Membership.takeOver`. */
  takeOver(job: QueueMessage, lease: Lease): Promise<Settlement | undefined> | undefined {
    if (this.#calls.length + this.#failures.size === 0) return undefined;
    const { offset, attempts, record } = job;
    const { replays } = this.partition;
    const own = this.#calls.find(({ run }) => run.offset === offset && run.replays === replays);
    const failure = this.#failures.take(offset, attempts, own !== undefined);
    if (failure) return Promise.resolve(failure);
    own?.lease.follow(lease);
    const { ordering } = this.topic.queue.rules;
    const name = lineNameOf(ordering, offset, bytesOf(record!.key));
    const before =
      own ?? this.#calls.find(({ run }) => lineNameOf(ordering, run.offset, run.key) === name);
    return before?.ended.then(() =>
      own && this.partition.takeSuccess(offset) ? { verb: 'ack' } : this.takeOver(job, lease),
    );
  }

  /** Tells the running handlers of a stop. @param isOverdue whether its grace period has ended */
  announceStop(isOverdue: boolean): void {
    const reason = new MillraceError('CLIENT.WORKER_STOPPED', 'The worker is stopping.');
    for (const { lease } of this.#calls.slice()) {
      lease.stopping.abort(reason);
      if (isOverdue) lease.abort(reason);
    }
  }

  #use(records: FetchedRecords | undefined): void {
    if (records === this.#records) return;
    const { holders } = this.topic.budget;
    this.#setFetching(false);
    if (this.#records) holders.delete(this.#records);
    if (records) holders.add(records);
    this.#records = records;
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
    if (isWanted === this.#isFetching) return;
    this.#isFetching = isWanted;
    this.#fullAt = isWanted ? -Infinity : this.#records!.bytes;
    const { session, name } = this.#caller;
    if (isWanted) session.fetchFrom(name, this.#records!.fetchedUntil);
    else session.stopFetching(name);
  }

  /** Before the queue's start, nobody would ever take a verdict. */
  #isHeld({ offset }: Line): boolean {
    return this.#failures.isFinal(offset) && this.partition.laterStart === undefined;
  }

  get #mayAdmit(): boolean {
    const isOutage = this.#inARow >= MOST_IN_A_ROW && !this.partition.lacksQueue;
    return !isOutage && this.#resting.size < MOST_FAILED;
  }

  #askForSlot(): void {
    if (this.#awaitsSlot || !this.#records?.hasNext(this.#mayAdmit)) return;
    this.#awaitsSlot = true;
    this.topic.runner.whenFree(this.#startNext);
  }

  readonly #startNext = (): void => {
    const [records, { partition }, { session, name }] = [this.#records, this, this.#caller];
    const now = performance.now();
    this.#awaitsSlot = false;
    if (!records || records !== partition.records || partition.sourceAt(now) !== 'kafka') return;
    if (session.isPaused(name.topic, name.partition)) return;
    const line = records.next(this.#mayAdmit);
    if (line && this.#isHeld(line)) {
      this.#resting.set(line, { until: now, isQuick: false });
      partition.noteTrouble();
    } else if (line) {
      const run = partition.beginFetched(line.offset, line.records[0]!.key);
      const attempt = this.#failures.attemptOf(line.offset);
      const call = new LocalCall(this.#caller, records, line, run, attempt, now);
      this.#calls.push(call);
      this.topic.runner.run(call, now);
    }
    this.#askForSlot();
  };

  #end(call: LocalCall, failure: Parameters<Caller['onEnd']>[1]): void {
    const { partition } = this;
    const { records, line, run } = call;
    this.#calls.splice(this.#calls.indexOf(call), 1);
    if (failure) this.#fail(call, failure);
    else {
      this.#inARow = 0;
      records.succeeded(line);
      const untold = this.#failures.succeeded(run.offset);
      // After a switch, the queue counts the ack of its job.
      if (records === partition.records) partition.counts.succeeded(call.startedAt, untold);
    }
    partition.end(run, !failure);
    if (!partition.readsKafka) return this.host.update();
    if (failure || records.bytes < this.#fullAt / 2) this.update();
    if (partition.awaitsHeartbeat) this.host.update();
    this.#askForSlot();
  }

  #fail(call: LocalCall, { error, isTimeout }: NonNullable<Parameters<Caller['onEnd']>[1]>): void {
    const { records, line, lease, attempt } = call;
    const { session, name, queue } = this.#caller;
    const { offset } = line;
    // The stack of a timeout shows nothing but the runner's timer.
    const settlement = settlementFor(isTimeout ? (error as Error).message : error);
    // To pause and throw is how kafkajs waits for a dependency. The record is not at fault.
    const isWaiting = !isTimeout && session.isPaused(name.topic, name.partition);
    if (settlement.verb !== 'reject' && (isWaiting || causedByAbort(error, lease.stopping.signal)))
      return records.again(line);
    const isAbort = lease.revokedBy && causedByAbort(error, lease.signal);
    if (settlement.verb !== 'release' && !isAbort)
      this.host.logFailure(error, { partition: name.partition, offset, attempts: attempt });
    // After a replay, its offset is a job of its own, and may even have another record.
    if (call.run.replays !== this.partition.replays) return;
    if (settlement.verb === 'nack') this.#inARow += 1;
    const { waitMs, isQuick } = this.#failures.add(offset, settlement, {
      rules: queue.rules,
      mayBeQuick: !isTimeout && this.#mayAdmit && !hasOwnRetryOptions(line.records[0]!),
      lacksQueue: this.partition.lacksQueue,
    });
    if (records === this.#records)
      this.#resting.set(line, { until: performance.now() + waitMs, isQuick });
    if (!isQuick || !this.#mayAdmit) this.partition.noteTrouble();
  }

  #noteTrouble(): void {
    this.partition.noteTrouble();
    if (this.partition.awaitsHeartbeat) this.host.update();
  }
}
