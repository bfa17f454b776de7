import { messageOf, MillraceError, requireThat } from '../errors.js';
import type { AnyEvents } from '../events/event-map.js';
import type { Priority } from '../events/job-options.js';
import type { Connection } from '../http/connection.js';
import { addressOf, Handle, type CallOptions, type Operation, type Ref } from '../http/handle.js';
import { QUEUE } from '../http/paths.js';
import type { ResponseOf } from '../http/request.js';
import { known } from '../options.js';
import type { Publisher, PublishOptions } from '../publish/publisher.js';
import type { WaitOptions } from '../waits/wait-for.js';
import type { RunningWorker, WorkContext } from '../work/handler.js';
import type { WorkOptions } from '../work/options.js';
import type { HandlersOf, QueueMessageOf } from '../work/typed-handlers.js';
import { Worker } from '../work/worker.js';
import { conflict, ensureQueue, requireFit, ID_TAKEN, type QueueSettings } from './ensure-queue.js';
import { followJob, JOB, type FollowOptions } from './follow-job.js';
import { endOf, valueOf, type FinishedJob } from './job-result.js';
import { eventOfJob, type Job, type JobOptions, type JobType } from './job.js';
import { shared } from './shared.js';
import type { BatchHandler, BatchOptions } from '../work/batch-handler.js';

/** A job that Millrace has stored. */
export interface AddedJob {
  /** Its message id. */
  readonly id: string;
  /** An earlier request has added it: a call with the same `idempotencyKey`, or an attempt of this one. */
  readonly duplicate?: true;
}

type Found = Readonly<{ topic?: string; tenant?: string | null; priorities?: boolean }>;
type Filter = Readonly<{ tenant?: string; key?: string; priority?: Priority }>;

/** Selects the jobs that `purge` cancels. */
export interface PurgeOptions extends CallOptions {
  readonly states: readonly ('waiting' | 'delayed' | 'retrying')[];
  readonly type?: string;
  /** Only counts them. */
  readonly dryRun?: boolean;
}

const PURGE = `${QUEUE}/jobs/purge` as const;
type PurgeStep = ResponseOf<'POST', typeof PURGE>;

const ENSURE_AGAIN_MS = 2_000;
/** `result` needs no search for up to this many of the newest jobs. */
const REMEMBERED_JOBS = 20_000;
/** By topic and message id. All handles share it, so that its size does not grow with their number. */
const recentJobs = new Map<string, Ref>();

/** A producer that cannot create the queue, or not see it, may still publish to its topic. */
function unlessForbidden(error: MillraceError): Found {
  const codes = [ID_TAKEN, 'SUBSCRIPTIONS.RESUME_UNKNOWN'];
  if (error?.status === 403 || codes.includes(error?.code)) return {};
  throw error;
}

/**
 * One queue: add jobs, work on them, and see what became of them. See `Millrace.queue`.
 * @typeParam Jobs maps job types to their data. Only the compiler checks it.
 */
export class Queue<Jobs = AnyEvents> extends Handle<Job<Jobs>, Filter> {
  /** The topic to which `add` publishes. */
  readonly topic: string;
  readonly #connection: Connection;
  readonly #publisher: Publisher;
  readonly #ensure = shared((signal) =>
    ensureQueue(this.#connection, this.id, this.settings, signal),
  );
  /** What the first `add` has learnt about the queue. It counts until the topic is deleted. */
  #found?: Found;

  constructor(
    connection: Connection,
    publisher: Publisher,
    id: string,
    readonly settings: QueueSettings,
  ) {
    super(connection, id, `${QUEUE}/jobs`);
    this.topic = settings.topic ?? id;
    this.#connection = connection;
    this.#publisher = publisher;
  }

