import { inContextOf } from '../events/trace.js';
import { nextTurn } from '../signals.js';
import { causedByAbort, settlementAfter, settlementFor } from './failure.js';
import type { HeldJobs } from './held-jobs.js';
import { handlerEnded, type Job } from './job.js';
import { HandlerContext } from './lease.js';
import type { MemberCall } from './membership.js';
import { withMiddleware } from './middleware.js';
import { EARLY_JOBS, START_WITHIN_MS } from './prefetch.js';
import { publishFor, type Publishes } from './publish-for.js';
import { warnIfUngrouped } from './queue-list.js';
import { entryOf } from './result.js';
import type { Runner, Task } from './runner.js';
import type { Settlement } from './settler.js';
import type { WorkerState } from './worker-state.js';

/** Prefetched jobs start back to back for this long. Then acks, timers and requests get a turn. */
const TURN_MS = 5;

/** May send a request for more jobs. @returns whether it has */
type AskEarly = (now: number) => boolean;

/**
 * Starts the handlers of leased jobs: prefetched ones when a slot is free, and a follower when the
 * job before it has succeeded. A handler may block the event loop so that no timer fires, so the
 * clock is checked before each start. No handler starts on a lease that may have run out.
 */
export class JobStarter<Data> {
  readonly #warned = new Set<string>();

  constructor(
    private readonly state: WorkerState<Data>,
    private readonly jobs: HeldJobs<Data>,
    private readonly runner: Runner,
    private readonly client: Publishes,
  ) {}

  /** Links each follower to the job before it. @returns the other jobs that have a handler */
  lineUp(received: Job<Data>[]): Job<Data>[] {
    const jobs: Job<Data>[] = [];
    for (const [at, job] of received.entries()) {
      if (!job.message.follows) continue;
      received[at - 1]!.next = job;
      this.jobs.giveUpAfter(job, START_WITHIN_MS / 1000);
      // The callback is registered here, so that the follower's handler does not inherit the
      // asynchronous context of the handler before it.
      void new Promise<void>((resolve) => (job.begin = resolve)).then(() =>
        this.#startFollower(job),
      );
    }
    for (const job of received)
      if (!job.message.follows && this.jobs.hasHandler(job)) jobs.push(job);
    return jobs;
  }

  startAll(jobs: Job<Data>[], askEarly?: AskEarly): Promise<void> {
    return jobs[0]?.message.alone ? this.#startAlone(jobs) : this.#startInTurn(jobs, askEarly);
  }

