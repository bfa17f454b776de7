import { requireThat } from '../errors.js';
import type { Connection } from '../http/connection.js';
import { after, onAbort } from '../signals.js';
import type { QueueMessage, RunningWorker } from './handler.js';
import { AFTER_GRACE_SECONDS, HeldJobs } from './held-jobs.js';
import { JobStarter } from './job-starter.js';
import type { Membership } from './membership.js';
import { checked, type WorkOptions } from './options.js';
import { pollOne, pollSeveral } from './polling.js';
import type { Publishes } from './publish-for.js';
import { listOf, type WorkQueues } from './queue-list.js';
import { Receiver } from './receiver.js';
import { Router, type Handlers } from './router.js';
import { Runner } from './runner.js';
import { Settler } from './settler.js';
import { WorkerState } from './worker-state.js';
import { limitsOf, type BatchHandler, type BatchOptions } from './batch-handler.js';
import { pollBatches } from './batch-polling.js';
import { BatchStarter } from './batch-starter.js';

/**
 * Starts and stops one call of `Millrace.work` (docs/design/node-client.md). A stopping worker
 * releases the jobs that have not started. It lets an open poll finish, because a cancelled
 * response may contain leases.
 */
export class Worker<Data> {
  readonly #state: WorkerState<Data>;
  readonly #jobs: HeldJobs<Data>;
  /** Aborts open polls once a stopping worker can no longer wait for the leases they may return. */
  readonly #polling = new AbortController();
  readonly #failures: unknown[] = [];
  #hasAnnouncedStop = false;

  constructor(
    connection: Connection,
    options: WorkOptions,
    private readonly client: Publishes,
    membership?: Membership,
  ) {
    this.#state = new WorkerState(connection, options, (error) => this.#fail(error), membership);
    this.#jobs = new HeldJobs(this.#state);
  }

  /** See `Queue.workBatches`. */
  static startBatches(
    connection: Connection,
    client: Publishes,
    queue: WorkQueues,
    handler: BatchHandler<never>,
    options: BatchOptions,
  ): RunningWorker {
    const { maxSize: _, maxWaitSeconds: __, ...ofWork } = options;
    return new Worker(connection, ofWork, client).start(queue, handler, options);
  }

  /**
   * See `Millrace.work`. An invalid argument rejects the returned promise instead of throwing.
   * @param batch given for a handler of batches
   */
  start(queues: WorkQueues, handlers?: unknown, batch?: BatchOptions): RunningWorker {
    const running = this.#run(queues, handlers, batch);
    return Object.assign(running, {
      setConcurrency: (concurrency: number) => this.#jobs.setConcurrency(concurrency),
      close: ({ graceSeconds = Infinity } = {}) => {
        requireThat(graceSeconds >= 0, 'Set graceSeconds to 0 or more.');
        this.#stop();
        const cancelGrace = after(graceSeconds * 1000, () => this.#jobs.endGrace());
        const cancelLimit = after((graceSeconds + AFTER_GRACE_SECONDS) * 1000, () =>
          this.#polling.abort(this.#state.stopReason),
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
  async #run(named: WorkQueues, handlers: unknown, batch?: BatchOptions): Promise<void> {
    const [state, jobs, stopped] = [this.#state, this.#jobs, new AbortController()];
    const { connection, options, membership } = state;
    const limits = batch && limitsOf(batch);
    const { concurrency = 1, signal, weights, followers } = checked(options);
    if (!membership)
      state.router = new Router(
        handlers as Handlers<Data>,
        connection.logger,
        options.unhandledSeconds,
      );
    jobs.setConcurrency(concurrency);
    const queues = listOf(named, weights);
    requireThat(!followers || queues.length === 1, 'Only a worker of one queue takes followers.');
    const isOne = queues.length === 1 && (membership || typeof handlers === 'function');
    requireThat(!limits || isOne, 'A worker of batches takes one queue and one handler.');
    state.receivers = queues.map((queue) => {
      const settler = new Settler(connection, { params: { id: queue.id }, signal: stopped.signal });
      const own = { ...options, membership };
      return new Receiver(connection, settler, queue, own, this.#polling.signal);
    });
    const cancel = onAbort(signal, () => this.#stop());
    const { signal: stopping } = state.stopping;
    // Queues are created only at the start. Creating one again would undo its deletion.
    const creating = queues.flatMap(
      ({ handle }) => handle?.ensure({ signal: stopping, strict: true }) ?? [],
    );
    if (creating.length > 0)
      await Promise.all(creating).catch((error) => error === stopping.reason || this.#fail(error));
    const poll = queues.length > 1 ? pollSeveral : pollOne;
    const runner = membership?.runner ?? new Runner();
    const handler = handlers as BatchHandler<QueueMessage<Data>> | undefined;
    const polling = limits
      ? pollBatches(
          state,
          jobs,
          new BatchStarter(state, jobs, runner, limits.maxSize, handler),
          limits,
        )
      : poll(state, jobs, new JobStarter(state, jobs, runner, this.client));
    await polling.catch(state.fail);
    state.flush();
    await state.until(() => jobs.all.size === 0);
    cancel();
    jobs.alarm.clear();
    runner.rest(!membership);
    stopped.abort();
    if (this.#failures.length > 0) throw this.#failures[0];
  }

  /** Takes no more jobs. Unlike at a stop, the running handlers are not told. */
  retire(): void {
    const state = this.#state;
    state.isStopping = true;
    state.stopping.abort();
    state.flush();
    state.wake();
  }

  #stop(): void {
    if (this.#hasAnnouncedStop) return;
    this.#hasAnnouncedStop = true;
    this.retire();
    this.#jobs.announceStop();
  }

  #fail(error: unknown): void {
    // A poll that the worker itself has aborted is not a failure.
    if (error !== this.#state.stopReason) this.#failures.push(error);
    this.#stop();
  }
}
