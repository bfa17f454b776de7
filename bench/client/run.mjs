/** `npm run bench -- client`: `subscribe` and `millrace export`. See ../README.md. */
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { join } from 'node:path';
import { Pool } from 'undici';
import { buildPackages } from '../../scripts/ready-to-run.mjs';
import { median } from '../support/statistics.mjs';
import { Platform } from '../webhooks/platform.mjs';

const STORED = 200_000;
const ROUNDS = 3;
const COMMAND = join(import.meta.dirname, '../../packages/cli/bin/millrace.mjs');

await buildPackages();
const { Millrace } = await import('@millrace/client');
const platform = await Platform.create();
const { origin: url, authorization } = platform;
const apiKey = platform.environment.MILLRACE_ADMIN_KEY;
const millrace = new Millrace({ url, apiKey });
const pool = new Pool(url);

const eventOf = (n) => ({
  type: 'order.created',
  key: `customer-${n % 1000}`,
  data: { orderId: `order-${n}`, total: n % 500, note: 'x'.repeat(90) },
});

/** Keeps calls under way while `more` is true. @returns their number */
async function load(calls, more, publish) {
  let count = 0;
  const caller = async () => {
    while (more(count)) await publish(eventOf(count++));
  };
  await Promise.all(Array.from({ length: calls }, caller));
  return count;
}

async function bareRead(stream) {
  const headers = { authorization, accept: 'application/x-ndjson' };
  const { body } = await pool.request({
    method: 'GET',
    path: `/v1/streams/${stream}/events`,
    headers,
  });
  let [count, rest] = [0, ''];
  for await (const chunk of body) {
    const lines = (rest + chunk).split('\n');
    rest = lines.pop();
    for (const line of lines) if (JSON.parse(line).event && ++count === STORED) return count;
  }
  throw new Error(`The stream ended after ${count} events.`);
}

async function subscribe(stream) {
  let count = 0;
  for await (const { event } of millrace.subscribe(stream)) if (event && ++count === STORED) break;
  return count;
}

async function exportAll() {
  const child = spawn(process.execPath, [COMMAND, 'export', 'stored', '--from', 'earliest'], {
    env: { ...process.env, MILLRACE_URL: url, MILLRACE_API_KEY: apiKey },
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  let count = 0;
  child.stdout.on('data', (chunk) => {
    for (let at = chunk.indexOf(10); at >= 0; at = chunk.indexOf(10, at + 1)) count += 1;
  });
  const [code] = await once(child, 'close');
  if (code !== 0 || count !== STORED) throw new Error(`export wrote ${count} lines: code ${code}`);
  return count;
}

/** Runs the contenders in turns, each time with a new stream. @returns their events a second */
async function rates(...contenders) {
  const rounds = contenders.map(() => []);
  for (let round = 0; round <= ROUNDS; round += 1)
    for (const [index, contender] of contenders.entries()) {
      const stream = { id: randomUUID(), topic: 'stored', kind: 'stream', start: 'earliest' };
      await platform.call('POST', '/v1/subscriptions', stream);
      const began = performance.now();
      const count = await contender(stream.id);
      if (round > 0) rounds[index].push((count * 1000) / (performance.now() - began));
    }
  return rounds.map(median);
}

const shown = (rate) => `${Math.round(rate).toLocaleString('en')}/s`;
const compared = ([own, bare]) =>
  `${shown(own)}, bare ${shown(bare)}: ${(own / bare).toFixed(2)} (target 0.9)`;

try {
  await platform.call('PUT', '/v1/topics/stored', {});
  await load(
    1_000,
    (count) => count < STORED,
    (event) => millrace.publish('stored', event),
  );
  console.log(`subscribe  ${compared(await rates(subscribe, bareRead))}`);
  console.log(`export     ${shown(...(await rates(exportAll)))} (target 50,000/s)`);
} finally {
  await pool.destroy();
  await platform.remove();
}
