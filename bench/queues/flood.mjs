/**
 * `npm run bench -- flood [--events 200000]`: how long a message waits behind a flood of other
 * tenants or keys at their limit, in one partition. A stream over the same events is the measure.
 */
import { parseArgs } from 'node:util';
import { getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { paths } from '../bulk/paths.mjs';
import { cpuSecondsOf } from '../support/cpu-seconds.mjs';
import { dataOf, eventType } from '../webhooks/events.mjs';
import { Platform } from '../webhooks/platform.mjs';

const { values } = parseArgs({ options: { events: { type: 'string', default: '200000' } } });
const count = Number(values.events);
const EVENTS_A_REQUEST = 500;
const DRAINED = Math.min(10_000, count / 2);
const GIVE_UP_MS = 120_000;
const OTHER = 'other';

const scenarios = [
  { name: 'one-tenant', setting: 'perTenant', attribute: 'tenant', groups: 1 },
  { name: 'one-key', setting: 'perKey', attribute: 'partitionkey', groups: 1 },
  { name: 'many-tenants', setting: 'perTenant', attribute: 'tenant', groups: 500 },
];

let published = 0;

function publish({ name, attribute }, groups) {
  const events = groups.map((group) => ({
    specversion: '1.0',
    id: String((published += 1)),
    source: '/bench',
    type: eventType,
    [attribute]: group,
    data: JSON.parse(dataOf(published)),
  }));
  const type = 'application/cloudevents-batch+json';
  return platform.call('POST', `/v1/topics/${name}/events`, events, type);
}

async function timed({ name }, title, run) {
  const cpu = await cpuSecondsOf(platform.pid);
  const start = performance.now();
  await run();
  const ms = Math.round(performance.now() - start);
  const cpuMs = Math.round(((await cpuSecondsOf(platform.pid)) - cpu) * 1000);
  process.stdout.write(`${name}, ${title}: ${ms} ms, processor ${cpuMs} ms\n`);
}

/** Receives until it has acknowledged `wanted` messages that fit. All others stay leased. */
async function work({ name }, wanted, fits) {
  const call = (verb, body) => platform.call('POST', `/v1/queues/${name}/${verb}`, body);
  const deadline = performance.now() + GIVE_UP_MS;
  for (let left = wanted; left > 0;) {
    if (performance.now() > deadline) throw new Error(`${name}: ${left} messages did not come.`);
    const { messages } = await call('receive', { max: 100, waitSeconds: 1 });
    const receipts = messages.filter(fits).map(({ receipt }) => receipt);
    if (receipts.length > 0) await call('ack', { receipts });
    left -= receipts.length;
  }
}

const define = ({ name, setting }, concurrency) =>
  platform.call('PUT', `/v1/subscriptions/${name}`, {
    topic: name,
    kind: 'queue',
    start: 'earliest',
    queue: { leaseSeconds: 3_600, [setting]: { concurrency } },
  });

async function overtake(scenario) {
  await publish(scenario, [OTHER]);
  await work(scenario, 1, ({ event }) => event[scenario.attribute] === OTHER);
}

async function flood(scenario) {
  const { name, groups } = scenario;
  await platform.call('PUT', `/v1/topics/${name}`, { partitions: 1 });
  for (let first = 0; first < count; first += EVENTS_A_REQUEST) {
    const groupAt = (_, index) => `group-${Math.floor(((first + index) * groups) / count)}`;
    await publish(scenario, Array.from({ length: EVENTS_A_REQUEST }, groupAt));
  }
  await timed(scenario, 'a stream', () => paths.ndjson.run({ platform, name, count }));
  await define(scenario, 2);
  await timed(scenario, 'the first other message', () => overtake(scenario));
  await timed(scenario, 'the next one', () => overtake(scenario));
}

await getReadyToRun();
const platform = await Platform.create();
try {
  for (const scenario of scenarios) await flood(scenario);
  await platform.kill();
  await platform.start();
  for (const scenario of scenarios)
    await timed(scenario, 'another after kill -9', () => overtake(scenario));
  for (const scenario of scenarios) {
    await define(scenario, 2 + Math.ceil(100 / scenario.groups));
    await timed(scenario, `${DRAINED} of the flood`, () => work(scenario, DRAINED, () => true));
  }
} finally {
  await platform.remove();
}
