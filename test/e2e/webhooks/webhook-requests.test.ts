import { Millrace, type MessageKey } from '@millrace/client';
import { verifyWebhook } from '@millrace/client/webhooks';
import { Kafka, logLevel } from 'kafkajs';

import { eventsOf } from '../../support/batch-events.js';
import { BatchJob } from '../../support/batch-job.js';
import type { Published } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { labels } from '../../support/labelled-receiver.js';
import { produce } from '../../support/produce.js';
import { verifySignature, type ReceivedRequest } from '../../support/receiver.js';
import { envelopes, SseConnection } from '../../support/sse.js';
import { useMillrace } from '../../support/use-millrace.js';
import { QueueWorker } from '../support/queue-worker.js';
import { publishLabels, webhooksOf } from '../support/webhooks.js';

const millrace = useMillrace();

const SECRET = `whsec_${Buffer.alloc(32, 3).toString('base64')}`;

/** Attributes of a request in CloudEvents' binary mode, read according to the HTTP binding. */
const attributesOf = ({ headers }: ReceivedRequest): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Object.entries(headers)
      .filter(([name]) => name.startsWith('ce-'))
      .map(([name, value]) => [name.slice('ce-'.length), decodeURIComponent(String(value))]),
  );

const sizes = { subject: 'Größe "L", 100 %', region: 'eu' };
const attributes = { specversion: '1.0', id: 'b-1', source: '/shop', type: 'order.scanned' };
const inHeaders = Object.fromEntries(
  Object.entries({ ...attributes, ...sizes }).map(([name, value]) => [
    `ce-${name}`,
    encodeURI(value),
  ]),
);

