/**
 * `npm run bench -- jobs [scenario …] [--against COMMIT] [--systems a,b] [--rounds 3] [--scale 1]
 * [--far] [--https] [--github] [--chart FILE]`: Millrace as applications call it, beside peers and a
 * floor. See ../README.md.
 */
import { writeFile } from 'node:fs/promises';
import { cpus } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { Certificates } from '../customers/certificates.mjs';
import { choose, positive } from '../queues/options.mjs';
import { checkOut } from '../support/former-build.mjs';
import { Worker } from '../support/worker.mjs';
import { showSpread } from '../webhooks/table.mjs';
import { FarLinks } from './far.mjs';
import { chartOf, compare, tableBySystem, tableOf } from './report.mjs';
import { scenarios } from './scenarios.mjs';
import { startSystem, systems } from './systems.mjs';

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    against: { type: 'string' },
    systems: { type: 'string' },
    far: { type: 'boolean' },
    https: { type: 'boolean' },
    github: { type: 'boolean' },
    chart: { type: 'string' },
    rounds: { type: 'string', default: '3' },
    scale: { type: 'string', default: '1' },
  },
});
const [rounds, scale] = ['rounds', 'scale'].map((option) => positive(values, option));
const all = Object.keys(scenarios);
const table = all.filter((name) => name.startsWith('handle-'));
const names = choose(
  all,
  positionals.flatMap((name) => (name === 'handle' ? table : name)),
);
const wanted = new Set(['millrace', ...choose(Object.keys(systems), values.systems?.split(','))]);
if (values.against === undefined) wanted.delete('before');
else wanted.add('before');

/** The running systems, each with the process of its load. */
const entrants = [];

async function measure(name) {
  const { systems: taking, warmUps = 1, atOnce, bySystem, rows, ...scenario } = scenarios[name];
  const order = entrants.filter(({ system }) => taking.includes(system));
  const results = [];
  for (let round = 1 - warmUps; round <= rounds; round += 1) {
    const figures = {};
    const take = async (entrant) => {
      figures[entrant.system] = await scenario.measure(entrant, scale);
      const line = Object.entries(figures[entrant.system]).map(
        ([key, value]) => `${key} ${showSpread([value])}`,
      );
      console.log(
        `${name}, ${round > 0 ? round : 'warm-up'}, ${entrant.system}: ${line.join(', ')}`,
      );
    };
    if (atOnce) await Promise.all(order.map(take));
    else for (const entrant of order) await take(entrant);
    order.reverse();
    if (round > 0) results.push(figures);
  }
  if (bySystem) console.log(`\n${tableBySystem(taking, results)}`);
  return rows.map((row) => compare(row, results));
}

await getReadyToRun();
const former = values.against === undefined ? undefined : await checkOut(values.against);
const far = values.far ? new FarLinks() : undefined;
const certificates = values.https ? new Certificates(['127.0.0.1']) : undefined;
try {
  for (const system of wanted) {
    if (!names.some((name) => scenarios[name].systems.includes(system))) continue;
    const root = system === 'before' ? former.folder : undefined;
    const server = await startSystem(system, { root, far, certificates });
    entrants.push({
      system,
      server,
      far,
      github: values.github,
      load: new Worker(join(import.meta.dirname, 'load.mjs'), certificates?.environment),
    });
  }
  const rows = [];
  for (const name of names) rows.push(...(await measure(name)));
  console.log(`\nnpm run bench -- jobs ${process.argv.slice(2).join(' ')}`);
  console.log(
    `${new Date().toISOString()}, Node ${process.version}, ${cpus().length} × ${cpus()[0]?.model}\n`,
  );
  for (const { system, server } of entrants) console.log(`- ${system}: ${server.title}`);
  if (certificates) console.log(`- ${certificates.describeGroup()}`);
  if (far) console.log(`- each link adds ${(await far.addedMs()).toFixed(2)} ms to a round trip`);
  if (rows.length > 0) console.log(`\n${tableOf(rows)}`);
  if (values.chart) await writeFile(values.chart, chartOf(rows));
} finally {
  for (const { load, fronts = [], server } of entrants) {
    for (const each of [load, ...fronts.map((front) => front.load)]) each.stop();
    await server.stop();
  }
  far?.stop();
  certificates?.remove();
  await former?.remove();
}
