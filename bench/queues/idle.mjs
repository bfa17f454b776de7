/**
 * `npm run bench -- idle [workers] [queues] [--against COMMIT]`. Linux only.
 * - `workers [--workers 1000] [--queues 1] [--partitions 4]`: what workers without messages cost,
 *   and how soon they start a message and stop.
 * - `queues [--queues 500] [--partitions 96]`: what queues without messages cost.
 */
import { EventEmitter, once, setMaxListeners } from 'node:events';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { cpuSecondsOf } from '../support/cpu-seconds.mjs';
import { buildCheckout, checkOut } from '../support/former-build.mjs';
import { cpuDuring, residentMegabytes } from '../support/meters.mjs';
import { Platform } from '../webhooks/platform.mjs';
import { formatTable, showSpread } from '../webhooks/table.mjs';

/** A worker counts as idle after ten seconds. */
const IDLE_AFTER_MS = 13_000;
/** The length of a watch. Workers start over this time, so that their requests do not bunch. */
const SECONDS = 20;
const JOBS = 300;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    workers: { type: 'string', default: '1000' },
    queues: { type: 'string' },
    partitions: { type: 'string' },
    against: { type: 'string' },
  },
});
const workers = Number(values.workers);

async function msOf(work) {
  const began = performance.now();
  await work();
  return performance.now() - began;
}

async function createQueues(platform, queues, partitions) {
  await platform.call('PUT', '/v1/topics/jobs', { partitions });
  for (let at = 0; at < queues; at += 1) {
    const queue = { id: `q${at}`, kind: 'queue', filter: { exact: { type: `t${at}` } } };
    await platform.call('POST', '/v1/subscriptions', { ...queue, topic: 'jobs' });
  }
}

const percentOf = async (platform) =>
  (100 * (await cpuDuring(platform, SECONDS)).application) / SECONDS;

/** The median time from a publish to its job's start, and the server's processor time. Each job has another key. */
async function oneAtATime(platform, client) {
  const stop = new AbortController();
  const jobs = new EventEmitter();
  const options = { concurrency: 1, signal: stop.signal };
  const working = client.work('q0', () => void jobs.emit('start'), options);
  const times = [];
  const before = await cpuSecondsOf(platform.pid);
  for (let job = 0; job < JOBS; job += 1) {
    const path = `/v1/topics/jobs/events?type=t0&key=${job}`;
    times.push(
      await msOf(() => Promise.all([once(jobs, 'start'), platform.call('POST', path, {})])),
    );
    // At this pace, most lanes fall asleep between their jobs.
    await pause(50);
  }
  const cpuMs = 1000 * ((await cpuSecondsOf(platform.pid)) - before);
  stop.abort();
  await working;
  return {
    'a job, ms': times.sort((one, other) => one - other)[JOBS / 2],
    'its CPU, ms': cpuMs / JOBS,
  };
}

async function idleQueues(platform, client) {
  await createQueues(platform, Number(values.queues ?? 500), Number(values.partitions ?? 96));
  const figures = {
    'after creation, %': await percentOf(platform),
    'later, %': await pause(SECONDS * 1000).then(() => percentOf(platform)),
    'later, MB': await residentMegabytes(platform),
    ...(await oneAtATime(platform, client)),
  };
  await platform.stop();
  await platform.start();
  return {
    ...figures,
    'after a restart, %': await percentOf(platform),
    'after a restart, MB': await residentMegabytes(platform),
  };
}

async function idleWorkers(platform, client) {
  const queues = Number(values.queues ?? 1);
  await createQueues(platform, queues, Number(values.partitions ?? 4));
  const stop = new AbortController();
  setMaxListeners(0, stop.signal);
  const jobs = new EventEmitter();
  const publish = () => platform.call('POST', '/v1/topics/jobs/events?type=t0', {});
  const runJob = () => Promise.all([once(jobs, 'start'), publish()]);
  const running = Array.from({ length: workers }, async (_, at) => {
    await pause((at * SECONDS * 1000) / workers);
    await client.work(`q${at % queues}`, () => void jobs.emit('start'), { signal: stop.signal });
  });
  // Warms the code up.
  for (let job = 0; job < 20; job += 1) await runJob();
  await pause(SECONDS * 1000 + IDLE_AFTER_MS);
  const before = process.cpuUsage();
  const server = await percentOf(platform);
  const { user, system } = process.cpuUsage(before);
  return {
    'the server, %': server,
    'the workers, %': (user + system) / SECONDS / 10_000,
    'first job, ms': await msOf(runJob),
    'next job, ms': await pause(500).then(() => msOf(runJob)),
    'stop of all, ms': await msOf(() => Promise.all([...running, stop.abort()])),
    'the server without workers, %': await percentOf(platform),
  };
}

const cases = { workers: idleWorkers, queues: idleQueues };
const unknown = positionals.find((name) => !Object.hasOwn(cases, name));
if (unknown) throw new Error(`There is no case ${unknown}. Choose workers or queues.`);

await getReadyToRun();
const former = values.against ? await checkOut(values.against) : undefined;
const roots = { this: join(import.meta.dirname, '../..'), former: former?.folder };

async function compare(measure) {
  const pairs = [['this', 'this']];
  if (former) pairs.push(['former', 'this']);
  if (former && measure === idleWorkers) pairs.push(['former', 'former']);
  const rows = [];
  for (const [server, client] of pairs) {
    buildCheckout(roots[client]);
    const library = createRequire(join(roots[client], 'package.json'))('@millrace/client');
    const platform = await Platform.create({ root: roots[server] });
    const apiKey = platform.environment.MILLRACE_ADMIN_KEY;
    const millrace = new library.Millrace({ url: platform.origin, apiKey });
    const figures = await measure(platform, millrace).finally(() => platform.remove());
    const cells = Object.entries(figures).map(([name, value]) => [name, showSpread([value])]);
    rows.push({ server, client, ...Object.fromEntries(cells) });
  }
  process.stdout.write(`${formatTable(rows)}\n`);
}

try {
  for (const name of positionals.length > 0 ? positionals : Object.keys(cases))
    await compare(cases[name]);
} finally {
  await former?.remove();
}
