/** The case `small`: large events through all four kinds of subscription, in a small container. */
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { usageOfAll } from '../support/meters.mjs';
import { Worker } from '../support/worker.mjs';
import { Platform } from '../webhooks/platform.mjs';
import { showSpread } from '../webhooks/table.mjs';
import { Container } from './container.mjs';

const LOAD = { count: 10_000, bytes: 20_000 };
const SAMPLE_MS = 500;
/** The memory guard refuses definitions only after 30 s without room. */
const AFTER_MS = 60_000;

const inParts = ({ megabytes, parts }) =>
  `${Math.round(megabytes)} (${Object.values(parts).map(Math.round).join(' + ')})`;

/** Reports the memory to the container until `signal` aborts. @returns the highest reading */
async function watch(platform, container, signal) {
  let peak = { megabytes: 0 };
  for (; !signal.aborted; await pause(SAMPLE_MS)) {
    const usage = await usageOfAll(platform);
    container.report(usage.withoutFiles);
    if (usage.megabytes > peak.megabytes) peak = usage;
  }
  return peak;
}

async function underLoad(platform, load) {
  const { MILLRACE_ADMIN_KEY: apiKey, MILLRACE_FILES_DIR: filesDir } = platform.environment;
  const before = await usageOfAll(platform);
  const perSecond = await load.call('deliver', { url: platform.origin, apiKey, filesDir, ...LOAD });
  const cpuSeconds = (await usageOfAll(platform)).cpuSeconds - before.cpuSeconds;
  await pause(AFTER_MS);
  const after = await usageOfAll(platform);
  const { status } = await fetch(`${platform.origin}/v1/topics/later`, {
    method: 'PUT',
    headers: { authorization: platform.authorization, 'content-type': 'application/json' },
    body: '{}',
  });
  return { before, perSecond, cpuSeconds, after, status };
}

/** @param build the options of `Platform.create` */
async function measure(build, megabytes) {
  const container = new Container(megabytes);
  const load = new Worker(join(import.meta.dirname, 'small-load.mjs'));
  const over = new AbortController();
  let platform;
  try {
    const without = ['KAFKA_BROKERS', 'DATABASE_URL'];
    platform = await Platform.create({ ...build, without, launcher: container.launcher });
    const [figures, peak] = await Promise.all([
      underLoad(platform, load).finally(() => over.abort()),
      watch(platform, container, over.signal),
    ]);
    return { ...figures, peak };
  } finally {
    load.stop();
    await platform?.remove();
    container.remove();
  }
}

/** @returns a row for the present build, after one for the former build if there is one */
export async function smallRows({ present, former, title }, megabytes) {
  const earlier = former && (await measure(former, megabytes));
  const rowOf = (build, { before, peak, after, perSecond, cpuSeconds, status }) => ({
    [`limit of ${megabytes} MB`]: build,
    'at the start, MB': inParts(before),
    'peak (Millrace + broker + Postgres)': inParts(peak),
    'a minute later': inParts(after),
    'events/s': showSpread([perSecond]),
    ...(earlier && { ratio: showSpread([perSecond / earlier.perSecond]) }),
    'CPU for each, ms': showSpread([(cpuSeconds * 1000) / LOAD.count]),
    'a new topic then': String(status),
  });
  const own = rowOf('this build', await measure(present, megabytes));
  return earlier ? [rowOf(title, earlier), own] : [own];
}
