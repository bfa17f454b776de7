/**
 * `npm run bench -- wait [events]`: the time from a success to the response of a request that waits
 * for an event's deliveries, against one that does not wait.
 */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import { getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { percentile } from '../support/statistics.mjs';
import { Platform } from '../webhooks/platform.mjs';
import { formatTable } from '../webhooks/table.mjs';

const events = Number(process.argv[2] ?? 100);
const WARM_UP = 10;

await getReadyToRun();
const receiver = createServer().listen(0, '127.0.0.1');
const platform = await Platform.create({ without: ['KAFKA_BROKERS', 'DATABASE_URL'] });
const post = (path, body) => platform.call('POST', `/v1/${path}`, body);

/** Each takes the next event, and returns the function that lets it succeed. */
const takers = {
  async queue() {
    const { messages } = await post('queues/queue/receive', { waitSeconds: 20 });
    return () => post('queues/queue/ack', { receipts: [messages[0].receipt] });
  },
  async webhook() {
    const [, response] = await once(receiver, 'request');
    return () => response.end();
  },
};

async function measure(kind, settings) {
  await platform.call('PUT', `/v1/topics/${kind}`, { partitions: 1 });
  await post('subscriptions', { id: kind, topic: kind, kind, ...settings });
  const [waits, reads] = [[], []];
  for (let offset = 0; offset < WARM_UP + events; offset += 1) {
    const [succeed] = await Promise.all([takers[kind](), post(`topics/${kind}/events`, {})]);
    const path = `/v1/topics/${kind}/events/0/${offset}/deliveries`;
    const waiting = post(`topics/${kind}/waits`, {
      waits: [{ id: `${kind}${offset}`, partition: 0, offset }],
      waitSeconds: 20,
    });
    await pause(50 + Math.random() * 50);
    const begun = performance.now();
    const [{ data }] = await Promise.all([waiting, succeed()]);
    const answered = performance.now();
    const [{ state }] = data[0].outcomes;
    if (state !== 'completed') throw new Error(`Offset ${offset} is ${state}.`);
    await platform.call('GET', path);
    waits.push(answered - begun);
    reads.push(performance.now() - answered);
  }
  const ms = (times, share) => percentile(times.slice(WARM_UP), share).toFixed(1);
  const ratio = (ms(waits, 0.5) / ms(reads, 0.5)).toFixed(1);
  return { kind, 'p50 ms': ms(waits, 0.5), 'p99 ms': ms(waits, 0.99), 'p50 / plain read': ratio };
}

try {
  const webhook = { url: `http://127.0.0.1:${receiver.address().port}/` };
  const rows = [await measure('queue'), await measure('webhook', { webhook })];
  process.stdout.write(`${formatTable(rows)}\n`);
} finally {
  await platform.remove();
  receiver.close();
}
