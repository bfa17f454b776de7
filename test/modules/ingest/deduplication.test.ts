import { jest } from '@jest/globals';
import { getDataSourceToken } from '@nestjs/typeorm';
import type { DataSource } from 'typeorm';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { tenantsState } from '#kafka/contracts/tenants.contracts.js';
import { newUid } from '#lib/entities/ids.js';
import { toRecord } from '#model/events/codec/to-record.js';
import type { PublishedEvent } from '#model/publishing/published-event.js';
import { stopApp } from '#platform/application.js';
import { PostgresReservationStore } from '../../../src/modules/ingest/persistence/reservation.store.js';
import { ExpireReservations } from '../../../src/modules/ingest/use-cases/expire-reservations.js';
import {
  LimitReservations,
  MAX_TENANT_RESERVATIONS,
} from '../../../src/modules/ingest/use-cases/limit-reservations.js';
import { TcpProxy } from '../../crash/support/tcp-proxy.js';
import { eventually } from '../../support/eventually.js';
import { startModules } from '../../support/module-app.js';
import { IngestApp, type PublishOptions } from './ingest-app.js';

const BATCH = 'application/cloudevents-batch+json';
const eventOf = (id: string) => ({ specversion: '1.0', id, source: '/s', type: 't' }) as const;
const batchOf = (...ids: string[]): string => JSON.stringify(ids.map(eventOf));
const keyed = (key: string, more: PublishOptions = {}): PublishOptions => ({
  ...more,
  headers: { 'idempotency-key': key, ...more.headers },
});

// The simulation beside the deduplicator has the crashes. These tests cover its real ports.
let app: IngestApp;
/** A second process, which reaches Postgres through the proxy. */
let other: IngestApp;
let proxy: TcpProxy;

beforeAll(async () => {
  app = await IngestApp.start();
  const url = new URL(app.bed.database.url);
  proxy = await TcpProxy.start(url.hostname, Number(url.port));
  url.port = String(proxy.ownPort);
  other = new IngestApp(
    await startModules(app.bed, ['ingest'], { database: { url: url.href } }),
    app.bed,
  );
});
afterAll(async () => {
  await stopApp(other.app);
  await proxy.stop();
  await app.stop();
});

const database = () => app.app.get<DataSource>(getDataSourceToken('ingest'), { strict: false });
const sql = (text: string) => database().query(text);

async function createTopic(deduplicationSeconds: number) {
  const topic = await app.createTopic({ deduplicationSeconds });
  other.apply(topicsState, topic.uid, topic);
  return topic;
}

/** Like a client, it repeats after 503: an overloaded machine may not decide in time. */
const publish = (via: IngestApp, topic: string, body: string, options?: PublishOptions) =>
  eventually(
    () => via.publish(topic, body, options),
    ({ status }) => status !== 503,
  );

/** Publishes a batch whose events fail alone. @returns each event's offset, or its error's code */
async function publishEach(topic: string, events: readonly object[], key?: string) {
  const options = { type: BATCH, query: '?partial=true', ...(key && { key }) };
  const { body } = await publish(app, topic, JSON.stringify(events), options);
  const items = body['events'] as { offset?: number; error?: { code: string } }[];
  return items.map(({ offset, error }) => offset ?? error?.code);
}

const withKey = (id: string, idempotencyKey = id) => ({ ...eventOf(id), idempotencyKey });

const idsIn = async (topic: string) =>
  (await app.stored(topic)).map(({ headers }) => headers['ce_id']);

/** Resolves when every reservation has its stored offsets. */
const offsetsSaved = () =>
  eventually(
    () =>
      sql('SELECT key FROM reservations WHERE attempt NOT IN (SELECT attempt FROM stored_offsets)'),
    (rows: unknown[]) => rows.length === 0,
  );

/** Makes all reservations older. */
const age = (seconds: number) =>
  sql(`UPDATE reservations SET expires_at = expires_at - interval '${seconds} seconds';
       UPDATE stored_offsets SET expires_at = expires_at - interval '${seconds} seconds'`);

beforeEach(() => sql('DELETE FROM reservations'));

