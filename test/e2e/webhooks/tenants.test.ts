import type { TenantDetailsView } from '#modules/access/http/tenant.dto.js';
import { uniqueName } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { untilMatches } from '../../support/until-passes.js';
import { useMillrace } from '../../support/use-millrace.js';
import { describePortal } from '../support/portal.js';
import { webhooksOf } from '../support/webhooks.js';

const millrace = useMillrace();

interface TenantPage {
  readonly data: readonly TenantDetailsView[];
  readonly nextCursor: string | null;
}

const pathOf = (id: string): string => `/v1/tenants/${encodeURIComponent(id)}`;
const put = (id: string, json: object = {}) => millrace().must('PUT', pathOf(id), { json });

describe('a tenant', () => {
  const subscribe = webhooksOf(millrace);

  it('is registered, replaced and audited', async () => {
    const id = `${uniqueName('cus')}/Ü ?%`;
    const json = { name: 'Acme', metadata: { plan: 'team' }, limits: { endpoints: 2 } };
    await millrace().must('PUT', `${pathOf(id)}?dryRun=true`, { json });
    expect((await millrace().call('GET', pathOf(id))).body['code']).toBe('TENANTS.NOT_FOUND');

    const created = await millrace().call('PUT', pathOf(id), { json });
    expect(created).toMatchObject({ status: 201, body: { id, status: 'active', ...json } });
    const headers = { 'if-match': created.headers.get('etag')! };
    await put(id, json);
    expect(await millrace().must('PUT', pathOf(id), { json: { name: 'Acme' }, headers })).toEqual({
      ...created.body,
      metadata: {},
      limits: { endpoints: null, eventsPerSecond: null },
    });
    expect((await millrace().call('PUT', pathOf(id), { json, headers })).status).toBe(412);

    const key = await millrace().createKey({ scopes: ['manage'] });
    const audit = `/v1/activity/audit?subject=${encodeURIComponent(id)}`;
    await untilMatches(() => millrace().must('GET', audit, { key }), {
      data: [
        {
          action: 'tenant.changed',
          details: {
            fields: ['metadata', 'limits'],
            settings: expect.arrayContaining(['limits.endpoints']),
          },
        },
        { action: 'tenant.created' },
      ],
    });
  });

  it.each([
    ['x'.repeat(257), {}],
    ['a\0', {}],
    ['a', { metadata: { seats: 5 } }],
    ['a', { metadata: { note: 'a\0' } }],
    ['a', { metadata: { note: 'x'.repeat(4_096) } }],
    ['a', { metadata: { ...Array.from({ length: 51 }, () => '') } }],
    ['a', { limits: { eventsPerSecond: 0 } }],
    ['a', { limits: { endpoint: 1 } }],
  ])('is refused with invalid input (%#)', async (id, json) => {
    expect((await millrace().call('PUT', pathOf(id), { json })).status).toBe(400);
  });

  it('is found by the beginning of its id or name, page by page', async () => {
    const [prefix, named] = [uniqueName('list'), uniqueName('other')];
    await put(`${prefix}_a`);
    await put(`${prefix}xa`);
    await put(named, { name: `${prefix.toUpperCase()}_ Inc.` });
    const path = `/v1/tenants?limit=1&status=active&prefix=${prefix}_`;
    const first = await millrace().must<TenantPage>('GET', path);
    const second = await millrace().must<TenantPage>('GET', `${path}&cursor=${first.nextCursor}`);
    expect([first, second]).toMatchObject([
      { data: [{ id: `${prefix}_a` }] },
      { data: [{ id: named }], nextCursor: null },
    ]);
  });

  it('is read by its own key without the notes, and changed by no limited key', async () => {
    const [own, other] = [uniqueName('own'), uniqueName('other')];
    for (const id of [own, other]) await put(id, { metadata: { risk: 'high' } });
    const keyOf = async (limits: object) =>
      millrace().as(await millrace().createKey({ scopes: ['manage'], ...limits }));
    const [tenant, team] = [await keyOf({ tenant: own }), await keyOf({ topics: ['orders'] })];

    expect(await tenant.must('GET', pathOf(own))).toMatchObject({ id: own, metadata: null });
    expect(await tenant.must('GET', '/v1/tenants')).toMatchObject({
      data: [{ id: own, metadata: null }],
    });
    const answers = [
      await tenant.call('GET', pathOf(other)),
      await tenant.call('PUT', pathOf(own), { json: {} }),
      await team.call('PUT', pathOf(own), { json: {} }),
      await team.call('GET', pathOf(own)),
      await team.call('GET', '/v1/tenants'),
    ];
    expect(answers.map(({ body }) => body['code'])).toEqual([
      'TENANTS.NOT_FOUND',
      ...Array.from({ length: 4 }, () => 'AUTH.KEY_LIMITED'),
    ]);
  });

  it('shows its own health and last activity', async () => {
    const [prefix, topic] = [uniqueName('facts'), await millrace().createTopic({ partitions: 1 })];
    const tenant = `${prefix}-busy`;
    for (const id of [tenant, `${prefix}-idle`]) await put(id);
    await subscribe(topic, {}, { tenant });
    await (await subscribe(topic, {}, { tenant })).turn('pause');
    const time = expect.any(String);
    await untilMatches(async () => {
      await millrace().publish(topic, 'a', { tenant });
      return (await millrace().must<TenantPage>('GET', `/v1/tenants?prefix=${prefix}`)).data;
    }, [
      {
        health: { state: 'paused', endpoints: 2, subscriptions: { healthy: 1, paused: 1 } },
        activity: { lastPublishedAt: time, lastDeliveredAt: time },
        unavailable: [],
      },
      {
        health: { state: 'healthy', endpoints: 0, subscriptions: { healthy: 0 } },
        activity: { lastPublishedAt: null, lastDeliveredAt: null },
      },
    ]);
  });

  it('is found by the beginning of its id, which has no wildcards', async () => {
    const id = uniqueName('found');
    await put(id);
    const count = async (prefix: string) =>
      (await millrace().must<TenantPage>('GET', `/v1/tenants?prefix=${encodeURIComponent(prefix)}`))
        .data.length;
    const prefixes = [id.toUpperCase(), `%${id}`, `_${id.slice(1)}`, `\\${id}`];
    expect(await Promise.all(prefixes.map(count))).toEqual([1, 0, 0, 0]);
  });

  it('comes first if it needs attention, across pages', async () => {
    const [prefix, topic] = [uniqueName('worst'), await millrace().createTopic({ partitions: 1 })];
    const [a, b, c, tenant] = [`${prefix}a`, `${prefix}b`, `${prefix}c`, `${prefix}d`];
    for (const id of [a, b, c, tenant]) await put(id);
    const paused = await subscribe(topic, {}, { tenant: c });
    const dead = await subscribe(topic, { retry: { maxAttempts: 1 } }, { tenant });
    dead.respond(() => ({ status: 500 }));
    await millrace().publish(topic, 'a', { tenant });
    await dead.waitForDeadLetters(1);
    for (const hook of [paused, dead]) await hook.turn('pause');
    const from = async (cursor = ''): Promise<TenantDetailsView[]> => {
      const path = `/v1/tenants?sort=health&limit=1&prefix=${prefix}${cursor}`;
      const { data, nextCursor } = await millrace().must<TenantPage>('GET', path);
      return [...data, ...(nextCursor ? await from(`&cursor=${nextCursor}`) : [])];
    };
    await untilMatches(
      () => from(),
      [{ id: tenant, deadLetters: 1 }, { id: c, deadLetters: 0 }, { id: a }, { id: b }],
    );
    const list = `/v1/activity/subscriptions?topic=${topic}&sort=health&order=desc&limit=1`;
    expect(await millrace().must('GET', list)).toMatchObject({
      data: [{ tenant, deadLetters: 1 }],
    });
  });

  it('gets no more endpoints than its limit, also from concurrent requests', async () => {
    const [tenant, topic] = [uniqueName('few'), await millrace().createTopic({ partitions: 1 })];
    const json = { topic, tenant, kind: 'webhook', webhook: { url: 'http://127.0.0.1:9/' } };
    const create = (query = '') => millrace().call('POST', `/v1/subscriptions${query}`, { json });
    await put(tenant, { limits: { endpoints: 1 } });
    await millrace().createStream(topic, { tenant });
    const first = await millrace().createWebhook(topic, json.webhook, { tenant });
    await eventually(
      () => create('?dryRun=true'),
      ({ body }) => body['code'] === 'SUBSCRIPTIONS.TOO_MANY_ENDPOINTS',
    );
    await millrace().must('DELETE', `/v1/subscriptions/${first}`);

    await Promise.all(Array.from({ length: 6 }, () => create()));
    const path = `/v1/subscriptions?kind=webhook&tenant=${tenant}`;
    const { data } = await millrace().must<{ data: { id: string }[] }>('GET', path);
    expect(data).toHaveLength(1);
    await millrace().must('DELETE', `/v1/subscriptions/${data[0]!.id}`);
  });

  it('is held to its rate at a source', async () => {
    const [tenant, topic] = [uniqueName('slow'), await millrace().createTopic({ partitions: 1 })];
    const token = 'a-token-that-is-long-enough';
    await put(tenant, { limits: { eventsPerSecond: 1 } });
    const { id } = await millrace().must<{ id: string }>('POST', '/v1/sources', {
      json: { topic, tenant, provider: 'token', secrets: [token] },
    });
    const send = () => millrace().call('POST', `/in/${id}?token=${token}`, { key: null, json: {} });
    await eventually(
      () => Promise.all([send(), send(), send(), send()]),
      (answers) => answers.some(({ status }) => status === 429),
    );
    await millrace().must('DELETE', `/v1/sources/${id}`);
  });
});

describePortal(millrace);
