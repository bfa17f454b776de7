/**
 * `npm run bench -- lookups [--events 2000000] [--partitions 4] [--rounds 5]`: lookups with block
 * filters against a full read, the filters' size, and the rates while they are built.
 */
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { median } from '../support/statistics.mjs';
import { Platform } from '../webhooks/platform.mjs';
import { formatTable, showSpread } from '../webhooks/table.mjs';

const BATCH = 500;
const EVENTS_PER_ORDER = 4;
const LOOKUPS = 15;
/** The builder notices a lost lease only after its turn. */
const TURN_MS = 10_000;

const option = (value) => ({ type: 'string', default: value });
const { values } = parseArgs({
  options: { events: option('2000000'), partitions: option('4'), rounds: option('5') },
});
const [events, partitions, rounds] = [values.events, values.partitions, values.rounds].map(Number);
const eventsPerRound = Math.ceil(events / 10 / BATCH) * BATCH;
const say = (text) => process.stdout.write(`${text}\n`);

await getReadyToRun();
const { connect } = await import('../support/embedded-database.mjs');
const platform = await Platform.create({ without: ['KAFKA_BROKERS', 'DATABASE_URL'] });
const database = await connect(platform, 'activity');
const post = (path, body, type) => platform.call('POST', `/v1/${path}`, body, type);
const numberOf = async (sql) => Number(Object.values((await database.query(sql)).rows[0])[0]);
const filtered = () => numberOf('SELECT sum(to_offset - from_offset) FROM block_filters');
const fourTimes = (work) => Promise.all(Array.from({ length: 4 }, work));
const orderOf = (number) => Math.floor(number / EVENTS_PER_ORDER);

async function timed(work) {
  const begun = performance.now();
  await work();
  return performance.now() - begun;
}

async function create(topic) {
  const { kafkaTopicId } = await platform.call('PUT', `/v1/topics/${topic}`, { partitions });
  await post('subscriptions', { id: topic, topic, kind: 'queue' });
  return kafkaTopicId;
}

function publish(topic, count) {
  const eventOf = (number) => ({
    specversion: '1.0',
    id: `job-${number}`,
    source: `/topics/${topic}`,
    type: 'order.paid',
    partitionkey: `order-${orderOf(number)}`,
    correlationid: `chain-${orderOf(number)}`,
    data: { note: 'x'.repeat(60) },
  });
  let next = 0;
  return fourTimes(async () => {
    while (next < count) {
      const first = next;
      next += BATCH;
      const batch = Array.from({ length: BATCH }, (_, at) => eventOf(first + at));
      await post(`topics/${topic}/events`, batch, 'application/cloudevents-batch+json');
    }
  });
}

function deliver(queue, count) {
  let left = count;
  return fourTimes(async () => {
    while (left > 0) {
      const { messages } = await post(`queues/${queue}/receive`, { max: 100, waitSeconds: 0 });
      left -= messages.length;
      const receipts = messages.map(({ receipt }) => receipt);
      if (receipts.length > 0) await post(`queues/${queue}/ack`, { receipts });
    }
  });
}

/** Repeats a request while its search is unfinished. @returns undefined for 404 */
async function get(path) {
  for (;;) {
    const headers = { authorization: platform.authorization };
    const response = await fetch(`${platform.origin}/v1/${path}`, { headers });
    const body = await response.json();
    if (response.ok) return body;
    if (response.status === 404) return undefined;
    if (response.status !== 503) throw new Error(JSON.stringify(body));
  }
}

async function findKey(number) {
  let [found, cursor] = [0, ''];
  while (cursor !== null) {
    const page = await get(`events?exact=order-${orderOf(number)}${cursor && `&cursor=${cursor}`}`);
    [found, cursor] = [found + page.data.length, page.nextCursor];
  }
  return found === EVENTS_PER_ORDER;
}

async function findTimeline(number) {
  const path = `timelines/chain-${orderOf(number)}`;
  let page = await get(path);
  while (page.nextCursor !== null) page = await get(`${path}?cursor=${page.nextCursor}`);
  return page.totals.events === EVENTS_PER_ORDER;
}

