import { MillraceError, requireThat } from '../errors.js';
import { inContextOf } from '../events/trace.js';
import type { Connection } from '../http/connection.js';
import { after, nextTurn, onAbort } from '../signals.js';
import { Alarm } from './alarm.js';
import { causedByAbort, settlementFor } from './failure.js';
import type { QueueMessage, RunningWorker } from './handler.js';
import { complete, handlerEnded, type Job } from './job.js';
import { HandlerContext, Lease, leaseLost, type LeaseHolder } from './lease.js';
import { withMiddleware } from './middleware.js';
import {
  BREAKER_OPEN,
  checked,
  stallText,
  type PartitionEpochs,
  type WorkOptions,
} from './options.js';
import { OverdueHandlers } from './overdue-handlers.js';
import { FOLLOWERS_PER_PREFETCH, START_WITHIN_MS } from './prefetch.js';
import { publishFor, type Publishes } from './publish-for.js';
import { QueueChooser } from './queue-chooser.js';
import { listOf, warnIfUngrouped, type WorkQueue, type WorkQueues } from './queue-list.js';
import { Receiver, WAIT_WITH_ACKS_SECONDS, type Received } from './receiver.js';
import { entryOf, errorEntry, valueDropped, type ResultEntry } from './result.js';
import { Router, type Handlers } from './router.js';
import { isFailure, Settler, type Failure, type Settlement } from './settler.js';

/** A stopping worker tries no longer than this to save a result. */
const GIVE_UP_SECONDS = 30;
/**
 * After `graceSeconds`, a handler has this long to end. Its result then has this long to be saved.
 */
const AFTER_GRACE_SECONDS = 2;
/**
 * The chance that an idle worker polls after a watch (a long poll that leases nothing) has found no
 * job. Among many idle workers, some then have a poll open. That poll gets the next job directly,
 * so Millrace need not wake the watching workers.
 */
const IDLE_POLL_CHANCE = 0.25;
/**
 * Prefetched jobs start back to back for this long. Then the worker yields to the event loop, so
 * that acks, timers and requests can run.
 */
const TURN_MS = 5;
/**
 * A worker asks for its next jobs early only while this many still wait for a slot, and only for at
 * least as many. Smaller requests would cost more than the wait that they save.
 */
const EARLY_JOBS = 100;
export const DEFAULT_TIMEOUT_SECONDS = 900;

/** May send a request for more jobs. @returns whether it has */
type AskEarly = (now: number) => boolean;

/** The error for a handler that has outlasted `timeoutSeconds`. */
export function timedOut(seconds: number): MillraceError {
  return new MillraceError(
    'CLIENT.HANDLER_TIMEOUT',
    `The handler did not finish within ${seconds} s. For long work, raise timeoutSeconds.`,
  );
}

/**
 * Whether a job was leased together with other jobs of its key (the option `followers`). All their
 * acks use the `ack` route, so that none is saved before an earlier one.
 */
const keepsOrder = <Data>({ next, message }: Job<Data>): boolean =>
  next !== undefined || Boolean(message.follows);

/**
 * Implements one call of `Millrace.work`: it leases jobs from one or more queues, runs their
 * handlers, extends their leases, and reports each result to Millrace. `concurrency` is a number of
 * slots, and a job takes a slot from the start of its handler until it has a result. With quick
 * handlers, the worker also leases jobs that wait for a slot (prefetch,
 * docs/design/node-client.md#prefetch). It may also lease followers: later jobs of a key, each of
 * which starts when the one before it has succeeded.
 *
 * Only a job's first result counts, and the job stays in `#jobs` until that result is saved,
 * refused or abandoned. No handler starts on a lease that may have run out. A stopping worker
 * releases the jobs that have not started. It lets an open poll finish, because a cancelled
 * response may contain leases.
 *
 * The worker runs inside the user's program, whose handlers may block the event loop so that no
 * timer fires. It therefore starts handlers one after the other, and checks the clock before each.
 * One alarm serves the deadlines of all jobs, because timers for each job would cost more than
 * Millrace's own work (docs/design/node-client.md).
 */