// The request that a webhook gets for an event: three payloads, signature, id and headers.
describe('a webhook', () => {
  const subscribe = webhooksOf(millrace);
  const publishBytes = (topic: string, body: Buffer, contentType: string) =>
    millrace().must<Published>('POST', `/v1/topics/${topic}/events`, {
      body,
      headers: { 'content-type': contentType, ...inHeaders },
    });
  const arrivalOf = async (
    topic: string,
    payload: string,
    publish: () => Promise<Published>,
  ): Promise<{ readonly request: ReceivedRequest; readonly published: Published }> => {
    const { receiver } = await subscribe(topic, { payload, secret: SECRET });
    receiver.respond(() => ({ status: 204 }));
    const published = await publish();
    const [request] = await receiver.received(1);
    return { request: request!, published };
  };

  it('gets an event once, signed, with the exact bytes of its payload', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const subscription = await subscribe(topic, {
      secret: SECRET,
      headers: { 'X-Team': 'blue' },
    });
    subscription.receiver.respond(() => ({ status: 200 }));
    const data = '{"b":1.10,"a":12345678901234567890123,"1":"\\u00e9",  "0":[ ]}';
    const path = `/v1/topics/${topic}/events`;
    const traceparent = '00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01';
    const headers = { 'content-type': 'application/json', traceparent };
    const query = '?type=order.paid&id=o-1&key=k';
    const first = await millrace().must<Published>('POST', path + query, { body: data, headers });
    const last = await millrace().publish(topic, 'the last one', { key: 'k' });
    await subscription.receiver.received(2);
    await subscription.shows(({ partitions }) => partitions.every(({ lag }) => lag === 0));
    const { requests } = subscription.receiver;
    expect(requests.map((request) => request.headers['webhook-id'])).toEqual([
      first.messageId,
      last.messageId,
    ]);
    const [request] = requests;
    verifySignature(request!, SECRET);
    expect([request!.method, request!.path]).toEqual(['POST', '/hook']);
    expect(request!.headers).toMatchObject({
      'content-type': 'application/json',
      'user-agent': expect.stringMatching(/^Millrace\/\d/),
      'x-team': 'blue',
      traceparent,
    });
    const text = request!.body.toString('utf8');
    expect(text).toContain(`"data":${data}}`);
    const { timestamp, type } = JSON.parse(text) as Record<string, string>;
    expect(type).toBe('order.paid');
    expect(Math.abs(Date.parse(timestamp!) - request!.arrivedAt)).toBeLessThan(60_000);
    expect(() =>
      verifySignature(request!, `whsec_${Buffer.alloc(32, 4).toString('base64')}`),
    ).toThrow('No matching signature');
  });

  it('gets the headers of a foreign record that it selects; others see all or none of them', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const tenant = 'acme';
    const key = await millrace().createKey({ scopes: ['consume', 'manage'], tenant });
    const recordHeaders = ['X-Request-Id', 'city'];
    const webhook = { retry: { maxAttempts: 1 } };
    const subscription = await subscribe(topic, webhook, { recordHeaders, tenant });
    const stream = await millrace().createStream(topic, { recordHeaders: ['city'] });
    subscription.receiver.respond(() => ({ status: 500 }));
    const kafka = new Kafka({
      brokers: [...millrace().installation.kafka.brokers],
      logLevel: logLevel.NOTHING,
    });
    const producer = kafka.producer();
    await producer.connect();
    const headers = { ce_tenant: tenant, 'x-request-id': '7', city: 'Köln', internal: 'secret' };
    await producer.send({ topic, messages: [{ value: '{"n":1}', headers }] });
    await producer.disconnect();

    const [request] = await subscription.receiver.received(1);
    expect(request!.headers).toMatchObject({ 'x-request-id': '7', city: 'K%C3%B6ln' });
    expect(request!.headers).not.toHaveProperty('internal');
    const city = { name: 'city', value: 'Köln' };
    const all = [{ name: 'x-request-id', value: '7' }, city, { name: 'internal', value: 'secret' }];
    const [letter] = await subscription.waitForDeadLetters(1);
    const places = [
      `/v1/topics/${topic}/events/0/0`,
      `${subscription.path}/dead-letters/${letter!.id}`,
    ];
    for (const path of places) {
      expect(await millrace().must('GET', path)).toMatchObject({ headers: all });
      const { headers: shown = [] } = await millrace().as(key).must('GET', path);
      expect(shown).toEqual([]);
    }
    const read = await millrace().must('GET', `/v1/streams/${stream}/events?waitSeconds=10`);
    expect(read).toMatchObject({ events: [{ headers: [city] }] });

    const patch = (names: readonly string[]) =>
      millrace()
        .as(key)
        .call('PATCH', subscription.path, { json: { recordHeaders: names } });
    expect((await patch(['city', 'internal'])).body['code']).toBe(
      'SUBSCRIPTIONS.RECORD_HEADERS_FORBIDDEN',
    );
    expect((await patch(['city'])).body['recordHeaders']).toEqual(['city']);
  });

  it('in CloudEvents binary mode gets attributes as headers, and the unchanged bytes', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const bytes = Buffer.from([0, 255, 10, 13, 34, 92]);
    const { request, published } = await arrivalOf(topic, 'cloudevents-binary', () =>
      publishBytes(topic, bytes, 'application/octet-stream'),
    );
    expect(attributesOf(request)).toMatchObject({ ...attributes, ...sizes });
    expect(request.headers['content-type']).toBe('application/octet-stream');
    expect(request.headers['webhook-id']).toBe(published.messageId);
    expect(request.body.equals(bytes)).toBe(true);
  });

  it('in CloudEvents structured mode gets the whole event as JSON', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const data = '{"total":12345678901234567890.10}';
    const { request, published } = await arrivalOf(topic, 'cloudevents-structured', () =>
      publishBytes(topic, Buffer.from(data), 'application/json'),
    );
    verifySignature(request, SECRET);
    expect(request.headers['content-type']).toMatch(/^application\/cloudevents\+json\b/);
    expect(request.headers['webhook-id']).toBe(published.messageId);
    const text = request.body.toString('utf8');
    expect(JSON.parse(text)).toMatchObject({
      ...attributes,
      ...sizes,
      datacontenttype: 'application/json',
    });
    expect(text).toContain(`"data":${data}`);
  });
});

const secret = `whsec_${Buffer.alloc(32, 7).toString('base64')}`;
const idsOf = (request: ReceivedRequest) => eventsOf(request).map(({ id }) => id);
const rejecting = (...indexes: number[]) => ({
  status: 200,
  body: JSON.stringify({
    batchItemFailures: indexes.map((itemIdentifier) => ({ itemIdentifier })),
  }),
});