describe('a topic with deduplicationSeconds', () => {
  it('answers a repeat like its original, whatever its data, and counts it apart', async () => {
    const { name } = await createTopic(3_600);
    const first = await publish(app, name, '{"n":1}', { query: '?id=a' });
    const repeat = await publish(app, name, '{"n":2}', { query: '?id=a' });
    expect(first.body).not.toHaveProperty('duplicate');
    expect(repeat).toMatchObject({ status: 202, body: { ...first.body, duplicate: true } });
    expect(await app.stored(name)).toMatchObject([{ value: '{"n":1}' }]);
    const metrics = await app.metrics();
    expect(metrics).toContain(`{topic="${name}",outcome="stored"} 1\n`);
    expect(metrics).toContain(`{topic="${name}",outcome="duplicate"} 1\n`);
  });

  it('answers repeats after its rules have changed, and refuses a batch with a new event', async () => {
    const topic = await createTopic(3_600);
    const send = (...ids: string[]) => publish(app, topic.name, batchOf(...ids), { type: BATCH });
    await send('a', 'b');
    app.apply(topicsState, topic.uid, { ...topic, maxEventBytes: 1 });
    expect((await send('b')).body).toMatchObject({ events: [{ offset: 1, duplicate: true }] });
    expect((await send('a', 'c')).body).toMatchObject({ code: 'INGEST.EVENT_TOO_LARGE' });
    expect(await idsIn(topic.name)).toEqual(['a', 'b']);
  });

  it('keeps tenants, sources and incarnations of a topic apart', async () => {
    const topic = await createTopic(3_600);
    for (const query of ['?id=a', '?id=a&tenant=one', '?id=a&tenant=two', '?id=a&source=/b']) {
      await publish(app, topic.name, '{}', { query });
    }
    expect(await idsIn(topic.name)).toHaveLength(4);
    const successor = { ...topic, uid: newUid() };
    app.apply(topicsState, topic.uid, null);
    app.apply(topicsState, successor.uid, successor);
    await publish(app, topic.name, '{}', { query: '?id=a' });
    expect(await idsIn(topic.name)).toHaveLength(5);
  });

  it('stores each event once when two processes get overlapping batches at once', async () => {
    const { name } = await createTopic(3_600);
    const batches = [['a', 'b', 'a'], ['b', 'a'], ['c', 'b'], ['d', 'c', 'a'], ['a'], ['d']];
    const answers = await Promise.all(
      [app, other].flatMap((via) =>
        batches.map((ids) => publish(via, name, batchOf(...ids), { type: BATCH })),
      ),
    );
    const stored = await idsIn(name);
    expect([...stored].sort()).toEqual(['a', 'b', 'c', 'd']);
    const events = answers.flatMap(({ body }) => body['events'] as PublishedEvent[]);
    expect(events.map(({ offset }) => stored[offset])).toEqual([...batches, ...batches].flat());
  });

  it('finds an event in the log if its stored offset is lost', async () => {
    const { name } = await createTopic(3_600);
    const first = await publish(app, name, batchOf('a', 'b'), { type: BATCH });
    await offsetsSaved();
    await sql('DELETE FROM stored_offsets');
    const repeat = await publish(other, name, '{}', { query: '?id=b&source=/s' });
    expect(repeat.body).toEqual({ ...(first.body['events'] as object[])[1], duplicate: true });
  });

  it("takes over a reservation without an event, although a foreign record has the event's id", async () => {
    const { name } = await createTopic(3_600);
    await publish(app, name, batchOf('a'), { type: BATCH });
    await offsetsSaved();
    await sql('UPDATE reservations SET attempt = gen_random_uuid()');
    await app.log.publisher.publish(name, [toRecord({ ...eventOf('a'), extensions: {} })]);
    await age(60);
    const { body } = await publish(app, name, '{}', { query: '?id=a&source=/s' });
    expect(body).toMatchObject({ offset: 2 });
    expect(body).not.toHaveProperty('duplicate');
    expect(await app.metrics()).toMatch(/^millrace_ingest_claims_taken_over_total [1-9]/m);
  });

  it('decides a repeat of an event that was reserved while the clock was ahead', async () => {
    const { name } = await createTopic(3_600);
    await publish(app, name, '{}', { query: '?id=a' });
    await offsetsSaved();
    await sql('DELETE FROM stored_offsets');
    await age(-86_400);
    expect((await publish(app, name, '{}', { query: '?id=a' })).body).toMatchObject({
      duplicate: true,
    });
  });

  it('does not trust a stored offset that the log has lost', async () => {
    const { name } = await createTopic(3_600);
    await publish(app, name, '{}', { query: '?id=a' });
    await offsetsSaved();
    await sql(`UPDATE stored_offsets SET places = int4send(0) || int4send(0) || float8send(7)`);
    await publish(app, name, '{}', { query: '?id=a' });
    expect(await idsIn(name)).toEqual(['a', 'a']);
  });

  it('stores a repeat after the window, and removes only expired reservations', async () => {
    const { name } = await createTopic(3_600);
    await publish(app, name, batchOf('a', 'b'), { type: BATCH });
    await offsetsSaved();
    await age(2 * 3_600);
    await publish(app, name, batchOf('a'), { type: BATCH });
    expect(await idsIn(name)).toEqual(['a', 'b', 'a']);
    await app.app.get(ExpireReservations, { strict: false }).execute(new AbortController().signal);
    await eventually(
      () => sql('SELECT key FROM reservations'),
      (rows: unknown[]) => rows.length === 1,
    );
    expect(await app.metrics()).toMatch(/^millrace_ingest_claims_bytes [1-9]/m);
  });
});

