import { messageOf, requireThat } from '../errors.js';
import { onAbort, sleep } from '../signals.js';
import type { BatchContext, BatchHandler } from './batch-handler.js';
import { causedByAbort, settlementAfter, settlementFor } from './failure.js';
import type { QueueMessage } from './handler.js';
import type { HeldJobs } from './held-jobs.js';
import { Halving, Isolation, MOST_IN_A_ROW } from './isolation.js';
import type { Job } from './job.js';
import type { BatchCall } from './membership.js';
import type { Runner, Task, CallFailure } from './runner.js';
import type { Settlement } from './settler.js';
import type { WorkerState } from './worker-state.js';
import { endingOf } from './batch-end.js';

const EXTENSION_POLL_MS = 10;

/** The warning for a failed batch. Its error may never come again, so it must be logged now. */
export const halvingText = (count: number, of: string, error: unknown): string =>
  `A batch of ${count} from ${of} has failed, and comes again in halves: ${messageOf(error)}`;

/** Runs leased jobs in batches, and isolates those that make a batch fail. */
export class BatchStarter<Data> {
  readonly isolation: Isolation;
  /** The job that may succeed only after another one has. */
  readonly #followers = new WeakMap<Job<Data>, Job<Data>>();

  /** @param handler undefined for the member of a consumer group, which has its own */
  constructor(
    private readonly state: WorkerState<Data>,
    private readonly jobs: HeldJobs<Data>,
    private readonly runner: Runner,
    private readonly handler: BatchHandler<QueueMessage<Data>> | undefined,
  ) {
    this.isolation = state.membership?.batches?.isolation ?? new Isolation();
  }

  /** Runs the jobs in one slot. Resolves when each has its result. */
  async run(leased: Job<Data>[]): Promise<void> {
    const { membership } = this.state;
    for (const [at, job] of leased.entries())
      if (job.message.follows) this.#followers.set(leased[at - 1]!, job);
    if (!membership) return this.#runInTurn(leased);
    // As on Kafka, a batch has one partition and rising offsets, and a partition one call at a time.
    for (const [partition, own] of Map.groupBy(leased, ({ message }) => message.partition)) {
      const turns = membership.batches!.turnsOf(partition);
      await turns.take();
      try {
        own.sort((one, other) => one.message.offset - other.message.offset);
        for (const job of own) {
          const takenOver = this.jobs.isOpen(job) && membership.takeOver(job.message, job.lease);
          const result = takenOver && (await takenOver);
          if (result) this.#finish(job, result);
          else if (this.jobs.isOpen(job) && membership.batches!.skips(job.message))
            this.#finish(job, { verb: 'ack' });
        }
        await this.#runInTurn(own);
      } finally {
        turns.give();
      }
    }
  }

