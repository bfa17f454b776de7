import { MillraceError } from '../errors.js';
import { Alarm } from '../work/alarm.js';
import { causedByAbort, settlementFor } from '../work/failure.js';
import type { QueueMessage } from '../work/handler.js';
import type { Lease } from '../work/lease.js';
import type { Settlement } from '../work/settler.js';
import type { QueuedTopic } from './assigned-topic.js';
import { lineNameOf, type Fetched, type FetchedRecords, type Line } from './fetched-records.js';
import { LocalCall, type Caller } from './local-call.js';
import { LocalFailures } from './local-failures.js';
import type { Partition } from './partition.js';
import { bytesOf } from './payload.js';
import type { LocalLease } from './local-job.js';
import { nameOf, type KafkaMessage, type Session } from './session.js';
import { halvingText } from '../work/batch-starter.js';
import { Halving } from '../work/isolation.js';
import type { BatchEnd } from '../work/membership.js';
import { LocalBatch } from './local-batch.js';
import type { MemberLogger } from './options.js';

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
  readonly logger: MemberLogger;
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
  /** With `eachBatch`: the one call that runs, and the search for a bad record. */
  #batch: LocalBatch | undefined;
  #halving: Halving | undefined;
  #onIdle: PromiseWithResolvers<void> | undefined;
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
    if (partition.sourceAt(now) === 'queue' && this.#calls.length === 0 && !this.#batch) {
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

  /** Resolves when no batch runs or can start. A client that waits for this needs no pause. */
  whenIdle(): Promise<void> | undefined {
    if (!this.#batch && !this.#awaitsSlot) return undefined;
    return (this.#onIdle ??= Promise.withResolvers()).promise;
  }

  /** See `Membership.takeOver`. */
  takeOver(job: QueueMessage, lease: Lease): Promise<Settlement | undefined> | undefined {
    if (this.#batch) return this.#batch.ended.then(() => this.takeOver(job, lease));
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
    for (const { lease } of this.#batch ? [this.#batch] : this.#calls.slice()) {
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
    this.#halving = undefined;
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
    if (this.#awaitsSlot || this.#batch || !this.#records?.hasNext(this.#mayAdmit)) return;
    this.#awaitsSlot = true;
    this.topic.runner.whenFree(this.topic.batches ? this.#startBatch : this.#startNext);
  }

  #takeSlot(now: number): FetchedRecords | undefined {
    const [records, { partition }, { session, name }] = [this.#records, this, this.#caller];
    this.#awaitsSlot = false;
    const mayStart = records === partition.records && partition.sourceAt(now) === 'kafka';
    return mayStart && !session.isPaused(name.topic, name.partition) ? records : undefined;
  }

  readonly #startNext = (): void => {
    const [{ partition }, now] = [this, performance.now()];
    const records = this.#takeSlot(now);
    if (records === undefined) return;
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

  #end(call: LocalCall, failure: BatchEnd | undefined): void {
    const { partition } = this;
    const { records, line, run } = call;
    this.#calls.splice(this.#calls.indexOf(call), 1);
    if (failure) this.#failCall(call, failure);
    else {
      this.#inARow = 0;
      records.succeeded(line);
      const untold = this.#failures.succeeded(run.offset);
      // After a switch, the queue counts the ack of its job.
      if (records === partition.records) partition.counts.succeeded(call.startedAt, untold);
    }
    partition.end(run, !failure);
    this.#goOn(records, failure);
  }

  #goOn(records: FetchedRecords, failure: BatchEnd | undefined): void {
    const { partition } = this;
    if (!partition.readsKafka) return this.host.update();
    if (failure || records.bytes < this.#fullAt / 2) this.update();
    if (partition.awaitsHeartbeat) this.host.update();
    this.#askForSlot();
  }

  #failCall(call: LocalCall, failure: BatchEnd): void {
    const { records, line, lease, run } = call;
    const settlement = this.#settlementOf(failure, lease);
    if (settlement === undefined) return records.again(line);
    const mayBeQuick = !failure.isTimeout && !hasOwnRetryOptions(line.records[0]!);
    this.#log(failure, settlement, lease, line);
    // After a replay, its offset is a job of its own, and may even have another record.
    if (run.replays === this.partition.replays) this.#rest(records, line, settlement, mayBeQuick);
  }

  /** @returns undefined if no record is at fault */
  #settlementOf({ error, isTimeout }: BatchEnd, lease: LocalLease): Settlement | undefined {
    const { session, name } = this.#caller;
    // The stack of a timeout shows nothing but the runner's timer.
    const settlement = settlementFor(isTimeout ? (error as Error).message : error);
    // To pause and throw is how kafkajs waits for a dependency.
    const isWaiting = !isTimeout && session.isPaused(name.topic, name.partition);
    const goesBack = isWaiting || causedByAbort(error, lease.stopping.signal);
    return settlement.verb !== 'reject' && goesBack ? undefined : settlement;
  }

  #log({ error }: BatchEnd, { verb }: Settlement, lease: LocalLease, { offset }: Line): void {
    if (verb === 'release' || (lease.revokedBy && causedByAbort(error, lease.signal))) return;
    const attempts = this.#failures.attemptOf(offset);
    this.host.logFailure(error, { partition: this.partition.number, offset, attempts });
  }

  /** Lets a line wait after its first record has failed. */
  #rest(records: FetchedRecords, line: Line, settlement: Settlement, mayBeQuick: boolean): void {
    if (settlement.verb === 'nack') this.#inARow += 1;
    const { waitMs, isQuick } = this.#failures.add(line.offset, settlement, {
      rules: this.topic.queue.rules,
      mayBeQuick: mayBeQuick && this.#mayAdmit,
      lacksQueue: this.partition.lacksQueue,
    });
    if (records === this.#records)
      this.#resting.set(line, { until: performance.now() + waitMs, isQuick });
    if (!isQuick || !this.#mayAdmit) this.partition.noteTrouble();
  }

  readonly #startBatch = (): void => {
    const [{ partition }, now] = [this, performance.now()];
    const [records, rules] = [this.#takeSlot(now), this.topic.batches!];
    const halving = (this.#halving ??= new Halving(rules.isolation));
    const size = this.#mayAdmit && !halving.isSearching ? rules : undefined;
    let next = records?.batch(partition.number, size) ?? [];
    if (this.#failures.size > 0) next = next.filter(({ line }) => this.#mayRun(records!, line));
    next.length = Math.min(halving.sizeOf(next), rules.maxSize);
    if (next.length === 0) return this.#noteIdle();
    const began = rules.isolation.begin();
    const call = (this.#batch = new LocalBatch(this.#caller, partition, next, rules.autoResolves, {
      onDone: (done) => {
        this.#inARow = 0;
        rules.isolation.succeeded(done.length, began);
        records!.batchDone(done);
        for (const { offset } of done) {
          const untold = this.#failures.succeeded(offset);
          if (records === partition.records) partition.counts.succeeded(now, untold);
        }
      },
      onEnd: (failure) => {
        this.#batch = undefined;
        const isShared = failure && this.#failBatch(call, records!, next, failure);
        halving.ended(call.batch.done, isShared ? next.length - call.batch.done : 0);
        this.#goOn(records!, failure);
        this.#noteIdle();
      },
    }));
    this.topic.runner.run(call, now);
  };

  /** A batch has admitted more records than may fail, so amid failures only those are tried again. */
  #mayRun(records: FetchedRecords, line: Line): boolean {
    if (!this.#isHeld(line)) return this.#mayAdmit || this.#failures.has(line.offset);
    records.hold(line);
    this.#resting.set(line, { until: 0, isQuick: false });
    this.partition.noteTrouble();
    return false;
  }

  /** @returns whether the unfinished records come again in halves */
  #failBatch(
    call: LocalBatch,
    records: FetchedRecords,
    all: Fetched[],
    failure: BatchEnd,
  ): boolean {
    const settlement = this.#settlementOf(failure, call.lease);
    if (settlement === undefined) return false;
    if (all.length > 1 || call.batch.done > 0) {
      const text = halvingText(all.length, nameOf(this.#caller.name), failure.error);
      if (!this.#halving?.isSearching) this.host.logger.warn(text);
      return true;
    }
    const [{ line }, { isolation }] = [all[0]!, this.topic.batches!];
    this.#log(failure, settlement, call.lease, line);
    if (call.batch.isReplayed) return false;
    records.hold(line);
    this.#rest(records, line, isolation.failedAlone(all[0]!, settlement), false);
    return false;
  }

  #noteIdle(): void {
    if (this.#batch || this.#awaitsSlot) return;
    this.#onIdle?.resolve();
    this.#onIdle = undefined;
  }

  #noteTrouble(): void {
    this.partition.noteTrouble();
    if (this.partition.awaitsHeartbeat) this.host.update();
  }
}
