import { jest } from '@jest/globals';
import { Kafka, logLevel, Partitioners, type Message } from 'kafkajs';

import '#modules/activity/activity.module.js';
import { DecodingReports } from '#kits/subscriptions/health/decoding-reports.js';
import { deliveryOf } from '../../support/event-deliveries.js';
import { ModuleApp, startModules } from '../../support/module-app.js';
import { framed, RegistryStandIn } from '../../support/registry-stand-in.js';
import { envelopes, SseConnection, type Envelope } from '../../support/sse.js';
import { untilPasses } from '../../support/until-passes.js';
import { testBed } from './streams-app.js';

const producer = new Kafka({
  brokers: [process.env['MILLRACE_TEST_KAFKA']!],
  logLevel: logLevel.NOTHING,
}).producer({ createPartitioner: Partitioners.DefaultPartitioner });
let registry: RegistryStandIn;
let app: ModuleApp;

beforeAll(async () => {
  registry = await RegistryStandIn.start();
  const bed = await testBed();
  const modules = ['subscriptions', 'streams', 'activity'] as const;
  app = new ModuleApp(await startModules(bed, modules, registry.settings), bed);
  await producer.connect();
});
afterEach(() => {
  registry.resume();
  jest.restoreAllMocks();
});
afterAll(async () => {
  await producer.disconnect();
  await app.stop();
  await Promise.all([app.bed.database.drop(), registry.close()]);
});

const order = (total: number) => ({ id: 'order-4711', total });
const above20 = { data: { gt: { total: 20 } } };
const ofTenant = (tenant: string) => ({ ce_tenant: tenant });

async function topicWith(messages: Message[], decode: 'registry' | 'none' = 'registry') {
  const { name } = await app.createTopic({ decode });
  await producer.send({ topic: name, messages });
  return name;
}

const get = <Body = Envelope>(path: string, key?: string) =>
  app.client.must<Body>('GET', `/v1/${path}`, { key, headers: { accept: 'application/json' } });
const browse = async (topic: string, query = '', key?: string) =>
  (await get<{ data: Envelope[] }>(`topics/${topic}/events?${query}`, key)).data;
const dataOf = async (connection: SseConnection, count: number) =>
  envelopes(await connection.events(count)).map(({ event }) => event['data']);

/** Reads up to the message `waiting`. @returns its cursor, and the number of events before it */
async function untilWaiting(connection: SseConnection) {
  for (let events = 0; ;) {
    const { event, id } = (await connection.next())!;
    if (event === 'waiting') return { events, cursor: id! };
    if (event === undefined) events += 1;
  }
}

const deliveryIn = async (topic: string, offset: number, id: string) =>
  (await deliveryOf(app.client, { topic, partition: 0, offset }, `?subscription=${id}`)).data[0]!
    .match;

