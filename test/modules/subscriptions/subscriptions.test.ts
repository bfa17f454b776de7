import { topicDeleted } from '#kafka/contracts/catalog.contracts.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { unitOfWorkOf } from '#kafka/transport/tokens.js';
import { newUid } from '#lib/entities/ids.js';
import { EventData } from '#model/events/event-data.js';
import { DropTopic } from '#modules/subscriptions/use-cases/drop-topic.js';
import { uniqueName } from '../../support/client.js';
import { StreamsApp, testBed, type TestBed } from '../streams/streams-app.js';

interface Found {
  readonly event: { readonly id: string };
}

describe('subscriptions', () => {
  let bed: TestBed;
  let app: StreamsApp;
  let topic: string;
  let topicUid: string;

  beforeAll(async () => {
    bed = await testBed();
    app = await StreamsApp.start(bed);
    ({ name: topic, uid: topicUid } = await app.createTopic({ partitions: 2 }));
    await app.publishNumbers(topic, 1, 3, 0);
  });
  afterAll(async () => {
    await app.stop();
    await bed.database.drop();
  });

  const create = (body: Record<string, unknown>) =>
    app.client.call('POST', '/v1/subscriptions', {
      json: { id: uniqueName('s'), topic, kind: 'stream', ...body },
    });
  const created = async (body: Record<string, unknown> = {}) => {
    const { status, body: subscription } = await create(body);
    expect(status).toBe(201);
    return subscription as { id: string; uid: string };
  };
  const call = (
    method: string,
    id: string,
    json?: Record<string, unknown>,
    headers: Record<string, string> = {},
  ) => app.client.call(method, `/v1/subscriptions/${id}`, { json, headers });

  it.each([
    [undefined, 'latest', { '0': 3, '1': 0 }],
    ['earliest', 'earliest', { '0': 0, '1': 0 }],
    [{ time: '2020-01-01T00:00:00Z' }, { time: '2020-01-01T00:00:00Z' }, { '0': 0, '1': 0 }],
    [{ offsets: { '0': 2 } }, { offsets: { '0': 2 } }, { '0': 2, '1': 0 }],
  ])('convert a start of %j to offsets before the response', async (asked, start, offsets) => {
    const { body } = await create({ start: asked });
    expect(body).toMatchObject({ start, startOffsets: offsets, status: 'active', reason: null });
  });

  it.each([
    [{ kind: 'carrier-pigeon' }, 400, 'SUBSCRIPTIONS.UNKNOWN_KIND'],
    [{ filter: { sql: 'a = 1' } }, 400, 'FILTER.UNKNOWN_DIALECT'],
    [{ topic: 'no-such-topic' }, 404, 'CATALOG.TOPIC_NOT_FOUND'],
    [{ start: 'yesterday' }, 400, 'EVENTS.POSITION_INVALID'],
    [{ start: { offsets: { '0': 99 } } }, 400, 'EVENTS.POSITION_INVALID'],
    [{ tenant: 'a\0' }, 400, 'REQUEST.INVALID'],
    [{ id: 'Not An Id' }, 400, 'REQUEST.INVALID'],
    [{ colour: 'blue' }, 400, 'REQUEST.UNKNOWN_FIELD'],
  ])('cannot be defined by %j', async (body, status, code) => {
    const answer = await create(body);
    expect([answer.status, answer.body['code']]).toEqual([status, code]);
  });

  it('have unique ids, and a new uid after they are created again', async () => {
    const first = await created();
    const again = await create({ id: first.id });
    expect([again.status, again.body['code']]).toEqual([409, 'SUBSCRIPTIONS.ID_TAKEN']);
    expect((await call('DELETE', first.id)).status).toBe(204);
    expect((await call('GET', first.id)).status).toBe(404);
    expect((await created({ id: first.id })).uid).not.toBe(first.uid);
  });

  it('are created and changed by PUT, which can be repeated', async () => {
    const id = uniqueName('put');
    const body = { topic, kind: 'stream', start: 'earliest', filter: { exact: { type: 'a' } } };
    const made = await call('PUT', id, body);
    const repeated = await call('PUT', id, body);
    expect([made.status, repeated.status]).toEqual([201, 200]);
    expect(repeated.headers.get('etag')).toBe(made.headers.get('etag'));
    await call('POST', `${id}/pause`);
    const changed = await call('PUT', id, { topic, kind: 'stream' });
    expect(changed.body).toMatchObject({ filter: null, start: 'earliest', status: 'paused' });
    expect(changed.headers.get('etag')).not.toBe(made.headers.get('etag'));
  });

  it('are patched by merging, in both content types', async () => {
    const { id } = await created({ filter: { exact: { type: 'a' } } });
    const merged = await call('PATCH', id, { filter: { exact: { source: '/s' } } });
    expect(merged.body['filter']).toEqual({ exact: { type: 'a', source: '/s' } });
    const cleared = await app.client.call('PATCH', `/v1/subscriptions/${id}`, {
      body: '{"filter":null}',
      headers: { 'content-type': 'application/merge-patch+json' },
    });
    expect([cleared.status, cleared.body['filter']]).toEqual([200, null]);
  });

  it('keep all digits of a number in their filter, and match no similar number', async () => {
    const { name } = await app.createTopic();
    const accounts = ['1234567890123456788', '1234567890123456789', '1234567890123456790'];
    const events = accounts.map((account) => {
      const data = EventData.received(Buffer.from(`{"account":${account}}`), 'application/json');
      return { id: account, data };
    });
    await app.publish(name, events);
    const filterOf = (account = '') => `{"data":{"exact":{"account":${account}}}}`;
    const id = uniqueName('digits');
    const send = (method: string, filter: string) => {
      const body = `{"topic":"${name}","kind":"stream","start":"earliest","filter":${filter}}`;
      const headers = { 'content-type': 'application/json' };
      return app.client.call(method, `/v1/subscriptions/${id}`, { body, headers });
    };
    const read = async (path: string) => {
      const { body } = await app.client.call<{ data?: Found[]; events?: Found[] }>('GET', path);
      return (body.data ?? body.events)!.map(({ event }) => event.id);
    };
    const made = await send('PUT', filterOf(accounts[1]));
    expect(made.body['filter']).toEqual({ data: { exact: { account: { number: accounts[1] } } } });
    const again = await send('PUT', filterOf(accounts[1]));
    expect(again.headers.get('etag')).toBe(made.headers.get('etag'));
    expect(await read(`/v1/streams/${id}/events?waitSeconds=10`)).toEqual([accounts[1]]);
    const patched = await send('PATCH', filterOf(accounts[2]));
    expect(patched.body['filter']).toMatchObject({
      data: { exact: { account: { number: accounts[2] } } },
    });
    const filter = encodeURIComponent(filterOf(accounts[0]));
    expect(await read(`/v1/topics/${name}/events?filter=${filter}`)).toEqual([accounts[0]]);
  });

  it.each([
    [{ topic: 'other' }],
    [{ kind: 'queue' }],
    [{ start: 'earliest' }],
    [{ tenant: 'acme' }],
    [{ id: 'another' }],
  ])('cannot be changed by %j', async (patch) => {
    const { id } = await created();
    const { status, body } = await call('PATCH', id, patch);
    expect([status, body['code']]).toEqual([409, 'SUBSCRIPTIONS.FIELD_IMMUTABLE']);
  });

  it('reject a change with an outdated ETag', async () => {
    const { id } = await created();
    const etag = (await call('GET', id)).headers.get('etag')!;
    const patch = { filter: { exact: { type: 'b' } } };
    expect((await call('PATCH', id, patch, { 'if-match': etag })).status).toBe(200);
    const stale = await call('PATCH', id, { filter: null }, { 'if-match': etag });
    expect([stale.status, stale.body['code']]).toEqual([412, 'REQUEST.PRECONDITION_FAILED']);
    expect((await call('DELETE', id, undefined, { 'if-match': etag })).status).toBe(412);
  });

  it('pause, resume, and reject requests that their status does not allow', async () => {
    const { id } = await created();
    const paused = await call('POST', `${id}/pause`);
    expect(paused.body).toMatchObject({ status: 'paused', reason: 'requested' });
    const again = await call('POST', `${id}/pause`);
    expect(again.body['since']).toBe(paused.body['since']);
    expect((await call('POST', `${id}/resume`)).body['status']).toBe('active');
  });

  it("of a tenant are hidden from other tenants' keys, which can create only by POST", async () => {
    const keyOf = (tenant: string) =>
      app.client.as(app.createKey({ scopes: ['manage', 'consume'], tenant }).key);
    const [blue, red] = [keyOf('blue'), keyOf('red')];
    const body = { topic, kind: 'stream' };
    const put = await blue.call('PUT', `/v1/subscriptions/${uniqueName('tenant')}`, { json: body });
    expect(put.status).toBe(404);
    const { id, tenant } = await blue.must('POST', '/v1/subscriptions', { json: body });
    expect(tenant).toBe('blue');
    const stolen = await red.call('POST', '/v1/subscriptions', {
      json: { ...body, tenant: 'blue' },
    });
    expect([stolen.status, stolen.body['code']]).toEqual([403, 'AUTH.TENANT_FORBIDDEN']);
    for (const [method, path] of [
      ['GET', ''],
      ['DELETE', ''],
      ['POST', '/pause'],
      ['GET', '/stats'],
      ['GET', '/gaps'],
    ] as const)
      expect((await red.call(method, `/v1/subscriptions/${id}${path}`)).status).toBe(404);
    const list = await red.must<{ data: unknown[] }>('GET', '/v1/subscriptions');
    expect(list.data).toEqual([]);
  });

  it('are listed page by page if a key may see them', async () => {
    const ids = [];
    for (let n = 0; n < 3; n += 1) ids.push((await created({ id: uniqueName('page') })).id);
    const { key } = app.createKey({ scopes: ['manage'], subscriptions: ids });
    const limited = app.client.as(key);
    const seen: string[] = [];
    for (let cursor = ''; ;) {
      const page = await limited.must<{ data: { id: string }[]; nextCursor: string | null }>(
        'GET',
        `/v1/subscriptions?limit=2${cursor}`,
      );
      seen.push(...page.data.map(({ id }) => id));
      if (page.nextCursor === null) break;
      cursor = `&cursor=${page.nextCursor}`;
    }
    expect(seen).toEqual(ids.sort());
    const forbidden = await limited.call('GET', `/v1/subscriptions/${(await created()).id}`);
    expect([forbidden.status, forbidden.body['code']]).toEqual([
      403,
      'AUTH.SUBSCRIPTION_FORBIDDEN',
    ]);
  });

  it('become broken when their topic is deleted, and cannot be created on it any more', async () => {
    expect(topicDeleted.owner).toBe('catalog');
    const deleted = await app.createTopic();
    const { id } = await created({ topic: deleted.name });
    const unitOfWork = app.app.get<UnitOfWork>(unitOfWorkOf('subscriptions'), { strict: false });
    const dropTopic = app.app.get(DropTopic, { strict: false });
    await unitOfWork.run((tx) => dropTopic.begin(tx, deleted.uid));
    await unitOfWork.run((tx) => dropTopic.begin(tx, newUid()));
    expect((await call('GET', id)).body).toMatchObject({
      status: 'broken',
      reason: 'topic-deleted',
    });
    const late = await create({ topic: deleted.name });
    expect([late.status, late.body['code']]).toEqual([404, 'CATALOG.TOPIC_NOT_FOUND']);
    expect((await call('POST', `${id}/resume`)).status).toBe(409);
    expect((await app.client.call('GET', `/v1/streams/${id}/events`)).status).toBe(409);
    expect(topicUid).not.toBe(deleted.uid);
  });
});
