import { Nightly, type NightlySettings } from './batch-jobs/nightly.js';
import {
  runBatchJob,
  type BatchJobDefinition,
  type BatchJobOptions,
} from './batch-jobs/run-batch-job.js';
import type { PageHandler } from './batch-jobs/slice-worker.js';
import type {
  AnyEvents,
  Expected,
  MessageOf,
  NewEventOf,
  StoredMessageOf,
} from './events/event-map.js';
import type { Published } from './events/events.js';
import { Connection, type ConnectionOptions } from './http/connection.js';
import {
  request,
  type Method,
  type PathOf,
  type RequestOptions,
  type ResponseOf,
} from './http/request.js';
import { stringify } from './json.js';
import { managementOf, type Management } from './management/management.js';
import { Webhook } from './management/webhook.js';
import type { components } from './openapi.generated.js';
import { known } from './options.js';
import {
  Publisher,
  type PublishOptions,
  type Scheduled,
  type ScheduleOptions,
} from './publish/publisher.js';
import type { QueueSettings } from './queue/ensure-queue.js';
import { Queue } from './queue/queue.js';
import type { ReadOptions } from './streams/control.js';
import { handleEach, subscribe, type StreamHandler } from './streams/subscribe.js';
import { tail, tailBytes, type TailOptions } from './streams/tail.js';
import { watch, type WatchOptions } from './streams/watch.js';
import {
  timeline,
  waitForTimeline,
  type Timeline,
  type TimelineOptions,
  type TimelineRef,
  type TimelineWaitOptions,
} from './waits/timeline.js';
import { waitFor, type Finished, type StoredAt, type WaitOptions } from './waits/wait-for.js';
import { waitUntilEmpty } from './waits/wait-until-empty.js';
import type { RunningWorker, WorkContext } from './work/handler.js';
import type { WorkOptions } from './work/options.js';
import type { WorkQueues } from './work/queue-list.js';
import type { HandlersOf, QueueMessageOf } from './work/typed-handlers.js';
import { Worker } from './work/worker.js';
import type { BatchHandler, BatchOptions } from './work/batch-handler.js';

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
  /** Work on a fixed range of a topic. See `runBatchJob`. */
  declare readonly batchJobs: Management['batchJobs'];
  /** Your customers. */
  declare readonly tenants: Management['tenants'];
  /** API keys. */
  declare readonly keys: Management['keys'];
  private readonly connection: Connection;
  private readonly publisher: Publisher;
  private readonly queues = new Map<string, unknown>();

  /** @throws MillraceError CLIENT.ARGUMENT_INVALID */
  constructor(options: MillraceOptions = {}) {
    known(options, 'url', 'apiKey', 'onRetry', 'logger', 'fetch', 'correlation', 'maxPendingBytes');
    this.connection = new Connection(options);
    this.publisher = new Publisher(this.connection, options.maxPendingBytes);
    Object.assign(this, managementOf(this.connection));
  }

  /**
   * Returns the handle of a queue. Its `add` and `work` create the queue and its topic if they are
   * missing and the key may do so. The same name and settings give the same handle.
   * @typeParam Jobs maps job types to their data
   */
  queue<Jobs = Events>(name: string, settings: QueueSettings = {}): Queue<Jobs> {
    const key = stringify([name, settings]);
    if (!this.queues.has(key))
      this.queues.set(key, new Queue(this.connection, this.publisher, name, settings));
    return this.queues.get(key) as Queue<Jobs>;
  }

  /** Returns the handle of a webhook, which `subscriptions.create` or `put` has created. */
  webhook(id: string): Webhook {
    return new Webhook(this.connection, id);
  }

  /**
   * Calls any route and returns the response's body. It retries GET, PUT and DELETE.
   * @throws MillraceError, or the signal's reason
   */
  async request<M extends Method, P extends PathOf<M>>(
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
  async portalLink(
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
    return this.publisher.publish(topic, event, options);
  }

  /**
   * Resolves when the subscriptions have finished a published or scheduled event, with or without
   * success: check `handled`. Calls that wait together share requests.
   * It waits through restarts of Millrace. The key needs the scope `publish`, and
   * `consume` to read a result or an error's text.
   * @returns also the `result` of a queue with `resultSeconds`, or the last `error`
   * @throws MillraceError CLIENT.WAIT_TIMEOUT or SUBSCRIPTIONS.NOT_FOUND, or the signal's reason
   */
  async waitFor<Result = unknown>(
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
    return this.publisher.schedule(topic, event, options);
  }

  /**
   * Like a queue's `work`, also for several queues. A handle creates its queue, and a name does not.
   * @param queues those of a list share `concurrency`, the most urgent first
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
    return new Worker(this.connection, options, this).start(queues, handler);
  }

  /** Like a queue's `workBatches`, for a queue that exists. */
  workBatches<Type extends Expected<Events> = Expected<Events>>(
    queue: string,
    handler: BatchHandler<QueueMessageOf<Events, Type>>,
    options: BatchOptions = {},
  ): RunningWorker {
    return Worker.startBatches(this.connection, this, queue, handler, options);
  }

  /**
   * Runs a handler over a range of a topic, page by page, with a checkpoint after each. Calls with
   * the same id share the work, and resume what a stopped or failed one has left. Once the job is
   * done, they only return its results. The key needs the scopes `manage` and `consume`.
   * @returns the handler's last value for each slice that has one
   * @throws MillraceError CLIENT.BATCH_JOB_FAILED if the handler has thrown,
   *   CLIENT.BATCH_JOB_INCOMPLETE, BATCH_JOBS.CANCELLED or BATCH_JOBS.ID_TAKEN; the signal's reason
   */
  runBatchJob<Result>(
    job: BatchJobDefinition,
    handler: PageHandler<Result, MessageOf<Events>>,
    options: BatchJobOptions = {},
  ): Promise<Result[]> {
    return runBatchJob(this.connection, job, handler as PageHandler<Result>, options);
  }

  /**
   * Returns the handle of a job that processes each day's events in the following night. The key
   * needs the scopes `manage`, `publish` and `consume`, and no tenant.
   * @throws MillraceError CLIENT.ARGUMENT_INVALID
   */
  nightly(name: string, settings: NightlySettings): Nightly<Events> {
    return new Nightly(this.connection, this.publisher, name, settings);
  }

  /**
   * Resolves when the queues have no waiting, running, retrying or delayed job. Dead letters do not
   * count, nor do scheduled events before their time. Only the signal limits the wait.
   * @throws MillraceError that a retry cannot cure, or the signal's reason
   */
  async waitUntilEmpty(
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
      return (async () =>
        handleEach(this.connection, id, second as StreamHandler, known(options, ...READ)))();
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

  /** Like `tail`, but yields whole lines of NDJSON in UTF-8, so long numbers keep their digits. */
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
