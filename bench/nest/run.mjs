/**
 * `npm run bench -- nest [rounds] [pattern of the loads' names] [--against COMMIT] [--sides a,b]`:
 * `MillraceServer` beside Nest's Kafka transport, a floor and an earlier build. See ../README.md.
 */
import { fork } from 'node:child_process';
import { on, once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Kafka, logLevel, Partitioners } from 'kafkajs';
import { loadPayloads } from '../../examples/demo/payloads.mjs';
import { comparison } from '../support/comparison.mjs';
import { cpuSecondsOf } from '../support/cpu-seconds.mjs';
import { residentMegabytes, usageOfAll, watchMemory } from '../support/meters.mjs';
import { queuesInstanceOf } from '../support/queues-instance.mjs';
import { median } from '../support/statistics.mjs';
import { Platform } from '../webhooks/platform.mjs';
import { showSpread } from '../webhooks/table.mjs';
import { buildCheckout } from '../support/former-build.mjs';

const { values, positionals } = parseArgs({
  options: { against: { type: 'string' }, sides: { type: 'string' } },
  allowPositionals: true,
});

const KEYED = { partitions: 6, keys: 5_000, concurrency: 100, waitMs: 0, instances: 1 };
const SMALL = { ...KEYED, records: 300_000 };
const LARGE = { ...KEYED, records: 120_000, isLarge: true };
const ONE_PARTITION = { ...SMALL, partitions: 1, concurrency: undefined };
const WAITING = { ...SMALL, waitMs: 5 };
/** An aim is a ratio to a side: the least of the rate, or with `perSecond` the most of the CPU time. */
const LOADS = {
  '300 bytes, no work': { ...SMALL, aim: [0.7, 'nest'] },
  '10 kB, no work': { ...LARGE, aim: [0.85, 'nest'] },
  '300 bytes, 5 ms': { ...WAITING, aim: [0.9, 'floor'] },
  '10 kB, 5 ms': { ...LARGE, waitMs: 5, aim: [0.9, 'floor'] },
  '100 records a second': { ...SMALL, perSecond: 100, aim: [1.15, 'nest'] },
  '0.01 % fail, 5 ms': { ...WAITING, failures: 0.0001, aim: [1, 'former'] },
  '1 % fail, 5 ms': { ...WAITING, failures: 0.01, aim: [1, 'former'] },
  'ordinary jobs of 10 kB, with results': { ...LARGE, concurrency: 10, isOrdinary: true },
  '50 keys, one partition, defaults': { ...ONE_PARTITION, keys: 50 },
  'no keys, one partition, defaults, 5 ms': {
    ...ONE_PARTITION,
    keys: 0,
    waitMs: 5,
    records: 5_000,
  },
  'three instances, 10 kB': { ...LARGE, instances: 3 },
  'three instances, 300 bytes': { ...SMALL, instances: 3 },
};

const payloads = loadPayloads();
/** The instances of Millrace, in the order in which they must stop. */
const running = [];
let runs = 0;

const recordOf = (at, { keys, isLarge }) => ({
  key: keys ? `customer-${at % keys}` : null,
  value: isLarge
    ? payloads[at % payloads.length].body
    : JSON.stringify({ order: at, note: 'x'.repeat(270) }),
});

const kafkaOf = ({ brokers }) => new Kafka({ brokers, logLevel: logLevel.NOTHING });

/** Fills a topic with the load's backlog, or at its pace until the signal aborts. */
async function produce(site, topic, load, signal) {
  const producer = kafkaOf(site).producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  const length = load.perSecond ? 1 : load.isLarge ? 50 : 1_000;
  const began = performance.now();
  for (let first = 0; first < load.records; first += length) {
    if (signal?.aborted) break;
    if (load.perSecond) await sleep(began + (first * 1000) / load.perSecond - performance.now());
    const messages = Array.from({ length }, (_, at) => recordOf(first + at, load));
    await producer.send({ topic, messages });
  }
  await producer.disconnect();
}

/** Creates a run's topic, with its backlog. Loads with the same backlog share one. */
async function topicOf(site, load) {
  const topic = `bench-${load.perSecond ? runs : [load.records, load.partitions, load.keys].join('-')}`;
  if (site.topics.has(topic)) return topic;
  site.topics.add(topic);
  const admin = kafkaOf(site).admin();
  await admin.createTopics({ topics: [{ topic, numPartitions: load.partitions }] });
  await admin.disconnect();
  if (!load.perSecond) await produce(site, topic, load);
  return topic;
}

/** The CPU seconds of each program so far. */
async function cpuOf({ instances }, transport, service) {
  const { cpuSecondsOf: parts } = await usageOfAll(instances[0]);
  const pids = instances.map(({ pid }) => pid);
  const application = (await Promise.all(pids.map(cpuSecondsOf))).reduce((sum, each) => sum + each);
  const cpu = { service: await cpuSecondsOf(service.pid), broker: parts.broker };
  if (transport !== 'millrace') return cpu;
  return { application, ...cpu, postgres: parts.postgres };
}

