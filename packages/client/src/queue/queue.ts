import type { Connection } from '../connection.js';
import { MillraceError } from '../errors.js';
import type { AnyEvents, HandlersOf, QueueMessageOf } from '../event-map.js';
import type { Published } from '../events.js';
import { addressOf, Handle, type CallOptions, type Operation, type Ref } from '../handle.js';
import { known } from '../options.js';
import { QUEUE } from '../paths.js';
import type { Publisher, PublishOptions } from '../publisher.js';
import { waitFor, type WaitOptions } from '../wait-for.js';
import type { RunningWorker, WorkContext } from '../work/handler.js';
import type { WorkOptions } from '../work/options.js';
import { valueDropped } from '../work/result.js';
import { Worker } from '../work/worker.js';
import { conflict, ensureQueue, ID_TAKEN, type QueueSettings } from './ensure-queue.js';
import { followJob, JOB, type FollowOptions } from './follow-job.js';
import { eventOfJob, hasEnded, type Job, type JobOptions, type JobType } from './job.js';
import { once } from './once.js';

/** A job that Millrace has stored. */
export interface AddedJob {
  /** Its message id. */
  readonly id: string;
  /** An earlier call with the same `idempotencyKey` has added it. */
  readonly duplicate?: true;
}

type Filter = Readonly<{ tenant?: string; key?: string }>;

/** `result` needs no search for at least this many of the newest jobs. */
const REMEMBERED_JOBS = 5_000;

/**
 * One queue: add jobs, work on them, and see what became of them. See `Millrace.queue`.
 * @typeParam Jobs maps job types to their data. Only the compiler checks it.
 */
export class Queue<Jobs = AnyEvents> extends Handle<Job<Jobs>, Filter> {
  /** The topic to which `add` publishes. */
  readonly topic: string;
  readonly #connection: Connection;
  readonly #publisher: Publisher;
  #added = [new Map<string, Published>()];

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
    const published = await this.#publisher.publish(this.topic, event, call, this.#requireTopic);
    const { messageId: id, duplicate } = published;
    // Your own id may get a newer duplicate, which only a search finds.
    if (!options.id && this.#added[0]!.set(id, published).size === REMEMBERED_JOBS)
      this.#added = [new Map(), this.#added[0]!];
    return { id, ...(duplicate && { duplicate }) };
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
   * Waits for the job's end, through its retries, and returns its handler's value. For a job that
   * a newer one has superseded, it returns that one's. By default it waits without a limit.
   * @throws MillraceError CLIENT.JOB_FAILED with the job's error, if it ends in another state than
   *   `completed`; CLIENT.VALUE_DROPPED if it has succeeded, but its value is not kept;
   *   JOBS.NOT_FOUND; CLIENT.WAIT_TIMEOUT
   */
  async result<Result = unknown>(
    ref: Ref,
    options: Omit<WaitOptions, 'subscriptions'> = {},
  ): Promise<Result> {
    const { timeoutSeconds = Infinity, signal } = known(options, 'timeoutSeconds', 'signal');
    const { item } = addressOf(ref);
    const added = this.#added[0]!.get(item) ?? this.#added[1]?.get(item);
    const job = added ? undefined : await this.find(ref, { signal });
    const wait = { subscriptions: [this.id], timeoutSeconds, signal };
    const { state, reason, error, result, resultKept, resultError } =
      job && hasEnded(job) && job.reason !== 'superseded'
        ? job
        : (await waitFor(this.#connection, added ?? { ...job!, messageId: job!.id }, wait))
            .outcomes[0]!;
    if (state !== 'completed') {
      const why = state === 'dead' && error?.message;
      const message = why || `The job is ${state}${reason ? ` (${reason})` : ''}.`;
      throw new MillraceError('CLIENT.JOB_FAILED', message, { problem: { state, reason, error } });
    }
    if (resultKept) return result as Result;
    throw valueDropped(
      resultError ?? 'The job is completed, but its result is not kept. See resultSeconds.',
    );
  }

  /**
   * Cancels a job for good, and returns it. A running one has the reason `cancelling` until its
   * handler has ended, whose signal aborts within seconds.
   * @throws MillraceError JOBS.FINISHED or JOBS.NOT_FOUND
   */
  async cancel(ref: Ref, options?: CallOptions): Promise<Job<Jobs>> {
    return this.call('POST', `${JOB}/cancel`, options, { ...addressOf(ref), retry: true });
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

  /** Drops all unfinished jobs, the running ones too. */
  purge(options?: CallOptions): Promise<Operation> {
    return this.call('POST', `${QUEUE}/purge`, options);
  }

  /**
   * Creates the queue and its topic now if they are missing, and rejects if the key may not. You
   * need it only before you `publish` or `schedule` to the topic yourself.
   */
  async ensure(options: CallOptions = {}): Promise<void> {
    await ensureQueue(this.#connection, this.id, this.settings, known(options, 'signal').signal);
  }

  /** A key that may not create the queue, or not see it, may still have the right for its call. */
  protected override readonly prepare = once((signal) =>
    ensureQueue(this.#connection, this.id, this.settings, signal).catch((error: MillraceError) => {
      if (error.status === 403 || error.code === ID_TAKEN) return this.topic;
      throw error;
    }),
  );

  /** A job in another topic would never run. */
  readonly #requireTopic = async (signal?: AbortSignal): Promise<void> => {
    const topic = await this.prepare(signal);
    if (topic !== this.topic) throw conflict(this.id, `topic "${topic}". Set topic to that`);
  };
}
