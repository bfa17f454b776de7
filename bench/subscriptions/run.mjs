/**
 * `npm run bench -- subscriptions [--rounds 3]`: a Millrace with 10,000 subscriptions in turns with
 * one that has 10. Prints one table. Linux only.
 */
import { parseArgs } from 'node:util';
import { getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { median } from '../support/statistics.mjs';
import { Bench } from '../webhooks/bench.mjs';
import { Platform } from '../webhooks/platform.mjs';
import { formatTable, showSpread } from '../webhooks/table.mjs';
import { Installation } from './installation.mjs';
import { atRest, fullSpeed, newDefinition, replay, scrapes, start } from './measurements.mjs';

const SIZES = [
  { topics: 1, subscriptions: 10, onFirst: 10 },
  { topics: 100, subscriptions: 10_000, onFirst: 1_000 },
];

const { values } = parseArgs({ options: { rounds: { type: 'string', default: '3' } } });
const say = (text) => process.stdout.write(`${text}\n`);
const installations = [];
/** By name: the values of each installation. */
const figures = new Map();

async function inTurns(measure) {
  for (const [index, installation] of installations.entries()) {
    for (const [name, value] of Object.entries(await measure(installation))) {
      if (!figures.has(name)) figures.set(name, [[], []]);
      figures.get(name)[index].push(value);
      say(`${installation.size.subscriptions} subscriptions, ${name}: ${value.toFixed(1)}`);
    }
  }
}

const rowOf = ([figure, [few, many]]) => ({
  figure,
  '10 subscriptions': showSpread(few),
  '10,000': showSpread(many),
  ratio: (median(many) / median(few)).toFixed(2),
});

await getReadyToRun();
const bench = new Bench(undefined, 1);
try {
  for (const size of SIZES) {
    // Two installations must not share their servers.
    const platform = await Platform.create({ without: ['KAFKA_BROKERS', 'DATABASE_URL'] });
    const installation = new Installation(bench, platform, size);
    installations.push(installation);
    say(`Creating ${size.subscriptions} subscriptions`);
    await installation.create();
    await installation.delivers();
  }
  await inTurns(start);
  // Warms the code up.
  for (const installation of installations) await fullSpeed(installation);
  for (let round = 0; round < Number(values.rounds); round += 1) await inTurns(fullSpeed);
  for (const measure of [atRest, scrapes, newDefinition, replay]) await inTurns(measure);
  say(`\n${formatTable([...figures].map(rowOf))}`);
} finally {
  bench.stop();
  await Promise.all(installations.map(({ platform }) => platform.remove()));
}
