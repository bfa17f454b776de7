import { jest } from '@jest/globals';
import { randomInt } from 'node:crypto';
import { Client } from 'pg';

import { LogUnavailable } from '#kafka/client/log.errors.js';
import { ADMIN } from '#kits/auth/principal.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { SchemaFaultStore } from '#modules/ingest/persistence/schema-fault.store.js';
import type { SchemaFaultReport } from '#modules/ingest/use-cases/list-schema-faults.js';
import { PublishEachEvent } from '#modules/ingest/use-cases/publish-each-event.js';
import { PublishEvents } from '#modules/ingest/use-cases/publish-events.js';
import { eventually } from '../../support/eventually.js';
import type { IngestApp } from './ingest-app.js';

/** Takes three bytes per character, and Postgres cannot compress it. */
const longName = (): string =>
  String.fromCodePoint(...Array.from({ length: 600 }, () => randomInt(0x4e00, 0x9fff)));

/** Tests of schema checks and their faults. They share the process of the publishing tests. */
export function schemaChecks(started: () => IngestApp): void {
  let app: IngestApp;
  let topic: TopicState;
  let store: SchemaFaultStore;

  beforeEach(async () => {
    app = started();
    store = app.app.get(SchemaFaultStore);
    topic = await app.createTopic({ checkSchemas: true });
    app.putSchema(topic, 'paid', { type: 'object', additionalProperties: false });
  });
  afterEach(() => app.log.admin.deleteTopic(topic.name));

  const publish = (data: unknown, query = {}) =>
    app.client.publish(topic.name, data, { type: 'paid', ...query });
  const faults = async (key?: string) => {
    const path = `/v1/topics/${topic.name}/schema-faults`;
    return (await app.client.must<SchemaFaultReport>('GET', path, { key })).faults;
  };
  const groupAt = (offset: number, at: Date) => ({
    topicUid: topic.uid,
    tenant: null,
    type: `type-${offset}`,
    reason: 'missing' as const,
    count: 1,
    firstAt: at,
    lastAt: at,
    detail: '',
    partition: 0,
    offset,
  });

  it('checks events against the newest schema if the topic requires schemas', async () => {
    const strict = await app.createTopic({
      checkSchemas: true,
      enforceSchemas: true,
      requireSchemas: true,
    });
    const send = (data: unknown, type = 'order.created') =>
      app.publish(strict.name, JSON.stringify(data), { query: `?type=${type}` });
    expect((await send({ total: 1 })).body['code']).toBe('INGEST.SCHEMA_MISSING');
    const first = app.putSchema(strict, 'order.created', {
      type: 'object',
      properties: { total: { type: 'number' } },
    });
    expect((await send({ total: 1 })).status).toBe(202);
    expect((await send({ total: 'one' })).body).toMatchObject({
      code: 'INGEST.SCHEMA_MISMATCH',
      errors: [{ path: '/total' }],
    });
    app.putSchema(strict, 'order.created', { type: 'object', required: ['currency'] }, first);
    expect((await send({ total: 1 })).body['code']).toBe('INGEST.SCHEMA_MISMATCH');
    app.putSchema(strict, '*', { type: 'string' });
    expect((await send('text', 'anything')).status).toBe(202);
    expect((await send({ currency: 'EUR' })).status).toBe(202);
    await app.log.admin.deleteTopic(strict.name);
  });

  it('stores faulty events, counts them, and shows a tenant only its own', async () => {
    await publish({});
    await publish(1, { tenant: 'acme' });
    expect(await faults()).toMatchObject([{ count: 1, offset: 1 }]);
    expect(await faults()).not.toHaveProperty('0.topicUid');
    await publish({ totl: 1 }, { tenant: 'acme' });
    await publish(1, { tenant: 'rival' });
    await publish(1, { type: 'sent' });
    const detail: unknown = expect.stringContaining('totl');
    const own = { tenant: 'acme', type: 'paid', reason: 'mismatch', count: 2, offset: 2, detail };
    expect(await faults()).toMatchObject([
      { tenant: null, reason: 'missing' },
      { tenant: 'rival' },
      own,
    ]);
    expect(await faults(app.createKey({ tenant: 'acme' }).key)).toMatchObject([own]);
    expect(await app.stored(topic.name)).toHaveLength(5);
    expect(await app.metrics()).toMatch(
      /^millrace_ingest_schema_faults_total\{reason="missing"\} [1-9]/m,
    );
  });

  it('marks the records that it has checked, with a header that is no attribute', async () => {
    await publish({});
    await publish(1);
    const marked = { headers: { 'millrace-counted': expect.any(String) } };
    expect(await app.stored(topic.name)).toMatchObject([marked, marked]);
  });

  it('counts no rejection for a repeat that succeeds', async () => {
    const rules = { checkSchemas: true, enforceSchemas: true, deduplicationSeconds: 60 };
    const strict = await app.createTopic(rules);
    const publication = (id: string) => {
      const event = { specversion: '1.0', id, source: '/a', type: 'paid', extensions: {} } as const;
      return { topic: strict.name, events: [event], batch: true, principal: ADMIN };
    };
    const [all, each] = [app.app.get(PublishEvents), app.app.get(PublishEachEvent)];
    await all.execute(publication('old'));
    app.putSchema(strict, 'paid', false);
    await all.execute(publication('old'));
    expect((await each.execute(publication('old'))).refused.size).toBe(0);
    await expect(all.execute(publication('new'))).rejects.toThrow('does not match');
    expect((await each.execute(publication('new'))).refused.size).toBe(1);
    expect(await app.client.must('GET', `/v1/topics/${strict.name}/schema-faults`)).toMatchObject({
      rejected: [{ count: 2 }],
    });
    await app.log.admin.deleteTopic(strict.name);
  });

  it('does not count an event that Kafka did not acknowledge', async () => {
    jest.spyOn(app.log.publisher, 'publish').mockResolvedValueOnce([new LogUnavailable('gone')]);
    await expect(publish(1)).rejects.toMatchObject({ status: 503 });
    expect(await faults()).toEqual([]);
  });

  it('saves faults whose texts Postgres could not store unchanged', async () => {
    await publish({ '\0\uD800': 1 });
    await publish(1, { type: longName(), tenant: longName() });
    expect(await faults()).toHaveLength(2);
  });

  it('publishes while Postgres blocks or fails, and saves the counts afterwards', async () => {
    const add = jest.spyOn(store, 'add').mockRejectedValueOnce(new Error('Postgres is gone.'));
    const database = new Client({ connectionString: app.bed.database.url });
    await database.connect();
    try {
      await database.query('BEGIN; LOCK TABLE ingest.schema_faults');
      await publish(1);
      await eventually(
        async () => add.mock.calls.length,
        (calls) => calls >= 2,
      );
      await publish(2);
    } finally {
      await database.end();
    }
    await eventually(
      () => faults(),
      ([group]) => group?.count === 2,
    );
    expect(await app.stored(topic.name)).toHaveLength(2);
  });

  it('adds up concurrent writers, and keeps the most recent groups', async () => {
    const now = Date.now();
    const groups = Array.from({ length: 1_010 }, (_, at) => groupAt(at, new Date(now + at)));
    await Promise.all([store.add(groups), store.add(groups.toReversed())]);
    const kept = (await faults()).map(({ offset, count }) => [offset, count]);
    expect(kept.toReversed()).toEqual(groups.slice(10).map(({ offset }) => [offset, 2]));
  });

  it('forgets a group that has expired', async () => {
    await store.add([groupAt(0, new Date(0))]);
    expect(await faults()).toEqual([]);
    await store.add([groupAt(0, new Date())]);
    expect(await faults()).toMatchObject([{ count: 1 }]);
  });
}
