import { jest } from '@jest/globals';
import { getDataSourceToken } from '@nestjs/typeorm';
import { createHmac, randomUUID } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import type { DataSource } from 'typeorm';

import { actionRecorded } from '#kafka/contracts/audit.contracts.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { Contract } from '#kafka/contracts/contract.js';
import { incidentReported } from '#kafka/contracts/incidents.contracts.js';
import { sourcesState } from '#kafka/contracts/sources.contracts.js';
import { TopicNames } from '#kafka/transport/wire/topic-names.js';
import { IngestClient } from '#kits/publishing/ingest-client.js';
import { MetricsRegistry } from '#lib/metrics/metrics-registry.js';
import { Quotas } from '#lib/quota/quotas.js';
import { systemClock } from '#lib/time/clock.js';
import type { RefusalView, SourceView } from '#modules/sources/http/source.dto.js';
import { OpenSources } from '#modules/sources/receiving/open-sources.js';
import { urlOf } from '#platform/application.js';
import { uniqueName, type Answer } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { ModuleApp, startModules, testBed } from '../../support/module-app.js';
import { firstAnswer, RawConnection } from '../http/support/raw-connection.js';

const SECRET = 'the-secret-of-the-hook';
const LARGE = JSON.stringify('x'.repeat(200_000));

/** With `ingest`, and a second process without. */
let app: ModuleApp;
let other: ModuleApp;

beforeAll(async () => {
  const bed = await testBed();
  app = new ModuleApp(await startModules(bed, ['ingest', 'sources']), bed);
  other = new ModuleApp(await startModules(bed, ['sources']), bed);
});
afterEach(() => void jest.restoreAllMocks());
afterAll(async () => {
  await Promise.all([app.stop(), other.stop()]);
  await app.bed.database.drop();
});

async function createSource(more: object = {}, rules = {}) {
  const topic = await app.createTopic(rules);
  other.apply(topicsState, topic.uid, topic);
  const id = uniqueName('hook');
  const json = { topic: topic.name, provider: 'github', secrets: [SECRET], ...more };
  const path = `/v1/sources/${id}`;
  await app.client.must('PUT', path, { json });
  await eventually(() => isKnown(app, id) && isKnown(other, id), Boolean);
  return { id, path, json, topic };
}

const isKnown = (process: ModuleApp, id: string): boolean =>
  [...process.tableOf(sourcesState).values()].some((state) => state.id === id);

/** GitHub's headers. */
const signed = (body: string | Buffer, secret = SECRET, delivery: string = randomUUID()) => ({
  'content-type': 'application/json',
  'x-github-event': 'push',
  'x-github-delivery': delivery,
  'x-hub-signature-256': `sha256=${createHmac('sha256', secret).update(body).digest('hex')}`,
});

const send = (id: string, body: string | Buffer, headers: object = signed(body), to = app) =>
  to.client.call('POST', `/in/${id}`, { key: null, body, headers: { ...headers } });

/** Repeats a request like a provider, because a busy machine may not store it in time. */
const deliver = (id: string, body: string | Buffer, headers: object = signed(body), to = app) =>
  eventually(
    () => send(id, body, headers, to),
    ({ status }) => status !== 503,
  );

/** Sends a request's head and the start of its body. */
async function begin(id: string, headers: object, start = ''): Promise<RawConnection> {
  const connection = await RawConnection.open(Number(new URL(urlOf(app.app)).port));
  const lines = Object.entries(headers).map(([name, value]) => `${name}: ${String(value)}\r\n`);
  connection.send(`POST /in/${id} HTTP/1.1\r\nHost: here\r\n${lines.join('')}\r\n${start}`);
  return connection;
}

const answerOf = async (connection: Promise<RawConnection>) =>
  firstAnswer(await (await connection).untilClosed());