export class Worker<Data> {
  readonly #connection: Connection;
  readonly #client: Publishes;
  readonly #options: WorkOptions;
  readonly #partitions: PartitionEpochs | undefined;
  readonly #jobs = new Set<Job<Data>>();
  /** The jobs whose response lacked `mayPrefetch`. While there are any, nothing is prefetched. */
  readonly #withoutPrefetch = new Set<Job<Data>>();
  readonly #stopping = new AbortController();
  /** Aborts open polls once a stopping worker can no longer wait for the leases they may return. */
  readonly #polling = new AbortController();
  readonly #stopped = new AbortController();
  readonly #alarm = new Alarm(() => this.#checkDeadlines());
  readonly #failures: unknown[] = [];
  readonly #overdue = new OverdueHandlers();
  readonly #warned = new Set<string>();
  readonly #stallReasons = new Map<string, string>();
  /** One for each queue. */
  #receivers: Receiver<Data>[] = [];
  /** Only with several queues. */
  #chooser: QueueChooser<Data> | undefined;
  /** How many of the `concurrency` slots are not taken by a handler. */
  #freeSlots = 0;
  #concurrency = 0;
  /** How many of `#jobs` are followers. They do not reduce how many other jobs may be leased. */
  #followers = 0;
  #router!: Router<Data>;
  #isStopping = false;
  #isPastGrace = false;
  readonly #stopReason = new MillraceError('CLIENT.WORKER_STOPPED', 'The worker is stopping.');
  /** Wakes the caller that waits in `#change`, so that it checks its condition again. */
  #wake = (): void => {};

  constructor(
    connection: Connection,
    options: WorkOptions,
    client: Publishes,
    partitions?: PartitionEpochs,
  ) {
    this.#partitions = partitions;
    this.#client = client;
    this.#connection = connection;
    this.#options = options;
  }

