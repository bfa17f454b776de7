/** Follows docs/reference/recovery.md#move-to-a-mirror-with-mirrormaker-2 with two Apache Kafkas and MirrorMaker 2, and checks its claims. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';

import type { Admin } from 'kafkajs';
import { MillraceProcess, withDataDir } from '../crash/millrace-process.js';
import { call } from '../crash/support/rest.js';
import { blocksIn, ROOT } from '../docs/support/blocks.js';
import { BatchJob } from '../support/batch-job.js';
import { eventually } from '../support/eventually.js';
import { foreignKafka } from '../support/kafka-groups.js';
import { produce } from '../support/produce.js';
import { Receiver } from '../support/receiver.js';
import { untilMatches, untilPasses } from '../support/until-passes.js';
import { idsOf, Site, type Address, type Stored } from '../support/work-under-way/site.js';
import { whileRunning } from '../support/work-under-way/while-running.js';
import { startApacheKafka } from './apache-kafka.mjs';
import { whileMirroring } from './support/mirror-maker.js';

const PAGE = 'docs/reference/recovery.md';
const CLI = join(ROOT, 'packages/cli/bin/millrace.mjs');
const JVM = ['-Xmx512m', '-XX:TieredStopAtLevel=1'];
const TIME_LIMIT_MS = 600_000;
const HOUR = 3_600;
const FORTNIGHT = 14 * 24 * HOUR;
/** The events of `orders` before and after the time of the seek. Each has its name as its data. */
const EARLIER = ['before-start', 'done', 'dead', 'retrying', 'running', 'delayed-earlier'];
const LATER = ['done-later', 'cancelled', 'tenant', 'delayed', 'older', 'newer', 'plain', 'last'];
/** These follow the page. The webhook `unmoved` does not. */
const SOUGHT = ['queue', 'hook', 'stream', 'lake'];

const page = readFileSync(join(ROOT, PAGE), 'utf8');
const blockWith = (text: string): string =>
  blocksIn(PAGE, page).find(({ code }) => code.includes(text))!.code;
const namesOf = (events: readonly Stored[]) => events.map(({ event }) => event.data);
const named = (events: readonly Stored[], ...names: string[]) =>
  events.filter(({ event }) => names.includes(event.data as string));

let former: Awaited<ReturnType<typeof startApacheKafka>>;
let mirror: typeof former;
let receiver: Receiver;

const sentTo = (webhook: string): unknown[] =>
  receiver.requests
    .filter(({ path }) => path === `/${webhook}`)
    .map(({ body }) => JSON.parse(body.toString()).data)
    .sort();

function withAdmin<T>(address: string, use: (admin: Admin) => Promise<T>): Promise<T> {
  const admin = foreignKafka([address]).admin();
  return use(admin).finally(() => admin.disconnect());
}

async function whenReady(address: Address): Promise<Site> {
  await eventually(async () => (await fetch(`${address.url}/readyz`)).ok, Boolean);
  return new Site(address);
}

/** Runs a block of the page for one subscription. */
async function runBlockWith(text: string, { address }: Site, id: string, time = '') {
  const script = blockWith(text)
    .replaceAll('npx millrace', `"${process.execPath}" "${CLI}"`)
    .replaceAll('billing', id)
    .replace('2026-03-01T12:00:00Z', time);
  const env = { MILLRACE_URL: address.url, MILLRACE_API_KEY: address.key };
  await promisify(execFile)('bash', ['--norc', '-ec', script], {
    env: { ...process.env, ...env },
  });
}

const publish = (site: Site, name: string, query = '') =>
  site.call<object>('POST', `topics/orders/events?id=${name}${query}`, name);

/** `usual` has no deduplication, so only the idempotency key can drop this repeat. */
async function publishWithKey({ address }: Site): Promise<unknown> {
  const headers = {
    authorization: `Bearer ${address.key}`,
    'content-type': 'application/json',
    'idempotency-key': 'once',
  };
  const request = { method: 'POST', headers, body: '{}' };
  return (await fetch(`${address.url}/v1/topics/usual/events`, request)).json();
}

const jobOf = (site: Site, name: string) =>
  site.call<{ nextAttemptAt: string }>('GET', `queues/queue/jobs/${name}`);

