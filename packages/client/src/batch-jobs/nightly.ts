import { argumentInvalid, requireThat } from '../errors.js';
import type { AnyEvents, MessageOf } from '../events/event-map.js';
import type { Connection } from '../http/connection.js';
import type { CallOptions } from '../http/handle.js';
import { stringify } from '../json.js';
import { managementOf } from '../management/management.js';
import { known } from '../options.js';
import type { Publisher } from '../publish/publisher.js';
import { Queue, type AddedJob } from '../queue/queue.js';
import {
  RejectMessage,
  type QueueMessage,
  type RunningWorker,
  type WorkContext,
} from '../work/handler.js';
import { sleep } from '../signals.js';
import type { WorkOptions } from '../work/options.js';
import { Worker } from '../work/worker.js';
import { addDays, dayAt, isDay, startOf } from './days.js';
import { runBatchJob, type BatchJobDefinition, type BatchJobOptions } from './run-batch-job.js';
import type { PageHandler } from './slice-worker.js';

/** When a nightly job runs, and over which events. */
export interface NightlySettings extends Omit<BatchJobDefinition, 'id' | 'name' | 'from' | 'to'> {
  /** The time of day at which it processes the day before. Default: `01:00`. */
  readonly at?: string;
  /** An IANA name, for `at` and for the days. Default: `UTC`. */
  readonly timezone?: string;
}

/** One run of a nightly job. */
export interface Night<Events = AnyEvents> {
  /** The day whose events it processes, such as `2026-03-01`. */
  readonly day: string;
  /** Aborts when the run should end, as at a shutdown. Another process then continues it. */
  readonly signal: AbortSignal;
  /** Like `runBatchJob`, over the day's events. Call it once. */
  run<Result>(
    this: void,
    handler: PageHandler<Result, MessageOf<Events>>,
    options?: Omit<BatchJobOptions, 'signal'>,
  ): Promise<Result[]>;
}

/** Options of a nightly job's `work`. `timeoutSeconds` is a day by default. */
export type NightlyWorkOptions = Pick<
  WorkOptions,
  'leaseSeconds' | 'timeoutSeconds' | 'signal' | 'onError' | 'workerName'
>;

/** A run at midnight waits this long for the day's last events, which are still on their way. */
const LATE_MS = 60_000;
const JOB_FIELDS = ['topic', 'filter', 'tenant', 'allTenants', 'raw'] as const;
const SLICE_FIELDS = ['sliceEvents', 'leaseSeconds', 'maxAttempts'] as const;
/** Leaves room for a day and a hash in the 64 characters of a batch job's id. */
const NAME = /^[a-z\d][a-z\d._-]{0,43}$/;

/**
 * A schedule that adds a job to a queue each night, whose worker runs a batch job over the day
 * before. See `Millrace.nightly`.
 */
export class Nightly<Events = AnyEvents> {
  /** Has a job for each run. Its id, `nightly-<name>`, is also that of its topic and its schedule. */
  readonly queue: Queue<{ night: { day: string } | undefined }>;
  readonly #connection: Connection;
  readonly #publisher: Publisher;
  readonly #definition: BatchJobDefinition;
  readonly #times: Readonly<{ cron: string; timezone: string }>;
  #isScheduled = false;

  /** @throws MillraceError CLIENT.ARGUMENT_INVALID */
  constructor(
    connection: Connection,
    publisher: Publisher,
    readonly name: string,
    settings: NightlySettings,
  ) {
    known(settings, 'at', 'timezone', ...JOB_FIELDS, ...SLICE_FIELDS);
    const { at = '01:00', timezone = 'UTC', ...definition } = settings;
    const [, hour, minute] = /^([01]\d|2[0-3]):([0-5]\d)$/.exec(at) ?? [];
    requireThat(minute, 'Set at to a time of day, such as 01:30.');
    requireThat(NAME.test(name), 'A name has up to 44 characters from a-z, 0-9, ".", "_" and "-".');
    requireThat(definition.topic, 'Set topic to the topic whose events the job processes.');
    this.#connection = connection;
    this.#publisher = publisher;
    this.#definition = definition;
    this.#times = { cron: `${Number(minute)} ${Number(hour)} * * *`, timezone };
    this.queue = new Queue(connection, publisher, `nightly-${name}`, {});
  }