describe('a tenant with too many reservations', () => {
  it('gets 429 for new events until reservations expire, and keeps nobody else out', async () => {
    const [{ name }, plain] = [await createTopic(3_600), await createTopic(0)];
    const [full, beside] = ['full', 'beside'].map((tenant) => app.createKey({ tenant }).key);
    const send = (id: string, key = full, topic = name) =>
      publish(app, topic, '{}', { query: `?id=${id}`, key });
    const untilFull = (tenants: number) =>
      eventually(
        () =>
          app.app
            .get(LimitReservations, { strict: false })
            .execute()
            .then(() => app.metrics()),
        (metrics) => metrics.includes(`\nmillrace_ingest_full_tenants ${tenants}\n`),
      );
    await sql(
      `INSERT INTO reservation_counts VALUES ('full', now() + interval '1 day', ${MAX_TENANT_RESERVATIONS - 1})`,
    );
    await send('a');
    await untilFull(1);
    expect(await send('b')).toMatchObject({
      status: 429,
      body: { code: 'INGEST.TOO_MANY_CLAIMS' },
    });
    expect(await send('a')).toMatchObject({ status: 202, body: { duplicate: true } });
    expect((await send('c', beside)).status).toBe(202);
    expect((await send('d', full, plain.name)).status).toBe(202);
    expect(await publishEach(plain.name, [eventOf('e'), withKey('f'), eventOf('g')], full)).toEqual(
      [1, 'INGEST.TOO_MANY_CLAIMS', 'INGEST.TOO_MANY_CLAIMS'],
    );
    await sql(`UPDATE reservation_counts SET expires_at = now() WHERE reservations > 1000`);
    await untilFull(0);
    await send('b');
    expect(await idsIn(name)).toEqual(['a', 'c', 'b']);
  });
});

describe('the store of reservations', () => {
  it('gives each of many concurrent repeats its own place, with one statement', async () => {
    const store = app.app.get(PostgresReservationStore, { strict: false });
    const attempt = newUid();
    const positions = Array.from({ length: 200 }, (_, index) =>
      index === 1 ? undefined : { partition: index, offset: 2 ** 40 + index, leaderEpoch: 3 },
    );
    const reservations = positions.map((_, index) => {
      const identity = { key: String(index).padStart(32, '0'), windowSeconds: 3_600 };
      return { identity, index, partition: 0, fromOffset: 0 };
    });
    await store.reserve(attempt, reservations);
    store.confirm({ attempt, positions, windowSeconds: 3_600 });
    await offsetsSaved();
    const query = jest.spyOn(database(), 'query');
    const held = await Promise.all(reservations.map(({ identity }) => store.find([identity.key])));
    const reads = query.mock.calls.filter(([text]) => text.includes('FROM reservations WHERE key'));
    query.mockRestore();
    expect(held.flat().map(({ position }) => position)).toEqual(positions);
    expect(reads).toHaveLength(1);
  });
});