  /** After a decrease, `#freeSlots` may be negative until enough handlers have ended. */
  #setConcurrency(concurrency: number): void {
    requireThat(Number.isInteger(concurrency) && concurrency > 0, 'Set concurrency to 1 or more.');
    this.#freeSlots += concurrency - this.#concurrency;
    this.#concurrency = concurrency;
    this.#wake();
  }

  /** See `Millrace.work`. An invalid argument rejects the returned promise instead of throwing. */
  start(queues: WorkQueues, handlers: unknown): RunningWorker {
    const running = this.#run(queues, handlers as Handlers<Data>);
    return Object.assign(running, {
      setConcurrency: (concurrency: number) => this.#setConcurrency(concurrency),
      close: ({ graceSeconds = Infinity } = {}) => {
        requireThat(graceSeconds >= 0, 'Set graceSeconds to 0 or more.');
        this.#stop();
        const cancelGrace = after(graceSeconds * 1000, () => this.#endGrace());
        const cancelLimit = after((graceSeconds + AFTER_GRACE_SECONDS) * 1000, () =>
          this.#polling.abort(this.#stopReason),
        );
        const cancel = (): void => {
          cancelGrace();
          cancelLimit();
        };
        // A second promise would reject unhandled if the caller awaits only the worker.
        running.then(cancel, cancel);
        return running;
      },
    });
  }

  /** Works until a stop or an error that is not transient, and then finishes the jobs it has. */
  async #run(named: WorkQueues, handlers: Handlers<Data>): Promise<void> {
    const { concurrency = 1, signal, weights } = checked(this.#options);
    this.#router = new Router(handlers, this.#connection.logger, this.#options.unhandledSeconds);
    this.#setConcurrency(concurrency);
    const queues = listOf(named, weights);
    requireThat(
      !this.#options.followers || queues.length === 1,
      'Only a worker of one queue takes followers.',
    );
    this.#receivers = queues.map((queue) => this.#receiverOf(queue));
    const cancel = onAbort(signal, () => this.#stop());
    const { signal: stopping } = this.#stopping;
    // Queues are created only at the start. Creating one again would undo its deletion.
    const creating = queues.flatMap(
      ({ handle }) => handle?.ensure({ signal: stopping, strict: true }) ?? [],
    );
    if (creating.length > 0)
      await Promise.all(creating).catch((error) => error === stopping.reason || this.#fail(error));
    const polling = queues.length > 1 ? this.#pollSeveral() : this.#poll();
    await polling.catch((error) => this.#fail(error));
    this.#flush();
    await this.#until(() => this.#jobs.size === 0);
    cancel();
    this.#alarm.clear();
    this.#stopped.abort();
    if (this.#failures.length > 0) throw this.#failures[0];
  }

  #receiverOf(queue: WorkQueue): Receiver<Data> {
    const call = { params: { id: queue.id }, signal: this.#stopped.signal };
    const settler = new Settler(this.#connection, call);
    const options = { ...this.#options, partitions: this.#partitions };
    return new Receiver(this.#connection, settler, queue, options, this.#polling.signal);
  }

  #flush(): void {
    for (const receiver of this.#receivers) receiver.flush();
  }

  #stop(): void {
    if (this.#isStopping) return;
    this.#isStopping = true;
    this.#stopping.abort();
    this.#flush();
    for (const job of this.#jobs)
      if (job.result) this.#limitSaving(job);
      else job.lease.announceStop(this.#stopReason);
    this.#wake();
  }

  #endGrace(): void {
    this.#isPastGrace = true;
    for (const job of this.#jobs) {
      this.#giveUpAfter(job, AFTER_GRACE_SECONDS);
      if (job.isRunning) job.lease.abort(this.#stopReason);
    }
  }

  #fail(error: unknown): void {
    // A poll that the worker itself has aborted is not a failure.
    if (error !== this.#stopReason) this.#failures.push(error);
    this.#stop();
  }

  /**
   * Resolves at the next call of `#wake`. Only `#run` and the methods that it awaits wait here, so
   * there is never more than one waiter.
   */
  #change(): Promise<void> {
    return new Promise((resolve) => (this.#wake = resolve));
  }

  async #until(condition: () => boolean): Promise<void> {
    while (!condition()) await this.#change();
  }

  async #poll(): Promise<void> {
    const receiver = this.#receivers[0]!;
    for (let failures = 0; !this.#isStopping;) {
      try {
        const { room, followers } = this.#roomOf(receiver, performance.now());
        if (this.#freeSlots > 0 && room + receiver.keptAcks > 0)
          await this.#receive(receiver, room, followers);
        else {
          if (receiver.keptAcks > 0) receiver.stopKeeping();
          await this.#change();
        }
        failures = 0;
        // Yield to the event loop, so that one request can refill the slots of all handlers that
        // finish together. If one of them stops the worker, that happens before the next long poll.
        if (this.#jobs.size > 0) await nextTurn();
      } catch (error) {
        await this.#connection.backOff(error, ++failures, this.#stopping.signal);
      }
    }
  }

  /** How many more jobs and followers the worker may lease, and how many it may prefetch in all. */
  #roomOf(receiver: Receiver<Data>, now: number) {
    const mayPrefetch = receiver.mayPrefetch && this.#withoutPrefetch.size === 0;
    const ahead = mayPrefetch ? receiver.prefetch.count(now) : 0;
    const room = this.#concurrency + ahead - this.#jobs.size + this.#followers;
    const followers = this.#options.followers ? ahead * FOLLOWERS_PER_PREFETCH : 0;
    return { ahead, room, followers: Math.max(0, followers - this.#followers) };
  }

  async #receive(receiver: Receiver<Data>, room: number, followers: number): Promise<void> {
    if (receiver.isIdle && this.#jobs.size === 0) {
      if (!(await this.#watch(receiver))) return;
      // The concurrency may have changed meanwhile.
      room = this.#concurrency;
    }
    const askedAt = performance.now();
    const isWorking = this.#jobs.size > receiver.keptAcks;
    const received = await receiver.receive(room, this.#freeSlots, isWorking, followers);
    let jobs = this.#lineUp(this.#acceptAll(receiver, received, askedAt));
    while (jobs.length > 0) {
      let early: Promise<Job<Data>[]> | undefined;
      await this.#startAll(jobs, (now) => !early && !!(early = this.#askEarly(receiver, now)));
      jobs = (await early) ?? [];
    }
  }

  /**
   * Asks for jobs to prefetch while earlier ones still wait, once half of the prefetch count is free.
   * Otherwise the worker and Millrace would each be idle while the other works.
   * @returns undefined if it is not yet time
   */
  #askEarly(receiver: Receiver<Data>, now: number): Promise<Job<Data>[]> | undefined {
    if (this.#isStopping || !receiver.mayAskEarly(now)) return undefined;
    const { ahead, room, followers } = this.#roomOf(receiver, now);
    if (ahead === 0 || room + receiver.keptAcks < Math.max(EARLY_JOBS, ahead / 2)) return undefined;
    const asking = receiver.receive(room, 0, true, followers).then((received) => {
      const jobs = this.#lineUp(this.#acceptAll(receiver, received, now));
      this.#limitWaiting(jobs);
      receiver.stopKeeping();
      return jobs;
    });
    // Its error is thrown when the earlier jobs have started.
    void Promise.allSettled([asking]);
    return asking;
  }

  /** Waits for a job without leasing it. @returns whether a poll should follow */
  async #watch(receiver: Receiver<Data>): Promise<boolean> {
    try {
      const received = await receiver.watch(this.#stopping.signal);
      this.#noteStall(receiver.queue.id, received);
      return (received.ready ?? Math.random() < IDLE_POLL_CHANCE) && !this.#isStopping;
    } catch (error) {
      if (this.#isStopping) return false;
      throw error;
    }
  }

  /**
   * The polling loop for several queues. Unlike in `#poll`, a job whose result is not saved yet
   * counts against the concurrency only while `QueueChooser` reserves its slot.
   */
  async #pollSeveral(): Promise<void> {
    const chooser = new QueueChooser(this.#connection, this.#receivers, {
      stopping: this.#stopping.signal,
      onError: (error) => this.#fail(error),
      onFree: () => this.#wake(),
      onResponse: (receiver, received) => {
        for (const job of this.#acceptAll(receiver, received, performance.now())) this.#finish(job);
        this.#wake();
      },
    });
    this.#chooser = chooser;
    while (!this.#isStopping) {
      const free = this.#freeSlots - chooser.reserved;
      if (free > 0 && chooser.hasNext) {
        const askedAt = performance.now();
        const turn = await chooser.next(free);
        if (turn) await this.#startAll(this.#lineUp(this.#acceptAll(...turn, askedAt)));
      } else await this.#change();
      await nextTurn();
    }
    await chooser.end();
  }

  #acceptAll(receiver: Receiver<Data>, received: Received<Data>, askedAt: number): Job<Data>[] {
    this.#noteStall(receiver.queue.id, received);
    const receivedAt = performance.now();
    const holder: LeaseHolder = {
      settler: receiver.settler,
      onChange: this.#onLeaseChange,
      onRevoked: this.#onRevoked,
      onError: (error, message) => this.#notify(error, message),
    };
    return received.messages.map((message) => {
      complete(message, this.#options.leaseSeconds);
      const lease = new Lease(holder, message, askedAt, receivedAt);
      const job = {
        message,
        receiver,
        lease,
        maxResultBytes: received.maxResultBytes,
        startedAt: undefined,
        isRunning: false,
        giveUpAt: Infinity,
        result: undefined,
      };
      this.#jobs.add(job);
      if (message.follows) this.#followers += 1;
      if (!received.mayPrefetch) this.#withoutPrefetch.add(job);
      this.#alarm.setBy(lease.dueAt);
      return job;
    });
  }

  readonly #onLeaseChange = (lease: Lease): void => {
    this.#alarm.setBy(lease.dueAt);
    this.#wake();
  };

  readonly #onRevoked = (reason: MillraceError, message: QueueMessage): void => {
    const job = [...this.#jobs].find((each) => each.message === message);
    if (job?.isRunning) job.endOverdue ??= this.#overdue.add(job.receiver.queue.id, message);
    this.#notify(reason, message);
  };

  /** Links each follower to the job before it. @returns the other jobs that have a handler */
  #lineUp(received: Job<Data>[]): Job<Data>[] {
    const jobs: Job<Data>[] = [];
    for (const [at, job] of received.entries()) {
      if (!job.message.follows) continue;
      received[at - 1]!.next = job;
      this.#giveUpAfter(job, START_WITHIN_MS / 1000);
      // The callback is registered here, so that the follower's handler does not inherit the
      // asynchronous context of the handler before it.
      void new Promise<void>((resolve) => (job.begin = resolve)).then(() =>
        this.#startFollower(job),
      );
    }
    for (const job of received) if (!job.message.follows && this.#hasHandler(job)) jobs.push(job);
    return jobs;
  }

  #startAll(jobs: Job<Data>[], askEarly?: AskEarly): Promise<void> {
    return jobs[0]?.message.alone ? this.#startAlone(jobs) : this.#startInTurn(jobs, askEarly);
  }

  /** Returns whether a handler exists for the job's type. If not, it releases the job. */
  #hasHandler(job: Job<Data>): boolean {
    if (this.#router.handlerOf(job.message)) return true;
    this.#finish(job, this.#router.decline(job.receiver.queue.id, job.message));
    return false;
  }

  /**
   * Runs a job that is suspected of crashing workers, with no other job beside it. It may end the
   * process, so the results of the other jobs must be saved first. If the worker stops meanwhile,
   * the job is released.
   */
  async #startAlone(jobs: Job<Data>[]): Promise<void> {
    this.#flush();
    await this.#until(() => this.#jobs.size === jobs.length || this.#isStopping);
    await this.#startInTurn(jobs);
    await this.#until(() => this.#jobs.size === 0);
  }

  /**
   * Starts handlers one after the other, each in a free slot and on a lease with time left. No
   * extension can be sent while a synchronous handler blocks the event loop, so the next job may
   * first have to wait until its lease is extended.
   */
  async #startInTurn(jobs: Job<Data>[], askEarly?: AskEarly): Promise<void> {
    const prefetched = jobs.slice(Math.max(0, this.#freeSlots));
    this.#limitWaiting(prefetched);
    let turnEndsAt = prefetched.length > 0 ? performance.now() + TURN_MS : Infinity;
    let waiting = prefetched.length > 0 ? jobs.length : 0;
    for (const job of jobs) {
      // The concurrency was lowered, so the slot that this job was leased for is gone.
      if (this.#freeSlots <= 0 && job.giveUpAt === Infinity)
        this.#limitWaiting(jobs.slice(jobs.indexOf(job)));
      while (this.#freeSlots <= 0 && this.#isOpen(job) && !this.#isStopping) await this.#change();
      let now = performance.now();
      // A request leaves only when the event loop has a turn.
      if ((waiting-- >= EARLY_JOBS && askEarly?.(now)) || now > turnEndsAt) {
        await nextTurn();
        now = performance.now();
        turnEndsAt = now + TURN_MS;
      }
      if (job.lease.extendIfDue(now)) {
        // The alarm has not extended this lease in time, and the next handler may block the event
        // loop again. So extend all leases that are due now.
        for (const { lease } of this.#jobs) lease.extendIfDue(now);
        this.#flush();
        await this.#until(() => !job.lease.extendIfDue(now) || this.#isStopping);
      }
      // In a callback of its own, so that no handler inherits the asynchronous context of another.
      await Promise.resolve().then(() => this.#start(job));
    }
  }

  #limitWaiting(jobs: Job<Data>[]): void {
    for (const job of jobs)
      if (this.#isOpen(job) && job.giveUpAt === Infinity)
        this.#giveUpAfter(job, START_WITHIN_MS / 1000);
    jobs[0]?.receiver.stopKeeping();
  }

  #start(job: Job<Data>): void {
    const { message, lease, receiver } = job;
    if (!this.#isOpen(job)) return;
    const now = performance.now();
    if (now >= job.giveUpAt) return this.#giveUp(job);
    if (lease.isLost || this.#isStopping) return this.#finish(job);
    job.startedAt = now;
    this.#freeSlots -= 1;
    this.#giveUpAfter(job, this.#timeoutSecondsOf(message));
    const queue = receiver.queue.id;
    this.#overdue.check(queue, message, this.#connection.logger);
    warnIfUngrouped(receiver.queue, message, this.#warned, this.#connection.logger);
    job.isRunning = true;
    const failed = (error: unknown): void => {
      handlerEnded(job);
      if (!this.#isOpen(job)) return;
      const settlement = settlementFor(error);
      const mayReturn = this.#isStopping && settlement.verb !== 'reject';
      if (mayReturn && causedByAbort(error, lease.stopping.signal)) return this.#finish(job);
      const isAbort = lease.revokedBy && causedByAbort(error, lease.signal);
      if (!isAbort && settlement.verb !== 'release') this.#notify(error, message);
      // Many libraries answer an abort with an error of their own. So after the grace period, an
      // error that would cause a nack releases the job instead.
      this.#finish(job, this.#isPastGrace && settlement.verb === 'nack' ? undefined : settlement);
    };
    const handler = withMiddleware(this.#router.handlerOf(message)!, this.#options.middleware);
    const context = new HandlerContext(lease, queue, publishFor(this.#client, message, queue));
    try {
      const work = inContextOf(message, queue, this.#connection, () => handler(message, context));
      Promise.resolve(work).then((value) => {
        handlerEnded(job);
        if (this.#stallReasons.get(queue) === BREAKER_OPEN) this.#stallReasons.delete(queue);
        const max = value === undefined ? undefined : job.maxResultBytes;
        return this.#finish(job, { verb: 'ack' }, max ? entryOf(value, max) : undefined);
      }, failed);
    } catch (error) {
      failed(error);
    }
  }

  /** Whether the worker still has the job, and the job has no result yet. */
  #isOpen(job: Job<Data>): boolean {
    return !job.result && this.#jobs.has(job);
  }

  /**
   * Ends a job with a settlement, by default a release back to the queue. Only the first call for a
   * job counts, because a handler may still return after its timeout.
   */
  #finish(job: Job<Data>, settlement: Settlement = { verb: 'release' }, entry?: ResultEntry): void {
    const { lease, startedAt, next } = job;
    if (!this.#isOpen(job)) return;
    if (next && (settlement.verb !== 'ack' || lease.isLost)) this.#finish(next);
    if (startedAt !== undefined) {
      this.#freeSlots += 1;
      job.receiver.prefetch.finished(startedAt, performance.now());
    }
    const { isLost } = lease;
    lease.end();
    job.giveUpAt = Infinity;
    // After the end of a lease, only an ack can still count.
    if (isLost && settlement.verb !== 'ack') return this.#remove(job);
    if (this.#isStopping) this.#limitSaving(job);
    if (startedAt !== undefined) {
      if (settlement.verb !== 'ack') settlement.progress = lease.finalProgress();
      // Only a queue that keeps results keeps the progress of a completed job.
      else if (job.maxResultBytes && !keepsOrder(job))
        settlement.progress = lease.unstoredProgress();
    }
    this.#settle(job, settlement, entry);
    if (next && this.#isOpen(next) && this.#hasHandler(next)) {
      this.#freeSlots -= 1;
      next.begin!();
    }
  }

  #startFollower(job: Job<Data>): void {
    this.#freeSlots += 1;
    if (this.#freeSlots > 0) this.#start(job);
    else this.#finish(job);
  }

  #settle(job: Job<Data>, settlement: Settlement, entry?: ResultEntry): void {
    const { message, receiver } = job;
    const nack = settlement.verb === 'nack' && isFailure(settlement) ? settlement : undefined;
    job.result = {
      receipt: message.receipt,
      isOpen: true,
      entry,
      nack,
      resolve: (_, { resultError }) => {
        if (resultError) this.#notify(valueDropped(resultError), message);
        // A job without a handler counts as a quick one, so that prefetch grows and the worker gets
        // through many such jobs quickly.
        if ('unhandledSeconds' in settlement)
          receiver.prefetch.finished(performance.now(), performance.now());
        this.#remove(job);
      },
      reject: (error) => {
        const status = (error as MillraceError | undefined)?.status;
        const isRefused = [400, 403, 413].includes(status!);
        // A proxy may refuse the progress. The ack matters more.
        if (isRefused && settlement.verb === 'ack' && settlement.progress !== undefined)
          return this.#settle(job, { verb: 'ack' }, entry);
        this.#notify(error, message);
        if (status === 400 && settlement.verb !== 'ack' && 'progress' in settlement) {
          const { verb, reason, progress } = settlement as Failure;
          // Millrace has refused the delay, or a proxy the body. Send a simpler settlement, so that
          // the lease does not just expire.
          if (progress === undefined)
            this.#settle(job, { verb: verb === 'reject' ? verb : 'nack', reason });
          else this.#settle(job, { ...settlement, progress: undefined });
        }
        // A proxy has refused the body. Send the ack again with that error instead of the return
        // value. If that is refused too, send the ack with neither.
        else if (entry && isRefused)
          this.#settle(
            job,
            settlement,
            entry.startsWith('{"value"') ? errorEntry(error) : undefined,
          );
        else this.#remove(job);
      },
    };
    const mayShare = nack || (settlement.verb === 'ack' && settlement.progress === undefined);
    if (mayShare && !keepsOrder(job)) receiver.ack(job.result);
    else {
      receiver.settler.send(settlement, job.result);
      if (settlement.verb !== 'release') job.freeSlot ??= this.#chooser?.reserve(receiver);
    }
    this.#wake();
  }

  #remove(job: Job<Data>): void {
    if (this.#jobs.delete(job) && job.message.follows) this.#followers -= 1;
    this.#withoutPrefetch.delete(job);
    job.freeSlot?.();
    this.#wake();
  }

  /** Stops a job's timeout while its handler waits for its turn, and then starts it anew. */
  async untimed(message: QueueMessage, waiting: Promise<void>): Promise<void> {
    const job = [...this.#jobs].find((each) => each.message === message);
    if (job) job.giveUpAt = Infinity;
    await waiting;
    if (job?.giveUpAt === Infinity) this.#giveUpAfter(job, this.#timeoutSecondsOf(message));
  }

  #timeoutSecondsOf({ leaseSeconds }: QueueMessage): number {
    return this.#options.timeoutSeconds ?? Math.max(DEFAULT_TIMEOUT_SECONDS, leaseSeconds);
  }

  /**
   * Sets a deadline for saving a job's result. Only a stopping worker does this: a running worker
   * keeps trying through any outage.
   */
  #limitSaving(job: Job<Data>): void {
    const seconds = Math.max(job.message.leaseSeconds, 2 * WAIT_WITH_ACKS_SECONDS);
    this.#giveUpAfter(
      job,
      Math.min(seconds, this.#isPastGrace ? AFTER_GRACE_SECONDS : GIVE_UP_SECONDS),
    );
  }

  #giveUpAfter(job: Job<Data>, seconds: number): void {
    job.giveUpAt = performance.now() + seconds * 1000;
    this.#alarm.setBy(job.giveUpAt);
  }

  #checkDeadlines(): void {
    const now = performance.now();
    let next = Infinity;
    for (const job of this.#jobs) {
      if (now >= job.giveUpAt) this.#giveUp(job);
      job.lease.extendIfDue(now);
      if (this.#jobs.has(job)) next = Math.min(next, job.giveUpAt, job.lease.dueAt);
    }
    this.#alarm.setBy(next);
  }

  /**
   * Handles a job whose `giveUpAt` has passed while it waited to start, ran, or waited for its
   * result to be saved. A handler that takes too long keeps running, because nothing can end it.
   */
  #giveUp(job: Job<Data>): void {
    if (job.result) {
      job.result.isOpen = false;
      return job.result.reject(leaseLost());
    }
    if (job.startedAt === undefined) {
      job.receiver.prefetch.missed(job.giveUpAt, performance.now());
      return this.#finish(job);
    }
    if (this.#isPastGrace) {
      // A release would let another worker run this job, or the next job of its key, while the
      // handler still runs. So the lease is left to expire. The worker has announced its stop to
      // Millrace, so that expiry does not count against the job.
      job.lease.lose();
      return this.#remove(job);
    }
    const error = timedOut(this.#timeoutSecondsOf(job.message));
    // Send only the error's message, because its stack shows nothing but the worker's timer.
    this.#finish(job, settlementFor(error.message));
    job.lease.revoke(error);
  }

  #noteStall(queue: string, received: Received<Data>): void {
    if (received.status !== 'stalled') {
      // An open circuit breaker still hands out jobs as probes. Their success shows its end.
      const mayBeProbe = received.ready || received.messages.length > 0;
      if (!mayBeProbe || this.#stallReasons.get(queue) !== BREAKER_OPEN)
        this.#stallReasons.delete(queue);
      return;
    }
    const { reason, message } = received;
    if (reason === this.#stallReasons.get(queue)) return;
    this.#stallReasons.set(queue, reason);
    try {
      if (this.#options.onStall) this.#options.onStall({ reason, message }, queue);
      else this.#connection.logger.warn(stallText(queue, received));
    } catch (thrown) {
      this.#fail(thrown);
    }
  }

  #notify(error: unknown, message: QueueMessage): void {
    const { onError } = this.#options;
    try {
      if (onError) onError(error, message);
      else this.#connection.logger.error(error);
    } catch (thrown) {
      this.#fail(thrown);
    }
  }
}
