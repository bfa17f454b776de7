import { Connection, type ConnectionOptions } from './connection.js';
import type { ReadOptions } from './control.js';
import type {
  AnyEvents,
  Expected,
  HandlersOf,
  MessageOf,
  NewEventOf,
  QueueMessageOf,
  StoredMessageOf,
} from './event-map.js';
import type { Published } from './events.js';
import {
  addressOf,
  followJob,
  JOB,
  type FollowOptions,
  type JobRef,
  type JobState,
  type JobPage,
  type ListedJob,
  type ListJobsOptions,
} from './jobs.js';
import { managementOf, type Management } from './management.js';
import type { components } from './openapi.generated.js';
import { known } from './options.js';
import { QUEUE } from './paths.js';
import {
  Publisher,
  type PublishOptions,
  type Scheduled,
  type ScheduleOptions,
} from './publisher.js';
import {
  request,
  type Method,
  type PathOf,
  type RequestOptions,
  type ResponseOf,
} from './request.js';
import { routesOf } from './routes.js';
import { handleEach, subscribe, type StreamHandler } from './subscribe.js';
import { tail, tailBytes, tailLines, type TailOptions } from './tail.js';
import {
  timeline,
  waitForTimeline,
  type Timeline,
  type TimelineOptions,
  type TimelineRef,
  type TimelineWaitOptions,
} from './timeline.js';
import { waitFor, type Finished, type StoredAt, type WaitOptions } from './wait-for.js';
import { waitUntilEmpty } from './wait-until-empty.js';
import { watch, type WatchOptions } from './watch.js';
import { DEFINITION } from './work/ensure-queue.js';
import type { RunningWorker, WorkContext, WorkHandler, WorkOptions } from './work/handler.js';
import type { WorkQueues } from './work/queue-list.js';
import { Worker } from './work/worker.js';

/** Settings of a client. */
export interface MillraceOptions extends ConnectionOptions {
  /** The memory for events that wait to be published. Default: 64 MiB. */
  readonly maxPendingBytes?: number;
}

const PORTAL_LINKS = '/v1/tenants/{id}/portal-links';

/** See `Millrace.portalLink`. */
export type PortalLinkOptions = components['schemas']['PortalLinkBody'] & {
  readonly signal?: AbortSignal;
};

const PUBLISH = ['signal', 'idempotencyKey'] as const;
const WORK = [
  'concurrency',
  'leaseSeconds',
  'timeoutSeconds',
  'signal',
  'onError',
  'onStall',
  'workerName',
  'prefetch',
  'unhandledSeconds',
] as const;
const READ = ['signal', 'onGap'] as const;
const TAIL = [
  ...READ,
  'from',
  'to',
  'filter',
  'key',
  'keyBase64',
  'partition',
  'raw',
  'onRange',
] as const;

/**
 * A client of one Millrace. Create one and share it; it needs no closing.
 * @typeParam Events maps event types to payloads. Only the compiler checks it.
 */
export class Millrace<Events = AnyEvents> {
  /** Topics and their schemas. */
  declare readonly topics: Management['topics'];
  /** Streams, queues, webhooks and batches. */
  declare readonly subscriptions: Management['subscriptions'];
  /** Schedules, which publish an event again and again. */
  declare readonly schedules: Management['schedules'];
  /** The events that `schedule` has stored for later, by topic and id. */
  declare readonly scheduledEvents: Management['scheduledEvents'];
  /** Your customers. */
  declare readonly tenants: Management['tenants'];
  /** API keys. */
  declare readonly keys: Management['keys'];
  private readonly connection: Connection;
  private readonly publisher: Publisher;

  /** @throws MillraceError CLIENT.ARGUMENT_INVALID */
  constructor(options: MillraceOptions = {}) {
    known(options, 'url', 'apiKey', 'onRetry', 'logger', 'fetch', 'correlation', 'maxPendingBytes');
    this.connection = new Connection(options);
    this.publisher = new Publisher(this.connection, options.maxPendingBytes);
    Object.assign(this, managementOf(this.connection));
  }

  /**
   * Calls any route and returns the response's body. It retries GET, PUT and DELETE.
   * @throws MillraceError, or the signal's reason
   */
  request<M extends Method, P extends PathOf<M>>(
    method: M,
    path: P,
    options: RequestOptions<M, P> = {},
  ): Promise<ResponseOf<M, P>> {
    known(options, 'params', 'query', 'body', 'headers', 'signal', 'retry', 'timeoutMs');
    return request<M, P>(this.connection, method, path, options);
  }

  /**
   * Creates a link to a tenant's portal. It works once, so create one for each view of your page.
   * @throws MillraceError, or the signal's reason
   */
  portalLink(
    tenant: string,
    { signal, ...body }: PortalLinkOptions = {},
  ): Promise<components['schemas']['PortalLinkView']> {
    return this.request('POST', PORTAL_LINKS, { params: { id: tenant }, body, signal });
  }