  /** Creates the queue if it is missing, and creates or updates the schedule. `work` does that too. */
  async ensure(options: CallOptions = {}): Promise<void> {
    const { id } = this.queue;
    await this.queue.ensure(options);
    if (this.#isScheduled) return;
    // After a downtime of Millrace, each day still gets its run.
    const schedule = {
      ...this.#times,
      topic: id,
      missed: 'all',
      event: { type: 'night' },
    } as const;
    await managementOf(this.#connection).schedules.put(id, schedule, { signal: options.signal });
    this.#isScheduled = true;
  }

  /** Adds a run for a day, such as `2026-03-01`. It starts afresh, also if that day has had a run. */
  async add(day: string, options?: CallOptions): Promise<AddedJob> {
    requireThat(isDay(day), 'Pass a day such as 2026-03-01.');
    return this.queue.add('night', { day }, options && known(options, 'signal'));
  }

  /**
   * Handles runs until the worker is closed. Each goes to one of the processes that call this. If
   * that one dies or its handler throws, the handler is called again, and `run` resumes.
   */
  work(
    handler: (night: Night<Events>) => unknown,
    options: NightlyWorkOptions = {},
  ): RunningWorker {
    const handle = (job: QueueMessage, context: WorkContext) =>
      handler(this.#nightOf(job, context));
    const queue = { id: this.queue.id, ensure: (given?: CallOptions) => this.ensure(given) };
    const all = { timeoutSeconds: 86_400, ...options };
    return new Worker(this.#connection, all, this.#publisher).start(queue, handle);
  }

  #nightOf({ id, data, event }: QueueMessage, context: WorkContext): Night<Events> {
    const { timezone } = this.#times;
    const { day: requested } = Object(data);
    const day = requested ?? addDays(dayAt(Date.parse(event.time!), timezone), -1);
    if (!isDay(day)) throw new RejectMessage('The job names no day such as 2026-03-01.');
    const signal = AbortSignal.any([context.stopping, context.signal]);
    const [from, to] = [startOf(day, timezone), startOf(addDays(day, 1), timezone)];
    let hasRun = false;
    const run = async <Result>(handler: PageHandler<Result>, options: BatchJobOptions = {}) => {
      // A second handler would get the results of the first.
      if (hasRun) throw argumentInvalid('Call run only once in a night.');
      hasRun = true;
      await this.#requireKept(day, from, signal);
      const sinceEndMs = Date.now() - +to;
      if (sinceEndMs >= 0 && sinceEndMs < LATE_MS) await sleep(LATE_MS - sinceEndMs, signal);
      // A day's attempts and scheduled runs share a batch job, unless its definition has changed.
      const hash = await hashOf([requested && id, timezone, this.#definition]);
      const job = { ...this.#definition, id: `${this.name}-${day}-${hash}`, from, to };
      return runBatchJob(this.#connection, job, handler, { ...options, signal });
    };
    return { day, signal, run } as Night<Events>;
  }

  /** A batch job would start at the oldest event, and pass a part of the day off as the whole. */
  async #requireKept(day: string, from: Date, signal: AbortSignal): Promise<void> {
    const { topic } = this.#definition;
    const { retentionSeconds } = await managementOf(this.#connection).topics.get(topic, { signal });
    if (retentionSeconds > 0 && +from < Date.now() - retentionSeconds * 1000)
      throw new RejectMessage(`The retention of "${topic}" does not cover all of ${day}.`);
  }
}

async function hashOf(value: unknown): Promise<string> {
  const hash = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(stringify(value)));
  return new DataView(hash).getUint32(0).toString(16);
}