  /**
   * Runs a job that is suspected of crashing workers, with no other job beside it. It may end the
   * process, so the results of the other jobs must be saved first. If the worker stops meanwhile,
   * the job is released.
   */
  async #startAlone(jobs: Job<Data>[]): Promise<void> {
    this.state.flush();
    await this.state.until(() => this.jobs.all.size === jobs.length || this.state.isStopping);
    await this.#startInTurn(jobs);
    await this.state.until(() => this.jobs.all.size === 0);
  }

  /**
   * Starts handlers one after the other, each in a free slot and on a lease with time left. No
   * extension can be sent while a synchronous handler blocks the event loop, so the next job may
   * first have to wait until its lease is extended.
   */
  async #startInTurn(jobs: Job<Data>[], askEarly?: AskEarly): Promise<void> {
    const prefetched = jobs.slice(Math.max(0, this.jobs.freeSlots));
    this.limitWaiting(prefetched);
    let turnEndsAt = prefetched.length > 0 ? performance.now() + TURN_MS : Infinity;
    let waiting = prefetched.length > 0 ? jobs.length : 0;
    for (const job of jobs) {
      // The concurrency was lowered, so the slot that this job was leased for is gone.
      if (this.jobs.freeSlots <= 0 && job.giveUpAt === Infinity)
        this.limitWaiting(jobs.slice(jobs.indexOf(job)));
      while (this.jobs.freeSlots <= 0 && this.jobs.isOpen(job) && !this.state.isStopping)
        await this.state.change();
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
        for (const { lease } of this.jobs.all) lease.extendIfDue(now);
        this.state.flush();
        await this.state.until(() => !job.lease.extendIfDue(now) || this.state.isStopping);
      }
      // In a callback of its own, so that no handler inherits the asynchronous context of another.
      await Promise.resolve().then(() => this.#start(job));
    }
  }

  limitWaiting(jobs: Job<Data>[]): void {
    for (const job of jobs)
      if (this.jobs.isOpen(job) && job.giveUpAt === Infinity)
        this.jobs.giveUpAfter(job, START_WITHIN_MS / 1000);
    jobs[0]?.receiver.stopKeeping();
  }

  #start(job: Job<Data>): void {
    const { jobs, state } = this;
    if (!jobs.isOpen(job)) return;
    const now = performance.now();
    if (now >= job.giveUpAt) return jobs.giveUp(job);
    if (job.lease.isLost || state.isStopping) return jobs.finish(job);
    job.startedAt = now;
    job.giveUpAt = Infinity;
    jobs.freeSlots -= 1;
    if (!state.membership) return this.#run(job, now);
    const run = (): void =>
      job.lease.isLost || state.isStopping ? jobs.finish(job) : this.#run(job);
    const goOn = (result?: Settlement): void =>
      result ? jobs.finish(job, result) : this.runner.whenFree(run);
    const takenOver = state.membership.takeOver(job.message, job.lease);
    if (takenOver) void takenOver.then(goOn);
    else goOn();
  }

  #run(job: Job<Data>, now?: number): void {
    const { jobs, state } = this;
    const { connection, options, router, membership } = state;
    const { message, lease, receiver } = job;
    const queue = receiver.queue.id;
    let own: MemberCall | undefined;
    const end = (settlement: Settlement): Settlement => {
      const first = own;
      own = undefined;
      return first ? first.end(settlement) : settlement;
    };
    const task: Task = {
      timeoutSeconds: state.timeoutSecondsOf(message),
      deadline: Infinity,
      call: () => {
        const handler =
          own?.handler ?? withMiddleware(router!.handlerOf(message)!, options.middleware);
        const context = new HandlerContext(lease, queue, publishFor(this.client, message, queue));
        return inContextOf(message, queue, connection, () => handler(message, context));
      },
      returned: (value) => {
        handlerEnded(job);
        state.noteSuccess(queue);
        const max = value === undefined ? undefined : job.maxResultBytes;
        jobs.finish(job, end({ verb: 'ack' }), max ? entryOf(value, max) : undefined);
      },
      threw: (error) => {
        handlerEnded(job);
        this.#failed(job, error, end(settlementFor(error)));
      },
      timedOut: (error) => {
        const settlement = end(settlementAfter({ error, isTimeout: true }));
        if (!jobs.isOpen(job) || state.isPastGrace) return;
        jobs.finish(job, settlement);
        lease.revoke(error);
      },
    };
    const begun = membership?.begin(message, task);
    if (begun && 'verb' in begun) return jobs.finish(job, begun);
    own = begun;
    jobs.overdue.check(queue, message, connection.logger);
    warnIfUngrouped(receiver.queue, message, this.#warned, connection.logger);
    job.isRunning = true;
    this.runner.run(task, now);
  }

  #failed(job: Job<Data>, error: unknown, settlement: Settlement): void {
    const { jobs, state } = this;
    const { lease, message } = job;
    if (!jobs.isOpen(job)) return;
    const mayReturn = state.isStopping && settlement.verb !== 'reject';
    if (mayReturn && causedByAbort(error, lease.stopping.signal)) return jobs.finish(job);
    const isAbort = lease.revokedBy && causedByAbort(error, lease.signal);
    if (!isAbort && settlement.verb !== 'release') state.notify(error, message);
    // Many libraries answer an abort with an error of their own. So after the grace period, an
    // error that would cause a nack releases the job instead.
    jobs.finish(job, state.isPastGrace && settlement.verb === 'nack' ? undefined : settlement);
  }

  #startFollower(job: Job<Data>): void {
    this.jobs.freeSlots += 1;
    if (this.jobs.freeSlots > 0) this.#start(job);
    else this.jobs.finish(job);
  }
}