describe('Idempotency-Key', () => {
  it("gives a repeat the first request's generated id, also with another trace", async () => {
    const { name } = await createTopic(0);
    const traceparent = `00-${'1'.repeat(32)}-${'2'.repeat(16)}-01`;
    const first = await publish(app, name, '{"n":1}', keyed('k'));
    const repeat = await publish(other, name, '{"n":1}', keyed('k', { headers: { traceparent } }));
    expect(repeat.body).toEqual({ ...first.body, duplicate: true });
    expect(await idsIn(name)).toEqual([first.body['id']]);
  });

  it('makes the id of a CloudEvent without one: the same for a repeat, another after 24 hours', async () => {
    const { name } = await createTopic(0);
    const body = JSON.stringify([{ ...eventOf(''), id: undefined }]);
    const send = async () =>
      (await publish(app, name, body, keyed('k', { type: BATCH }))).body['events'] as [
        PublishedEvent,
      ];
    const [first] = await send();
    expect(await send()).toEqual([{ ...first, duplicate: true }]);
    await age(25 * 3_600);
    const [later] = await send();
    expect(later.messageId).not.toBe(first.messageId);
    expect(await idsIn(name)).toEqual([first.id, later.id]);
    expect((await publish(app, name, body, { type: BATCH })).status).toBe(400);
  });

  it('refuses other data, other attributes and a longer batch, and stores nothing of them', async () => {
    const { name } = await createTopic(0);
    await publish(app, name, '{"n":1}', keyed('k', { query: '?id=a' }));
    await publish(app, name, batchOf('b'), keyed('batch', { type: BATCH }));
    for (const [body, options] of [
      ['{"n":2}', keyed('k', { query: '?id=a' })],
      ['{"n":1}', keyed('k', { query: '?id=b' })],
      [batchOf('c'), keyed('batch', { type: BATCH })],
      [batchOf('b', 'c'), keyed('batch', { type: BATCH })],
    ] as const) {
      expect(await publish(app, name, body, options)).toMatchObject({
        status: 422,
        body: { code: 'INGEST.IDEMPOTENCY_KEY_REUSED' },
      });
    }
    expect(await idsIn(name)).toEqual(['a', 'b']);
  });

  it('keeps no long id in Postgres, and still answers with it', async () => {
    const { name } = await createTopic(0);
    const send = () => publish(app, name, batchOf('i'.repeat(5_000)), keyed('k', { type: BATCH }));
    const [first] = (await send()).body['events'] as PublishedEvent[];
    expect((await send()).body).toEqual({ events: [{ ...first, duplicate: true }] });
    expect(await sql('SELECT event_id FROM reservations')).toEqual([{ event_id: null }]);
  });

  it('belongs to one topic and tenant', async () => {
    const topics = [await createTopic(0), await createTopic(0)];
    for (const { name } of topics) {
      for (const tenant of ['one', 'two']) {
        await publish(app, name, '{}', keyed('k', { key: app.createKey({ tenant }).key }));
      }
      expect(await idsIn(name)).toHaveLength(2);
    }
  });

  it.each(['', 'k'.repeat(256), 'ké'])(
    'is refused if it is empty, long or not ASCII (%#)',
    async (key) => {
      const { name } = await createTopic(0);
      expect(await publish(app, name, '{}', keyed(key))).toMatchObject({
        status: 400,
        body: { code: 'INGEST.IDEMPOTENCY_KEY_INVALID' },
      });
    },
  );
});

describe("an event's idempotencyKey", () => {
  const REUSED = 'INGEST.IDEMPOTENCY_KEY_REUSED';

  it('names the same as the header, anywhere in a batch, and is not stored', async () => {
    const { name } = await createTopic(0);
    const event = { ...eventOf(''), id: undefined };
    const first = await publish(app, name, JSON.stringify([event]), keyed('k', { type: BATCH }));
    const batch = [eventOf('a'), { ...event, idempotencyKey: 'k' }, withKey('b'), withKey('b')];
    const { body } = await publish(other, name, JSON.stringify(batch), { type: BATCH });
    expect(body['events']).toMatchObject([
      { offset: 1 },
      { ...(first.body['events'] as object[])[0], duplicate: true },
      { offset: 2 },
      { offset: 2, duplicate: true },
    ]);
    expect(JSON.stringify(await app.stored(name))).not.toMatch(/idempotency/i);
  });

  it('that is reused refuses the whole batch, or with partial only its event', async () => {
    const { name } = await createTopic(0);
    await publishEach(name, [withKey('a')]);
    const batch = [withKey('b'), withKey('c', 'a'), withKey('a')];
    const { body } = await publish(app, name, JSON.stringify(batch), { type: BATCH });
    expect(body).toMatchObject({ code: REUSED, index: 1 });
    expect(await idsIn(name)).toEqual(['a']);
    expect(await publishEach(name, [...batch, withKey('d', 'b')])).toEqual([1, REUSED, 0, REUSED]);
    expect(await idsIn(name)).toEqual(['a', 'b']);
  });
});

