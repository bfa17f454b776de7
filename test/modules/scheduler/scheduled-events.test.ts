import { jest } from '@jest/globals';

import { LogUnavailable } from '#kafka/client/log.errors.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { incidentReported } from '#kafka/contracts/incidents.contracts.js';
import { OutgoingMessages } from '#kafka/transport/outbox/outgoing-messages.js';
import { ADMIN } from '#kits/auth/principal.js';
import { parseJsonEvent } from '#model/events/codec/json-format.js';
import { MAX_DAILY_BYTES, tenantLimits } from '#modules/scheduler/domain/scheduled-event.js';
import { DueEventStore } from '#modules/scheduler/persistence/due-event.store.js';
import { ScheduledEventStore } from '#modules/scheduler/persistence/scheduled-event.store.js';
import { DispatchEvents } from '#modules/scheduler/use-cases/dispatch-events.js';
import { ExpireFailedEvents } from '#modules/scheduler/use-cases/expire-failed-events.js';
import { FollowClock } from '#modules/scheduler/use-cases/follow-clock.js';
import { ForgetOldEvents } from '#modules/scheduler/use-cases/forget-old-events.js';
import { PublishDueEvents } from '#modules/scheduler/use-cases/publish-due-events.js';
import { ScheduleEvents } from '#modules/scheduler/use-cases/schedule-events.js';
import type { Accepted } from '#modules/scheduler/use-cases/store-scheduled-events.js';
import { eventually } from '../../support/eventually.js';
import { describeBatches } from './batches.js';
import { describeChanges } from './changes.js';
import { describeCommands } from './commands.js';
import { describeDeletedTopics } from './deleted-topics.js';
import { describeReplacing } from './replacing.js';
import { eventOf, FAR, NOW, SchedulerApp } from './scheduler-app.js';
import { describeTenantRates } from './tenant-rates.js';

let app: SchedulerApp;

beforeAll(async () => {
  app = await SchedulerApp.start();
});
afterEach(() => jest.restoreAllMocks());
afterAll(() => app.stop());

const newTopic = async (): Promise<string> => (await app.createTopic()).name;
const get = <T>(type: new (...parts: never[]) => T): T => app.app.get(type, { strict: false });
const idsUpTo = (count: number, prefix = 'e'): string[] =>
  Array.from({ length: count }, (_, index) => `${prefix}${index}`);
const now = { json: { delaySeconds: 0 } };

/** Lets the events of a topic become due at one moment. */
async function makeDue(topic: string): Promise<void> {
  await app.sql(
    `WITH named AS (UPDATE scheduled_events SET publish_at = now() - interval '1 s' WHERE topic = $1),
       moved AS (UPDATE unpublished_events SET publish_at = now() - interval '1 s' WHERE topic = $1)
     UPDATE due_lists SET first_at = now() WHERE topic = $1`,
    topic,
  );
  get(DispatchEvents).wake();
}

/** Keeps the dispatcher's calls for a topic from `ingest`. @returns a function that lets them go */
function hold(topic: string): () => void {
  const publish = app.ingest.publish.bind(app.ingest);
  let release!: () => void;
  const released = new Promise<void>((resolve) => {
    release = resolve;
  });
  jest.spyOn(app.ingest, 'publish').mockImplementation(async (call) => {
    if (call.topic === topic) await released;
    return publish(call);
  });
  return release;
}

/** The due lists whose counts differ from their events. */
const wrongDueLists = () =>
  app.sql(`SELECT topic FROM due_lists l WHERE (waiting, failed, bytes) <> (
    SELECT count(*) FILTER (WHERE waiting), count(*) FILTER (WHERE NOT waiting),
      coalesce(sum(bytes), 0) FROM unpublished_events e WHERE e.list = l.list)`);

afterEach(async () => {
  if ((await wrongDueLists()).length > 0) throw new Error('The counts of a due list are wrong.');
});