async function subscribe(site: Site): Promise<void> {
  await site.subscribe('queue', 'queue', { start: 'latest', queue: { resultSeconds: HOUR } });
  for (const id of ['hook', 'unmoved']) {
    const webhook = { url: `${receiver.url}/${id}`, retry: { maxAttempts: 1 } };
    await site.subscribe(id, 'webhook', { start: 'latest', webhook });
  }
  await site.subscribe('stream', 'stream');
  const files = { url: 'file:lake', format: 'ndjson', partitionBy: 'none' };
  await site.subscribe('lake', 'batch', { batch: { maxSeconds: HOUR, files } });
  await untilMatches(() => site.call('GET', 'queues/queue/stats'), { running: 0 });
}

/** Writes a unique job twice, a plain record, and an aborted one. */
async function produceForeignRecords(): Promise<void> {
  const attributes = { ce_specversion: '1.0', ce_source: '/shop', ce_type: 'job' };
  const unique = ['older', 'newer'].map((name) => ({
    key: 'same',
    value: `"${name}"`,
    headers: {
      ...attributes,
      ce_id: name,
      ce_uniquekey: 'same',
      'content-type': 'application/json',
    },
  }));
  await produce([former.address], 'orders', [
    ...unique,
    { value: '"plain"', headers: { 'content-type': 'application/json' } },
  ]);
  const producer = foreignKafka([former.address]).producer({ transactionalId: 'shop' });
  await producer.connect();
  try {
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'orders', messages: [{ value: '"aborted"' }] });
    await transaction.abort();
  } finally {
    await producer.disconnect();
  }
}

/** @returns what the checks compare with */
async function leaveWork(site: Site) {
  await site.putTopic('orders', { retentionSeconds: FORTNIGHT, deduplicationSeconds: HOUR });
  await site.putTopic('usual');
  await site.putTopic('large', { partitions: 3, maxEventBytes: 3_000_000 });
  await site.call('POST', 'topics/large/events?key=7', 'x'.repeat(2_000_000));
  await publishWithKey(site);
  expect(await publishWithKey(site)).toMatchObject({ offset: 0 });
  // Without this event, the mirror's offsets would be the same by chance.
  await publish(site, 'expired');
  await withAdmin(former.address, async (admin) => {
    // kafkajs deletes only in a topic whose metadata it has loaded.
    await admin.fetchTopicOffsets('orders');
    await admin.deleteTopicRecords({
      topic: 'orders',
      partitions: [{ partition: 0, offset: '1' }],
    });
  });
  await publish(site, 'before-start');
  await subscribe(site);

  for (const name of ['done', 'dead', 'retrying', 'running']) await publish(site, name);
  await publish(site, 'delayed-earlier', `&delaySeconds=${HOUR}`);
  const [done, dead, retrying, running] = await site.receive('queue', 4);
  await site.call('POST', 'queues/queue/ack', { receipts: [done!.receipt] });
  await site.call('POST', 'queues/queue/reject', { receipts: [dead!.receipt] });
  await site.call('POST', 'queues/queue/nack', {
    receipts: [retrying!.receipt],
    delaySeconds: HOUR,
  });

  const time = new Date().toISOString();
  await publish(site, 'done-later');
  const [doneLater] = await site.receive('queue', 1);
  await site.call('POST', 'queues/queue/ack', { receipts: [doneLater!.receipt], result: 7 });
  await publish(site, 'cancelled');
  await site.call('POST', 'queues/queue/jobs/cancelled/cancel');
  await publish(site, 'tenant', '&tenant=acme');
  await publish(site, 'delayed', `&delaySeconds=${HOUR}`);
  await produceForeignRecords();
  await publish(site, 'last');
  const orders = await site.events('orders', EARLIER.length + LATER.length);

  await site.operate('lake/flush');
  const { cursor } = await site.call<{ cursor: string }>('GET', 'streams/stream/events?limit=10');
  await site.call('POST', 'streams/stream/commit', { cursor });
  await site.call('POST', 'batch-jobs', { id: 'report', topic: 'orders' });
  await site.call('POST', `topics/orders/scheduled-events?id=later&delaySeconds=${HOUR}`, 'later');
  const lasting = { expiresInSeconds: HOUR };
  return {
    time,
    orders,
    large: await site.events('large', 1),
    receipt: running!.receipt,
    dueAt: (await jobOf(site, 'delayed')).nextAttemptAt,
    ...(await site.call<{ token: string }>('POST', 'streams/stream/tokens', lasting)),
    key: (await site.call<{ key: string }>('POST', 'keys', { id: 'worker', scopes: ['consume'] }))
      .key,
  };
}
type Work = Awaited<ReturnType<typeof leaveWork>>;

