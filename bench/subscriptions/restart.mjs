/**
 * `npm run bench -- restart [--tenants 10000] [--against COMMIT] [stop|kill …]`: restarts an
 * installation with many customers under load. Fails if this build misses an acknowledged event.
 */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import pLimit from 'p-limit';
import { getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { checkOut } from '../support/former-build.mjs';
import { percentile } from '../support/statistics.mjs';
import { Platform } from '../webhooks/platform.mjs';
import { formatTable } from '../webhooks/table.mjs';

const TOPICS = ['orders', 'invoices', 'shipments'];
/** 200 events per second. */
const EVENTS_PER_CALL = 10;
const CALL_EVERY_MS = 50;
const LOAD_MS = 60_000;
const PATIENCE_MS = 120_000;

const { values, positionals } = parseArgs({
  options: { tenants: { type: 'string', default: '10000' }, against: { type: 'string' } },
  allowPositionals: true,
});
const tenants = Number(values.tenants);
const endings = positionals.length > 0 ? positionals : ['stop', 'kill', 'stop'];
const say = (text) => process.stdout.write(`${text}\n`);
let hasRecovered = false;
const isDown = (number) => !hasRecovered && (number % tenants) % 10 === 0;

function forEachTenant(work) {
  const limit = pLimit(16);
  return Promise.all(Array.from({ length: tenants }, (_, tenant) => limit(work, tenant)));
}

/** When each event arrived first, by its number. */
const arrivals = new Map();
const acknowledged = [];
const expected = () => acknowledged.filter(({ number }) => !isDown(number));
const missing = () => expected().filter(({ number }) => !arrivals.has(number)).length;
let published = 0;

const receiver = createServer(async (request, response) => {
  // A kill may cut a request off.
  const event = await json(request).catch(() => undefined);
  if (event === undefined || isDown(event.data.number)) return response.writeHead(503).end();
  if (!arrivals.has(event.data.number)) arrivals.set(event.data.number, performance.now());
  return response.end();
});

async function fill(platform) {
  for (const topic of TOPICS) await platform.call('PUT', `/v1/topics/${topic}`, { partitions: 4 });
  const origin = `http://127.0.0.1:${receiver.address().port}`;
  const subscribe = (tenant) =>
    platform.call('POST', '/v1/subscriptions', {
      id: `hook-${tenant}`,
      kind: 'webhook',
      topics: TOPICS,
      tenant: `tenant-${tenant}`,
      webhook: { url: `${origin}/${tenant}` },
    });
  await forEachTenant(subscribe);
}

/** @returns the call's milliseconds, and whether it succeeded */
async function publish(platform, topic) {
  const numbers = Array.from({ length: EVENTS_PER_CALL }, () => (published += 1));
  const events = numbers.map((number) => ({
    specversion: '1.0',
    source: 'bench',
    type: 'happened',
    id: String(number),
    tenant: `tenant-${number % tenants}`,
    data: { number },
  }));
  const sentAt = performance.now();
  const path = `/v1/topics/${topic}/events`;
  const call = platform.call('POST', path, events, 'application/cloudevents-batch+json');
  const ok = (await Promise.allSettled([call]))[0].status === 'fulfilled';
  for (const number of ok ? numbers : []) acknowledged.push({ number, sentAt });
  return { ok, ms: performance.now() - sentAt };
}

/** Publishes at a fixed rate, however long the calls take. */
async function load(platform, ms) {
  const began = performance.now();
  const calls = [];
  for (let call = 0; call * CALL_EVERY_MS < ms; call += 1) {
    await pause(Math.max(0, began + call * CALL_EVERY_MS - performance.now()));
    calls.push(publish(platform, TOPICS[call % TOPICS.length]));
  }
  return Promise.all(calls);
}

async function untilAllArrive() {
  const end = performance.now() + PATIENCE_MS;
  while (missing() > 0 && performance.now() < end) await pause(200);
}

/** Ends the outage of the failing endpoints, which must then get all their events. */
async function recover(platform) {
  hasRecovered = true;
  const retry = (tenant) => platform.call('POST', `/v1/subscriptions/hook-${tenant}/retry-now`, {});
  await forEachTenant((tenant) => tenant % 10 === 0 && retry(tenant));
  await untilAllArrive();
}

async function restart(platform, build, ending) {
  await Promise.all([load(platform, 3_000), pause(2_000).then(() => platform[ending]())]);
  const began = performance.now();
  await platform.start();
  const listensAt = performance.now();
  const calls = await load(platform, LOAD_MS);
  await untilAllArrive();
  const own = expected().filter(({ sentAt }) => sentAt >= listensAt);
  const arrivalOf = ({ number }) => arrivals.get(number) ?? Infinity;
  const waits = own.map((each) => arrivalOf(each) - each.sentAt);
  const seconds = (ms) => (Number.isFinite(ms) ? `${(ms / 1000).toFixed(1)} s` : 'never');
  const row = {
    build,
    after: ending,
    listens: seconds(listensAt - began),
    'first event': seconds(Math.min(...own.map(arrivalOf)) - began),
    'median wait': seconds(percentile(waits, 0.5)),
    'longest wait': seconds(percentile(waits, 1)),
    'slowest publish': seconds(Math.max(...calls.map(({ ms }) => ms))),
    'failed calls': String(calls.filter(({ ok }) => !ok).length),
    missing: String(missing()),
  };
  say(JSON.stringify(row));
  return row;
}

await getReadyToRun();
await once(receiver.listen(0, '127.0.0.1'), 'listening');
const former = values.against && (await checkOut(values.against));
const platform = await Platform.create({ root: former?.folder });
try {
  say(`Creating ${tenants} webhooks`);
  await fill(platform);
  await load(platform, LOAD_MS);
  const rows = former ? [await restart(platform, 'former', 'stop')] : [];
  platform.use();
  for (const ending of endings) rows.push(await restart(platform, 'this', ending));
  say(`\n${formatTable(rows)}`);
  await recover(platform);
  say(`With all endpoints up, ${missing()} of ${acknowledged.length} events are missing.`);
  if (missing() > 0) process.exitCode = 1;
} finally {
  await platform.remove();
  await former?.remove();
  receiver.close();
}