describe('scheduling', () => {
  it('publishes at the time and not before, with the time of publication', async () => {
    const topic = await newTopic();
    await app.schedule(topic, `${FAR}&id=far`);
    const { status, body } = await app.schedule(topic, 'delaySeconds=0.4&id=soon&key=k');
    expect([status, body.status, body.key]).toEqual([202, 'waiting', 'k']);
    expect(Date.parse(body.publishAt) - Date.parse(body.createdAt)).toBe(400);
    await app.until(topic, 'soon', 'published');
    const [record, ...others] = await app.stored(topic);
    expect([record?.key, record?.value, others]).toEqual(['k', '{"n":1}', []]);
    expect(record!.headers['ce_time']! >= body.publishAt).toBe(true);
  });

  it('takes every format, keeps the bytes, and takes a past time as now', async () => {
    const topic = await newTopic();
    const [past, time] = ['?publishAt=2001-01-01T00:00:00Z', '2020-01-01T00:00:00+01:00'];
    const big = '{ "n": 12345678901234567890 }';
    const binary = { 'ce-specversion': '1.0', 'ce-source': '/s', 'ce-type': 't' };
    const requests = [
      [{ 'content-type': 'application/json' }, big],
      [{ ...binary, 'ce-id': 'b', 'content-type': 'application/octet-stream' }, 'a\0b'],
      [{ ...binary, 'ce-id': 'empty' }, undefined],
      [
        { 'content-type': 'application/cloudevents+json' },
        JSON.stringify(eventOf('s', { time, n: 5, data: 'x' })),
      ],
    ] as const;
    for (const [headers, body] of requests)
      expect((await app.call('POST', topic, past, { headers, body })).status).toBe(202);
    await app.drained(topic);
    const records = await app.stored(topic);
    expect(records.map(({ value }) => value)).toEqual([big, 'a\0b', null, '"x"']);
    expect(records[3]!.headers).toMatchObject({ ce_time: time, ce_n: '5' });
  });

  it('checks time, topic, tenant, size and schema at once, and keeps nothing of a bad batch', async () => {
    const state = await app.createTopic({
      maxEventBytes: 2_000,
      checkSchemas: true,
      enforceSchemas: true,
    });
    const { name: topic } = state;
    app.putSchema(state, 'reminder', { type: 'object' });
    const { key } = app.createKey({ tenant: 'acme' });
    const answers = await Promise.all([
      app.schedule(topic, 'id=no-time'),
      app.schedule('missing', FAR),
      app.schedule(topic, `${FAR}&tenant=globex`, { key }),
      app.schedule(topic, FAR, { json: 'x'.repeat(2_000) }),
      app.schedule(topic, `${FAR}&id=${'x'.repeat(1_025)}`),
      app.schedule(topic, `${FAR}&id=..`),
      app.scheduleBatch(topic, FAR, [eventOf('a', { data: {} }), eventOf('b', { data: 1 })]),
    ]);
    expect(answers.map(({ body }) => body.code)).toEqual([
      'SCHEDULER.TIME_INVALID',
      'CATALOG.TOPIC_NOT_FOUND',
      'AUTH.TENANT_FORBIDDEN',
      'INGEST.EVENT_TOO_LARGE',
      'EVENTS.ATTRIBUTE_INVALID',
      'EVENTS.ATTRIBUTE_INVALID',
      'INGEST.SCHEMA_MISMATCH',
    ]);
    expect(await app.list(topic)).toEqual([]);
  });

  it('lets concurrent requests share transactions, each with its own time and answer', async () => {
    const { name: topic } = await app.createTopic({ maxEventBytes: 2_000 });
    const ids = idsUpTo(20);
    const send = (id: string, days: number, data = '') =>
      get(ScheduleEvents).execute({
        topic,
        events: [parseJsonEvent(eventOf(id, { data }))],
        batch: false,
        principal: ADMIN,
        time: { delaySeconds: days * 86_400 },
      });
    const add = jest.spyOn(get(ScheduledEventStore), 'add');
    const answers = (await Promise.all(ids.map((id, at) => send(id, at + 1)))).flat() as Accepted[];
    expect(add).toHaveBeenCalledTimes(1);
    expect(
      answers.map(({ id, publishAt, createdAt }) => [id, (+publishAt - +createdAt) / 86_400_000]),
    ).toEqual(ids.map((id, at) => [id, at + 1]));

    const taken = await Promise.allSettled([send('e0', 9), send('e1', 2), send('new', 1)]);
    const large = await Promise.allSettled([send('fits', 1), send('big', 1, 'x'.repeat(2_000))]);
    expect([...taken, ...large]).toMatchObject([
      { reason: { code: 'SCHEDULER.ID_TAKEN' } },
      { value: [{ id: 'e1', duplicate: true }] },
      { value: [expect.not.objectContaining({ duplicate: true })] },
      { value: [{ id: 'fits' }] },
      { reason: { code: 'INGEST.EVENT_TOO_LARGE' } },
    ]);
    expect(await app.list(topic)).toHaveLength(22);
  });

  it('keeps one event for repeats, also after it is published, and refuses another with its id', async () => {
    const topic = await newTopic();
    const traced = (digit: number) => ({
      headers: { traceparent: `00-${String(digit).repeat(32)}-${'1'.repeat(16)}-00` },
    });
    const answers = await Promise.all(
      [1, 2, 3].map((n) => app.schedule(topic, `${FAR}&id=a`, traced(n))),
    );
    expect(answers.filter(({ body }) => body.duplicate)).toHaveLength(2);
    expect(new Set(answers.map(({ body }) => body.publishAt)).size).toBe(1);
    const refused = [
      await app.schedule(topic, `${FAR}&id=a`, { json: 2 }),
      await app.schedule(topic, `${NOW}&id=a`),
      await app.scheduleBatch(topic, FAR, [eventOf('b'), eventOf('b', { data: 1 })]),
    ];
    for (const { body } of refused) expect(body.code).toBe('SCHEDULER.ID_TAKEN');
    await app.call('PATCH', topic, '/a', now);
    await app.until(topic, 'a', 'published');
    const late = await app.schedule(topic, `${FAR}&id=a`);
    expect(late.body).toMatchObject({ duplicate: true, status: 'published' });
    expect(await app.drained(topic)).toEqual(['a']);
  });

  it('answers a repeated Idempotency-Key as the first time, for each tenant', async () => {
    const topic = await newTopic();
    const headers = { 'idempotency-key': 'click-1' };
    const both = await Promise.all([1, 2].map(() => app.schedule(topic, FAR, { headers })));
    expect(both.filter(({ body }) => body.duplicate)).toHaveLength(1);
    expect({ ...both[0]!.body, duplicate: true }).toEqual({ ...both[1]!.body, duplicate: true });
    expect((await app.schedule(topic, FAR, { headers, json: 2 })).status).toBe(422);
    expect((await app.schedule(topic, NOW, { headers })).status).toBe(422);
    await app.schedule(topic, FAR, { headers, key: app.createKey({ tenant: 'acme' }).key });
    expect(await app.list(topic)).toHaveLength(2);
  });

  it.each(['waiting', 'bytes'] as const)(
    "limits a tenant's keys by %s, over all topics",
    async (column) => {
      const [topic, other, tenant] = [await newTopic(), await newTopic(), `full-${column}`];
      const { key } = app.createKey({ tenant });
      await app.schedule(other, `${FAR}&id=a`, { key });
      const limit = column === 'bytes' ? tenantLimits.bytes : tenantLimits.events;
      const fill = (by: number) =>
        app.sql(`UPDATE due_lists SET ${column} = ${column} + $2 WHERE topic = $1`, other, by);
      await fill(limit - 1);
      const answers = [
        await app.schedule(topic, FAR, { key }),
        await app.schedule(other, `${FAR}&id=a`, { key }),
        await app.schedule(topic, FAR, { key: app.createKey({ tenant: 'small' }).key }),
      ];
      await fill(1 - limit);
      expect(answers.map(({ body }) => body.code)).toEqual([
        'SCHEDULER.TENANT_FULL',
        undefined,
        undefined,
      ]);
    },
  );

  it("limits what a tenant's keys schedule in a day, also if it has gone again", async () => {
    const topic = await newTopic();
    const { key } = app.createKey({ tenant: 'busy' });
    const fill = (days: number) =>
      app.sql(
        `UPDATE daily_bytes SET bytes = $1, day = day + $2::integer WHERE tenant = 'busy'`,
        MAX_DAILY_BYTES,
        days,
      );
    await app.schedule(topic, FAR, { key });
    // Tomorrow, so that midnight changes nothing.
    await fill(1);
    expect((await app.schedule(topic, FAR, { key })).body.code).toBe('SCHEDULER.TENANT_FULL');
    // Yesterday, and the day of a clock that was ahead.
    for (const days of [-2, 365]) {
      await fill(days);
      expect((await app.schedule(topic, FAR, { key })).status).toBe(202);
    }
  });
});

