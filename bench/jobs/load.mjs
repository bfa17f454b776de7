/** The application that calls one system, in a process of its own. Most calls use a new queue. */
import { setTimeout as pause } from 'node:timers/promises';
import { cpuSecondsByName } from '../queues/processes.mjs';
import { githubPayloads } from '../support/github-payloads.mjs';
import { percentile } from '../support/statistics.mjs';
import { answerCalls } from '../support/worker.mjs';
import { systems } from './systems.mjs';

const CALLS = 64;
const CHUNK = 1_000;
/** They follow a backlog, so that a worker's stop does not wait for a long poll of an empty queue. */
const SPARE_JOBS = 2_000;
const DAY_MS = 86_400_000;
const PATIENCE_MS = 120_000;
/** What a job has besides its note. */
const FRAME_BYTES = 40;

let jobs = 0;
let noteOf;
const newJob = () => ({ n: (jobs += 1), at: performance.now(), note: noteOf(jobs) });
const times = (length, work) => Promise.all(Array.from({ length }, work));

/** Keeps a number of calls under way. */
function callFor({ seconds, calls = CALLS }, call) {
  const end = performance.now() + seconds * 1000;
  return times(calls, async () => {
    while (performance.now() < end) await call(newJob());
  });
}

async function fill(count, addAll) {
  for (let added = 0; added < count; added += CHUNK)
    await addAll(Array.from({ length: Math.min(CHUNK, count - added) }, newJob));
}

/**
 * @param count returns the number of jobs; by default, those that `work` makes
 * @returns jobs a second, and milliseconds of processor time for each job: in all, and by process
 */
async function timed({ processes }, work, count) {
  const pids = { ...processes, client: process.pid };
  const [before, first, began] = [cpuSecondsByName(pids), jobs, performance.now()];
  await work();
  const total = count?.() ?? jobs - first;
  const perSecond = (total * 1000) / (performance.now() - began);
  const parts = Object.entries(cpuSecondsByName(pids)).map(([name, seconds]) => [
    name,
    ((seconds - before[name]) * 1000) / total,
  ]);
  const cpu = parts.reduce((sum, [, ms]) => sum + ms, 0);
  return { perSecond, cpu, ...Object.fromEntries(parts) };
}

/**
 * Runs `use` beside a worker. A job that comes twice or never fails the run.
 * @param use gets a function that waits until all jobs after `first` are handled, and the delays
 * @param handled the numbers of the jobs that an earlier worker has handled
 */
async function withWorker(
  queue,
  use,
  { concurrency = CALLS, first = jobs, handled = [], onJob } = {},
) {
  const stop = new AbortController();
  const [seen, delays] = [new Set(handled), []];
  const handle = ({ n, at }) => {
    seen.add(n);
    delays.push(performance.now() - at);
    onJob?.();
  };
  const allHandled = async () => {
    for (const end = performance.now() + PATIENCE_MS; seen.size < jobs - first; await pause(2))
      if (performance.now() > end) throw new Error(`${jobs - first - seen.size} jobs never came.`);
  };
  const [figures] = await Promise.all([
    use(allHandled, delays).finally(() => stop.abort()),
    queue.work(handle, { concurrency, signal: stop.signal }),
  ]);
  const repeats = handled.length + delays.length - seen.size;
  if (repeats > 0) throw new Error(`${repeats} jobs came twice.`);
  return figures;
}

/** Measures `send` until its last job is handled. The clock starts when the queue delivers. */
const sendAndHandle = (queue, options, send, worker) =>
  withWorker(
    queue,
    async (allHandled, delays) => {
      await queue.add(newJob()).then(allHandled);
      const figures = await timed(options, () => send().then(allHandled));
      const [p50, p99] = [0.5, 0.99].map((share) => percentile(delays.slice(1), share));
      return { ...figures, p50, p99 };
    },
    worker,
  );