/** @returns the records a second, each program's microseconds for a record, and the peak memory */
async function measure(transport, site, load) {
  const { root, brokers, millrace, instances } = site;
  const group = `${transport}-${(runs += 1)}`;
  const topic = await topicOf(site, load);
  const ended = new AbortController();
  const producing = load.perSecond && produce(site, topic, load, ended.signal);
  const run = { root, transport, topic, group, brokers, millrace, load };
  const profiles = process.env.BENCH_CPU_PROF;
  const execArgv = profiles ? ['--cpu-prof', `--cpu-prof-dir=${profiles}/${group}`] : [];
  const service = fork(join(import.meta.dirname, 'service.mjs'), [JSON.stringify(run)], {
    execArgv,
  });
  const exit = once(service, 'exit');
  const messages = on(service, 'message', { close: ['exit'] });
  await messages.next();
  const before = await cpuOf(site, transport, service);
  await watchMemory(instances[0]);
  const { value: [{ records, seconds }] = [{}] } = await messages.next();
  const after = await cpuOf(site, transport, service);
  const megabytes = await residentMegabytes(instances[0], 'VmHWM');
  ended.abort();
  service.kill();
  await Promise.all([exit, producing]);
  if (records === undefined) throw new Error(`The service on ${transport} has ended early.`);
  // A queue with results stays, because their deletion would disturb the next measurement.
  if (transport === 'millrace' && !load.isOrdinary)
    await instances[0].call('DELETE', `/v1/subscriptions/${group}-server.${topic}`);
  const used = Object.keys(after).map((name) => [
    name,
    ((after[name] - before[name]) * 1e6) / records,
  ]);
  const cpu = used.reduce((sum, [, each]) => sum + each, 0);
  return { rate: records / seconds, cpu, parts: Object.fromEntries(used), megabytes };
}

/** Starts a checkout's Millrace. The service calls the first of its instances. */
async function install({ root }) {
  buildCheckout(root);
  const platform = await Platform.create({ root });
  running.unshift(platform);
  const { KAFKA_BROKERS, MILLRACE_KAFKA_PORT, MILLRACE_ADMIN_KEY } = platform.environment;
  const brokers = (KAFKA_BROKERS || `127.0.0.1:${MILLRACE_KAFKA_PORT}`).split(',');
  const millrace = { url: platform.origin, apiKey: MILLRACE_ADMIN_KEY };
  return { instances: [platform], root, brokers, millrace, topics: new Set() };
}

/** @param sides by name: a transport and its installation. The first is the base of all ratios. */
async function compare(sides, rounds, name, load) {
  const entries = Object.entries(sides).filter(
    ([, [transport]]) =>
      transport === 'millrace' || !(load.isOrdinary || load.failures || load.instances > 1),
  );
  for (const [, [, site]] of entries) {
    while (site.instances.length < load.instances) {
      site.instances.push(await queuesInstanceOf(site.instances[0]));
      running.unshift(site.instances.at(-1));
    }
  }
  const results = new Map(entries.map(([side]) => [side, []]));
  for (let round = 0; round < rounds; round += 1)
    for (const [side, [transport, site]] of entries)
      results.get(side).push(await measure(transport, site, load));
  console.log(name);
  const [[base, ofBase]] = results;
  const figure = load.perSecond ? 'cpu' : 'rate';
  for (const [side, own] of results) {
    const ratios = own.map((each, round) => each[figure] / ofBase[round][figure]);
    const figures = showSpread(own.map((each) => each[figure]));
    const [aim, aimsAt] = load.aim ?? [];
    const other =
      side === 'millrace' && results.get(aimsAt === 'former' ? values.against && title : aimsAt);
    const ratio = other && median(own.map((each, round) => each[figure] / other[round][figure]));
    const isMet = load.perSecond ? ratio <= aim : ratio >= aim;
    const verdict = other
      ? `; ${ratio.toFixed(2)} of ${aimsAt}, aim ${aim}: ${isMet ? 'met' : 'MISSED'}`
      : '';
    const middle = (of) => Math.round(median(own.map(of)));
    const parts = Object.keys(own[0].parts).map(
      (part) => `${part} ${middle((each) => each.parts[part])}`,
    );
    const memory =
      sides[side][0] === 'millrace' ? `; peak ${middle((each) => each.megabytes)} MB` : '';
    console.log(
      `  ${side}: ${figures}${load.perSecond ? ' µs' : '/s'}, ${showSpread(ratios)} of ${base}${verdict}`,
    );
    console.log(`    µs for a record: ${parts.join(', ')}${memory}`);
  }
}

const [rounds = 3, chosen = ''] = positionals;
const { present, former, title, remove } = await comparison(values);
try {
  const own = await install(present);
  const all = {
    nest: ['nest', own],
    ...(former && { [title]: ['millrace', await install(former)] }),
    millrace: ['millrace', own],
    floor: ['floor', own],
  };
  const isWanted = ([side]) => side === title || (values.sides?.split(',').includes(side) ?? true);
  const sides = Object.fromEntries(Object.entries(all).filter(isWanted));
  for (const [name, load] of Object.entries(LOADS))
    if (new RegExp(chosen).test(name)) await compare(sides, Number(rounds), name, load);
} finally {
  for (const platform of running) await platform.remove();
  await remove();
}