  /**
   * Resolves when the job is stored. It is a `publish`, so it retries through an outage, and calls
   * that come together share a request. With only the scope `publish`, the topic must exist.
   * @throws PublishError
   */
  async add<Type extends JobType<Jobs>>(
    type: Type,
    data: Jobs[Type],
    { signal, idempotencyKey, ...options }: JobOptions & PublishOptions = {},
  ): Promise<AddedJob> {
    const event = eventOfJob(this.settings, type, data, options);
    const call = { signal, idempotencyKey };
    const wasFound = this.#found !== undefined;
    const published = await this.#publisher.publish(this.topic, event, call, async (isMissing) => {
      if (isMissing) this.#found = undefined;
      const found = (this.#found ??= await this.#ensure(signal).catch(unlessForbidden));
      const { topic, tenant, priorities } = found;
      // The queue would never get this job.
      if (topic && topic !== this.topic) throw conflict(this.id, `topic "${topic}"`);
      if (tenant && tenant !== event.tenant) throw conflict(this.id, `tenant "${tenant}"`);
      if (priorities === false && event.priority) {
        // The setting may be changed at any time, so the next job asks again.
        this.#found = undefined;
        throw conflict(this.id, '`priorities: false`');
      }
    });
    const { messageId: id, duplicate, partition, offset } = published;
    if (wasFound && offset === 0) await this.#ensureAgain();
    if (recentJobs.size === REMEMBERED_JOBS) recentJobs.clear();
    // Your own id may get a newer duplicate, which only a search finds.
    if (!options.id) recentJobs.set(`${this.topic} ${id}`, { id, partition, offset });
    return { id, duplicate };
  }

  /**
   * Runs jobs until the worker is closed. A job is completed when its handler returns, and is
   * retried when the handler throws.
   * @param handler one for all jobs, or an object with one for each type
   * @returns a promise that rejects with an error that a retry cannot cure
   */
  work(
    handler:
      | ((job: QueueMessageOf<Jobs>, context: WorkContext) => unknown)
      | HandlersOf<Jobs, AnyEvents>,
    options: Omit<WorkOptions, 'weights'> = {},
  ): RunningWorker {
    return new Worker(this.#connection, options, this.#publisher).start(this, handler);
  }

  /**
   * Like `work`, but the handler gets many jobs at once, such as for a bulk insert. They are completed
   * when it returns. When it throws, they come again in halves, and only the bad job is retried.
   */
  workBatches(
    handler: BatchHandler<QueueMessageOf<Jobs>>,
    options: BatchOptions = {},
  ): RunningWorker {
    return Worker.startBatches(this.#connection, this.#publisher, this, handler, options);
  }

  /**
   * Waits for the job's end, through its retries, and returns its handler's value. If a job with a
   * `uniqueKey` is superseded, it returns the value of the job that ran instead. A debounced job
   * without one ends as `skipped` if superseded, so it throws. By default it waits without a limit.
   * @throws MillraceError CLIENT.JOB_FAILED with the job's error, if it ends in another state than
   *   `completed`; CLIENT.VALUE_DROPPED if it has succeeded, but its value is not kept;
   *   JOBS.NOT_FOUND; CLIENT.WAIT_TIMEOUT
   */
  async result<Result = unknown>(
    ref: Ref,
    options: Omit<WaitOptions, 'subscriptions'> = {},
  ): Promise<Result> {
    return valueOf(await endOf(this.#connection, this.id, this.#locate(ref), options)) as Result;
  }

  /**
   * Like `result`, but it says how the job has ended instead of returning its value. So it works for
   * values of any size, and does not throw for a job that has failed: check `state`.
   * @throws MillraceError JOBS.NOT_FOUND, CLIENT.WAIT_TIMEOUT
   */
  async waitFor(ref: Ref, options: Omit<WaitOptions, 'subscriptions'> = {}): Promise<FinishedJob> {
    const { state, reason, error } = await endOf(
      this.#connection,
      this.id,
      this.#locate(ref),
      options,
      true,
    );
    return { id: addressOf(ref).item, state, reason, error };
  }

  /**
   * Cancels a job for good, and returns it. A running one has the reason `cancelling` until its
   * handler has ended, whose signal aborts within seconds. For a merged unique job, it cancels and
   * returns the job that has replaced it.
   * @throws MillraceError JOBS.FINISHED or JOBS.NOT_FOUND
   */
  async cancel(ref: Ref, options?: CallOptions): Promise<Job<Jobs>> {
    return this.call('POST', `${JOB}/cancel`, options, { ...addressOf(ref), retry: true });
  }

  /**
   * Makes a waiting job a dead letter, and returns it. Without a `reason`, it keeps its last error.
   * @throws MillraceError JOBS.RUNNING, JOBS.UNREAD, JOBS.FINISHED or JOBS.NOT_FOUND
   */
  async reject(
    ref: Ref,
    { signal, ...body }: CallOptions & { readonly reason?: string } = {},
  ): Promise<Job<Jobs>> {
    return this.call('POST', `${JOB}/reject`, { signal }, { ...addressOf(ref), body, retry: true });
  }

  /** Yields the job now and after each change, until it has ended or the signal aborts. */
  follow(ref: Ref, options: FollowOptions = {}): AsyncGenerator<Job<Jobs>, void> {
    return followJob(this.#connection, this.id, ref, options);
  }

  /**
   * Creates a token for `follow` in a browser. It shows only this job's state, progress and
   * result, by default for 300 s.
   */
  async token(
    ref: Ref,
    { signal, ...body }: CallOptions & { readonly expiresInSeconds?: number } = {},
  ): Promise<string> {
    const call = { ...addressOf(ref), body, retry: true } as const;
    return (await this.call<{ token: string }>('POST', `${JOB}/tokens`, { signal }, call)).token;
  }

  /**
   * Cancels the jobs in some states, and returns their number. It leaves out jobs that are added
   * after this call, and those that a worker gets meanwhile.
   */
  purge(options: PurgeOptions): Promise<{ count: number }>;
  /** Drops all unfinished jobs, the running ones too. */
  purge(options?: CallOptions): Promise<Operation>;
  async purge(options: CallOptions | PurgeOptions = {}): Promise<Operation | { count: number }> {
    if (!('states' in options)) {
      requireThat(!('dryRun' in options || 'type' in options), 'Name the `states` to purge.');
      return this.call('POST', `${QUEUE}/purge`, options);
    }
    const { signal, ...which } = known(options, 'states', 'type', 'dryRun', 'signal');
    let count = 0;
    for (let cursor: string | undefined; ;) {
      const call = { body: { ...which, cursor }, retry: true } as const;
      const step = await this.call<PurgeStep>('POST', PURGE, { signal }, call);
      count += step.count;
      if (step.nextCursor === null) return { count };
      cursor = step.nextCursor;
    }
  }

  /**
   * Creates the queue and its topic now if they are missing, and rejects if the key may not. `add`
   * and `work` do that too. With `strict`, it also rejects if the queue has never had the
   * `ordering`, `filter` or `transform` of these settings, as `work` does.
   */
  async ensure(options: CallOptions & { readonly strict?: boolean } = {}): Promise<void> {
    const found = await this.#ensure(known(options, 'signal', 'strict').signal);
    if (options.strict) requireFit(found);
  }

  /** Adds the position of a job that this process has added lately. */
  #locate(ref: Ref): Ref {
    const { item, query } = addressOf(ref);
    return (query.offset === undefined && recentJobs.get(`${this.topic} ${item}`)) || ref;
  }

  /**
   * `millrace dev` creates a deleted topic again by itself, so only a first offset shows that the
   * queue may be gone too. The job is stored by then, so its `add` must neither fail nor wait long.
   */
  async #ensureAgain(): Promise<void> {
    await this.#ensure(AbortSignal.timeout(ENSURE_AGAIN_MS))
      .catch(unlessForbidden)
      .catch((error: unknown) =>
        this.#connection.logger.warn(`Cannot check the queue ${this.id}: ${messageOf(error)}`),
      );
  }
}