describe('scheduled events', () => {
  it('are found by tenant, source and id; their content needs the scope consume', async () => {
    const topic = await newTopic();
    const { key } = app.createKey({ tenant: 'acme', scopes: ['publish'] });
    const id = 'a/b ü';
    const events = [
      eventOf(id, { data: 1 }),
      eventOf(id, { source: '/crm' }),
      eventOf(id, { tenant: 'acme' }),
    ];
    await app.scheduleBatch(topic, FAR, events);
    const read = async (query: string, as?: string) =>
      (await app.call('GET', topic, `/${encodeURIComponent(id)}${query}`, { key: as })).body;
    expect((await read('')).code).toBe('SCHEDULER.ID_AMBIGUOUS');
    expect((await read('?source=/shop')).event).toMatchObject({ scheduledid: id, data: 1 });
    expect((await read('?tenant=acme')).tenant).toBe('acme');
    expect(await read('', key)).toEqual({ ...(await read('?tenant=acme')), event: undefined });
    expect((await read('?source=/crm', key)).code).toBe('SCHEDULER.EVENT_NOT_FOUND');
    expect((await read('?tenant=globex', key)).code).toBe('AUTH.TENANT_FORBIDDEN');
    expect((await app.call('GET', topic, '', { key })).body.code).toBe('AUTH.SCOPE_MISSING');
    const manager = app.createKey({ tenant: 'acme', scopes: ['manage'] }).key;
    expect((await app.list(topic, '', manager)).map(({ tenant }) => tenant)).toEqual(['acme']);
  });

  it('are listed by time, page by page', async () => {
    const topic = await newTopic();
    await app.schedule(topic, 'delaySeconds=315000000&id=last');
    await app.scheduleBatch(
      topic,
      FAR,
      idsUpTo(4).map((id) => eventOf(id)),
    );
    expect((await app.list(topic, 'limit=2')).map(({ id }) => id)).toEqual([...idsUpTo(4), 'last']);
    const cursor = Buffer.from('[1,1e300,"x"]').toString('base64url');
    expect((await app.call('GET', topic, `?cursor=${cursor}`)).status).toBe(400);
    expect((await app.call('GET', 'missing', '')).body.code).toBe('CATALOG.TOPIC_NOT_FOUND');
  });

  it('can be moved and cancelled, which frees the id; a revoked key takes nothing back', async () => {
    const topic = await newTopic();
    const { key, revoke } = app.createKey({});
    await app.scheduleBatch(topic, FAR, [eventOf('a'), eventOf('b')], key);
    revoke();
    const headers = { 'if-match': (await app.call('GET', topic, '/a')).headers.get('etag')! };
    const moved = await app.call('PATCH', topic, '/a', { json: { delaySeconds: 90_000 }, headers });
    expect(moved.status).toBe(200);
    expect((await app.call('DELETE', topic, '/a', { headers })).status).toBe(412);
    expect((await app.call('PATCH', topic, '/a')).body.code).toBe('SCHEDULER.TIME_INVALID');
    expect((await app.call('DELETE', topic, '/a')).status).toBe(204);
    expect((await app.call('DELETE', topic, '/a')).status).toBe(404);
    await app.call('PATCH', topic, '/b', now);
    expect(await app.drained(topic)).toEqual(['b']);
    await app.scheduleBatch(topic, NOW, [eventOf('a')]);
    expect(await app.drained(topic)).toEqual(['b', 'a']);
  });

  it('say that it is too late while they are sent and afterwards, and are forgotten after a day', async () => {
    const topic = await newTopic();
    const release = hold(topic);
    await app.schedule(topic, `${NOW}&id=a`, { headers: { 'idempotency-key': 'old' } });
    await app.schedule(topic, `${FAR}&id=b`);
    for (const status of ['publishing', 'published'] as const) {
      await app.until(topic, 'a', status);
      for (const { body } of [
        await app.call('DELETE', topic, '/a'),
        await app.call('PATCH', topic, '/a', now),
      ])
        expect(body.code).toBe('SCHEDULER.TOO_LATE');
      release();
    }
    await get(ForgetOldEvents).execute();
    await app.until(topic, 'a', 'published');
    await app.sql(`UPDATE scheduled_events SET sweep_at = now() WHERE topic = $1`, topic);
    await app.sql(`UPDATE idempotency_keys SET sweep_at = now() WHERE key LIKE '% old'`);
    await get(ForgetOldEvents).execute();
    await eventually(
      () => app.call('GET', topic, '/a'),
      ({ status }) => status === 404,
    );
    await app.until(topic, 'b', 'waiting');
    expect(await app.sql(`SELECT FROM idempotency_keys WHERE key LIKE '% old'`)).toEqual([]);
  });

  it('are published exactly if cancelling has lost the race', async () => {
    const topic = await newTopic();
    const lost = await Promise.all(
      idsUpTo(40).map(async (id) => {
        await app.schedule(topic, `${NOW}&id=${id}`);
        return (await app.call('DELETE', topic, `/${id}`)).status === 204 ? [] : [id];
      }),
    );
    expect((await app.drained(topic)).toSorted()).toEqual(lost.flat().toSorted());
  });
});