describe('a topic that decodes', () => {
  it('gives JSON to streams, lists, lookups and filters, and bytes on request', async () => {
    const [writer, keys] = [registry.avro(), registry.avro('string')];
    const topic = await topicWith(
      [10, 30].map((total) => ({
        key: keys.frame(`k${total}`),
        value: writer.frame(order(total)),
      })),
    );
    const dataschema = `urn:schema-registry:id:${writer.id}`;
    const decoded = { offset: 1, key: 'k30', event: { data: order(30), dataschema } };
    const raw = { event: { data_base64: writer.frame(order(30)).toString('base64') } };

    const stream = await app.client.createStream(topic, { filter: above20 });
    const rawStream = await app.client.createStream(topic, { raw: true });
    const { token } = await app.client.must<{ token: string }>(
      'POST',
      `/v1/streams/${stream}/tokens`,
    );
    const filter = `filter=${encodeURIComponent(JSON.stringify(above20))}`;
    for (const [name, options, expected] of [
      [stream, {}, [decoded]],
      [stream, { key: null, query: `?from=earliest&access_token=${token}` }, [decoded]],
      [rawStream, {}, [{}, raw]],
      [topic, { of: 'topics', query: `?${filter}` }, [decoded]],
      [topic, { of: 'topics', query: '?raw=true' }, [{}, raw]],
    ] as const) {
      const connection = await SseConnection.open(app.client, name, options);
      expect(envelopes(await connection.events(expected.length))).toMatchObject(expected);
      connection.close();
    }

    expect(await browse(topic, filter)).toMatchObject([decoded]);
    expect(await browse(topic, 'key=k30&order=newest')).toMatchObject([decoded]);
    expect(await browse(topic, 'raw=true')).toMatchObject([{}, raw]);
    const one = await get(`topics/${topic}/events/0/1`);
    expect(one).toMatchObject(decoded);
    expect(one).not.toHaveProperty('encodedWith');
    expect(await get(`topics/${topic}/events/0/1?raw=true`)).toMatchObject({
      ...raw,
      messageId: one.messageId,
    });
    expect(await get(`events/${one.messageId}?topic=${topic}`)).toMatchObject({
      data: [{ offset: 1, key: 'k30' }],
    });
    const tried = (json: object) =>
      app.client.must('POST', `/v1/topics/${topic}/try-filter`, { json });
    expect(await tried({ filter: above20 })).toMatchObject({
      events: [{ matches: true }, { matches: false }],
    });
    expect(await tried({ filter: above20, raw: true })).toMatchObject({
      events: [{ matches: false }, { matches: false }],
    });
    expect(await deliveryIn(topic, 0, stream)).toMatchObject({
      result: 'filtered',
      filter: { clauses: [{ field: 'data.total', test: 'gt', expected: '20', found: '10' }] },
    });
    expect(await deliveryIn(topic, 1, stream)).toMatchObject({ result: 'matched' });
    const rawFiltered = await app.client.createStream(topic, { raw: true, filter: above20 });
    expect(await deliveryIn(topic, 1, rawFiltered)).toMatchObject({
      result: 'filtered',
      filter: { unreadPayload: 'raw' },
    });
  });

  it('delivers a record with an unknown id as bytes, marks it and counts it', async () => {
    const counted = jest.spyOn(DecodingReports.prototype, 'undecodable');
    const value = framed(999_999, 'x');
    const topic = await topicWith([{ value }, { value: registry.avro().frame(order(30)) }]);
    const connection = await SseConnection.open(app.client, await app.client.createStream(topic));
    expect(envelopes(await connection.events(2))).toMatchObject([
      { event: { data_base64: value.toString('base64'), millracedecodeerror: 'unknown-schema' } },
      { event: { data: order(30) } },
    ]);
    connection.close();
    expect(counted).toHaveBeenCalledTimes(1);
    const filtered = await app.client.createStream(topic, { filter: above20 });
    expect((await deliveryIn(topic, 0, filtered)).filter?.unreadPayload).toBe('undecodable');
    const skipped = jest.spyOn(DecodingReports.prototype, 'skipped');
    const reader = await SseConnection.open(app.client, filtered);
    expect(envelopes(await reader.events(1))).toMatchObject([{ offset: 1 }]);
    reader.close();
    expect(skipped).toHaveBeenCalledTimes(1);
  });

  const streamed = async (name: string, options = {}) => {
    const connection = await SseConnection.open(app.client, name, options);
    return connection.events(30).finally(() => connection.close());
  };
  const tried = async (topic: string) =>
    (
      await app.client.must<{ events: unknown[] }>('POST', `/v1/topics/${topic}/try-filter`, {
        json: {},
      })
    ).events;
  const copies = async (topic: string) => {
    const { messageId } = await get(`topics/${topic}/events/0/0?raw=true`);
    return (await get<{ data: unknown[] }>(`events/${messageId}?topic=${topic}`)).data;
  };

  it.each<[string, number, (topic: string) => Promise<readonly unknown[]>]>([
    ['a stream', 900_001, async (topic) => streamed(await app.client.createStream(topic))],
    ["a topic's stream", 900_002, (topic) => streamed(topic, { of: 'topics' })],
    ['a list', 900_003, browse],
    ['a filter trial', 900_004, tried],
    ['a search', 900_005, copies],
  ])('asks once for an unknown id in all records that %s has read', async (_, id, read) => {
    const headers = { ce_specversion: '1.0', ce_id: 'same', ce_source: '/s', ce_type: 't' };
    // The id of a young record is asked for twice, because a replica may lag.
    const message = { value: framed(id, 'x'), headers, timestamp: String(Date.now() - 60_000) };
    expect(await read(await topicWith(Array.from({ length: 30 }, () => message)))).toHaveLength(30);
    expect(registry.requests.filter((path) => path === `/schemas/ids/${id}`)).toHaveLength(1);
  });

  it('does not fail a list for the schema of a record after its end', async () => {
    const [good, refused] = [registry.avro(), registry.avro()];
    registry.replies.set(`/schemas/ids/${refused.id}`, { status: 403 });
    const topic = await topicWith([good, refused].map((each) => ({ value: each.frame(order(1)) })));
    expect(await browse(topic, 'limit=1')).toMatchObject([{ event: { data: order(1) } }]);
  });
});