async function recordsOf(topic: string) {
  const { partitions } = (await app.log.admin.describeTopic(topic))!;
  const records = [];
  for (const { partition } of partitions) {
    const reader = app.log.read({ topic, partition, offset: 0 });
    for (let isAtEnd = false; !isAtEnd;) {
      const slice = await reader.next({ maxWaitMs: 0 });
      records.push(...slice.records);
      isAtEnd = slice.nextOffset >= slice.endOffset;
    }
    await reader.close();
  }
  return records.map(({ value, headers }) => ({
    value: value && Buffer.from(value),
    headers: Object.fromEntries(headers.map((each) => [each.name, each.value.toString()])),
  }));
}

/** The messages of a contract about a source, each once, when there are this many. */
function messagesAbout(contract: Contract, id: string, count: number): Promise<unknown[]> {
  const read = async () => {
    const records = await recordsOf(new TopicNames(app.bed.prefix).of(contract));
    const texts = new Set(records.map(({ value }) => String(value)));
    return [...texts].filter((text) => text.includes(id)).map((text): unknown => JSON.parse(text));
  };
  return eventually(read, ({ length }) => length >= count);
}

const viewWhen = (path: string, holds: (view: SourceView) => boolean) =>
  eventually(() => app.client.must<SourceView>('GET', path), holds);

const refusalsOf = async (path: string) =>
  (await app.client.must<{ data: RefusalView[] }>('GET', `${path}/refusals`)).data;

const codeOf = async (answer: Promise<Answer>) => (await answer).body['code'];

const database = () => app.app.get<DataSource>(getDataSourceToken('sources'), { strict: false });
const ingest = () => app.app.get(IngestClient, { strict: false });
const memory = () => app.app.get(Quotas).of('source_bytes');

const storeAtOnce = () =>
  jest.spyOn(ingest(), 'publish').mockResolvedValue({ partition: 0, offset: 0 });

/** Stops the time of the budgets, and spares the tests a repeat. */
function freezeBudgets(): void {
  jest.spyOn(systemClock, 'monotonicMs').mockReturnValue(performance.now());
  storeAtOnce();
}