  /**
   * Resolves when the event is stored. It retries with the same id until Millrace accepts or
   * rejects the event, or the signal aborts. Calls that come together share a request.
   * @throws PublishError
   */
  publish(
    topic: string,
    event: NewEventOf<Events>,
    options: PublishOptions = {},
  ): Promise<Published> {
    return this.publisher.publish(topic, event, known(options, ...PUBLISH));
  }

  /**
   * Resolves when the subscriptions have finished a published or scheduled event, with or without
   * success: check `handled`. Calls that wait together share requests.
   * It waits through restarts of Millrace. The key needs the scope `publish`, and
   * `consume` to read a result or an error's text.
   * @returns also the `result` of a queue with `resultSeconds`, or the last `error`
   * @throws MillraceError CLIENT.WAIT_TIMEOUT or SUBSCRIPTIONS.NOT_FOUND, or the signal's reason
   */
  waitFor<Result = unknown>(
    published: StoredAt,
    options: WaitOptions = {},
  ): Promise<Finished<Result>> {
    known(options, 'subscriptions', 'timeoutSeconds', 'signal');
    return waitFor(this.connection, published, options);
  }

  /**
   * Resolves when Millrace has stored the event for later. It retries like `publish`, and a retry
   * schedules nothing twice. Calls that come together share a request. To use an id again, pass
   * `replace`. Without it, a repeat schedules nothing, and its result has `duplicate`.
   * @throws PublishError
   */
  schedule(topic: string, event: NewEventOf<Events>, options: ScheduleOptions): Promise<Scheduled> {
    known(options, ...PUBLISH, 'publishAt', 'delaySeconds', 'replace');
    return this.publisher.schedule(topic, event, options);
  }

  /**
   * Handles a queue's messages until the signal aborts. It extends a lease while the handler runs,
   * acknowledges the message when the handler returns, and returns it with the error's text when
   * the handler throws or takes too long. With `topic`, it first creates the queue and the topic if
   * they are missing.
   * @param queues a queue's id, or a list of queues that share `concurrency`, the most urgent first
   * @param handler one for all messages, or an object with one for each event type
   * @throws MillraceError that a retry cannot cure
   */
  work<Type extends Expected<Events> = Expected<Events>>(
    queues: WorkQueues,
    handler:
      | ((message: QueueMessageOf<Events, Type>, lease: WorkContext<Events>) => unknown)
      | HandlersOf<Events>,
    options: WorkOptions = {},
  ): RunningWorker {
    known(options, ...WORK, ...DEFINITION);
    const worker = new Worker(this.connection, queues, options, this);
    const setConcurrency = (concurrency: number) => worker.setConcurrency(concurrency);
    return Object.assign(worker.run(handler as WorkHandler), { setConcurrency });
  }

  /**
   * Resolves when the queues have no waiting, running, retrying or delayed job. Dead letters do not
   * count, nor do scheduled events before their time. Only the signal limits the wait.
   * @throws MillraceError that a retry cannot cure, or the signal's reason
   */
  waitUntilEmpty(
    queues: string | readonly string[],
    options: Pick<WaitOptions, 'signal'> = {},
  ): Promise<void> {
    return waitUntilEmpty(this.connection, [queues].flat(), known(options, 'signal').signal);
  }

  /**
   * Returns an event's chain, across topics, with each delivery. An unknown id gives no events.
   * The key needs the scopes `manage` and `consume`.
   * @throws MillraceError, or the signal's reason
   */
  timeline(of: TimelineRef, options: TimelineOptions = {}): Promise<Timeline> {
    return timeline(this.connection, of, options);
  }

  /**
   * Resolves when a timeline has ended, with or without success: check `totals.dead`. Millrace
   * cannot see the rows of your outbox, so with an outbox, name the last event in `until`.
   * @throws MillraceError CLIENT.WAIT_TIMEOUT, or the signal's reason
   */
  waitForTimeline(of: TimelineRef, options: TimelineWaitOptions = {}): Promise<Timeline> {
    return waitForTimeline(this.connection, of, options);
  }

  /**
   * Returns a job's state in a queue, with its progress, and its result or last error.
   * @throws MillraceError JOBS.NOT_FOUND, or the signal's reason
   */
  job(queue: string, job: JobRef, options: Pick<FollowOptions, 'signal'> = {}): Promise<JobState> {
    return this.request('GET', JOB, {
      ...addressOf(queue, job),
      ...known(options, 'signal'),
    }) as Promise<JobState>;
  }

  /**
   * Yields a job's state now and after changes, until it is finished or the signal aborts.
   * @throws MillraceError that a retry cannot cure
   */
  followJob(
    queue: string,
    job: JobRef,
    options: FollowOptions = {},
  ): AsyncGenerator<JobState, void> {
    return followJob(this.connection, addressOf(queue, job), known(options, 'token', 'signal'));
  }