const loads = {
  publish: (queue, options) => timed(options, () => callFor(options, queue.add)),

  /** The same behind a backlog, of which a worker takes a job every 100 ms. */
  async publishBehind(queue, options) {
    const stop = new AbortController();
    await times(SPARE_JOBS, () => queue.add(newJob()));
    const working = queue.work(() => pause(100), { concurrency: 1, signal: stop.signal });
    const adding = pause(options.seconds * 500).then(() => loads.publish(queue, options));
    const [figures] = await Promise.all([adding.finally(() => stop.abort()), working]);
    return figures;
  },

  /** Each job is published when the last one is confirmed and its handler has run. */
  pingPong(queue, options) {
    let handled;
    const play = (job) =>
      new Promise((resolve, reject) => {
        const timer = setTimeout(() => reject(new Error('A job never came.')), PATIENCE_MS);
        Promise.all([new Promise((done) => (handled = done)), queue.add(job)])
          .then(resolve, reject)
          .finally(() => clearTimeout(timer));
      });
    const worker = { concurrency: 1, onJob: () => handled?.() };
    return sendAndHandle(queue, options, () => callFor(options, play), worker);
  },

  /** Each job is added when the last one's result has arrived. */
  awaited(queue, options) {
    const call = async (job) => {
      if ((await queue.addAndWait(job)).sent !== job.n) throw new Error('A result is wrong.');
    };
    return sendAndHandle(queue, options, () => callFor(options, call), { concurrency: 1 });
  },

  /** Each event is a job for several queues. It counts once all of them have handled it. */
  fanOut(queue, options) {
    const runs = new Map();
    const work = (handle, worker) =>
      queue.work((job) => {
        const count = (runs.get(job.n) ?? 0) + 1;
        runs.set(job.n, count);
        if (count >= options.queues) handle(job);
      }, worker);
    return loads.single({ ...queue, work }, options);
  },

  schedule: (queue, options) =>
    timed(options, () =>
      callFor(options, (job) =>
        queue.schedule(job, new Date(Date.now() + DAY_MS * (1 + Math.random()))),
      ),
    ),

  keyed: (queue, options) =>
    timed(options, () => callFor(options, (job) => queue.addOnce(job, `job-${job.n}`))),

  single: (queue, options) => sendAndHandle(queue, options, () => callFor(options, queue.add)),

  /** 100 jobs a second. No call waits for an earlier one. */
  day: (queue, options) =>
    sendAndHandle(queue, options, async () => {
      const [began, calls] = [performance.now(), []];
      while (calls.length < options.seconds * 100) {
        await pause(Math.max(0, began + calls.length * 10 - performance.now()));
        calls.push(queue.add(newJob()));
      }
      await Promise.all(calls);
    }),

  /** The clock runs until the worker has stopped, because its acks may travel behind its handlers. */
  async backlog(queue, options) {
    const { count, concurrency } = options;
    const first = jobs;
    await fill(
      count + SPARE_JOBS,
      queue.addAll ?? ((all) => Promise.all(all.map((job) => queue.add(job)))),
    );
    await queue.prepare?.();
    const [stop, handled] = [new AbortController(), []];
    let stoppedAt;
    const handle = (job) => {
      if (handled.push(job.n) !== count) return;
      stoppedAt = performance.now();
      stop.abort();
    };
    const timer = setTimeout(() => stop.abort(), PATIENCE_MS);
    let stopMs;
    const work = async () => {
      await queue.work(handle, { concurrency, signal: stop.signal });
      if (options.hasOutcomes) await queue.finishOutcomes();
      stopMs = performance.now() - stoppedAt;
      clearTimeout(timer);
    };
    const figures = await timed(options, work, () => handled.length);
    await withWorker(queue, (allHandled) => allHandled(), { first, handled });
    return { ...figures, stopMs };
  },

  /** How long a job of high priority waits behind a backlog, whose handlers take 10 ms. */
  async urgent(queue, { count }) {
    const addAll = queue.addAll ?? ((all) => Promise.all(all.map((job) => queue.add(job))));
    await fill(count, (all) =>
      addAll(all.map((job) => Object.assign(job, { priority: job.n % 2 ? 'low' : 'normal' }))),
    );
    const filledAt = performance.now();
    await queue.hasReadAll?.();
    const readMs = performance.now() - filledAt;
    const [stop, waits] = [new AbortController(), []];
    let started;
    const handle = ({ priority }) => {
      if (priority === 'high') started();
      return pause(10);
    };
    const working = queue.work(handle, { concurrency: 10, signal: stop.signal });
    while (waits.length < 20) {
      await pause(100 + 100 * Math.random());
      const job = { ...newJob(), priority: 'high' };
      await Promise.all([new Promise((resolve) => (started = resolve)), queue.add(job)]);
      waits.push(performance.now() - job.at);
    }
    stop.abort();
    await working;
    return { p50: percentile(waits, 0.5), worstMs: Math.max(...waits), readMs };
  },

  async due(queue, options) {
    const { count } = options;
    const scheduleAll =
      queue.scheduleAll ?? ((all, at) => Promise.all(all.map((job) => queue.schedule(job, at))));
    // A tenth goes first. It warms the system up, and tells how long the rest will take.
    const sample = Math.ceil(count / 10 / CHUNK) * CHUNK;
    const began = new Date();
    await fill(sample, (all) => scheduleAll(all, began));
    const fillMs = ((Date.now() - began) * count) / sample;
    await queue.finishDue(sample);
    const at = new Date(Date.now() + fillMs + 3_000);
    await fill(count, (all) => scheduleAll(all, at));
    if (at < Date.now()) throw new Error('The jobs became due before all were scheduled.');
    await pause(at - Date.now());
    return timed(
      options,
      () => queue.finishDue(count),
      () => count,
    );
  },
};

/** The queues of `keepsQueue`, by their load. */
const lasting = new Map();

answerCalls({
  async measure({ system, target, load, bytes = 300, github, ...options }) {
    const note = 'n'.repeat(bytes - FRAME_BYTES);
    noteOf = github ? githubPayloads() : () => note;
    const open = () => systems[system].open(target, `jobs-${Date.now()}`, options);
    if (options.keepsQueue) {
      if (!lasting.has(load)) lasting.set(load, await open());
      return loads[load](lasting.get(load), options);
    }
    const queue = await open();
    const figures = await loads[load](queue, options);
    await queue.remove();
    return figures;
  },
});
