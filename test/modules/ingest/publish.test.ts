import { jest } from '@jest/globals';

import { LogOverloaded, LogUnavailable } from '#kafka/client/log.errors.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { messageId } from '#model/events/message-id.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { IngestApp } from './ingest-app.js';
import { repeatedCalls } from './repeated-calls.js';
import { schemaChecks } from './schema-checks.js';
import { storeRequests } from './store-requests.js';

const structured = 'application/cloudevents+json';
const batch = 'application/cloudevents-batch+json';
const eventOf = (id: string, more: Record<string, unknown> = {}) => ({
  specversion: '1.0',
  id,
  source: '/shop',
  type: 'order.created',
  ...more,
});

describe('publishing over REST', () => {
  let app: IngestApp;
  let topic: TopicState;

  beforeAll(async () => {
    app = await IngestApp.start();
  });

  beforeEach(async () => {
    topic = await app.createTopic();
  });

  afterEach(async () => {
    jest.restoreAllMocks();
    await app.log.admin.deleteTopic(topic.name);
    // Only 50 topics have their own metrics, and a scrape forgets those that the catalog has lost.
    app.apply(topicsState, topic.uid, null);
    await app.metrics();
  });

  afterAll(async () => {
    await app.stop();
  });

  it('stores plain JSON unchanged, with attributes from the query', async () => {
    const query = '?type=order.paid&key=42&id=e1&source=/shop&subject=blue';
    const { status, body } = await app.publish(topic.name, '{ "total": 12.50 }', { query });
    expect(status).toBe(202);
    expect(body).toEqual({
      id: 'e1',
      messageId: messageId(topic.name, { source: '/shop', id: 'e1' }),
      topic: topic.name,
      partition: 0,
      offset: 0,
    });
    const [record] = await app.stored(topic.name);
    expect(record).toMatchObject({
      key: '42',
      value: '{ "total": 12.50 }',
      headers: { ce_id: 'e1', ce_type: 'order.paid', ce_source: '/shop', ce_subject: 'blue' },
    });
  });

  it('stores an empty list of pauses as no pause', async () => {
    const event = JSON.stringify(eventOf('1', { backoffSeconds: [] }));
    expect((await app.publish(topic.name, event, { type: structured })).status).toBe(202);
    expect(await app.stored(topic.name)).toMatchObject([{ headers: { ce_backoffseconds: '0' } }]);
  });

  it('counts stored events', async () => {
    const stored = async () => {
      const text = await app.metrics();
      const series = text.matchAll(/^millrace_ingest_events_total\{.*"stored"\} (\d+)/gm);
      return [...series].reduce((sum, [, count]) => sum + Number(count), 0);
    };
    const before = await stored();
    await app.publish(topic.name, JSON.stringify([eventOf('1'), eventOf('2')]), { type: batch });
    expect(await stored()).toBe(before + 2);
    expect(await app.metrics()).toContain('millrace_log_publish_buffered_bytes 0');
  });

  it('sets the type, source, id and time of plain JSON', async () => {
    expect((await app.publish(topic.name, '1')).status).toBe(202);
    const [record] = await app.stored(topic.name);
    expect(record?.headers).toMatchObject({
      ce_type: topic.name,
      ce_source: `/topics/${topic.name}`,
      'content-type': 'application/json',
    });
    expect(record?.headers['ce_id']).toMatch(/^[0-9a-f-]{36}$/);
    expect(Date.parse(record?.headers['ce_time'] ?? '')).not.toBeNaN();
  });

  it('stores a structured event with its own time', async () => {
    const time = '2026-01-01T00:00:00.123456Z';
    const event = eventOf('s1', { time, partitionkey: 'k' });
    const { status } = await app.publish(
      topic.name,
      JSON.stringify({ ...event, data: { a: [1] } }),
      { type: structured },
    );
    expect(status).toBe(202);
    const [record] = await app.stored(topic.name);
    expect(record).toMatchObject({
      key: 'k',
      value: '{"a":[1]}',
      headers: { ce_time: time, ce_id: 's1' },
    });
  });

  it('stores a binary event of any content type', async () => {
    const headers = {
      'ce-specversion': '1.0',
      'ce-id': 'b1',
      'ce-source': '/shop',
      'ce-type': 'file',
      'ce-region': 'eu',
    };
    const { status } = await app.publish(topic.name, 'a;b\n', { type: 'text/csv', headers });
    expect(status).toBe(202);
    const [record] = await app.stored(topic.name);
    expect(record).toMatchObject({
      value: 'a;b\n',
      headers: { ce_region: 'eu', 'content-type': 'text/csv' },
    });
  });

  it('returns the events of a batch in the order of the request', async () => {
    const events = ['x', 'y', 'z'].map((id) => eventOf(id));
    const { status, body } = await app.publish(topic.name, JSON.stringify(events), { type: batch });
    expect(status).toBe(202);
    expect(body['events']).toMatchObject([
      { id: 'x', offset: 0 },
      { id: 'y', offset: 1 },
      { id: 'z', offset: 2 },
    ]);
    const one = await app.publish(topic.name, JSON.stringify([eventOf('w')]), { type: batch });
    expect(one.body['events']).toHaveLength(1);
  });

  it('rejects a whole batch with one invalid event, and returns its index', async () => {
    const events = [eventOf('a'), { ...eventOf('b'), source: '' }, eventOf('c')];
    const { status, body } = await app.publish(topic.name, JSON.stringify(events), { type: batch });
    expect(status).toBe(400);
    expect(body).toMatchObject({ code: 'EVENTS.ATTRIBUTE_INVALID', index: 1 });
    expect(await app.stored(topic.name)).toEqual([]);
  });

  it.each([
    ['malformed JSON', '{', {}, 400, 'REQUEST.MALFORMED_JSON'],
    ['invalid UTF-8', Buffer.from([0x22, 0xff, 0x22]), {}, 400, 'REQUEST.INVALID_UTF8'],
    ['an empty body', '', {}, 400, 'INGEST.BODY_EMPTY'],
    ['an empty batch', '[]', { type: batch }, 400, 'EVENTS.BATCH_EMPTY'],
    ['another content type', 'a', { type: 'text/csv' }, 415, 'REQUEST.UNSUPPORTED_CONTENT_TYPE'],
    ['an unknown parameter', '1', { query: '?partition=1' }, 400, 'REQUEST.UNKNOWN_FIELD'],
    ['no key', '1', { key: null }, 401, 'AUTH.KEY_MISSING'],
    ['a wrong key', '1', { key: `mr_${'x'.repeat(43)}` }, 401, 'AUTH.KEY_INVALID'],
    ['too large an event', `"${'x'.repeat(1_000_000)}"`, {}, 413, 'INGEST.EVENT_TOO_LARGE'],
    ['too large a body', Buffer.alloc(17_000_000, '1'), {}, 413, 'REQUEST.TOO_LARGE'],
    [
      'too many events',
      JSON.stringify(Array.from({ length: 1_001 }, (_, i) => eventOf(`${i}`))),
      { type: batch },
      413,
      'INGEST.BATCH_TOO_LARGE',
    ],
  ])('rejects %s', async (_, sent, options, status, code) => {
    const answer = await app.publish(topic.name, sent, options);
    expect(answer).toMatchObject({ status, body: { status, code } });
    expect(answer.headers.get('content-type')).toMatch(/^application\/problem\+json/);
    expect(await app.stored(topic.name)).toEqual([]);
  });

  it('returns 404 for an unregistered topic', async () => {
    const { status, body } = await app.publish('nowhere', '1');
    expect({ status, code: body['code'] }).toEqual({
      status: 404,
      code: 'CATALOG.TOPIC_NOT_FOUND',
    });
  });

  it("rejects events above the topic's size limit", async () => {
    const small = await app.createTopic({ maxEventBytes: 500 });
    expect((await app.publish(small.name, `"${'x'.repeat(500)}"`)).status).toBe(413);
    expect((await app.publish(small.name, '"x"')).status).toBe(202);
    await app.log.admin.deleteTopic(small.name);
  });

  it('requires a key with the scope and without a limit to other topics', async () => {
    const { key: reader } = app.createKey({ scopes: ['consume'] });
    const { key: other } = app.createKey({ topics: ['elsewhere'] });
    const { key: own } = app.createKey({ topics: [topic.name] });
    expect((await app.publish(topic.name, '1', { key: reader })).body['code']).toBe(
      'AUTH.SCOPE_MISSING',
    );
    expect((await app.publish(topic.name, '1', { key: other })).body['code']).toBe(
      'AUTH.TOPIC_FORBIDDEN',
    );
    expect((await app.publish(topic.name, '1', { key: own })).status).toBe(202);
  });

  it('sets the key’s tenant and rejects events with another one', async () => {
    const { key } = app.createKey({ tenant: 'acme' });
    const send = (event: object) =>
      app.publish(topic.name, JSON.stringify(event), { type: structured, key });
    expect((await send(eventOf('1'))).status).toBe(202);
    expect((await send(eventOf('2', { tenant: 'acme' }))).status).toBe(202);
    const rejected = await send(eventOf('3', { tenant: 'rival' }));
    expect(rejected).toMatchObject({ status: 403, body: { code: 'AUTH.TENANT_FORBIDDEN' } });
    expect((await send(eventOf('4', { datacontenttype: structured }))).status).toBe(400);
    const tenants = (await app.stored(topic.name)).map(({ headers }) => headers['ce_tenant']);
    expect(tenants).toEqual(['acme', 'acme']);
  });

  it('gives the events of two tenants different message ids, although they have the same id', async () => {
    const idOf = async (key?: string) =>
      (await app.publish(topic.name, '1', { query: '?id=1001', ...(key && { key }) })).body[
        'messageId'
      ];
    const [acme, globex] = ['acme', 'globex'].map((tenant) => app.createKey({ tenant }).key);
    const ids = [await idOf(acme), await idOf(globex), await idOf()];
    expect(new Set(ids).size).toBe(3);
    expect(await idOf(acme)).toBe(ids[0]);
    const byOperator = await app.publish(topic.name, '1', { query: '?id=1001&tenant=acme' });
    expect(byOperator.body['messageId']).toBe(ids[0]);
  });

  it('takes tenant, time and extensions of plain JSON from the query', async () => {
    const query = '?tenant=acme&time=2026-01-02T03:04:05Z&ext.region=eu';
    const { key } = app.createKey({ tenant: 'rival' });
    const foreign = await app.publish(topic.name, '1', { query, key });
    expect(foreign.body['code']).toBe('AUTH.TENANT_FORBIDDEN');
    await app.publish(topic.name, '1', { query });
    expect(await app.stored(topic.name)).toMatchObject([
      { headers: { ce_tenant: 'acme', ce_time: '2026-01-02T03:04:05Z', ce_region: 'eu' } },
    ]);
  });

  describe('with schemas', () => {
    schemaChecks(() => app);
  });

  describe('and a repeated call', () => {
    repeatedCalls(
      () => app,
      () => topic,
    );
  });

  describe('and the requests of other modules', () => {
    storeRequests(
      () => app,
      () => topic,
    );
  });

  it('returns 429 if too many events are waiting for Kafka', async () => {
    const { publisher } = app.log;
    jest.spyOn(publisher, 'publish').mockRejectedValue(new LogOverloaded('full'));
    const answer = await app.publish(topic.name, '1');
    expect(answer).toMatchObject({ status: 429, body: { code: 'LOG.OVERLOADED' } });
    expect(answer.headers.get('retry-after')).toBe('1');
  });

  it('returns 503 if Kafka does not acknowledge, with the result of each event in a batch', async () => {
    const { publisher } = app.log;
    const lost = new LogUnavailable('gone');
    jest.spyOn(publisher, 'publish').mockResolvedValueOnce([lost]);
    const one = await app.publish(topic.name, '1');
    expect(one).toMatchObject({ status: 503, body: { code: 'LOG.UNAVAILABLE' } });
    expect(one.headers.get('retry-after')).toBe('1');
    jest.spyOn(publisher, 'publish').mockResolvedValueOnce([{ partition: 0, offset: 7 }, lost]);
    const events = JSON.stringify([eventOf('a'), eventOf('b')]);
    const many = await app.publish(topic.name, events, { type: batch });
    expect(many).toMatchObject({
      status: 503,
      body: {
        code: 'INGEST.PARTLY_STORED',
        events: [
          { id: 'a', offset: 7 },
          { id: 'b', error: { code: 'LOG.UNAVAILABLE' } },
        ],
      },
    });
  });
});
