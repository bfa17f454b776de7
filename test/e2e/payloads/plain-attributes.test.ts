import type { Page } from '#lib/collections/paging.js';
import type { SubscriptionView } from '#model/subscriptions/subscription-shapes.js';
import { produce } from '../../support/produce.js';
import { Receiver } from '../../support/receiver.js';
import { untilPasses } from '../../support/until-passes.js';
import { useMillrace } from '../../support/use-millrace.js';
import { QueueWorker } from '../support/queue-worker.js';

const millrace = useMillrace();
const byField = { tenantFrom: { field: 'customer.id' } };

const newTopic = (settings: object = {}) => millrace().createTopic({ partitions: 1, ...settings });
const put = (topic: string, json: object) =>
  millrace().call('PUT', `/v1/topics/${topic}`, { json });
const write = (topic: string, value: object, headers: Record<string, string> = {}) =>
  produce(millrace().installation.kafka.brokers, topic, [
    { key: 'k', value: JSON.stringify(value), headers },
  ]);

async function tenantsIn(topic: string, client = millrace()) {
  const path = `/v1/topics/${topic}/events?from=earliest`;
  const { data } = await client.must<Page<{ event: { tenant?: string } }>>('GET', path);
  return data.map(({ event }) => event.tenant);
}

describe('a topic with tenantFrom and typeFrom', () => {
  it.concurrent("warns a tenant's webhook without them, and then sends it its own records", async () => {
    const topic = await newTopic();
    const receiver = await Receiver.listen();
    const { id } = await millrace().must<SubscriptionView>('POST', '/v1/subscriptions', {
      json: {
        id: `${topic}-hook`,
        topic,
        kind: 'webhook',
        tenant: 'acme',
        filter: { exact: { type: 'order.shipped' } },
        webhook: { url: receiver.url, payload: 'cloudevents-structured' },
      },
    });
    const warning = async () =>
      (await millrace().must<SubscriptionView>('GET', `/v1/subscriptions/${id}`)).health
        .matchWarning;
    const shipped = { kind: 'order.shipped' };
    const etag = async () =>
      (await millrace().call('GET', `/v1/topics/${topic}`)).headers.get('etag');
    const before = await etag();
    await write(topic, { n: 1, customer: { id: 'acme' } }, shipped);
    await untilPasses(async () => expect(await warning()).toContain('no tenant and no type'));
    expect(await etag()).toMatch(before!);

    await untilPasses(async () =>
      expect((await put(topic, { ...byField, typeFrom: { header: 'kind' } })).status).toBe(200),
    );
    await untilPasses(async () => expect(await warning()).toBeUndefined());
    await write(topic, { n: 2, customer: { id: 'globex' } }, shipped);
    await write(topic, { n: 3, customer: { id: 'acme' } }, { kind: 'order.placed' });
    await write(topic, { n: 4, customer: { id: 'acme' } }, shipped);
    await untilPasses(async () =>
      expect(receiver.requests.map(({ body }) => JSON.parse(String(body)))).toMatchObject([
        { tenant: 'acme', type: 'order.shipped', data: { n: 4 } },
      ]),
    );
    await receiver.close();
  });

  it.concurrent('shows a tenant no record from before the setting, or before its change', async () => {
    const topic = await newTopic();
    const value = { customer: { id: 'acme' }, seller: 'globex' };
    await write(topic, value);
    await put(topic, byField);
    await write(topic, value);
    await untilPasses(async () => expect(await tenantsIn(topic)).toEqual([undefined, 'acme']));

    expect((await put(topic, byField)).status).toBe(200);
    const key = await millrace().createKey({
      tenant: 'acme',
      scopes: ['consume'],
      topics: [topic],
    });
    expect(await tenantsIn(topic, millrace().as(key))).toEqual(['acme']);
    const reader = await millrace().createKey({
      tenant: 'acme',
      scopes: ['read'],
      topics: [topic],
    });
    const listed = await millrace().as(reader).must<Page<object>>('GET', '/v1/activity/topics');
    expect(listed.data).toMatchObject([{ name: topic, tenantFrom: null }]);
    expect(listed.data[0]).not.toHaveProperty('attributesSince');

    await put(topic, { tenantFrom: { field: 'seller' } });
    await write(topic, value);
    await untilPasses(async () =>
      expect(await tenantsIn(topic)).toEqual([undefined, undefined, 'globex']),
    );
  });

  it.concurrent('lets neither a payload nor a publisher name another tenant', async () => {
    const topic = await newTopic(byField);
    await write(topic, { specversion: '1.0', id: '1', source: '/a', type: 'a', tenant: 'globex' });
    const key = await millrace().createKey({
      tenant: 'acme',
      scopes: ['publish'],
      topics: [topic],
    });
    const json = { customer: { id: 'globex' } };
    await millrace().as(key).must('POST', `/v1/topics/${topic}/events`, { json });
    await untilPasses(async () => expect(await tenantsIn(topic)).toEqual([undefined, 'acme']));
  });

  it.concurrent('gives a worker the record as it was written, and does not change under it', async () => {
    const topic = await newTopic(byField);
    const recordHeaders = ['own', 'ce_millrace-added'];
    const queue = await millrace().createQueue(topic, {
      recordHeaders,
      queue: { payload: 'record' },
    });
    await write(topic, { customer: { id: 'acme' } }, { own: 'a' });
    const jobs = await new QueueWorker(millrace(), queue).lease(1);
    expect(JSON.stringify(jobs)).not.toContain('millrace-added');
    expect(jobs).toMatchObject([
      { event: { tenant: 'acme' }, record: { headers: [['own', 'YQ==']] } },
    ]);
    expect((await put(topic, { tenantFrom: null })).body).toMatchObject({
      code: 'TOPICS.HEADERS_IN_USE',
      subscriptions: [queue],
    });
    expect((await put(topic, { typeFrom: { field: 'kind' } })).status).toBe(200);
  });

  it.concurrent('refuses a place that it cannot use', async () => {
    const topic = await newTopic();
    const places = [{}, { header: 'a', field: 'b' }, { field: 'a..b' }, { header: 'ce_tenant' }];
    for (const tenantFrom of places)
      expect((await put(topic, { tenantFrom })).body).toMatchObject({ code: 'REQUEST.INVALID' });
    const ignoring = { ...byField, cloudEventsHeaders: 'ignore', openToTenants: false };
    expect((await put(topic, ignoring)).body).toMatchObject({ field: 'tenantFrom' });
  });
});
