/**
 * `npm run bench -- cost [load …] [--against <commit>] [--rounds 3] [--seconds 10] [--minutes 10]`:
 * what Millrace costs at moderate load and at rest: processor time and memory. Loads are rates
 * (`300`), rates beside idle topics (`300/200`), `rest`, `rest/200` and `memory`. With `--against`,
 * the build of that commit is measured in turns with the present one. `--rate` sets the events/s of
 * `memory`. `--traces 0.01` compares tracing at this ratio with none.
 */
import { parseArgs } from 'node:util';
import { getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { median } from '../support/statistics.mjs';
import { Bench } from '../webhooks/bench.mjs';
import { Platform } from '../webhooks/platform.mjs';
import { formatTable } from '../webhooks/table.mjs';
import { comparison } from '../support/comparison.mjs';
import { addIdleTopics, atRest, mixed, paced } from './loads.mjs';

const DEFAULT_LOADS =
  'rest 10 50 100 300 1000 3000 rest/200 300/200 rest/2000 300/2000 memory'.split(' ');

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    against: { type: 'string' },
    traces: { type: 'string' },
    rounds: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '10' },
    rate: { type: 'string', default: '20' },
    minutes: { type: 'string', default: '10' },
  },
});
const seconds = Number(values.seconds);
const minutes = Number(values.minutes);

/** `300/200`: 300 events/s beside 200 idle topics. */
function parseLoad(name) {
  const [load, idle = 0] = name.split('/');
  if (!/^(rest|memory|\d+)$/.test(load) || !Number.isInteger(Number(idle))) {
    throw new Error(`There is no load ${name}.`);
  }
  return { name, load, idle: Number(idle) };
}

function measure(bench, load) {
  if (load === 'rest') return atRest(bench, { seconds });
  if (load === 'memory') return mixed(bench, { minutes, perSecond: Number(values.rate) });
  return paced(bench, { perSecond: Number(load), seconds });
}

/** Measures the loads in one fresh Millrace. Idle topics only ever become more. */
async function measureBuild(options, loads, note) {
  const platform = await Platform.create(options);
  const bench = new Bench(platform, 1);
  try {
    await bench.start();
    await paced(bench, { perSecond: 1000, seconds: 5 });
    let idle = 0;
    for (const each of loads) {
      await addIdleTopics(bench, each.idle - idle);
      ({ idle } = each);
      note(each.name, await measure(bench, each.load));
    }
  } finally {
    bench.stop();
    await platform.remove();
  }
}

const show = (numbers) => {
  const digits = Math.max(...numbers) < 10 ? 2 : 0;
  const [low, middle, high] = [Math.min(...numbers), median(numbers), Math.max(...numbers)];
  return `${middle.toFixed(digits)} (${low.toFixed(digits)} to ${high.toFixed(digits)})`;
};

/** One row for each figure of each load. */
function rowsOf(figures) {
  return [...figures].map(([name, { present, former }]) => ({
    'load / figure': name,
    present: show(present),
    ...(former && { [compared.title]: show(former) }),
    ...(former && { ratio: (median(present) / median(former)).toFixed(2) }),
  }));
}

await getReadyToRun();
const loads = (positionals.length === 0 ? DEFAULT_LOADS : positionals)
  .map(parseLoad)
  .toSorted((one, other) => one.idle - other.idle);
const compared = await comparison(values);
const builds = [['present', compared.present]];
if (compared.former) builds.push(['former', compared.former]);
/** By load and figure: the values of each build. */
const figures = new Map();
try {
  for (let round = 1; round <= Number(values.rounds); round += 1) {
    for (const [build, options] of builds) {
      await measureBuild(options, loads, (load, measured) => {
        for (const [figure, value] of Object.entries(measured)) {
          const name = `${load}: ${figure}`;
          const row = figures.get(name) ?? {};
          (row[build] ??= []).push(value);
          figures.set(name, row);
          process.stdout.write(`round ${round}, ${build}, ${name}: ${value.toFixed(2)}\n`);
        }
      });
    }
    builds.reverse();
  }
  process.stdout.write(`\n${formatTable(rowsOf(figures))}\n`);
} finally {
  await compared.remove();
}