describe('a registry that is away', () => {
  it('holds readers before the first schema that is not cached, until it returns', async () => {
    const [known, added] = [registry.avro(), registry.avro()];
    const topic = await topicWith(
      [known, added, known].map((writer, total) => ({ value: writer.frame(order(total)) })),
    );
    await get(`topics/${topic}/events/0/0`);
    registry.stop();
    const waits = jest.spyOn(DecodingReports.prototype, 'waits');
    const goesOn = jest.spyOn(DecodingReports.prototype, 'goesOn');
    const stream = await app.client.createStream(topic);
    const { uid } = await get<{ uid: string }>(`subscriptions/${stream}`);
    const readers = [
      await SseConnection.open(app.client, stream),
      await SseConnection.open(app.client, topic, { of: 'topics' }),
    ];
    const held = await Promise.all(readers.map(untilWaiting));
    expect(held.map(({ events }) => events)).toEqual([1, 1]);
    await app.client.must('POST', `/v1/streams/${stream}/commit`, {
      json: { cursor: held[0]!.cursor },
    });
    await untilPasses(async () =>
      expect(waits.mock.calls.filter(([of]) => of === uid).length).toBeGreaterThan(1),
    );
    expect(await get(`subscriptions/${stream}/stats`)).toMatchObject({ partitions: [{ lag: 2 }] });
    expect(goesOn).not.toHaveBeenCalledWith(uid);

    registry.resume();
    for (const reader of readers) expect(await dataOf(reader, 2)).toEqual([order(1), order(2)]);
    await untilPasses(async () => expect(goesOn).toHaveBeenCalledWith(uid));
    for (const reader of readers) reader.close();
  });

  it('makes requests fail, and does not hold those who need no schema', async () => {
    const topic = await topicWith([
      { value: registry.avro().frame(order(1)), headers: ofTenant('other') },
      { value: '{"plain":true}', headers: ofTenant('acme') },
    ]);
    registry.stop();
    for (const path of ['events', 'events/0/0', 'events/0/0/deliveries', 'try-filter']) {
      const [method, json] = path === 'try-filter' ? ['POST', {}] : ['GET'];
      expect(await app.client.call(method, `/v1/topics/${topic}/${path}`, { json })).toMatchObject({
        status: 503,
        body: { code: 'REGISTRY.UNAVAILABLE' },
      });
    }

    const { key } = app.createKey({ tenant: 'acme' });
    expect(await browse(topic, '', key)).toMatchObject([{ offset: 1 }]);
    expect((await app.client.call('GET', `/v1/topics/${topic}/events/0/0`, { key })).status).toBe(
      404,
    );
    expect(await browse(topic, 'raw=true')).toHaveLength(2);
    for (const [name, options, count] of [
      [await app.client.createStream(topic, { tenant: 'acme' }), {}, 1],
      [await app.client.createStream(topic, { raw: true, allTenants: true }), {}, 2],
      [topic, { of: 'topics', key }, 1],
    ] as const) {
      const connection = await SseConnection.open(app.client, name, options);
      expect((await dataOf(connection, count)).at(-1)).toEqual({ plain: true });
      connection.close();
    }
  });

  it('lets a waiting stream go on when it becomes raw', async () => {
    const topic = await topicWith([{ value: registry.avro().frame(order(1)) }]);
    registry.stop();
    const stream = await app.client.createStream(topic);
    const connection = await SseConnection.open(app.client, stream);
    await untilWaiting(connection);
    await app.client.must('PATCH', `/v1/subscriptions/${stream}`, { json: { raw: true } });
    expect(envelopes(await connection.events(1))[0]!.event).toHaveProperty('data_base64');
    connection.close();
  });
});

describe('a topic that does not decode', () => {
  it('shows a record with a schema as such, and its deliveries say why its filter cannot match', async () => {
    const writer = registry.avro();
    const headers = { __value_schema_id: framed(writer.id, '') };
    // These bytes are valid text.
    const bare = writer.encode({ id: 'order-4711-order-4711', total: 30 });
    const topic = await topicWith(
      [{ value: writer.frame(order(30)) }, { value: bare, headers }, { value: 'text' }],
      'none',
    );
    const encodedWith = `urn:schema-registry:id:${writer.id}`;
    const events = await browse(topic);
    expect(events).toMatchObject([
      { encodedWith },
      { encodedWith, event: { data_base64: bare.toString('base64') } },
      { event: { data: 'text' } },
    ]);
    expect(events[2]).not.toHaveProperty('encodedWith');
    const stream = await app.client.createStream(topic, { filter: above20 });
    const deliveries = await Promise.all(
      [0, 1, 2].map((offset) => deliveryIn(topic, offset, stream)),
    );
    expect(deliveries.map(({ filter }) => filter?.unreadPayload)).toEqual([
      'not-decoded',
      'not-decoded',
      'not-json',
    ]);
    const byType = await app.client.createStream(topic, { filter: { exact: { type: 'a' } } });
    expect((await deliveryIn(topic, 0, byType)).filter).not.toHaveProperty('unreadPayload');
  });
});
