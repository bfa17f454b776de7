import { randomBytes } from 'node:crypto';
import type { Job as StoredJob, Millrace, Queue, RunningWorker, State } from '@millrace/client';
import { JobState, type JobListOptions } from '@vendure/common/lib/generated-types';
import { Job, JobQueueService } from '@vendure/core';
import type { ID, Injector, InspectableJobQueueStrategy } from '@vendure/core';

const STATES = new Map<string, JobState>([
  ['waiting', JobState.PENDING],
  ['running', JobState.RUNNING],
  ['retrying', JobState.RETRYING],
  ['completed', JobState.COMPLETED],
  ['dead', JobState.FAILED],
  ['cancelled', JobState.CANCELLED],
]);
const hasEnded = (state: string) => !['waiting', 'running', 'retrying'].includes(state);
const dateOf = (time: string | null) => (time ? new Date(time) : undefined);

const toVendure = (job: StoredJob): Job =>
  new Job({
    id: job.eventId,
    queueName: job.type,
    data: job.data as object,
    state: STATES.get(job.state) ?? JobState.CANCELLED,
    retries: (job.maxAttempts ?? 1) - 1,
    attempts: job.attempts ?? 0,
    progress: job.state === 'completed' ? 100 : Number(job.progress ?? 0),
    result: job.result,
    error: job.error?.message,
    createdAt: dateOf(job.createdAt),
    startedAt: dateOf(job.startedAt),
    settledAt: dateOf(job.finishedAt),
  });

/** Runs each of Vendure's queues on the Millrace queue `vendure.<name>`. */
export class MillraceJobQueueStrategy implements InspectableJobQueueStrategy {
  readonly #queues = new Map<string, Queue>();
  readonly #workers = new Map<unknown, RunningWorker>();
  #service!: JobQueueService;

  constructor(
    private readonly millrace: Millrace,
    private readonly options: { concurrency?: number; graceSeconds?: number } = {},
  ) {}

  init(injector: Injector) {
    this.#service = injector.get(JobQueueService);
  }

  async add({ queueName, data, retries }: Job): Promise<Job> {
    // By default, Vendure's API takes only numbers as ids. One key keeps the jobs in their order.
    const id = String(randomBytes(8).readBigUInt64BE() >> 11n);
    const queue = await this.#queue(queueName);
    await queue.add(queueName, data, { id, key: queueName, maxAttempts: retries + 1 });
    return new Job({ id, queueName, data, retries });
  }

  async start(queueName: string, process: (job: Job) => Promise<unknown>) {
    const worker = (await this.#queue(queueName)).work(
      async ({ event, data, attempts, progress: saved }, { signal, progress }) => {
        const retries = Number(event.maxattempts) - 1;
        const run = { retries, attempts: attempts - 1, progress: Number(saved ?? 0) };
        const job = new Job({ ...run, id: event.id, queueName, data: data as object });
        job.start();
        job.on('progress', () => void progress(job.progress));
        signal.addEventListener('abort', () => job.cancel());
        const result = await process(job);
        // A process that returns early because of a stop has not completed its job.
        signal.throwIfAborted();
        return result;
      },
      { concurrency: this.options.concurrency, timeoutSeconds: Infinity },
    );
    this.#workers.set(process, worker);
  }

  async stop(_queueName: string, process: unknown) {
    await this.#workers.get(process)?.close({ graceSeconds: this.options.graceSeconds ?? 20 });
  }

  async findOne(id: ID) {
    const jobs = await Promise.all((await this.#all()).map((queue) => queue.get(String(id))));
    return jobs.filter((job) => job !== null).map(toVendure)[0] as Job | undefined;
  }

  async findManyById(ids: ID[]) {
    return (await Promise.all(ids.map((id) => this.findOne(id)))).filter((job) => !!job);
  }

  async findMany({ skip, take, filter }: JobListOptions = {}) {
    const end = (skip ?? 0) + (take ?? 25);
    const states = ([...STATES.keys()] as State[])
      .filter((state) => !filter?.state?.eq || filter.state.eq === String(STATES.get(state)))
      .filter((state) => filter?.isSettled?.eq !== !hasEnded(state));
    const lists = states.length === STATES.size ? [undefined] : states;
    const queues = await this.#all(filter?.queueName?.eq);
    const [pages, counts] = await Promise.all([
      Promise.all(queues.flatMap((q) => lists.map((state) => q.list({ state, limit: end + 1 })))),
      Promise.all(queues.map((queue) => queue.counts({ rangeSeconds: 12 * 3600 }))),
    ]);
    const order = states.some(hasEnded) ? -1 : 1;
    const jobs = pages.flatMap(({ data }) => data.map(toVendure));
    jobs.sort((a, b) => order * (+a.createdAt - +b.createdAt));
    const counted = counts
      .flatMap((count) => states.map((state) => Number(count[state as keyof typeof count] ?? 0)))
      .reduce((sum, count) => sum + count, 0);
    return { items: jobs.slice(skip ?? 0, end), totalItems: Math.max(counted, jobs.length) };
  }

  async cancelJob(id: ID) {
    const job = await this.findOne(id);
    return job && toVendure(await (await this.#queue(job.queueName)).cancel(String(id)));
  }

  /** Removes nothing: finished jobs leave only with their topic's retention. */
  async removeSettledJobs() {
    return 0;
  }

  async #queue(name: string) {
    if (!this.#queues.has(name)) {
      const queue = this.millrace.queue(`vendure.${name}`, { resultSeconds: 7 * 86_400 });
      await queue.ensure();
      this.#queues.set(name, queue);
    }
    return this.#queues.get(name)!;
  }

  #all(only?: string) {
    const queues = this.#service.getJobQueues().filter(({ name }) => !only || name === only);
    return Promise.all(queues.map(({ name }) => this.#queue(name)));
  }
}
