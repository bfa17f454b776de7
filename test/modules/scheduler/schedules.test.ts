import { jest } from '@jest/globals';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { Page } from '#lib/collections/paging.js';
import { newUid } from '#lib/entities/ids.js';
import { runId } from '#modules/scheduler/domain/run-event.js';
import type { ScheduleView } from '#modules/scheduler/http/schedule.dto.js';
import { DueEventStore } from '#modules/scheduler/persistence/due-event.store.js';
import { DispatchEvents } from '#modules/scheduler/use-cases/dispatch-events.js';
import { FollowClock } from '#modules/scheduler/use-cases/follow-clock.js';
import { ForgetOldEvents } from '#modules/scheduler/use-cases/forget-old-events.js';
import { RunSchedules } from '#modules/scheduler/use-cases/run-schedules.js';
import { stopApp } from '#platform/application.js';
import { uniqueName, type CallOptions } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { ModuleApp, startModules } from '../../support/module-app.js';
import { FAR, SchedulerApp } from './scheduler-app.js';

const DAY = 86_400_000;

describe('schedules, in two processes', () => {
  let main: SchedulerApp;
  let other: NestFastifyApplication;
  let otherLearnsTopics = true;
  // Half a day away, so that no run becomes due by itself.
  const next = new Date(Date.now() + DAY / 2);
  next.setUTCMinutes(0, 0, 0);
  const cron = `0 ${next.getUTCHours()} * * *`;
  const daysAgo = (days: number): string => new Date(+next - days * DAY).toISOString();
  const lastDays = (days: number) => Array.from({ length: days }, (_, at) => daysAgo(days - at));

  beforeAll(async () => {
    // One test holds a due list for a day, which would count as a wrong clock.
    jest.spyOn(DueEventStore.prototype, 'releaseAhead').mockResolvedValue(0);
    main = await SchedulerApp.start();
    other = await startModules(main.bed, ['scheduler']);
    // Each process checks its due events against its own table of topics.
    const second = new ModuleApp(other, main.bed);
    main.tableOf(topicsState).onChange((uid, topic) => {
      if (otherLearnsTopics) second.apply(topicsState, uid, topic ?? null);
    });
  });
  afterEach(() => void (otherLearnsTopics = true));
  afterAll(async () => {
    jest.restoreAllMocks();
    await stopApp(other);
    await main.stop();
  });

  const call = (method: string, name: string, options?: CallOptions) =>
    main.client.call<ScheduleView & { code?: string }>(method, `/v1/schedules/${name}`, options);
  const read = async (name: string) => (await call('GET', name)).body;
  const wake = () => {
    for (const app of [main.app, other]) app.get(RunSchedules, { strict: false }).wake();
  };

  async function create(more: object = {}) {
    const [topic, id] = [await main.createTopic(), uniqueName('schedule')];
    const json = { cron, topic: topic.name, event: { partitionkey: 'k', data: 'old' }, ...more };
    await main.client.must('PUT', `/v1/schedules/${id}`, { json });
    return { topic, id, json };
  }

  /** Leaves a schedule as a downtime would, with so many runs due. */
  const setBack = (id: string, runs: number) =>
    main.sql(`UPDATE schedules SET next_run_at = $2 WHERE id = $1`, id, daysAgo(runs));

  const afterLastRun = (name: string, status: string) =>
    eventually(
      () => read(name),
      ({ lastRun }) => lastRun?.at === daysAgo(1) && lastRun.status === status,
    );

  const timesIn = async (topic: string) =>
    (await main.stored(topic)).map(({ headers }) => headers['ce_time']);

  const unpublished = async (topic: string) =>
    (await main.sql(`SELECT FROM unpublished_events WHERE topic = $1`, topic)).length;

  it('publishes the latest missed run by default, and shows what it has skipped', async () => {
    const { id, topic } = await create();
    await setBack(id, 3);
    wake();
    expect(await afterLastRun(id, 'published')).toMatchObject({
      nextRuns: [0, -1, -2, -3, -4].map(daysAgo),
      lastSkipped: { from: daysAgo(3), until: daysAgo(1), reason: 'missed' },
    });
    expect(await timesIn(topic.name)).toEqual([daysAgo(1)]);

    // A published event is forgotten after a day, but a last run must not look cancelled then.
    await main.sql(`UPDATE scheduled_events SET sweep_at = '2000-01-01'`);
    await main.app.get(ForgetOldEvents, { strict: false }).execute();
    expect((await read(id)).lastRun?.status).toBe('published');
  });

  it('runs at an interval, which can change, pause and give way to cron', async () => {
    const { id, topic, json } = await create({ cron: undefined, everySeconds: 31_536_000 });
    const before = await read(id);
    expect(before).toMatchObject({ cron: '', everySeconds: 31_536_000 });
    expect((await call('PUT', id, { json })).body).toEqual(before);
    await call('POST', `${id}/pause`);
    expect((await call('POST', `${id}/resume`)).body.nextRuns).toEqual(before.nextRuns);

    await call('PUT', id, { json: { ...json, everySeconds: 1 } });
    const [first, second] = await eventually(
      () => timesIn(topic.name),
      ({ length }) => length >= 2,
    );
    expect(Date.parse(second!) - Date.parse(first!)).toBe(1_000);
    const { body } = await call('PUT', id, { json: { ...json, cron, everySeconds: undefined } });
    expect(body).toMatchObject({ cron, everySeconds: null });
  });

  it('catches up on all runs once and in order, and piles none up while they cannot go out', async () => {
    const { id, topic } = await create({ missed: 'all' });
    const holdDueList = (until: string | null) =>
      main.sql(`UPDATE due_lists SET held_until = $2 WHERE topic = $1`, topic.name, until);
    await main.schedule(topic.name, FAR);
    await holdDueList(daysAgo(-1));
    await setBack(id, 150);
    // This one is further behind, so its turn comes after that of the first.
    const witness = await create();
    await setBack(witness.id, 200);
    wake();
    await afterLastRun(witness.id, 'published');
    await eventually(
      () => read(id),
      ({ lastRun }) => lastRun?.status === 'waiting',
    );
    expect(await unpublished(topic.name)).toBe(101);

    await holdDueList(null);
    main.app.get(DispatchEvents, { strict: false }).wake();
    expect(await afterLastRun(id, 'published')).toMatchObject({ lastSkipped: null });
    expect(await timesIn(topic.name)).toEqual(lastDays(150));
  });

  it.each(['change', 'pause', 'delete'])('starts a due run before a %s, once', async (verb) => {
    const { id, topic, json } = await create();
    await setBack(id, 1);
    const changed = { ...json, cron: `1 ${next.getUTCHours()} * * *`, event: { data: 'new' } };
    if (verb !== 'change')
      await (verb === 'pause' ? call('POST', `${id}/pause`) : call('DELETE', id));
    const { body } = await call('PUT', id, { json: changed });
    expect(body.nextRuns[0]).toBe(verb === 'pause' ? undefined : new Date(+next + 60_000).toJSON());
    await eventually(
      () => unpublished(topic.name),
      (count) => count === 0,
    );
    expect(await main.stored(topic.name)).toMatchObject([{ value: '"old"' }]);
  });

  it('stores nothing for an unchanged PUT, a dry run or a stale If-Match', async () => {
    const { id, json } = await create();
    const before = await call('GET', id);
    const changed = { ...json, cron: '@yearly' };
    expect((await call('PUT', id, { json: { ...json, timezone: 'UTC' } })).status).toBe(200);
    expect((await call('PUT', `${id}?dryRun=true`, { json: changed })).body.cron).toBe('@yearly');
    const headers = { 'if-match': '"stale"' };
    expect((await call('PUT', id, { json: changed, headers })).status).toBe(412);
    const after = await call('GET', id);
    expect([after.body, after.headers.get('etag')]).toEqual([
      before.body,
      before.headers.get('etag'),
    ]);
    expect((await call('POST', `${id}/pause`)).body.status).toBe('paused');
    expect((await call('POST', `${id}/resume`)).body.nextRuns).toEqual(before.body.nextRuns);
  });

  it('keeps the newest failed runs, and runs again when its topic accepts them', async () => {
    const { id, topic } = await create({ missed: 'all' });
    const forget = () => main.app.get(ForgetOldEvents, { strict: false }).execute();
    const failed = () =>
      main.sql<{ failed: number }>(
        `SELECT failed::int FROM due_lists WHERE topic = $1`,
        topic.name,
      );
    main.apply(topicsState, topic.uid, { ...topic, requireTenant: true });
    await setBack(id, 105);
    wake();
    const { lastRun } = await afterLastRun(id, 'failed');
    expect(lastRun?.error?.code).toBe('CATALOG.TENANT_REQUIRED');
    await forget();
    await eventually(failed, ([list]) => list?.failed === 100);
    expect(await unpublished(topic.name)).toBe(100);

    await main.client.must('DELETE', `/v1/topics/${topic.name}/scheduled-events/${lastRun!.id}`);
    expect((await read(id)).lastRun?.status).toBe('cancelled');
    main.apply(topicsState, topic.uid, topic);
    await setBack(id, 1);
    wake();
    await afterLastRun(id, 'published');

    await call('DELETE', id);
    await forget();
    await eventually(
      () => unpublished(topic.name),
      (count) => count === 0,
    );
  });

  it('can be read, deleted and mended if Node does not know its zone', async () => {
    const [mended, deleted, witness] = [await create(), await create(), await create()];
    for (const { id } of [mended, deleted]) {
      await main.sql(`UPDATE schedules SET timezone = 'Mars/Olympus' WHERE id = $1`, id);
      await setBack(id, 1);
    }
    await setBack(witness.id, 2);
    wake();
    await afterLastRun(witness.id, 'published');
    expect(await read(deleted.id)).toMatchObject({ nextRuns: [], lastRun: null });
    expect((await call('POST', `${deleted.id}/pause`)).status).toBe(200);
    expect((await call('POST', `${deleted.id}/resume`)).status).toBe(400);
    expect((await call('DELETE', deleted.id)).status).toBe(204);
    expect((await call('PUT', mended.id, { json: mended.json })).status).toBe(200);
    await setBack(mended.id, 1);
    wake();
    await afterLastRun(mended.id, 'published');
  });

  it('refuses an ambiguous expression', async () => {
    const { id, json: plain } = await create();
    const json = { ...plain, cron: `0 ${next.getUTCHours()} */1 * MON` };
    for (const name of [id, 'ambiguous'])
      expect((await call('PUT', name, { json })).body.code).toBe('REQUEST.INVALID');
  });

  it.each([
    ['events?', 'SCHEDULER.DUPLICATE'],
    [`scheduled-events?${FAR}&`, 'SCHEDULER.ID_TAKEN'],
  ])('fails a run whose id was used at %s', async (route, code) => {
    const { name: topic } = await main.createTopic({ deduplicationSeconds: 3_600 });
    const { id } = await create({ topic, event: { source: '/shop' } });
    const names = `source=/shop&id=${runId(id, new Date(daysAgo(1)))}`;
    await main.client.must('POST', `/v1/topics/${topic}/${route}${names}`, { json: 1 });
    await setBack(id, 1);
    wake();
    expect((await afterLastRun(id, 'failed')).lastRun?.error?.code).toBe(code);
  });

  it('is deleted with its topic, but not by a process that does not know the topic', async () => {
    otherLearnsTopics = false;
    const { id, topic } = await create();
    const reused = await create({ topic: topic.name });
    const sweep = (app = main.app) => app.get(ForgetOldEvents, { strict: false }).execute();
    await sweep();
    await sweep(other);
    expect((await call('GET', id)).status).toBe(200);

    const uid = newUid();
    main.apply(topicsState, topic.uid, null);
    main.apply(topicsState, uid, { ...topic, uid });
    expect((await call('GET', id)).status).toBe(404);
    expect((await call('POST', `${id}/pause`)).status).toBe(404);
    expect(await main.client.must('GET', `/v1/schedules?topic=${topic.name}`)).toMatchObject({
      data: [],
    });
    expect((await call('PUT', reused.id, { json: reused.json })).status).toBe(201);
    await sweep();
    await eventually(
      () => main.sql(`SELECT FROM schedules WHERE id = $1`, id),
      ({ length }) => length === 0,
    );
    expect((await call('GET', reused.id)).status).toBe(200);
  });

  it('returns to the present after the clock was ahead', async () => {
    const { id } = await create();
    await main.sql(
      `UPDATE schedules SET last_run_at = $2, planned_at = $2, next_run_at = $3 WHERE id = $1`,
      id,
      daysAgo(-365),
      daysAgo(-366),
    );
    await main.app.get(FollowClock, { strict: false }).execute();
    const { nextRuns } = await eventually(
      () => read(id),
      (view) => view.nextRuns[0] !== daysAgo(-366),
    );
    expect(nextRuns[0]).toBe(daysAgo(0));
  });

  it('checks rights, size and schema at once', async () => {
    const topic = await main.createTopic({
      maxEventBytes: 1_024,
      checkSchemas: true,
      enforceSchemas: true,
    });
    main.putSchema(topic, 'strict', { type: 'object' });
    const codeOf = async (more: object, rights = {}) => {
      const json = { cron, topic: topic.name, event: {}, ...more };
      return (await call('PUT', 'refused', { json, key: main.createKey(rights).key })).body.code;
    };
    expect(await codeOf({}, { scopes: ['manage'] })).toBe('AUTH.SCOPE_MISSING');
    expect(await codeOf({}, { topics: ['another'] })).toBe('AUTH.TOPIC_FORBIDDEN');
    expect(await codeOf({ topic: 'missing' })).toBe('CATALOG.TOPIC_NOT_FOUND');
    expect(await codeOf({ event: { data: 'x'.repeat(1_024) } })).toBe('INGEST.EVENT_TOO_LARGE');
    expect(await codeOf({ event: { type: 'strict', data: 1 } })).toBe('INGEST.SCHEMA_MISMATCH');
    expect(await codeOf({ event: { type: 5 } })).toBe('EVENTS.ATTRIBUTE_INVALID');
    expect(await codeOf({ event: { id: 'fixed' } })).toBe('REQUEST.INVALID');
    expect(await codeOf({ cron: '* * * * * *' }, { tenant: 'acme' })).toBe('REQUEST.INVALID');
    expect((await call('GET', 'refused')).status).toBe(404);
  });

  it('gives each tenant its own ids, and publishes the exact data as that tenant', async () => {
    const [topic, id] = [(await main.createTopic()).name, uniqueName('schedule')];
    const [acme, globex] = ['acme', 'globex'].map((tenant) => main.createKey({ tenant }).key);
    const data = '{"n": 12345678901234567890}';
    const body = `{"cron":"${cron}","topic":"${topic}","event":{"data":${data}}}`;
    const headers = { 'content-type': 'application/json' };
    for (const key of [acme, globex])
      expect((await call('PUT', id, { body, headers, key })).status).toBe(201);
    expect((await call('GET', `${id}?tenant=acme`, { key: globex })).status).toBe(403);
    expect((await call('GET', id)).status).toBe(404);

    const list = (query: string, key?: string) =>
      main.client.must<Page<ScheduleView>>('GET', `/v1/schedules?topic=${topic}${query}`, { key });
    const first = await list('&limit=1');
    const second = await list(`&limit=1&cursor=${first.nextCursor}`);
    expect([...first.data, ...second.data]).toMatchObject([
      { tenant: 'acme' },
      { tenant: 'globex' },
    ]);
    expect((await list('', globex)).data).toMatchObject([{ tenant: 'globex' }]);
    expect((await list('&tenant=acme', globex)).data).toEqual([]);
    expect((await list('', main.createKey({ topics: ['another'] }).key)).data).toEqual([]);

    await call('DELETE', id, { key: globex });
    await setBack(id, 1);
    wake();
    await afterLastRun(`${id}?tenant=acme`, 'published');
    expect(await main.stored(topic)).toMatchObject([
      { value: data, headers: { ce_tenant: 'acme' } },
    ]);
  });

  it('shows the data of a schedule, and of a scheduled event, as it was sent', async () => {
    const [topic, id] = [(await main.createTopic()).name, uniqueName('schedule')];
    const data = '{"n": 12345678901234567890}';
    const body = `{"cron":"${cron}","topic":"${topic}","event":{"data":${data}}}`;
    const { key } = main.createKey({ scopes: ['publish', 'consume', 'manage'] });
    const headers = { 'content-type': 'application/json', authorization: `Bearer ${key}` };
    await main.client.must('PUT', `/v1/schedules/${id}`, { body, headers });
    const later = `/v1/topics/${topic}/scheduled-events`;
    await main.client.must('POST', `${later}?id=a&delaySeconds=86400`, { body: data, headers });
    for (const path of [`/v1/schedules/${id}`, `/v1/schedules?topic=${topic}`, `${later}/a`]) {
      const answer = await fetch(main.client.installation.url('GET', path), { headers });
      expect(answer.headers.get('content-type')).toContain('application/json');
      expect(await answer.text()).toContain(`"data":${data}`);
    }
  });

  it("limits a tenant's schedules, also for requests at the same moment", async () => {
    const { id, json } = await create();
    await main.sql(
      `INSERT INTO schedules (uid, id, tenant, version, key_id, topic, cron, timezone,
         missed, event, created_at, updated_at, topic_uid)
       SELECT gen_random_uuid(), n, 'full', 1, key_id, topic, cron, timezone, missed, event, now(), now(),
         topic_uid
       FROM schedules, generate_series(1, 99) AS n WHERE id = $1`,
      id,
    );
    const { key } = main.createKey({ tenant: 'full' });
    const answers = await Promise.all(
      ['a', 'b', 'c'].map((name) => call('PUT', name, { json, key })),
    );
    expect(answers.map(({ status }) => status).toSorted((a, b) => a - b)).toEqual([201, 409, 409]);
    expect((await call('PUT', '1', { json: { ...json, missed: 'all' }, key })).status).toBe(200);
  });
});