describe('the dispatcher', () => {
  it('sends a batch again after a lost reply and after a lost commit, and stores it once', async () => {
    const topic = await newTopic();
    const publish = app.ingest.publish.bind(app.ingest);
    jest.spyOn(app.ingest, 'publish').mockImplementationOnce(async (call) => {
      await publish(call);
      throw new LogUnavailable('The reply was lost.');
    });
    const store = get(DueEventStore);
    const settle = store.settle.bind(store);
    const settles = jest
      .spyOn(store, 'settle')
      .mockImplementationOnce(settle)
      .mockRejectedValueOnce(new Error('Postgres has gone.'));
    await app.scheduleBatch(
      topic,
      NOW,
      idsUpTo(3).map((id) => eventOf(id, { partitionkey: 'k' })),
    );
    await eventually(
      () => settles.mock.calls.length,
      (calls) => calls >= 2,
    );
    await app.sql(`UPDATE due_lists SET held_until = now() WHERE topic = $1`, topic);
    expect(await app.drained(topic)).toEqual(idsUpTo(3));
  });

  it("fails an event that deduplication drops for another publisher's, but not its own repeat", async () => {
    const state = await app.createTopic({ deduplicationSeconds: 3_600 });
    const { name: topic } = state;
    await app.publish(topic, '{}', { query: '?id=taken&source=/shop' });
    const publish = app.ingest.publish.bind(app.ingest);
    // The first answer is lost, as in a crash.
    jest
      .spyOn(app.ingest, 'publish')
      .mockImplementation((call) => publish(call).then(() => publish(call)));
    for (const id of ['taken', 'own']) await app.scheduleAsBefore(state, id);
    expect((await app.until(topic, 'taken', 'failed')).error?.code).toBe('SCHEDULER.DUPLICATE');
    await app.until(topic, 'own', 'published');
    app.apply(topicsState, state.uid, { ...state, deduplicationSeconds: 0 });
    await app.call('PATCH', topic, '/taken', now);
    expect(await app.drained(topic)).toEqual(['taken', 'own', 'taken']);
  });

  it("keeps a key's order across batches and competing dispatchers, and lets tenants take turns", async () => {
    const topic = await newTopic();
    const ids = idsUpTo(2_500);
    for (let from = 0; from < ids.length; from += 1_000) {
      const events = ids
        .slice(from, from + 1_000)
        .map((id) => eventOf(id, { tenant: 'big', partitionkey: 'k' }));
      await app.scheduleBatch(topic, FAR, events);
    }
    await app.schedule(topic, `${FAR}&id=small&tenant=small`);
    await makeDue(topic);
    await Promise.all([1, 2].map(() => get(PublishDueEvents).execute(topic)));
    const stored = await app.drained(topic);
    expect(stored.filter((id) => id !== 'small')).toEqual(ids);
    expect(stored.indexOf('small')).toBeLessThan(2_000);
  });

  it('takes over the batch of a process whose lease has ended, which then adds nothing', async () => {
    const topic = await newTopic();
    const release = hold(topic);
    await app.scheduleBatch(
      topic,
      NOW,
      idsUpTo(3).map((id) => eventOf(id, { partitionkey: 'k' })),
    );
    await eventually(
      () => jest.mocked(app.ingest.publish).mock.calls.length,
      (calls) => calls >= 3,
    );
    jest.restoreAllMocks();
    const takeOver = async () => {
      await app.sql(`UPDATE due_lists SET held_until = now() WHERE topic = $1`, topic);
      return get(PublishDueEvents).execute(topic);
    };
    await eventually(takeOver, (undecided) => undecided === undefined);
    expect(await app.stored(topic)).toHaveLength(3);
    release();
    await app.schedule(topic, `${NOW}&id=next`);
    expect(await app.drained(topic)).toEqual([...idsUpTo(3), 'next']);
  });

  it('continues after a round at which the clock was ahead', async () => {
    const topic = await newTopic();
    await app.schedule(topic, FAR);
    await app.sql(
      `UPDATE due_lists SET held_until = now() + interval '1 year' WHERE topic = $1`,
      topic,
    );
    await app.schedule(topic, `${NOW}&id=a`);
    await get(FollowClock).execute();
    await app.until(topic, 'a', 'published');
    expect(await app.stored(topic)).toHaveLength(1);
  });

  it('serves other topics while one hangs, and shows what is overdue', async () => {
    const [stuck, topic] = [await newTopic(), await newTopic()];
    const release = hold(stuck);
    await app.schedule(stuck, `${NOW}&id=a`);
    await app.until(stuck, 'a', 'publishing');
    await app.schedule(topic, `${NOW}&id=b`);
    expect(await app.drained(topic)).toEqual(['b']);
    await eventually(
      () => app.metrics(),
      (text) => Number(/^millrace_scheduled_events_overdue_seconds (\S+)/m.exec(text)?.[1]) > 0,
    );
    release();
    await app.drained(stuck);
  });

  it('lets only the old failed events expire, not young ones or those that are late', async () => {
    const state = await app.createTopic({ checkSchemas: true, enforceSchemas: true });
    const { name: topic } = state;
    await app.scheduleBatch(
      topic,
      FAR,
      ['old', 'young'].map((id) => eventOf(id, { data: 1 })),
    );
    app.putSchema(state, 'reminder', { type: 'object' });
    await makeDue(topic);
    await app.drained(topic);
    await app.schedule(topic, `${FAR}&id=late`);
    await app.sql(
      `WITH aged AS (UPDATE scheduled_events SET publish_at = now() - interval '2 h'
         WHERE topic = $1 AND id <> 'young' RETURNING seq, publish_at)
       UPDATE unpublished_events e SET publish_at = aged.publish_at FROM aged WHERE e.seq = aged.seq`,
      topic,
    );
    await get(ExpireFailedEvents).execute(3_600);
    expect(await app.drained(topic)).toEqual(['late']);
    expect((await app.call('GET', topic, '/old')).status).toBe(404);
    expect(await app.sql(`SELECT failed::int FROM due_lists WHERE topic = $1`, topic)).toEqual([
      { failed: 1 },
    ]);
    expect((await app.call('DELETE', topic, '/young')).status).toBe(204);
  });

  it('keeps, shows and announces what a new schema refuses; it can be tried again or deleted', async () => {
    const state = await app.createTopic({ checkSchemas: true, enforceSchemas: true });
    const { name: topic } = state;
    const announced = jest.spyOn(OutgoingMessages.prototype, 'event');
    const events = [1, 2, {}].map((data, index) =>
      eventOf(`e${index}`, { data, partitionkey: 'k' }),
    );
    await app.scheduleBatch(topic, FAR, events);
    const schema = app.putSchema(state, 'reminder', { type: 'object' });
    await makeDue(topic);
    expect(await app.drained(topic)).toEqual(['e2']);
    await app.schedule(topic, `${FAR}&id=later`);
    expect(
      (await app.list(topic, 'limit=1')).map(({ status, error }) => [status, error?.code]),
    ).toEqual([
      ['failed', 'INGEST.SCHEMA_MISMATCH'],
      ['failed', 'INGEST.SCHEMA_MISMATCH'],
      ['waiting', undefined],
    ]);
    expect(announced.mock.calls.filter(([contract]) => contract === incidentReported)).toEqual([
      [
        incidentReported,
        state.uid,
        expect.objectContaining({ type: 'scheduled-event.failed', id: 'e0', topic }),
      ],
    ]);
    app.putSchema(state, 'reminder', {}, schema);
    await app.call('DELETE', topic, '/e0');
    await app.call('PATCH', topic, '/e1', now);
    await app.until(topic, 'e1', 'published');
    expect(await app.list(topic, 'status=failed')).toEqual([]);
    expect(announced.mock.calls.slice(-2).map(([, , entry]) => entry)).toMatchObject([
      { action: 'scheduled-event.deleted' },
      { action: 'scheduled-event.retried' },
    ]);
  });
});

describeBatches(() => app);
describeReplacing(() => app, hold);
describeChanges(() => app);
describeCommands(() => app);
describeTenantRates(() => app);
describeDeletedTopics(() => app);
