import { requireThat, type MillraceError } from '../errors.js';
import { Alarm } from './alarm.js';
import type { QueueMessage } from './handler.js';
import { complete, type Job } from './job.js';
import { Lease, leaseLost, type LeaseHolder } from './lease.js';
import { OverdueHandlers } from './overdue-handlers.js';
import { FOLLOWERS_PER_PREFETCH } from './prefetch.js';
import type { QueueChooser } from './queue-chooser.js';
import { WAIT_WITH_ACKS_SECONDS, type Received, type Receiver } from './receiver.js';
import { errorEntry, valueDropped, type ResultEntry } from './result.js';
import { isFailure, type Failure, type Settlement } from './settler.js';
import type { WorkerState } from './worker-state.js';

/** A stopping worker tries no longer than this to save a result. */
const GIVE_UP_SECONDS = 30;
/** After `graceSeconds`, a handler has this long to end, and its result as long to be saved. */
export const AFTER_GRACE_SECONDS = 2;

/**
 * Whether a job was leased together with other jobs of its key (the option `followers`). All their
 * acks use the `ack` route, so that none is saved before an earlier one.
 */
const keepsOrder = <Data>({ next, message }: Job<Data>): boolean =>
  next !== undefined || Boolean(message.follows);

/**
 * The jobs that a worker has leased, with their slots and deadlines. Only a job's first result
 * counts, and the job stays until that is saved, refused or abandoned. One alarm serves all jobs,
 * because a timer for each would cost more than Millrace's own work.
 */
export class HeldJobs<Data> {
  readonly all = new Set<Job<Data>>();
  readonly alarm = new Alarm(() => this.#checkDeadlines());
  readonly overdue = new OverdueHandlers();
  concurrency = 0;
  /** A job takes one of the `concurrency` slots from the start of its handler until its result. */
  freeSlots = 0;
  /** Only with several queues. */
  chooser: QueueChooser<Data> | undefined;
  /** The jobs whose response lacked `mayPrefetch`. While there are any, nothing is prefetched. */
  readonly #withoutPrefetch = new Set<Job<Data>>();
  /** How many of the jobs are followers. They do not reduce how many others may be leased. */
  #followers = 0;

  constructor(private readonly state: WorkerState<Data>) {}

  /** After a decrease, `freeSlots` may be negative until enough handlers have ended. */
  setConcurrency(concurrency: number): void {
    requireThat(Number.isInteger(concurrency) && concurrency > 0, 'Set concurrency to 1 or more.');
    this.freeSlots += concurrency - this.concurrency;
    this.concurrency = concurrency;
    this.state.wake();
  }

  /** How many more jobs and followers the worker may lease, and how many it may prefetch in all. */
  roomOf(receiver: Receiver<Data>, now: number) {
    const mayPrefetch = receiver.mayPrefetch && this.#withoutPrefetch.size === 0;
    const ahead = mayPrefetch ? receiver.prefetch.count(now) : 0;
    const room = this.concurrency + ahead - this.all.size + this.#followers;
    const followers = this.state.options.followers ? ahead * FOLLOWERS_PER_PREFETCH : 0;
    return { ahead, room, followers: Math.max(0, followers - this.#followers) };
  }

  /** Tells the handlers that the worker is stopping, and limits the time to save results. */
  announceStop(): void {
    for (const job of this.all)
      if (job.result) this.#limitSaving(job);
      else job.lease.announceStop(this.state.stopReason);
  }

  endGrace(): void {
    this.state.isPastGrace = true;
    for (const job of this.all) {
      this.giveUpAfter(job, AFTER_GRACE_SECONDS);
      if (job.isRunning) job.lease.abort(this.state.stopReason);
    }
  }

  acceptAll(receiver: Receiver<Data>, received: Received<Data>, askedAt: number): Job<Data>[] {
    this.state.noteStall(receiver.queue.id, received);
    const receivedAt = performance.now();
    const holder: LeaseHolder = {
      settler: receiver.settler,
      onChange: (lease) => {
        this.alarm.setBy(lease.dueAt);
        this.state.wake();
      },
      onRevoked: (reason, message) => this.#onRevoked(reason, message),
      onError: (error, message) => this.state.notify(error, message),
    };
    return received.messages.map((message) => {
      complete(message, this.state.options.leaseSeconds);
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
      this.all.add(job);
      if (message.follows) this.#followers += 1;
      if (!received.mayPrefetch) this.#withoutPrefetch.add(job);
      this.alarm.setBy(lease.dueAt);
      return job;
    });
  }

  #onRevoked(reason: MillraceError, message: QueueMessage): void {
    const job = [...this.all].find((each) => each.message === message);
    if (job?.isRunning) job.endOverdue ??= this.overdue.add(job.receiver.queue.id, message);
    this.state.notify(reason, message);
  }

  /** Returns whether a handler exists for the job's type. If not, it releases the job. */
  hasHandler(job: Job<Data>): boolean {
    const { router } = this.state;
    if (!router || router.handlerOf(job.message)) return true;
    this.finish(job, router.decline(job.receiver.queue.id, job.message));
    return false;
  }

  /** Whether the worker still has the job, and the job has no result yet. */
  isOpen(job: Job<Data>): boolean {
    return !job.result && this.all.has(job);
  }

  /**
   * Ends a job with a settlement, by default a release back to the queue. Only the first call for a
   * job counts, because a handler may still return after its timeout.
   */
  finish(job: Job<Data>, settlement: Settlement = { verb: 'release' }, entry?: ResultEntry): void {
    const { lease, startedAt, next } = job;
    if (!this.isOpen(job)) return;
    if (next && (settlement.verb !== 'ack' || lease.isLost)) this.finish(next);
    if (startedAt !== undefined) {
      this.freeSlots += 1;
      job.receiver.prefetch.finished(startedAt, performance.now());
    }
    const { isLost } = lease;
    lease.end();
    job.giveUpAt = Infinity;
    // After the end of a lease, only an ack can still count.
    if (isLost && settlement.verb !== 'ack') return this.#remove(job);
    if (this.state.isStopping) this.#limitSaving(job);
    if (startedAt !== undefined) {
      if (settlement.verb !== 'ack') settlement.progress = lease.finalProgress();
      // Only a queue that keeps results keeps the progress of a completed job.
      else if (job.maxResultBytes && !keepsOrder(job))
        settlement.progress = lease.unstoredProgress();
    }
    this.#settle(job, settlement, entry);
    if (next && this.isOpen(next) && this.hasHandler(next)) {
      this.freeSlots -= 1;
      next.begin!();
    }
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
        if (resultError) this.state.notify(valueDropped(resultError), message);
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
        this.state.notify(error, message);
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
      if (settlement.verb !== 'release') job.freeSlot ??= this.chooser?.reserve(receiver);
    }
    this.state.wake();
  }

  #remove(job: Job<Data>): void {
    if (this.all.delete(job) && job.message.follows) this.#followers -= 1;
    this.#withoutPrefetch.delete(job);
    job.freeSlot?.();
    this.state.wake();
  }

