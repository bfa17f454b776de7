/**
 * `npm run bench -- results [--rounds 5] [--waits 1000] [--sizes 5,20,60]`: waits for results of so
 * many kB, against waits for results of 3 kB in the same round.
 */
import { randomBytes } from 'node:crypto';
import { subscribe } from 'node:diagnostics_channel';
import { parseArgs } from 'node:util';
import { buildPackages, getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { createQueue } from '../support/create-queue.mjs';
import { usageOfAll } from '../support/meters.mjs';
import { median } from '../support/statistics.mjs';
import { Platform } from '../webhooks/platform.mjs';
import { formatTable } from '../webhooks/table.mjs';

const text = (value) => ({ type: 'string', default: value });
const options = { rounds: text('5'), waits: text('1000'), sizes: text('5,20,60') };
const { values } = parseArgs({ options });
const KILOBYTES = [3, ...values.sizes.split(',').map(Number)];

await getReadyToRun();
await buildPackages();
const { Millrace } = await import('../../packages/client/dist/index.js');
const platform = await Platform.create({ without: ['KAFKA_BROKERS', 'DATABASE_URL'] });
let requests = 0;
const client = new Millrace({
  url: platform.origin,
  apiKey: platform.authorization.split(' ')[1],
});
subscribe(
  'http.client.request.start',
  ({ request }) => (requests += request.path.endsWith('/waits')),
);

/** The clock runs from the first publish until the last wait has its result. */
async function measure(name, kilobytes) {
  await createQueue(client, name, { topic: name, queue: { resultSeconds: 600 } });
  // Random text, because Postgres and Kafka would compress a repeated letter.
  const value = randomBytes(kilobytes * 750).toString('base64');
  const stop = new AbortController();
  const worker = client.work(name, () => value, { concurrency: 10, signal: stop.signal });
  const run = async () => {
    const { result } = await client.waitFor(await client.publish(name, {}), {
      timeoutSeconds: 600,
    });
    if (result !== value) throw new Error('A wait has ended without its result.');
  };
  await run();
  const [before, first, began] = [await usageOfAll(platform), requests, performance.now()];
  await Promise.all(Array.from({ length: Number(values.waits) }, run));
  const ms = performance.now() - began;
  const cpu = ((await usageOfAll(platform)).cpuSeconds - before.cpuSeconds) * 1000;
  stop.abort();
  await worker;
  await client.subscriptions.delete(name);
  return { ms, cpu, requests: requests - first };
}

const spread = (all, digits) =>
  `${median(all).toFixed(digits)} (${Math.min(...all).toFixed(digits)} to ${Math.max(...all).toFixed(digits)})`;

try {
  const rounds = [];
  // Round 0 warms up.
  for (let round = 0; round <= Number(values.rounds); round += 1) {
    const figures = {};
    for (const size of round % 2 ? KILOBYTES.toReversed() : KILOBYTES)
      figures[size] = await measure(`results-${round}-${size}`, size);
    if (round > 0) rounds.push(figures);
  }
  const rows = KILOBYTES.map((size) => {
    const of = (figure) => rounds.map((each) => each[size][figure]);
    const ratios = (figure) => rounds.map((each) => each[size][figure] / each[3][figure]);
    return {
      kB: String(size),
      ms: spread(of('ms'), 0),
      'time / 3 kB': spread(ratios('ms'), 2),
      "servers' CPU ms": spread(of('cpu'), 0),
      'CPU / 3 kB': spread(ratios('cpu'), 2),
      'requests to /waits': spread(of('requests'), 0),
    };
  });
  process.stdout.write(`${formatTable(rows)}\n`);
} finally {
  await platform.remove();
}