// Many events in one request.
describe('a webhook with batches', () => {
  const subscribe = webhooksOf(millrace);
  const batch = { maxEvents: 3, maxSeconds: 300 };
  let topic: string;
  beforeAll(async () => {
    topic = await millrace().createTopic({ partitions: 1 });
  });

  it('has limits that a PATCH merges and checks', async () => {
    const { path } = await subscribe(topic, { batch: { maxEvents: 5 } });
    const patch = async (webhook: object, more = {}) =>
      (await millrace().call('PATCH', path, { json: { webhook, ...more } })).body;
    expect(await patch({ batch: { maxSeconds: 0.5 } })).toMatchObject({
      webhook: { batch: { maxEvents: 5, maxBytes: 1_048_576, maxSeconds: 0.5 } },
    });
    for (const bad of [{ maxEvents: 1.5 }, { maxBytes: 1_023 }, { maxSeconds: 301 }]) {
      expect(await patch({ batch: bad })).toMatchObject({
        code: 'REQUEST.INVALID',
      });
    }
    const conflict = { code: 'REQUEST.INVALID' };
    expect(await patch({ ordering: 'key' })).toMatchObject(conflict);
    expect(await patch({}, { recordHeaders: ['x-a'] })).toMatchObject(conflict);
    expect(await patch({ ordering: 'key', batch: null })).toMatchObject({
      webhook: { batch: null },
    });
  });

  it('signs a batch, and sends the same one again after an oversized response', async () => {
    const hook = await subscribe(topic, {
      batch,
      secret,
      retry: { maxAttempts: 2, backoffSeconds: [3_600] },
    });
    hook.receiver.respond(() => ({ status: 200, body: ' '.repeat(65_537) }));
    const published = await publishLabels(millrace(), topic, ...labels('a', 3));
    const { data } = await eventually(
      () => hook.deliveries('state=retrying'),
      (page) => page.data.length === 3,
    );
    expect(data[0]).toMatchObject({
      attempts: 0,
      nextAttemptAt: expect.any(String),
      error: { code: 'WEBHOOKS.BATCH_ANSWER_INVALID' },
    });
    expect(await hook.operate('retry', { state: 'retrying' })).toMatchObject({ failed: 3 });
    hook.receiver.respond(() => ({ status: 200, body: ' '.repeat(65_536) }));
    expect(await hook.operate('retry', { state: 'retrying' })).toMatchObject({ delivered: 3 });
    const { requests } = hook.receiver;
    const sent = requests.map(({ headers, body }) => `${headers['webhook-id']} ${body}`);
    expect(sent).toEqual([expect.stringMatching(/^batch_/), sent[0], sent[0]]);
    const last = requests[2]!;
    verifySignature(last, secret);
    expect(last.headers['content-type']).toBe('application/cloudevents-batch+json');
    expect(eventsOf(last).map((event) => event.millracemessageid)).toEqual(
      published.map(({ messageId }) => messageId),
    );
  });

  it('makes dead letters of rejected events, and redrives them together', async () => {
    const hook = await subscribe(topic, { batch, retry: { maxAttempts: 1 } });
    hook.receiver.respond(() => rejecting(0, 2));
    await publishLabels(millrace(), topic, 'b1', 'c1', 'd1');
    const [letter] = await hook.waitForDeadLetters(2);
    expect(letter).toMatchObject({ attempts: 1, error: { code: 'WEBHOOKS.BATCH_ITEM_FAILED' } });
    hook.receiver.respond(() => rejecting());
    expect(await hook.operate('retry', { state: 'dead' })).toMatchObject({ delivered: 2 });
    expect(hook.receiver.requests.map(idsOf)).toEqual([
      ['b1', 'c1', 'd1'],
      ['b1', 'd1'],
    ]);
    hook.receiver.respond(() => rejecting(0));
    expect(await millrace().must('POST', `${hook.path}/test`)).toMatchObject({
      delivered: false,
      status: 200,
    });
    expect(eventsOf(hook.receiver.requests[2]!)).toMatchObject([{ type: 'millrace.test' }]);
  });

  it('counts each byte of the body, and sends a larger event alone', async () => {
    const own = await millrace().createTopic({ partitions: 1 });
    await publishLabels(millrace(), own, ...labels('é'.repeat(50), 3));
    const json = { text: '.'.repeat(5_000) };
    await millrace().must('POST', `/v1/topics/${own}/events?type=large`, { json });
    const requestsWith = async (limits: object, count: number) => {
      const settings = { concurrency: 1, batch: { maxSeconds: 300, ...limits } };
      return (await subscribe(own, settings, { start: 'earliest' })).receiver.received(count);
    };
    const bytes = (await requestsWith({ maxEvents: 3 }, 1))[0]!.body.length;
    const sizesWith = async (maxBytes: number, count: number) =>
      (await requestsWith({ maxBytes }, count)).map((request) => eventsOf(request).length);
    expect(await sizesWith(bytes, 2)).toEqual([3, 1]);
    expect(await sizesWith(bytes - 1, 3)).toEqual([2, 1, 1]);
  });
});

