import { Kafka, logLevel } from 'kafkajs';
import { randomUUID } from 'node:crypto';

import { publishEvents } from '#kafka/contracts/ingest.contracts.js';
import {
  uniqueName,
  type CallOptions,
  type MillraceClient,
  type Published,
} from '../../support/client.js';
import { createKafkaTopic, topicsAreKnown } from '../../support/create-kafka-topic.js';
import { eventually } from '../../support/eventually.js';
import { ForeignProgram } from '../../support/foreign-program.js';
import type { StartedInstallation } from '../../support/installation.js';
import { scrape } from '../../support/metrics.js';
import { Receiver } from '../../support/receiver.js';
import { untilMatches, untilPasses } from '../../support/until-passes.js';
import { registry, useMillrace } from '../../support/use-millrace.js';

const millrace = useMillrace();

const inKafka = (client: MillraceClient) =>
  new Kafka({
    brokers: [...client.installation.kafka.brokers],
    logLevel: logLevel.NOTHING,
  }).admin();

// The lifecycle of a topic, in the catalog and in Kafka.
describe('topics', () => {
  it('are created in Kafka under the same name, and PUT can be repeated', async () => {
    const name = await millrace().createTopic({ partitions: 3 });
    const again = await millrace().call('PUT', `/v1/topics/${name}`, { json: { partitions: 3 } });
    expect(again.status).toBe(200);
    expect(again.body).toMatchObject({ name, partitions: 3, managed: true });
    const admin = inKafka(millrace());
    await admin.connect();
    await topicsAreKnown(admin, [name]);
    const { topics } = await admin.fetchTopicMetadata({ topics: [name] });
    await admin.disconnect();
    expect(topics[0]?.partitions).toHaveLength(3);
  });

  it('that exist in Kafka are adopted, and keep their data when they are deleted', async () => {
    const name = uniqueName('adopted');
    const admin = inKafka(millrace());
    await admin.connect();
    await createKafkaTopic(admin, { topic: name, numPartitions: 2 });
    const adopted = await millrace().must('PUT', `/v1/topics/${name}`, { json: {} });
    expect(adopted).toMatchObject({ name, partitions: 2, managed: false });
    await millrace().publish(name, { hello: 'world' });
    expect((await millrace().call('DELETE', `/v1/topics/${name}`)).status).toBe(204);
    expect((await millrace().call('GET', `/v1/topics/${name}`)).status).toBe(404);
    expect(await admin.listTopics()).toContain(name);
    await admin.deleteTopics({ topics: [name] });
    await admin.disconnect();
  });

  describe('that exist in Kafka, but not in the catalog,', () => {
    const name = uniqueName('adopted');
    const path = `/v1/topics/${name}`;
    const list = `/v1/adoptable-topics?q=${name}`;
    const event = { json: 1 };
    const endpoint = { topic: name, kind: 'webhook', webhook: { url: 'http://127.0.0.1:9/' } };
    /** At least one of each module that takes the name of a topic. */
    const requests: readonly (readonly [string, string, CallOptions?])[] = [
      ['GET', path],
      ['GET', `${path}/offsets`],
      ['GET', `${path}/schemas`],
      ['POST', `${path}/events`, event],
      ['GET', `${path}/schema-faults`],
      ['POST', `${path}/scheduled-events?delaySeconds=60`, event],
      ['GET', `${path}/scheduled-events`],
      ['PUT', `/v1/schedules/${name}`, { json: { cron: '@yearly', topic: name, event: {} } }],
      ['POST', '/v1/sources', { json: { topic: name, provider: 'github', secrets: [] } }],
      ['POST', '/v1/subscriptions', { json: endpoint }],
      ['GET', `${path}/events`],
      ['GET', `${path}/events/0/0/deliveries`],
      ['POST', '/v1/batch-jobs', { json: { topic: name } }],
    ];

    beforeAll(async () => {
      const admin = inKafka(millrace());
      await admin.connect();
      await createKafkaTopic(admin, { topic: name, numPartitions: 1 });
      await admin.disconnect();
    });

    it('are offered in the 404 of every module', async () => {
      const offer = { status: 404, code: 'CATALOG.TOPIC_NOT_FOUND', adoptable: true };
      for (const [method, url, options] of requests) {
        const ask = async () => ({ url, ...(await millrace().call(method, url, options)).body });
        await untilPasses(async () => expect(await ask()).toMatchObject({ url, ...offer }));
      }
    });

    it.each([
      { scopes: ['manage', 'publish'], tenant: 'acme', topics: [name] },
      { scopes: ['manage', 'publish'], topics: [name] },
      { scopes: ['publish', 'consume'] },
    ])('are hidden from a key that may not adopt every topic (%#)', async (rights) => {
      const key = await millrace().createKey(rights);
      for (const [method, url, options] of [
        ['POST', `${path}/events`, event],
        ['GET', `${path}/schemas`, {}],
      ] as const) {
        const ask = async () => (await millrace().call(method, url, { ...options, key })).body;
        await untilMatches(ask, {
          status: 404,
          detail: `There is no topic "${name}". Check the name, or create the topic first.`,
        });
        expect(await ask()).not.toHaveProperty('adoptable');
      }
      expect((await millrace().call('GET', list, { key })).status).toBe(403);
    });

    it('are listed, without internal ones and those of the catalog', async () => {
      const { prefix } = millrace().installation.kafka;
      expect(await millrace().must('GET', list)).toEqual({ data: [{ name }], nextCursor: null });
      for (const q of [prefix, '__consumer', await millrace().createTopic()])
        expect((await millrace().must('GET', `/v1/adoptable-topics?q=${q}`))['data']).toEqual([]);
    });
  });

  it('that are compacted have no retention, and tell a publisher that each event needs a key', async () => {
    const name = uniqueName('compacted');
    const admin = inKafka(millrace());
    await admin.connect();
    const configEntries = [{ name: 'cleanup.policy', value: 'compact' }];
    await createKafkaTopic(admin, { topic: name, numPartitions: 1, configEntries });
    await admin.disconnect();
    await millrace().createTopic({}, name);
    // Kafka reports its default of 7 days, by which queues would refuse pauses of older events.
    expect(await millrace().must('GET', `/v1/topics/${name}`)).toMatchObject({
      retentionSeconds: -1,
    });
    const event = { specversion: '1.0', source: '/s', type: 't' };
    const publish = async (...keys: (string | undefined)[]) => {
      const json = keys.map((partitionkey, at) => ({ ...event, id: `${at}`, partitionkey }));
      const headers = { 'content-type': 'application/cloudevents-batch+json' };
      const body = JSON.stringify(json);
      return (await millrace().call('POST', `/v1/topics/${name}/events`, { headers, body })).body;
    };
    const missing = { status: 400, code: 'INGEST.KEY_MISSING' };
    expect(await publish(undefined)).toMatchObject(missing);
    expect(await publish(undefined, undefined)).toMatchObject(missing);
    expect(await publish('k', undefined)).toMatchObject({
      code: 'INGEST.PARTLY_STORED',
      events: [{ offset: 0 }, { error: { code: 'INGEST.KEY_MISSING' } }],
    });
  });

  it('can have any name that Kafka allows if they exist there', async () => {
    const name = `..${uniqueName('Orders_V2')}`.padEnd(249, '-Z');
    const path = `/v1/topics/${name}`;
    const refused = await millrace().call('PUT', path, { json: {} });
    expect(refused.body['code']).toBe('TOPICS.NAME_INVALID');
    const admin = inKafka(millrace());
    await admin.connect();
    await createKafkaTopic(admin, { topic: name, numPartitions: 1 });
    expect(await millrace().must('PUT', path, { json: {} })).toMatchObject({ managed: false });
    await millrace().must('PUT', `${path}/schemas/paid`, { json: { schema: true } });
    const key = await millrace().createKey({ scopes: ['publish', 'consume'], topics: [name] });
    const program = await ForeignProgram.start(millrace().installation);
    const receiver = await Receiver.listen();
    const stream = await millrace().createStream(name);
    const webhook = await millrace().createWebhook(name, { url: receiver.url });
    const sent = await millrace().as(key).publish(name, { total: 1 }, { type: 'paid' });
    const event = { specversion: '1.0', id: '1', source: '/s', type: 't', data: 2 };
    await program.command(publishEvents, { topic: name, events: [event] });
    const escaped = encodeURIComponent(name).replaceAll('_', '%5F');
    const page = await millrace()
      .as(key)
      .must<{ data: readonly Published[] }>('GET', `/v1/topics/${escaped}/events`);
    expect(page.data).toMatchObject([{ messageId: sent.messageId, topic: name }, {}]);
    const { events } = await millrace()
      .as(key)
      .must<{ events: readonly Published[] }>('GET', `/v1/streams/${stream}/events?waitSeconds=10`);
    expect(events[0]).toMatchObject({ messageId: sent.messageId, topic: name });
    await receiver.received(2);
    for (const id of [stream, webhook]) await millrace().must('DELETE', `/v1/subscriptions/${id}`);
    await millrace().must('DELETE', path);
    await program.stop();
    await receiver.close();
    await admin.deleteTopics({ topics: [name] });
    await admin.disconnect();
  });

  it('are not deleted by accident if they have subscriptions or data', async () => {
    const name = await millrace().createTopic();
    const remove = (query = '') => millrace().call('DELETE', `/v1/topics/${name}${query}`);
    expect((await remove()).body['code']).toBe('TOPICS.DATA_DELETE_REQUIRED');
    const stream = await millrace().createStream(name);
    const used = await remove('?data=delete');
    expect(used.status).toBe(409);
    await millrace().must('DELETE', `/v1/subscriptions/${stream}`);
    expect((await remove('?data=delete')).status).toBe(204);
    const publish = await millrace().call('POST', `/v1/topics/${name}/events`, { json: 1 });
    expect(publish.status).toBe(404);
  });

  it('reject events that do not fit their schema if the topic enforces it', async () => {
    const name = await millrace().createTopic({ enforceSchemas: true });
    const schema = {
      type: 'object',
      required: ['total'],
      properties: { total: { type: 'number' } },
    };
    await millrace().must('PUT', `/v1/topics/${name}/schemas/order.paid`, { json: { schema } });
    const send = (data: unknown, type: string) =>
      millrace().call('POST', `/v1/topics/${name}/events?type=${type}`, { json: data });
    expect((await send({ total: 12.5 }, 'order.paid')).status).toBe(202);
    expect((await send({ total: 'much' }, 'order.paid')).status).toBe(400);
    expect((await send({ total: 1 }, 'order.sent')).status).toBe(202);
    expect(await millrace().must('GET', `/v1/topics/${name}/schema-faults`)).toMatchObject({
      checking: 'enforce',
      faults: [{ type: 'order.sent', reason: 'missing', count: 1 }],
    });
    await millrace().createTopic({ requireSchemas: true }, name);
    await eventually(
      () => send({ total: 1 }, 'order.sent'),
      ({ body }) => body['code'] === 'INGEST.SCHEMA_MISSING',
    );
  });

  it('with requireTenant refuse whatever names no tenant', async () => {
    const topic = await millrace().createTopic({ requireTenant: true });
    const schedule = `/v1/schedules/${uniqueName('schedule')}?dryRun=true`;
    const codesFor = async (tenant?: string, allTenants?: boolean) => {
      const query = tenant ? `&tenant=${tenant}` : '';
      const requests: [method: string, path: string, json: unknown][] = [
        ['POST', '/v1/subscriptions?dryRun=true', { topic, kind: 'stream', tenant, allTenants }],
        ['POST', '/v1/batch-jobs', { topic, tenant, allTenants }],
        ['POST', '/v1/sources?dryRun=true', { topic, tenant, provider: 'github', secrets: [] }],
        ['PUT', schedule + query, { topic, cron: '@yearly', event: {} }],
        ['POST', `/v1/topics/${topic}/events?type=paid${query}`, 1],
        ['POST', `/v1/topics/${topic}/scheduled-events?delaySeconds=0${query}`, 1],
      ];
      const codes: unknown[] = [];
      for (const [method, path, json] of requests) {
        codes.push((await millrace().call(method, path, { json })).body['code']);
      }
      return codes;
    };
    const [no, conflict] = ['CATALOG.TENANT_REQUIRED', 'REQUEST.ALL_TENANTS_CONFLICT'];
    const ok = undefined;
    expect(await codesFor()).toEqual([no, no, no, no, no, no]);
    expect(await codesFor(undefined, true)).toEqual([ok, ok, no, no, no, no]);
    expect(await codesFor('acme')).toEqual([ok, ok, ok, ok, ok, ok]);
    expect(await codesFor('acme', true)).toEqual([conflict, conflict, ok, ok, ok, ok]);
  });

  it('get requireTenant only when their subscriptions and sources obey it', async () => {
    const topic = await millrace().createTopic();
    const stream = await millrace().createStream(topic);
    await millrace().createStream(topic, { tenant: 'acme' });
    const { id: source } = await millrace().must<{ id: string }>('POST', '/v1/sources', {
      json: { topic, provider: 'github', secrets: [] },
    });
    const put = async () =>
      (await millrace().call('PUT', `/v1/topics/${topic}`, { json: { requireTenant: true } })).body;
    await untilPasses(async () =>
      expect(await put()).toMatchObject({
        code: 'TOPICS.USED_WITHOUT_TENANT',
        subscriptions: [stream],
        sources: [source],
      }),
    );
    const path = `/v1/subscriptions/${stream}`;
    await millrace().must('PATCH', path, { json: { allTenants: true } });
    await millrace().must('DELETE', `/v1/sources/${source}`);
    await eventually(put, ({ requireTenant }) => requireTenant === true);
    const renamed = await millrace().must('PATCH', path, { json: { name: 'Archive' } });
    expect(renamed).toMatchObject({ allTenants: true });
    await eventually(
      () => millrace().call('PUT', `${path}?dryRun=true`, { json: { topic, kind: 'stream' } }),
      ({ body }) => body['code'] === 'CATALOG.TENANT_REQUIRED',
    );
  });

  it('say whether they check a registered schema', async () => {
    const name = await millrace().createTopic();
    const path = `/v1/topics/${name}/schemas/order.paid`;
    const json = { schema: true, compatibility: 'BACKWARD_LENIENT' };
    const { checking, notice } = await millrace().must('PUT', path, { json });
    expect([checking, notice]).toEqual(['off', expect.stringContaining('checkSchemas')]);
    await millrace().createTopic({ checkSchemas: true }, name);
    expect(await millrace().must('GET', path)).toMatchObject({ checking: 'check' });
  });

  it('are listed for the keys that may read them', async () => {
    const [name] = await Promise.all([millrace().createTopic(), millrace().createTopic()]);
    const list = async (rights: Record<string, unknown>) =>
      (await millrace().call('GET', '/v1/topics', { key: await millrace().createKey(rights) }))
        .body;
    expect(await list({ scopes: ['consume'], topics: [name] })).toMatchObject({
      data: [{ name }],
    });
    expect(await list({ scopes: ['consume'], subscriptions: ['a'] })).toMatchObject({ data: [] });
    expect(await list({ scopes: ['publish'] })).toMatchObject({ code: 'AUTH.SCOPE_MISSING' });
  });
});

