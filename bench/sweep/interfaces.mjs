/** The same jobs through each interface, beside REST's bulk routes. */
import { fork } from 'node:child_process';
import { on, once } from 'node:events';
import { join } from 'node:path';
import { bringUpToDate } from '../../scripts/ready-to-run.mjs';
import { launchChromium } from '../../test/console/support/chromium.mjs';
import { environmentWith } from '../../test/kafka/cached-tools.mjs';
import { publishAll } from '../bulk/paths.mjs';
import { coldPage } from '../console/visits.mjs';
import { Tally } from '../queues/tally.mjs';
import { openSqsQueue } from '../sqs/open-queue.mjs';
import { dataOf } from '../webhooks/events.mjs';
import { deadQueue } from './bad-days.mjs';
import { inChunks } from './loops.mjs';

const [IN, OUT] = ['REST: publish 500', 'REST: receive 100'];

/** Receives and acknowledges `count` jobs with `receive(body)`. */
async function drain(count, receive) {
  for (let ack; count > 0 || ack;) {
    const { messages } = await receive({ max: 100, waitSeconds: count > 0 ? 1 : 0, ack });
    count -= messages.length;
    ack = messages.length > 0 ? messages.map(({ receipt }) => receipt) : undefined;
  }
}

/** A case that first measures REST, and then runs `more(site, count)`. */
const besideRest = (size, more) => ({
  size,
  async run(site, count) {
    const { platform, time } = site;
    const { id } = await site.queue();
    await time(IN, () => publishAll({ platform, name: id, count }));
    const receive = (body) => platform.call('POST', `/v1/queues/${id}/receive`, body);
    await time(OUT, () => drain(count, receive));
    await more(site, count);
  },
});

async function commandLine(site, count) {
  const topic = await site.topic();
  const lines = Array.from({ length: count }, (_, n) => dataOf(n)).join('\n');
  await site.time('publish', () => site.cli(`publish ${topic}`, lines), IN);
  await site.time('tail', () => site.cli(`tail ${topic} --to latest`), OUT);
  await site.time('publish --in', () => site.cli(`publish ${topic} --in 1h`, lines), IN);
  await site.time('scheduled-events list', () => site.cli(`scheduled-events list ${topic}`), OUT);
}

async function python(site, count) {
  const folder = await environmentWith('urllib3==2.8.1', 'pydantic==2.14.4');
  const { id } = await site.queue();
  const env = { PYTHONPATH: join(site.platform.root, 'packages/python/src') };
  const program = join(import.meta.dirname, 'jobs.py');
  const run = (step) => () =>
    site.run(join(folder, 'bin/python'), [program, step, id, String(count)], { env });
  await site.time('add_many', run('add'), IN);
  await site.time('work', run('work'), OUT);
}

async function sqs(site, count) {
  const { origin } = site.platform;
  const scopes = ['publish', 'consume', 'manage'];
  const credentials = await site.client.keys.create({ scopes, sqs: true });
  const queue = await openSqsQueue({ origin, credentials }, site.name());
  const calls = Math.ceil(count / 10);
  const tenOf = (call) => Array.from({ length: 10 }, (_, at) => JSON.parse(dataOf(call * 10 + at)));
  await site.time('send 10', () => inChunks(calls, (call) => queue.send(tenOf(call)), 16), IN);
  const tally = new Tally(calls * 10);
  const working = () => inChunks(16, () => queue.work(10, tally));
  await site.time('receive 10', () => Promise.all([tally.completed, working()]), OUT);
  await queue.remove();
}

async function kafkaCommands(site, count) {
  const { environment, authorization } = site.platform;
  const prefix = environment.MILLRACE_KAFKA_PREFIX;
  const [replies, waiting] = [`${prefix}reply.${site.name()}`, new Map()];
  const admin = site.kafka.admin();
  await admin.createTopics({ topics: [{ topic: replies }] });
  await admin.disconnect();
  const consumer = site.kafka.consumer({ groupId: replies, maxWaitTimeInMs: 100 });
  await consumer.subscribe({ topics: [replies], fromBeginning: true });
  await consumer.run({
    eachMessage: async ({ message }) =>
      waiting.get(String(message.headers.kafka_correlationId))(message),
  });
  async function command(name, body) {
    const [id, { promise, resolve }] = [site.name(), Promise.withResolvers()];
    waiting.set(id, resolve);
    const headers = { authorization, kafka_replyTopic: replies, kafka_correlationId: id };
    const messages = [{ headers, value: JSON.stringify(body) }];
    await site.producer.send({ topic: `${prefix}${name}.v1`, messages });
    const reply = await promise;
    if (reply.headers['kafka_nest-err']) throw new Error(String(reply.headers['kafka_nest-err']));
    return JSON.parse(reply.value);
  }
  const { id } = await site.queue();
  const attributes = { specversion: '1.0', source: '/bench', type: 'row' };
  const eventOf = (n) => ({ ...attributes, id: String(n), data: JSON.parse(dataOf(n)) });
  const publish = (call) => {
    const length = Math.min(500, count - call * 500);
    const events = Array.from({ length }, (_, at) => eventOf(call * 500 + at));
    return command('ingest.events.publish', { topic: id, events });
  };
  await site.time('publish 500', () => inChunks(Math.ceil(count / 500), publish, 4), IN);
  const receive = (body) => command('queues.messages.receive', { id, ...body });
  await site.time('receive 100', () => drain(count, receive), OUT);
  await consumer.disconnect();
}

/** The figures include the start of the service, which the small size shows. */
async function nest(site, count) {
  const { platform, brokers, access: millrace } = site;
  const topic = await site.topic();
  await publishAll({ platform, name: topic, count });
  const serve = (transport) => async () => {
    const load = { partitions: 1, concurrency: 64, records: count, isUntimed: true };
    const run = { root: platform.root, group: site.name(), transport, topic, brokers, millrace };
    const program = join(import.meta.dirname, '../nest/service.mjs');
    const service = (site.child = fork(program, [JSON.stringify({ ...run, load })]));
    const exit = once(service, 'exit');
    for await (const [message] of on(service, 'message', { close: ['exit'] }))
      if (message !== 'begun') service.kill();
    if ((await exit)[0] !== 0 || !service.killed) throw new Error('The service has ended early.');
    site.child = undefined;
  };
  await site.time('Nest’s transport', serve('nest'));
  await site.time('MillraceServer', serve('millrace'), 'Nest’s transport');
}

/** The caller's figures leave Chromium out. */
async function consolePages(site, count) {
  await bringUpToDate(['console']);
  const { id } = await deadQueue(site, count);
  await site.add(site.client.queue(id), count);
  const browser = await launchChromium();
  const pages = {
    keys: '/keys',
    start: '/',
    subscriptions: '/subscriptions',
    queue: `/subscriptions/${id}`,
    'waiting jobs': `/subscriptions/${id}/jobs?state=waiting`,
    'dead letters': `/subscriptions/${id}/jobs?state=dead`,
    attempts: `/subscriptions/${id}/attempts`,
    topic: `/topics/${id}`,
    map: '/map',
  };
  try {
    for (const [title, path] of Object.entries(pages))
      await site.time(title, () => coldPage(browser, site.platform, path), 'keys');
  } finally {
    await browser.close();
  }
}

export const interfaces = {
  'interface: command line': besideRest(100_000, commandLine),
  'interface: Python': besideRest(50_000, python),
  'interface: SQS': besideRest(50_000, sqs),
  'interface: Kafka commands': besideRest(100_000, kafkaCommands),
  'interface: Nest': { size: 100_000, run: nest },
  'interface: console': { size: 100_000, run: consolePages },
};