const untilCopied = (topic: string, count: number) =>
  untilPasses(() =>
    withAdmin(mirror.address, async (admin) => {
      // Asking for the offsets of a missing topic would create it.
      expect(await admin.listTopics()).toContain(topic);
      const ends = (await admin.fetchTopicOffsets(topic)).map(({ high }) => Number(high));
      expect(ends.reduce((sum, end) => sum + end)).toBe(count);
    }),
  );

/** Mirrors with the page's properties, and beside that with the default policy, as `renamed`. */
async function copy({ orders }: Work): Promise<void> {
  const properties = blockWith('clusters=')
    .replace('old-kafka.example.com:9092', former.address)
    .replace('new-kafka.example.com:9092', mirror.address);
  const renaming = properties
    .replace(/^replication\.policy.*/m, '')
    .replaceAll(/\bold\b/g, 'renamed');
  await Promise.all([
    whileMirroring(properties, async () => {
      await untilCopied('orders', orders.length);
      for (const topic of ['large', 'usual']) await untilCopied(topic, 1);
    }),
    whileMirroring(renaming, () => untilCopied('renamed.orders', orders.length)),
  ]);
  const topics = await withAdmin(mirror.address, (admin) => admin.listTopics());
  expect(topics.filter((name) => name.includes('millrace.'))).toEqual([]);
}

/** @returns the code that accepts the mirror */
async function expectRefusal(dataDir: string): Promise<string> {
  const env = { KAFKA_BROKERS: mirror.address, MILLRACE_KAFKA_RESTORED: 'in vain' };
  const refused = MillraceProcess.spawn(dataDir, env);
  expect(await refused.exitCode()).toBe(1);
  expect(refused.text).toContain('MILLRACE_KAFKA_RESTORED does not help');
  expect(refused.text).toContain(PAGE);
  return /MILLRACE_ABANDON_KAFKA=(\w+)/.exec(refused.text)![1]!;
}

async function checkEvents(site: Site, { orders, large }: Work): Promise<void> {
  const copied = await site.events('orders');
  expect(namesOf(copied)).toEqual([...EARLIER, ...LATER]);
  for (const [index, { messageId, event, offset }] of orders.entries()) {
    expect(copied[index]!.offset).not.toBe(offset);
    if (event.data === 'plain') expect(copied[index]!.messageId).not.toBe(messageId);
    else expect(copied[index]).toMatchObject({ messageId, event });
  }
  expect(named(copied, 'tenant')).toMatchObject([{ event: { tenant: 'acme' } }]);
  const { messageId, partition } = large[0]!;
  expect(await site.events('large')).toMatchObject([{ messageId, partition }]);
  const topic = (name: string) => () => site.call('GET', `topics/${name}`);
  await untilMatches(topic('orders'), { managed: true, retentionSeconds: FORTNIGHT });
  await untilMatches(topic('large'), { managed: false, partitions: 3, retentionSeconds: -1 });

  await site.call('PUT', 'topics/renamed.orders?adopt=true', {});
  const renamed = await site.events('renamed.orders', orders.length);
  expect(idsOf(renamed).filter((id) => idsOf(orders).includes(id))).toEqual([]);
}

async function checkQueue(site: Site, { orders, receipt, dueAt }: Work): Promise<void> {
  const stats = () => site.call('GET', 'queues/queue/stats');
  await untilMatches(stats, { waiting: 6, delayed: 1, retrying: 0, running: 0, dead: 1 });
  for (const name of ['retrying', 'running', 'delayed-earlier'])
    expect(await jobOf(site, name)).toMatchObject({ state: 'skipped' });
  expect(await jobOf(site, 'delayed')).toMatchObject({ state: 'delayed', nextAttemptAt: dueAt });
  const ack = site.call('POST', 'queues/queue/ack', { receipts: [receipt] });
  await expect(ack).rejects.toThrow('RECEIPT_OUTDATED');
  const leased = await site.receive('queue', 6);
  expect(namesOf(leased).sort()).toEqual(
    ['done-later', 'cancelled', 'tenant', 'newer', 'plain', 'last'].sort(),
  );
  expect(leased.filter(({ deliveryCount }) => deliveryCount > 1)).toEqual([]);
  await site.call('POST', 'subscriptions/queue/retry', { state: 'dead' });
  const { messageId, event } = named(orders, 'dead')[0]!;
  expect(await site.receive('queue', 1)).toMatchObject([{ messageId, event }]);
}

