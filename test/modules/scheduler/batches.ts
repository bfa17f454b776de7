import { jest } from '@jest/globals';

import { LogUnavailable } from '#kafka/client/log.errors.js';
import { ADMIN } from '#kits/auth/principal.js';
import { newUid } from '#lib/entities/ids.js';
import { parseJsonEvent } from '#model/events/codec/json-format.js';
import { MAX_DAILY_BYTES } from '#modules/scheduler/domain/scheduled-event.js';
import { DueEventStore } from '#modules/scheduler/persistence/due-event.store.js';
import { insertEvents, rowOf } from '#modules/scheduler/persistence/insert-events.js';
import { ScheduledEventStore } from '#modules/scheduler/persistence/scheduled-event.store.js';
import { ScheduleEvents } from '#modules/scheduler/use-cases/schedule-events.js';
import { eventually } from '../../support/eventually.js';
import { eventOf, FAR, NOW, type SchedulerApp } from './scheduler-app.js';

const keyed = (idempotencyKey: string, more: object = {}) =>
  eventOf('', { id: undefined, idempotencyKey, ...more });

/** Events with times and keys of their own, and rounds that overlap. */
export function describeBatches(app: () => SchedulerApp): void {
  describe('in a batch', () => {
    let topic: string;
    beforeEach(async () => {
      topic = (await app().createTopic()).name;
    });
    const send = async (events: readonly object[], key?: string) =>
      (await app().scheduleBatch(topic, `${FAR}&partial=true`, events, key)).body.events;
    const verdicts = async (events: readonly object[], key?: string) =>
      (await send(events, key)).map(
        ({ error, duplicate }) => error?.code ?? (duplicate ? 'repeat' : 'new'),
      );

    it('each event has its own time, and the response shows what is stored', async () => {
      const publishAt = new Date(Date.now() + 9e10).toISOString();
      const events = await send([
        eventOf('NULL', { delaySeconds: 600.25, tenant: 'acme' }),
        eventOf('{"ü\\,', { partitionkey: 'null', type: '{a, ü}' }),
        eventOf('c', { publishAt }),
      ]);
      const delays = events.map((each) => Date.parse(each.publishAt) - Date.parse(each.createdAt));
      expect([delays[0], delays[1], events[2]!.publishAt]).toEqual([
        600_250,
        86_400_000,
        publishAt,
      ]);
      expect(await app().list(topic)).toEqual(events);
      const { body } = await app().scheduleBatch(topic, '', [
        eventOf('d', { publishAt }),
        eventOf('e'),
      ]);
      expect(body).toMatchObject({ code: 'SCHEDULER.TIME_INVALID', index: 1 });
    });

    it('an event without an id and a chain is in no index for timelines', async () => {
      for (const query of [FAR, `${FAR}&type=b&ext.correlationid=1042`])
        await app().schedule(topic, query);
      const indexed = `SELECT type, alias FROM scheduled_events
        WHERE topic = $1 AND coalesce(chain, alias) IS NOT NULL`;
      expect(await app().sql(indexed, topic)).toEqual([{ type: 'b', alias: null }]);
    });

    it('locating an event reads no rounds of distant events', async () => {
      await app().scheduleBatch(topic, NOW, [eventOf('a')]);
      const store = app().app.get(ScheduledEventStore, { strict: false });
      const source = store['dataSource'];
      const [{ uid, id }] = await source.query(
        `SELECT topic_uid AS uid, message_id AS id FROM scheduled_events WHERE topic = $1`,
        [topic],
      );
      await app().sql(
        `INSERT INTO published_rounds SELECT greatest(publish_at, created_at), ARRAY[1e9 + n], '{0}', '{0}'
         FROM scheduled_events, generate_series(1, 5000) n WHERE topic = $1`,
        topic,
      );
      const query = jest.spyOn(source, 'query');
      await eventually(
        () => store.locate(uid, null, [id]),
        ([found]) => found!.at !== null,
      );
      const [sql, values] = query.mock.calls.find(([text]) =>
        text.includes('array_position(seqs'),
      )!;
      query.mockRestore();
      const plan = JSON.stringify(await source.query(`EXPLAIN ANALYZE ${sql}`, values));
      expect(plan).toContain('published_rounds_by_block');
      expect(plan).not.toContain('published_rounds_by_time');
    });

    it('a lone event needs no transaction, and gets the rows that it would get in a batch', async () => {
      const event = eventOf('{"ü\\,', { partitionkey: 'k', data: { text: 'é' } });
      const rows = () =>
        app().sql(
          `SELECT to_jsonb(s) - $2::text[] AS named, to_jsonb(e) - $2::text[] AS content,
             replace(e.attributes, right(s.event_id, 36), '') AS attributes,
             to_jsonb(l) - $2::text[] AS list, s.sweep_at - e.publish_at AS remembered,
             l.first_at - s.created_at AS delay
           FROM scheduled_events s JOIN unpublished_events e USING (seq, uid, publish_at)
             JOIN due_lists l USING (list) WHERE s.topic = $1`,
          topic,
          ['seq', 'uid', 'publish_at', 'created_at', 'sweep_at', 'first_at', 'due_at'].concat(
            'event_id',
            'alias',
            'attributes',
          ),
        );
      const inTransaction = jest.spyOn(ScheduledEventStore.prototype, 'add');
      expect(await send([event])).toEqual(await app().list(topic));
      expect(inTransaction).not.toHaveBeenCalled();
      const alone = await rows();
      await app().call('DELETE', topic, `/${encodeURIComponent(event.id)}`);
      expect(await verdicts([event, event])).toEqual(['new', 'repeat']);
      expect(await rows()).toEqual([alone[0]]);
    });

    it('Postgres keeps the plan of a small batch', async () => {
      const given = { topic, topicUid: newUid(), keyId: 'k', timing: { delaySeconds: 86_400 } };
      const plans = await app().dataSource.transaction(async (manager) => {
        const count = async () => {
          for (let call = 0; call < 5; call += 1)
            await insertEvents(manager, [rowOf({ ...given, event: parseJsonEvent(eventOf('a')) })]);
          return manager.query<unknown[]>(
            `SELECT custom_plans FROM pg_prepared_statements WHERE name = 'scheduler/add-scheduled-events'`,
          );
        };
        await manager.query('SAVEPOINT empty');
        const counts = { warm: await count(), later: await count() };
        await manager.query('ROLLBACK TO empty');
        return counts;
      });
      expect(plans.later).toEqual([plans.warm[0]]);
    });

    it('events fail alone only if the request asks for it', async () => {
      const cases = [
        [keyed('k'), 'new'],
        [keyed('k'), 'repeat'],
        [keyed('k', { data: 1 }), 'INGEST.IDEMPOTENCY_KEY_REUSED'],
        [keyed('k', { tenant: 'acme' }), 'new'],
        [eventOf('', { id: undefined }), 'EVENTS.ATTRIBUTE_MISSING'],
        [eventOf('a', { delaySeconds: -1 }), 'SCHEDULER.TIME_INVALID'],
        [eventOf('a'), 'new'],
        [keyed('unused', { id: 'a', data: 1 }), 'SCHEDULER.ID_TAKEN'],
      ] as const;
      const events = cases.map(([event]) => event);
      expect((await app().scheduleBatch(topic, FAR, events.slice(0, 3))).body).toMatchObject({
        status: 422,
        index: 2,
      });
      expect(await verdicts(events)).toEqual(cases.map(([, verdict]) => verdict));
      expect(await verdicts([keyed('unused'), keyed('k')])).toEqual(['new', 'repeat']);
      expect(await verdicts([eventOf('..')])).toEqual(['EVENTS.ATTRIBUTE_INVALID']);
      expect(await app().list(topic)).toHaveLength(4);
    });

    it('a key that another process takes meanwhile stores nothing', async () => {
      const [first] = await send([keyed('k')]);
      jest.spyOn(ScheduledEventStore.prototype, 'firstRequests').mockResolvedValueOnce(new Map());
      expect(await send([keyed('k'), eventOf('a')])).toMatchObject([
        { ...first, duplicate: true },
        { id: 'a' },
      ]);
      expect(await app().list(topic)).toHaveLength(2);
    });

    it('concurrent requests with the same keys in any order store each event once', async () => {
      const events = Array.from({ length: 120 }, (_, n) => keyed(`k${n}`, { tenant: `t${n % 7}` }));
      const all = await Promise.all(
        [events, events.toReversed(), events].map((each) => verdicts(each)),
      );
      expect(all.flat().filter((verdict) => verdict === 'repeat')).toHaveLength(240);
      expect(await app().list(topic)).toHaveLength(120);
    });

    it('a full tenant still learns which events are stored', async () => {
      const { key } = app().createKey({ tenant: 'brim' });
      await send([keyed('old')], key);
      await app().sql(
        `UPDATE daily_bytes SET bytes = $1, day = day + 1 WHERE tenant = 'brim'`,
        MAX_DAILY_BYTES,
      );
      const full = 'SCHEDULER.TENANT_FULL';
      expect(await verdicts([keyed('k'), keyed('old'), keyed('k')], key)).toEqual([
        full,
        'repeat',
        full,
      ]);
      expect(await app().list(topic)).toHaveLength(1);
    });

    it("a request that fits its tenant's limit does not fail with a concurrent one", async () => {
      await app().sql(
        `INSERT INTO daily_bytes VALUES ('tight', (now() AT TIME ZONE 'UTC')::date + 1, $1)`,
        MAX_DAILY_BYTES - 1_000,
      );
      const scheduling = app().app.get(ScheduleEvents, { strict: false });
      const [small, large] = await Promise.all(
        [['a'], ['b', 'c', 'd', 'e', 'f']].map((ids) =>
          scheduling.execute({
            topic,
            events: ids.map((id) => ({
              specversion: '1.0',
              id,
              source: '/shop',
              type: 'due',
              extensions: {},
            })),
            batch: true,
            partial: true,
            principal: { ...ADMIN, tenant: 'tight' },
            time: { delaySeconds: 86_400 },
          }),
        ),
      );
      expect(small).toMatchObject([{ status: 'waiting' }]);
      expect(large![0]).toMatchObject({ code: 'SCHEDULER.TENANT_FULL' });
    });

    it.each(['nothing', 'Kafka', 'Postgres'])(
      'overlapping rounds publish once and in order if %s fails',
      async (failing) => {
        const ids = Array.from({ length: 700 }, (_, n) => `e${n}`);
        const take = jest.spyOn(DueEventStore.prototype, 'take');
        const settle = jest.spyOn(DueEventStore.prototype, 'settle');
        if (failing === 'Postgres') settle.mockRejectedValueOnce(new Error('Postgres has gone.'));
        const publish = app().ingest.publish.bind(app().ingest);
        // The first round is sent before the second one is taken.
        const isFirstRound = () =>
          !take.mock.calls.some(([name, after]) => name === topic && after);
        const sent = jest
          .spyOn(app().ingest, 'publish')
          .mockImplementation((call) =>
            failing === 'Kafka' && isFirstRound()
              ? Promise.reject(new LogUnavailable('Kafka has gone.'))
              : publish(call),
          );
        // One round has room for about 600 of them.
        const data = 'x'.repeat(5_000);
        await app().scheduleBatch(
          topic,
          NOW,
          ids.map((id) => eventOf(id, { partitionkey: 'k', data })),
        );
        await eventually(
          () => settle.mock.calls.length,
          (calls) => calls > 0,
        );
        await app().sql(`UPDATE due_lists SET held_until = now() WHERE topic = $1`, topic);
        expect(await app().drained(topic)).toEqual(ids);
        expect(isFirstRound()).toBe(false);
        expect(sent.mock.calls.length > ids.length).toBe(failing !== 'nothing');
      },
    );
  });
}
