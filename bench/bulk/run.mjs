/**
 * `npm run bench -- bulk [path …] [--against <commit>] [--rounds 3] [--events 200000] [--minutes 10]`:
 * processor time and memory of the application where events travel together. Linux only.
 * `--traces 0.01` compares tracing at this ratio with none.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { mixed } from '../cost/loads.mjs';
import { cpuSecondsOf } from '../support/cpu-seconds.mjs';
import { comparison } from '../support/comparison.mjs';
import { residentMegabytes, watchMemory } from '../support/meters.mjs';
import { median } from '../support/statistics.mjs';
import { Bench } from '../webhooks/bench.mjs';
import { Platform } from '../webhooks/platform.mjs';
import { formatTable, showSpread } from '../webhooks/table.mjs';
import { storedToNdjson } from './floors/stored-to-ndjson.mjs';
import { paths, publishAll } from './paths.mjs';

const PARTITIONS = 4;
/** A process that has just started still loads its tables and joins its groups. */
const SETTLING_MS = 2_000;
const MEMORY_AIM = 0.4;
const MIXED = 'mixed';

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    against: { type: 'string' },
    traces: { type: 'string' },
    rounds: { type: 'string', default: '3' },
    events: { type: 'string', default: '200000' },
    minutes: { type: 'string', default: '10' },
  },
});
const known = [...Object.keys(paths), MIXED];
const names = positionals.length > 0 ? positionals : known;
const unknown = names.find((name) => !known.includes(name));
if (unknown) throw new Error(`There is no path ${unknown}: ${known.join(', ')}`);

/** By title: `{ aim, present: [], former: [], floor: [] }`, with a value for each round. */
const rows = new Map();

function note(title, aim, column, value) {
  if (!rows.has(title)) rows.set(title, { aim });
  (rows.get(title)[column] ??= []).push(value);
  process.stdout.write(`${column}, ${title}: ${value.toFixed(1)}\n`);
}

/** Starts a build and stores its events. */
async function prepare(column, options, bench) {
  const platform = await Platform.create(options);
  const backlog = { platform, bench, name: 'backlog', count: Number(values.events) };
  builds.push({ column, platform, backlog });
  await platform.call('PUT', `/v1/topics/${backlog.name}`, { partitions: PARTITIONS });
  await publishAll(backlog);
  await platform.stop();
}

/** Runs `measure` with new processes, so that earlier work does not count as memory at rest. */
async function afresh(running, measure) {
  await Promise.all(running.map(({ platform }) => platform.start()));
  await pause(SETTLING_MS);
  await measure();
  await Promise.all(running.map(({ platform }) => platform.stop()));
}

/** The builds take turns. Round 0 does not count: V8 compiles the code meanwhile. */
async function measurePath({ title, aim, run, floor = storedToNdjson }) {
  const growths = await Promise.all(builds.map(({ platform }) => watchMemory(platform)));
  for (let round = 0; round <= Number(values.rounds); round += 1) {
    for (const { column, platform, backlog } of round % 2 ? builds : builds.toReversed()) {
      const before = await cpuSecondsOf(platform.pid);
      const count = (await run(backlog)) ?? backlog.count;
      const seconds = (await cpuSecondsOf(platform.pid)) - before;
      if (round > 0) note(`${title}, µs`, aim, column, (seconds * 1e6) / count);
    }
  }
  note(`${title}, µs`, aim, 'floor', await floor(builds[0].backlog));
  for (const [index, { column }] of builds.entries())
    note(`${title}, MB above rest`, MEMORY_AIM, column, await growths[index]());
}

async function measureMixed({ column, platform }, bench) {
  const atRest = await residentMegabytes(platform);
  const load = { minutes: Number(values.minutes), perSecond: 400 };
  const [megabytes, perSecond] = Object.values(await mixed(bench, load, platform));
  const title = `${load.minutes} minutes of mixed load`;
  note(`${title}, MB above rest`, MEMORY_AIM, column, megabytes - atRest);
  note(`${title}, events/s`, undefined, column, perSecond);
}

function tableRow([title, { aim, present, former, floor }]) {
  const ratios = former && present.map((value, round) => value / former[round]);
  return {
    path: title,
    present: showSpread(present),
    floor: floor ? showSpread(floor) : '',
    ...(former && {
      [compared.title]: showSpread(former),
      ratio: showSpread(ratios),
      aim:
        aim === undefined || values.traces
          ? ''
          : `${aim}: ${median(ratios) <= aim ? 'met' : 'MISSED'}`,
    }),
  };
}

await getReadyToRun();
const compared = await comparison(values);
const bench = new Bench(undefined, 1);
const builds = [];
try {
  await prepare('present', compared.present, bench);
  if (compared.former) await prepare('former', compared.former, bench);
  for (const name of names.filter((each) => each !== MIXED))
    await afresh(builds, () => measurePath(paths[name]));
  if (names.includes(MIXED))
    await afresh(builds, () => Promise.all(builds.map((build) => measureMixed(build, bench))));
  process.stdout.write(
    `\nNode ${process.versions.node}\n${formatTable([...rows].map(tableRow))}\n`,
  );
} finally {
  bench.stop();
  for (const { platform } of builds) await platform.remove();
  await compared.remove();
}
