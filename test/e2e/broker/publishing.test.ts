import { uniqueName, type CallOptions, type Published } from '../../support/client.js';
import { envelopes, SseConnection } from '../../support/sse.js';
import { useMillrace } from '../../support/use-millrace.js';

const millrace = useMillrace();

const STRUCTURED = 'application/cloudevents+json';
const BATCH = 'application/cloudevents-batch+json';

const cloudEvent = (id: string, more: Record<string, unknown> = {}) => ({
  specversion: '1.0',
  id,
  source: '/shop',
  type: 'order.paid',
  ...more,
});

async function readBack(topic: string, count: number) {
  const stream = await millrace().createStream(topic);
  const reader = await SseConnection.open(millrace(), stream);
  const read = await reader.events(count);
  reader.close();
  return { raw: read, events: envelopes(read) };
}

// All ways to publish an event, and the resulting event for a reader.
describe('publishing', () => {
  it('accepts plain JSON and returns its place', async () => {
    const topic = await millrace().createTopic();
    const query = { type: 'order.paid', key: 'customer-7', id: 'a-1', source: '/shop' };
    const path = `/v1/topics/${topic}/events?${new URLSearchParams(query)}`;
    const published = await millrace().must<Published>('POST', path, { json: { total: 12.5 } });
    expect(published).toMatchObject({ id: 'a-1', topic });
    const { events } = await readBack(topic, 1);
    expect(events[0]).toMatchObject({
      messageId: published.messageId,
      partition: published.partition,
      offset: published.offset,
      event: { ...cloudEvent('a-1'), partitionkey: 'customer-7', data: { total: 12.5 } },
    });
  });

  it('accepts structured and binary CloudEvents with extensions', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const path = `/v1/topics/${topic}/events`;
    await millrace().must('POST', path, {
      body: JSON.stringify(cloudEvent('s-1', { traceid: 't1', data: { a: [1, 2] } })),
      headers: { 'content-type': STRUCTURED },
    });
    await millrace().must('POST', path, {
      body: Buffer.from([0, 255, 10, 13]),
      headers: {
        'content-type': 'application/octet-stream',
        'ce-specversion': '1.0',
        'ce-id': 'b-1',
        'ce-source': '/shop',
        'ce-type': 'order.scanned',
        'ce-subject': 'Gr%C3%B6%C3%9Fe',
      },
    });
    const { events } = await readBack(topic, 2);
    expect(events[0]!.event).toMatchObject({ id: 's-1', traceid: 't1', data: { a: [1, 2] } });
    expect(events[1]!.event).toMatchObject({
      id: 'b-1',
      subject: 'Größe',
      data_base64: Buffer.from([0, 255, 10, 13]).toString('base64'),
    });
  });

  it('keeps the exact bytes of a payload: digits, order of members, escapes, spaces', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const data = '{"b":1.10,"a":12345678901234567890123,"1":"\\u00e9",  "0":[ ]}';
    const body = `{"specversion":"1.0","id":"1","source":"/s","type":"t","data":${data}}`;
    const headers = { 'content-type': STRUCTURED };
    await millrace().must('POST', `/v1/topics/${topic}/events`, { body, headers });
    const { raw } = await readBack(topic, 1);
    expect(raw[0]!.data).toContain(`"data":${data}`);
  });

  it('returns the results of a batch in its order, and keeps the order of a key', async () => {
    const topic = await millrace().createTopic({ partitions: 4 });
    const batch = Array.from({ length: 50 }, (_, n) =>
      cloudEvent(`n-${n}`, { partitionkey: `key-${n % 5}`, data: n }),
    );
    const { events } = await millrace().must<{ events: Published[] }>(
      'POST',
      `/v1/topics/${topic}/events`,
      { body: JSON.stringify(batch), headers: { 'content-type': BATCH } },
    );
    expect(events.map(({ id }) => id)).toEqual(batch.map(({ id }) => id));
    const { events: read } = await readBack(topic, 50);
    for (const key of [0, 1, 2, 3, 4]) {
      const numbers = read.map(({ event }) => event['data'] as number);
      const ofKey = numbers.filter((n) => n % 5 === key);
      expect(ofKey).toEqual([...ofKey].sort((a, b) => a - b));
      expect(ofKey).toHaveLength(10);
    }
  });

  it('stores nothing of a batch with one invalid event', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const path = `/v1/topics/${topic}/events`;
    const batch = [cloudEvent('good'), cloudEvent('bad', { specversion: '0.3' })];
    const refused = await millrace().call('POST', path, {
      body: JSON.stringify(batch),
      headers: { 'content-type': BATCH },
    });
    expect(refused.status).toBe(400);
    await millrace().publish(topic, 1, { id: 'after' });
    const { events } = await readBack(topic, 1);
    expect(events[0]).toMatchObject({ offset: 0, event: { id: 'after' } });
  });

  it('returns the same message id for an event that is sent twice', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const first = await millrace().publish(topic, 1, { id: 'same' });
    const second = await millrace().publish(topic, 1, { id: 'same' });
    expect(second.messageId).toBe(first.messageId);
    expect(second.offset).toBe(first.offset + 1);
  });

  it('stores an event once if its topic has a window, also for requests at one moment', async () => {
    const topic = await millrace().createTopic({ partitions: 1, deduplicationSeconds: 86_400 });
    const path = `/v1/topics/${topic}/events?id=a`;
    const answers = await Promise.all(
      [1, 2, 3].map((json) => millrace().must<Published>('POST', path, { json })),
    );
    expect(answers).toMatchObject([{ offset: 0 }, { offset: 0 }, { offset: 0 }]);
    expect(answers.filter((answer) => 'duplicate' in answer)).toHaveLength(2);
    await millrace().publish(topic, 2, { id: 'b' });
    const { events } = await readBack(topic, 2);
    expect(events.map(({ event }) => event['id'])).toEqual(['a', 'b']);
  });

  it('answers a repeated Idempotency-Key like its first request, and refuses another body', async () => {
    const path = `/v1/topics/${await millrace().createTopic()}/events`;
    const headers = { 'idempotency-key': 'checkout-1' };
    const click = (total: number) => millrace().call('POST', path, { json: { total }, headers });
    const first = await click(12);
    expect(await click(12)).toMatchObject({
      status: 202,
      body: { ...first.body, duplicate: true },
    });
    expect(await click(13)).toMatchObject({
      status: 422,
      body: { code: 'INGEST.IDEMPOTENCY_KEY_REUSED' },
    });
  });
});