describe('a topic that decodes', () => {
  const order = { id: 'order-4711', total: 30 };
  const publish = (client: MillraceClient, topic: string, body: Buffer) =>
    client.must('POST', `/v1/topics/${topic}/events`, {
      body,
      headers: {
        'content-type': 'application/avro',
        'ce-specversion': '1.0',
        'ce-id': randomUUID(),
        'ce-source': '/shop',
        'ce-type': 'framed',
        'ce-partitionkey': 'k',
      },
    });
  const browse = (topic: string) =>
    millrace().call<{ data: { event: object }[] }>(
      'GET',
      `/v1/topics/${topic}/events?from=earliest`,
    );

  afterEach(() => registry().resume());

  it("never shows the registry a tenant's frame", async () => {
    const topic = await millrace().createTopic({ partitions: 1, decode: 'registry' });
    const tenant = millrace().as(
      await millrace().createKey({ scopes: ['publish'], tenant: 'acme' }),
    );
    const [secret, own] = [registry().avro(), registry().avro()];
    await publish(tenant, topic, secret.frame(order));
    await publish(millrace(), topic, own.frame(order));
    expect((await browse(topic)).body.data.map(({ event }) => event)).toMatchObject([
      {
        tenant: 'acme',
        millraceopaque: 'true',
        data_base64: secret.frame(order).toString('base64'),
      },
      { data: order },
    ]);
    expect(registry().requests.map((url) => url.split('?')[0])).not.toContain(
      `/schemas/ids/${secret.id}`,
    );
  });

  it('has a warning and a metric while the registry refuses Millrace', async () => {
    const { installation } = millrace();
    const { url } = (installation as StartedInstallation).upstreams.find(
      ({ module }) => module === 'streams' || module === 'all',
    )!;
    const state = async () => {
      const { checks } = (await (await fetch(`${url}/readyz`)).json()) as {
        checks: { name: string; ok: boolean; detail?: string }[];
      };
      const up = (await scrape(installation, 'stream'))('millrace_schema_registry_up', {
        kind: undefined,
      });
      return { ...checks.find(({ name }) => name === 'schema-registry'), up };
    };
    const topic = await millrace().createTopic({ partitions: 1, decode: 'registry' });
    await publish(millrace(), topic, registry().avro().frame(order));
    registry().stop({ status: 401 });
    expect((await browse(topic)).body).toMatchObject({ code: 'REGISTRY.UNAVAILABLE' });
    expect(await eventually(state, ({ detail }) => detail !== undefined)).toMatchObject({
      ok: true,
      detail: expect.stringContaining('refuses Millrace (401)'),
      up: 0,
    });
    registry().resume();
    await eventually(
      () => browse(topic),
      ({ status }) => status === 200,
    );
    await eventually(state, ({ detail, up }) => detail === undefined && up === 1);
    const labels = { kind: undefined, topic, outcome: 'decoded' };
    expect((await scrape(installation, 'stream'))('millrace_decoded_records_total', labels)).toBe(
      1,
    );
  });
});
