import type { Page } from '#lib/collections/paging.js';
import { subscriptionKinds } from '#model/subscriptions/subscription-state.js';
import { BatchJob } from '../../support/batch-job.js';
import { uniqueName } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { produce } from '../../support/produce.js';
import { Receiver } from '../../support/receiver.js';
import { untilPasses } from '../../support/until-passes.js';
import { useMillrace } from '../../support/use-millrace.js';
import { consumers } from '../support/consumers.js';
import { QueueWorker } from '../support/queue-worker.js';

const millrace = useMillrace();
const ignore = { cloudEventsHeaders: 'ignore' };

/** The headers of the one input, which a stream processor has given to all its results. */
const headers = {
  ce_specversion: '1.0',
  ce_id: 'order-1',
  ce_source: '/topics/orders',
  ce_type: 'order.placed',
  ce_partitionkey: 'order-1',
  ce_tenant: 'acme',
  ce_correlationid: 'chain-1',
  'content-type': 'application/json',
};

interface Shown {
  readonly messageId: string;
  readonly key?: string;
  readonly tombstone?: true;
  readonly event: { readonly tenant?: string; readonly type: string };
}

const newTopic = (settings: object = {}) =>
  millrace().createTopic({ partitions: 1, openToTenants: false, ...settings });

const write = (topic: string, results: Record<string, string | null>, more: object = {}) =>
  produce(
    millrace().installation.kafka.brokers,
    topic,
    Object.entries(results).map(([key, value]) => ({
      key,
      value,
      headers: { ...headers, ...more },
    })),
  );

const put = (topic: string, json: object) =>
  millrace().call('PUT', `/v1/topics/${topic}`, { json });

const list = async <Item = Shown>(path: string, client = millrace()) =>
  (await client.must<Page<Item>>('GET', path)).data;

const browse = (topic: string, client = millrace()) =>
  list(`/v1/topics/${topic}/events?from=earliest`, client);

describe('a topic that ignores CloudEvents headers', () => {
  it.concurrent.each(subscriptionKinds)('gives a %s the attributes of the record', async (kind) => {
    const topic = await newTopic(ignore);
    const filter = { all: [{ exact: { type: topic } }, { exact: { partitionkey: 'b' } }] };
    const consumer = await consumers[kind](millrace(), (settings) =>
      millrace().must('POST', '/v1/subscriptions', {
        json: { id: uniqueName(kind), topic, kind, filter, ...settings },
      }),
    );
    await write(topic, { a: '["first"]', b: '["second"]' });
    await eventually(
      async () => void (await consumer.step?.()),
      () => consumer.taken.length > 0,
    );
    expect(consumer.taken.map(String)).toEqual(['second']);
    await millrace().must('DELETE', `/v1/subscriptions/${consumer.id}`);
    await consumer.close();
  });

  it.concurrent('neither merges nor delays results, and gives them to no tenant', async () => {
    const topic = await newTopic(ignore);
    const worker = new QueueWorker(millrace(), await millrace().createQueue(topic));
    const ofTenant = await millrace().createQueue(topic, { tenant: 'acme' });
    await write(topic, { a: '1', b: '2' }, { ce_uniquekey: 'order-1' });
    await write(topic, { c: null }, { ce_delayseconds: '3600' });

    const messages = (await worker.lease(3)) as unknown as Shown[];
    expect(messages).toMatchObject([{ key: 'a' }, { key: 'b' }, { key: 'c', tombstone: true }]);
    const ids = messages.map(({ messageId }) => messageId);
    expect(new Set(ids).size).toBe(3);
    expect((await browse(topic)).map(({ messageId }) => messageId)).toEqual(ids);
    expect(await list(`/v1/events?topic=${topic}&exact=${ids[1]}`)).toMatchObject([{ offset: 1 }]);
    expect(await millrace().must('GET', `/v1/topics/${topic}/events/0/1/deliveries`)).toMatchObject(
      {
        messageId: ids[1],
      },
    );

    expect((await new QueueWorker(millrace(), ofTenant).receive()).messages).toEqual([]);
    const key = await millrace().createKey({
      tenant: 'acme',
      scopes: ['consume'],
      topics: [topic],
    });
    expect(await browse(topic, millrace().as(key))).toEqual([]);
  });

  it.concurrent('lets a dead letter keep the identity that it had, before and after the change', async () => {
    const topic = await newTopic();
    const receiver = await Receiver.listen();
    receiver.respond(() => ({ status: 500 }));
    const webhook = await millrace().createWebhook(topic, {
      url: receiver.url,
      payload: 'cloudevents-structured',
      retry: { maxAttempts: 1 },
    });
    const path = `/v1/subscriptions/${webhook}`;
    const untilDead = (count: number) =>
      untilPasses(async () => expect(await list(`${path}/dead-letters`)).toHaveLength(count));
    const change = async (json: object, type: string) => {
      await untilPasses(async () => expect((await put(topic, json)).status).toBe(200));
      await untilPasses(async () => expect((await browse(topic))[0]!.event.type).toBe(type));
    };
    const sent = () =>
      receiver.requests.map((each) => `${each.headers['webhook-id']} ${each.body.toString()}`);

    await write(topic, { a: '1' });
    await untilDead(1);
    await change(ignore, topic);
    await write(topic, { b: '2' });
    await untilDead(2);
    await change({ cloudEventsHeaders: 'trust' }, 'order.placed');
    const first = sent();
    expect(first.map((text) => text.includes('"tenant":"acme"'))).toEqual([true, false]);

    receiver.respond(() => ({ status: 200 }));
    await millrace().must('POST', `${path}/retry`, { json: { state: 'dead' } });
    await untilPasses(async () => expect(sent().slice(2).sort()).toEqual(first.toSorted()));
    await receiver.close();
  });

  it.concurrent('cannot become one while a message or a batch job is under way', async () => {
    const topic = await newTopic();
    const worker = new QueueWorker(millrace(), await millrace().createQueue(topic));
    await write(topic, { a: '1' });
    const messages = await worker.lease(1);
    const job = await BatchJob.create(millrace(), { topic });
    expect(await put(topic, ignore)).toMatchObject({
      status: 409,
      body: { code: 'TOPICS.HEADERS_IN_USE', subscriptions: [worker.id], jobs: [job.id] },
    });
    expect((await put(topic, { cloudEventsHeaders: 'trust' })).status).toBe(200);

    await worker.settle('ack', messages);
    await job.work();
    await untilPasses(async () => expect((await put(topic, ignore)).status).toBe(200));
    await untilPasses(async () => expect(await browse(topic)).toMatchObject([{ key: 'a' }]));
  });

  it.concurrent('cannot become one while it is meant for tenants, or Millrace publishes there', async () => {
    const topic = await newTopic({ portal: true });
    expect((await put(topic, ignore)).body).toMatchObject({ field: 'portal' });
    const queue = await millrace().createQueue(await newTopic(), {
      queue: { deadLetterTopic: topic },
    });
    expect((await put(topic, { ...ignore, portal: false })).body).toMatchObject({
      code: 'TOPICS.HEADERS_IN_USE',
      subscriptions: [queue],
    });
  });
});