async function checkWebhooks(site: Site): Promise<void> {
  await receiver.received(EARLIER.length + 2 * LATER.length);
  expect(sentTo('unmoved')).toEqual([...EARLIER, ...LATER].sort());
  expect(sentTo('hook')).toEqual([...LATER].sort());
  expect(await site.list('subscriptions/unmoved/gaps', 1)).toMatchObject([{ reason: 'deleted' }]);
  await site.operate('hook/retry', { state: 'dead' });
  expect(sentTo('hook')).toContain('dead');
}

async function checkStreamAndBatches(site: Site, { orders, token, key }: Work): Promise<void> {
  const { url } = site.address;
  const path = '/v1/streams/stream/events';
  const { events } = await call<{ events: Stored[] }>({ url, adminKey: key }, 'GET', path);
  expect(namesOf(events)).toEqual(LATER);
  expect((await fetch(`${url}${path}?access_token=${token}`)).status).toBe(401);

  await site.operate('lake/flush');
  const files = await site.list<{ events: number }>('subscriptions/lake/files', 2);
  expect(new Set(files.map((file) => file.events))).toEqual(new Set([orders.length, LATER.length]));

  const report = new BatchJob(
    { must: (method, to, options) => site.call(method, to.replace('/v1/', ''), options?.json) },
    'report',
  );
  await report.work();
  expect(await report.workedIds()).toEqual([]);
  expect(await report.get()).toMatchObject({ status: 'done', gaps: { count: 1 } });
}

/** Adds events, so it comes last. */
async function checkPublishing(site: Site, { orders }: Work): Promise<void> {
  expect(await publishWithKey(site)).toMatchObject({ offset: 1 });
  await publish(site, 'last');
  await site.call('PATCH', 'topics/orders/scheduled-events/later', { delaySeconds: 0 });
  const all = await site.events('orders', orders.length + 2);
  expect(namesOf(all.slice(orders.length))).toEqual(['last', 'later']);
}

beforeAll(async () => {
  receiver = await Receiver.listen();
  await Promise.all([
    startApacheKafka(JVM).then((kafka) => (former = kafka)),
    startApacheKafka(JVM).then((kafka) => (mirror = kafka)),
  ]);
}, TIME_LIMIT_MS);
afterAll(() => Promise.all([former?.stop(), mirror?.stop(), receiver.close()]));

describe('a move to a mirror', () => {
  it(
    'keeps and loses what the page says',
    () =>
      withDataDir(async (dataDir) => {
        receiver.respond(({ body }) => ({ status: body.includes('"dead"') ? 422 : 200 }));
        const work = await whileRunning(
          dataDir,
          async (address) => {
            const site = await whenReady(address);
            const left = await leaveWork(site);
            await copy(left);
            await publish(site, 'not-copied');
            await eventually(
              () => sentTo('hook'),
              (names) => names.includes('not-copied'),
            );
            expect(sentTo('unmoved')).not.toContain('before-start');
            // As in a planned move. The others are paused as after a loss.
            await runBlockWith('pause', site, 'stream');
            return left;
          },
          { KAFKA_BROKERS: former.address },
        );
        await former.stop();
        receiver.requests.length = 0;
        receiver.respond(() => ({ status: 200 }));

        const code = await expectRefusal(dataDir);
        const env = { KAFKA_BROKERS: mirror.address, MILLRACE_ABANDON_KAFKA: code };
        await whileRunning(
          dataDir,
          async (address) => {
            const site = await whenReady(address);
            for (const id of ['queue', 'hook', 'lake']) await runBlockWith('pause', site, id);
          },
          { ...env, MILLRACE_MODULES: /MILLRACE_MODULES=([\w,]+)/.exec(page)![1]! },
        );
        expect(receiver.requests).toEqual([]);

        await whileRunning(
          dataDir,
          async (address) => {
            const site = await whenReady(address);
            for (const id of SOUGHT) await runBlockWith('seek', site, id, work.time);
            await checkEvents(site, work);
            await checkQueue(site, work);
            await checkWebhooks(site);
            await checkStreamAndBatches(site, work);
            await checkPublishing(site, work);
          },
          env,
        );
      }),
    TIME_LIMIT_MS,
  );
});