/** Each returns whether the answer was right. */
const lookups = {
  'old job': (number) => get(`queues/orders/jobs/job-${number}`),
  'unknown job': async (number) => !(await get(`queues/orders/jobs/none-${number}`)),
  key: findKey,
  timeline: findTimeline,
};

/** No number is asked twice, because a process remembers its searches. */
async function measure(name, index) {
  const number = Math.floor((index / LOOKUPS) * (events / 2));
  return timed(async () => {
    if (!(await lookups[name](number))) throw new Error(`Wrong answer: ${name} ${number}`);
  });
}

/** Stops the builder by taking its lease, or lets it begin again. */
async function setBuilding(topicId, isOn) {
  await database.query(
    `INSERT INTO searched_topics (topic_id, leased_until) VALUES ($1, $2)
     ON CONFLICT (topic_id) DO UPDATE SET builder = NULL, leased_until = $2`,
    [topicId, isOn ? '-infinity' : 'infinity'],
  );
  if (!isOn) return pause(TURN_MS);
  await database.query('TRUNCATE block_filters');
  await post('topics/orders/events?id=wake', {});
  await get('events?topic=orders&exact=wake&limit=1');
  while ((await filtered()) === 0) await pause(100);
}

async function logBytes(topicId) {
  const files = await readdir(platform.dataDir, { recursive: true });
  const own = files.filter((f) => f.endsWith('.log') && f.includes(topicId.replaceAll('-', '')));
  const sizes = await Promise.all(own.map((file) => stat(join(platform.dataDir, file))));
  return sizes.reduce((sum, { size }) => sum + size, 0);
}

async function compareLookups(topicId) {
  await setBuilding(topicId, false);
  const full = {};
  for (const name of Object.keys(lookups)) full[name] = await measure(name, 0);
  const buildMs = await timed(async () => {
    await setBuilding(topicId, true);
    while ((await filtered()) < events - 2_000) await pause(500);
  });
  const rows = [];
  for (const name of Object.keys(lookups)) {
    const times = [];
    for (let index = 1; index <= LOOKUPS; index += 1) times.push(await measure(name, index));
    rows.push({
      lookup: name,
      'full read ms': full[name].toFixed(0),
      'p50 ms': median(times).toFixed(0),
      'slowest ms': Math.max(...times).toFixed(0),
      'times faster': (full[name] / median(times)).toFixed(0),
    });
  }
  const size = await numberOf(`SELECT pg_total_relation_size('block_filters')`);
  const log = await logBytes(topicId);
  say(`${formatTable(rows)}\nBuilding took ${(buildMs / 1_000).toFixed(0)} s.`);
  say(`Filters: ${size} bytes, ${((100 * size) / log).toFixed(2)} % of the log's ${log}.`);
}

async function compareRates(topicId) {
  await create('load');
  const rateOf = async (work) =>
    Math.round((1_000 * eventsPerRound) / (await timed(() => work('load', eventsPerRound))));
  const round = async () => ({ published: await rateOf(publish), acked: await rateOf(deliver) });
  await round();
  const rows = [];
  for (let index = 0; index < 2 * rounds; index += 1) {
    const building = index % 2 === 1;
    await setBuilding(topicId, building);
    const before = await filtered();
    rows.push({ building, ...(await round()), 'events filtered': (await filtered()) - before });
  }
  const asText = (row) => Object.entries(row).map(([name, value]) => [name, String(value)]);
  say(formatTable(rows.map((row) => Object.fromEntries(asText(row)))));
  for (const name of ['published', 'acked']) {
    const ratios = rows.flatMap((row, at) => (row.building ? row[name] / rows[at - 1][name] : []));
    say(`Events ${name} a second while building: ${showSpread(ratios)} of the rate`);
  }
}

try {
  const topicId = await create('orders');
  say(`Publishing ${events} events`);
  await publish('orders', events);
  await compareLookups(topicId);
  if (rounds > 0) await compareRates(topicId);
} finally {
  await database.end();
  await platform.remove();
}
