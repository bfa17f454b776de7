/** The consumer or worker that `run.mjs` measures, in a process of its own. */
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import { median } from '../support/statistics.mjs';
import { answerCalls } from '../support/worker.mjs';

const require = createRequire(import.meta.url);
const [WARM_UP_MS, MEASURE_MS] = [500, 2_000];

/** @returns the `handle` for each good call, and the `figures` once they are measured */
function meter({ records, waitMs }) {
  const { promise: figures, resolve } = Promise.withResolvers();
  const sizes = [];
  let [handled, pauseMs, first, last, from] = [0, 0];
  async function handle(size) {
    if (waitMs > 0) await sleep(waitMs);
    const now = performance.now();
    handled += size;
    [pauseMs, last, first] = [Math.max(pauseMs, now - (last ?? now)), now, first ?? now];
    if (from === undefined) {
      if (now - first >= WARM_UP_MS || handled >= records / 4)
        from = { now, handled, cpu: process.cpuUsage() };
      return;
    }
    sizes.push(size);
    // The records behind a bad one of their key never come.
    if (now - from.now < MEASURE_MS && handled < records * 0.99) return;
    const [count, { user, system }] = [handled - from.handled, process.cpuUsage(from.cpu)];
    const rate = (count * 1000) / (now - from.now);
    resolve({ rate, size: median(sizes), pauseMs, cpu: (user + system) / count });
  }
  return { handle, figures };
}

async function consume({ side, load, topic, group, brokers, millrace, confluent }) {
  const { handle, figures } = meter(load);
  const isKafkajs = load.client === 'kafkajs';
  const { Kafka, logLevel } = isKafkajs ? require('kafkajs') : require(confluent).KafkaJS;
  const settings = (options) => (isKafkajs ? options : { kafkaJS: options });
  let kafka = new Kafka(settings({ brokers, logLevel: logLevel.NOTHING }));
  if (!side.isPlain) {
    const { withMillrace } = await import('@millrace/client/kafka');
    kafka = withMillrace(kafka, { ...millrace, adoptTopics: true });
  }
  const start = { fromBeginning: true };
  const consumer = kafka.consumer(settings({ groupId: group, ...(!isKafkajs && start) }));
  await consumer.connect();
  await consumer.subscribe({ topics: [topic], ...(isKafkajs && start) });
  await consumer.run({
    async eachBatch({ batch: { messages } }) {
      if (!side.fails || messages.every(({ value }) => value.length > 0))
        return handle(messages.length);
      if (load.waitMs > 0) await sleep(load.waitMs);
      throw new Error('A record is empty.');
    },
  });
  return figures;
}

async function work({ side, load, topic, group, millrace }) {
  const { handle, figures } = meter(load);
  const { Millrace } = await import('@millrace/client');
  const settings = { topic, adoptTopic: true, ordering: load.ordering };
  const queue = new Millrace(millrace).queue(group, settings);
  const worker = side.isPlain
    ? queue.work(() => handle(1), { concurrency: 10 })
    : queue.workBatches((jobs) => handle(jobs.length));
  return Promise.race([figures, worker]);
}

// An orderly end lets Node write a profile. Confluent's threads would hold it up.
if (process.env.BENCH_CPU_PROF) process.on('SIGTERM', () => process.exit());
answerCalls({ consume, work });