describe('the definition of a source', () => {
  it('shows its URL, and its secrets nowhere', async () => {
    const { id, path } = await createSource();
    const view = await app.client.must('GET', path);
    expect(view).toMatchObject({
      url: `${urlOf(app.app)}/in/${id}`,
      secretCount: 1,
      health: { state: 'waiting' },
    });
    const stored = [await database().query('SELECT * FROM sources')];
    const published = await messagesAbout(sourcesState, id, 1);
    expect(JSON.stringify([view, stored, published])).not.toContain(SECRET);
  });

  it('changes only if a PUT differs, and keeps its secrets if it names none', async () => {
    const { id, path, json } = await createSource({ keepHeaders: ['user-agent'] });
    const put = async (more: object, query = '') =>
      (await app.client.call('PUT', path + query, { json: { ...json, ...more } })).headers.get(
        'etag',
      );
    const first = await put({});
    expect(await put({ name: 'Dry' }, '?dryRun=true')).toBeNull();
    expect(await put({ secrets: undefined })).toBe(first);
    expect(await put({ secrets: undefined, name: 'Hook', timeoutSeconds: 5 })).not.toBe(first);
    expect((await deliver(id, '{}')).status).toBe(200);
    const headers = { 'if-match': first! };
    expect((await app.client.call('DELETE', path, { headers })).status).toBe(412);
    await app.client.must('DELETE', path);
    expect(await messagesAbout(actionRecorded, id, 3)).toMatchObject([
      { action: 'source.created' },
      { action: 'source.changed', details: { fields: ['name', 'timeoutSeconds'] } },
      { action: 'source.deleted' },
    ]);
  });

  it('takes effect in every process: two secrets, then one, then none', async () => {
    const { id, path, json } = await createSource();
    const next = 'the-next-secret';
    const becomes = (secret: string, status: number) =>
      eventually(
        () => send(id, '{}', signed('{}', secret), other),
        (answer) => answer.status === status,
      );
    await app.client.must('PUT', path, { json: { ...json, secrets: [SECRET, next] } });
    await becomes(next, 200);
    expect((await deliver(id, '{}', signed('{}'), other)).status).toBe(200);
    await app.client.must('PUT', path, { json: { ...json, secrets: [next] } });
    await becomes(SECRET, 401);
    await app.client.must('DELETE', path);
    await becomes(next, 404);
  });

  it.each([
    [{ topic: 'missing' }, 'CATALOG.TOPIC_NOT_FOUND'],
    [{ secrets: undefined }, 'REQUEST.INVALID'],
    [{ keepHeaders: ['Authorization'] }, 'REQUEST.INVALID'],
    [{ provider: 'hmac', hmac: { header: 'x-sig', typo: 1 } }, 'REQUEST.UNKNOWN_FIELD'],
    [{ tenant: 'a\0b' }, 'REQUEST.INVALID'],
  ])('is refused with %j, and nothing is stored', async (wrong, code) => {
    const { name: topic } = await app.createTopic();
    const path = `/v1/sources/${uniqueName('hook')}`;
    const json = { topic, provider: 'github', secrets: [SECRET], ...wrong };
    expect(await codeOf(app.client.call('PUT', path, { json }))).toBe(code);
    expect((await app.client.call('GET', path)).status).toBe(404);
  });

  it('needs the right to publish, and a key sees only the sources of its topics', async () => {
    const [{ id, path, json, topic }, away] = [await createSource(), await createSource()];
    const manager = app.client.as(app.createKey({ scopes: ['manage'] }).key);
    expect(await codeOf(manager.call('PUT', path, { json }))).toBe('AUTH.SCOPE_MISSING');
    const limited = app.client.as(app.createKey({ topics: [topic.name] }).key);
    expect(await codeOf(limited.call('PUT', path, { json: away.json }))).toBe(
      'AUTH.TOPIC_FORBIDDEN',
    );
    expect(await codeOf(limited.call('PUT', away.path, { json }))).toBe('SOURCES.NOT_FOUND');
    expect(await limited.must('GET', '/v1/sources')).toMatchObject({ data: [{ id }] });
    const taken = limited.call('POST', '/v1/sources', { json: { ...json, id } });
    expect(await codeOf(taken)).toBe('SOURCES.ID_TAKEN');
  });
});

describe("a tenant's source", () => {
  it('has a generated id, and publishes as its tenant', async () => {
    const { path, json, topic } = await createSource();
    const tenant = uniqueName('tenant');
    const client = app.client.as(app.createKey({ tenant }).key);
    for (const taken of [path, '/v1/sources/free'])
      expect(await codeOf(client.call('PUT', taken, { json }))).toBe('SOURCES.NOT_FOUND');
    const chosen = client.call('POST', '/v1/sources', { json: { ...json, id: 'free' } });
    expect(await codeOf(chosen)).toBe('AUTH.ID_FORBIDDEN');
    const { id } = await client.must<SourceView>('POST', '/v1/sources', { json });
    expect(await client.must('GET', '/v1/sources')).toMatchObject({ data: [{ id, tenant }] });
    expect(await codeOf(app.client.call('PUT', `/v1/sources/${id}`, { json }))).toBe(
      'SOURCES.TENANT_IMMUTABLE',
    );
    await deliver(id, '{}', { ...signed('{}'), 'ce-tenant': 'other' });
    expect(await recordsOf(topic.name)).toMatchObject([{ headers: { ce_tenant: tenant } }]);
  });

  it('is one of at most 100', async () => {
    const tenant = uniqueName('tenant');
    const { id, json } = await createSource({ tenant });
    await database().query(
      `INSERT INTO sources SELECT gen_random_uuid(), id || n, name, topic, tenant, provider, options,
         budget, '{}', activity, version, created_at FROM sources, generate_series(1, 98) n WHERE id = $1`,
      [id],
    );
    const client = app.client.as(app.createKey({ tenant }).key);
    const both = [1, 2].map(() => codeOf(client.call('POST', '/v1/sources', { json })));
    expect((await Promise.all(both)).sort()).toEqual(['SOURCES.TOO_MANY', undefined]);
    await database().query(`DELETE FROM sources WHERE tenant = $1`, [tenant]);
  });
});

