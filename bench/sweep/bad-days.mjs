/** What people do when something has gone wrong. */
import { expectCount, inChunks, listAll, SILENT, until } from './loops.mjs';
import { startReceiver } from './payloads.mjs';

const FIRST = 'first run';
const keyed = (n) => ({ key: `key-${n}` });
const fail = () => Promise.reject(new Error('It fails.'));
const repeat = (times, work) => () => inChunks(times, work, 1);

/** Makes `count` dead letters. A few good jobs between them keep the breaker closed. */
export async function deadQueue(site, count, time = (_, work) => work()) {
  const queue = await site.queue({ retry: { maxAttempts: 1 } });
  const all = count + Math.ceil(count / 999);
  await site.add(queue, all, (n) => keyed(all - 1 - n));
  const handler = ({ data }) => data.n % 1_000 === 0 || fail();
  await time('fail', () => site.work(queue, all, handler), FIRST);
  return queue;
}

async function timeFirstRun(site, count, settings, optionsOf = keyed) {
  const queue = await site.queue(settings);
  await site.add(queue, count, optionsOf);
  await site.time(FIRST, () => site.work(queue, count));
  return queue;
}

async function deadLetters(site, count) {
  const { client, platform, time } = site;
  await timeFirstRun(site, count);
  const queue = await deadQueue(site, count, time);
  const { id } = queue;
  const [path, last] = [`/v1/subscriptions/${id}`, 'key-0'];
  const [LIST, START] = ['REST: list', 'CLI: a start'];
  await time(LIST, () => listAll(platform, `${path}/dead-letters`, count));
  await time(
    'REST: jobs',
    () => listAll(platform, `/v1/queues/${id}/jobs?state=dead`, count),
    LIST,
  );
  await time('CLI: list', () => site.cli(`dead-letters list ${id}`), LIST);
  await time(START, () => site.cli(`topics show ${id}`));
  await time('CLI: show by key', () => site.cli(`dead-letters show ${id} ${last}`), START);
  await time('Node: list by key', () => queue.list({ state: 'dead', key: last }), START);
  for (const route of ['stats', 'counts', 'failure-groups'])
    await time(
      `REST: ${route}, 20 times`,
      repeat(20, () => platform.call('GET', `${path}/${route}`)),
    );
  await time('CLI: retry by key', () => site.cli(`dead-letters retry ${id} ${last}`), START);
  const retryAll = () => site.finish(queue.retry({ state: 'dead' }));
  await time('retry all', () => Promise.all([retryAll(), site.work(queue, count)]), FIRST);
  const other = await deadQueue(site, count);
  const remove = () => site.finish(client.subscriptions.deleteDeadLetters(other.id, { all: true }));
  await time('delete all', remove, FIRST);
}

async function deadWebhooks(site, count) {
  const { client, time } = site;
  const receiver = await startReceiver();
  const delivering = async (events, start) => {
    receiver.requests = 0;
    const started = await start();
    await until(() => receiver.requests >= events);
    return started;
  };
  const webhook = { url: receiver.url, concurrency: 64, retry: { maxAttempts: 1 } };
  const deliver = async (title, events, floor) => {
    const topic = await site.topic();
    await inChunks(events, (n) => client.publish(topic, { type: 'row', data: { n }, ...keyed(n) }));
    const body = { topic, kind: 'webhook', start: 'earliest', webhook };
    return time(title, () => delivering(events, () => client.subscriptions.create(body)), floor);
  };
  await deliver(FIRST, count);
  receiver.fails = true;
  const { id } = await deliver('fail', count + Math.floor(count / 9), FIRST);
  await until(async () => (await client.webhook(id).counts()).dead === count, 250);
  receiver.fails = false;
  const retry = () => site.finish(client.subscriptions.retry(id, { state: 'dead' }));
  await time('retry all', () => delivering(count, retry), FIRST);
  receiver.close();
}

/** @param options those of the worker */
const oneKey = (settings, options) => async (site, count) => {
  await timeFirstRun(site, count, settings);
  const queue = await site.queue({
    ...settings,
    ordering: 'key',
    retry: { backoffSeconds: [3_600] },
  });
  const drain = () => site.work(queue, count, undefined, options);
  await site.add(queue, count, () => ({ key: 'one' }));
  await site.time('drain', drain, FIRST);
  await site.add(queue, count, () => ({ key: 'one' }));
  await site.work(queue, 1, fail);
  const afterRetry = () => Promise.all([queue.retry({ state: 'retrying' }), drain()]);
  await site.time('drain behind a failure', afterRetry, FIRST);
};

