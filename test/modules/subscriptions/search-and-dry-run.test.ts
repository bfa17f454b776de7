import { jest } from '@jest/globals';

import { healthySince } from '#kits/subscriptions/domain/health.js';
import { SubscriptionStore } from '#modules/subscriptions/persistence/subscription.store.js';
import { SubscriptionsApp } from './subscriptions-app.js';

const LIST = '/v1/subscriptions';
const webhook = { url: 'https://Hooks.example.invalid/in', headers: { token: 'hidden' } };
let app: SubscriptionsApp;
let topic: string;

async function create(
  id: string,
  more: object,
  ...reports: [second: number, state: 'healthy' | 'failing'][]
): Promise<void> {
  const { uid } = await app.client.must<{ uid: string }>('POST', LIST, {
    json: { id, topic, ...more },
  });
  const store = new SubscriptionStore(app.dataSource);
  for (const [second, state] of reports) {
    const at = new Date(second * 1_000).toISOString();
    const health = { ...healthySince(at), state };
    await store.setHealth(app.dataSource.manager, { subscriptionUid: uid, at, health, alerts: [] });
  }
}

beforeAll(async () => {
  app = await SubscriptionsApp.start();
  ({ name: topic } = await app.createTopic());
  await create('failing', { kind: 'webhook', webhook, tenant: 'acme' }, [1, 'failing']);
  await create(
    'recovered',
    { kind: 'webhook', webhook, tenant: 'other' },
    [2, 'healthy'],
    [1, 'failing'],
  );
  await create('the_queue', { kind: 'queue', name: "Zoë's \\ & (co):*" }, [1, 'failing']);
  await app.client.must('POST', `${LIST}/the_queue/pause`);
});
afterAll(() => app.stop());

describe('a search for subscriptions', () => {
  const found = async (query: string, client = app.client) =>
    (await client.must<{ data: { id: string }[] }>('GET', `${LIST}?${query}`)).data.map(
      ({ id }) => id,
    );

  it.each([
    ['q=COVER', ['recovered']],
    ['q=hooks.example', ['failing', 'recovered']],
    ['q=acm', ['failing']],
    ['q=_', ['the_queue']],
    ['q=id&kind=webhook', ['failing', 'recovered']],
    [`q=${encodeURIComponent("ë's \\ & (CO):*")}`, ['the_queue']],
    ['q=%25', []],
    ['q=hidden', []],
    ['kind=queue&limit=1', ['the_queue']],
    ['status=paused', ['the_queue']],
    ['health=failing', ['failing']],
    ['health=healthy', ['recovered']],
    ['health=paused', ['the_queue']],
    ['kind=webhook&tenant=other', ['recovered']],
  ])('with %s finds %j', async (query, ids) => {
    expect(await found(query)).toEqual(ids);
  });

  it('has an index for its text', async () => {
    const query = jest.spyOn(app.dataSource, 'query');
    await found('q=cover');
    const [sql, parameters] = query.mock.calls.find(([text]) => text.includes('trigrams'))!;
    query.mockRestore();
    const plan = await app.dataSource.transaction(async (manager) => {
      await manager.query('SET LOCAL enable_seqscan = off');
      return manager.query(`EXPLAIN ${sql}`, parameters);
    });
    expect(JSON.stringify(plan)).toContain('subscriptions_by_text');
  });

  it("stays within the key's limits", async () => {
    expect(await found('q=hooks', app.as({ tenant: 'acme' }))).toEqual(['failing']);
    expect(await found('tenant=other', app.as({ tenant: 'acme' }))).toEqual([]);
    expect(await found('q=hooks', app.as({ subscriptions: ['recovered'] }))).toEqual(['recovered']);
  });
});

describe('a dry run', () => {
  const definition = (more = {}) => ({ id: 'new', topic, kind: 'webhook', webhook, ...more });
  /** The outbox draws a number for each message, and a rollback does not return it. */
  const stored = () =>
    Promise.all([
      app.dataSource.query('SELECT * FROM subscriptions ORDER BY id'),
      app.dataSource.query(`SELECT last_value FROM outbox_id_seq`),
    ]);

  it.each([
    ['POST', '', 'new'],
    ['PUT', '/new', 'new'],
    ['PUT', '/failing', 'failing'],
    ['PATCH', '/failing', 'failing'],
  ])('of %s %s returns the result, and stores nothing', async (method, path, id) => {
    const before = await stored();
    const json = definition({ id, tenant: 'acme', webhook: { ...webhook, concurrency: 3 } });
    const { status, headers, body } = await app.client.call(method, `${LIST}${path}?dryRun=true`, {
      json,
    });
    expect([status, headers.get('etag')]).toEqual([200, null]);
    expect(body).toMatchObject({ id, webhook: { concurrency: 3, timeoutSeconds: 15 } });
    expect(JSON.stringify(body)).not.toMatch(/whsec_|secret/i);
    expect(await stored()).toEqual(before);
  });

  const huge = { any: Array.from({ length: 480 }, () => ({ exact: { type: 'x'.repeat(2_000) } })) };
  it.each([
    ['a taken id', 'POST', '', { id: 'failing' }],
    ['a private address', 'POST', '', { webhook: { url: 'http://10.0.0.1/' } }],
    ['a start after the end', 'POST', '', { start: { offsets: { 0: 5 } } }],
    ['a record that is too large', 'POST', '', { filter: huge }],
    ['another kind', 'PATCH', '/the_queue', { id: 'the_queue' }],
    ['a reserved header', 'PATCH', '/failing', { id: 'failing', recordHeaders: ['host'] }],
  ])('rejects %s like the real request', async (_, method, path, more) => {
    const json = definition(more);
    const dry = await app.client.call(method, `${LIST}${path}?dryRun=true`, { json });
    const real = await app.client.call(method, `${LIST}${path}?dryRun=false`, { json });
    expect(dry.status).toBeGreaterThanOrEqual(400);
    expect(dry.body['code']).toBe(real.body['code']);
  });

  it("does not reveal another tenant's id", async () => {
    const acme = app.as({ tenant: 'acme' });
    const post = (id: string) =>
      acme.call('POST', `${LIST}?dryRun=true`, { json: definition({ id }) });
    for (const id of ['failing', 'recovered', 'free'])
      expect(await post(id)).toMatchObject({ status: 403, body: { code: 'AUTH.ID_FORBIDDEN' } });
    expect((await acme.call('PATCH', `${LIST}/recovered?dryRun=true`, { json: {} })).status).toBe(
      404,
    );
  });

  it.each(['dryRun=1', 'dryRun', 'dryrun=true'])('as ?%s is rejected', async (query) => {
    expect((await app.client.call('POST', `${LIST}?${query}`, { json: definition() })).status).toBe(
      400,
    );
  });
});