describe('a request to a source', () => {
  it('is stored byte for byte, once, whatever its type and size', async () => {
    const { id, topic } = await createSource();
    const bodies = [Buffer.from([0xff, 0, 0xfe]), Buffer.from(LARGE)];
    for (const body of bodies) {
      const headers = { ...signed(body), 'content-type': 'no type', 'content-encoding': 'utf-8' };
      for (const to of [app, other])
        expect(await deliver(id, body, headers, to)).toMatchObject({
          status: 200,
          body: { text: '' },
        });
    }
    const values = (await recordsOf(topic.name)).map(({ value }) => value!.toString('hex'));
    expect(values).toEqual(bodies.map((body) => body.toString('hex')));
  });

  it('is no repeat of one to another source, or to a deleted one with the same id', async () => {
    const { id, path, json, topic } = await createSource();
    const beside = await createSource({ topic: topic.name });
    const headers = signed('{}');
    for (const each of [id, beside.id]) await deliver(each, '{}', headers);
    await app.client.must('DELETE', path);
    await eventually(() => !isKnown(app, id), Boolean);
    await app.client.must('PUT', path, { json });
    await eventually(() => isKnown(app, id), Boolean);
    await deliver(id, '{}', headers);
    expect(await recordsOf(topic.name)).toHaveLength(3);
  });

  it('may have a slash after the id', async () => {
    const { id } = await createSource();
    storeAtOnce();
    const head = { ...signed('{}'), 'content-length': 2, connection: 'close' };
    expect((await answerOf(begin(`${id}/`, head, '{}'))).status).toBe(200);
  });

  it("may be a HEAD, or Meta's challenge", async () => {
    const { id } = await createSource({ provider: 'meta', verifyToken: 'a-word' });
    const url = `${urlOf(app.app)}/in/${id}`;
    expect((await fetch(url, { method: 'HEAD' })).status).toBe(200);
    const answer = await fetch(`${url}?hub.mode=subscribe&hub.challenge=7&hub.verify_token=a-word`);
    expect([answer.status, await answer.text()]).toEqual([200, '7']);
  });

  it('is asked for its password, and a path that finds nothing shows', async () => {
    const { id, path } = await createSource({ provider: 'token', idFrom: 'body:di' });
    storeAtOnce();
    expect((await send(id, '{}', {})).headers.get('www-authenticate')).toBe(
      'Basic realm="millrace"',
    );
    await send(id, '{"id":1}', { authorization: `Basic ${btoa(`user:${SECRET}`)}` });
    expect(await viewWhen(path, ({ health }) => health.state !== 'waiting')).toMatchObject({
      health: { state: 'warning', reason: 'id-not-found' },
      notFound: { idFrom: 1 },
    });
  });

  it('gets 503 if storing is slow, and its event is still stored', async () => {
    const { id, path } = await createSource();
    let finish = (): void => undefined;
    jest.spyOn(ingest(), 'publish').mockReturnValue(
      new Promise((resolve) => {
        finish = () => resolve({ partition: 0, offset: 0 });
      }),
    );
    expect(await codeOf(send(id, '{}'))).toBe('SOURCES.NOT_STORED');
    finish();
    expect((await viewWhen(path, ({ health }) => health.state === 'healthy')).refused).toEqual({});
  });

  it('is listed with its reason by every process, and a source that only refuses notifies', async () => {
    const { id, path, topic } = await createSource();
    const forged = { ...signed('{}', 'another-secret'), 'x-github-event': 'junk' };
    expect(await codeOf(send(id, '{}', {}))).toBe('SOURCES.NOT_VERIFIED');
    const zipped = { ...signed('{}'), 'content-encoding': 'gzip' };
    expect((await send(id, gzipSync('{}'), zipped)).status).toBe(415);
    for (let count = 0; count < 12; count += 1)
      for (const to of [app, other]) expect((await send(id, '{}', forged, to)).status).toBe(401);
    const view = await viewWhen(path, ({ refused }) => refused['signature-mismatch'] === 24);
    expect(view.health).toMatchObject({ state: 'failing', reason: 'signature-mismatch' });
    const quiet = { topic: topic.name, provider: 'github', secrets: [SECRET] };
    await app.client.must('PUT', `/v1/sources/a-${id}`, { json: quiet });
    const list = `/v1/sources?topic=${topic.name}&sort=health&limit=1`;
    const worst = await app.client.must('GET', list);
    expect([
      worst,
      await app.client.must('GET', `${list}&cursor=${worst['nextCursor']}`),
    ]).toMatchObject([{ data: [{ id }] }, { data: [{ id: `a-${id}` }], nextCursor: null }]);
    const refusals = await refusalsOf(path);
    expect(refusals.map(({ reason }) => reason).sort()).toEqual([
      'compressed',
      ...Array<string>(10).fill('signature-mismatch'),
      'signature-missing',
    ]);
    expect(JSON.stringify(refusals)).not.toContain('junk');
    const page = await app.client.must('GET', `${path}/refusals?limit=11`);
    const rest = await app.client.must('GET', `${path}/refusals?cursor=${page['nextCursor']}`);
    expect(rest).toEqual({ data: refusals.slice(11), nextCursor: null });
    expect(await recordsOf(topic.name)).toEqual([]);
    storeAtOnce();
    await send(id, '{}');
    expect(await messagesAbout(incidentReported, id, 2)).toMatchObject([
      { type: 'source.refusing', reason: 'signature-mismatch', topic: topic.name },
      { type: 'source.recovered' },
    ]);
  });

  it('names its event if the topic is gone, and that is announced', async () => {
    const { id, path, topic } = await createSource();
    app.apply(topicsState, topic.uid, null);
    const rejected = await eventually(
      async () => {
        expect((await send(id, '{}', signed('{}', SECRET, 'd-1'))).status).toBe(503);
        return (await refusalsOf(path)).find(({ reason }) => reason === 'rejected');
      },
      (refusal) => refusal !== undefined,
    );
    expect(rejected).toMatchObject({ eventId: 'd-1', eventType: 'push' });
    expect(rejected!.detail).toContain('CATALOG.TOPIC_NOT_FOUND');
    expect(await messagesAbout(incidentReported, id, 1)).toMatchObject([
      { type: 'source.refusing' },
    ]);
  });

  it('makes no series for an unknown id', async () => {
    expect(await codeOf(deliver('unknown-id', '{}'))).toBe('SOURCES.NOT_FOUND');
    expect(await app.app.get(MetricsRegistry).metrics()).not.toContain('unknown-id');
  });
});

