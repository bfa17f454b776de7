/**
 * `npm run bench -- console [--rounds 5] [--subscriptions 10000] [--rate 2000]`: the console in
 * Chromium, on a Millrace with 10 subscriptions in turns with one that has many. Prints one table.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { bringUpToDate, getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { launchChromium } from '../../test/console/support/chromium.mjs';
import { Installation } from '../subscriptions/installation.mjs';
import { monotonicMs } from '../support/monotonic.mjs';
import { Bench } from '../webhooks/bench.mjs';
import { countStored, rateWithin } from '../webhooks/figures.mjs';
import { Platform } from '../webhooks/platform.mjs';
import { formatTable, rowsOf } from '../webhooks/table.mjs';
import { coldList, listAndSearch, startPage } from './visits.mjs';

const WARM_UP_MS = 2_000;
const PUBLISHERS = 128;
const BATCH = 20;
/** It is the last one by id. */
const SOUGHT = 'wanted';

const option = (value) => ({ type: 'string', default: String(value) });
const { values } = parseArgs({
  options: { rounds: option(5), subscriptions: option(10_000), rate: option(2_000) },
});
const say = (text) => process.stdout.write(`${text}\n`);
const platforms = [];

async function install(bench, subscriptions) {
  say(`Creating ${subscriptions} subscriptions`);
  const platform = await Platform.create({ without: ['KAFKA_BROKERS', 'DATABASE_URL'] });
  platforms.push(platform);
  const size = { subscriptions, topics: 1 + Math.ceil((subscriptions - 10) / 100), onFirst: 10 };
  const installation = new Installation(bench, platform, size);
  await installation.create();
  await platform.call('POST', '/v1/subscriptions', {
    id: SOUGHT,
    topic: 'topic-0',
    kind: 'stream',
  });
  await installation.delivers();
  return installation;
}

/** The start page while events are published and delivered, and their rate during the visit. */
async function underLoad(browser, installation, batch) {
  const [published, visit] = await Promise.all([
    installation.publish({
      publishers: Math.ceil(PUBLISHERS / batch),
      perSecond: values.rate / batch,
      batch,
    }),
    pause(WARM_UP_MS).then(async () => {
      const from = monotonicMs();
      const start = await startPage(browser, installation.platform);
      const to = monotonicMs();
      await installation.bench.stopPublishing();
      return { start, from, to };
    }),
  ]);
  await installation.arrivals(countStored(published) * batch);
  return { start: visit.start, rate: rateWithin(published.storedAt, visit) * batch };
}

const atRest = async (browser, { platform }) => ({
  start: await startPage(browser, platform),
  coldList: await coldList(browser, platform),
  ...(await listAndSearch(browser, platform, SOUGHT)),
});

async function round(browser, small, large) {
  const few = await atRest(browser, small);
  const many = await atRest(browser, large);
  const loaded = await underLoad(browser, small, 1);
  const batched = await underLoad(browser, small, BATCH);
  const time = (name, figures, field, limit) => ({
    name,
    unit: 'ms',
    value: figures[field],
    reference: { name: '10 at rest:', value: few[field] },
    aim: limit && { text: `≤ ${limit}`, met: (ms) => ms <= limit },
  });
  const size = `${values.subscriptions} subscriptions`;
  return [
    time('start page, cold cache, under load', loaded, 'start', 1_000),
    { name: 'load meanwhile', unit: 'events/s', value: loaded.rate },
    time('start page, cold cache, under batched load', batched, 'start', 1_000),
    { name: 'batched load meanwhile', unit: 'events/s', value: batched.rate },
    time(`start page, cold cache, ${size}`, many, 'start', 1_000),
    time(`list after a click, ${size}`, many, 'list', 300),
    time(`search, ${size}`, many, 'search', 300),
    time(`list, cold cache, ${size}`, many, 'coldList'),
  ];
}

await getReadyToRun();
await bringUpToDate(['console']);
const browser = await launchChromium();
const bench = new Bench(undefined, 1);
try {
  const small = await install(bench, 10);
  const large = await install(bench, Number(values.subscriptions));
  const rounds = [];
  while (rounds.length <= Number(values.rounds)) {
    say(rounds.length === 0 ? 'Warming up' : `Round ${rounds.length}`);
    rounds.push(await round(browser, small, large));
  }
  say(`\n${formatTable(rowsOf([['console', rounds.slice(1)]]))}`);
} finally {
  bench.stop();
  await Promise.all([browser.close(), ...platforms.map((platform) => platform.remove())]);
}