interface Case {
  readonly what: string;
  readonly options: CallOptions;
  readonly query?: string;
  readonly status: number;
}

const plain = { 'content-type': 'application/json' };
const structured = { 'content-type': 'application/cloudevents+json' };
const event = { specversion: '1.0', id: '1', source: '/s', type: 't' };

const cases: readonly Case[] = [
  { what: 'malformed JSON', options: { body: '{"a":', headers: plain }, status: 400 },
  {
    what: 'invalid UTF-8',
    options: { body: Buffer.from([34, 255, 34]), headers: plain },
    status: 400,
  },
  { what: 'an empty body', options: { body: '', headers: plain }, status: 400 },
  {
    what: 'a wrong content type',
    options: { body: 'a=1', headers: { 'content-type': 'application/x-www-form-urlencoded' } },
    status: 415,
  },
  {
    what: 'a wrong specversion',
    options: { body: JSON.stringify({ ...event, specversion: '2' }), headers: structured },
    status: 400,
  },
  {
    what: 'no source',
    options: { body: JSON.stringify({ ...event, source: undefined }), headers: structured },
    status: 400,
  },
  {
    what: 'a bad attribute name',
    options: { body: JSON.stringify({ ...event, 'Bad-Name': 1 }), headers: structured },
    status: 400,
  },
  {
    what: 'a bad time',
    options: { body: JSON.stringify({ ...event, time: 'yesterday' }), headers: structured },
    status: 400,
  },
  { what: 'an unknown query parameter', options: { json: 1 }, query: '?colour=red', status: 400 },
  { what: 'an event that is too large', options: { json: 'x'.repeat(1_000_001) }, status: 413 },
];

// Invalid input causes a clear error with a stable code, and nothing is stored.
describe('bad input', () => {
  it.each(cases)('such as $what is rejected', async ({ options, query = '', status }) => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const path = `/v1/topics/${topic}/events`;
    const answer = await millrace().call('POST', path + query, options);
    expect(answer.headers.get('content-type')).toContain('application/problem+json');
    expect(answer.body['code']).toMatch(/^[A-Z_]+\.[A-Z0-9_]+$/);
    expect(answer.status).toBe(status);
    expect((await millrace().publish(topic, 1)).offset).toBe(0);
  });

  it('such as an unknown topic, kind, filter dialect or field is rejected', async () => {
    const topic = await millrace().createTopic();
    const subscribe = (more: Record<string, unknown>) =>
      millrace().call('POST', '/v1/subscriptions', {
        json: { id: uniqueName('s'), topic, kind: 'stream', ...more },
      });
    expect((await subscribe({ topic: 'no-such-topic' })).status).toBe(404);
    expect((await subscribe({ kind: 'pigeon' })).body['code']).toBe('SUBSCRIPTIONS.UNKNOWN_KIND');
    expect((await subscribe({ filter: { sql: '1=1' } })).body['code']).toBe(
      'FILTER.UNKNOWN_DIALECT',
    );
    expect((await subscribe({ colour: 'red' })).body['code']).toBe('REQUEST.UNKNOWN_FIELD');
  });
});
