/**
 * `npm run bench -- idle [--workers 1000] [--queues 1] [--against COMMIT]`: what workers without
 * messages cost, and how soon they start a message and stop. Linux only.
 */
import { EventEmitter, once, setMaxListeners } from 'node:events';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { checkOut } from '../support/former-build.mjs';
import { cpuDuring } from '../support/meters.mjs';
import { Platform } from '../webhooks/platform.mjs';
import { formatTable, showSpread } from '../webhooks/table.mjs';

/** A worker counts as idle after ten seconds. */
const IDLE_AFTER_MS = 13_000;
/** The length of a watch. Workers start over this time, so that their requests do not bunch. */
const SECONDS = 20;

const { values } = parseArgs({
  options: {
    workers: { type: 'string', default: '1000' },
    queues: { type: 'string', default: '1' },
    against: { type: 'string' },
  },
});
const [workers, queues] = [Number(values.workers), Number(values.queues)];

async function msOf(work) {
  const began = performance.now();
  await work();
  return performance.now() - began;
}

async function measure(platform, { Millrace }) {
  await platform.call('PUT', '/v1/topics/jobs', { partitions: 4 });
  for (let at = 0; at < queues; at += 1) {
    const queue = { id: `q${at}`, kind: 'queue', filter: { exact: { type: `t${at}` } } };
    await platform.call('POST', '/v1/subscriptions', { ...queue, topic: 'jobs' });
  }
  const apiKey = platform.environment.MILLRACE_ADMIN_KEY;
  const client = new Millrace({ url: platform.origin, apiKey });
  const stop = new AbortController();
  setMaxListeners(0, stop.signal);
  const jobs = new EventEmitter();
  const publish = () => platform.call('POST', '/v1/topics/jobs/events?type=t0', {});
  const runJob = () => Promise.all([once(jobs, 'start'), publish()]);
  const serverPercent = async () =>
    (100 * (await cpuDuring(platform, SECONDS)).application) / SECONDS;
  const running = Array.from({ length: workers }, async (_, at) => {
    await pause((at * SECONDS * 1000) / workers);
    await client.work(`q${at % queues}`, () => void jobs.emit('start'), { signal: stop.signal });
  });
  // Warms the code up.
  for (let job = 0; job < 20; job += 1) await runJob();
  await pause(SECONDS * 1000 + IDLE_AFTER_MS);
  const before = process.cpuUsage();
  const server = await serverPercent();
  const { user, system } = process.cpuUsage(before);
  return {
    'the server, %': server,
    'the workers, %': (user + system) / SECONDS / 10_000,
    'first job, ms': await msOf(runJob),
    'next job, ms': await pause(500).then(() => msOf(runJob)),
    'stop of all, ms': await msOf(() => Promise.all([...running, stop.abort()])),
    'the server without workers, %': await serverPercent(),
  };
}

await getReadyToRun();
const former = values.against ? await checkOut(values.against) : undefined;
const roots = { this: join(import.meta.dirname, '../..'), former: former?.folder };
const pairs = [['this', 'this']];
if (former) pairs.push(['former', 'this'], ['former', 'former']);
const rows = [];
try {
  for (const [server, client] of pairs) {
    const { bundlePackages } = await import(join(roots[client], 'scripts/bundle-packages.mjs'));
    await bundlePackages();
    const library = createRequire(join(roots[client], 'package.json'))('@millrace/client');
    const platform = await Platform.create({ root: roots[server] });
    const figures = await measure(platform, library).finally(() => platform.remove());
    const cells = Object.entries(figures).map(([name, value]) => [name, showSpread([value])]);
    rows.push({ server, client, ...Object.fromEntries(cells) });
  }
  process.stdout.write(`${formatTable(rows)}\n`);
} finally {
  await former?.remove();
}
