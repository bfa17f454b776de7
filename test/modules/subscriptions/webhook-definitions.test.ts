import { subscriptionUpdated } from '#kafka/contracts/subscriptions.contracts.js';
import { WebhookEncryption } from '#modules/subscriptions/kinds/webhook-encryption.js';
import { certificate, privateKey } from '../../support/certificate.js';
import { uniqueName } from '../../support/client.js';
import { PlainKafka } from '../transport/support/plain-kafka.js';
import { SubscriptionsApp } from './subscriptions-app.js';

interface Shown {
  readonly id: string;
  readonly uid: string;
  readonly webhook: Record<string, unknown>;
}

const url = 'https://hooks.example.invalid/in';
const secret = `whsec_${Buffer.alloc(32, 5).toString('base64')}`;
const other = `whsec_${Buffer.alloc(32, 6).toString('base64')}`;

describe('the definition of a webhook', () => {
  let app: SubscriptionsApp;
  let topic: string;
  const kafka = new PlainKafka();

  beforeAll(async () => {
    app = await SubscriptionsApp.start();
    ({ name: topic } = await app.createTopic({ openToTenants: false }));
    await kafka.connect();
  });
  afterAll(async () => {
    await kafka.close();
    await app.stop();
  });

  const create = (webhook: unknown, more: Record<string, unknown> = {}) =>
    app.client.call<Record<string, unknown>>('POST', '/v1/subscriptions', {
      json: { id: uniqueName('w'), topic, kind: 'webhook', webhook, ...more },
    });
  const created = async (webhook: Record<string, unknown> = {}): Promise<Shown> => {
    const { status, body } = await create({ url, ...webhook });
    expect([status, body['code']]).toEqual([201, undefined]);
    return body as unknown as Shown;
  };
  const call = (method: string, id: string, json?: unknown) =>
    app.client.call<Record<string, unknown>>(method, `/v1/subscriptions/${id}`, { json });

  const storedHeaders = async (id: string) => {
    const [{ uid, settings }] = await app.dataSource.query(
      'SELECT uid, settings FROM subscriptions WHERE id = $1',
      [id],
    );
    return app.app.get(WebhookEncryption).definitionOf(uid, settings).headers;
  };

  it('keeps its hidden headers when it is read and put back, but not for another URL', async () => {
    const headers = { authorization: 'Bearer abc' };
    const { id, webhook } = await created({ headers });
    const put = (to: string, more: object) =>
      call('PUT', to, { topic, kind: 'webhook', webhook: { ...webhook, ...more } });
    expect((await put(id, { timeoutSeconds: 3 })).status).toBe(200);
    const moved = { url: `${url}/other` };
    for (const { body } of [
      await put(id, moved),
      await call('PATCH', id, { webhook: moved }),
      await put(uniqueName('copy'), {}),
    ])
      expect(body).toMatchObject({
        code: 'SUBSCRIPTIONS.WEBHOOK_HEADERS_INVALID',
        header: 'authorization',
      });
    expect(await storedHeaders(id)).toEqual(headers);
    expect((await put(id, { ...moved, headers })).status).toBe(200);
  });

  it('keeps its credentials encrypted, also when it is read and put back', async () => {
    const oauth2 = { tokenUrl: `${url}/token`, clientId: 'id', clientSecret: 'hush hush' };
    const clientCertificate = { certificate, key: privateKey };
    const { id, webhook } = await created({ oauth2, clientCertificate });
    expect(webhook).toMatchObject({
      oauth2: { ...oauth2, clientSecret: '[hidden]' },
      clientCertificate: { subject: 'CN=hooks.test', key: '[hidden]' },
    });
    const put = await call('PUT', id, { topic, kind: 'webhook', webhook });
    expect([put.body['webhook'], put.headers.get('etag')]).toEqual([
      webhook,
      expect.stringMatching(/-1"$/),
    ]);
    await app.client.must('POST', `/v1/subscriptions/${id}/secret/rotate`, { json: {} });
    const [row] = await app.dataSource.query('SELECT * FROM subscriptions WHERE id = $1', [id]);
    expect(JSON.stringify(row)).not.toMatch(/hush hush|PRIVATE KEY/);
    expect(app.app.get(WebhookEncryption).definitionOf(row.uid, row.settings)).toMatchObject({
      oauth2,
      clientCertificate: { key: `${privateKey}\n` },
    });
    const moved = await call('PATCH', id, { webhook: { oauth2: { tokenUrl: `${url}/mine` } } });
    expect([moved.status, moved.body['field']]).toEqual([400, 'oauth2.clientSecret']);
    const inside = { oauth2: { ...oauth2, tokenUrl: 'http://169.254.169.254/token' } };
    for (const { body } of [
      await create({ url, ...inside }),
      await call('PATCH', id, { webhook: inside }),
    ])
      expect(body['code']).toBe('WEBHOOKS.ADDRESS_FORBIDDEN');
  });

  it('of a tenant has a generated id, and only a PUT for that tenant replaces it', async () => {
    const { name } = await app.createTopic();
    const definition = { name: 'production', topic: name, kind: 'webhook', webhook: { url } };
    const [blue, red] = [app.as({ tenant: 'blue' }), app.as({ tenant: 'red' })];
    const { id } = await blue.must<Shown>('POST', '/v1/subscriptions', { json: definition });
    const ofRed = await red.must<Shown>('POST', '/v1/subscriptions', { json: definition });
    expect(await red.must('GET', '/v1/subscriptions?name=production')).toMatchObject({
      data: [{ id: ofRed.id, name: 'production' }],
    });
    const own = { ...definition, webhook: { url, headers: { authorization: 'Bearer abc' } } };
    for (const tenant of [undefined, null, 'red'])
      expect((await call('PUT', id, { ...own, tenant })).status).toBe(409);
    expect((await call('PUT', id, { ...own, tenant: 'blue' })).status).toBe(200);
    const path = `/v1/subscriptions/${id}`;
    expect(JSON.stringify(await blue.must('GET', path))).not.toContain('Bearer');
    const json = { ...definition, name: 'staging' };
    expect(await blue.must('PUT', path, { json })).toMatchObject({ id, name: 'staging' });
  });

  it('is returned with its defaults, and without a secret', async () => {
    const { id, webhook } = await created({ headers: { Authorization: 'Bearer abc' } });
    expect(webhook).toEqual({
      url,
      ordering: 'none',
      concurrency: null,
      maxPerSecond: null,
      batch: null,
      timeoutSeconds: 15,
      retry: {
        maxAttempts: 10,
        backoffSeconds: [5, 300, 1800, 7200, 18000, 36000, 50400, 72000, 86400],
        jitter: 0.1,
      },
      payload: 'standard',
      traceHeaders: null,
      showInPortal: false,
      perTenant: null,
      perKey: null,
      debounce: null,
      oauth2: null,
      clientCertificate: null,
      headers: { authorization: '[hidden]' },
    });
    expect((await call('GET', id)).body['webhook']).toEqual(webhook);
    const list = await app.client.must<{ data: Shown[] }>('GET', '/v1/subscriptions?limit=500');
    expect(list.data.find((each) => each.id === id)?.webhook).toEqual(webhook);
  });

  it('keeps all given values', async () => {
    const said = {
      url: 'http://93.184.216.34:8080/a?b=c',
      ordering: 'key',
      concurrency: 256,
      maxPerSecond: 0.01,
      timeoutSeconds: 1,
      retry: { maxAttempts: 1, backoffSeconds: [], jitter: 1 },
      payload: 'cloudevents-structured',
      batch: null,
      headers: { 'x-a': 'b' },
      traceHeaders: false,
      showInPortal: true,
      perTenant: { concurrency: 2, maxPerSecond: 0.5 },
      perKey: { concurrency: 1, maxPerSecond: null },
      debounce: { seconds: 0.5, maxSeconds: 60 },
      oauth2: null,
      clientCertificate: null,
    };
    expect((await created(said)).webhook).toEqual({ ...said, headers: { 'x-a': '[hidden]' } });
  });

  it('has the limit of requests that was set, until a patch makes it automatic', async () => {
    const { id, webhook } = await created({ concurrency: 16 });
    expect(webhook['concurrency']).toBe(16);
    const kept = await call('PATCH', id, { webhook: { timeoutSeconds: 30 } });
    expect(kept.body['webhook']).toMatchObject({ concurrency: 16 });
    const automatic = await call('PATCH', id, { webhook: { concurrency: null } });
    expect(automatic.body['webhook']).toMatchObject({ concurrency: null, timeoutSeconds: 30 });
    expect((await call('GET', id)).body['webhook']).toEqual(automatic.body['webhook']);
    const again = await call('PATCH', id, { webhook: { concurrency: null } });
    expect(again.headers.get('etag')).toBe(automatic.headers.get('etag'));
  });

  it('has a rate limit until a patch removes it', async () => {
    const { id, webhook } = await created();
    const limited = await call('PATCH', id, { webhook: { maxPerSecond: 2.5 } });
    expect(limited.body['webhook']).toEqual({ ...webhook, maxPerSecond: 2.5 });
    const free = await call('PATCH', id, { webhook: { maxPerSecond: null } });
    expect(free.body['webhook']).toEqual(webhook);
  });

  it('is rejected for another kind, where only null is allowed', async () => {
    const refused = await create({ url }, { kind: 'stream' });
    expect(refused.body['code']).toBe('REQUEST.INVALID');
    const stream = await create(null, { kind: 'stream' });
    expect([stream.status, stream.body['webhook']]).toEqual([201, null]);
    const patched = await call('PATCH', String(stream.body['id']), { webhook: { url } });
    expect(patched.body['code']).toBe('REQUEST.INVALID');
  });

  it('is created and changed by PUT, which can be repeated', async () => {
    const id = uniqueName('put');
    const webhook = { url, ordering: 'key', headers: { 'X-A': 'b' }, secret };
    const definition = { topic, kind: 'webhook', webhook };
    const made = await call('PUT', id, definition);
    const repeated = await call('PUT', id, definition);
    const silent = { url, ordering: 'key', headers: { 'x-a': 'b' } };
    const withoutSecret = await call('PUT', id, { ...definition, webhook: silent });
    expect([made.status, repeated.status, withoutSecret.status]).toEqual([201, 200, 200]);
    for (const { headers } of [repeated, withoutSecret])
      expect(headers.get('etag')).toBe(made.headers.get('etag'));
    const changed = await call('PUT', id, { ...definition, webhook: { url, concurrency: 2 } });
    expect(changed.body['webhook']).toMatchObject({
      ordering: 'none',
      concurrency: 2,
      headers: {},
    });
    expect(changed.headers.get('etag')).not.toBe(made.headers.get('etag'));
    const secrets = await call('GET', `${id}/secret`);
    expect(secrets.body).toEqual({ secrets: [{ secret, expiresAt: null }] });
  });

  it('publishes no event if a repeated request changes nothing', async () => {
    const { id } = await created();
    const updates = `${app.bed.prefix}${subscriptionUpdated.name}`;
    await call('PATCH', id, { webhook: { concurrency: 1 } });
    const published = await kafka.count(updates);
    await call('PUT', id, { topic, kind: 'webhook', webhook: { url, concurrency: 1 } });
    await call('PATCH', id, { webhook: { url, headers: {} } });
    expect(await kafka.count(updates)).toBe(published);
    await call('PATCH', id, { webhook: { concurrency: 2 } });
    expect(await kafka.count(updates)).toBe(published + 1);
  });

  it('never changes the secret: PUT and PATCH with another one are rejected', async () => {
    const { id } = await created({ secret });
    const put = await call('PUT', id, { topic, kind: 'webhook', webhook: { url, secret: other } });
    const patch = await call('PATCH', id, { webhook: { secret: other } });
    for (const { status, body } of [put, patch])
      expect([status, body['code']]).toEqual([409, 'SUBSCRIPTIONS.WEBHOOK_SECRET_IMMUTABLE']);
    expect((await call('PATCH', id, { webhook: { secret } })).status).toBe(200);
  });

  it('is patched by merging, down to single headers', async () => {
    const { id, webhook } = await created({
      concurrency: 3,
      retry: { maxAttempts: 3, backoffSeconds: [1, 2], jitter: 0 },
      headers: { 'x-a': '1', 'x-b': '2' },
    });
    const patch = {
      timeoutSeconds: 30,
      concurrency: null,
      retry: { jitter: 0.5 },
      headers: { 'X-A': null, 'x-c': '3' },
    };
    const patched = await call('PATCH', id, { webhook: patch });
    expect(patched.body['webhook']).toEqual({
      ...webhook,
      timeoutSeconds: 30,
      concurrency: null,
      retry: { maxAttempts: 3, backoffSeconds: [1, 2], jitter: 0.5 },
      headers: { 'x-b': '[hidden]', 'x-c': '[hidden]' },
    });
    expect(await storedHeaders(id)).toEqual({ 'x-b': '2', 'x-c': '3' });
  });

  it.each([
    [{ webhook: null }, 'REQUEST.INVALID'],
    [{ webhook: { url: null } }, 'REQUEST.INVALID'],
    [{ webhook: { url: 'https://127.0.0.1/' } }, 'WEBHOOKS.ADDRESS_FORBIDDEN'],
    [{ webhook: { headers: { host: 'x' } } }, 'SUBSCRIPTIONS.WEBHOOK_HEADERS_INVALID'],
    [{ webhook: { concurrency: 0 } }, 'REQUEST.INVALID'],
    [{ webhook: { colour: 'blue' } }, 'REQUEST.UNKNOWN_FIELD'],
  ])('does not change if a patch is %j', async (patch, code) => {
    const { id, webhook } = await created();
    const { status, body } = await call('PATCH', id, patch);
    expect([status, body['code']]).toEqual([400, code]);
    expect((await call('GET', id)).body['webhook']).toEqual(webhook);
  });

  it('changes together with the filter, in one version', async () => {
    const { id } = await created();
    const before = (await call('GET', id)).headers.get('etag')!;
    const filter = { exact: { type: 'paid' } };
    const patched = await call('PATCH', id, { filter, webhook: { concurrency: 1 } });
    expect(patched.body).toMatchObject({ filter, webhook: { concurrency: 1 } });
    expect(patched.headers.get('etag')).toBe(before.replace('-1"', '-2"'));
  });
});