  /**
   * Yields the jobs in one state, queue by queue, without leasing them. It fetches pages as you read.
   * @throws MillraceError, or the signal's reason
   */
  async *listJobs<Data = unknown>(
    queues: string | readonly string[],
    options: Omit<ListJobsOptions, 'cursor' | 'limit'> = {},
  ): AsyncGenerator<ListedJob & { queue: string; data?: Data }, void> {
    known(options, 'state', 'type', 'tenant', 'key', 'signal');
    const list = routesOf(this.connection).list(`${QUEUE}/jobs`);
    for (const queue of [queues].flat())
      for await (const job of list(queue, options)) yield { ...job, queue } as never;
  }

  /**
   * Returns one page of `listJobs`, with a cursor. It searches until it has found a job,
   * so only the last page can be empty.
   * @throws MillraceError, or the signal's reason
   */
  async jobPage(queue: string, { signal, ...query }: ListJobsOptions = {}): Promise<JobPage> {
    for (;;) {
      const call = { params: { id: queue }, query, signal };
      const page = await this.request('GET', `${QUEUE}/jobs`, call);
      if (page.data.length > 0 || !page.nextCursor) return page;
      query.cursor = page.nextCursor;
    }
  }

  /**
   * Cancels a job for good. `cancelling`: it is running, and its handler's signal aborts in seconds.
   * @throws MillraceError JOBS.FINISHED, JOBS.NOT_FOUND, or the signal's reason
   */
  cancelJob(
    queue: string,
    job: JobRef,
    options: Pick<FollowOptions, 'signal'> = {},
  ): Promise<JobState> {
    const call = { ...addressOf(queue, job), ...known(options, 'signal'), retry: true };
    return this.request('POST', `${JOB}/cancel`, call);
  }

  /**
   * Creates a token for `followJob` in a browser. It shows only this job's state, progress and
   * result, by default for 300 s.
   * @throws MillraceError JOBS.NOT_FOUND, or the signal's reason
   */
  async jobToken(
    queue: string,
    job: JobRef,
    { signal, ...body }: Readonly<{ expiresInSeconds?: number; signal?: AbortSignal }> = {},
  ): Promise<string> {
    const options = { ...addressOf(queue, job), body, signal, retry: true };
    return (await this.request('POST', `${JOB}/tokens`, options)).token;
  }

  /**
   * Reads a stream subscription through restarts and outages. An event counts as handled when the
   * loop asks for the next one. After `break` or an error, the event in hand is delivered again.
   * @throws MillraceError that a retry cannot cure
   */
  subscribe<Type extends Expected<Events> = Expected<Events>>(
    id: string,
    options?: ReadOptions,
  ): AsyncGenerator<MessageOf<Events, Type>, void>;
  /**
   * Like the loop, but the handler continues each event's trace and chain.
   * Resolves when the signal aborts.
   * @throws the handler's error, whose event is delivered again; MillraceError like the loop
   */
  subscribe<Type extends Expected<Events> = Expected<Events>>(
    id: string,
    handler: (message: MessageOf<Events, Type>) => unknown,
    options?: ReadOptions,
  ): Promise<void>;
  subscribe(
    id: string,
    second: ReadOptions | ((message: never) => unknown) = {},
    options: ReadOptions = {},
  ): AsyncGenerator<unknown, void> | Promise<void> {
    if (typeof second === 'function')
      return handleEach(this.connection, id, second as StreamHandler, known(options, ...READ));
    return subscribe(this.connection, id, known(second, ...READ));
  }

  /**
   * Reads a topic without a subscription, up to `to` or following it. It resumes after restarts and
   * outages without repeating an event, but stores no position.
   * @throws MillraceError that a retry cannot cure
   */
  tail<Type extends Expected<Events> = Expected<Events>>(
    topic: string,
    options: TailOptions = {},
  ): AsyncGenerator<StoredMessageOf<Events, Type>, void> {
    return tail(this.connection, topic, known(options, ...TAIL)) as AsyncGenerator<never, void>;
  }

  /** Like `tail`, but yields batches of unparsed JSON lines, so long numbers keep their digits. */
  tailLines(topic: string, options: TailOptions = {}): AsyncGenerator<string[], void> {
    return tailLines(this.connection, topic, known(options, ...TAIL));
  }

  /** Like `tailLines`, but yields the lines as NDJSON in UTF-8, to pass them on without decoding. */
  tailBytes(topic: string, options: TailOptions = {}): AsyncGenerator<Uint8Array, void> {
    return tailBytes(this.connection, topic, known(options, ...TAIL));
  }

  /**
   * Reads a stream with read tokens, for browsers. Each watcher gets every event and commits nothing.
   * @throws MillraceError that a retry cannot cure
   */
  watch<Type extends Expected<Events> = Expected<Events>>(
    id: string,
    options: WatchOptions,
  ): AsyncGenerator<MessageOf<Events, Type>, void> {
    return watch(this.connection, id, known(options, ...READ, 'token', 'from')) as AsyncGenerator<
      never,
      void
    >;
  }
}
