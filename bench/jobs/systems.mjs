/**
 * Each system through its own Node client, with default settings unless a comment says otherwise.
 * `start` runs in the main process, and `open` in the process of the load. It creates a queue with
 * the calls that the system's loads need.
 */
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { Nginx } from '../customers/nginx.mjs';
import { loadPackage } from '../queues/clients.mjs';
import { startSyncedPostgres } from '../queues/servers.mjs';
import { bullmq, loadBullmq } from '../queues/systems/bullmq.mjs';
import { millrace } from '../queues/systems/millrace.mjs';
import { createQueue } from '../support/create-queue.mjs';
import { CLIENT as PG_BOSS, pgBoss } from '../queues/systems/pg-boss.mjs';
import { startFarMillrace } from './far.mjs';
import { floor } from './floor.mjs';
import { layerSystems } from './layers.mjs';

/** The version that bench/RESULTS.md measured. */
const GRAPHILE = 'graphile-worker@0.17.3';
/** pg-boss 10 has no groups. */
const PG_BOSS_WITH_GROUPS = 'pg-boss@12.40.0';
/** Graphile Worker's options for the highest rate. */
const BATCHING = { localQueue: { size: 500 }, completeJobBatchDelay: 0, failJobBatchDelay: 0 };

const aborted = (signal) => signal.aborted || once(signal, 'abort');
const eventOf = (data) => ({ type: 'job', data });
const keyOf = ({ n }) => `customer-${n % 10_000}`;
const PRIORITIES = ['high', 'normal', 'low'];
/** Unless a job names its priority, the three take turns. */
const priorityOf = ({ n, priority }) => priority ?? PRIORITIES[n % 3];
const fail = (error) => {
  throw error;
};

/** With `options.certificates`, its clients reach it over HTTPS, through nginx. */
async function startMillrace(options) {
  const server = await (options.far ? startFarMillrace : millrace.start)(options);
  if (!options.certificates) return server;
  const nginx = await Nginx.start(options.certificates, true, new URL(server.target.origin).host);
  return {
    ...server,
    target: { ...server.target, origin: `https://127.0.0.1:${nginx.port}` },
    processes: { ...server.processes, nginx: nginx.child.pid },
    stop: () => nginx.remove().then(server.stop),
  };
}

/** A handler that returns a small result if the queue keeps its jobs. */
const handlerOf =
  (handle, kept) =>
  async ({ data }) => {
    const work = handle(data);
    if (work instanceof Promise) await work;
    return kept ? { sent: data.n } : undefined;
  };

const namesOf = (name, count) =>
  Array.from({ length: count }, (_, at) => (at === 0 ? name : `${name}-${at}`));

/** Handles with their defaults, which keep each finished job for an hour. All share one topic. */
async function openHandles(client, name, count) {
  const queues = namesOf(name, count).map((id) => client.queue(id, { topic: name }));
  for (const each of queues) await each.ensure();
  const [queue] = queues;
  return {
    add: (data) => queue.add('job', data),
    addOnce: (data, idempotencyKey) => queue.add('job', data, { idempotencyKey }),
    schedule: (data, runAt) => queue.add('job', data, { runAt }),
    addAndWait: async (data) => queue.result((await queue.add('job', data)).id),
    work: (handle, options) =>
      Promise.all(
        queues.map((each) => each.work(handlerOf(handle, true), { ...options, onError: fail })),
      ),
    // The queues stay, because Millrace would delete their results during a later measurement.
    remove() {},
  };
}

/**
 * The design that `priorities` does not have: a position in the log for each priority. It is played
 * by three filtered queues on one topic, each with a worker.
 */
async function openPositions(client, name) {
  const queues = PRIORITIES.map((priority) =>
    client.queue(`${name}-${priority}`, {
      topic: name,
      filter: { exact: { priority } },
      resultSeconds: null,
    }),
  );
  for (const each of queues) await each.ensure();
  return {
    add: (data) => client.publish(name, { ...eventOf(data), priority: priorityOf(data) }),
    // A worker of several queues does not prefetch, so each gets one of its own.
    work: (handle, options) =>
      Promise.all(
        queues.map((each) => each.work(handlerOf(handle), { ...options, onError: fail })),
      ),
    remove: () => Promise.all(queues.map(({ id }) => client.subscriptions.delete(id))),
  };
}