describe('a batch with partial=true', () => {
  it('refuses only its invalid events, and not those that are stored already', async () => {
    const topic = await createTopic(0);
    const large = (id: string, key = id) => ({ ...withKey(id, key), data: '.'.repeat(2_000) });
    await publishEach(topic.name, [large('a')]);
    app.apply(topicsState, topic.uid, { ...topic, maxEventBytes: 1_000 });
    const reserved = { ...eventOf('r'), source: '/sources/stripe' };
    expect(
      await publishEach(topic.name, [
        large('b'),
        {},
        large('a'),
        reserved,
        large('c', 'a'),
        withKey('b'),
      ]),
    ).toEqual([
      'INGEST.EVENT_TOO_LARGE',
      'EVENTS.ATTRIBUTE_MISSING',
      0,
      'EVENTS.ATTRIBUTE_RESERVED',
      'INGEST.EVENT_TOO_LARGE',
      1,
    ]);
    expect(await publishEach(topic.name, [{}])).toEqual(['EVENTS.ATTRIBUTE_MISSING']);
  });

  it('refuses only the events of the tenant that is over its rate', async () => {
    const { name } = await createTopic(0);
    const [uid, limits] = [newUid(), { endpoints: null, eventsPerSecond: 1 }];
    app.apply(tenantsState, uid, { uid, id: 'busy', status: 'active', limits });
    const busy = { ...eventOf('a'), tenant: 'busy' };
    await publishEach(
      name,
      Array.from({ length: 100 }, () => busy),
    );
    const refusal = 'INGEST.TENANT_RATE_EXCEEDED';
    expect(await publishEach(name, [busy, eventOf('b'), busy])).toEqual([refusal, 100, refusal]);
  });
});

describe('without Postgres', () => {
  it("one process charges a tenant's rate with the events of another", async () => {
    const { name } = await createTopic(0);
    const [uid, limits] = [newUid(), { endpoints: null, eventsPerSecond: 1 }];
    for (const each of [app, other])
      each.apply(tenantsState, uid, { uid, id: uid, status: 'active', limits });
    const send = (via: IngestApp, length: number) => {
      const events = Array.from({ length }, () => ({ ...eventOf('a'), tenant: uid }));
      return via.publish(name, JSON.stringify(events), { type: BATCH });
    };
    await proxy.goAway('refuses');
    try {
      expect(await send(app, 1_000)).toMatchObject({ status: 202 });
      await eventually(
        () => send(other, 1),
        ({ headers }) => Number(headers.get('retry-after')) > 500,
      );
    } finally {
      await proxy.comeBack('refuses');
    }
  });

  it('only deduplicated events get 503, and none of them is stored', async () => {
    const [plain, once] = [await createTopic(0), await createTopic(3_600)];
    const unavailable = { status: 503, body: { code: 'DATABASE.UNAVAILABLE' } };
    await publish(other, once.name, '{}', { query: '?id=a' });
    await proxy.goAway('refuses');
    try {
      expect(await other.publish(once.name, '{}', { query: '?id=b' })).toMatchObject(unavailable);
      expect(await other.publish(plain.name, '{}', keyed('k'))).toMatchObject(unavailable);
      await publish(other, plain.name, '{}', { query: '?id=c' });
      await publish(other, plain.name, batchOf('d'), { type: BATCH, query: '?partial=true' });
    } finally {
      await proxy.comeBack('refuses');
    }
    expect([await idsIn(once.name), await idsIn(plain.name)]).toEqual([['a'], ['c', 'd']]);
    expect(await other.metrics()).toMatch(/^millrace_ingest_deduplication_failures_total [1-9]/m);
    const repeat = await publish(other, once.name, '{}', { query: '?id=a' });
    expect(repeat.body).toMatchObject({ duplicate: true });
  });
});