  async #runInTurn(all: Job<Data>[]): Promise<void> {
    const { state, jobs, isolation } = this;
    const most = state.membership?.batches?.maxSize ?? Infinity;
    // Suspects go last, so that they neither split the others' batch nor hold it up.
    const mayWait = (job: Job<Data>): boolean =>
      isolation.isSuspect(job.message) && !this.#followers.has(job);
    let waiting = [...all.filter((job) => !mayWait(job)), ...all.filter(mayWait)];
    const halving = new Halving(isolation);
    for (let hasCalled = false; waiting.length > 0; hasCalled = true) {
      // A handler that has blocked the event loop has also held up the extensions.
      const awaitExtensions = (now = performance.now()): boolean =>
        waiting.filter(({ lease }) => lease.extendIfDue(now)).length > 0;
      while (awaitExtensions() && !state.isStopping) await sleep(EXTENSION_POLL_MS);
      await new Promise<void>((resolve) =>
        this.runner.whenFree(() => {
          const isOutage = hasCalled && !halving.isSearching && isolation.inARow >= MOST_IN_A_ROW;
          const isOver = state.isStopping || isOutage;
          for (const job of waiting)
            if (isOver || job.lease.isLost || job.lease.revokedBy) this.#finish(job);
          const next = waiting.filter((job) => jobs.isOpen(job)).slice(0, most);
          if (next.length === 0) return resolve();
          const size = halving.sizeOf(next.map(({ message }) => message));
          this.#call(next.slice(0, size), halving, resolve);
        }),
      );
      waiting = waiting.filter((job) => jobs.isOpen(job));
    }
  }

  #call(batch: Job<Data>[], halving: Halving, onEnd: () => void): void {
    const { state, isolation } = this;
    const { lease, receiver } = batch.at(-1)!;
    const [startedAt, aborter] = [isolation.begin(batch[0]!.message), new AbortController()];
    const done: QueueMessage[] = [];
    let unlisten: (() => void) | undefined;
    const settle = (at: number, settlement: Settlement): void => {
      if (settlement.verb === 'ack' && this.jobs.isOpen(batch[at]!)) done.push(batch[at]!.message);
      this.#finish(batch[at]!, settlement);
    };
    const context = {
      queue: receiver.queue.id,
      stopping: lease.stopping.signal,
      get signal() {
        // The leases end together. But a job that is cancelled must not stop the others.
        unlisten ??= onAbort(lease.signal, () => {
          if (lease.isLost || state.isPastGrace) aborter.abort(lease.revokedBy);
        });
        return aborter.signal;
      },
    };
    const end = (failure?: CallFailure): void => {
      unlisten?.();
      for (const job of batch) job.isRunning = false;
      own?.end(failure);
      isolation.succeeded(done, startedAt);
      if (done.length > 0) state.noteSuccess(context.queue);
      const open = batch.filter((job) => this.jobs.isOpen(job));
      const isShared = failure && this.#failed(open, batch, failure, halving);
      halving.ended(done.length, isShared ? open.length : 0);
      if (!isShared) for (const job of open) this.#finish(job);
      onEnd();
    };
    const task: Task = {
      timeoutSeconds: state.timeoutSecondsOf(batch[0]!.message),
      deadline: Infinity,
      call: () => own!.call(),
      ...endingOf(end, (reason) => aborter.abort(reason)),
    };
    const messages = batch.map(({ message }) => message);
    const own = state.membership
      ? state.membership.batches!.begin(messages, task, context, settle)
      : this.#callOf(messages, context, settle);
    if (own === undefined) return end();
    for (const job of batch) job.isRunning = true;
    this.runner.run(task);
  }

  #callOf(
    messages: QueueMessage<Data>[],
    context: Omit<BatchContext, 'fail'>,
    settle: (at: number, settlement: Settlement) => void,
  ): BatchCall {
    const errors = new Map<QueueMessage, unknown>();
    let given: Set<QueueMessage> | undefined;
    const fail = (job: QueueMessage, error: unknown): void => {
      const isGiven = (given ??= new Set(messages)).has(job);
      requireThat(isGiven, 'Pass fail a job of this batch, before the handler ends.');
      errors.set(job, error);
    };
    return {
      call: () => this.handler!(messages.slice(), Object.assign(context, { fail })),
      end: (failure) => {
        given = new Set();
        for (const [at, message] of messages.entries()) {
          if (!errors.has(message)) {
            if (!failure) settle(at, { verb: 'ack' });
            continue;
          }
          const settlement = settlementFor(errors.get(message));
          if (settlement.verb !== 'release') this.state.notify(errors.get(message), message);
          settle(at, settlement);
        }
      },
    };
  }

  /** Deals with a call's error. @returns whether its open jobs come again in halves */
  #failed(open: Job<Data>[], batch: Job<Data>[], failure: CallFailure, halving: Halving): boolean {
    const { state } = this;
    const { error } = failure;
    const [size, { lease, message, receiver }] = [batch.length, open.at(-1) ?? batch.at(-1)!];
    const settlement = settlementAfter(failure);
    const isStop = state.isPastGrace || causedByAbort(error, lease.stopping.signal);
    if (isStop && !(size === 1 && settlement.verb === 'reject')) return false;
    // A snooze blames no job, so it holds for all.
    if (size > 1 && open.length > 0 && settlement.verb !== 'release') {
      if (!halving.isSearching)
        state.connection.logger.warn(halvingText(size, `the queue "${receiver.queue.id}"`, error));
      return true;
    }
    if (settlement.verb !== 'release') state.notify(error, message);
    const isAlone = size === 1 && open.length === 1;
    const result = isAlone
      ? this.isolation.failedAlone(message, settlement, message.attempts > 1)
      : settlement;
    for (const job of open) this.#finish(job, result);
    return false;
  }

  /** Ends a job, by default with a release. Unless it has succeeded, its followers go back too. */
  #finish(job: Job<Data>, settlement: Settlement = { verb: 'release' }): void {
    if (!this.jobs.isOpen(job)) return;
    if (settlement.verb !== 'ack' || job.lease.isLost)
      for (let next = this.#followers.get(job); next; next = this.#followers.get(next))
        this.jobs.finish(next);
    this.jobs.finish(job, { ...settlement });
  }
}