async function openMillrace(
  { origin, apiKey, root },
  name,
  { hasKeys, ordering, perKey, hasOutcomes, kept, queues = 1, priorities, hasPositions },
) {
  const { Millrace } = await import(join(root, 'packages/client/dist/index.js'));
  const client = new Millrace({ url: origin, apiKey, onRetry: ({ error }) => fail(error) });
  if (kept) return openHandles(client, name, queues);
  if (hasPositions) return openPositions(client, name);
  const queue = { ordering, perKey, priorities, outcomeTopic: hasOutcomes && `${name}-outcomes` };
  await createQueue(client, name, { topic: name, queue });
  const stats = () => client.request('GET', '/v1/queues/{id}/stats', { params: { id: name } });
  const [path, params] = ['/v1/topics/{topic}/scheduled-events', { topic: name }];
  const scheduled = async (query) => (await client.request('GET', path, { params, query })).data;
  return {
    add: (data) =>
      client.publish(name, {
        ...eventOf(data),
        key: hasKeys ? keyOf(data) : undefined,
        ...(priorities && { priority: priorityOf(data) }),
      }),
    addOnce: (data, idempotencyKey) => client.publish(name, eventOf(data), { idempotencyKey }),
    schedule: (data, publishAt) => client.schedule(name, eventOf(data), { publishAt }),
    work: (handle, { concurrency, signal }) =>
      client.work(name, ({ event }) => handle(event.data), { concurrency, signal, onError: fail }),
    async hasReadAll() {
      while ((await stats()).unread > 0) await pause(50);
    },
    async finishOutcomes() {
      while ((await stats()).unsentOutcomes !== 0) await pause(10);
    },
    async finishDue() {
      while ((await scheduled({ status: 'waiting', limit: 1 })).length > 0) await pause(50);
      const [failed] = await scheduled({ limit: 1 });
      if (failed) throw new Error(`A scheduled event failed: ${failed.error.message}`);
    },
    // The topic stays, because Millrace would delete its rows during a later measurement.
    remove: () => client.subscriptions.delete(name),
  };
}

async function openBullmq(connection, name, { kept, queues: count = 1, priorities }) {
  const { Queue, QueueEvents, Worker } = await loadBullmq();
  const defaultJobOptions = { removeOnComplete: kept ? { age: 3600 } : true };
  const queues = namesOf(name, count).map((id) => new Queue(id, { connection, defaultJobOptions }));
  for (const each of queues) await each.waitUntilReady();
  const [queue] = queues;
  let events;
  const optionsOf = (data) => priorities && { priority: 1 + PRIORITIES.indexOf(priorityOf(data)) };
  return {
    add: (data) =>
      count === 1
        ? queue.add('job', data, optionsOf(data))
        : Promise.all(queues.map((q) => q.add('job', data))),
    addAll: (payloads) =>
      queue.addBulk(payloads.map((data) => ({ name: 'job', data, opts: optionsOf(data) }))),
    addOnce: (data, jobId) => queue.add('job', data, { jobId }),
    schedule: (data, at) => queue.add('job', data, { delay: at - Date.now() }),
    async addAndWait(data) {
      if (!events) await (events = new QueueEvents(name, { connection })).waitUntilReady();
      return (await queue.add('job', data)).waitUntilFinished(events);
    },
    async work(handle, { concurrency, signal }) {
      const options = { connection, concurrency };
      const workers = queues.map((each) => new Worker(each.name, handlerOf(handle, kept), options));
      await aborted(signal);
      await Promise.all(workers.map((worker) => worker.close()));
    },
    async remove() {
      await events?.close();
      for (const each of queues) await each.obliterate().then(() => each.close());
    },
  };
}

async function startOnPostgres(title) {
  await loadPackage(title);
  const { url, pid, stop } = await startSyncedPostgres();
  return { title, target: { url }, processes: { Postgres: pid }, stop };
}