// The records of a producer whose keys are Java longs.
describe('a key that is not text', () => {
  const subscribe = webhooksOf(millrace);
  const long = (value: number) => Buffer.from(value.toString(16).padStart(16, '0'), 'hex');
  const deleted = { keyBase64: 'AAAAAAAAACo=', tombstone: true };
  const keys = [deleted, { keyBase64: 'AAAAAAAAAPg=' }, { key: 'k' }, { keyBase64: '' }];
  const keysOf = (messages: readonly MessageKey[]) =>
    messages.map(({ key, keyBase64, tombstone }) => ({
      key: key ?? undefined,
      keyBase64,
      tombstone,
    }));
  const start = { start: 'earliest' };
  let [topic, events] = ['', ''];

  beforeAll(async () => {
    topic = await millrace().createTopic({ partitions: 1 });
    events = `/v1/topics/${topic}/events`;
    await produce(millrace().installation.kafka.brokers, topic, [
      { key: long(42), value: null },
      { key: long(248), value: '{}' },
      { key: 'k', value: '' },
      { key: Buffer.alloc(0), value: '{}' },
    ]);
  });

  it.each([
    [{ payload: 'standard' }, 4],
    [{ payload: 'cloudevents-binary' }, 4],
    [{ payload: 'cloudevents-structured' }, 4],
    [{ batch: { maxEvents: 4, maxSeconds: 300 } }, 1],
  ])('reaches a webhook with %j, and the client shows it', async (settings, count) => {
    const { receiver } = await subscribe(topic, { ...settings, secret }, start);
    receiver.respond(() => ({ status: 204 }));
    const messages = (await receiver.received(count)).flatMap(({ body, headers }) =>
      verifyWebhook(secret, body, headers, { allowBinary: true }),
    );
    expect(keysOf(messages)).toEqual(expect.arrayContaining(keys));
  });

  it('reaches dead letters', async () => {
    const retry = { maxAttempts: 1 };
    const hook = await subscribe(topic, { retry });
    hook.receiver.respond(() => ({ status: 400 }));
    await hook.operate('resend', { events: [{ partition: 0, offset: 0 }] });
    const [letter] = await hook.waitForDeadLetters(1);
    expect(letter).toMatchObject({ key: null, ...deleted });
    expect(await millrace().must('GET', `${hook.path}/dead-letters/${letter!.id}`)).toMatchObject({
      event: { partitionkeybase64: deleted.keyBase64, millracetombstone: true },
    });
  });

  it('reaches queues, streams and jobs', async () => {
    const worker = new QueueWorker(millrace(), await millrace().createQueue(topic, start));
    expect(await worker.lease(4)).toMatchObject(keys);
    const stream = await SseConnection.open(
      millrace(),
      await millrace().createStream(topic, start),
    );
    expect(envelopes(await stream.events(4).finally(() => stream.close()))).toMatchObject(keys);
    const job = await BatchJob.create(millrace(), { topic });
    expect((await job.read((await job.claim()).lease)).events).toMatchObject(keys);
  });

  it('is found in either form, and shown with its deliveries', async () => {
    const find = async (query: string) =>
      keysOf((await millrace().must<{ data: MessageKey[] }>('GET', `${events}?${query}`)).data);
    expect(await find('keyBase64=AAAAAAAAACo')).toEqual([deleted]);
    expect(await find('keyBase64=aw==')).toEqual([{ key: 'k' }]);
    expect(await find('key=')).toEqual([{ keyBase64: '' }]);
    for (const query of ['keyBase64=*', 'key=k&keyBase64=aw=='])
      await expect(find(query)).rejects.toThrow('REQUEST.INVALID');
    expect(await millrace().must('GET', `${events}/0/0/deliveries`)).toMatchObject(deleted);
  });

  it('stays when the client publishes its event again', async () => {
    const { installation } = millrace();
    const client = new Millrace({
      apiKey: installation.adminKey,
      fetch: (url, init) => {
        const { pathname, search } = new URL(`${url}`);
        return fetch(installation.url(init!.method!, pathname) + search, init);
      },
    });
    const copy = await millrace().createTopic({ partitions: 1 });
    for await (const { key, keyBase64, tombstone, event } of client.tail(topic, { to: 'latest' }))
      await client.publish(copy, { key, keyBase64, tombstone, data: event.data });
    const { data } = await millrace().must<{ data: MessageKey[] }>(
      'GET',
      `/v1/topics/${copy}/events`,
    );
    expect(keysOf(data)).toEqual(keys);
  });
});