async function backlog(site, count) {
  const { platform, time } = site;
  await timeFirstRun(site, count);
  const queue = await site.queue();
  const { id } = queue;
  await site.add(queue, count, keyed);
  const LIST = 'REST: list';
  await time(LIST, () => listAll(platform, `/v1/queues/${id}/jobs?state=waiting`, count), FIRST);
  const ONE = 'Node: list by key';
  await time(ONE, () => queue.list({ state: 'waiting', key: 'key-0' }), FIRST);
  await time('CLI: cancel by key', () => site.cli(`jobs cancel ${id} key-0`), ONE);
  const purge = async (handle, state) => (await handle.purge({ states: [state] })).count;
  expectCount(await time('purge waiting', () => purge(queue, 'waiting'), FIRST), count - 1);
  const delayed = await site.queue();
  await site.add(delayed, count, () => ({ delaySeconds: 3_600 }));
  expectCount(await time('purge delayed', () => purge(delayed, 'delayed'), FIRST), count);
}

async function cancellations(site, count) {
  const cancel = async (title, optionsOf, floor) => {
    const queue = await site.queue();
    const jobs = await site.add(queue, count, optionsOf);
    const all = () => inChunks(count, (n) => queue.cancel(jobs[n].id), 200);
    await site.time(title, all, floor);
  };
  await cancel('plain', keyed);
  await cancel('unique', (n) => ({ uniqueKey: `key-${n}` }), 'plain');
  await cancel('delayed', () => ({ delaySeconds: 3_600 }), 'plain');
  await cancel(
    'delayed and unique',
    (n) => ({ delaySeconds: 3_600, uniqueKey: `key-${n}` }),
    'plain',
  );
}

async function replay(site, count) {
  const { client, time } = site;
  const queue = await timeFirstRun(site, count);
  const again = (start) => () => Promise.all([site.finish(start()), site.work(queue, count)]);
  const range = { from: 'earliest', to: 'latest' };
  const resend = () => client.subscriptions.resendRange(queue.id, range);
  await time('resend a range', again(resend), FIRST);
  const seek = () => client.subscriptions.seek(queue.id, { to: 'earliest' });
  await time('seek', again(seek), FIRST);
}

/**
 * Starts a kafkajs consumer, plain or under `withMillrace`.
 * @returns it, when it has had `count` good records and each topic has its queue
 */
export async function consume(site, { isPlain, topics, count }) {
  const { withMillrace } = await site.load('packages/client/dist/kafka.js');
  const options = { ...site.access, logger: SILENT };
  const kafka = isPlain ? site.kafka : withMillrace(site.kafka, options);
  const consumer = kafka.consumer({ groupId: site.name(), maxWaitTimeInMs: 500 });
  await consumer.connect();
  await consumer.subscribe({ topics, fromBeginning: true });
  await consumer.run({
    async eachMessage({ message }) {
      if (message.value.length > 0) count -= 1;
      else if (!isPlain) throw new Error('The record is empty.');
    },
  });
  await until(() => count <= 0 && (isPlain || kafka.millrace.status().ok));
  return consumer;
}

async function badRecords(site, bad) {
  const [topic, count] = [await site.topic(), 1_000];
  const isBad = (n) => n >= count / 2 && n < count / 2 + bad;
  await site.write(topic, count + bad, (n) => ({ ...keyed(n), value: isBad(n) ? '' : '{}' }));
  const [load, PLAIN] = [{ topics: [topic], count }, 'kafkajs skips them'];
  await (await site.time(PLAIN, () => consume(site, { ...load, isPlain: true }))).disconnect();
  await (await site.time('withMillrace', () => consume(site, load), PLAIN)).disconnect();
}

export const badDays = {
  'dead letters: queue': { size: 100_000, run: deadLetters },
  'dead letters: webhook': { size: 30_000, run: deadWebhooks },
  'one key': { size: 5_000, run: oneKey() },
  'one key, followers': {
    size: 1_000_000,
    run: oneKey({ resultSeconds: null }, { followers: true }),
  },
  backlog: { size: 50_000, run: backlog },
  cancellations: { size: 5_000, run: cancellations },
  replay: { size: 100_000, run: replay },
  'bad records in a row': { size: 10_000, run: badRecords },
};