async function openGraphile({ url: connectionString }, identifier) {
  const { makeWorkerUtils, run, Logger } = await loadPackage(GRAPHILE);
  // By default it logs each job.
  const logger = new Logger(() => (level, text) => level === 'error' && console.error(text));
  const utils = await makeWorkerUtils({ connectionString, logger });
  await utils.migrate();
  const sql = (text) => utils.withPgClient((client) => client.query(text));
  return {
    schedule: (data, runAt) => utils.addJob(identifier, data, { runAt }),
    addAll: (payloads) => utils.addJobs(payloads.map((payload) => ({ identifier, payload }))),
    prepare: () => sql('VACUUM ANALYZE'),
    async work(handle, { concurrency, signal }) {
      const options = { connectionString, logger, concurrency, noHandleSignals: true };
      const taskList = { [identifier]: handle };
      const runner = await run({ ...options, taskList, preset: { worker: BATCHING } });
      await aborted(signal);
      await runner.stop();
    },
    remove: () => sql('TRUNCATE graphile_worker._private_jobs').then(() => utils.release()),
  };
}

async function openPgBoss({ url: connectionString }, name) {
  const PgBoss = await loadPackage(PG_BOSS);
  const boss = await new PgBoss({ connectionString, supervise: false, schedule: false }).start();
  await boss.createQueue(name);
  return {
    scheduleAll: (payloads, startAfter) =>
      boss.insert(payloads.map((data) => ({ name, data, startAfter }))),
    /** Its best case: two loops without a handler, a polling interval or priorities. */
    async finishDue(count) {
      let done = 0;
      const work = async () => {
        while (done < count) {
          const jobs = await boss.fetch(name, { batchSize: 4_000, priority: false });
          const ids = jobs.map(({ id }) => id);
          await (ids.length === 0 ? pause(10) : boss.complete(name, ids));
          done += ids.length;
        }
      };
      await Promise.all([work(), work()]);
    },
    remove: () => boss.clearStorage().then(() => boss.stop({ graceful: false })),
  };
}

async function openPgBossGroups({ url: connectionString }, name, { perKey }) {
  const { PgBoss } = await loadPackage(PG_BOSS_WITH_GROUPS);
  const boss = await new PgBoss({ connectionString, supervise: false, schedule: false }).start();
  await boss.createQueue(name);
  return {
    addAll: (payloads) =>
      boss.insert(
        name,
        payloads.map((data) => ({ data, group: { id: keyOf(data) } })),
      ),
    prepare: () => boss.getDb().executeSql('VACUUM ANALYZE'),
    /** Its best case: full batches without a polling interval. */
    async work(handle, { concurrency: batchSize, signal }) {
      const options = { batchSize, groupConcurrency: perKey.concurrency };
      while (!signal.aborted) {
        const jobs = await boss.fetch(name, options);
        for (const { data } of jobs) handle(data);
        const ids = jobs.map(({ id }) => id);
        await (ids.length === 0 ? pause(10) : boss.complete(name, ids));
      }
    },
    remove: () => boss.deleteAllJobs().then(() => boss.stop({ graceful: false })),
  };
}

export const systems = {
  millrace: { name: 'Millrace', start: startMillrace, open: openMillrace },
  before: { name: 'the earlier build', start: startMillrace, open: openMillrace },
  bullmq: { name: 'BullMQ', start: bullmq.start, open: openBullmq },
  graphile: { name: 'Graphile Worker', start: () => startOnPostgres(GRAPHILE), open: openGraphile },
  'pg-boss': { name: 'pg-boss', start: pgBoss.start, open: openPgBoss },
  'pg-boss-12': {
    name: 'pg-boss 12',
    start: () => startOnPostgres(PG_BOSS_WITH_GROUPS),
    open: openPgBossGroups,
  },
  floor: { name: 'the floor', ...floor },
  ...layerSystems,
};

/** Starts a system. `root` is a checkout of Millrace, and `far` the `FarLinks` of `--far`. */
export async function startSystem(system, { root, far, certificates }) {
  const server = await systems[system].start({ root, far, certificates });
  return far ? { ...server, target: await far.targetFor(server.target) } : server;
}
