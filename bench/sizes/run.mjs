/**
 * `npm run bench -- sizes [case …]`: the cost of many topics, partitions, schedules, workers and
 * waiting jobs; see README.md. Fails if one of them does not work after `kill -9`. Linux only.
 */
import { spawnSync } from 'node:child_process';
import { setMaxListeners } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { bundlePackages } from '../../scripts/bundle-packages.mjs';
import { getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { usageOfAll } from '../support/meters.mjs';
import { Platform } from '../webhooks/platform.mjs';
import { formatTable, showSpread } from '../webhooks/table.mjs';
import { cases } from './cases.mjs';

/** The length of the rest before a watch, and of the watch. */
const SECONDS = 20;

const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(cases);
const unknown = names.find((name) => !Object.hasOwn(cases, name));
if (unknown) throw new Error(`There is no case ${unknown}: ${Object.keys(cases).join(', ')}`);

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
await bundlePackages();
const rows = [];
for (const name of names) rows.push(await measure(name));
process.stdout.write(`\n${formatTable(rows)}\n`);