  /**
   * Sets a deadline for saving a job's result. Only a stopping worker does this: a running worker
   * keeps trying through any outage.
   */
  #limitSaving(job: Job<Data>): void {
    const seconds = Math.max(job.message.leaseSeconds, 2 * WAIT_WITH_ACKS_SECONDS);
    this.giveUpAfter(
      job,
      Math.min(seconds, this.state.isPastGrace ? AFTER_GRACE_SECONDS : GIVE_UP_SECONDS),
    );
  }

  giveUpAfter(job: Job<Data>, seconds: number): void {
    job.giveUpAt = performance.now() + seconds * 1000;
    this.alarm.setBy(job.giveUpAt);
  }

  #checkDeadlines(): void {
    const now = performance.now();
    let next = Infinity;
    for (const job of this.all) {
      if (now >= job.giveUpAt) this.giveUp(job);
      job.lease.extendIfDue(now);
      if (this.all.has(job)) next = Math.min(next, job.giveUpAt, job.lease.dueAt);
    }
    this.alarm.setBy(next);
  }

  /** Handles a job that is still waiting to start, running or being saved at its `giveUpAt`. */
  giveUp(job: Job<Data>): void {
    if (job.result) {
      job.result.isOpen = false;
      return job.result.reject(leaseLost());
    }
    if (job.startedAt === undefined && !job.isRunning) {
      job.receiver.prefetch.missed(job.giveUpAt, performance.now());
      return this.finish(job);
    }
    // The grace period is over. A release would let another worker run this job, or the next job of
    // its key, while the handler still runs. So the lease is left to expire. The worker has
    // announced its stop to Millrace, so that expiry does not count against the job.
    job.lease.lose();
    this.#remove(job);
  }
}