describe('the budget of a source', () => {
  it('refuses a large body unread, and counts it if it has a signature', async () => {
    const { id, path } = await createSource({ maxBodyBytes: 1_024 });
    const declared = { 'content-length': 25_000_000 };
    expect((await answerOf(begin(id, declared))).status).toBe(401);
    expect((await answerOf(begin(id, { ...signed(''), ...declared }))).status).toBe(413);
    const chunked = { ...signed(''), 'transfer-encoding': 'chunked' };
    expect((await answerOf(begin(id, chunked, `401\r\n${'x'.repeat(1_025)}`))).status).toBe(413);
    expect((await deliver(id, 'x'.repeat(1_024))).status).toBe(200);
    await viewWhen(path, ({ refused }) => refused['too-large'] === 2);
    expect(await app.app.get(MetricsRegistry).metrics()).toContain(
      `millrace_source_requests_total{source="${id}",outcome="too-large"} 2`,
    );
  });

  it("fits a topic's by default, and a body that only the topic refuses gets 413", async () => {
    const usual = await createSource({ timeoutSeconds: 25 }, { maxEventBytes: 1_000_000 });
    const { maxBodyBytes } = await app.client.must<SourceView>('GET', usual.path);
    expect((await deliver(usual.id, 'x'.repeat(maxBodyBytes))).status).toBe(200);
    const { id, path } = await createSource({}, { maxEventBytes: 1_024 });
    expect((await deliver(id, 'x'.repeat(1_024))).status).toBe(413);
    await viewWhen(path, ({ refused }) => refused['rejected'] !== undefined);
    const rejected = (await refusalsOf(path)).find(({ reason }) => reason === 'rejected');
    expect(rejected!.detail).toContain('INGEST.EVENT_TOO_LARGE');
  });

  it('ends a slow upload', async () => {
    const { id } = await createSource({ timeoutSeconds: 1 });
    const slow = begin(id, { ...signed(''), 'content-length': 10 }, '{');
    expect((await answerOf(slow)).status).toBe(408);
  });

  it("spends its rate only on the provider's requests", async () => {
    const { id } = await createSource({ maxRequestsPerSecond: 2 });
    freezeBudgets();
    const statuses = [];
    for (const secret of ['forged', 'forged', 'forged', SECRET, SECRET, SECRET])
      statuses.push((await send(id, '{}', signed('{}', secret))).status);
    expect(statuses).toEqual([401, 401, 401, 200, 200, 429]);
  });

  it('has one rate for all processes', async () => {
    const { id } = await createSource({ maxRequestsPerSecond: 2 });
    freezeBudgets();
    const { requests } = await other.app.get(OpenSources).find(id);
    expect([(await send(id, '{}')).status, (await send(id, '{}')).status]).toEqual([200, 200]);
    await eventually(() => requests.isUsedUp(systemClock.monotonicMs()), Boolean);
    expect((await send(id, '{}', signed('{}'), other)).status).toBe(429);
  });

  it('stops reading large forged bodies, but not small ones or those of other sources', async () => {
    const [{ id }, beside] = [
      await createSource({ maxBodyBytes: 9_000_000, timeoutSeconds: 25 }),
      await createSource(),
    ];
    freezeBudgets();
    expect((await send(id, Buffer.alloc(9_000_000), signed('other'))).status).toBe(401);
    const large = { ...signed(LARGE), 'content-length': LARGE.length };
    expect((await answerOf(begin(id, large, 'x'.repeat(65_537)))).status).toBe(429);
    expect((await send(id, '{}')).status).toBe(200);
    expect((await send(beside.id, LARGE)).status).toBe(200);
  });

  it('counts the body of an unsigned handshake as forged', async () => {
    const { id } = await createSource({
      provider: 'standard',
      maxBodyBytes: 9_000_000,
      timeoutSeconds: 25,
    });
    freezeBudgets();
    const challenge = { 'webhook-challenge': 'hello' };
    expect((await send(id, Buffer.alloc(9_000_000), challenge)).status).toBe(204);
    const large = { ...challenge, 'content-length': LARGE.length };
    expect((await answerOf(begin(id, large, 'x'.repeat(65_537)))).status).toBe(429);
  });

  it('holds memory for the bytes that have arrived, until their sender leaves', async () => {
    const { id } = await createSource({ timeoutSeconds: 25 });
    const holds = (bytes: number) =>
      eventually(
        () => memory().used,
        (used) => used === bytes,
      );
    const slow = await begin(id, { ...signed(''), 'content-length': 900_000 }, LARGE);
    await holds(LARGE.length);
    slow.abort();
    expect(await holds(0)).toBe(0);
  });
});
