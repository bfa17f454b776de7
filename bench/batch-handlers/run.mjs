/**
 * `npm run bench -- batch-handlers [pattern of the loads' names] [--rounds 1] [--partitions 1]
 * [--scale 1]`: `eachBatch` beside the plain client, and `workBatches` beside `work`. See ../README.md.
 */
import { once } from 'node:events';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { Kafka, logLevel, Partitioners } from 'kafkajs';
import { confluentClient } from '../../test/kafka/confluent.mjs';
import { positive } from '../queues/options.mjs';
import { median } from '../support/statistics.mjs';
import { Worker } from '../support/worker.mjs';
import { Platform } from '../webhooks/platform.mjs';
import { formatTable, showSpread } from '../webhooks/table.mjs';

const one = { type: 'string', default: '1' };
const { values, positionals } = parseArgs({
  options: { rounds: one, partitions: one, scale: one },
  allowPositionals: true,
});
const [rounds, partitions, scale] = ['rounds', 'partitions', 'scale'].map((name) =>
  positive(values, name),
);

const PATIENCE_MS = 60_000;
/** The place of the one empty record, on which a failing handler throws. */
const BAD_AT = 100;
const SMALL = { bytes: 300, records: 400_000 * scale, keys: 5_000 };
const LARGE = { bytes: 10_000, records: 40_000 * scale, keys: 5_000 };
/** The first side is the base of the ratios. */
const CONSUMERS = {
  plain: { isPlain: true },
  withMillrace: { aim: 0.9 },
  'a bad record, keys': { fails: true },
  'a bad record, no keys': { fails: true, keys: 0 },
};
const WORKERS = { work: { isPlain: true }, workBatches: { aim: 10 } };
const JOBS = { ...SMALL, waitMs: 5 };
const LOADS = [
  ...['kafkajs', 'confluent'].flatMap((client) =>
    Object.entries({ '300 bytes': SMALL, '10 kB': LARGE }).flatMap(([size, backlog]) =>
      [0, 5].map((waitMs) => [`${client}, ${size}, ${waitMs} ms`, { ...backlog, client, waitMs }]),
    ),
  ),
  ['queue, unordered', JOBS],
  ['queue, ordered, 10 keys', { ...JOBS, ordering: 'key', keys: 10, records: 200_000 * scale }],
].filter(([name]) => new RegExp(positionals[0] ?? '').test(name));
if (LOADS.length === 0) throw new Error(`No load matches ${positionals[0]}.`);

const confluent =
  LOADS.some(([, load]) => load.client === 'confluent') && (await confluentClient());
const platform = await Platform.create();
const { KAFKA_BROKERS, MILLRACE_KAFKA_PORT, MILLRACE_ADMIN_KEY } = platform.environment;
const brokers = (KAFKA_BROKERS || `127.0.0.1:${MILLRACE_KAFKA_PORT}`).split(',');
const millrace = { url: platform.origin, apiKey: MILLRACE_ADMIN_KEY };
const topics = new Set();
let runs = 0;

/** Fills a topic with a backlog. Loads with the same backlog share one. */
async function topicOf({ bytes, records, keys }) {
  const topic = `bench-${process.pid}-${bytes}-${keys}`;
  if (topics.has(topic)) return topic;
  topics.add(topic);
  await platform.call('PUT', `/v1/topics/${topic}`, { partitions });
  const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING });
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  const value = Buffer.from(JSON.stringify({ note: 'x'.repeat(bytes - 11) }));
  const recordOf = (at) => ({
    key: keys > 0 || at === BAD_AT ? `customer-${at % (keys || Infinity)}` : null,
    value: at === BAD_AT ? '' : value,
  });
  const length = Math.floor(500_000 / bytes);
  for (let first = 0; first < records; first += length) {
    const messages = Array.from({ length }, (_, at) => recordOf(first + at));
    await producer.send({ topic, messages });
  }
  await producer.disconnect();
  return topic;
}

async function measure(name, load, side) {
  const topic = await topicOf({ ...load, ...side });
  const group = `bench-${process.pid}-${(runs += 1)}`;
  const profiles = process.env.BENCH_CPU_PROF;
  const folder = profiles && join(profiles, name.replaceAll(/\W+/g, '-'));
  const profiling = folder ? `--cpu-prof --cpu-prof-dir=${folder}` : '';
  // kafkajs causes this warning at each start.
  const variables = { NODE_OPTIONS: `--disable-warning=TimeoutNegativeWarning ${profiling}` };
  const service = new Worker(join(import.meta.dirname, 'service.mjs'), variables);
  const exit = once(service.child, 'exit');
  const stalled = setTimeout(() => {
    console.error(`${name} has stalled.`);
    service.stop();
  }, PATIENCE_MS);
  const run = { side, load, topic, group, brokers, millrace, confluent };
  const figures = await service.call(load.client ? 'consume' : 'work', run).finally(() => {
    clearTimeout(stalled);
    service.stop();
    return exit;
  });
  if (!load.client) await platform.call('DELETE', `/v1/subscriptions/${group}`);
  else if (!side.isPlain) await platform.call('DELETE', `/v1/subscriptions/${group}.${topic}`);
  return figures;
}

async function compare(name, load) {
  // After a failure the queue sets the pace, whatever the handler costs. Leaving these out saves time.
  const sides = Object.entries(load.client ? CONSUMERS : WORKERS).filter(
    ([, { fails }]) => !(fails && load.client === 'confluent' && load.waitMs === 0),
  );
  const results = sides.map(() => []);
  for (let round = 0; round < rounds; round += 1)
    for (const [at, [title, side]] of sides.entries())
      results[at].push(await measure(`${name}, ${title}`, load, side));
  const rows = sides.map(([title, { aim }], at) => {
    const show = (figure) => showSpread(results[at].map((each) => each[figure]));
    const ratios = results[at].map(({ rate }, round) => rate / results[0][round].rate);
    return {
      [name]: title,
      'a second': show('rate'),
      ratio: showSpread(ratios),
      aim: aim ? `${aim}: ${median(ratios) >= aim ? 'met' : 'MISSED'}` : '',
      'median batch': show('size'),
      'longest pause, ms': show('pauseMs'),
      "service's µs": show('cpu'),
    };
  });
  console.log(`${formatTable(rows)}\n`);
}

try {
  for (const [name, load] of LOADS)
    if (load.client === 'confluent' && !confluent) console.log(`${name} needs a C++ compiler.\n`);
    else await compare(name, load);
} finally {
  await platform.remove();
}
