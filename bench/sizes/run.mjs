/**
 * `npm run bench -- sizes [case …]`: the cost of many topics, partitions, schedules, workers and
 * waiting jobs; see README.md. Fails if one of them does not work after `kill -9`. Linux only.
 * The case `small` takes `--against COMMIT` and `--limit MEGABYTES`.
 */
import { spawnSync } from 'node:child_process';
import { setMaxListeners } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { buildPackages, getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { choose, positive } from '../queues/options.mjs';
import { comparison } from '../support/comparison.mjs';
import { usageOfAll } from '../support/meters.mjs';
import { Platform } from '../webhooks/platform.mjs';
import { formatTable, showSpread } from '../webhooks/table.mjs';
import { cases } from './cases.mjs';
import { smallRows } from './small.mjs';

/** The length of the rest before a watch, and of the watch. */
const SECONDS = 20;

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: { against: { type: 'string' }, limit: { type: 'string', default: '512' } },
});
const names = choose([...Object.keys(cases), 'small'], positionals);

const diskMegabytes = ({ dataDir }) =>
  Number.parseInt(spawnSync('du', ['-sm', dataDir], { encoding: 'utf8' }).stdout, 10);

async function measure(name) {
  const row = { case: name };
  const record = (figure, value) => {
    row[figure] = showSpread([value]);
    process.stdout.write(`${name}, ${figure}: ${row[figure]}\n`);
  };
  const timed = async (figure, work) => {
    const began = performance.now();
    const result = await work();
    record(figure, (performance.now() - began) / 1000);
    return result;
  };
  const over = new AbortController();
  setMaxListeners(0, over.signal);
  const platform = await Platform.create({ without: ['KAFKA_BROKERS', 'DATABASE_URL'] });
  try {
    const steps = await timed('creation, s', () => cases[name](platform, over.signal));
    await pause(SECONDS * 1000);
    const before = await usageOfAll(platform);
    await pause(SECONDS * 1000);
    const after = await usageOfAll(platform);
    record('memory, MB', after.megabytes);
    record('idle, % of a core', (100 * (after.cpuSeconds - before.cpuSeconds)) / SECONDS);
    record('disk, MB', diskMegabytes(platform));
    await steps.beforeKill?.();
    await platform.kill();
    await timed('start, s', () => platform.start());
    await timed('check, s', steps.check);
    record('memory after it, MB', (await usageOfAll(platform)).megabytes);
    return row;
  } finally {
    over.abort();
    await platform.remove();
  }
}

await getReadyToRun();
await buildPackages();
const rows = [];
for (const name of names) if (name !== 'small') rows.push(await measure(name));
if (rows.length > 0) process.stdout.write(`\n${formatTable(rows)}\n`);
if (names.includes('small')) {
  const builds = await comparison(values);
  try {
    process.stdout.write(`\n${formatTable(await smallRows(builds, positive(values, 'limit')))}\n`);
  } finally {
    await builds.remove();
  }
}
